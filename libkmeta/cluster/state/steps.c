/* SPDX-License-Identifier: Apache-2.0 */
/* steps.c: reads a log step by step for a replay. */
#include "cluster/state/steps.h"

#include <sys/param.h>

#include "core/base/finding.h"
#include "core/log/file.h"
#include "core/log/source.h"
#include "core/record/batch.h"

enum kmeta_status steps_begin(struct steps *s, const char *dialect, struct kmeta_finding *why)
{
	return kmeta_dialect_init(&s->dialect, dialect)
	               ? KMETA_OK
	               : finding_set(why, KMETA_BAD_ARGUMENT, "unknown release '%s'", dialect);
}

enum kmeta_status steps_open(struct steps *s, const char *path, const struct splice *splice,
                             struct kmeta_source_options window, const struct kmeta_image *image,
                             struct kmeta_finding *why)
{
	const struct ahead_options reading = { .scans = true,
		                               .undecoded = s->undecoded,
		                               .alone = window.follow,
		                               .image = image,
		                               .drops_left_out = s->drops_left_out,
		                               .skipped = s->skipped };
	enum kmeta_status status;

	window.size = sizeof(window);
	s->phase = PHASE_READ;
	s->from = INT64_MIN;
	s->is_ordered = s->has_read = s->is_past = s->is_seeking = false;
	s->can_reread = !splice;
	status = splice ? source_of_splice(&s->source, splice_from(splice, window.offsets->first),
	                                   window.until, why)
	                : source_open_asking(&s->source, path, &window, s->asked, why);
	if (status != KMETA_OK)
		return status;
	s->reader = ahead_open(s->source, &s->dialect, &reading);
	return s->reader ? KMETA_OK : finding_memory(why);
}

enum kmeta_status steps_give(struct steps *s, const struct kmeta_batch *batch,
                             const struct kmeta_image *image, struct kmeta_finding *why)
{
	const struct ahead_options reading = { .scans = true, .image = image };

	if (!s->reader)
		s->reader = ahead_open(NULL, &s->dialect, &reading);
	if (!s->reader)
		return finding_memory(why);
	s->phase = PHASE_READ;
	s->from = INT64_MIN;
	ahead_give(s->reader, batch);
	return KMETA_OK;
}

void steps_close(struct steps *s)
{
	ahead_close(s->reader);
	kmeta_source_close(s->source);
	s->reader = NULL;
	s->source = NULL;
}

void steps_follow(struct steps *s, int64_t end_offset)
{
	s->is_ordered = true;
	s->from = s->end_offset = end_offset;
	s->is_seeking = end_offset > 0;
	s->seeks_exactly = false;
	hole_close(&s->hole);
	if (s->phase != PHASE_READ)
		s->phase = PHASE_PLACE;
}

static enum kmeta_status steps_read(struct steps *s, struct kmeta_finding *why)
{
	if (s->has_read && !ahead_go_on(s->reader, s->progress, s->context))
		return finding_stopped(why);
	s->has_read = true;
	return ahead_batch(s->reader, &s->batch, why);
}

/* DAMAGED, without a finding: the batch is old, or a part of the damage. */
static enum kmeta_status check_next_in_log(struct steps *s, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &s->batch;
	const enum belief belief = ahead_belief(s->reader);

	if (batch->base_offset == s->end_offset || (!s->end_offset && batch_is_start(batch)))
		return KMETA_OK;
	/* The last offset of a corrupt batch may have overflowed. */
	if (MAX(batch->base_offset, batch->last_offset) < s->end_offset) {
		if (s->is_seeking && belief == BELIEVED)
			hole_close(&s->hole);
		return KMETA_DAMAGED;
	}
	if (s->seeks_exactly)
		return KMETA_DAMAGED;
	if (batch->base_offset < s->end_offset && s->is_seeking && belief < CONTRADICTED)
		return KMETA_OK;
	return hole_ends_with(&s->hole, batch, s->end_offset, belief, s->can_reread, why);
}

/* Reads up to the next batch of the log. DAMAGED: a finding that hides no record. */
static enum kmeta_status read_in_order(struct steps *s, struct kmeta_finding *why)
{
	for (bool has_batch = s->phase == PHASE_PLACE;; has_batch = false) {
		enum kmeta_status status = has_batch ? KMETA_OK : steps_read(s, why);

		s->phase = PHASE_READ;
		if (status == KMETA_OK) {
			status = check_next_in_log(s, why);
			if (status != KMETA_DAMAGED)
				return status;
		} else if (status == KMETA_DAMAGED &&
		           kmeta_code_severity(why->code) == KMETA_ERROR) {
			hole_add_damage(&s->hole, why);
		} else if (status != KMETA_DAMAGED || !s->is_seeking) {
			return status;
		}
	}
}

