/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/problems.h: finds what is wrong with a state, and since when. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/state.h>

#ifndef KMETA_PROBLEMS_H
#define KMETA_PROBLEMS_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Problems of a state ---- */

/*
 * Every problem that a state can have, worst first. Names never change, like those of KMETA_CODES.
 * KMETA_PROBLEMS(X) calls X(IDENTIFIER, SEVERITY, "name", "meaning") for each. kmeta-image(1) lists
 * them for users.
 */
/* clang-format off */
#define KMETA_PROBLEMS(X) \
	X(NO_LEADER, ERROR, "no-leader", \
	  "a partition has no leader: it is unavailable for reads and writes") \
	X(LEADER_OFFLINE, ERROR, "leader-offline", \
	  "a partition's leader is fenced or not registered") \
	X(UNDER_MIN_ISR, ERROR, "under-min-isr", \
	  "fewer replicas are in sync than min.insync.replicas: producers with acks=all fail") \
	X(LEVEL_UNSUPPORTED, ERROR, "level-unsupported", \
	  "a registered node does not support a feature level") \
	X(OPEN_TRANSACTION, WARNING, "open-transaction", \
	  "a transaction is open, so its records have not taken effect") \
	X(BROKER_FENCED, WARNING, "broker-fenced", \
	  "a broker is registered, but fenced: it cannot lead partitions") \
	X(REPLICA_WITHOUT_BROKER, WARNING, "replica-without-broker", \
	  "a partition has a replica on a broker that is not registered") \
	X(REPLICA_WITHOUT_DIRECTORY, WARNING, "replica-without-directory", \
	  "a replica is assigned to a log directory that its broker does not have") \
	X(UNDER_REPLICATED, WARNING, "under-replicated", \
	  "a partition has out-of-sync replicas") \
	X(REASSIGNMENT_STUCK, WARNING, "reassignment-stuck", \
	  "a reassignment is stalled, or is waiting for an offline broker") \
	X(UNCLEAN_ELECTION, WARNING, "unclean-election", \
	  "an out-of-sync replica was elected leader: records may be lost") \
	X(VOTER_NOT_REGISTERED, WARNING, "voter-not-registered", \
	  "a voter is not registered as a controller") \
	X(LEVEL_HELD_BACK, WARNING, "level-held-back", \
	  "a feature upgrade is blocked because only some nodes support it") \
	X(MIGRATION_UNFINISHED, WARNING, "migration-unfinished", \
	  "the migration from ZooKeeper is not finished") \
	X(BROKER_OF_ZOOKEEPER, WARNING, "broker-of-zookeeper", \
	  "a broker is still registered in ZooKeeper mode") \
	X(CONTROLLER_NOT_READY, WARNING, "controller-not-ready", \
	  "a controller is not ready for the migration from ZooKeeper") \
	X(CONFIG_WITHOUT_TOPIC, WARNING, "config-without-topic", \
	  "a config belongs to a topic that does not exist") \
	X(SETTING_UNKNOWN, WARNING, "setting-unknown", \
	  "a config is not recognized by any Kafka release that supports this metadata.version") \
	X(PRODUCER_IDS_END, WARNING, "producer-ids-end", \
	  "producer IDs are nearly exhausted") \
	X(CHECKPOINTS_STOPPED, WARNING, "checkpoints-stopped", \
	  "no snapshot has been written for a long time") \
	X(REASSIGNING, NOTE, "reassigning", \
	  "a partition is being reassigned") \
	X(BROKER_SHUTTING_DOWN, NOTE, "broker-shutting-down", \
	  "a broker is shutting down") \
	X(CONTROLLER_NO_VOTER, NOTE, "controller-no-voter", \
	  "a controller is registered, but is not a voter") \
	X(CONFIG_WITHOUT_BROKER, NOTE, "config-without-broker", \
	  "a config belongs to a broker that is not registered") \
	X(SETTING_REMOVED, NOTE, "setting-removed", \
	  "a config is no longer supported in a later Kafka release") \
	X(NO_OP_RATE, NOTE, "no-op-rate", \
	  "NO_OP records are written at an abnormal rate") \
	X(OLD_METADATA_VERSION, NOTE, "old-metadata-version", \
	  "Kafka 4.0 and later will not start with this metadata.version") \
	X(LEVEL_CAN_RISE, NOTE, "level-can-rise", \
	  "all nodes support a higher metadata.version")

/*
 * Problems that struct kmeta_problem_counts has no room for. A release adds new ones at the end, and
 * only callers that set "all_counts" get them.
 */
