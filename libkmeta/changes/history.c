/* SPDX-License-Identifier: Apache-2.0 */
/* history.c: reports some entities of the oldest known state, and every change of them since. */
#include "changes/history.h"

#include <string.h>
#include <sys/stat.h>

#include "base/finding.h"
#include "base/options.h"
#include "base/path.h"
#include "changes/changes.h"
#include "changes/targets.h"
#include "record/decode.h"
#include "state/load.h"
#include "state/partial.h"
#include "state/rejoin.h"

enum { WAIT_MILLISECONDS = 1000 };

struct history {
	struct kmeta_history_options options;
	struct targets targets;
	struct changes_filter filter;
	const char *path;
	struct kmeta_image *image;
	struct steps steps;
	struct kmeta_history_span *span;
	bool has_begun; /* the oldest state was reported */
	bool stopped;
	bool damaged; /* before the current batch */
	struct logdir dir;
	struct rejoin rejoin;
	struct kmeta_filter *chosen; /* may be NULL */
	int64_t needed_from; /* a checkpoint there has the state before the first wanted record; or 0 */
	bool is_away; /* records are missing: skip batches up to a checkpoint that has the state */
};

/* ---- what is wanted ---- */

static bool wants_topic(void *context, const uint8_t *id, struct kmeta_bytes name)
{
	return targets_topic(context, id, name, false);
}

static bool wants_partition(void *context, const struct topic *topic, int32_t id)
{
	return targets_partition(context, topic, id);
}

static bool wants_number(void *context, int32_t id)
{
	return targets_number(context, id);
}

/* The filter has chosen topics and partitions. Other entities are chosen here, by their path. */
static bool history_event(void *context, const struct kmeta_event *event)
{
	struct history *h = context;
	const struct kmeta_entity *entity =
		event->change.after ? event->change.after : event->change.before;

	if (entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION ||
	    targets_item(&h->targets, entity))
		h->stopped = !h->options.seen(h->options.context, event);
	/* Stop if there was no memory for the entity's path. */
	h->stopped |= h->targets.path.failed;
	return !h->stopped;
}

/* ---- the log ---- */

static bool history_report(void *context, const struct kmeta_finding *finding)
{
	struct history *h = context;

	return !h->options.report || h->options.report(h->options.context, finding);
}

static void history_note(struct history *h, const struct kmeta_batch *batch)
{
	struct kmeta_history_span *span = h->span;

	if (span->first_time < 0)
		span->first_time = batch->max_timestamp;
	if (batch->max_timestamp > span->last_time)
		span->last_time = batch->max_timestamp;
	span->end_offset = h->steps.end_offset;
}

static bool report_late_begin(struct history *h, const struct kmeta_batch *batch,
                              struct kmeta_finding *why)
{
	finding_set(why, KMETA_NO_CHECKPOINT,
	            "the log begins at offset %lld, and no usable checkpoint has the state there",
	            (long long)batch->base_offset);
	return history_report(h, why);
}

/* Reports records that are missing before a batch, unless damage there was reported. */
static bool check_gap(struct history *h, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &h->steps.batch;

	if (!h->steps.end_offset) {
		h->span->first_offset = batch->base_offset;
		if (h->options.partial)
			partial_begin(h->image, batch->base_offset);
		return h->options.partial || h->damaged || report_late_begin(h, batch, why);
	}
	rejoin_lose(&h->rejoin);
	h->is_away = rejoin_is_ahead(&h->rejoin, batch->base_offset);
	steps_describe_gap(&h->steps, h->is_away, why);
	return h->damaged || batch->base_offset <= h->needed_from || history_report(h, why);
}

static bool history_wait(struct history *h, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_END;

	while (status == KMETA_END && (!h->options.idle || h->options.idle(h->options.context)))
		status = kmeta_source_wait(h->steps.source, WAIT_MILLISECONDS, why);
	if (status == KMETA_DAMAGED)
		history_report(h, why);
	return status == KMETA_OK || status == KMETA_DAMAGED;
}

/* ---- states from checkpoints: the oldest one, and those after lost records ---- */

/* Chooses topics and partitions like the filter. history_event() chooses other entities. */
static bool is_target(struct history *h, const struct kmeta_image *image,
                      const struct kmeta_entity *entity)
{
	const struct kmeta_field *id = kmeta_fields_find(entity->fields, "topicId");
	const struct topic *topic;

	if (entity->kind != KMETA_TOPIC && entity->kind != KMETA_PARTITION)
		return true;
	if (entity->kind == KMETA_TOPIC)
		return targets_topic(&h->targets, id->value.bytes.data, entity->topic_name, false);
	topic = image_topic(image, id->value.bytes.data);
	return topic &&
	       targets_partition(
		       &h->targets, topic,
		       (int32_t)fields_must_have(entity->fields, "partitionId")->value.integer);
}

