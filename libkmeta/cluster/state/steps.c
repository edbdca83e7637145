/* SPDX-License-Identifier: Apache-2.0 */
/* steps.c: reads a log step by step for a replay. */
#include "cluster/state/steps.h"

#include "core/base/finding.h"
#include "core/log/file.h"
#include "core/log/gaps.h"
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

/* A batch with a wrong offset is a part of the damage. */
static bool precedes_wanted(const struct steps *s)
{
	return s->batch.last_offset < s->from ||
	       (s->batch.base_offset > s->from &&
	        (s->has_exact_batch || ahead_belief(s->reader) != BELIEVED));
}

/* Reads the first wanted batch. Damage counts only if no valid batch follows it. */
static enum kmeta_status steps_seek(struct steps *s, struct kmeta_finding *why)
{
	struct kmeta_finding last = { .code = KMETA_SOUND };
	enum kmeta_status status;

	s->is_seeking = false;
	while ((status = steps_read(s, why)) == KMETA_DAMAGED ||
	       (status == KMETA_OK && precedes_wanted(s))) {
		if (status == KMETA_OK && s->batch.last_offset < s->from)
			last.code = KMETA_SOUND;
		else if (status == KMETA_OK)
			steps_describe_gap(s, false, &last);
		else if (last.code == KMETA_SOUND)
			last = *why;
	}
	if (status != KMETA_END || last.code == KMETA_SOUND)
		return status;
	*why = last;
	return KMETA_DAMAGED;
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
	       !(s->is_past && (!s->end_offset || s->until.kind == KMETA_POINT_START));
}

enum log_step steps_between(struct steps *s, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (s->phase == PHASE_READ) {
		s->is_past = has_reached_until(s);
		status = s->is_past      ? KMETA_END
		         : s->is_seeking ? steps_seek(s, why)
		                         : steps_read(s, why);
	}
	if (status != KMETA_OK)
		return status == KMETA_END       ? STEP_END
		       : status == KMETA_DAMAGED ? STEP_DAMAGE
		                                 : STEP_FAILED;
	if (s->is_ordered && s->phase != PHASE_BEGIN) {
		s->phase = PHASE_BEGIN;
		s->is_past = source_is_past(&s->until, &s->batch);
		if (is_after_gap(s))
			return STEP_GAP;
	}
	if (s->is_past)
		return STEP_END;
	if (s->filter && filter_begins_with(s->filter, &s->batch))
		filter_begin_at(s->filter, s->batch.base_offset, INT64_MIN);
	steps_enter(s);
	return STEP_BATCH;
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
	limit_to_point(&limit, point);
	limit_to_point(&limit, s->until);
	count = ahead_skip_no_ops(s->reader, limit);
	s->end_offset += count;
	if (image)
		image->past.base_bytes += count * NO_OP_BATCH;
	return count;
}

void steps_describe_gap(const struct steps *s, bool has_state_after, struct kmeta_finding *why)
{
	belief_describe_jump(why, KMETA_MISSING_RECORDS, s->end_offset, s->batch.base_offset,
	                     ahead_belief(s->reader) == BELIEVED);
	if (has_state_after)
		finding_append(why, ", but a later snapshot covers them");
	finding_locate(why, s->batch.file, s->batch.position, s->end_offset);
	if (has_state_after)
		gaps_excuse(why, s->end_offset, s->batch.base_offset - 1);
}
