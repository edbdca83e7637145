/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/state.h: loads the state of a cluster from its log, and walks, queries and writes it.
 *
 * An image is the state of a cluster at one moment of its log: topics, partitions, brokers, configs
 * and the rest of what Kafka's controllers and brokers hold in memory as a MetadataImage. These
 * functions load an image from a directory, walk its entities, print and hash it, and write it
 * as a checkpoint.
 *
 * Records change the state as in Kafka's classes. Where releases differ, the records of the log
 * show which release wrote it.
 *
 * A program that prints every partition without a leader at 14:05:
 *
 *	static int print_leaderless(const char *path, int64_t now)
 *	{
 *		const struct kmeta_load_options options = { .size = sizeof(options) };
 *		const struct kmeta_query query = { .leaderless = true };
 *		const struct kmeta_clock clock = { .now = now, .latest = now };
 *		struct kmeta_buffer out = { 0 };
 *		struct kmeta_point point;
 *		struct kmeta_image *image = NULL;
 *		struct kmeta_walk *walk = NULL;
 *		struct kmeta_entity entity;
 *		struct kmeta_finding why;
 *		enum kmeta_status status = kmeta_point_parse("14:05", clock, true, &point, &why);
 *
 *		if (status == KMETA_OK)
 *			status = kmeta_image_load(&image, path, point, &options, &why);
 *		if (status == KMETA_OK)
 *			status = kmeta_walk_open(&walk, image, 0, &why);
 *		while (status == KMETA_OK &&
 *		       (status = kmeta_walk_next(walk, &entity, &why)) == KMETA_OK)
 *			if (kmeta_query_matches(&query, image, &entity)) {
 *				kmeta_entity_path(&out, &entity, 0);
 *				kmeta_buffer_add(&out, "\n", 1);
 *			}
 *		fwrite(out.at, 1, out.size, stdout);
 *		kmeta_buffer_release(&out);
 *		kmeta_walk_close(walk);
 *		kmeta_image_free(image);
 *		return status == KMETA_END ? 0 : 2;
 *	}
 */
#ifndef KMETA_STATE_H
#define KMETA_STATE_H

#include <kmeta/print.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- The image: the state of a cluster ---- */

/*
 * The state of a cluster after some record of its log: Kafka's MetadataImage, and the quorum's
 * state from the control records. Opaque. kmeta_image_load() and kmeta_timeline_state() return an
 * image with a state, kmeta_image_new() an empty one. The caller frees each with
 * kmeta_image_free().
 *
 * Partitions are packed; docs/figures.md has their size. Every other entity is kept as the bytes of
 * its record, in the newest version that the library knows, so no field is lost when a cluster
 * lowers its metadata.version.
 */
struct kmeta_image;

/* The point of the log that an image shows. */
struct kmeta_moment {
	/*
	 * All records below this offset are part of the state, as in the names of Kafka's
	 * checkpoints. 0: no records, or the state is that of a checkpoint file whose name has no
	 * offset.
	 */
	int64_t end_offset;

	/*
	 * The latest time in the last batch, in milliseconds since 1970 UTC. If only a checkpoint
	 * was loaded, the lastContainedLogTimestamp of its header. -1: no batch yet.
	 */
	int64_t timestamp;

	/*
	 * The leader epoch of the last batch. -1: no batch yet, or a checkpoint file whose name has
	 * no epoch.
	 */
	int32_t epoch;

	/*
	 * The level of the feature metadata.version (Kafka's MetadataVersion);
	 * kmeta_metadata_version_name() returns its name. 0: no record has set it.
	 */
	int64_t level;
};

/*
 * Frees an image and everything that was borrowed from it. Close walks over it first. NULL is fine.
 */
KMETA_API void kmeta_image_free(struct kmeta_image *image);

/*
 * Returns the moment that kmeta_image_reach() set last, and the current metadata.version. Constant
 * time.
 */
KMETA_API struct kmeta_moment kmeta_image_moment(const struct kmeta_image *image);

