/* SPDX-License-Identifier: Apache-2.0 */
/* load.c: loads the state at a point: a checkpoint, and the records after it. */
#include <stdio.h>
#include <string.h>

#include "cluster/state/image.h"
#include "cluster/state/load.h"
#include "cluster/state/old_settings.h"
#include "cluster/state/partial.h"
#include "cluster/state/rewind.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/log/logdir.h"
#include "core/log/spool.h"
#include "core/record/batch.h"
#include "core/select/timestamp.h"
#include "core/select/window.h"

/*
 * With these levels of metadata.version, snapshots depend on the release that writes them: see
 * image_note_software().
 */
enum { FIRST_UNSURE_LEVEL = 8, LAST_UNSURE_LEVEL = 21 };

struct loader {
	struct kmeta_load_options options;
	struct kmeta_point point;
	struct kmeta_image *image;
	struct load_extras extras;
	struct steps *steps;
	struct kmeta_finding *why;
	const struct kmeta_image *completed; /* see load_complete(); may be NULL */
	bool stopped;                        /* the report asked to stop */
	bool only_reads;                     /* the records of a checkpoint are not applied */
	/* About the checkpoint that is being read. */
	const char *snapshot; /* its path in a directory */
	bool is_excerpt;      /* of a text, with the option "partial": its gaps are skipped */
	struct kmeta_seam seam;
	bool has_migration; /* it has a ZK_MIGRATION_STATE_RECORD */
	int64_t next;       /* its next offset; checkpoints count from 0 on */
};

/* ---- records ---- */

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

/* Reports the finding in "why". False: the load must stop. */
static bool load_report(struct loader *l)
{
	return load_report_violation(l, l->why);
}

static enum kmeta_status load_record(struct loader *l)
{
	return steps_apply(l->steps, l->image, load_report_violation, l, l->why);
}

/* ---- checkpoints ---- */

static enum kmeta_status check_whole(const struct loader *l)
{
	const char *fault = l->seam.is_whole ? "has data after its footer"
	                    : l->seam.side == KMETA_SIDE_CHECKPOINT
	                            ? "has no footer: it is incomplete"
	                            : "has no header";

	if (l->seam.is_whole && l->seam.side == KMETA_SIDE_CHECKPOINT)
		return KMETA_OK;
	return finding_set(l->why, KMETA_UNUSABLE_CHECKPOINT, "the snapshot %s", fault);
}

/* DAMAGED: the offset does not follow the last batch, so records are missing or repeated. */
static enum kmeta_status apply_checkpoint_batch(struct loader *l)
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
		if (!l->only_reads && load_record(l) != KMETA_OK)
			return KMETA_FAILED;
	}
	return steps_status(step);
}

/*
 * Reads a checkpoint. "is_alone": nothing may follow it in the file. DAMAGED: the checkpoint is not
 * complete. END: its header is past the point.
 */
static enum kmeta_status read_checkpoint(struct loader *l, bool is_alone)
{
	enum kmeta_status status = KMETA_OK;

	while (status == KMETA_OK && (is_alone || !l->seam.is_whole)) {
		status = steps_status(steps_next(l->steps, l->why));
		if (status != KMETA_OK ||
		    kmeta_seam_take(&l->seam, &l->steps->batch) != KMETA_SIDE_CHECKPOINT)
			break;
		if (!l->next && l->point.kind == KMETA_POINT_TIME && l->seam.time > l->point.value)
			return KMETA_END;
		status = apply_checkpoint_batch(l);
	}
	if (status == KMETA_FAILED || status == KMETA_DAMAGED)
		return status;
	return l->is_excerpt ? KMETA_OK : check_whole(l);
}

static bool is_unsure(const struct loader *l)
{
	const int64_t level = kmeta_image_moment(l->image).level;

	return !l->image->past_zookeeper && level >= FIRST_UNSURE_LEVEL &&
	       level <= LAST_UNSURE_LEVEL;
}

/*
 * True if records after the point matter: they show whether Kafka writes the state of the migration
 * from ZooKeeper, and in which form. With KMETA_WALK_NEWEST this matters only if a migration has
 * begun.
 */
