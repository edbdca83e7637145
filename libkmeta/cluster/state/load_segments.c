/* SPDX-License-Identifier: Apache-2.0 */
/* load_segments.c: replays the log up to the point of a load. */
#include <stdio.h>
#include <sys/param.h>

#include "cluster/state/loader.h"
#include "cluster/state/log_replay.h"
#include "cluster/state/partial.h"
#include "core/log/extent.h"
#include "core/log/source.h"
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

bool loader_is_reached(const struct loader *l)
{
	return l->point.kind == KMETA_POINT_OFFSET &&
	       kmeta_image_moment(l->image).end_offset >= l->point.value;
}

/* Applies the batch up to the point. "done": it is past the point, and only shows the release. */
static enum kmeta_status follow_batch(struct loader *l, bool *done)
{
	const struct kmeta_batch *batch = &l->steps->batch;
	const int64_t end = end_of(l, batch);
	enum log_step step;

	if (*done && source_check_clock(l->steps->source, l->point, batch, l->why) != KMETA_OK)
		return KMETA_FAILED;
	*done |= batch->base_offset >= end;
	if (*done)
		ahead_skim(l->steps->reader, tells_software);
	while ((step = steps_next(l->steps, l->why)) == STEP_RECORD)
		if (*done || l->steps->record.record->offset >= end)
			note_software(l, &l->steps->record);
		else if (loader_apply_record(l) != KMETA_OK)
			return KMETA_FAILED;
	/* A corrupt record begins a hole. */
	if (step == STEP_BATCH_END && !*done && !l->steps->hole.is_open)
		kmeta_image_reach(l->image, batch,
		                  end <= batch->last_offset ? end
		                                            : offset_after(batch->last_offset));
	return steps_status(step);
}

static void add_known_end(struct kmeta_finding *why, const struct kmeta_image *image)
{
	char cause[120], known[24] = "start";

	if (image->moment.end_offset)
		snprintf(known, sizeof(known), "%lld", (long long)image->moment.end_offset);
	memcpy(cause, why->message, sizeof(cause));
	cause[sizeof(cause) - 1] = '\0';
	why->code = KMETA_MISSING_RECORDS;
	snprintf(why->message, sizeof(why->message), "%s; the state is known up to @%s", cause,
	         known);
}

enum kmeta_status loader_fail_at_damage(struct loader *l)
{
	add_known_end(l->why, l->image);
	return KMETA_FAILED;
}

enum kmeta_status loader_start_late(struct loader *l, int64_t offset)
{
	if (l->options.partial) {
		partial_begin(l->image, offset);
		return KMETA_OK;
	}
	finding_set(
		l->why, KMETA_MISSING_RECORDS,
		"the log starts at offset %lld, and no usable snapshot covers the earlier records",
		(long long)offset);
	l->why->offset = offset;
	return KMETA_FAILED;
}

/* ---- holes ---- */

/* Other callers want what Kafka would load, and it stops at any damage. */
static bool passes_holes(const struct loader *l)
{
	return l->options.partial || (l->options.flags & KMETA_LOAD_REWIND && !l->options.from_log);
}

/* Keeps the gap as the cause of whatever stays unknown. */
static void note_obstacle(struct loader *l, const struct log_replay *replay, const char *path)
{
	if (replay->gap == REPLAY_RENEWAL)
		return;
	l->obstacle = replay->gap == REPLAY_LATE_START ? replay->obstacle : *l->why;
	l->is_outdated = replay->gap == REPLAY_FILTERED;
	if (replay->gap == REPLAY_LATE_START)
		return;
	l->has_lost_state |= !l->image->is_partial;
	if (!l->image->is_partial)
		add_known_end(&l->obstacle, l->image);
	finding_detach(&l->obstacle, path ? path : "");
}

static enum kmeta_status cross_gap(struct loader *l, struct log_replay *replay, const char *path)
{
	const struct kmeta_image *after = replay->after;
	const bool is_hopeless = !after || (!l->options.partial && !log_replay_has_snapshot(after));

