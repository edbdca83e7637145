/* SPDX-License-Identifier: Apache-2.0 */
/* rejoin.h: finds the checkpoint with which a replay can continue after missing records. */
#ifndef KMETA_CHECK_REJOIN_H
#define KMETA_CHECK_REJOIN_H

#include "core/log/logdir.h"
#include "kmeta/state.h"

/* Set it to { 0 } and "dir" to the directory, or to NULL for a single file. */
struct rejoin {
	const struct logdir *dir;
	int64_t next_offset; /* after the last batch; -1: records are missing here */
	int64_t whole_from;  /* no record is missing from here on */
	size_t next;         /* the next checkpoint to look at */
};

/* Call this if records are missing before the next batch. */
void rejoin_lose(struct rejoin *r);

/*
 * Takes the next batch. Returns a checkpoint whose end offset the batch reaches, if no record is
 * missing since then. Call it again for the same batch until it returns NULL.
 */
const struct logdir_file *rejoin_find(struct rejoin *r, const struct kmeta_batch *batch);

/* Loads the state of a checkpoint. The caller frees it. */
KMETA_CHECKED enum kmeta_status rejoin_load(struct kmeta_image **image,
                                            const struct logdir_file *checkpoint,
                                            const char *dialect, struct kmeta_finding *why);

#endif
