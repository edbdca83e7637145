/* SPDX-License-Identifier: Apache-2.0 */
/* live.h: what an image keeps between the calls with which a program feeds and asks it. */
#ifndef KMETA_STATE_LIVE_H
#define KMETA_STATE_LIVE_H

#include "cluster/state/loader.h"
#include "cluster/state/snapshot.h"

struct live {
	/* For kmeta_image_add_batch(). */
	struct steps steps;
	struct loader loader;
	struct logdir_file snapshot; /* whose batches are awaited; its offset is -1 if none is */

	/* For the entity that kmeta_image_find() returned last. */
	struct snapshot found;
	struct kmeta_fields with_tags;
	struct kmeta_buffer key;
};

/* Makes it on first use, and the image frees it. NULL: out of memory. */
KMETA_CHECKED struct live *live_of(struct kmeta_image *image);

/* Does the work of kmeta_image_add_batch(), and passes over findings if there is no "report". */
KMETA_CHECKED enum kmeta_status live_add_batch(struct kmeta_image *image,
                                               const struct kmeta_batch *batch,
                                               kmeta_report *report, void *context,
                                               struct kmeta_finding *why);

#endif
