/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/events.h: groups the records of a log into events, each with a cause and its effects.
 *
 * When something happens in a cluster, the active controller writes several records: a broker sends
 * no heartbeats, so forty partitions get another leader, and then the broker is fenced. A story is
 * the list of such events. Each record of the log belongs to exactly one event. Kafka's
 * ReplicationControlManager and ClusterControlManager define which records they write together, and
 * in which order.
 *
 * A program that prints every event:
 *
 *	static int print_story(const char *path)
 *	{
 *		const struct kmeta_story_options options = { .size = sizeof(options) };
 *		struct kmeta_story *story = NULL;
 *		struct kmeta_story_event event;
 *		struct kmeta_finding why;
 *		enum kmeta_status status = kmeta_story_open(&story, path, &options, &why);
 *
 *		while (status == KMETA_OK &&
 *		       (status = kmeta_story_next(story, &event, &why)) == KMETA_OK)
 *			printf("%lld %s %s\n", (long long)event.first_offset,
 *			       kmeta_cause_name(event.cause), event.about);
 *		kmeta_story_close(story);
 *		return status == KMETA_END ? 0 : 2;
 *	}
 */
#ifndef KMETA_EVENTS_H
#define KMETA_EVENTS_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Causes ---- */

/*
 * Every cause of an event. Names never change, like those of KMETA_CODES. KMETA_CAUSES(X) calls
 * X(IDENTIFIER, SEVERITY, "name", "meaning") for each. An event may have another severity than its
 * cause: see struct kmeta_story_event.
 */