static enum kmeta_status report_oldest_state(struct history *h, struct kmeta_finding *why)
{
	const struct kmeta_moment moment = h->image->moment;
	const struct kmeta_batch batch = { .epoch = moment.epoch };
	const struct kmeta_record record = { .offset = moment.end_offset,
		                             .timestamp = moment.timestamp };
	struct kmeta_event event = { .batch = &batch, .record = &record };
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	enum kmeta_status status = kmeta_walk_open(&walk, h->image, KMETA_WALK_NEWEST, why);

	while (!h->stopped && status == KMETA_OK &&
	       (status = kmeta_walk_next(walk, &entity, why)) == KMETA_OK) {
		event.change.after = &entity;
		if (is_target(h, h->image, &entity))
			history_event(h, &event);
	}
	kmeta_walk_close(walk);
	return status == KMETA_END ? KMETA_OK : status;
}

/* Reports the oldest state, and begins to report changes. */
static enum kmeta_status begin_with_state(struct history *h, struct kmeta_finding *why)
{
	enum kmeta_status status;

	h->has_begun = true;
	h->span->first_offset = h->span->end_offset = h->image->moment.end_offset;
	status = report_oldest_state(h, why);
	if (status == KMETA_OK && !changes_watch(h->image, &h->filter, history_event, h))
		return finding_memory(why);
	return status;
}

/*
 * Begins with a file or stream, which is read only once. If it begins with a checkpoint, this loads
 * it.
 */
static enum kmeta_status begin_in_file(struct history *h, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .partial = h->options.partial,
		                                    .dialect = h->options.dialect,
		                                    .report = history_report,
		                                    .context = h };
	const enum kmeta_status status =
		load_first_checkpoint(h->image, &h->steps, h->path, &options, why);

	if (status == KMETA_FAILED || (status == KMETA_DAMAGED && !history_report(h, why)))
		return KMETA_FAILED;
	h->damaged = status == KMETA_DAMAGED;
	steps_follow(&h->steps, h->image->moment.end_offset);
	return begin_with_state(h, why);
}

/* Reports what changed between the last state and a checkpoint after missing records. */
struct leap {
	struct history *h;
	const struct kmeta_image *before, *after;
	struct kmeta_event event;
};

static bool see_leap(void *context, const struct kmeta_change *change)
{
	struct leap *leap = context;

	leap->event.change = *change;
	if ((change->before && is_target(leap->h, leap->before, change->before)) ||
	    (change->after && is_target(leap->h, leap->after, change->after)))
		return history_event(leap->h, &leap->event);
	return true;
}

/*
 * Continues with the state of a checkpoint. Returns OK, after a report, even if it cannot be used.
 */
static enum kmeta_status leap_to(struct history *h, const struct logdir_file *checkpoint,
                                 struct kmeta_finding *why)
{
	struct kmeta_image *image = NULL;
	enum kmeta_status status = rejoin_load(&image, checkpoint, h->options.dialect, why);
	struct kmeta_moment moment;

	if (status != KMETA_OK) {
		why->code = KMETA_UNUSABLE_CHECKPOINT;
		why->file = checkpoint->path;
		return history_report(h, why) ? KMETA_OK : KMETA_FAILED;
	}
	moment = kmeta_image_moment(image);
	{
		const struct kmeta_batch batch = { .epoch = moment.epoch };
		const struct kmeta_record record = { .offset = moment.end_offset,
			                             .timestamp = moment.timestamp };
		struct leap leap = {
			h, h->image, image, { &batch, &record, "checkpoint", { NULL, NULL } }
		};

		status = kmeta_diff(h->image, image, see_leap, &leap, why);
	}
	image_swap(h->image, image);
	kmeta_image_free(image);
	h->is_away = false;
	return status;
}

static enum kmeta_status history_batch(struct history *h, struct kmeta_finding *why)
{
	const struct logdir_file *checkpoint;

	h->damaged = false;
	history_note(h, &h->steps.batch);
	while (h->is_away && (checkpoint = rejoin_find(&h->rejoin, &h->steps.batch)) != NULL) {
		if (leap_to(h, checkpoint, why) != KMETA_OK)
			return KMETA_FAILED;
		h->steps.from = checkpoint->offset;
	}
	if (h->is_away)
		steps_skip(&h->steps);
	return KMETA_OK;
}

