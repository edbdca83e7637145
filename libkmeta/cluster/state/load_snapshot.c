/* SPDX-License-Identifier: Apache-2.0 */
/* load_snapshot.c: reads one snapshot into the state of a load. */
#include <errno.h>

#include "cluster/state/loader.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/options.h"
#include "core/record/batch.h"

/*
 * With these levels of metadata.version, snapshots depend on the release that writes them: see
 * image_note_software().
 */
enum { FIRST_UNSURE_LEVEL = 8, LAST_UNSURE_LEVEL = 21 };

static bool has_no_topic(void *, const uint8_t *, struct kmeta_bytes)
{
	return false;
}

static bool has_no_number(void *, int32_t)
{
	return false;
}

const struct changes_filter no_partitions = { .topic = has_no_topic, .number = has_no_number };

static bool load_report_violation(void *context, const struct kmeta_finding *finding)
{
	struct loader *l = context;
	const bool serious = kmeta_code_severity(finding->code) == KMETA_ERROR;

	if (l->options.report && !l->options.report(l->options.context, finding))
		l->stopped = true;
	if (l->options.strict && serious)
		l->stopped = true;
	return !l->stopped;
}

bool loader_report(struct loader *l)
{
	return load_report_violation(l, l->why);
}

enum kmeta_status loader_apply_record(struct loader *l)
{
	return steps_apply(l->steps, l->image, load_report_violation, l, l->why);
}

enum kmeta_status loader_check_whole(const struct loader *l)
{
	const char *fault = l->seam.is_whole ? "has data after its footer"
	                    : l->seam.side == KMETA_SIDE_CHECKPOINT
	                            ? "has no footer: it is incomplete"
	                            : "has no header";

	if (l->seam.is_whole && l->seam.side == KMETA_SIDE_CHECKPOINT)
		return KMETA_OK;
	return finding_set(l->why, KMETA_UNUSABLE_CHECKPOINT, "the snapshot %s", fault);
}

/* False: out of memory. */
static bool note_snapshot_leader(struct loader *l, const struct ahead_record *r)
{
	struct snapshot_leaders *all = l->extras.leaders;
	struct partition_record decoded;
	const struct partition_record *p = r->partition ? r->partition : &decoded;
	struct snapshot_leader one;

	if (r->fault || !record_is_about_partition(r->record))
		return true;
	if (!r->partition)
		partition_record_take(&decoded, l->image->layouts, r->fields);
	one = (struct snapshot_leader){ .partition = p->id, .leader = p->state.leader };
	memcpy(one.topic_id, p->topic_id, IMAGE_ID);
	return ARRAY_APPEND(all->at, all->count, all->capacity, one);
}

enum kmeta_status loader_apply_checkpoint_batch(struct loader *l)
{
	const struct kmeta_batch *batch = &l->steps->batch;
	enum log_step step;

	if (batch->base_offset != l->next && !l->is_excerpt)
		return finding_set(l->why, KMETA_UNUSABLE_CHECKPOINT,
		                   "the snapshot is incomplete: offset %lld is followed by %lld",
		                   (long long)l->next - 1, (long long)batch->base_offset);
	l->next = offset_after(batch->last_offset);
	while ((step = steps_next(l->steps, l->why)) == STEP_RECORD) {
		const struct kmeta_record *record = l->steps->record.record;

		l->has_migration |=
			!record->control && record->type == KMETA_ZK_MIGRATION_STATE_RECORD;
		if (l->extras.leaders && !note_snapshot_leader(l, &l->steps->record))
			return finding_memory(l->why);
		if (!l->steps->undecoded && loader_apply_record(l) != KMETA_OK)
			return KMETA_FAILED;
	}
	return steps_status(step);
}

enum kmeta_status loader_read_checkpoint(struct loader *l, bool is_alone)
{
	enum kmeta_status status = KMETA_OK;

	while (status == KMETA_OK && (is_alone || !l->seam.is_whole)) {
		status = steps_status(steps_next(l->steps, l->why));
		if (status != KMETA_OK ||
		    kmeta_seam_take(&l->seam, &l->steps->batch) != KMETA_SIDE_CHECKPOINT)
			break;
		if (!l->next && l->point.kind == KMETA_POINT_TIME && l->seam.time > l->point.value)
			return KMETA_END;
		status = loader_apply_checkpoint_batch(l);
	}
	if (status == KMETA_FAILED || status == KMETA_DAMAGED)
		return status;
	return l->is_excerpt ? KMETA_OK : loader_check_whole(l);
}

