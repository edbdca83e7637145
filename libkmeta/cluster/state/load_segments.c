/* SPDX-License-Identifier: Apache-2.0 */
/* load_segments.c: replays the log up to the point of a load. */
#include <stdio.h>

#include "cluster/state/loader.h"
#include "cluster/state/rewind.h"
#include "core/record/batch.h"

static bool tells_software(const struct kmeta_record *record)
{
	return !record->control && (record->type == KMETA_REGISTER_BROKER_RECORD ||
	                            record->type == KMETA_REGISTER_CONTROLLER_RECORD);
}

/*
 * Learns which release ran last, also from records after the point: release 4.0 and later write
 * other snapshots than 3.9.
 */
static void note_software(struct loader *l, const struct ahead_record *r)
{
	if (r->fields && tells_software(r->record))
		image_note_software(l->image, r->fields);
}

/* The offset before which to stop in this batch. */
static int64_t end_of(const struct loader *l, const struct kmeta_batch *batch)
{
	switch (l->point.kind) {
	case KMETA_POINT_OFFSET:
		return l->point.value;
	case KMETA_POINT_TIME:
		return batch->max_timestamp <= l->point.value ? INT64_MAX : INT64_MIN;
	default:
		return INT64_MAX;
	}
}

static enum kmeta_status starts_late(struct loader *l, int64_t offset)
{
	finding_set(
		l->why, KMETA_MISSING_RECORDS,
		"the log starts at offset %lld, and no usable snapshot covers the earlier records",
		(long long)offset);
	l->why->offset = offset;
	return KMETA_FAILED;
}

/* Reports that records before "offset" are missing. */
static enum kmeta_status missing(struct loader *l, int64_t offset)
{
	const int64_t have = kmeta_image_moment(l->image).end_offset;
	const bool is_believed = ahead_belief(l->steps->reader) == BELIEVED;

	if (!have && is_believed)
		return starts_late(l, offset);
	belief_describe_jump(l->why, KMETA_MISSING_RECORDS, have, offset, is_believed);
	l->why->offset = offset;
	return loader_fail_at_damage(l);
}

bool loader_is_reached(const struct loader *l)
{
	return l->point.kind == KMETA_POINT_OFFSET &&
	       kmeta_image_moment(l->image).end_offset >= l->point.value;
}

/*
 * With the option "partial", begins with an empty state at the first batch of a log that begins
 * late.
 */
static bool begin_partial(struct loader *l, int64_t offset)
{
	if (!l->options.partial || kmeta_image_moment(l->image).end_offset)
		return false;
	partial_begin(l->image, offset);
	return true;
}

enum kmeta_status loader_reach_segment(struct loader *l, int64_t offset)
{
	if (offset <= 0 || l->image->moment.end_offset || l->image->is_partial ||
	    loader_is_reached(l) || begin_partial(l, offset))
		return KMETA_OK;
	return starts_late(l, offset);
}

/* Applies the batch up to the point. "done": it is past the point, and only shows the release. */
static enum kmeta_status follow_batch(struct loader *l, bool *done)
{
	const struct kmeta_batch *batch = &l->steps->batch;
	const int64_t end = end_of(l, batch);
	enum log_step step;

	*done |= batch->base_offset >= end;
	if (*done)
		ahead_skim(l->steps->reader, tells_software);
	while ((step = steps_next(l->steps, l->why)) == STEP_RECORD)
		if (*done || l->steps->record.record->offset >= end)
			note_software(l, &l->steps->record);
		else if (loader_apply_record(l) != KMETA_OK)
			return KMETA_FAILED;
	if (step == STEP_BATCH_END && !*done)
		kmeta_image_reach(l->image, batch,
		                  end <= batch->last_offset ? end
		                                            : offset_after(batch->last_offset));
	return steps_status(step);
}

enum kmeta_status loader_fail_at_damage(struct loader *l)
{
	const int64_t have = kmeta_image_moment(l->image).end_offset;
	char cause[120], known[24] = "start";

	if (have)
		snprintf(known, sizeof(known), "%lld", (long long)have);
	memcpy(cause, l->why->message, sizeof(cause));
	cause[sizeof(cause) - 1] = '\0';
	l->why->code = KMETA_MISSING_RECORDS;
	snprintf(l->why->message, sizeof(l->why->message), "%s; the state is known up to @%s",
	         cause, known);
	return KMETA_FAILED;
}

enum kmeta_status loader_read_segments(struct loader *l)
{
	const struct kmeta_batch *batch = &l->steps->batch;
	bool done = loader_is_reached(l);
	enum log_step step;

	steps_follow(l->steps, l->image->moment.end_offset);
	if (rewind_is_at_start(l->image))
		steps_resume(l->steps, true);
	while ((step = steps_next(l->steps, l->why)) != STEP_END) {
		enum kmeta_status status = steps_status(step);

		/* Fail even if the batch is past the point, which may be in the gap. */
		if (step == STEP_GAP && !done && batch->last_offset >= l->steps->from &&
		    !begin_partial(l, batch->base_offset) && !l->is_excerpt)
			return missing(l, batch->base_offset);
		if (step == STEP_GAP ||
		    (step == STEP_DAMAGE && kmeta_code_severity(l->why->code) != KMETA_ERROR))
			continue;
		if (step == STEP_BATCH && batch->last_offset >= l->steps->from)
			status = follow_batch(l, &done);
		steps_skip(l->steps);
		done |= loader_is_reached(l);
		/* Damage after the point does not matter. */
		if (status == KMETA_DAMAGED && !done)
			return loader_fail_at_damage(l);
		if (status == KMETA_FAILED)
			return status;
		if (done && !loader_depends_on_rest(l))
			break;
		/* A watcher may count the no-ops. */
		if (step == STEP_BATCH && !done && !l->image->watcher.before &&
		    !l->image->watcher.after)
			steps_skip_no_ops(l->steps, l->point, l->image);
	}
	return KMETA_OK;
}

enum kmeta_status loader_replay_path(struct loader *l, const char *path)
{
	const struct kmeta_range from = { rewind_seek_offset(l->image), INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &from };
	enum kmeta_status status =
		steps_open(l->steps, path, l->extras.splice, window, l->image, l->why);

	if (status == KMETA_OK)
		status = loader_read_segments(l);
	if (status == KMETA_FAILED)
		finding_detach(l->why, path);
	steps_close(l->steps);
	return status;
}

struct time_text loader_point_text(struct kmeta_point like, int64_t value)
{
	struct time_text text;

	if (like.kind == KMETA_POINT_TIME)
		return time_text(value);
	snprintf(text.at, sizeof(text.at), "%lld", (long long)value);
	return text;
}