static bool depends_on_rest(const struct loader *l)
{
	const struct item *migration;

	if (!is_unsure(l))
		return false;
	if (!(l->options.walk_flags & KMETA_WALK_NEWEST))
		return true;
	migration = image_item(l->image, KMETA_ZK_MIGRATION, (struct kmeta_bytes){ NULL, 0 });
	return migration && migration->value[IMAGE_FRAME] != 0;
}

static void place_at_checkpoint(struct loader *l, int64_t end_offset, int32_t epoch)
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

static enum kmeta_status load_start_over(struct loader *l)
{
	l->seam = (struct kmeta_seam){ 0 };
	l->has_migration = false;
	l->next = 0;
	kmeta_image_free(l->image);
	l->image = l->completed ? image_new_seeded(l->completed->seed) : kmeta_image_new();
	if (!l->image)
		return finding_memory(l->why);
	l->image->chosen = l->extras.chosen;
	l->image->notes_old_settings = true;
	if (l->is_excerpt)
		partial_begin(l->image, 0);
	return KMETA_OK;
}

static bool is_past(const struct loader *l, const struct logdir_file *checkpoint)
{
	return l->point.kind == KMETA_POINT_OFFSET && checkpoint->offset > l->point.value;
}

/* Loads a checkpoint. END: it is past the point, or unusable, which was reported. */
static enum kmeta_status try_checkpoint(struct loader *l, const struct logdir_file *checkpoint)
{
	const struct kmeta_source_options plain = { .regular = true };
	enum kmeta_status status = load_start_over(l);

	l->snapshot = checkpoint->path;
	if (status == KMETA_OK)
		status = steps_open(l->steps, checkpoint->path, NULL, plain, l->image, l->why);
	if (status == KMETA_OK)
		status = read_checkpoint(l, !l->extras.splice && !l->completed);
	if (status == KMETA_OK)
		place_at_checkpoint(l, checkpoint->offset, checkpoint->epoch);
	if (status == KMETA_DAMAGED ||
	    (status == KMETA_FAILED && !l->stopped && l->why->system_error &&
	     l->why->code != KMETA_OUT_OF_MEMORY)) {
		l->why->code = KMETA_UNUSABLE_CHECKPOINT;
		l->why->file = checkpoint->path;
		status = load_report(l) ? KMETA_END : KMETA_FAILED;
	}
	/* The source is closed next, and owns the old name. */
	if (status == KMETA_FAILED && l->why->file)
		l->why->file = checkpoint->path;
	steps_close(l->steps);
	return status;
}

/* True if the log has the record at "end_offset". */
static bool is_followed(const struct logdir *dir, int64_t end_offset)
{
	return dir->segments.count &&
	       (dir->segments.at[0].offset <= end_offset || logdir_has_start(dir));
}

/*
 * Loads the oldest usable checkpoint that the log continues, or an empty image if the log begins at
 * 0. Kafka's log starts at this checkpoint, even if the first segment begins earlier.
 */
static enum kmeta_status load_oldest_base(struct loader *l, const struct logdir *dir)
{
	enum kmeta_status status = KMETA_END;

	for (size_t i = 0;
	     status == KMETA_END && i < dir->checkpoints.count && !is_followed(dir, 0); i++)
		if (!is_past(l, &dir->checkpoints.at[i]) &&
		    is_followed(dir, dir->checkpoints.at[i].offset))
			status = try_checkpoint(l, &dir->checkpoints.at[i]);
	return status == KMETA_END ? load_start_over(l) : status;
}

/* Loads the newest usable checkpoint, or an empty image at offset 0 if there is none. */
static enum kmeta_status load_base(struct loader *l, const struct logdir *dir)
{
	enum kmeta_status status = KMETA_END;

	if (l->options.from_log)
		return load_oldest_base(l, dir);
	for (size_t i = dir->checkpoints.count; status == KMETA_END && i-- > 0;)
		if (!is_past(l, &dir->checkpoints.at[i]))
			status = try_checkpoint(l, &dir->checkpoints.at[i]);
	return status == KMETA_END ? load_start_over(l) : status;
}

/* ---- segments ---- */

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

/* Reports that records before "offset" are missing. */
static enum kmeta_status missing(struct loader *l, int64_t offset)
{
	const int64_t have = kmeta_image_moment(l->image).end_offset;

