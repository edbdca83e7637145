/* SPDX-License-Identifier: Apache-2.0 */
/*
 * of_input.h: finds the problems of an input, for every command. A snapshot does not show an unclean
 * election, an emptied broker or a stall, so the log is watched from its oldest snapshot or offset 0.
 */
#ifndef KMETA_PROBLEMS_OF_INPUT_H
#define KMETA_PROBLEMS_OF_INPUT_H

#include "cluster/state/settings.h"
#include "kmeta/problems.h"

/* The other members than "path" may be NULL. */
struct problems_input {
	const char *path, *dialect;
	const struct configs *files;
	kmeta_progress *progress;
	void *context;

	/* The state to judge. Without it, that at "end_offset". */
	const struct kmeta_image *state;
	int64_t end_offset;

	/*
	 * The same state, if it was watched from an older snapshot. Only a load from the newest one shows
	 * what the node's next start gets wrong, so its watcher moves to such a load.
	 */
	struct kmeta_image *watched;

	/* Gets the state with its past if that was replayed, for more searches. The caller frees it. */
	struct kmeta_image **replayed;
};

/*
 * Does the same as kmeta_problems(), but decides the option "checkpoints" itself, and replays the past
 * unless the state was watched, as with the load option "since". A state that the input does not lead
 * to is judged as it is. The causes say from when the log was watched.
 *
 * END: there is no "state", and the input does not lead to that offset.
 */
KMETA_CHECKED enum kmeta_status problems_of_input(const struct problems_input *input,
                                                  const struct kmeta_problem_options *options,
                                                  struct kmeta_finding *why);

#endif
