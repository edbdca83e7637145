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
	bool takes_early;
};

/*
 * Rewinds an image that was just loaded from a snapshot. The rewind stops at the last place where a
 * write could be hidden: a hole (a gap or corruption), an unknown or invalid record, or the end of a
 * transaction whose beginning is missing.
 *
 * With "takes_early", a point before the first hole gets an early state instead. It has only what the
 * records before that hole prove, with the snapshot's topic names, and is valid up to the hole.
 *
 * END: that place is after the point or leaves no record. Only the shortcut has modified the image.
 *
 * DAMAGED: the shortcut has modified the image, but cannot be completed. Unless it has refused a
 * record, a call with the snapshot loaded again can continue these steps.
 */
KMETA_CHECKED enum kmeta_status rewind_snapshot(struct kmeta_image *image, struct steps *steps,
                                                struct rewind_request request,
                                                struct kmeta_finding *why);

/* Declares a rewound state complete if the replay has left nothing unknown. */
void rewind_settle(struct kmeta_image *image);

/* True if a rewound state is before its first batch, which the rewind has found valid. */
static inline bool rewind_is_at_start(const struct kmeta_image *image)
{
	return image->rewound.snapshot && image->moment.end_offset == image->partial_from;
}

/*
 * Returns where to open the log for a replay with steps_resume(). A seek trusts the lengths of the
 * batches that it skips, so only a reader that repeats the rewind's scan is sure to find its first batch.
 */
static inline int64_t rewind_seek_offset(const struct kmeta_image *image)
{
	return rewind_is_at_start(image) ? image->rewound.scan_from : image->moment.end_offset;
}

/* True if a replay up to this offset has brought a rewound state to its snapshot. */
static inline bool rewind_is_over(const struct kmeta_image *image, int64_t end_offset)
{
	return image->rewound.snapshot && end_offset >= image->rewound.complete.end_offset;
}

#endif
