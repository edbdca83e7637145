/* SPDX-License-Identifier: Apache-2.0 */
/* offsets.h: what the offset checkpoints of a log directory say about each partition. */
#ifndef KMETA_NODE_OFFSETS_H
#define KMETA_NODE_OFFSETS_H

#include "cluster/state/side_text.h"

struct offset_line {
	struct kmeta_bytes topic;
	int32_t partition;
	int64_t offset;
};

/* Begin with { 0 }. */
struct offsets {
	struct offset_line *at; /* by topic and partition */
	size_t count, capacity;
	struct side_text text;
	bool is_whole; /* the file has entries, and as many as it says */
	int error;     /* errno if it cannot be read; or 0 */
};

/* Leaves out what cannot be read or parsed, which check_broker_disk() reports. False: out of memory. */
KMETA_CHECKED bool offsets_read(struct offsets *o, const char *log_directory, const char *name);

/* Returns the index of the line of a partition, or of what would follow it. */
size_t offsets_find(const struct offsets *o, struct kmeta_bytes topic, int32_t partition);

/* -1 if it has no line. */
int64_t offsets_listed(const struct offsets *o, struct kmeta_bytes topic, int32_t partition);

/* 0 if it has no line, as for Kafka. */
int64_t offsets_of(const struct offsets *o, struct kmeta_bytes topic, int32_t partition);

void offsets_release(struct offsets *o);

/* From where Kafka checks the partitions of a log directory when it starts. Begin with { 0 }. */
struct recovery_points {
	bool is_stopped;
	struct offsets offsets;
};

/* False: out of memory. */
KMETA_CHECKED bool recovery_points_read(struct recovery_points *r, const char *log_directory);

/* "folder" is the name of that of a partition. Returns ALL_SYNCED after a clean stop. */
int64_t recovery_point_of(const struct recovery_points *r, const char *folder);

#endif