/* Reports damage and continues. Later records may not fit the state without the lost ones. */
static enum kmeta_status history_step(struct history *h, struct kmeta_finding *why)
{
	switch (steps_next(&h->steps, why)) {
	case STEP_RECORD:
		return steps_is_past(&h->steps)
		               ? KMETA_OK
		               : steps_apply(&h->steps, h->image, history_report, h, why);
	case STEP_GAP:
		return check_gap(h, why) ? KMETA_OK : KMETA_FAILED;
	case STEP_BATCH:
		return h->has_begun ? history_batch(h, why) : begin_in_file(h, why);
	case STEP_BATCH_END:
		h->damaged = false;
		return KMETA_OK;
	case STEP_DAMAGE:
		/* The gap that it leaves is reported if it reaches the wanted records. */
		if (h->steps.end_offset && h->steps.end_offset < h->needed_from)
			return KMETA_OK;
		h->damaged = true;
		return history_report(h, why) ? KMETA_OK : KMETA_FAILED;
	case STEP_END:
		h->stopped = h->steps.is_past || !h->options.follow || !history_wait(h, why);
		return KMETA_OK;
	default:
		return KMETA_FAILED;
	}
}

/* ---- the whole history ---- */

/* Begins with the first known state: an empty one, or the oldest checkpoint. */
static enum kmeta_status begin_in_directory(struct history *h, struct kmeta_finding *why)
{
	const struct kmeta_point start = { .kind = KMETA_POINT_START };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = h->options.dialect,
		                                    .report = history_report,
		                                    .context = h,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	enum kmeta_status status = logdir_open(&h->dir, h->path, false, why);

	h->rejoin.dir = &h->dir;
	for (size_t i = 0; h->chosen && i < h->dir.checkpoints.count; i++)
		if (h->dir.checkpoints.at[i].offset < h->chosen->since.first)
			h->needed_from = h->dir.checkpoints.at[i].offset;
	if (status == KMETA_OK)
		status = load_image(&h->image, h->path, start, &options,
		                    (struct load_extras){ .chosen = &h->filter }, why);
	return status == KMETA_OK ? begin_with_state(h, why) : status;
}

static enum kmeta_status history_begin(struct history *h, struct kmeta_finding *why)
{
	enum kmeta_status status =
		targets_parse(&h->targets, h->options.targets, h->options.targets_count, why);

	h->steps = (struct steps){ .progress = h->options.progress,
		                   .context = h->options.context,
		                   .until = h->options.until,
		                   .filter = h->chosen };
	if (status != KMETA_OK || steps_begin(&h->steps, h->options.dialect, why) != KMETA_OK)
		return KMETA_FAILED;
	h->filter = (struct changes_filter){ wants_topic, wants_partition, wants_number,
		                             &h->targets, h->options.only_printed };
	if (strcmp(h->path, "-") != 0 && path_is_directory(h->path))
		return begin_in_directory(h, why);
	h->image = kmeta_image_new();
	if (!h->image)
		return finding_memory(why);
	h->image->chosen = &h->filter;
	return KMETA_OK;
}

static enum kmeta_status open_history(struct history *h, struct kmeta_finding *why)
{
	const struct kmeta_range from = { h->span->first_offset, INT64_MAX };
	struct kmeta_source_options window = { .follow = h->options.follow };
	enum kmeta_status status;

	/* The offsets in a checkpoint are its own. */
	if (h->has_begun)
		window.offsets = &from;
	/* The source would pass off the newest snapshot as the log. */
	h->stopped |= h->has_begun && !h->dir.segments.count && !h->options.follow;
	status = steps_open(&h->steps, h->path, NULL, window, h->image, why);
	if (h->has_begun)
		steps_follow(&h->steps, from.first);
	return status;
}

enum kmeta_status history_chosen(const char *path, const struct kmeta_history_options *options, struct kmeta_filter *filter,
                                struct kmeta_history_span *span, struct kmeta_finding *why)
{
	struct history h = { .path = path, .span = span, .chosen = filter };
	enum kmeta_status status = OPTIONS_TAKE(h.options, only_printed, options, why);

	*span = (struct kmeta_history_span){ .first_time = -1, .last_time = -1 };
	if (status != KMETA_OK)
		return status;
	status = history_begin(&h, why);
	if (status == KMETA_OK)
		status = open_history(&h, why);
	while (status == KMETA_OK && !h.stopped)
		status = history_step(&h, why);
	if (status == KMETA_OK && h.targets.path.failed)
		status = finding_memory(why);
	if (status != KMETA_OK)
		finding_detach(why, path);
	for (size_t i = 0; h.options.found && i < h.targets.count; i++)
		h.options.found[i] = h.targets.at[i].found;
	steps_close(&h.steps);
	targets_release(&h.targets);
	logdir_release(&h.dir);
	kmeta_image_free(h.image);
	return status;
}

enum kmeta_status kmeta_history(const char *path, const struct kmeta_history_options *options,
                                struct kmeta_history_span *span, struct kmeta_finding *why)
{
	return history_chosen(path, options, NULL, span, why);
}
