/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/state.h: loads the state of a cluster from its log, and walks, compares and writes it.
 *
 * An image is the state of a cluster at one moment of its log: topics, partitions, brokers, configs
 * and the rest of what Kafka's controllers and brokers hold in memory as a MetadataImage. These
 * functions load an image from a directory, walk its entities, print and hash it, compare two
 * images, and find the records that made a change. A timeline returns the state at any point of a
 * log quickly.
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
 * Partitions are packed and take some 140 bytes each. Every other entity is kept as the bytes of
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
 * The state of the quorum, from the control records. Its voters are entities of the kind
 * KMETA_VOTER. Kafka's MetadataImage does not have this, so kmeta_image_hash() ignores it.
 */
struct kmeta_quorum {
	/*
	 * The node id of the active controller and its epoch, from the last LEADER_CHANGE record.
	 * Checkpoints have no such record, so both are -1 until the log has one.
	 */
	int32_t leader, leader_epoch;

	/*
	 * The level of the feature kraft.version from the last KRAFT_VERSION record (KIP-853): 1
	 * allows voters to be added and removed. -1: no record has set it, which means 0.
	 */
	int32_t kraft_version;
};

/*
 * Returns the empty state at offset 0, which a program fills with kmeta_image_apply(). The caller
 * frees it with kmeta_image_free(). NULL: out of memory.
 */
KMETA_CHECKED struct kmeta_image *kmeta_image_new(void);

/*
 * Frees an image and everything that was borrowed from it. Close walks over it first. NULL is fine.
 */
KMETA_API void kmeta_image_free(struct kmeta_image *image);

/*
 * Applies one decoded record to an image as Kafka's MetadataDelta does. "fields" are those that
 * kmeta_decode() filled from "record", and "batch" is the batch that the record is in. The image
 * keeps no pointer to them, except as described below. Pass all records in the order of the log,
 * control records too, and call kmeta_image_reach() after each batch.
 *
 * If Kafka's image would throw an exception on a record, the call reports an error and changes
 * nothing. If only Kafka's controller would refuse it, the call reports a warning and applies what
 * it can. A finding names the record by its file, position and offset. "report" may be NULL; it
 * gets "context".
 *
 * The records of a transaction (KIP-868) change the state when its END_TRANSACTION record is
 * applied, and never if it is aborted. Until then the image keeps copies of them, but borrows the
 * name of their file: keep the source open while kmeta_image_open_transaction() is not -1.
 *
 * OK: the record was applied or reported. FAILED: "report" returned false, and "why" is the finding
 * that it got, or memory ran out. Free the image then: the record may be applied in part.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_apply(struct kmeta_image *image,
                                                  const struct kmeta_batch *batch,
                                                  const struct kmeta_record *record,
                                                  const struct kmeta_fields *fields,
                                                  kmeta_report *report, void *context,
                                                  struct kmeta_finding *why);

/*
 * Sets the moment of an image: all records below "end_offset" were applied, the last of them from
 * this batch. kmeta_image_apply() does not do this itself, since only the caller knows which
 * records it left out. The image copies the batch's time and epoch and keeps no pointer to it.
 */
KMETA_API void kmeta_image_reach(struct kmeta_image *image, const struct kmeta_batch *batch,
                                 int64_t end_offset);

/*
 * Returns the moment that kmeta_image_reach() set last, and the current metadata.version. Constant
 * time.
 */
KMETA_API struct kmeta_moment kmeta_image_moment(const struct kmeta_image *image);

/*
 * Returns the offset at which the log begins, if the state before it is unknown. -1: the state is
 * complete, or was not loaded with "partial". Constant time.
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
 * Returns about how many bytes of memory an image takes, for programs that keep several. The time
 * grows with the number of topics.
 */
KMETA_API size_t kmeta_image_memory(const struct kmeta_image *image);

/* ---- Loading the state at a point of a log ---- */

/*
 * How to load a state. Set "size" to sizeof the struct and leave the rest zero to load as Kafka
 * would, without reports. NULL instead of the struct means the same.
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
	 * If the log begins late and no checkpoint has the state there, begin with an empty state.
	 * Entities from the missing records appear when a later record changes them. They have only
	 * the fields that were set since; kmeta_entity_is_unknown() tells which others are unknown.
	 * A topic whose name is unknown is called ?ID. Records that refer to unknown entities are
	 * not reported.
	 */
	bool partial;

	/*
	 * Fail at the first error: a record that Kafka's image throws an exception on, a record
	 * that cannot be decoded, or an unusable checkpoint. Without this option they are reported
	 * and skipped.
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
	 * Gets a finding for each record that Kafka would reject or that cannot be decoded, and for
	 * each checkpoint that cannot be used. May be NULL. If it returns false, the load fails
	 * with that finding.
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
 * KMETA_MISSING_RECORDS: the state at the point is unknown, because records are missing or damaged,
 * or the log ends before that offset; the message says what is missing, and up to which point the
 * state can be loaded. Other codes: the path cannot be read or holds no log, an option is wrong,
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
 * kmeta_image_topic_id() returns; with NULL or an unknown id the walk is empty. Other kinds ignore
 * it.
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

/* ---- Lists of the entities of a kind, by number ---- */

