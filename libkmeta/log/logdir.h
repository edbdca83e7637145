/* SPDX-License-Identifier: Apache-2.0 */
/* logdir.h: lists the segments and checkpoints of a metadata directory. */
#ifndef KMETA_LOG_LOGDIR_H
#define KMETA_LOG_LOGDIR_H

#include "kmeta/log.h"

struct logdir_file {
	char *path;
	int64_t offset; /* from the name: first offset of a segment, end offset of a checkpoint */
	int32_t epoch;  /* of a checkpoint */
};

struct logdir_files {
	struct logdir_file *at;
	size_t count, capacity;
};

/* Both lists are in order of offset and epoch. */
struct logdir {
	char *path; /* the path of the metadata directory */
	struct logdir_files segments, checkpoints;
};

/*
 * Lists a metadata directory, or the one inside a log directory. NOT_A_LOG: the path is neither.
 * "empty": accept a directory without segments and checkpoints.
 */
KMETA_CHECKED enum kmeta_status logdir_open(struct logdir *dir, const char *path, bool empty,
                                            struct kmeta_finding *why);

/* The same for one who asks for its checkpoints: it says that a file or a pipe has no list of them. */
KMETA_CHECKED enum kmeta_status logdir_open_for_checkpoints(struct logdir *dir, const char *path,
                                                            struct kmeta_finding *why);
void logdir_release(struct logdir *dir);

/*
 * True if a directory has the log of a topic's partition, whose files have the same names as those
 * of the metadata log.
 */
bool logdir_is_of_topic(const char *path);

/*
 * Reads end offset and epoch from the name of a checkpoint. False: the name does not have Kafka's
 * form.
 */
bool logdir_checkpoint_name(const char *path, int64_t *end_offset, int32_t *epoch);

/* Reads the first offset from the name of a segment. False: the name does not have Kafka's form. */
bool logdir_segment_name(const char *path, int64_t *first_offset);

/*
 * True if the file is bootstrap.checkpoint, which kafka-storage format writes beside
 * meta.properties.
 */
bool logdir_is_bootstrap(const char *path);

/*
 * True if the name has the form that Kafka gives to segments, checkpoints or bootstrap.checkpoint.
 */
bool logdir_is_named(const char *path);

/* True if the name begins with an offset, as those of segments, indexes and checkpoints do. */
bool logdir_has_offset(const char *name);

/* True for __cluster_metadata-0, and for its name in 2.8. */
bool logdir_is_metadata_name(const char *name);

enum folder_ending { FOLDER_PLAIN, FOLDER_DELETE, FOLDER_FUTURE, FOLDER_STRAY };

struct partition_name {
	struct kmeta_bytes topic;
	int32_t partition;
	enum folder_ending ending;
};

/* Parses a name like Kafka's LocalLog.parseTopicPartitionName(). False: Kafka refuses it. */
bool logdir_partition_name(const char *name, struct partition_name *parts);

/* True if a topic's partition may have this folder: orders-0, orders-0.ID-delete; but also node-1. */
bool logdir_is_partition_name(const char *name);

/* True if a directory has meta.properties or a metadata directory. "at" as for openat(). */
bool logdir_is_log_directory(int at, const char *path);

/* Returns a path, which the caller frees. NULL: out of memory. */
char *logdir_join(const char *directory, const char *name);

/*
 * The highest timestamp of a finished segment, from its time index. False: there is no such index.
 */
bool logdir_last_time(const char *segment, int64_t *milliseconds);

/* True if no metadata comes before the first segment; see batch_is_start(). */
bool logdir_has_start(const struct logdir *dir);

#endif