/*
 * Returns the offset at which the log begins, if the state before it is unknown. -1: the state is
 * complete, as it always is without "partial" and KMETA_LOAD_REWIND. Constant time.
 */
KMETA_API int64_t kmeta_image_partial_from(const struct kmeta_image *image);

/* Returns the state of the quorum. Constant time. */
KMETA_API struct kmeta_quorum kmeta_image_quorum(const struct kmeta_image *image);

/*
 * Returns how many entities of a kind an image has, such as all partitions of all topics. "kind" is
 * below KMETA_ENTITY_KINDS. A walk may return fewer, since it leaves out entities that the state's
 * metadata.version does not support. Constant time.
 */
KMETA_API size_t kmeta_image_count(const struct kmeta_image *image, enum kmeta_entity_kind kind);

/*
 * Returns the offset of the BEGIN_TRANSACTION record of the open transaction (KIP-868). The records
 * after it are not part of the state yet. -1: no transaction is open.
 */
KMETA_API int64_t kmeta_image_open_transaction(const struct kmeta_image *image);

/*
 * Finds the topic with this name and copies its id to "id". The name need not be NUL-terminated.
 * False: there is no such topic, and "id" is unchanged.
 */
KMETA_API bool kmeta_image_topic_id(const struct kmeta_image *image, struct kmeta_bytes name,
                                    uint8_t id[16]);

/*
 * Finds an entity by its path, as kmeta_entity_path() prints it with KMETA_SHOW_SECRETS: "brokers/1",
 * "topics/orders/3", "configs/topic/orders/retention.ms". There are no wildcards. The time does not
 * depend on the size of the state.
 *
 * The entity is in its newest version, as with KMETA_WALK_NEWEST. What it points to belongs to the
 * image, and is valid until the next of these calls, or until the image changes.
 *
 * OK: "entity" is set. END: the state has no such entity. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_find(struct kmeta_image *image, const char *path,
                                                 struct kmeta_entity *entity,
                                                 struct kmeta_finding *why);

/* ---- Loading the state at a point of a log ---- */

/* Bits of "flags" in struct kmeta_load_options. */
enum {
	/*
	 * If the point is in the segments but before the oldest snapshot, derive the state from that
	 * snapshot: what no record in between touches already had the snapshot's value. Other values
	 * are unknown until a record sets them, as with "partial", and kmeta_image_partial_from()
	 * tells whether there are any. An unknown config, quota or feature may have been unset. The
	 * same goes for a point between a hole (a gap or corruption) and the next snapshot. If another
	 * hole or an unknown record lies between the point and the snapshot, only "partial" gives a state.
	 */
	KMETA_LOAD_REWIND = 1,

	/*
	 * Need not be set: a load always reports a log whose last segments are missing.
	 */
	KMETA_LOAD_REPORT_MISSING = 2
};

/*
 * How to load a state. Set "size" to sizeof the struct and leave the rest zero to load as Kafka
 * would, and to fail at damage. NULL instead of the struct means the same.
 */
struct kmeta_load_options {
	/* sizeof(struct kmeta_load_options) */
	size_t size;

	/*
	 * Replay the segments from an empty state, and ignore checkpoints. If the segments begin
	 * above offset 0, begin with the oldest checkpoint at or after their first offset. To
	 * verify a checkpoint against the log, load the state both ways and compare.
	 */
	bool from_log;

	/*
	 * If the log begins late or has a hole, and no checkpoint has the state there, go on with an
	 * empty state.
	 * Entities from the missing records appear when a later record changes them. They have only
	 * the fields that were set since; kmeta_entity_is_unknown() tells which others are unknown.
	 * A topic whose name is unknown is called ?ID. Records that refer to unknown entities are
	 * not reported.
	 */
	bool partial;

	/*
	 * Fail at the first error: a record that Kafka's image throws an exception on, a record
	 * that cannot be decoded, or an unusable checkpoint. Without this option "report"
	 * decides.
	 */
	bool strict;

	/*
	 * If the log begins after the point, load the first usable checkpoint after the point
	 * instead. "report" then gets a finding, and kmeta_image_moment() returns the offset that
	 * was loaded.
	 */
	bool nearest;

