/* SPDX-License-Identifier: Apache-2.0 */
/* past_holes.h: replays all sound records of a merged log, in spite of missing ones. */
#ifndef KMETA_MERGE_PAST_HOLES_H
#define KMETA_MERGE_PAST_HOLES_H

#include "kmeta/merge.h"

struct past_holes_options {
	const char *dialect;

	/* Gets each batch of the merge, before its records. May be NULL. */
	void (*batch)(void *context, const struct kmeta_merge_step *step);

	/* Gets what makes the state doubtful, as one line. */
	void (*doubt)(void *context, struct kmeta_bytes line);
	void *context;
	unsigned flags; /* KMETA_SHOW_, for records in these lines */

	/* If no state is known where the log begins, begin with an empty one. */
	bool from_nothing;
};

/* Reads the merged log, which no earlier call may have read. The caller frees "image". */
KMETA_CHECKED enum kmeta_status merge_load_past_holes(struct kmeta_image **image,
                                                      struct kmeta_merge *merge,
                                                      const struct past_holes_options *options,
                                                      struct kmeta_finding *why);

#endif
