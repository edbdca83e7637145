/* SPDX-License-Identifier: Apache-2.0 */
/* names.h: learns the names of topics from before the first record to print. */
#ifndef KMETA_NAMES_H
#define KMETA_NAMES_H

#include "../common.h"

struct names {
	struct kmeta_topics *topics;   /* learns them */
	struct kmeta_dialect *dialect; /* learns from the records too */
	bool backwards;                /* also names of deleted topics */
	int64_t limit;                 /* the most bytes to read of a checkpoint, and of the log */
	struct progress *progress;
};

/*
 * Reads the newest checkpoint before "first_offset", in the directory or beside the file, and the
 * records in between. Also reads the oldest checkpoint if the log begins before it, but after offset
 * 0. Ignores failures.
 */
void names_learn(const struct names *names, const char *address, int64_t first_offset);

#endif
