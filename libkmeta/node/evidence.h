/* SPDX-License-Identifier: Apache-2.0 */
/* evidence.h: what a state says about a log directory, while the state is at hand. */
#ifndef KMETA_NODE_EVIDENCE_H
#define KMETA_NODE_EVIDENCE_H

#include "node/disk.h"
#include "state/image.h"

/*
 * Sets "in_state" of a disk that has DISK_FOLDERS, unless another state has. The state of its own
 * log has the last word. "given" are all disks. False: out of memory.
 */
KMETA_CHECKED bool evidence_take(struct disk *disk, const struct kmeta_image *image, bool is_own,
                                 struct disk_list given);

/* Returns the partition that a folder has by its name and its topic id, or NULL. */
const struct partition *evidence_partition(const struct kmeta_image *image,
                                           const struct folder *folder);

/* A partition whose records were acknowledged up to "offset". */
struct evidence_missing {
	struct kmeta_bytes topic;
	const struct partition *partition;
	int64_t offset;
};

/*
 * Counts the partitions that had records on the disk, that no given disk of its node has a folder
 * of, and that the state lets this node lead. "take" gets each, and may be NULL.
 */
size_t evidence_find_missing(const struct disk *disk, const struct kmeta_image *image,
                             struct disk_list given,
                             void (*take)(void *context, const struct evidence_missing *missing),
                             void *context);

/* True if a broker with this state uses every folder of the disk, misses none, and nothing suggests that they are newer. */
bool evidence_fits(const struct disk *disk, const struct kmeta_image *image,
                   struct disk_list given);

/* True if the folder has seen a leader that the partition has not. */
static inline bool evidence_is_ahead(const struct folder *folder, const struct partition *partition)
{
	return folder->listed_epoch > partition->leader_epoch;
}

#endif
