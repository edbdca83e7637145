/* SPDX-License-Identifier: Apache-2.0 */
/* directories.h: finds the stopped brokers whose given log directories are not exactly their own. */
#ifndef KMETA_QUORUM_DIRECTORIES_H
#define KMETA_QUORUM_DIRECTORIES_H

#include "diagnose/node/replicas.h"

/* A broker may have several of these. */
enum directories_misfit {
	DIRECTORIES_MISSING = 1,  /* one is gone, or was not given */
	DIRECTORIES_SURPLUS = 2,  /* two have one ID, or there are more than the config names */
	DIRECTORIES_DOUBTFUL = 4, /* one with partitions may be a copy */
	DIRECTORIES_COPIED = 8,   /* the config proves that one with partitions is a copy */
	DIRECTORIES_ANY = 15
};

/*
 * Adds the brokers that have any of these misfits, and sorts them. Call it after replicas_judge().
 * "state" and "configs" may be NULL.
 */
void directories_find(const struct replicas *r, const struct kmeta_image *state,
                      const struct configs *configs, unsigned misfits, struct node_set *brokers);

#endif
