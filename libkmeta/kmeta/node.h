/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/node.h: what the disks of one node say: its ids, its log, its partitions. */
#ifndef KMETA_NODE_H
#define KMETA_NODE_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Nodes ---- */

/* The roles of a server, as in process.roles. */
enum kmeta_server_role { KMETA_AS_CONTROLLER, KMETA_AS_BROKER, KMETA_AS_COUNT };

/*
 * The node that a log belongs to, from the small files in its directory. The struct owns nothing.
 */
struct kmeta_node {
	/* node.id of meta.properties, or broker.id in that of a broker under ZooKeeper. -1: none. */
	int32_t id;

	/* cluster.id of meta.properties, cut to fit. Kafka accepts an empty one. */
	char cluster_id[128];

	/* directory.id of meta.properties. Releases before 3.7 do not write it. */
	bool has_directory_id;
	uint8_t directory_id[16];

	/* leaderEpoch of quorum-state: the highest epoch that the node knows. -1: unknown. */
	int32_t leader_epoch;
};

/*
 * Reads meta.properties and quorum-state (Kafka's MetaProperties and QuorumStateData) of a log
 * directory. The address is the log directory, its metadata directory, or a file in that.
 *
 * OK: "node" is set. END: there is no meta.properties, and only node->leader_epoch may be set,
 * and node->cluster_id for a copy by kmeta-fetch.
 * FAILED: the file cannot be read, or has something that Kafka does not accept
 * (KMETA_BAD_PROPERTIES).
 */
KMETA_CHECKED enum kmeta_status kmeta_node_read(const char *address, struct kmeta_node *node,
                                                struct kmeta_finding *why);

/* ---- Overview of a directory, and comparing several ---- */

/* What an address is. */
enum kmeta_info_kind {
	KMETA_INFO_METADATA,   /* a directory with a metadata log: segments or checkpoints */
	KMETA_INFO_FORMATTED,  /* formatted, and never started: no record of a cluster yet */
	KMETA_INFO_PARTITIONS, /* a log directory without metadata, which is in another one */
	KMETA_INFO_NOTHING,    /* a directory with nothing of Kafka in it, or another file */
	KMETA_INFO_FILE,       /* a segment or a checkpoint by itself */
	KMETA_INFO_TOPIC       /* the log of a topic's partition */
};

/* A voter of the quorum. Texts are empty if the source does not have them. */
struct kmeta_info_voter {
	int32_t id;
	char directory[24];  /* its directory id */
	char endpoints[200]; /* "CONTROLLER://host:9093", with spaces between them */
};

/* The voters according to one source. */
struct kmeta_info_voters {
	bool known;
	size_t count;
	struct kmeta_info_voter *at;
};

/* Where an epoch begins in the log. */
struct kmeta_info_epoch {
	int32_t epoch;
	int64_t offset;
};

/*
 * Overview of a directory. Unknown numbers are -1, unknown texts empty. Everything belongs to the
 * struct, which kmeta_info_free() frees.
 */
struct kmeta_info {
	/*
	 * The address, the directory with the metadata log, and the log directory with meta.properties
	 * and partitions; NULL: there is none.
	 */
	char *address, *directory, *log_directory;
	enum kmeta_info_kind kind;

	/* meta.properties: Kafka's MetaProperties. */
	bool has_properties, has_cluster_id;
	int32_t node_id, properties_version;
	char cluster_id[64], directory_id[24];

	/* quorum-state: Kafka's QuorumStateData. */
	bool has_quorum_state;
	int32_t quorum_version, leader_id, leader_epoch, voted_id;
	char voted_directory[24];

	/* The files of the log. */
	size_t segments, checkpoints;

	/*
	 * The part of the log that Kafka keeps when it starts: up to the damage where it truncates the
	 * log, or only the newest checkpoint if that is past the end. Offset of the first record and
	 * after the last one; epoch and time in milliseconds of the last batch.
	 */
	int64_t start_offset, end_offset, last_time;
	int32_t last_epoch;
	struct kmeta_info_epoch *epochs;
	size_t epochs_count;

	/* What is wrong with the log, and at which offset; empty: nothing was found. See "is_cut". */
	char damage[480];
	int64_t damage_offset;

	/*
	 * The newest complete checkpoint: its end offset and time, and the records and bytes after
	 * it.
	 */
	bool has_checkpoint;

	/* Kafka cuts the log at "damage". It does not where offsets are missing or go back. */
	bool is_cut;

	/* Of the checkpoint. */
	int64_t checkpoint_offset, checkpoint_time, records_behind, bytes_behind;

	/* The state of the cluster; "state_fault" says why it is unknown. */
	bool has_state;
	char state_fault[480];
	int64_t level;         /* of metadata.version; 0: none */
	int32_t kraft_version; /* -1: not in the log */
	int32_t migration;     /* ZkMigrationState; -1: none */
	size_t brokers, controllers, topics, partitions;

	/*
	 * The voters in quorum-state (version 0), in the log, and in its last LEADER_CHANGE record.
	 */
	struct kmeta_info_voters file_voters, log_voters, elected_voters;

	/* The number of partition directories, and the names of files that do not belong there. */
	size_t partition_directories;
	struct kmeta_buffer others; /* one name a line */