	/* Refuse a path that is no regular file, as in struct kmeta_source_options. */
	bool regular;

	/*
	 * The release that wrote the log, as kmeta_dialect_init() takes it. NULL: auto. Borrowed
	 * during the call.
	 */
	const char *dialect;

	/*
	 * Gets a finding for each record that Kafka would reject or that cannot be decoded, for each
	 * checkpoint that cannot be used, and for missing last segments that may hold the point. If
	 * it returns false, the load fails with that finding. NULL: see kmeta_report.
	 */
	kmeta_report *report;

	/*
	 * Called after each batch with the bytes read so far and the total of the current file or
	 * directory. May be NULL. If it returns false, the load fails with KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "report" and "progress". */
	void *context;

	/*
	 * Record since when each problem exists, for kmeta_problems(). This replays the whole log
	 * from its oldest known state before it loads the newest checkpoint.
	 */
	bool since;

	/*
	 * The KMETA_WALK_ bits that later walks will use. Without KMETA_WALK_NEWEST the whole log
	 * is read, because the form of a snapshot in an old release may depend on a registration
	 * after the point. Set KMETA_WALK_NEWEST also if only kmeta_diff(), kmeta_problems(),
	 * kmeta_image_hash() or a function of kmeta_image_watch() will use the state: this is
	 * faster.
	 */
	uint64_t walk_flags;

	/* With "since": watch only the records after the loaded checkpoint, which is much faster. */
	bool since_checkpoint;

	/* KMETA_LOAD_ bits. */
	uint64_t flags;
};

/*
 * Loads the state at a point. "path" is a directory, a checkpoint, a segment that begins at offset
 * 0, or a checkpoint with the log after it in one file; "-" is such a file on standard input. The
 * names of files do not matter. A directory is read as Kafka reads it: the newest whole checkpoint
 * that is not past the point, then the records of the segments after it. If no checkpoint is
 * usable, the segments have to begin at offset 0.
 *
 * For a time, replay stops before the first batch with a later record; a time after the end of the
 * log means the end. An offset may be inside a batch. The start is the first known state: the empty
 * one, or the oldest checkpoint. A checkpoint without a log has only one state.
 *
 * The call may read ahead with a thread of its own until it returns. "report" and "progress" run in
 * the caller's thread.
 *
 * OK: "image" is set, and the caller frees it; it borrows nothing. FAILED: no image is returned.
 * KMETA_MISSING_RECORDS: the state at the point is unknown, because records are missing or corrupt;
 * the message says what is missing, and up to which point the state can be loaded. A point after the
 * end of a log that has all its segments gives OK and the last state.
 * Other codes: the path cannot be read or holds no log, an option is wrong,
 * memory ran out, or a function of the caller asked to stop. "why" has no file then; its message
 * names the file if that is not "path".
 */
KMETA_CHECKED enum kmeta_status kmeta_image_load(struct kmeta_image **image, const char *path,
                                                 struct kmeta_point point,
                                                 const struct kmeta_load_options *options,
                                                 struct kmeta_finding *why);

/* ---- Walking the entities of a state in order ---- */

/*
 * A walk over the entities of an image, in the order of enum kmeta_entity_kind, which is that of
 * Kafka's snapshots, and then by name or number. The partitions of a topic follow the topic.
 * Opaque. It borrows the image, which must not change or be freed before kmeta_walk_close().
 * Several walks over one image may be open.
 */
struct kmeta_walk;

/*
 * Which entities to return and in which form, as bits of the parameter "flags" of the two calls
 * below.
 */
enum {
	/*
	 * Return each record in its newest version, with all fields that are known. Use it to
	 * compare states, since other versions of a record have other fields. Without it, records
	 * are as Kafka writes them into a snapshot at the state's metadata.version (its
	 * ImageWriter).
	 */
	KMETA_WALK_NEWEST = 1,

	/*
	 * Also return entities of kinds that the state's metadata.version does not support, such as
	 * credentials from before a downgrade. A node keeps them in memory, but does not write them
	 * into a snapshot.
	 */
	KMETA_WALK_ALL = 2
};

