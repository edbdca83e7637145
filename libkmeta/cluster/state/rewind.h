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

/*
 * Rewinds an image that was just loaded from the file "snapshot". "steps" is open at the start of
 * the log. The rewind stops at the last place where a write could be hidden: a gap, corruption, an
 * unknown or invalid record, or the end of a transaction whose beginning is missing.
 *
 * END: that place is after "point" or leaves no record. Only the shortcut has modified the image.
 *
 * "shortcut" may be NULL. DAMAGED: the shortcut has modified the image, but cannot be completed.
 * Unless it has refused a record, a call with the snapshot loaded again can continue these steps.
 */
KMETA_CHECKED enum kmeta_status rewind_snapshot(struct kmeta_image *image, const char *snapshot,
                                                struct steps *steps, struct kmeta_point point,
                                                struct shortcut *shortcut,
                                                struct kmeta_finding *why);

/* Declares a rewound state complete if the replay has left nothing unknown. */
void rewind_settle(struct kmeta_image *image);

/* True if a replay up to this offset has brought a rewound state to its snapshot. */
static inline bool rewind_is_over(const struct kmeta_image *image, int64_t end_offset)
{
	return image->rewound.snapshot && end_offset >= image->rewound.complete.end_offset;
}

#endif