/*
 * A list of the entities of one kind, numbered in the order of a walk, for programs that sort them
 * or show them in pages. It takes 8 bytes for each entity. Opaque. It borrows the image, which must
 * not change or be freed before kmeta_list_close(). Several lists of one image may be open, each
 * used by one thread at a time.
 */
struct kmeta_list;

/*
 * Makes a list of all entities of a kind: all topics, the partitions of all topics, all brokers,
 * and so on. "flags" are KMETA_WALK_ bits.
 *
 * OK: "list" is set, and the caller closes it. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_list_open(struct kmeta_list **list,
                                                const struct kmeta_image *image,
                                                enum kmeta_entity_kind kind, unsigned flags,
                                                struct kmeta_finding *why);

/* Returns how many entities a list has. Constant time. */
KMETA_API size_t kmeta_list_count(const struct kmeta_list *list);

/*
 * Returns an entity by its number, from 0 on. What it points to belongs to the list and the image,
 * and is valid until the next call on the list. Constant time.
 *
 * OK: "entity" is set. END: the number is past the end. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_list_entity(struct kmeta_list *list, size_t number,
                                                  struct kmeta_entity *entity,
                                                  struct kmeta_finding *why);

/* Frees a list with the entity that it returned last. The image stays. NULL is fine. */
KMETA_API void kmeta_list_close(struct kmeta_list *list);

/* ---- The whole state as text ---- */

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
 * Appends a state as one JSON document with a newline: objects with names as keys, such as
 *
 *	{"endOffset":...,"topics":{"orders":{"topicId":"...","partitions":{"0":{...}}}},...}
 *
 * Entities are as Kafka would write them into a snapshot. "flags" are KMETA_SHOW_ bits; without
 * KMETA_SHOW_SECRETS credentials are hidden. "drain" must not be NULL. It is called after each
 * entity, but not at the end of the document: write the rest of the buffer yourself. "wanted"
 * chooses entities; NULL: all. Both get "context".
 *
 * OK: the document is complete, or "drain" returned false and the document ends early, with its
 * brackets closed. FAILED: memory ran out, and the document is cut off. If there was no memory for
 * the text itself, the call returns OK and sets out->failed.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_json(const struct kmeta_image *image,
                                                 kmeta_wanted *wanted, kmeta_drain *drain,
                                                 void *context, struct kmeta_buffer *out,
                                                 unsigned flags, struct kmeta_finding *why);

/*
 * Computes a digest of a state: the sum, modulo 2^256, of the SHA-256 of each entity's JSON
 * (kmeta_entity_json() in the newest version with secrets), as a big-endian number of 32 bytes. The
 * sum does not depend on the order of the entities, so a program can update it for each change by
 * adding and subtracting the digests of single entities.
 *
 * Two images with equal digests have the same entities, whatever node or checkpoint they were
 * loaded from. The digest ignores the moment and the quorum. Another release of the library may
 * know more fields and compute another digest: compare digests of one release only.
 *
 * OK: "hash" is set. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_hash(const struct kmeta_image *image, uint8_t hash[32],
                                                 struct kmeta_finding *why);

/* ---- Writing a state as a checkpoint ---- */

/* A voter of a quorum whose voters can change (KIP-853), with one endpoint. */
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
	/* It has no leader ("leader" is -1), so no client can read or write it. */
	bool leaderless;

	/* It has fewer replicas in sync (ISR) than replicas, without those that are being added. */
	bool under_replicated;

	/*
	 * It has fewer replicas in sync than min.insync.replicas asks for, so producers with
	 * acks=all fail. The setting of the topic applies, else the default for all brokers in the
	 * log, else Kafka's default of 1. The log does not have settings from the brokers' own
	 * files. The minimum is never above the number of replicas.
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

/* How many partitions meet a condition of struct kmeta_query. */
struct kmeta_partition_counts {
	size_t leaderless, under_replicated, reassigning;
};

/* Counts the partitions of a state, much faster than a walk. */
KMETA_API struct kmeta_partition_counts kmeta_image_partitions(const struct kmeta_image *image);

/*
 * Counts the partitions whose leader is fenced or not registered, much faster than
 * kmeta_problems(). The count is 0 if the state was loaded with "partial", since brokers may be
 * unknown then.
 *
 * OK: "count" is set. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_image_offline(const struct kmeta_image *image, int64_t *count,
                                                    struct kmeta_finding *why);

/* ---- Problems of a state ---- */

/*
 * Every problem that a state can have, worst first. Names never change, like those of KMETA_CODES.
 * KMETA_PROBLEMS(X) calls X(IDENTIFIER, SEVERITY, "name", "meaning") for each. kmeta-image(1) lists
 * them for users.
 */