	if (have)
		finding_set(l->why, KMETA_MISSING_RECORDS,
		            "records %lld to %lld are missing; the state is known up to @%lld",
		            (long long)have, (long long)offset - 1, (long long)have);
	else
		finding_set(l->why, KMETA_MISSING_RECORDS,
		            "the log starts at offset %lld, and no usable snapshot covers the "
		            "earlier records",
		            (long long)offset);
	l->why->offset = offset;
	return KMETA_FAILED;
}

static bool is_reached(const struct loader *l)
{
	return l->point.kind == KMETA_POINT_OFFSET &&
	       kmeta_image_moment(l->image).end_offset >= l->point.value;
}

/*
 * With the option "partial", begins with an empty state at the first batch of a log that begins
 * late.
 */
static bool begin_partial(struct loader *l, const struct kmeta_batch *batch)
{
	if (!l->options.partial || kmeta_image_moment(l->image).end_offset)
		return false;
	partial_begin(l->image, batch->base_offset);
	return true;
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
		else if (load_record(l) != KMETA_OK)
			return KMETA_FAILED;
	if (step == STEP_BATCH_END && !*done)
		kmeta_image_reach(l->image, batch,
		                  end <= batch->last_offset ? end
		                                            : offset_after(batch->last_offset));
	return steps_status(step);
}

/*
 * Reports damage. The end of the known state has no offset if the name of the checkpoint has none.
 */
static enum kmeta_status load_damaged(struct loader *l)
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

static enum kmeta_status read_segments(struct loader *l)
{
	const struct kmeta_batch *batch = &l->steps->batch;
	bool done = is_reached(l);
	enum log_step step;

	steps_follow(l->steps, l->image->moment.end_offset);
	while ((step = steps_next(l->steps, l->why)) != STEP_END) {
		enum kmeta_status status = steps_status(step);

		/* Fail even if the batch is past the point, which may be in the gap. */
		if (step == STEP_GAP && !done && batch->last_offset >= l->steps->from &&
		    !begin_partial(l, batch) && !l->is_excerpt)
			return missing(l, batch->base_offset);
		if (step == STEP_GAP ||
		    (step == STEP_DAMAGE && kmeta_code_severity(l->why->code) != KMETA_ERROR))
			continue;
		if (step == STEP_BATCH && batch->last_offset >= l->steps->from)
			status = follow_batch(l, &done);
		steps_skip(l->steps);
		done |= is_reached(l);
		/* Damage after the point does not matter. */
		if (status == KMETA_DAMAGED && !done)
			return load_damaged(l);
		if (status == KMETA_FAILED)
			return status;
		if (done && !depends_on_rest(l))
			break;
		/* A watcher may count the no-ops. */
		if (step == STEP_BATCH && !done && !l->image->watcher.before &&
		    !l->image->watcher.after)
			steps_skip_no_ops(l->steps, l->point, l->image);
	}
	return KMETA_OK;
}

static enum kmeta_status load_segments(struct loader *l, const char *path)
{
	const struct kmeta_range from = { kmeta_image_moment(l->image).end_offset, INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &from };
	enum kmeta_status status =
		steps_open(l->steps, path, l->extras.splice, window, l->image, l->why);

	if (status == KMETA_OK)
		status = read_segments(l);
	if (status == KMETA_FAILED)
		finding_detach(l->why, path);
	steps_close(l->steps);
	return status;
}

/* ---- directories and files ---- */

/* Resolves @start to the first state of a directory: an empty one, or the oldest checkpoint. */
static void settle_start(struct loader *l, const struct logdir *dir)
{
	if (l->point.kind != KMETA_POINT_START)
		return;
	l->point.kind = KMETA_POINT_OFFSET;
	l->point.value = logdir_first_state(dir);
}

/* Returns an offset or a time as it stands after the @ of an address. */
static struct time_text point_text(struct kmeta_point like, int64_t value)
{
	struct time_text text;

	if (like.kind == KMETA_POINT_TIME)
		return time_text(value);
	snprintf(text.at, sizeof(text.at), "%lld", (long long)value);
	return text;
}