/*
 * Begins a walk over all entities. "flags" are KMETA_WALK_ bits. The call takes longer than one
 * step, because it sorts topics and other entities first.
 *
 * OK: "walk" is set, and the caller closes it. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_walk_open(struct kmeta_walk **walk,
                                                const struct kmeta_image *image, unsigned flags,
                                                struct kmeta_finding *why);

/*
 * Begins a walk over the entities of one kind: all topics without their partitions, the partitions
 * of one topic, all brokers, and so on. For partitions, "topic_id" is the 16 bytes that
 * kmeta_image_topic_id() returns, or NULL for all topics. With an unknown id the walk is empty.
 * Other kinds ignore it.
 *
 * OK: "walk" is set, and the caller closes it. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_walk_open_kind(struct kmeta_walk **walk,
                                                     const struct kmeta_image *image,
                                                     enum kmeta_entity_kind kind,
                                                     const uint8_t *topic_id, unsigned flags,
                                                     struct kmeta_finding *why);

/*
 * Returns the next entity. What it points to belongs to the walk and the image, and is valid until
 * the next call on the walk.
 *
 * OK: "entity" is set. END: there are no more, now and in later calls. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_walk_next(struct kmeta_walk *walk,
                                                struct kmeta_entity *entity,
                                                struct kmeta_finding *why);

/* Frees a walk with the entity that it returned last. The image stays. NULL is fine. */
KMETA_API void kmeta_walk_close(struct kmeta_walk *walk);

/* ---- Writing a state as a checkpoint ---- */

/*
 * A function of the caller that gets long output piece by piece, so that the text of a large state
 * need not fit into memory. It may write the content of the buffer and set its size to 0, or leave
 * the text in the buffer. "context" is the pointer that the caller passed with it. Return false to
 * stop.
 */
typedef bool kmeta_drain(void *context, struct kmeta_buffer *out);

/*
 * A function of the caller that returns true for the entities to print. The entity is valid until
 * the function returns. "context" is the pointer that the caller passed with it.
 */
typedef bool kmeta_wanted(void *context, const struct kmeta_entity *entity);

/*
 * A voter of a quorum whose voters can change (KIP-853), with one endpoint. In an array, the next
 * elements with the same id are its other endpoints.
 */
struct kmeta_voter {
	/* The node id, and the directory.id from the node's meta.properties. */
	int32_t id;
	uint8_t directory[16];

	/* The endpoint of its controller listener. NUL-terminated. */
	const char *listener, *host;
	uint16_t port;

	/* The levels of kraft.version that the node supports. */
	int16_t least_version, most_version;
};

/*
 * How to write a checkpoint. Set "size" to sizeof the struct. NULL: write the whole state
 * unchanged.
 */
struct kmeta_checkpoint_options {
	/* sizeof(struct kmeta_checkpoint_options) */
	size_t size;

	/*
	 * The epoch of all batches. It must be the same as in the name of the file. A node that
	 * starts from the checkpoint takes a higher epoch when it becomes leader. 0: the epoch of
	 * the state's moment.
	 */
	int32_t epoch;

	/*
	 * Voters to write instead of those in the state, and their number. The checkpoint then has
	 * kraft.version 1. NULL: the voters of the state. Borrowed during the call.
	 */
	const struct kmeta_voter *voters;
	size_t voters_count;

	/*
	 * Write neither kraft.version nor voters: the configuration of the servers must then list
	 * the voters.
	 */
	bool static_voters;

	/* How to compress batches. Kafka reads all codecs and writes KMETA_NONE. */
	enum kmeta_codec codec;

	/*
	 * Returns true for the entities to write, the level of metadata.version among them. NULL:
	 * all.
	 */
	kmeta_wanted *wanted;

	/*
	 * Called after each entity with the number of entities written so far and of all. May be
	 * NULL. If it returns false, the call fails with KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "wanted", "progress" and the drain. */
	void *context;
};

