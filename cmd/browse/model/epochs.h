/* SPDX-License-Identifier: Apache-2.0 */
/* epochs.h: the offset where each epoch of a log begins, to compare the logs of nodes. */
#ifndef BROWSE_MODEL_EPOCHS_H
#define BROWSE_MODEL_EPOCHS_H

#include <kmeta.h>

#include "job.h"

struct epoch {
	int32_t epoch;
	int64_t first_offset;
};

/* Initialize it with { 0 }, and release it. */
struct epochs {
	struct epoch *at;
	size_t count, capacity;
	int64_t end_offset; /* -1: the log has no sound batch */
	int64_t damage;     /* the first offset that is damaged or missing; -1: none */
};

/*
 * Reads a log up to a point; NULL: all of it. Returns false if it cannot be read, or the job was
 * asked to stop.
 */
bool epochs_read(struct epochs *epochs, const char *path, const struct kmeta_point *until,
                 struct job *job);
void epochs_release(struct epochs *epochs);

/* Returns the first offset of an epoch, or -1 if the log does not have it. */
int64_t epochs_first_offset(const struct epochs *epochs, int32_t epoch);

#endif
