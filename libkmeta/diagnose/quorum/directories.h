/* SPDX-License-Identifier: Apache-2.0 */
/* directories.h: finds the stopped brokers whose given log directories are not exactly their own. */
#ifndef KMETA_QUORUM_DIRECTORIES_H
#define KMETA_QUORUM_DIRECTORIES_H

#include "diagnose/node/replicas.h"

/* A broker may have several of these. */
enum misfit {
	MISFIT_MISSING,  /* a directory is gone, or was not given */
	MISFIT_SURPLUS,  /* two have the same ID, or there are more than the config names */
	MISFIT_DOUBTFUL, /* a directory with partitions may be a copy */
	MISFIT_COPIED,   /* the config proves such a copy */
	MISFIT_ANY,
	MISFITS
};

struct misfits {
	struct node_set brokers[MISFITS]; /* sorted */
};

/* Call it after replicas_judge(). "state" and "configs" may be NULL. False: out of memory. */
KMETA_CHECKED bool misfits_find(struct misfits *m, const struct replicas *r,
                                const struct kmeta_image *state, const struct configs *configs);
void misfits_release(struct misfits *m);

/* Returns the "log_volume" for the disks of a node. "configs" may be NULL. */
struct absent_volume directories_find_log_volume(struct disk_list disks,
                                                 const struct configs *configs, int32_t id);

/*
 * True for a node without a config whose disks are all for partitions. Only a config tells a deleted
 * log from a metadata.log.dir that was not given, or not mounted.
 */
bool directories_may_lack_log(struct disk_list disks, const struct configs *configs, int32_t id);

/* True if, besides, the log registers this voter with another directory, which then has its log. */
bool directories_lack_voter(struct disk_list disks, const struct configs *configs, int32_t id,
                            const uint8_t *voter_directory);

#endif