/* clang-format off */
#define KMETA_PROBLEMS(X) \
	X(NO_LEADER, ERROR, "no-leader", \
	  "a partition has no leader: nobody can read or write it") \
	X(LEADER_OFFLINE, ERROR, "leader-offline", \
	  "the leader of a partition is a broker that is fenced or not registered") \
	X(UNDER_MIN_ISR, ERROR, "under-min-isr", \
	  "fewer replicas are in sync than min.insync.replicas: producers with acks=all fail") \
	X(LEVEL_UNSUPPORTED, ERROR, "level-unsupported", \
	  "a registered node does not support the level of a feature") \
	X(OPEN_TRANSACTION, WARNING, "open-transaction", \
	  "the records of a transaction wait for its end") \
	X(BROKER_FENCED, WARNING, "broker-fenced", \
	  "a broker is registered, but fenced: it leads no partition") \
	X(REPLICA_WITHOUT_BROKER, WARNING, "replica-without-broker", \
	  "a partition has a replica on a broker that is not registered") \
	X(REPLICA_WITHOUT_DIRECTORY, WARNING, "replica-without-directory", \
	  "a partition has a replica in a log directory that its broker does not have") \
	X(UNDER_REPLICATED, WARNING, "under-replicated", \
	  "fewer replicas are in sync than the partition has") \
	X(REASSIGNMENT_STUCK, WARNING, "reassignment-stuck", \
	  "a reassignment does not move, or waits for a broker that is offline") \
	X(UNCLEAN_ELECTION, WARNING, "unclean-election", \
	  "a leader was elected that was not in sync: records may be lost") \
	X(VOTER_NOT_REGISTERED, WARNING, "voter-not-registered", \
	  "a voter has no registration as a controller") \
	X(LEVEL_HELD_BACK, WARNING, "level-held-back", \
	  "some nodes keep a feature from a level that the others support") \
	X(MIGRATION_UNFINISHED, WARNING, "migration-unfinished", \
	  "the migration from ZooKeeper is not finished") \
	X(BROKER_OF_ZOOKEEPER, WARNING, "broker-of-zookeeper", \
	  "a broker is still registered as one of ZooKeeper") \
	X(CONTROLLER_NOT_READY, WARNING, "controller-not-ready", \
	  "a controller is not ready for the migration from ZooKeeper") \
	X(CONFIG_WITHOUT_TOPIC, WARNING, "config-without-topic", \
	  "a setting is of a topic that does not exist") \
	X(SETTING_UNKNOWN, WARNING, "setting-unknown", \
	  "no release that runs this metadata.version knows a setting") \
	X(PRODUCER_IDS_END, WARNING, "producer-ids-end", \
	  "hardly any producer ids are left") \
	X(CHECKPOINTS_STOPPED, WARNING, "checkpoints-stopped", \
	  "no checkpoint has been written for long") \
	X(REASSIGNING, NOTE, "reassigning", \
	  "a partition is being reassigned") \
	X(BROKER_SHUTTING_DOWN, NOTE, "broker-shutting-down", \
	  "a broker is shutting down") \
	X(CONTROLLER_NO_VOTER, NOTE, "controller-no-voter", \
	  "a controller is registered, but no voter") \
	X(CONFIG_WITHOUT_BROKER, NOTE, "config-without-broker", \
	  "a setting is of a broker that is not registered") \
	X(SETTING_REMOVED, NOTE, "setting-removed", \
	  "later releases do not know a setting") \
	X(NO_OP_RATE, NOTE, "no-op-rate", \
	  "an idle controller writes NO_OP records far too often, or hardly ever") \
	X(OLD_METADATA_VERSION, NOTE, "old-metadata-version", \
	  "release 4.0 and later do not start with this metadata.version") \
	X(LEVEL_CAN_RISE, NOTE, "level-can-rise", \
	  "all nodes support a higher metadata.version")

/*
 * Problems that struct kmeta_problem_counts has no room for. A release adds new ones at the end, and
 * only callers that set "all_counts" get them.
 */
#define KMETA_LATER_PROBLEMS(X) \
	X(VOTER_UNREACHABLE, WARNING, "voter-unreachable", \
	  "a voter has the address localhost, and other voters are on other hosts")
/* clang-format on */

#define KMETA_PROBLEM_ENUM(identifier, severity, name, meaning) KMETA_PROBLEM_##identifier,

/*
 * KMETA_PROBLEM_NO_LEADER and so on. KMETA_PROBLEM_CODES is the number of those in KMETA_PROBLEMS,
 * KMETA_PROBLEM_COUNT that of all.
 */
enum kmeta_problem_code {
	KMETA_PROBLEMS(KMETA_PROBLEM_ENUM) KMETA_PROBLEM_CODES,
	KMETA_PROBLEM_BEFORE_LATER_ = KMETA_PROBLEM_CODES - 1,
	KMETA_LATER_PROBLEMS(KMETA_PROBLEM_ENUM) KMETA_PROBLEM_COUNT
};

