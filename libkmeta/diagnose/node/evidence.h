/* SPDX-License-Identifier: Apache-2.0 */
/* evidence.h: what a state says about a log directory, while the state is at hand. */
#ifndef KMETA_NODE_EVIDENCE_H
#define KMETA_NODE_EVIDENCE_H

#include "cluster/state/image.h"
#include "diagnose/node/disk.h"

/*
 * Sets "in_state" of a disk that has DISK_FOLDERS, unless another state has. The state of its own
 * log has the last word. "given" are all disks. False: out of memory.
 */
KMETA_CHECKED bool evidence_take(struct disk *disk, const struct kmeta_image *image, bool is_own,
                                 struct disk_list given);

#endif
