/* SPDX-License-Identifier: Apache-2.0 */
/* info.h: parses the names of partition directories, and joins paths. */
#ifndef KMETA_CHECK_INFO_H
#define KMETA_CHECK_INFO_H

#include "check/check_file.h"
#include "kmeta/check.h"

/* The parts of a name such as orders-0, orders-0.ID-delete. */
struct info_name {
	struct kmeta_bytes topic;
	int32_t partition;
	enum kmeta_stray suffix; /* KMETA_STRAY_NONE, _DELETED, _FUTURE or _MARKED */
};

/*
 * Parses a name like Kafka's LocalLog.parseTopicPartitionName(). False: it is not that of a
 * partition directory.
 */
bool info_take_name(struct info_name *parts, const char *name);

/* True if a log directory has the directory of a topic's partition. */
bool info_has_partitions(const char *directory);

/* True if a log directory without a metadata log is meant to get one, and not just for partitions. */
bool info_awaits_log(const char *directory);

/* What the checks have read of a directory whose batches are sound and in order. */
struct info_known {
	const struct kmeta_image *image; /* its state at the end */
	const struct check_epochs *epochs;
	int64_t start_offset, end_offset, last_time; /* -1: there is no batch */
	int32_t last_epoch;
};

/* Does the same as kmeta_info_read(). With "known" it reads only the small files. */
KMETA_CHECKED enum kmeta_status info_read(struct kmeta_info **info, const char *address,
                                          const struct kmeta_info_options *options,
                                          const struct info_known *known,
                                          struct kmeta_finding *why);

/* Replaces control characters by '?'. */
void info_tame(char *text);

/* Returns a path, which the caller frees. NULL: out of memory. */
char *info_join(const char *directory, const char *name);

#endif