/* Returns the name, as "no-leader", and what it means, in a line. The strings are constant. */
KMETA_API const char *kmeta_problem_name(enum kmeta_problem_code code);
KMETA_API const char *kmeta_problem_meaning(enum kmeta_problem_code code);

/* Returns the severity of a problem. */
KMETA_API enum kmeta_severity kmeta_problem_severity(enum kmeta_problem_code code);

/* A problem. Everything in it is valid until the function that gets it returns. */
struct kmeta_problem {
	/* What is wrong. */
	enum kmeta_problem_code code;

	/* The path of the entity, as kmeta_entity_path() prints it. Empty: the cluster as a whole. */
	const char *path;

	/* A sentence for people: what is wrong, and which broker it waits for. */
	const char *message;

	/* A command that shows more or fixes the problem. HOST:PORT stands for a broker. */
	const char *command;

	/*
	 * The offset and time of the record that began the problem, in milliseconds since 1970 UTC.
	 * -1: unknown, because the image was loaded without "since", or because no record began it.
	 */
	int64_t since_offset, since_time;

	/*
	 * The problem is older than the log: "since_offset" and "since_time" are those of the
	 * oldest known state.
	 */
	bool since_before;
};

/* A function of the caller that gets problems one by one. Return false to get no more. */
typedef bool kmeta_problem_seen(void *context, const struct kmeta_problem *problem);

/* How to look for problems. Set "size" to sizeof the struct. */
struct kmeta_problem_options {
	/* sizeof(struct kmeta_problem_options) */
	size_t size;

	/*
	 * How many problems of each code to pass to "seen" at most; all are counted. 0: no limit.
	 */
	size_t most;

	/* The address of the log, for commands. Borrowed during the call. NULL: "ADDRESS". */
	const char *address;

	/*
	 * Check whether Kafka still writes checkpoints. Set it only if the image was loaded from a
	 * directory that has the newest checkpoint.
	 */
	bool checkpoints;

	/* Gets the problems, with "context". NULL: only count them. */
	kmeta_problem_seen *seen;
	void *context;

	/*
	 * An array that gets the number of problems of each code, and its length: KMETA_PROBLEM_COUNT.
	 * NULL: do not look for KMETA_LATER_PROBLEMS.
	 */
	size_t *all_counts;
	size_t all_counts_length;
};

/* How many problems there are of each code. */
struct kmeta_problem_counts {
	size_t of[KMETA_PROBLEM_CODES];
};

/*
 * Finds what is wrong with a state, worst first: by severity, code and path. "counts", which may be
 * NULL, is set to the number of problems of each code.
 *
 * Partitions are judged as Kafka's Partition, DirectoryId and
 * PartitionChangeBuilder do, features as its QuorumFeatures does.
 *
 * The log has no settings from the brokers' own files, and no consumer groups. If part of the state
 * is unknown (kmeta_image_partial_from()), the unknown part causes no problems.
 *
 * OK: "seen" got all problems, or returned false; "counts" is then not complete. FAILED: out of
 * memory, or an option is wrong.
 */
KMETA_CHECKED enum kmeta_status kmeta_problems(const struct kmeta_image *image,
                                               const struct kmeta_problem_options *options,
                                               struct kmeta_problem_counts *counts,
                                               struct kmeta_finding *why);

/* ---- Comparing states ---- */

/*
 * An entity that differs between two states. "before" NULL: it was added. "after" NULL: it was
 * removed. Neither NULL: its fields changed. Both are in the newest version of their record, and
 * borrowed until the function that gets them returns.
 */
struct kmeta_change {
	const struct kmeta_entity *before, *after;
};

/* The kinds of changes. */
enum kmeta_change_kind { KMETA_ADDED, KMETA_REMOVED, KMETA_CHANGED };

/*
 * Returns the kind of a change. In a state that was loaded with "partial", "before" may be NULL for
 * an entity that existed before: this counts as KMETA_CHANGED.
 */
KMETA_API enum kmeta_change_kind kmeta_change_kind(const struct kmeta_change *change);

/* Returns "added", "removed" or "changed". The string is constant. */
KMETA_API const char *kmeta_change_kind_name(enum kmeta_change_kind kind);

/* Returns the entity after the change, or before it if the change removed it. */
KMETA_API const struct kmeta_entity *kmeta_change_entity(const struct kmeta_change *change);

/*
 * In the next four functions, "ignored" is a list of fields to leave out, between commas:
 * "partitionEpoch". NULL: leave out none. "flags" are KMETA_SHOW_ bits; secrets are hidden without
 * KMETA_SHOW_SECRETS.
 *
 * kmeta_change_shows() returns false if only ignored fields changed.
 */
KMETA_API bool kmeta_change_shows(const struct kmeta_change *change, const char *ignored);

/*
 * Appends a change as text, without a newline: "~ topics/orders/3 leader 1 -> 2, isr [1,2] -> [2]".
 * Added and removed entities have + or - and all fields. "printer" makes it faster for many
 * changes, as in kmeta_printer_entity(), and may be NULL.
 */
