/* SPDX-License-Identifier: Apache-2.0 */
/* names.h: understands the names that Kafka gives to segments, checkpoints and directories. */
#ifndef KMETA_LOG_NAMES_H
#define KMETA_LOG_NAMES_H

#include "kmeta/log.h"

/* Room for the name of a segment or a checkpoint. */
enum { LOGDIR_NAME_SIZE = 48 };

struct logdir_file {
	char *path;
	int64_t offset; /* from the name: first offset of a segment, end offset of a checkpoint */
	int32_t epoch;  /* of a checkpoint */
};

enum { METADATA_NAMES = 2 };
extern const char *const metadata_names[METADATA_NAMES];

/*
 * Reads end offset and epoch from the name of a checkpoint. False: the name does not have Kafka's
 * form. Here and below, a result that is not wanted may be NULL.
 */
bool logdir_checkpoint_name(const char *path, int64_t *end_offset, int32_t *epoch);

/* Reads the first offset from the name of a segment. False: the name does not have Kafka's form. */
bool logdir_segment_name(const char *path, int64_t *first_offset);

/* The same for such a name with any addition, as in .log.1 or .1.log. It needs "first_offset". */
bool logdir_extends_segment_name(const char *name, int64_t *first_offset);

/*
 * True if the file is bootstrap.checkpoint, which kafka-storage format writes beside
 * meta.properties.
 */
bool logdir_is_bootstrap(const char *path);

/*
 * True if the name has the form that Kafka gives to segments, checkpoints or bootstrap.checkpoint.
 */
bool logdir_is_named(const char *path);

/* For a segment or checkpoint whose name shows a compression; otherwise NULL. */
const char *logdir_decompressing_command(const char *path);

/* The same, but only for a compression that kmeta does not read. */
const char *logdir_unpacking_command(const char *path);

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

#endif