/* True if the segments start before the loaded state, or there is none, and the point may be there. */
static bool precedes_snapshots(const struct loader *l, const struct logdir *dir, bool from_start)
{
	const int64_t loaded = l->image->moment.end_offset;

	return !l->options.from_log && l->point.kind != KMETA_POINT_END && dir->segments.count &&
	       !is_followed(dir, 0) &&
	       (!loaded || (from_start && loaded > dir->segments.at[0].offset));
}

/* Loads the first usable snapshot after the point. END: there is none. */
static enum kmeta_status load_next_snapshot(struct loader *l, const struct logdir *dir)
{
	const struct kmeta_point wanted = l->point;
	enum kmeta_status status = KMETA_END;

	l->point = (struct kmeta_point){ .kind = KMETA_POINT_END };
	for (size_t i = 0; i < dir->checkpoints.count && status == KMETA_END; i++)
		if (wanted.kind == KMETA_POINT_TIME || dir->checkpoints.at[i].offset > wanted.value)
			status = try_checkpoint(l, &dir->checkpoints.at[i]);
	l->point = wanted;
	return status;
}

/* END: the loaded snapshot cannot be rewound as far as the point, and is unchanged. */
static enum kmeta_status rewind_loaded(struct loader *l, const char *path, struct kmeta_point point)
{
	const struct kmeta_range all = { 0, INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &all };
	struct steps steps;
	enum kmeta_status status;

	/* An older release may have written the records than the snapshot. */
	if (steps_begin(l->steps, l->options.dialect, l->why) != KMETA_OK)
		return KMETA_FAILED;
	steps = *l->steps;
	steps.drops_left_out = true;
	status = steps_open(&steps, path, l->extras.splice, window, l->image, l->why);
	if (status == KMETA_OK)
		status = rewind_snapshot(l->image, l->snapshot, &steps, point, l->why);
	if (status == KMETA_FAILED)
		finding_detach(l->why, path);
	steps_close(&steps);
	return status;
}

static enum kmeta_status report_nearest(struct loader *l, const struct logdir *dir)
{
	finding_set(l->why, KMETA_MISSING_RECORDS,
	            "the state @%s is unknown because the log starts at offset %lld; showing the "
	            "next known state, @%lld",
	            point_text(l->point, l->point.value).at, (long long)dir->segments.at[0].offset,
	            (long long)kmeta_image_moment(l->image).end_offset);
	return load_report(l) ? KMETA_END : KMETA_FAILED;
}

/*
 * Chooses the state from which the replay starts: a snapshot before the point, a later one that is
 * rewound, or an empty state. END: the load is finished.
 */
static enum kmeta_status choose_base(struct loader *l, const struct logdir *dir, const char *path)
{
	const struct kmeta_point wanted = l->point;
	const bool is_start = wanted.kind == KMETA_POINT_START;
	const bool rewinds =
		l->options.flags & KMETA_LOAD_REWIND && (!is_start || l->extras.starts_with_log);
	enum kmeta_status status;
	bool has_base;

	settle_start(l, dir);
	status = load_base(l, dir);
	if (status != KMETA_OK || !(rewinds || l->options.nearest) ||
	    !precedes_snapshots(l, dir, is_start && rewinds))
		return status;
	has_base = l->image->moment.end_offset > 0;
	status = has_base ? KMETA_OK : load_next_snapshot(l, dir);
	if (status != KMETA_OK)
		return status == KMETA_END ? load_start_over(l) : status;
	status = rewinds ? rewind_loaded(l, path, wanted) : KMETA_END;
	if (status != KMETA_END)
		return status == KMETA_OK && is_start ? KMETA_END : status;
	if (has_base)
		return KMETA_OK;
	return l->options.nearest ? report_nearest(l, dir) : load_start_over(l);
}

/*
 * Replays the log before the loaded checkpoint to find out since when problems exist, and moves the
 * watcher to the image. If that part cannot be replayed, nothing before the checkpoint is known.
 * FAILED: out of memory, or stopped.
 */