KMETA_API void kmeta_change_text(struct kmeta_buffer *out, struct kmeta_printer *printer,
                                 const struct kmeta_change *change, const char *ignored,
                                 unsigned flags);

/*
 * Appends a change as members of a JSON object, without the braces, so that the caller can add
 * members: "change":"changed","entity":"partition","key":{...},"fields":{"leader":[1,2]}.
 */
KMETA_API void kmeta_change_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                                 const char *ignored, unsigned flags);

/* Appends only the changed fields, before and after: {"leader":[1,2],"isr":[[1,2],[2]]}. */
KMETA_API void kmeta_change_fields_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                                        const char *ignored, unsigned flags);

/*
 * A function of the caller that gets changes one by one. "context" is the pointer that the caller
 * passed with it. Return false to get no more. One that prints each change:
 *
 *	static bool print_change(void *context, const struct kmeta_change *change)
 *	{
 *		struct kmeta_buffer *out = context;
 *
 *		kmeta_change_text(out, NULL, change, NULL, 0);
 *		kmeta_buffer_add(out, "\n", 1);
 *		return !out->failed;
 *	}
 */
typedef bool kmeta_change_seen(void *context, const struct kmeta_change *change);

/*
 * True if two entities of one kind have the same fields, whatever their keys. Both must be in the
 * newest version (KMETA_WALK_NEWEST): fields of other versions differ. Floating-point numbers are
 * compared by their bits.
 */
KMETA_API bool kmeta_entity_same(const struct kmeta_entity *a, const struct kmeta_entity *b);

/*
 * Compares two states and passes every entity that differs to "seen", in the order of a walk and in
 * the newest version. A topic that was deleted and created again has another id: the topic and its
 * partitions are both removed and added. The states may be from different logs.
 *
 * OK: "seen" got all differences, or returned false. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_diff(const struct kmeta_image *before,
                                           const struct kmeta_image *after, kmeta_change_seen *seen,
                                           void *context, struct kmeta_finding *why);

/* ---- History: which record changed what ---- */

/*
 * A change of one entity, and the record that made it. A record that changes several entities
 * causes several events, such as REMOVE_TOPIC_RECORD for a topic and each of its partitions.
 * Everything in it is valid until the function that gets it returns.
 */
struct kmeta_event {
	/*
	 * The batch of the record. For a record in a transaction, only "file" and "epoch" are set.
	 */
	const struct kmeta_batch *batch;

	/* The record. In a transaction, it has no key and no headers. */
	const struct kmeta_record *record;

	/*
	 * The type of the record, as "PARTITION_CHANGE_RECORD". The string is constant. NULL: the
	 * entity is in the state that the history begins with. "checkpoint": the records that made
	 * the change are missing, and the next checkpoint shows it. In these two cases "record" and
	 * "batch" have only the offset, time and epoch of that state.
	 */
	const char *by;

	/* The entity before and after the record. */
	struct kmeta_change change;
};

/*
 * A function of the caller that gets events in the order of the log. "context" is the pointer that
 * the caller passed with it. It must not change the image. Return false to get no more events; each
 * call says whether it goes on then.
 */
typedef bool kmeta_event_seen(void *context, const struct kmeta_event *event);

/*
 * Calls "seen" for each change that kmeta_image_apply() makes to the image; the changes of a
 * transaction come when it ends. A record that changes nothing causes no event. If "seen" returns
 * false, it gets no more events, but replay goes on. A later call replaces the function; NULL
 * removes it. "context" is borrowed until then. Watching makes replay several times slower.
 *
 * False: out of memory, and the previous function stays.
 */
KMETA_CHECKED bool kmeta_image_watch(struct kmeta_image *image, kmeta_event_seen *seen,
                                     void *context);

/*
 * What kmeta_history() looks for, and where it reports it. Set "size" to sizeof the struct. All
 * pointers are borrowed during the call. To get every change of a topic, of its partitions and its
 * configs:
 *
 *	static const char *const targets[] = { "orders" };
 *	const struct kmeta_history_options options = {
 *		.size = sizeof(options),
 *		.targets = targets,
 *		.targets_count = 1,
 *		.seen = print_event,
 *		.context = &out,
 *	};
 *	struct kmeta_history_span span;
 *
 *	if (kmeta_history("/var/kafka/__cluster_metadata-0", &options, &span, &why) != KMETA_OK)
 *		return 2;
 */
struct kmeta_history_options {
	/* sizeof(struct kmeta_history_options) */
	size_t size;

	/*
	 * The entities to look for, and the number of these words. Each is a topic or partition as
	 * "orders" or "orders/3" (name, glob or id), or the path of any entity, with globs, as
	 * kmeta_entity_word() takes it. A topic includes its partitions and configs, and a path
	 * includes everything below it.
	 */
	const char *const *targets;
	size_t targets_count;

