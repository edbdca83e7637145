/* SPDX-License-Identifier: Apache-2.0 */
/*
 * rewind.h: derives the state at the start of the segments from a later snapshot. Whatever no record
 * in between touches already had the snapshot's value. The rest is unknown: see partial.h.
 */
#ifndef KMETA_STATE_REWIND_H
#define KMETA_STATE_REWIND_H

#include "cluster/state/partial.h"
#include "cluster/state/shortcut.h"
#include "cluster/state/steps.h"

struct rewind_request {
	const char *snapshot; /* the file from which the image was loaded */
	int64_t first_offset; /* at which the steps are open */
	struct kmeta_point point;
	struct shortcut *shortcut; /* may be NULL */

	/* Set if the rewind fails. */
	int64_t renewal;        /* a later offset of the run from which it would succeed; 0: none */
	bool is_in_transaction; /* the run begins inside one */
};

/*
 * Rewinds an image that was just loaded from a snapshot, to the start of a run of valid records.
 *
 * END: a write could be hidden, as the finding says: by a hole, an unknown or invalid record, or the
 * end of a transaction whose beginning is missing. The image still has its topic names.
 *
 * DAMAGED: the shortcut has modified the image, but cannot be completed. Load it again, and use none.
 */
KMETA_CHECKED enum kmeta_status rewind_snapshot(struct kmeta_image *image, struct steps *steps,
                                                struct rewind_request *request,
                                                struct kmeta_finding *why);

/* Declares a rewound state complete if the replay has left nothing unknown. */
void rewind_settle(struct kmeta_image *image);

#endif
