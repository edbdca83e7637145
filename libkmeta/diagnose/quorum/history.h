/* SPDX-License-Identifier: Apache-2.0 */
/*
 * history.h: decides which logs belong together. A cluster id does not: people copy it from a
 * template, and format a lost controller with it again. Epochs and offsets of logs without a common
 * history say nothing about each other, so nobody may rank such logs by them.
 */
#ifndef KMETA_QUORUM_HISTORY_H
#define KMETA_QUORUM_HISTORY_H

#include "diagnose/node/disk.h"

struct history {
	size_t newest;      /* its disk with the newest log */
	size_t disks, logs; /* how many belong to it, and how many of these have records */
	size_t fitting;     /* partitions on all given disks whose topic it has */
};

struct histories {
	/* The one that holds most comes first: by fitting partitions, topics, users, logs, disks. */
	struct history *at;
	size_t count;
	size_t *of;        /* the number of each disk's history */
	size_t partitions; /* on all disks; counted only if there are several histories */
};

/*
 * Reads only a few batches of each log, unless they leave a doubt. If there are several histories,
 * all disks have DISK_LOG and DISK_FOLDERS afterwards. FAILED: out of memory. Release "h" in any case.
 */
KMETA_CHECKED enum kmeta_status histories_find(struct histories *h, struct disk_list disks,
                                               struct kmeta_finding *why);

size_t histories_with_logs(const struct histories *h);

/* True if the state at its end has topics or users, or may have. */
bool history_has_content(const struct histories *h, struct disk_list disks, size_t number);

/* True if a disk of another history has the cluster id of this one, and nothing that would be lost. */
bool history_may_join(const struct histories *h, struct disk_list disks, size_t number,
                      size_t disk);

/* Appends a line for each, if several have records: their disks, topics, users, times, partitions. */
void histories_put(struct kmeta_buffer *out, const struct histories *h, struct disk_list disks,
                   unsigned flags);

/* True if both have a cluster id, and not the same. */
bool history_has_other_id(const struct disk *a, const struct disk *b);

/* Fills in KMETA_OTHER_CLUSTER for such disks, and returns FAILED. */
enum kmeta_status history_refuse_id(const struct disk *own, const struct disk *other,
                                    struct kmeta_finding *why);

/* The same for any disk that is not of the first history. */
enum kmeta_status history_refuse(const struct histories *h, struct disk_list disks, size_t disk,
                                 struct kmeta_finding *why);

void histories_release(struct histories *h);

#endif