	if (replay->gap == REPLAY_NO_OPS)
		return KMETA_OK;
	if (replay->gap == REPLAY_FILTERED) {
		note_obstacle(l, replay, path);
		partial_begin(l->image, l->image->is_partial ? l->image->partial_from
		                                             : l->steps->batch.base_offset);
		l->image->rewound.is_empty_run = true;
		return KMETA_OK;
	}
	if (is_hopeless)
		return replay->gap == REPLAY_LATE_START
		               ? loader_start_late(l, l->steps->batch.base_offset)
		               : loader_fail_at_damage(l);
	if (!l->extras.begins_replay)
		note_obstacle(l, replay, path);
	else if (replay->gap == REPLAY_LOST && source_is_past(&l->point, &l->steps->batch) &&
	         !(l->point.kind == KMETA_POINT_OFFSET &&
	           l->point.value == after->moment.end_offset) &&
	         !loader_report(l))
		return KMETA_FAILED;
	log_replay_cross(replay);
	if (!l->options.since)
		return KMETA_OK;
	/* The watcher's notes have gone with the former state. */
	replay->after->watcher = l->image->watcher;
	l->image->watcher = (struct image_watcher){};
	return l->extras.hand_over(replay->after, l->image) ? KMETA_OK : finding_memory(l->why);
}

/* Without a gap, it has cost no record. At the end of the log, nothing shows what it has cost. */
static enum kmeta_status pass_damage(struct loader *l)
{
	if (kmeta_code_severity(l->why->code) != KMETA_ERROR)
		return KMETA_OK;
	if (!passes_holes(l) || l->steps->phase == PHASE_READ)
		return loader_fail_at_damage(l);
	return l->extras.begins_replay || loader_report(l) ? KMETA_OK : KMETA_FAILED;
}

static enum kmeta_status read_runs(struct loader *l, struct log_replay *replay, const char *path)
{
	bool done = loader_is_reached(l);
	enum log_step step;

	for (;;) {
		enum kmeta_status status = KMETA_OK;

		/* Damage after the point does not matter. */
		replay->ignores_gaps = done || !passes_holes(l);
		step = log_replay_next(replay, l->why);
		if (step == STEP_END || step == STEP_FAILED)
			return step == STEP_END ? KMETA_OK : KMETA_FAILED;
		if (step == STEP_BATCH) {
			status = follow_batch(l, &done);
			steps_skip(l->steps);
		} else if (!done) {
			status = step == STEP_GAP ? cross_gap(l, replay, path) : pass_damage(l);
		}
		if (status == KMETA_FAILED)
			return status;
		done |= loader_is_reached(l);
		if (done && !loader_depends_on_rest(l))
			return source_check_rest(l->steps->source, l->point, l->why);
		/* A watcher may count the no-ops. */
		if (step == STEP_BATCH && !done && !l->image->watcher.before &&
		    !l->image->watcher.after)
			steps_skip_no_ops(l->steps, l->point, l->image);
	}
}

/* FAILED: a read error may hide a snapshot, whose gap would then pass for the filter's. */
static enum kmeta_status find_offset_after_snapshots(const char *path, int64_t *offset,
                                                     struct kmeta_finding *why)
{
	struct extent log;

	extent_begin(&log, path);
	*offset = offset_after(extent_checkpoint(&log, (struct kmeta_point){}).offset);
	*offset = MAX(*offset, 1);
	return extent_check(&log, why);
}

enum kmeta_status loader_read_segments(struct loader *l, const char *path)
{
	struct log_replay replay = { .steps = l->steps,
		                     .image = l->image,
		                     .path = l->options.from_log ? NULL : path,
		                     .splice = l->options.from_log ? NULL : l->extras.splice,
		                     .options = l->options,
		                     .lacks_only_no_ops = l->lacks_only_no_ops };
	enum kmeta_status status;

	if (!l->extras.begins_replay)
		replay.point = l->point;
	if (l->is_excerpt && l->options.flags & LOAD_OUTDATED) {
		replay.filtered_from = 1;
		if (path &&
		    find_offset_after_snapshots(path, &replay.filtered_from, l->why) != KMETA_OK)
			return KMETA_FAILED;
	}
	if (!l->extras.begins_replay && l->point.kind == KMETA_POINT_TIME && l->steps->source)
		source_ignore_idle_steps(l->steps->source);
	steps_follow(l->steps, l->image->moment.end_offset);
	status = read_runs(l, &replay, path);
	log_replay_release(&replay);
	return status;
}

enum kmeta_status loader_replay_path(struct loader *l, const char *path)
{
	const struct kmeta_range from = { l->image->moment.end_offset, INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &from };
	enum kmeta_status status =
		steps_open(l->steps, path, l->extras.splice, window, l->image, l->why);

	if (status == KMETA_OK)
		status = loader_read_segments(l, path);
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
