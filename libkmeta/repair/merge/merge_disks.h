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

/* Returns the number of a copy that has the newest log. */
size_t merge_newest_copy(const struct kmeta_merge *merge);

#endif