static enum kmeta_status watch_from_oldest(struct loader *l, const struct logdir *dir,
                                           const char *path)
{
	const int64_t end_offset = kmeta_image_moment(l->image).end_offset;
	struct kmeta_finding unknown; /* not reported, since the state itself is known */
	struct steps steps = *l->steps;
	struct loader older = { .point = { .kind = KMETA_POINT_OFFSET, .value = end_offset },
		                .options = l->options,
		                .steps = &steps,
		                .extras = l->extras,
		                .why = &unknown };
	enum kmeta_status status;

	if (!l->extras.watch(l->image))
		return finding_memory(l->why);
	if (!end_offset || !dir->segments.count || l->options.since_checkpoint ||
	    l->image->is_partial)
		return KMETA_OK;
	older.options.report = NULL;
	older.options.strict = older.options.partial = false;
	status = load_oldest_base(&older, dir);
	if (status == KMETA_OK && kmeta_image_moment(older.image).end_offset < end_offset) {
		status = l->extras.watch(older.image) ? load_segments(&older, path)
		                                      : finding_memory(&unknown);
		if (status == KMETA_OK &&
		    kmeta_image_moment(older.image).end_offset == end_offset &&
		    !l->extras.hand_over(older.image, l->image))
			status = finding_memory(&unknown);
	}
	kmeta_image_free(older.image);
	if (status != KMETA_FAILED ||
	    (unknown.code != KMETA_STOPPED && unknown.code != KMETA_OUT_OF_MEMORY))
		return KMETA_OK;
	*l->why = unknown;
	return KMETA_FAILED;
}

static enum kmeta_status load_listed(struct loader *l, const struct logdir *dir, const char *path)
{
	enum kmeta_status status = choose_base(l, dir, path);

	if (status == KMETA_OK && l->options.since)
		status = watch_from_oldest(l, dir, path);
	if (status == KMETA_OK && dir->segments.count)
		status = load_segments(l, path);
	if (status != KMETA_OK && status != KMETA_END) {
		finding_detach(l->why, path);
		return status;
	}
	rewind_settle(l->image);
	return KMETA_OK;
}

/* A splice loads like a directory with one segment. */
static enum kmeta_status load_spliced(struct loader *l, const char *path)
{
	const struct splice *s = l->extras.splice;
	struct logdir_file all = { .offset = s->count ? s->extents[0].base : INT64_MAX };
	const struct logdir dir = { .segments = { .at = &all, .count = s->count || s->gaps_count },
		                    .checkpoints = s->checkpoints };

	return load_listed(l, &dir, path);
}

static enum kmeta_status load_directory(struct loader *l, const char *path)
{
	struct logdir dir;
	enum kmeta_status status = logdir_open(&dir, path, false, l->why);

	if (status != KMETA_OK)
		return status;
	status = load_listed(l, &dir, path);
	logdir_release(&dir);
	if (status == KMETA_OK && l->options.since && !l->image->rewound.snapshot &&
	    !old_settings_look_back(l->image, path, l->options.dialect))
		return finding_memory(l->why);
	return status;
}

/* Fails if the point is before the state of the checkpoint. */
static enum kmeta_status check_not_before(struct loader *l)
{
	const struct kmeta_moment moment = kmeta_image_moment(l->image);
	const bool is_time = l->point.kind == KMETA_POINT_TIME;
	const int64_t own = is_time ? moment.timestamp : moment.end_offset;

	if ((!is_time && l->point.kind != KMETA_POINT_OFFSET) || l->point.value >= own)
		return KMETA_OK;
	finding_set(l->why, KMETA_MISSING_RECORDS,
	            "the state @%s is unknown: this snapshot only contains the state @%s",
	            point_text(l->point, l->point.value).at, point_text(l->point, own).at);
	return KMETA_FAILED;
}

/*
 * Skips batches after a checkpoint that its state contains, up to the first other one.
 * DAMAGED: records are missing before it.
 */
static enum kmeta_status pass_contained(struct loader *l)
{
	struct kmeta_batch *batch = &l->steps->batch;
	struct kmeta_finding damage;
	enum kmeta_status status;
	bool is_lost = false;

	while ((status = steps_status(steps_next(l->steps, l->why))) == KMETA_OK ||
	       status == KMETA_DAMAGED) {
		const bool hides =
			status == KMETA_DAMAGED && kmeta_code_severity(l->why->code) == KMETA_ERROR;

		if (status == KMETA_OK && kmeta_seam_take(&l->seam, batch) == KMETA_SIDE_LOG)
			break;
		if (hides && !is_lost)
			damage = *l->why;
		/*
		 * If the state contains this batch, it also contains the records that were damaged
		 * before it.
		 */
		is_lost = hides || (is_lost && status != KMETA_OK);
		steps_skip(l->steps);
	}
	if (status == KMETA_FAILED)
		return status;
	if (status == KMETA_END)
		batch->size = 0;
	if (is_lost) {
		*l->why = damage;
		return KMETA_DAMAGED;
	}
	return seam_check(&l->seam, batch, l->why);
}