	/*
	 * An array with an element for each target, which is set to true if the log has a matching
	 * entity. May be NULL.
	 */
	bool *found;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. NULL: auto. */
	const char *dialect;

	/* Where the history ends. { 0 }: at the end of the log. */
	struct kmeta_point until;

	/*
	 * If the log begins late and no checkpoint has the state there, begin with an empty state,
	 * as in struct kmeta_load_options. Without it, "report" gets KMETA_NO_CHECKPOINT, and then
	 * the records that refer to unknown entities.
	 */
	bool partial;

	/*
	 * At the end of the log, wait for more until "seen", "idle" or "progress" returns false.
	 * Only plain files and directories can be followed.
	 */
	bool follow;

	/*
	 * Gets the changes of the targets. Not NULL. If it returns false, the history ends with OK.
	 */
	kmeta_event_seen *seen;

	/*
	 * Gets damage, gaps, and records that Kafka would reject, which may explain odd changes
	 * after them. Records of partitions that no target matches are not checked. May be NULL. If
	 * it returns false, the history fails with that finding.
	 */
	kmeta_report *report;

	/*
	 * With "follow": called about once a second while the log does not grow. If it returns
	 * false, the history ends with OK. May be NULL.
	 */
	bool (*idle)(void *context);

	/*
	 * Called after each batch with the bytes read so far and in all. May be NULL. If it returns
	 * false, the history fails with KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "seen", "report", "idle" and "progress". */
	void *context;

	/*
	 * Set this if "seen" only prints changes of partitions, with kmeta_change_text() and the
	 * functions next to it, and does not read their fields. This takes a third less time: such
	 * entities have only the fields that name them, and no key.
	 */
	bool only_printed;
};

/* The part of a log that a history covers. Changes before the first offset are unknown. */
struct kmeta_history_span {
	/*
	 * The end offset of the state that the history began with, which is that of the first
	 * record after it, and the offset after the last record that was read.
	 */
	int64_t first_offset, end_offset;

	/*
	 * The time of the first batch that was read, and the latest of all, in milliseconds since
	 * 1970 UTC. -1: no batch was read.
	 */
	int64_t first_time, last_time;
};

/*
 * Replays a log from the oldest known state, and passes every change of the targets to "seen".
 * "path" is as for kmeta_image_load(). Targets that exist in the oldest state come first, as events
 * without "by". Damage is reported and skipped. The call may read ahead with a thread of its own
 * until it returns; the functions of the caller run in the caller's thread.
 *
 * OK: the end of the log was reached, or "seen" or "idle" asked to stop. FAILED: the log cannot be
 * read, an option is wrong, memory ran out, or "report" or "progress" asked to stop. "span" is set
 * in both cases, and covers what was read until then.
 */
KMETA_CHECKED enum kmeta_status kmeta_history(const char *path,
                                              const struct kmeta_history_options *options,
                                              struct kmeta_history_span *span,
                                              struct kmeta_finding *why);

/* ---- The timeline: fast access to the state at any point ---- */

/*
 * A timeline reads a log once from beginning to end. It keeps a summary of each stretch, and
 * compressed copies of the state at several points. After that it returns the state at any point in
 * a fraction of a second, and finds places by offset and time. It is for interactive programs; a
 * program that needs one state calls kmeta_image_load(). Opaque; close it with
 * kmeta_timeline_close(). A program that shows the state at several points:
 *
 *	struct kmeta_pages *pages;
 *	struct kmeta_timeline *timeline;
 *	struct kmeta_image *image = NULL;
 *
 *	if (kmeta_pages_open(&pages, "/var/kafka/__cluster_metadata-0", &why) != KMETA_OK ||
 *	    kmeta_timeline_open(&timeline, pages, NULL, &why) != KMETA_OK ||
 *	    kmeta_timeline_scan(timeline, NULL, NULL, &why) != KMETA_OK)
 *		return 2;
 *	for (i = 0; i < count; i++)
 *		if (kmeta_timeline_state(timeline, pages, points[i], &image, NULL, &why) ==
 *		    KMETA_OK)
 *			show(image);
 *	kmeta_image_free(image);
 *	kmeta_timeline_close(timeline);
 *	kmeta_pages_close(pages);
 *
 * One thread may scan while others call the timeline, and get answers from the part that was
 * scanned so far. The calls that look up stretches return false until the scan has reached the
 * place; the others need no scan. Calls return copies, except for the locked topics.
 */
struct kmeta_timeline;

/*
 * Options of a timeline. Set "size" to sizeof the struct. NULL instead of the struct means the
 * defaults.
 */
struct kmeta_timeline_options {
	/* sizeof(struct kmeta_timeline_options) */
	size_t size;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. Copied. NULL: auto. */
	const char *dialect;

	/*
	 * How many bytes the copies of the state may take. 0: 64 MiB. If they take more, the
	 * timeline drops every second one, and has to replay more records for each state.
	 */
	size_t memory;
};

