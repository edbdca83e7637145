/* SPDX-License-Identifier: Apache-2.0 */
/* small_files.h: parses partition.metadata and the checkpoint files that are text, as Kafka does. */
#ifndef KMETA_NODE_SMALL_FILES_H
#define KMETA_NODE_SMALL_FILES_H

#include "cluster/state/side_text.h"

#define PROPERTIES_FILE      "meta.properties"
#define TOPIC_ID_FILE        "partition.metadata"
#define WATERMARKS_FILE      "replication-offset-checkpoint"
#define RECOVERY_POINTS_FILE "recovery-point-offset-checkpoint"
#define LOG_STARTS_FILE      "log-start-offset-checkpoint"
#define CLEANER_FILE         "cleaner-offset-checkpoint"
#define EPOCHS_FILE          "leader-epoch-checkpoint"

/* Kafka's PartitionMetadataFile. Returns why Kafka cannot read it, or NULL. */
const char *topic_id_parse(const struct side_text *text, uint8_t id[16]);

/*
 * Reads version and count of a CheckpointFile, and removes them from "left". The file of a new log
 * is empty, and Kafka accepts one with only a version. False: Kafka would throw an exception.
 */
bool checkpoint_file_begin(struct kmeta_bytes *left, int64_t *count);

/* Parses a line of leader-epoch-checkpoint. */
bool epoch_line_parse(struct kmeta_bytes line, int64_t *epoch, int64_t *start);

/* What a leader-epoch-checkpoint lists. Both are -1 if it is empty. */
struct listed_epochs {
	int32_t highest;
	int64_t start; /* the offset in its first line */
};

/* Returns why Kafka cannot read such a file, or NULL. */
const char *epochs_file_parse(const struct side_text *text, struct listed_epochs *listed);

/* Kafka's OffsetCheckpointFile. Returns why Kafka cannot read it, or NULL. */
const char *offsets_file_parse(const struct side_text *text);

/* The names of these files in a log directory. NULL after the last. */
extern const char *const offsets_files[];

#endif