/*
 * Reads the checkpoint that begins with the current batch, and skips what it contains. In
 * a file with the name of a checkpoint, nothing may follow.
 */
static enum kmeta_status read_first_checkpoint(struct loader *l, const char *path)
{
	int64_t end_offset = 0;
	int32_t epoch = -1;
	const bool is_alone = logdir_checkpoint_name(path, &end_offset, &epoch);
	enum kmeta_status status = apply_checkpoint_batch(l);

	if (status == KMETA_OK)
		status = read_checkpoint(l, is_alone);
	if (status != KMETA_OK)
		return KMETA_FAILED;
	if (!is_alone)
		status = pass_contained(l);
	if (l->seam.end_offset >= 0) {
		end_offset = l->seam.end_offset;
		epoch = l->seam.epoch;
	}
	place_at_checkpoint(l, end_offset, epoch);
	return status;
}

/*
 * True if the name is that of a checkpoint. Called if the first record is no header, which is then
 * missing.
 */
static bool is_to_be_checkpoint(const struct loader *l, const char *path)
{
	return !l->options.partial && logdir_checkpoint_name(path, NULL, NULL);
}

static enum kmeta_status lacks_header(struct loader *l)
{
	finding_set(l->why, KMETA_UNUSABLE_CHECKPOINT, "the snapshot has no header");
	return KMETA_FAILED;
}

enum kmeta_status load_first_checkpoint(struct kmeta_image *image, struct steps *steps,
                                        const char *path, const struct kmeta_load_options *options,
                                        struct kmeta_finding *why)
{
	struct loader l = { .options = *options, .image = image, .steps = steps, .why = why };

	if (kmeta_seam_take(&l.seam, &steps->batch) == KMETA_SIDE_CHECKPOINT)
		return read_first_checkpoint(&l, path);
	return is_to_be_checkpoint(&l, path) ? lacks_header(&l) : KMETA_END;
}

/* Loads the checkpoint at the beginning of a file. END: this is the wanted state. */
static enum kmeta_status begin_with_checkpoint(struct loader *l, const char *path)
{
	enum kmeta_status status;

	/* Do not watch the records of the checkpoint, since they are no changes. */
	image_unwatch(l->image);
	status = read_first_checkpoint(l, path);
	if (status == KMETA_FAILED || check_not_before(l) != KMETA_OK)
		return KMETA_FAILED;
	if (l->options.since && !l->extras.watch(l->image))
		return finding_memory(l->why);
	if (l->point.kind == KMETA_POINT_START)
		return KMETA_END;
	/* Damage after the point does not matter. */
	if (status == KMETA_DAMAGED)
		return is_reached(l) ? KMETA_END : load_damaged(l);
	return KMETA_OK;
}

/* The first record, not the name, decides whether the file begins with a checkpoint. */
static enum kmeta_status read_whole_file(struct loader *l, const char *path)
{
	enum kmeta_status status = steps_status(steps_next(l->steps, l->why));

	if (status == KMETA_OK &&
	    kmeta_seam_take(&l->seam, &l->steps->batch) == KMETA_SIDE_CHECKPOINT)
		status = begin_with_checkpoint(l, path);
	else if ((status == KMETA_OK || status == KMETA_END) && is_to_be_checkpoint(l, path))
		return lacks_header(l);
	else if (l->point.kind == KMETA_POINT_START)
		l->point = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET };
	if (status == KMETA_OK)
		status = read_segments(l);
	return status == KMETA_DAMAGED ? load_damaged(l) : status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status load_file(struct loader *l, const char *path)
{
	const struct kmeta_source_options window = { .regular = l->options.regular };
	enum kmeta_status status = load_start_over(l);

	if (status == KMETA_OK && l->options.since && !l->extras.watch(l->image))
		status = finding_memory(l->why);
	if (status == KMETA_OK)
		status = steps_open(l->steps, path, NULL, window, l->image, l->why);
	if (status == KMETA_OK)
		status = read_whole_file(l, path);
	if (status != KMETA_OK)
		finding_detach(l->why, path);
	steps_close(l->steps);
	return status;
}