/* clang-format off */
#define KMETA_CAUSES(X) \
	X(CONTROLLER_ELECTED, WARNING, "controller-elected", "a controller became active") \
	X(CONTROLLER_REGISTERED, NOTE, "controller-registered", "a controller started") \
	X(CONTROLLER_UNREGISTERED, NOTE, "controller-unregistered", "a controller was removed") \
	X(VOTERS_CHANGED, WARNING, "voters-changed", "the voter set changed") \
	X(KRAFT_VERSION, NOTE, "kraft-version", "the KRaft protocol version was set") \
	X(BROKER_REGISTERED, NOTE, "broker-registered", "a broker registered for the first time") \
	X(BROKER_RESTARTED, NOTE, "broker-restarted", "a broker registered again after a restart") \
	X(BROKER_REGISTERED_AGAIN, NOTE, "broker-registered-again", "the same broker process registered again") \
	X(BROKER_UNFENCED, NOTE, "broker-unfenced", "a broker was unfenced") \
	X(BROKER_SHUTTING_DOWN, NOTE, "broker-shutting-down", "a broker began a controlled shutdown") \
	X(BROKER_STOPPED, NOTE, "broker-stopped", "a controlled shutdown completed") \
	X(BROKER_FENCED, ERROR, "broker-fenced", "a broker's heartbeats timed out") \
	X(BROKER_UNREGISTERED, WARNING, "broker-unregistered", "an operator removed a broker") \
	X(DIRECTORY_LOST, ERROR, "directory-lost", "a broker lost a log directory") \
	X(DIRECTORIES_CHANGED, NOTE, "directories-changed", "a broker reported its log directories") \
	X(BROKER_CHANGED, NOTE, "broker-changed", "other broker registration change") \
	X(UNCLEAN_ELECTION, ERROR, "unclean-election", "an out-of-sync replica was elected leader: records may be lost") \
	X(LEADERS_LOST, ERROR, "leaders-lost", "partitions lost their leader") \
	X(LEADERS_MOVED, NOTE, "leaders-moved", "partitions changed leader") \
	X(LEADERS_PREFERRED, NOTE, "leaders-preferred", "leadership returned to the preferred replicas") \
	X(ISR_SHRUNK, WARNING, "isr-shrunk", "replicas fell out of sync") \
	X(ISR_GROWN, NOTE, "isr-grown", "replicas are in sync again") \
	X(RECOVERED, NOTE, "recovered", "leaders recovered from an unclean election") \
	X(REASSIGNMENT_BEGUN, NOTE, "reassignment-begun", "a reassignment started") \
	X(REASSIGNMENT_CHANGED, NOTE, "reassignment-changed", "a reassignment made progress") \
	X(REASSIGNMENT_DONE, NOTE, "reassignment-done", "partitions moved to other brokers") \
	X(REASSIGNMENT_CANCELLED, WARNING, "reassignment-cancelled", "a reassignment was cancelled") \
	X(DIRECTORIES_ASSIGNED, NOTE, "directories-assigned", "brokers reported replica directory assignments") \
	X(EPOCHS_RAISED, NOTE, "epochs-raised", "the leader epoch was bumped without a leader change") \
	X(ELR_CHANGED, NOTE, "elr-changed", "the eligible leader replicas changed") \
	X(ELR_CLEARED, NOTE, "elr-cleared", "the eligible leader replicas were cleared") \
	X(TOPIC_MADE, NOTE, "topic-made", "a topic was created") \
	X(TOPIC_MADE_AGAIN, WARNING, "topic-made-again", "a deleted topic was recreated") \
	X(TOPIC_GROWN, NOTE, "topic-grown", "partitions were added to a topic") \
	X(TOPIC_DELETED, WARNING, "topic-deleted", "a topic was deleted") \
	X(SETTING, NOTE, "setting", "a config changed") \
	X(QUOTA, NOTE, "quota", "a quota changed") \
	X(ACL_ADDED, NOTE, "acl-added", "an ACL was added") \
	X(ACL_REMOVED, WARNING, "acl-removed", "an ACL was removed") \
	X(SCRAM_SET, NOTE, "scram-set", "a user's SCRAM credential was set") \
	X(SCRAM_REMOVED, NOTE, "scram-removed", "a user's SCRAM credential was removed") \
	X(TOKEN_SET, NOTE, "token-set", "a delegation token was issued or renewed") \
	X(TOKEN_REMOVED, NOTE, "token-removed", "a delegation token was removed") \
	X(FEATURE, WARNING, "feature", "a feature level changed") \
	X(MIGRATION, WARNING, "migration", "the ZooKeeper migration advanced") \
	X(TRANSACTION, NOTE, "transaction", "a metadata transaction") \
	X(TRANSACTION_ABORTED, WARNING, "transaction-aborted", "a metadata transaction was aborted") \
	X(PRODUCER_IDS, NOTE, "producer-ids", "a broker was allocated a producer ID block") \
	X(NO_OP, NOTE, "no-op", "the active controller was idle") \
	X(OTHER, NOTE, "other", "unclassified records") \
	X(ISR_CHANGED, NOTE, "isr-changed", "the ISR changed, and its previous value is unknown") \
	X(BROKER_SILENT, NOTE, "broker-silent", "a stopped broker's heartbeats timed out") \
	X(REPLICAS_REORDERED, NOTE, "replicas-reordered", "partition replicas were reordered")
/* clang-format on */

#define KMETA_CAUSE_ENUM(identifier, severity, name, meaning) KMETA_CAUSE_##identifier,

/* KMETA_CAUSE_CONTROLLER_ELECTED and so on, and their number. */
enum kmeta_cause { KMETA_CAUSES(KMETA_CAUSE_ENUM) KMETA_CAUSE_COUNT };

/* Returns the name, as "broker-fenced", and what it means, in a line. The strings are constant. */
KMETA_API const char *kmeta_cause_name(enum kmeta_cause cause);
KMETA_API const char *kmeta_cause_meaning(enum kmeta_cause cause);

/* ---- Events ---- */

/* How many of the brokers that got leaders are listed one by one. */
enum { KMETA_MOVED_BROKERS = 8 };

/* How many changes of each kind an event made to partitions. */
struct kmeta_effects {
	/* Records that created, changed or deleted a partition. */
	int64_t partitions;

	/* Partitions whose leader moved to another broker, that lost it, and that got one again. */
	int64_t moved, lost, found;