/* What is in a stretch of the log, as bits of kmeta_stretch.flags. */
enum {
	/* It has a LEADER_CHANGE record: the quorum elected an active controller. */
	KMETA_STRETCH_LEADER_CHANGE = 1,

	/* It has damage, a gap in the offsets, or a record that cannot be decoded. */
	KMETA_STRETCH_DAMAGE = 2,

	/*
	 * All rows are no-op records, and there is at least one, so a program may show them as one
	 * line.
	 */
	KMETA_STRETCH_ONLY_NO_OPS = 4,

	/* Its last row is a no-op record: a run of no-ops may go on in the next stretch. */
	KMETA_STRETCH_ENDS_IN_NO_OP = 8
};

/*
 * About 64 KiB of the log, which kmeta_pages_read() reads as one page. Stretches follow each other
 * without gaps, and each is part of one file. The struct owns nothing.
 */
struct kmeta_stretch {
	/* The number of the file among the pages. */
	size_t file;

	/*
	 * The positions in the file, in bytes: pass them to kmeta_pages_read(). "end" is INT64_MAX
	 * in the last stretch of a file.
	 */
	int64_t begin, end;

	/*
	 * The offsets of the first and last record, and the time of the first in milliseconds since
	 * 1970 UTC. -1: the stretch has no record.
	 */
	int64_t first_offset, last_offset, time;

	/*
	 * The latest time of any sound batch from the beginning of the log to the end of the
	 * stretch, in milliseconds; INT64_MIN: no batch. It never decreases from one stretch to the
	 * next, even if a clock went back, so a binary search works.
	 */
	int64_t latest;

	/* The number of rows, and the number of no-op records at the beginning. */
	uint32_t rows, leading_no_ops;

	/* KMETA_STRETCH_ bits. */
	unsigned flags;

	/*
	 * The dialect after all records before the stretch. Decode the records of the stretch with
	 * a copy of it, to get the same result as when reading from the beginning.
	 */
	struct kmeta_dialect dialect;
};

/*
 * Makes a timeline of the files of "pages", without reading them yet. The timeline copies "pages",
 * so the caller may close it or use it in another thread. Only if the files are temporary copies
 * (of standard input or compressed files), "pages" must stay open as long as the timeline.
 *
 * OK: "timeline" is set, and the caller closes it. FAILED: an option is wrong, or memory ran out.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_open(struct kmeta_timeline **timeline,
                                                    const struct kmeta_pages *pages,
                                                    const struct kmeta_timeline_options *options,
                                                    struct kmeta_finding *why);

/*
 * Closes and frees a timeline. No other thread may be using it. Images that it returned belong to
 * the caller and stay valid. NULL is fine.
 */
KMETA_API void kmeta_timeline_close(struct kmeta_timeline *timeline);

/*
 * Reads the log from the end of the last scan to the end of the log. It skips damage; after that,
 * the state is unknown until the next checkpoint. It also skips files that it cannot read: reading
 * a page of them returns the reason.
 *
 * "progress" may be NULL. It gets the bytes scanned so far and the bytes of all files, and may stop
 * the scan; a later call continues it. Only one scan may run at a time, but other threads may use
 * the timeline meanwhile. "progress" runs in the thread of the scan.
 *
 * OK: the end was reached. FAILED: "progress" returned false (KMETA_STOPPED), or memory ran out.
 * The timeline keeps what was scanned until then.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_scan(struct kmeta_timeline *timeline,
                                                    kmeta_progress *progress, void *context,
                                                    struct kmeta_finding *why);

/*
 * Call this after kmeta_pages_refresh(), so that the next scan reads what is new. "pages" is copied
 * again. Set "replaced" if the files were replaced, as after DAMAGED from the refresh: the timeline
 * then drops everything. Otherwise it drops only the last stretch, which may have ended with an
 * incomplete batch. No scan and no kmeta_timeline_next_change() may be running.
 *
 * False: out of memory. The timeline is unchanged.
 */
KMETA_CHECKED bool kmeta_timeline_renew(struct kmeta_timeline *timeline,
                                        const struct kmeta_pages *pages, bool replaced);

/*
 * Returns how many stretches were scanned so far. Only kmeta_timeline_renew() can make the number
 * smaller.
 */
KMETA_API size_t kmeta_timeline_count(struct kmeta_timeline *timeline);

/*
 * Copies a stretch by its number, from 0 on in the order of the log. False: the scan has not
 * reached it, and "stretch" is unchanged.
 */
KMETA_API bool kmeta_timeline_stretch(struct kmeta_timeline *timeline, size_t number,
                                      struct kmeta_stretch *stretch);

/*
 * Finds the stretch that has a position of a file, in bytes, and its number. "file" is the number
 * of the file among the pages. False: the scan has not reached it, or there is no such file; do not
 * use "number" and "stretch" then.
 */
KMETA_API bool kmeta_timeline_find_place(struct kmeta_timeline *timeline, size_t file,
                                         int64_t position, size_t *number,
                                         struct kmeta_stretch *stretch);

