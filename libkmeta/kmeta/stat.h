/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/stat.h: counts what fills a log. */
#ifndef KMETA_STAT_H
#define KMETA_STAT_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/*
 * A number of records, and the bytes of their values, or of their whole batches in
 * kmeta_stats.times.
 */
struct kmeta_count {
	/* How many records, and how many bytes. */
	int64_t records, bytes;
};

/* The records of one type and version. */
struct kmeta_type_count {
	/* Their layout, with type, version and name. Constant. NULL: they could not be decoded. */
	const struct kmeta_schema *schema;

	/* How many there are. */
	struct kmeta_count count;
};

/* The records that have the id of one topic. Configs have only its name and do not count. */
struct kmeta_topic_count {
	/* The id of the topic. */
	uint8_t id[16];

	/* Its name, owned by the statistics. "data" NULL: no record in the log has the name. */
	struct kmeta_bytes name;

	/* How many records have the id. */
	struct kmeta_count count;
};

/* The records about one broker. */
struct kmeta_broker_count {
	/* The id of the broker. */
	int32_t broker;

	/*
	 * Records that register it (one each time it starts), that change or remove its
	 * registration, and that make it the leader of a partition.
	 */
	int64_t registrations, changes, leaderships;
};

/* A checkpoint in a directory, by its name and size. The file is not read. */
struct kmeta_checkpoint_file {
	/* The end offset in its name: the offset after the last record in its state. */
	int64_t end_offset;

	/* The epoch in its name: that of the last record in its state. */
	int32_t epoch;

	/* The size of the file. 0 if it was removed meanwhile. */
	int64_t bytes;
};

/* The number of buckets for times, and for batch sizes. */
enum { KMETA_STAT_TIMES = 48, KMETA_STAT_SIZES = 32 };

/*
 * What fills a log. Types and topics with the most bytes come first, brokers with the most records.
 * Numbers that are unknown are -1.
 */
struct kmeta_stats {
	/* Segments (or the one file), sound batches, records of all kinds, and bytes of batches. */
	int64_t files, batches, records, bytes;

	/* Control records, and batches with another codec than none. */
	int64_t control_records, compressed_batches;

	/*
	 * The first and last offset; the time of the first batch and the latest of all, in
	 * milliseconds since 1970 UTC; and the epochs of the first and last batch.
	 */
	int64_t first_offset, last_offset, first_time, last_time;
	int32_t first_epoch, last_epoch;

	/* LEADER_CHANGE records: how often the quorum elected an active controller. */
	int64_t leader_changes;

	/*
	 * Records by type and version, by topic, and by broker. The arrays belong to the
	 * statistics.
	 */
	struct kmeta_type_count *types;
	size_t types_count;
	struct kmeta_topic_count *topics;
	size_t topics_count;
	struct kmeta_broker_count *brokers;
	size_t brokers_count;

	/* The checkpoints of a directory by rising end offset, and how many there are. */
	struct kmeta_checkpoint_file *checkpoints;
	size_t checkpoints_count;

	/*
	 * How many batches have at least 2^i and less than 2^(i+1) bytes (the last bucket has all
	 * larger ones too), and the size of the largest batch.
	 */
	int64_t batch_sizes[KMETA_STAT_SIZES];
	int64_t largest_batch;

	/*
	 * Records by the time of their batch: buckets of "time_width" milliseconds each, beginning
	 * at "time_start", in milliseconds since 1970 UTC. The width follows from the length of the
	 * log: 1, 2, 5, 10, 15 or 30 seconds or minutes; 1, 2, 3, 6 or 12 hours; 1, 2 or 7 days, or
	 * 7 doubled. Buckets begin at multiples of it in local time (TZ), weeks on Monday. A time
	 * before the start counts for the first bucket. "time_width" 0: there was no batch.
	 */
	struct kmeta_count times[KMETA_STAT_TIMES];
	int64_t time_start, time_width;

	/*
	 * The offset at which a transaction (KIP-868) began that is still open at the end. -1:
	 * none.
	 */
	int64_t open_transaction;

	/* The metadata.version at the end, as a level. 0: none was set, or it is unknown. */
	int64_t metadata_version;

	/*
	 * The oldest and the newest release that know the layouts and support the levels of
	 * features from the newest checkpoint on, for kmeta_release_name(). "lowest_release" above
	 * "highest_release": there is none. See "needs_unstable". kmeta_verify() finds damage too.
	 */
	size_t lowest_release, highest_release;

	/* The lowest metadata.version at which Kafka writes all records in the log. 0: any. */
	int64_t lowest_level;

	/*
	 * The last state of the ZooKeeper migration (KIP-866) as Kafka numbers it. -1: neither the
	 * log nor its snapshots have such a record.
	 */
	int32_t migration_state;

	/* The releases above need unstable.feature.versions.enable=true. */
	bool needs_unstable;

	/* The offset and time of the record with "migration_state". -1: the log lacks it. */
	int64_t migration_offset, migration_time;

	/*
	 * The brokers that still registered as ZooKeeper brokers, and the controllers that
	 * registered as not ready to migrate, each by rising id. If records are missing that no
	 * snapshot covers, there may be more.
	 */
	int32_t *migrating_brokers, *unready_controllers;
	size_t migrating_brokers_count, unready_controllers_count;
};

/*
 * How to count. Set "size" to sizeof the struct. A program that prints the types of records:
 *
 *	struct kmeta_stat_options options = { .size = sizeof(options) };
 *	struct kmeta_stats *stats;
 *
 *	if (kmeta_stat(&stats, path, &options, &why) != KMETA_OK)
 *		return 2;
 *	for (i = 0; i < stats->types_count; i++)
 *		if (stats->types[i].schema)
 *			printf("%s: %lld\n", stats->types[i].schema->name,
 *			       (long long)stats->types[i].count.records);
 *	kmeta_stats_free(stats);
 */
struct kmeta_stat_options {
	/* sizeof(struct kmeta_stat_options) */
	size_t size;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. NULL: auto. */
	const char *dialect;

	/* Where to end. { 0 }: at the end of the log. */
	struct kmeta_point until;

	/*
	 * Gets damage, gaps, and records that cannot be decoded. Its result is ignored. NULL: see
	 * kmeta_report.
	 */
	kmeta_report *report;

	/*
	 * Called after each batch with the bytes that were read, and those in all. May be NULL. If
	 * it returns false, the call fails with KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "report" and "progress". */
	void *context;
};

/*
 * Counts what fills a log, in one pass. "path" is an address as for kmeta_source_open(). Damage goes
 * to "report". The call may read ahead with a thread of its own until it returns.
 * "options" NULL: the defaults.
 *
 * OK: "stats" is set, and the caller frees it with kmeta_stats_free(). FAILED: the log cannot be
 * read, an option is wrong, memory ran out, or "progress" returned false.
 */
KMETA_CHECKED enum kmeta_status kmeta_stat(struct kmeta_stats **stats, const char *path,
                                           const struct kmeta_stat_options *options,
                                           struct kmeta_finding *why);

/* Frees statistics with all their arrays and names. NULL is fine. */
KMETA_API void kmeta_stats_free(struct kmeta_stats *stats);

/*
 * Appends a topic's name with control characters escaped, or its id as Kafka prints it if the name
 * is unknown.
 */
KMETA_API void kmeta_topic_text(struct kmeta_buffer *out, const struct kmeta_topic_count *topic);

/* Appends the name or the id as a JSON string with quotes. */
KMETA_API void kmeta_topic_json(struct kmeta_buffer *out, const struct kmeta_topic_count *topic);

#ifdef __cplusplus
}
#endif

#endif
