/* SPDX-License-Identifier: Apache-2.0 */
/* log_replay.c: replays a log as a sequence of runs of valid records. */
#include "cluster/state/log_replay.h"

#include "cluster/state/last_election.h"
#include "cluster/state/loader.h"
#include "cluster/state/partial.h"
#include "core/base/path.h"
#include "core/log/fetch_note.h"
#include "core/log/log_walk.h"
#include "core/log/source.h"

static bool has_point(const struct log_replay *r)
{
	const struct kmeta_batch *batch = &r->steps->batch;

	return source_is_past(&r->point, batch) &&
	       !(r->point.kind == KMETA_POINT_OFFSET && r->point.value == batch->base_offset);
}

/* Sets "after". The directory is listed now, since a node may have fetched a snapshot. */
static enum kmeta_status find_state_after_gap(struct log_replay *r, struct kmeta_finding *why)
{
	struct steps steps = { .progress = r->options.progress,
		               .context = r->options.context,
		               .hole.late = r->steps->hole.late };
	struct loader l = { .options = r->options,
		            .steps = &steps,
		            .extras = { .chosen = r->image->chosen, .splice = r->splice },
		            .previous = r->image,
		            .why = why };
	struct logdir dir = { .checkpoints = r->splice ? r->splice->checkpoints
		                                       : (struct logdir_files){ 0 } };
	const bool is_listed = !r->splice && r->path && strcmp(r->path, "-") != 0;
	enum kmeta_status status = is_listed ? log_walk_list(&dir, r->path, why) : KMETA_OK;

	l.options.report = NULL;
	l.options.strict = false;
	if (status == KMETA_OK)
		status = steps_begin(&steps, r->options.dialect, why);
	if (status == KMETA_OK)
		status = loader_borrow_lost_names(&l, &dir, r->steps->end_offset,
		                                  r->steps->batch.base_offset);
	if (status == KMETA_OK)
		status = loader_begin_run(&l, &dir, r->path, r->steps->batch.base_offset);
	if (status == KMETA_OK)
		status = last_election_recall(l.image, r->path, r->splice, why);
	if (is_listed)
		logdir_release(&dir);
	if (status != KMETA_OK) {
		why->file = NULL;
		image_discard(&l.image);
	}
	if (l.image)
		l.image->rewound.follows_hole = r->gap == REPLAY_LOST;
	r->after = l.image;
	r->obstacle = l.obstacle;
	return status;
}

static enum log_step meet_gap(struct log_replay *r, struct kmeta_finding *why)
{
	const struct steps *s = r->steps;
	const bool is_damaged = s->follows_damage;
	struct kmeta_finding failure;

	r->gap = is_damaged             ? REPLAY_LOST
	         : !s->end_offset       ? REPLAY_LATE_START
	         : r->lacks_only_no_ops ? REPLAY_NO_OPS
	                                : REPLAY_LOST;
	if (r->gap == REPLAY_LOST && !is_damaged && r->filtered_from &&
	    s->batch.base_offset >= r->filtered_from && !partial_is_rewound(r->image))
		r->gap = REPLAY_FILTERED;
	if (r->gap != REPLAY_NO_OPS && r->gap != REPLAY_FILTERED && !r->ignores_gaps &&
	    !has_point(r) && find_state_after_gap(r, &failure) != KMETA_OK) {
		*why = failure;
		return STEP_FAILED;
	}
	if (!is_damaged && r->after && log_replay_has_snapshot(r->after)) {
		finding_append(why, ", but a later snapshot covers them");
		gaps_excuse(why, s->end_offset, s->batch.base_offset - 1);
	}
	return STEP_GAP;
}

enum log_step log_replay_between(struct log_replay *r, struct kmeta_finding *why)
{
	struct steps *s = r->steps;
	const int64_t renewal = r->image->rewound.renewal;
	enum log_step step;

	if (r->after)
		image_discard(&r->after);
	step = steps_between(s, why);
	if (step == STEP_GAP)
		return meet_gap(r, why);
	if (step != STEP_BATCH || !renewal || s->batch.base_offset < renewal || r->ignores_gaps)
		return step;
	/* The batch comes again. */
	steps_follow(s, s->batch.base_offset);
	r->gap = REPLAY_RENEWAL;
	return find_state_after_gap(r, why) == KMETA_OK ? STEP_GAP : STEP_FAILED;
}

enum log_step log_replay_end_batch(struct log_replay *r, struct kmeta_finding *why)
{
	if (r->ignores_gaps || r->steps->end_offset < r->image->rewound.complete.end_offset)
		return STEP_BATCH_END;
	r->is_completed = true;
	if (loader_complete(r->image, r->options.dialect, why) != KMETA_OK ||
	    last_election_recall(r->image, r->path, r->splice, why) != KMETA_OK)
		return STEP_FAILED;
	return STEP_BATCH_END;
}

void log_replay_cross(struct log_replay *r)
{
	ahead_expect_in(r->steps->reader, NULL);
	image_swap(r->image, r->after);
	ahead_expect_in(r->steps->reader, r->image);
}

void log_replay_release(struct log_replay *r)
{
	image_discard(&r->after);
}