static void steps_enter(struct steps *s)
{
	const int64_t end_offset = offset_after(s->batch.last_offset);

	if (s->is_ordered && s->end_offset > s->from)
		s->from = s->end_offset;
	if (end_offset > s->end_offset)
		s->end_offset = end_offset;
	s->phase = PHASE_RECORDS;
}

static bool has_reached_until(const struct steps *s)
{
	return s->is_ordered && s->until.kind == KMETA_POINT_OFFSET &&
	       s->end_offset >= s->until.value;
}

/* A batch after "until" still shows a gap, in which the point may lie. */
static bool is_after_gap(const struct steps *s)
{
	return s->batch.base_offset > s->end_offset && !batch_is_start(&s->batch) &&
	       !has_reached_until(s) &&
	       !(s->is_past && !s->hole.is_open &&
	         (!s->end_offset || s->until.kind == KMETA_POINT_START));
}

/* Tells what lies before the batch. STEP_BATCH: nothing. */
static enum log_step place_batch(struct steps *s, struct kmeta_finding *why)
{
	const bool is_untold = s->hole.is_open && !s->hole.is_told;
	enum log_step step;

	s->phase = PHASE_BEGIN;
	s->is_past = source_is_past(&s->until, &s->batch);
	step = is_after_gap(s) ? STEP_GAP : is_untold && !s->is_seeking ? STEP_DAMAGE : STEP_BATCH;
	s->follows_damage = s->hole.is_open;
	s->is_seeking = s->seeks_exactly = false;
	if (step != STEP_BATCH && s->hole.is_open) {
		hole_tell(&s->hole, why);
	} else if (step == STEP_GAP) {
		belief_describe_jump(why, KMETA_MISSING_RECORDS, s->end_offset,
		                     s->batch.base_offset, true);
		finding_locate(why, s->batch.file, s->batch.position, s->end_offset);
	}
	hole_close(&s->hole);
	return step;
}

/* STEP_BATCH: there is one, which has not begun yet. */
static enum log_step find_next_batch(struct steps *s, struct kmeta_finding *why)
{
	enum kmeta_status status;

	s->is_past = s->phase == PHASE_READ && has_reached_until(s);
	status = s->is_past      ? KMETA_END
	         : s->is_ordered ? read_in_order(s, why)
	                         : steps_read(s, why);
	if (status == KMETA_OK)
		return s->is_ordered ? place_batch(s, why) : STEP_BATCH;
	if (status == KMETA_END && s->is_ordered && s->hole.is_open && !s->hole.is_told) {
		hole_tell(&s->hole, why);
		return STEP_DAMAGE;
	}
	return status == KMETA_END ? STEP_END : status == KMETA_DAMAGED ? STEP_DAMAGE : STEP_FAILED;
}

enum log_step steps_between(struct steps *s, struct kmeta_finding *why)
{
	const enum log_step step = s->phase == PHASE_BEGIN ? STEP_BATCH : find_next_batch(s, why);

	if (step != STEP_BATCH)
		return step;
	if (s->is_past)
		return !s->source || source_check_rest(s->source, s->until, why) == KMETA_OK
		               ? STEP_END
		               : STEP_FAILED;
	if (s->filter && filter_begins_with(s->filter, &s->batch))
		filter_begin_at(s->filter, s->batch.base_offset, INT64_MIN);
	steps_enter(s);
	return STEP_BATCH;
}

enum log_step steps_break_batch(struct steps *s, struct kmeta_finding *why)
{
	if (!s->is_ordered)
		return STEP_DAMAGE;
	hole_add_damage(&s->hole, why);
	s->end_offset = MAX(s->batch.base_offset, s->from);
	s->phase = PHASE_READ;
	return STEP_BATCH_END;
}

static void limit_to_point(struct no_op_limit *limit, struct kmeta_point point)
{
	if (point.kind == KMETA_POINT_OFFSET && point.value <= limit->offset)
		limit->offset = point.value - 1;
	else if (point.kind == KMETA_POINT_TIME && point.value < limit->time)
		limit->time = point.value;
}

int64_t steps_skip_no_ops(struct steps *s, struct kmeta_point point, struct kmeta_image *image)
{
	struct no_op_limit limit = { INT64_MAX, INT64_MAX };
	int64_t count;

	if (s->batch.size != NO_OP_BATCH || s->batch.base_offset < s->from ||
	    s->end_offset != offset_after(s->batch.last_offset) ||
	    (image && image->in_transaction) || (s->filter && s->filter->since_time > INT64_MIN))
		return 0;
	if (image && image->rewound.snapshot)
		limit.offset = image->rewound.complete.end_offset - 1;
	else if (image && image->rewound.renewal)
		limit.offset = image->rewound.renewal - 1;
	limit_to_point(&limit, point);
	limit_to_point(&limit, s->until);
	count = ahead_skip_no_ops(s->reader, limit);
	s->end_offset += count;
	if (image)
		image->past.base_bytes += count * NO_OP_BATCH;
	return count;
}