static bool is_unsure(const struct loader *l)
{
	const int64_t level = kmeta_image_moment(l->image).level;

	return !l->image->past_zookeeper && level >= FIRST_UNSURE_LEVEL &&
	       level <= LAST_UNSURE_LEVEL;
}

bool loader_depends_on_rest(const struct loader *l)
{
	return is_unsure(l) &&
	       (!(l->options.walk_flags & KMETA_WALK_NEWEST) || image_migration(l->image) > 0);
}

void loader_place_at_checkpoint(struct loader *l, int64_t end_offset, int32_t epoch)
{
	const struct kmeta_batch last = { .epoch = epoch, .max_timestamp = l->seam.time };

	kmeta_image_reach(l->image, &last, end_offset);
	image_note_base(l->image);
	/*
	 * Up to release 3.9 every snapshot has a migration state, except for the first one of a new
	 * cluster.
	 */
	if (end_offset > 0 && is_unsure(l) && !l->has_migration)
		l->image->past_zookeeper = true;
}

enum kmeta_status loader_start_over(struct loader *l)
{
	l->seam = (struct kmeta_seam){ 0 };
	l->has_migration = false;
	l->next = 0;
	if (l->extras.leaders)
		l->extras.leaders->count = 0;
	kmeta_image_free(l->image);
	l->image = l->previous ? image_new_seeded(l->previous->seed) : kmeta_image_new();
	if (!l->image)
		return finding_memory(l->why);
	l->image->chosen = l->extras.chosen;
	l->image->past.notes_old_settings = true;
	if (l->is_excerpt)
		partial_begin(l->image, 0);
	return KMETA_OK;
}

enum kmeta_status loader_try_checkpoint(struct loader *l, const struct logdir_file *checkpoint)
{
	const struct kmeta_source_options plain = { .regular = true };
	enum kmeta_status status = loader_start_over(l);

	l->snapshot = checkpoint->path;
	if (status == KMETA_OK)
		status = steps_open(l->steps, checkpoint->path, NULL, plain, l->image, l->why);
	if (status == KMETA_FAILED && l->why->system_error == ENOENT) {
		l->is_stale = true;
		l->why->file = checkpoint->path;
		status = KMETA_END;
	}
	if (status == KMETA_OK)
		status = loader_read_checkpoint(l, !l->extras.splice && !l->completes);
	if (status == KMETA_OK)
		loader_place_at_checkpoint(l, checkpoint->offset, checkpoint->epoch);
	if (status == KMETA_DAMAGED ||
	    (status == KMETA_FAILED && !l->stopped && l->why->system_error &&
	     l->why->code != KMETA_OUT_OF_MEMORY)) {
		l->why->code = KMETA_UNUSABLE_CHECKPOINT;
		l->why->file = checkpoint->path;
		status = loader_report(l) ? KMETA_END : KMETA_FAILED;
	}
	/* The source is closed next, and owns the old name. */
	if (status == KMETA_FAILED && l->why->file)
		l->why->file = checkpoint->path;
	steps_close(l->steps);
	return status;
}

enum kmeta_status loader_begin(struct loader *l, const struct kmeta_load_options *options)
{
	const enum kmeta_status status = OPTIONS_TAKE(l->options, options, l->why);

	l->options.partial |= (l->options.flags & LOAD_PARTIAL) != 0;
	l->steps->progress = l->options.progress;
	l->steps->context = l->options.context;
	return status == KMETA_OK ? steps_begin(l->steps, l->options.dialect, l->why) : status;
}

enum kmeta_status load_survey(struct checkpoint_survey *survey, const char *path,
                              const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const struct kmeta_source_options plain = { .regular = true };
	struct steps steps = { .undecoded = true };
	struct loader l = { .steps = &steps, .why = why };
	enum kmeta_status status = loader_begin(&l, options);

	if (status == KMETA_OK)
		status = steps_open(&steps, path, NULL, plain, NULL, why);
	if (status == KMETA_OK)
		status = loader_read_checkpoint(&l, true);
	*survey = (struct checkpoint_survey){ .time = l.seam.time > 0 ? l.seam.time : -1,
		                              .records = status == KMETA_OK ? l.next : -1 };
	if (status != KMETA_OK)
		why->file = path;
	steps_close(&steps);
	return status == KMETA_FAILED && why->system_error == ENOENT ? KMETA_END : status;
}
