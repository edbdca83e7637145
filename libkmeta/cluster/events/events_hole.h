/* SPDX-License-Identifier: Apache-2.0 */
/* events_hole.h: decides how a story continues at a hole, which is corruption or a gap. */
#ifndef KMETA_EVENTS_EVENTS_HOLE_H
#define KMETA_EVENTS_EVENTS_HOLE_H

#include "cluster/state/steps.h"
#include "kmeta/events.h"

/* Set the first group, and the rest to 0. */
struct holes {
	const struct kmeta_story_options *options;
	const char *directory;  /* with the snapshots; NULL: there are none */
	bool lacks_only_no_ops; /* see text_lacks_only_no_ops() */

	struct kmeta_image *after; /* the state to resume with; NULL: none. The caller takes it */
	int64_t stop_offset;       /* see story_stop_offset() */
	bool has_passed_gap;       /* of an excerpt, so any record may have been dropped */
	struct kmeta_buffer file;  /* of the finding, since the steps may have left that file */
};

/*
 * Takes a STEP_GAP, or a STEP_DAMAGE with its finding. OK: the steps continue with the same image.
 * DAMAGED: they do not, the caller reports the finding, and "after" may be set. FAILED: out of memory,
 * or stopped.
 */
KMETA_CHECKED enum kmeta_status holes_meet(struct holes *h, struct steps *steps, enum log_step step,
                                           struct kmeta_image *image, struct kmeta_finding *why);

void holes_release(struct holes *h);

#endif
