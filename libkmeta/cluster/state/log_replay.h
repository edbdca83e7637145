/* SPDX-License-Identifier: Apache-2.0 */
/*
 * log_replay.h: replays a log as a sequence of runs of valid records. At each gap it finds the state
 * with which the next run begins. Loads, histories and stories all go over holes in this way.
 */
#ifndef KMETA_STATE_LOG_REPLAY_H
#define KMETA_STATE_LOG_REPLAY_H

#include "cluster/state/steps.h"
#include "kmeta/state.h"

/* What a STEP_GAP is. */
enum replay_gap {
	REPLAY_LOST,       /* records are lost, and the finding says which and why */
	REPLAY_LATE_START, /* the log starts late */
	REPLAY_NO_OPS,     /* an excerpt lacks no-ops, so the state goes on */
	REPLAY_FILTERED,   /* an excerpt lacks more, so the state goes on, but may be outdated */
	REPLAY_RENEWAL     /* nothing is missing, but a snapshot tells more from here on */
};

/* Set the first group, and the rest to 0. */
struct log_replay {
	struct steps *steps;       /* open, and after steps_follow() */
	struct kmeta_image *image; /* its content is replaced at gaps and snapshots */
	const char *path;          /* NULL: the log has no snapshots */
	const struct splice *splice;
	struct kmeta_load_options options; /* for snapshots, whose findings are not reported */
	struct kmeta_point point;          /* a gap that has it ends the replay */
	bool lacks_only_no_ops;            /* see text_lacks_only_no_ops() */
	int64_t filtered_from; /* see LOAD_OUTDATED: the first offset after the snapshots; 0: none */
	bool ignores_gaps;     /* "after" is not wanted */

	/* Of a STEP_GAP. "after" is NULL if the replay ends there, or needs no other state. */
	enum replay_gap gap;
	struct kmeta_image *after;
	struct kmeta_finding obstacle; /* why no snapshot is rewound for it; KMETA_SOUND: none */

	bool is_completed; /* of a STEP_BATCH_END: a rewound state has become its snapshot */
};

/* The slow parts of log_replay_next(). */
KMETA_CHECKED enum log_step log_replay_between(struct log_replay *r, struct kmeta_finding *why);
KMETA_CHECKED enum log_step log_replay_end_batch(struct log_replay *r, struct kmeta_finding *why);

/* Does the same as steps_next(). The caller applies the records, and crosses the gaps. */
static inline enum log_step log_replay_next(struct log_replay *r, struct kmeta_finding *why)
{
	enum log_step step;

	if (r->steps->phase != PHASE_RECORDS)
		return log_replay_between(r, why);
	step = steps_next(r->steps, why);
	r->is_completed = false;
	return step == STEP_BATCH_END && r->image->rewound.snapshot ? log_replay_end_batch(r, why)
	                                                            : step;
}

/* False for a state after which the log has no usable snapshot. */
static inline bool log_replay_has_snapshot(const struct kmeta_image *image)
{
	return !image->is_partial || image->rewound.complete.end_offset;
}

/* Exchanges the image and "after", which then has the state before the gap until the next step. */
void log_replay_cross(struct log_replay *r);

void log_replay_release(struct log_replay *r);

#endif
