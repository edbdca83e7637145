/* SPDX-License-Identifier: Apache-2.0 */
/*
 * past.h: the one loader of the past for problems. A snapshot does not show that a broker came back
 * empty, or since when it is down, and both decide what is safe to do next.
 */
#ifndef KMETA_PROBLEMS_PAST_H
#define KMETA_PROBLEMS_PAST_H

#include "cluster/state/settings.h"
#include "kmeta/problems.h"

/* Where a state came from. All members but "path" may be NULL. */
struct past_input {
	const char *path, *dialect;
	const struct configs *files;
	kmeta_progress *progress;
	void *context;
	/* The caller has replayed the state since its base, which is enough if no older one exists. */
	bool is_replayed;
};

/* True if there is a warning or an error, and the state was not watched before its base. */
bool past_is_missing(const struct kmeta_causes *causes);

/* True if the past is missing, and the input may have it. */
bool past_can_be_recalled(const struct kmeta_causes *causes, const struct past_input *input);

/*
 * Call this after kmeta_problems() with the same options, which ask for causes. If past_is_missing(),
 * it replays the retained segments with the watcher of since.h, and finds the problems again. The
 * state with that watcher goes to "watched", unless that is NULL.
 *
 * END: the causes stay, because nothing is missing or the input cannot tell more.
 * FAILED: out of memory, or stopped.
 */
KMETA_CHECKED enum kmeta_status past_recall(struct kmeta_image **watched,
                                            const struct past_input *input,
                                            const struct kmeta_problem_options *options,
                                            struct kmeta_finding *why);

#endif
