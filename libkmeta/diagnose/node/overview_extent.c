/* SPDX-License-Identifier: Apache-2.0 */
/* overview_extent.c: reads the extent of a disk's log, as Kafka keeps it on startup. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/log/fetch_note.h"
#include "core/log/source.h"
#include "core/log/truncation.h"
#include "core/record/batch.h"
#include "diagnose/node/overview.h"

static bool add_epoch(struct kmeta_info *info, size_t *capacity, int32_t epoch, int64_t offset)
{
	if (info->epochs_count && info->epochs[info->epochs_count - 1].epoch >= epoch)
		return true;
	return ARRAY_APPEND(info->epochs, info->epochs_count, *capacity,
	                    (struct kmeta_info_epoch){ epoch, offset });
}

static void take_batch(struct kmeta_info *info, const struct kmeta_batch *batch)
{
	if (info->start_offset < 0)
		info->start_offset = batch->base_offset;
	info->end_offset = offset_after(batch->last_offset);
	info->last_epoch = batch->epoch;
	info->last_time = batch->max_timestamp;
}

/* Keeps the first damage, but prefers damage at which Kafka truncates the log. */
static void note_damage(struct overview *r, bool is_cut, const char *message)
{
	struct kmeta_info *info = r->info;

	if (!info->damage[0])
		r->sound_end = info->end_offset;
	else if (!is_cut)
		return;
	snprintf(info->damage, sizeof(info->damage), "%s", message);
	info->damage_offset = info->end_offset;
	info->is_cut = is_cut;
}

/* "due": the offset in whose place the reader began to doubt the batches; -1: it believes this jump. */
static void note_jump(struct overview *r, const struct kmeta_batch *batch, int64_t due)
{
	struct kmeta_info *info = r->info;

	if (info->damage[0])
		return;
	note_damage(r, false,
	            due >= 0 && batch->base_offset > info->end_offset
	                    ? "a batch has a wrong offset, or records are missing"
	            : batch->base_offset > info->end_offset
	                    ? "records are missing between two batches"
	                    : "the next batch repeats earlier offsets");
	if (due < 0)
		return;
	info->damage_offset = due;
	/* Only the first batch of the log has been read, and its offset is wrong. */
	if (r->disk->files.segments.count && due == r->disk->files.segments.at->offset)
		info->start_offset = due;
}

static int64_t expected_offset(const struct kmeta_info *info, const struct kmeta_batch *batch)
{
	int64_t named;

	return info->end_offset < 0 && logdir_segment_name(batch->file, &named) ? named
	                                                                        : info->end_offset;
}

static bool go_on(struct overview *r, const struct kmeta_source *source)
{
	int64_t done, total;

	if (!r->options.progress)
		return true;
	kmeta_source_progress(source, &done, &total);
	return r->options.progress(r->options.context, done, total);
}

static bool follows_recorded_gap(const struct kmeta_batch *batch, int64_t first)
{
	struct kmeta_finding gap = { .file = batch->file, .position = batch->position };

	gaps_excuse(&gap, first, batch->base_offset - 1);
	return gap.code == KMETA_RECORDED_GAP;
}

/* Reads the batches of all segments up to the damage where Kafka truncates the log. */
static enum kmeta_status measure(struct overview *r, struct kmeta_source *source)
{
	struct kmeta_info *info = r->info;
	struct kmeta_batch batch;
	size_t capacity = 0;
	int64_t due = -1;
	bool has_zeros = false;
	enum kmeta_status status;

	while ((status = kmeta_source_next(source, &batch, r->why)) != KMETA_END) {
		if (status == KMETA_FAILED)
			return status;
		if (has_zeros) {
			note_damage(r, true, "an inactive segment has trailing zeros");
			return KMETA_OK;
		}
		has_zeros = status == KMETA_DAMAGED && r->why->code == KMETA_ZERO_TAIL;
		if (status == KMETA_DAMAGED && kmeta_code_severity(r->why->code) != KMETA_ERROR)
			continue;
		if (status == KMETA_DAMAGED && r->why->code == KMETA_UNREADABLE)
			return KMETA_FAILED;
		if (status == KMETA_DAMAGED && truncation_spares(r->why)) {
			note_damage(r, false, r->why->message);
			continue;
		}
		if (status == KMETA_DAMAGED) {
			note_damage(r, true, r->why->message);
			/* Old batches before the damage do not move the truncation back. */
			info->damage_offset = MAX(info->damage_offset, due);
			return KMETA_OK;
		}
		if (kmeta_seam_take(&r->seam, &batch) == KMETA_SIDE_CHECKPOINT)
			continue;
		if (due < 0 && source_belief(source) != BELIEVED)
			due = expected_offset(info, &batch);
		if (batch.base_offset < info->end_offset ||
		    (info->end_offset >= 0 && batch.base_offset > info->end_offset &&
		     !follows_recorded_gap(&batch, info->end_offset)))
			note_jump(r, &batch, due);
		due = source_belief(source) == BELIEVED ? -1 : due;
		if (r->disk->first_time < 0)
			r->disk->first_time = batch.max_timestamp;
		take_batch(info, &batch);
		if (!add_epoch(info, &capacity, batch.epoch, batch.base_offset))
			return finding_memory(r->why);
		if (!go_on(r, source))
			return finding_stopped(r->why);
	}
	return KMETA_OK;
}

enum kmeta_status overview_take_extent(struct overview *r)
{
	const struct check_epochs *epochs = r->known->epochs;
	struct kmeta_info *info = r->info;
	size_t capacity = 0;

	info->start_offset = r->known->start_offset;
	info->end_offset = r->known->end_offset;
	r->disk->first_time = r->known->first_time;
	info->last_time = r->known->last_time;
	info->last_epoch = r->known->last_epoch;
	for (size_t i = 0; i < epochs->count; i++)
		if (!add_epoch(info, &capacity, epochs->at[i].epoch, epochs->at[i].offset))
			return finding_memory(r->why);
	return KMETA_OK;
}

enum kmeta_status overview_measure_log(struct overview *r, const char *path)
{
	struct kmeta_source *source = NULL;
	enum kmeta_status status = source_open(&source, path, NULL, r->why);

	if (status == KMETA_OK)
		status = measure(r, source);
	if (status == KMETA_FAILED &&
	    (r->why->code == KMETA_CANNOT_READ || r->why->code == KMETA_UNREADABLE)) {
		finding_detach(r->why, path);
		buffer_format(&r->info->unread, "%s\n", r->why->message);
		status = KMETA_OK;
	}
	kmeta_source_close(source);
	return status;
}

/*
 * Sets the extent of the log to the newest checkpoint if that is past the end: Kafka then drops the
 * log (KafkaRaftLog.truncateToLatestSnapshot()).
 */
enum kmeta_status overview_begin_at_snapshot(struct overview *r, const struct logdir_file *newest)
{
	struct kmeta_info *info = r->info;
	size_t capacity = 0;

	if (info->last_epoch > newest->epoch ||
	    (info->last_epoch == newest->epoch && info->end_offset >= newest->offset))
		return KMETA_OK;
	free(info->epochs);
	info->epochs = NULL;
	info->epochs_count = 0;
	info->start_offset = info->end_offset = newest->offset;
	info->last_epoch = newest->epoch;
	return add_epoch(info, &capacity, newest->epoch, newest->offset) ? KMETA_OK
	                                                                 : finding_memory(r->why);
}
