/* SPDX-License-Identifier: Apache-2.0 */
/* history.h: the history of what a filter chooses. */
#ifndef KMETA_CHANGES_HISTORY_H
#define KMETA_CHANGES_HISTORY_H

#include "core/base/byte_set.h"
#include "kmeta/changes.h"

/* What a history says beside its changes. Set the first group, and the rest to 0. */
struct history_notes {
	unsigned flags; /* for the time in "rewound" */

	struct kmeta_finding rewound; /* why some values are unknown; KMETA_SOUND: none is */
	bool lacks_start;             /* wanted records precede the span */
	int64_t state_offset;         /* of the last initial state */
	struct byte_set
		deleted; /* named topics that were deleted before that snapshot. Release it */
};

/*
 * Does the work of kmeta_history(). It looks for a lost end only with KMETA_LOAD_REPORT_MISSING, and
 * needs no "report" to go on.
 */
KMETA_CHECKED enum kmeta_status history_replay(const char *path,
                                               const struct kmeta_history_options *options,
                                               struct kmeta_history_span *span,
                                               struct kmeta_finding *why);

/*
 * Does the same, for the entities that the filter wants too. Records that are lost before those
 * that the filter wants are not reported. "filter" may be NULL. A follower retries after a read error.
 */
KMETA_CHECKED enum kmeta_status history_chosen(
	const char *path, const struct kmeta_history_options *options, struct kmeta_filter *filter,
	struct kmeta_history_span *span, struct history_notes *notes, struct kmeta_finding *why);

#endif