/*
 * Finds the number of the last stretch that begins at or below an offset; the first one if none
 * does. False: the log is empty, or the scan has not got past that stretch yet.
 */
KMETA_API bool kmeta_timeline_find_offset(struct kmeta_timeline *timeline, int64_t offset,
                                          size_t *number);

/*
 * Finds the number of the last stretch whose first record is at or before a time, in milliseconds
 * since 1970 UTC; the first one if none is. False in the same cases as for offsets. Times may go
 * back when another controller becomes active, so search the stretches around it too.
 */
KMETA_API bool kmeta_timeline_find_time(struct kmeta_timeline *timeline, int64_t time,
                                        size_t *number);

/*
 * Returns a copy of the dialect after the last scanned stretch, for records that the scan has not
 * reached.
 */
KMETA_API struct kmeta_dialect kmeta_timeline_dialect(struct kmeta_timeline *timeline);

/*
 * Returns the names of all topics that the scan has found, and locks them until
 * kmeta_timeline_unlock_topics(). Names of deleted topics are included, since earlier records refer
 * to them. The result belongs to the timeline: use it only while it is locked. The same thread must
 * not call other functions of the timeline until then: they would wait for ever.
 */
KMETA_API const struct kmeta_topics *kmeta_timeline_lock_topics(struct kmeta_timeline *timeline);
/* Unlocks the names. Call it in the thread that locked them. */
KMETA_API void kmeta_timeline_unlock_topics(struct kmeta_timeline *timeline);

/* Returns about how many bytes of memory the timeline takes. */
KMETA_API size_t kmeta_timeline_memory(struct kmeta_timeline *timeline);

/*
 * Options of kmeta_timeline_state(). Set "size" to sizeof the struct. NULL instead of the struct
 * means the defaults.
 */
struct kmeta_reach_options {
	/* sizeof(struct kmeta_reach_options) */
	size_t size;

	/*
	 * Gets the changes that records from the offset "watched" up to the point make. Only for
	 * points that are offsets. To get the changes of one record, ask for the state after it and
	 * set "watched" to its offset. If the function returns false, it gets no more events, but
	 * the call goes on. May be NULL.
	 */
	kmeta_event_seen *seen;
	int64_t watched;

	/*
	 * Gets damage, and records that Kafka would reject, from the part of the log that is
	 * replayed. May be NULL. For a complete list call kmeta_verify().
	 */
	kmeta_report *report;

	/*
	 * Called often with the amount done and the total: in bytes while a state is loaded, in
	 * records while it is replayed. May be NULL. If it returns false, the call fails with
	 * KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "seen", "report" and "progress". */
	void *context;

	/* As in struct kmeta_load_options. Pass the same value in all calls for one timeline. */
	uint64_t walk_flags;

	/*
	 * Keep no copy of this state, which saves time. Set it if you will not ask for another
	 * state.
	 */
	bool keeps_nothing;
};

/*
 * Sets *image to the state at a point. *image is an input too: set it to NULL before the first
 * call; later, pass the image that the last call returned, which the timeline changes or replaces.
 * Close walks over it first. The timeline replays records from the nearest state that it has kept,
 * or loads the state like kmeta_image_load(). It also works without a scan, but slower.
 *
 * "pages" must have the same files as the timeline. No other thread may use it meanwhile: each
 * thread needs its own copy (kmeta_pages_copy()).
 *
 * OK: *image is the state, and the caller frees it. FAILED: the state is unknown, as "why" says, an
 * option is wrong, memory ran out, or a function of the caller asked to stop; *image is freed and
 * NULL.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_state(struct kmeta_timeline *timeline,
                                                     struct kmeta_pages *pages,
                                                     struct kmeta_point point,
                                                     struct kmeta_image **image,
                                                     const struct kmeta_reach_options *options,
                                                     struct kmeta_finding *why);

/* A change of an entity, as kmeta_timeline_next_change() returns it. The struct owns nothing. */
struct kmeta_step {
	/* The offset of the record that made the change. */
	int64_t offset;

	/*
	 * The number of the change among all changes of the target in the log, from 1 on, and their
	 * count.
	 */
	size_t number, count;
};

/*
 * Finds the next change of an entity after an offset, or the last one before it if "backwards".
 * "target" is one word as in struct kmeta_history_options; it is copied. A record that changes
 * several entities of the target counts as one change.
 *
 * The first call for a target replays the log with kmeta_history(), and "progress" may stop it;
 * later calls for the same target use its result, until kmeta_timeline_renew(). No scan is needed.
 * Only one thread may make this call at a time, but a scan may run meanwhile.
 *
 * OK: "step" is set. END: there is no such change. FAILED: the log cannot be read, memory ran out,
 * or "progress" returned false.
 */
KMETA_CHECKED enum kmeta_status kmeta_timeline_next_change(struct kmeta_timeline *timeline,
                                                           const char *target, int64_t offset,
                                                           bool backwards, kmeta_progress *progress,
                                                           void *context, struct kmeta_step *step,
                                                           struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