static enum kmeta_status begin_loader(struct loader *l, const struct kmeta_load_options *options)
{
	const enum kmeta_status status = OPTIONS_TAKE(l->options, walk_flags, options, l->why);

	l->steps->progress = l->options.progress;
	l->steps->context = l->options.context;
	return status == KMETA_OK ? steps_begin(l->steps, l->options.dialect, l->why) : status;
}

enum kmeta_status load_survey(struct checkpoint_survey *survey, const char *path,
                              const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const struct kmeta_source_options plain = { .regular = true };
	struct steps steps = { 0 };
	struct loader l = { .steps = &steps, .why = why, .only_reads = true };
	enum kmeta_status status = begin_loader(&l, options);

	if (status == KMETA_OK)
		status = steps_open(&steps, path, NULL, plain, NULL, why);
	if (status == KMETA_OK)
		status = read_checkpoint(&l, true);
	*survey = (struct checkpoint_survey){ .time = l.seam.time > 0 ? l.seam.time : -1,
		                              .records = status == KMETA_OK ? l.next : -1 };
	if (status != KMETA_OK)
		why->file = path;
	steps_close(&steps);
	return status;
}

enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                               struct kmeta_point point, const struct kmeta_load_options *options,
                               struct kmeta_finding *why)
{
	struct steps steps = { 0 };
	struct loader l = { .point = point, .steps = &steps, .image = image, .why = why };
	const enum kmeta_status status = begin_loader(&l, options);

	return status == KMETA_OK ? load_segments(&l, path) : status;
}

enum kmeta_status load_complete(struct kmeta_image *image, const char *dialect,
                                struct kmeta_finding *why)
{
	const struct kmeta_moment moment = image->rewound.complete;
	const struct logdir_file snapshot = { .path = image->rewound.snapshot,
		                              .offset = moment.end_offset,
		                              .epoch = moment.epoch };
	struct steps steps = { 0 };
	struct loader l = {
		.steps = &steps, .completed = image, .extras.chosen = image->chosen, .why = why
	};
	enum kmeta_status status = steps_begin(&steps, dialect, why);

	if (status == KMETA_OK)
		status = try_checkpoint(&l, &snapshot);
	if (status == KMETA_OK) {
		l.image->notes_old_settings = false;
		l.image->elections = image->elections;
		image_swap(image, l.image);
	}
	kmeta_image_free(l.image);
	return status == KMETA_OK ? KMETA_OK : KMETA_FAILED;
}

static enum kmeta_status report_lost_end(struct loader *l, const char *path,
                                         struct kmeta_point point)
{
	struct window window = WINDOW_WHOLE;

	window.until = point;
	window.is_about_state = true;
	if (!window_lacks_end(&window, path, l->why) || (l->options.report && load_report(l)))
		return KMETA_OK;
	l->why->file = NULL;
	return KMETA_FAILED;
}

enum kmeta_status load_image(struct kmeta_image **image, const char *path, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct load_extras extras,
                             struct kmeta_finding *why)
{
	struct steps steps = { 0 };
	struct loader l = { .point = point, .steps = &steps, .extras = extras, .why = why };
	enum kmeta_status status = begin_loader(&l, options);

	if (status != KMETA_OK)
		return status;
	l.is_excerpt = l.options.partial && spool_text_facts(path).excerpt_line;
	if (l.extras.splice)
		status = load_spliced(&l, path);
	else if (strcmp(path, "-") != 0 && !l.options.regular && path_is_directory(path))
		status = load_directory(&l, path);
	else
		status = load_file(&l, path);
	if (status == KMETA_OK && l.options.flags & KMETA_LOAD_REPORT_MISSING && !extras.splice)
		status = report_lost_end(&l, path, point);
	if (status != KMETA_OK) {
		kmeta_image_free(l.image);
		return KMETA_FAILED;
	}
	/* Whoever replays more does not stop at later checkpoints, as a node would. */
	l.image->notes_old_settings = false;
	*image = l.image;
	return KMETA_OK;
}