	/* Unclean elections: the new leader was not in sync. */
	int64_t unclean;

	/* How often an ISR lost or gained a broker. */
	int64_t shrunk, grown;

	/* How many leaders each of the listed brokers got, and how many all others got. */
	struct {
		int32_t broker;
		int64_t leaders;
	} to[KMETA_MOVED_BROKERS];
	size_t to_count;
	int64_t to_others;
};

/* An event. The texts are borrowed until the next call of kmeta_story_next(). */
struct kmeta_story_event {
	/* Why. */
	enum kmeta_cause cause;

	/*
	 * KMETA_ERROR if a partition lost its leader or may have lost records, if a broker crashed,
	 * and in a storm of elections. KMETA_NOTE if a broker without replicas is fenced. Otherwise
	 * the severity of the cause.
	 */
	enum kmeta_severity severity;

	/*
	 * Offset and time of the first and last record, and the number of records. Times are
	 * milliseconds since 1970 UTC.
	 */
	int64_t first_offset, last_offset, first_time, last_time, records;

	/* The leader epoch of the first record. */
	int32_t epoch;

	/*
	 * The node that the event is about, -1: none. For LEADERS_LOST and ISR_SHRUNK the one that
	 * failed.
	 */
	int32_t broker;

	/*
	 * The path of the entity that the event is about (topics/orders, brokers/11), and a few
	 * words on what happened to it. Control characters are escaped, and secrets hidden.
	 * NUL-terminated; may be empty.
	 */
	const char *about, *detail;

	/* The name of the topic, as it is in the log. Null: none, or several topics. */
	struct kmeta_bytes topic;

	/* True if a record is about the topic in the options, or if these name none. */
	bool touches_topic;

	/* What the event did to partitions. */
	struct kmeta_effects effects;

	/*
	 * The offset of the earlier event that this one ends, and the milliseconds between the two:
	 * the unfencing of a broker ends its fencing. For the election of a controller, those of
	 * the last record before it. -1: none.
	 */
	int64_t ends_offset, after;

	/*
	 * How many partitions had no leader, and how many were under-replicated, after the event.
	 */
	int64_t leaderless, under_replicated;
};

/*
 * Appends an event as a JSON object without a newline, as kmeta-report -o json prints it;
 * kmeta-report(1) lists the keys. If memory runs out, out->failed is set.
 */
KMETA_API void kmeta_event_json(struct kmeta_buffer *out, const struct kmeta_story_event *event);

/* ---- Reading events ---- */

/* The story of a log, read event by event. Opaque; kmeta_story_close() frees it. */
struct kmeta_story;

/*
 * A part of a log that is combined from several nodes: the path to read, and the first and last
 * offset to take from it. Parts begin and end with whole batches.
 */
struct kmeta_story_part {
	const char *path;
	int64_t first, last;
};

/*
 * How to read. Set "size" to sizeof the struct and leave the rest zero to read all of the log. NULL
 * means the same.
 */
struct kmeta_story_options {
	/* sizeof(struct kmeta_story_options) */
	size_t size;

	/* Where the story begins: with the first record after this point. */
	bool has_from;
	struct kmeta_point from;

	/* Where it ends. { 0 }: at the end of the log. */
	struct kmeta_point until;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. NULL: auto. */
	const char *dialect;

	/* KMETA_SHOW_SECRETS, or 0. */
	unsigned flags;

	/* Names, patterns or ids between commas, for "touches_topic". NULL: none. Borrowed. */
	const char *topic;

	/*
	 * Gets damage, gaps, and records that Kafka would reject. If it returns false, the story ends
	 * there. NULL: see kmeta_report.
	 */
	kmeta_report *report;

	/* As in struct kmeta_load_options. May be NULL. */
	kmeta_progress *progress;

	/* Passed to "report" and "progress". It must stay valid as long as the story. */
	void *context;

	/*
	 * The parts of the log by rising offset, if no single node has all of it undamaged.
	 * Borrowed as long as the story. 0: the path has the whole log.
	 */
	const struct kmeta_story_part *parts;
	size_t parts_count;