	/* What could not be read, one line each. The overview is then incomplete. */
	struct kmeta_buffer unread;

	/* If the directory has nothing of Kafka: a directory below it that has. NULL: none. */
	char *below;
};

/* How to read a directory. Set "size" to sizeof the struct. NULL means the defaults. */
struct kmeta_info_options {
	/* sizeof(struct kmeta_info_options) */
	size_t size;

	/* The release that wrote the log, as kmeta_dialect_init() takes it. NULL: auto. Borrowed. */
	const char *dialect;

	/*
	 * Called often with the bytes that were read, and those in all. May be NULL. If it returns
	 * false, the call fails with KMETA_STOPPED.
	 */
	kmeta_progress *progress;

	/* Passed to "progress". */
	void *context;
};

/*
 * Reads an overview of a log directory, a metadata directory, a segment or a checkpoint.
 *
 * OK: "info" is set, and the caller frees it. It also says if the directory has nothing of Kafka,
 * or if something in it cannot be read. FAILED: the address does not exist or cannot be opened, an
 * option is wrong, memory ran out, or "progress" asked to stop.
 */
KMETA_CHECKED enum kmeta_status kmeta_info_read(struct kmeta_info **info, const char *address,
                                                const struct kmeta_info_options *options,
                                                struct kmeta_finding *why);

/* Frees an overview. NULL is fine. */
KMETA_API void kmeta_info_free(struct kmeta_info *info);

/* What a state can say about a node. */
enum kmeta_node_fact {
	KMETA_NODE_BROKER,     /* it is registered as a broker */
	KMETA_NODE_CONTROLLER, /* it is registered as a controller, which releases from 3.7 on do */
	KMETA_NODE_UNREACHABLE, /* it has the problem "voter-unreachable" */
	KMETA_NODE_FACT_COUNT
};

/* True if the state in an overview says this about a node. "info" is from kmeta_info_read(). */
KMETA_API bool kmeta_info_node_is(const struct kmeta_info *info, int32_t node_id,
                                  enum kmeta_node_fact fact);

/* Returns the causes of the problems of its state, which "info" owns. NULL: the state is unknown. */
KMETA_API const struct kmeta_causes *kmeta_info_causes(const struct kmeta_info *info);

/*
 * Returns the offset up to which two logs are the same according to their epochs. Kafka finds it in
 * the same way when a follower fetches from a new leader (LeaderEpochFileCache.endOffsetFor()). It
 * may be before the first record of a log that begins late. -1: the logs have no epoch in common.
 */
KMETA_API int64_t kmeta_info_common(const struct kmeta_info *a, const struct kmeta_info *b);

/*
 * Compares the age of two logs as Raft does: by the last epoch, and then by the end offset. Returns
 * a number below 0 if "a" is older, above 0 if it is newer.
 */
KMETA_API int kmeta_info_compare(const struct kmeta_info *a, const struct kmeta_info *b);

/* Whether the directory of a partition belongs in its log directory, according to the state. */
enum kmeta_stray {
	KMETA_STRAY_NONE,            /* yes */
	KMETA_STRAY_NO_TOPIC,        /* no topic has its name */
	KMETA_STRAY_OTHER_ID,        /* its topic was deleted, and created again with another id */
	KMETA_STRAY_NO_PARTITION,    /* its topic has no such partition */
	KMETA_STRAY_NO_REPLICA,      /* the partition has no replica on this broker */
	KMETA_STRAY_OTHER_DIRECTORY, /* the replica is in another log directory of this broker */
	KMETA_STRAY_DELETED,         /* -delete: the broker is removing it */
	KMETA_STRAY_FUTURE,          /* -future: a copy that is being moved here */
	KMETA_STRAY_MARKED,          /* -stray: a broker has put it aside */
	KMETA_STRAY_MISSING,         /* the state has a replica here, and there is no directory */
	KMETA_STRAY_UNKNOWN,         /* its partition.metadata cannot be read */
	KMETA_STRAYS
};

/*
 * The directory of a partition. Everything in it is valid until the function that gets it returns.
 */
struct kmeta_partition_directory {
	enum kmeta_stray is;
	const char *name;  /* "orders-0" */
	const char *topic; /* the topic's name, from that of the directory */
	const char *
		topic_id; /* of partition.metadata, or of the state if it is missing; may be empty */
	const char *message; /* a sentence for people */
};

/* A function of the caller that gets the directories one by one. Return false to get no more. */
typedef bool kmeta_partition_directory_seen(void *context,
                                            const struct kmeta_partition_directory *directory);

/*
 * Compares the partition directories in a log directory with a state, as the broker's LogManager
 * does when it starts. "path" is the log directory, "node_id" and "directory_id" are those of its
 * meta.properties. "seen" gets all directories, sorted by topic and partition, and then the missing
 * ones.
 *
 * OK: "seen" got all of them, or returned false. FAILED: the directory cannot be read, or memory
 * ran out.
 */
KMETA_CHECKED enum kmeta_status kmeta_partition_directories(const struct kmeta_image *image,
                                                            const char *path, int32_t node_id,
                                                            const char *directory_id,
                                                            kmeta_partition_directory_seen *seen,
                                                            void *context,
                                                            struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