#define KMETA_LATER_PROBLEMS(X) \
	X(VOTER_UNREACHABLE, WARNING, "voter-unreachable", \
	  "a voter advertises localhost, but other voters are on other hosts") \
	X(NO_MIGRATION, NOTE, "no-migration", \
	  "the controllers were initialized as a new cluster and have no brokers, so a " \
	  "ZooKeeper migration cannot start") \
	X(TOPICS_HELD, NOTE, "topics-held", \
	  "a recovery has suspended retention and compaction; disk usage will grow until they " \
	  "are re-enabled") \
	X(RECORDS_LOST, WARNING, "records-lost", \
	  "only lagging or empty replicas were left in the ISR: records may be lost") \
	X(ELECTION_STORM, WARNING, "election-storm", \
	  "the active controller changed repeatedly in the last hour") \
	X(OLD_SETTING_DELETES, WARNING, "old-setting-deletes", \
	  "a recreated topic can inherit the deleted topic's config, which can cause data loss") \
	X(OLD_SETTING, NOTE, "old-setting", \
	  "a recreated topic can inherit the deleted topic's config") \
	X(MIN_ISR_ABOVE_REPLICAS, ERROR, "min-isr-above-replicas", \
	  "a topic has fewer replicas than min.insync.replicas: before Kafka 3.7, producers with acks=all fail") \
	X(GROUPS_LACK_BROKERS, WARNING, "groups-lack-brokers", \
	  "there are too few brokers to create __consumer_offsets, so consumer groups are " \
	  "unavailable") \
	X(TRANSACTIONS_LACK_BROKERS, NOTE, "transactions-lack-brokers", \
	  "there are too few brokers to create __transaction_state, so no transaction can begin") \
	X(INTERNAL_ONE_REPLICA, NOTE, "internal-one-replica", \
	  "an internal topic has one replica, although there are several brokers") \
	X(THROTTLE_LEFT, NOTE, "throttle-left", \
	  "replication is throttled, although no partition is being reassigned") \
	X(SETTING_OVERRIDDEN, NOTE, "setting-overridden", \
	  "a value in server.properties is overridden by a dynamic config") \
	X(START_DROPS_DEFAULTS, WARNING, "start-drops-defaults", \
	  "a broker will reject a dynamic thread count on startup, and then ignore all cluster " \
	  "defaults") \
	X(THREAD_COUNT_UNCHECKED, NOTE, "thread-count-unchecked", \
	  "a broker will reject a dynamic thread count on startup unless the count is between " \
	  "half and twice the static value") \
	X(KEPT_ONLY_BY_LOG, NOTE, "kept-only-by-log", \
	  "retention relies on a dynamic broker config; if that config is lost, the static " \
	  "value applies and records will be deleted") \
	X(SETTING_IGNORED, NOTE, "setting-ignored", \
	  "brokers are ignoring a dynamic config that is invalid or read-only") \
	X(SETTING_IN_SNAPSHOT, NOTE, "setting-in-snapshot", \
	  "a broker's snapshot still refers to a class or file that was removed from its " \
	  "configs") \
	X(OLD_SETTING_WAITS, NOTE, "old-setting-waits", \
	  "if a deleted topic is recreated, it can inherit an old config that causes data loss") \
	X(START_LOSES_USERS, WARNING, "start-loses-users", \
	  "a node can lose SCRAM users on startup, because a user was deleted after the last " \
	  "snapshot") \
	X(USERS_DEPEND_ON_ORDER, NOTE, "users-depend-on-order", \
	  "a SCRAM user was deleted after the last snapshot; if the usernames were different, " \
	  "a node could lose users on startup") \
	X(SETTING_UNRECOGNIZED, NOTE, "setting-unrecognized", \
	  "a controller accepted a config that no known Kafka release has") \
	X(ADDRESS_CONFLICT, WARNING, "address-conflict", \
	  "brokers advertise the same host and port, and replicas are out of sync") \
	X(ADDRESS_SHARED, NOTE, "address-shared", \
	  "brokers advertise the same host and port, which works only behind a proxy") \
	X(ALL_CORDONED, WARNING, "all-cordoned", \
	  "every log directory is cordoned, so no topic or partition can be created") \
	X(BROKER_CORDONED, NOTE, "broker-cordoned", \
	  "every log directory of a broker is cordoned, so it gets no new replicas")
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

/* Returns the severity of a problem. That of its cause may be lower. */
KMETA_API enum kmeta_severity kmeta_problem_severity(enum kmeta_problem_code code);

/* A problem. Everything in it is valid until the function that gets it returns. */
struct kmeta_problem {
	/* What is wrong. */
	enum kmeta_problem_code code;

	/* The path of the entity, as kmeta_entity_path() prints it. Empty: the cluster as a whole. */
	const char *path;

	/* A sentence for people: what is wrong, and which broker it waits for. */
	const char *message;

	/* A command that shows more or fixes the problem. HOST:PORT stands for a broker if the log knows no open port. */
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

/* Returns the name of the cause. "problem" is the pointer that a kmeta_problem_seen got. */
KMETA_API const char *kmeta_problem_cause_name(const struct kmeta_problem *problem);

/* What causes problems, and what cures it. Each problem has one cause. Texts may be empty. */
struct kmeta_problem_cause {
	/*
	 * "brokers", "racks/b", "brokers/11", "brokers/11/directory", "brokers/11/lag", "controllers/7",
	 * "settings/NAME", or else the name of the problems' code.
	 */
	const char *name;

	/* That of its worst problem; but only replicas that are back after a crash are a note. */
	enum kmeta_severity severity;

	/* The number of its problems, by code. */
	const size_t *counts;

	/* "broker 11 is down", and "204 partitions have no leader". */
	const char *message, *effects;

	/* When it began, in milliseconds since 1970 UTC. -1: unknown. */
	int64_t since_time;

	/* What to do, in words and as a command for a shell. */
	const char *next, *command;
};

/* The causes of a state's problems, worst first, except that an address conflict precedes any lag. */
struct kmeta_causes;

/* Returns a cause, which the list owns. NULL: after the last one, or the list is NULL. */
KMETA_API const struct kmeta_problem_cause *kmeta_causes_at(const struct kmeta_causes *causes,
                                                            size_t index);

/* Frees a list, which may be NULL. */
KMETA_API void kmeta_causes_free(struct kmeta_causes *causes);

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

	/* The address of the log, for commands. Borrowed during the call. NULL: "INPUT". */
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
	 * NULL: look for KMETA_LATER_PROBLEMS only if the call wants causes and no counts.
	 */
	size_t *all_counts;
	size_t all_counts_length;

	/* Gets the causes on success, which the caller frees. May be NULL. */
	struct kmeta_causes **causes;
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

#ifdef __cplusplus
}
#endif

#endif