	/* KMETA_LOAD_REWIND to include the records before the oldest snapshot. */
	uint64_t load_flags;
};

/*
 * Opens the story of a log, and loads the state that it begins with. "path" is as for
 * kmeta_image_load(); if the options name parts, it is the path of the first one. If the log begins
 * late and no checkpoint has the state there, that state is known only in part.
 *
 * OK: "story" is set, and the caller closes it. FAILED: as kmeta_image_load().
 */
KMETA_CHECKED enum kmeta_status kmeta_story_open(struct kmeta_story **story, const char *path,
                                                 const struct kmeta_story_options *options,
                                                 struct kmeta_finding *why);

/* Frees a story. NULL is fine. */
KMETA_API void kmeta_story_close(struct kmeta_story *story);

/*
 * Reads the next event. OK: "event" is set. END: there are no more. "report" gets damage and missing
 * records before the last event in front of them is returned. The story continues after damage if no
 * record is missing. Otherwise it resumes with the directory's next checkpoint, which
 * KMETA_LOAD_REWIND rewinds to the first record after the damage, or ends if there is none.
 * FAILED: reading failed, memory ran out, or a function of the caller returned false.
 */
KMETA_CHECKED enum kmeta_status kmeta_story_next(struct kmeta_story *story,
                                                 struct kmeta_story_event *event,
                                                 struct kmeta_finding *why);

/*
 * Returns the state after the records that were read so far. Between two calls of
 * kmeta_story_next() it may already contain the first record of the next event. Borrowed; unchanged
 * until the next call.
 */
KMETA_API const struct kmeta_image *kmeta_story_image(const struct kmeta_story *story);

/* Numbers of entities in a state. */
struct kmeta_story_counts {
	int64_t brokers, fenced, controllers, topics, partitions, leaderless, under_replicated;
};

/*
 * Counts the entities of the state that kmeta_story_image() returns. OK: "counts" is set. FAILED:
 * out of memory.
 */
KMETA_CHECKED enum kmeta_status kmeta_story_count(const struct kmeta_story *story,
                                                  struct kmeta_story_counts *counts,
                                                  struct kmeta_finding *why);

/*
 * Returns the milliseconds from one time to another. A damaged log may have any times: INT64_MAX or
 * INT64_MIN stands for a span that does not fit.
 */
KMETA_API int64_t kmeta_time_span(int64_t from, int64_t to);

/* ---- Downtime ---- */

/* How many of the worst partitions are listed. */
enum { KMETA_DOWNTIME_WORST = 10 };

/* Why a partition was down: no leader, or fewer replicas in sync than min.insync.replicas. */
enum kmeta_downtime_kind {
	KMETA_DOWNTIME_LEADERLESS,
	KMETA_DOWNTIME_UNDER_MIN_ISR,
	KMETA_DOWNTIMES
};

/* How long partitions were down. */
struct kmeta_downtime {
	/*
	 * How many partitions were down at any time, how many are at the end, and the milliseconds
	 * of all together.
	 */
	int64_t partitions, still, total;

	/*
	 * The partitions that were down longest, worst first. "name" is that of the topic, borrowed
	 * from the story. "milliseconds" is the sum over all times that the partition was down,
	 * "lasting" the part that still goes on at the end.
	 */
	struct kmeta_downtime_row {
		struct kmeta_bytes name;
		int32_t partition;
		int64_t milliseconds;
		bool still;
		int64_t lasting;
	} worst[KMETA_DOWNTIME_WORST];
	size_t worst_count;
};

/*
 * Sums up how long partitions were down in the part of the log that was read. A partition that was
 * down at the beginning or is at the end counts from there, or up to there. Memory is constant,
 * and the time grows with the number of partitions that were down.
 */
KMETA_API void kmeta_story_downtime(struct kmeta_story *story, enum kmeta_downtime_kind kind,
                                    struct kmeta_downtime *downtime);

#ifdef __cplusplus
}
#endif

#endif