/* What kmeta_write_checkpoint() has written. */
struct kmeta_checkpoint_totals {
	/* Records (control records too), batches, and bytes. */
	int64_t records, batches, bytes;

	/* How many entities of each kind were written, without voters. */
	int64_t entities[KMETA_ENTITY_KINDS];
};

/*
 * Writes a state as a checkpoint, as Kafka's RecordsSnapshotWriter and MetadataImage.write() do:
 * the header, kraft.version and voters if the quorum has them, the records of a walk at the state's
 * metadata.version, and the footer. Batches have about 1 MiB, and memory does not grow with the
 * state. Kafka needs the file to have the name ENDOFFSET-EPOCH.checkpoint. Two checkpoints of the
 * same state are equal byte for byte, since all records have the time of the state's last batch. A
 * program that writes one:
 *
 *	static bool write_out(void *context, struct kmeta_buffer *out)
 *	{
 *		const bool written = fwrite(out->at, 1, out->size, context) == out->size;
 *
 *		out->size = 0;
 *		return written;
 *	}
 *
 *	options.context = file;
 *	status = kmeta_write_checkpoint(image, &options, write_out, &out, &totals, &why);
 *
 * "drain" must not be NULL: it is called after each batch, and writes the content of "out". OK:
 * "drain" got the whole checkpoint, and "totals" is set. FAILED: an option is wrong, part of the
 * state is unknown (KMETA_MISSING_RECORDS), memory ran out, or a function of the caller returned
 * false (KMETA_STOPPED). Delete the incomplete output then.
 */
KMETA_CHECKED enum kmeta_status kmeta_write_checkpoint(
	const struct kmeta_image *image, const struct kmeta_checkpoint_options *options,
	kmeta_drain *drain, struct kmeta_buffer *out, struct kmeta_checkpoint_totals *totals,
	struct kmeta_finding *why);

/* ---- Queries: partitions in trouble ---- */

/*
 * Conditions on partitions. A partition must meet all that are set; { 0 } matches every partition.
 */
struct kmeta_query {
	/* No client can read or write it: "leader" is -1, or a fenced or unregistered broker. */
	bool leaderless;

	/* It has fewer replicas in sync (ISR) than replicas, without those that are being added. */
	bool under_replicated;

	/*
	 * It has fewer replicas in sync than min.insync.replicas asks for, so producers with
	 * acks=all fail. The setting of the topic applies, else the highest among the brokers of
	 * its replicas. A broker has its own dynamic setting, else the default for all brokers in
	 * the log, else that of a given server.properties, else Kafka's default of 1. The minimum
	 * is never above the number of replicas.
	 */
	bool under_min_isr;

	/* It is being reassigned: it has adding or removing replicas (KIP-455). */
	bool reassigning;

	/* It has a replica on the broker "broker". */
	bool on_broker;

	/* It has a replica in the log directory with the id "directory" (KIP-858). */
	bool on_directory;

	/* The node id of a broker, for "on_broker". */
	int32_t broker;

	/*
	 * The id of a log directory, for "on_directory": directory.id of its meta.properties,
	 * parsed by kmeta_uuid_parse().
	 */
	uint8_t directory[16];
};

/*
 * True if the entity is a partition that meets all conditions; false for entities of other kinds.
 * "image" is the state that the entity is from, which has the settings of min.insync.replicas. For
 * "on_directory", walk with KMETA_WALK_NEWEST: records before metadata.version 3.7-IV2 have no
 * directories.
 */
KMETA_API bool kmeta_query_matches(const struct kmeta_query *query, const struct kmeta_image *image,
                                   const struct kmeta_entity *entity);

/*
 * How many partitions meet a condition of struct kmeta_query. Those whose leader is offline are not
 * in "leaderless": see kmeta_image_offline().
 */
struct kmeta_partition_counts {
	size_t leaderless, under_replicated, reassigning;
};

#ifdef __cplusplus
}
#endif

/* Programs may rely on this header to declare these too. */
#include <kmeta/changes.h>
#include <kmeta/problems.h>
#include <kmeta/state_extra.h>
#include <kmeta/timeline.h>

#endif
