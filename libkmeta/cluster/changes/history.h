/* SPDX-License-Identifier: Apache-2.0 */
/* history.h: the history of what a filter chooses. */
#ifndef KMETA_CHANGES_HISTORY_H
#define KMETA_CHANGES_HISTORY_H

#include "kmeta/changes.h"

struct rewound_note {
	unsigned flags; /* for its time */
	struct kmeta_finding finding;
};

/*
 * Does the same as kmeta_history(), for the entities that the filter wants too. Records that are lost before those that the filter wants are not
 * reported if a checkpoint in between has the state. "filter" may be NULL.
 * If the history starts before the oldest snapshot, "rewound" says from when the state is complete.
 * A follower retries after a read error.
 */
KMETA_CHECKED enum kmeta_status history_chosen(
	const char *path, const struct kmeta_history_options *options, struct kmeta_filter *filter,
	struct kmeta_history_span *span, struct rewound_note *rewound, struct kmeta_finding *why);

#endif
