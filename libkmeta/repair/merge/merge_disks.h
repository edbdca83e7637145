/* SPDX-License-Identifier: Apache-2.0 */
/* merge_disks.h: merges the logs of disks that are open already. */
#ifndef KMETA_MERGE_MERGE_DISKS_H
#define KMETA_MERGE_MERGE_DISKS_H

#include "diagnose/node/disk.h"
#include "kmeta/merge.h"

/* Does the same as kmeta_merge_open() for disks of one history, which it borrows. */
KMETA_CHECKED enum kmeta_status merge_disks(struct kmeta_merge **merge, struct disk_list disks,
                                            const struct kmeta_merge_options *options,
                                            struct kmeta_finding *why);

/* Compares the ends of two copies as Raft does. Positive: "a" has the newer log. */
int merge_copy_order(const struct kmeta_merge_copy *a, const struct kmeta_merge_copy *b);

/* Returns the number of a copy that has the newest log. */
size_t merge_newest_copy(const struct kmeta_merge *merge);

/* True if a copy shows that the log went on after the end of all copies. */
bool merge_has_lost_end(const struct kmeta_merge *merge);

/* True if a copy has batches, all of them valid and in the merged log, and has not lost its end. */
bool merge_copy_is_intact(const struct kmeta_merge *merge, size_t number);

/*
 * True if no other log can be newer: the intact copies are those of a majority of the voters, or of
 * all brokers, which act only on what their own logs have. "disks" are the merged ones.
 */
bool merge_is_final(const struct kmeta_merge *merge, struct disk_list disks,
                    const struct node_set *voters, const struct node_set *brokers);

#endif
