/* SPDX-License-Identifier: Apache-2.0 */
/* load_directory.c: chooses the snapshot from which a directory's state is loaded. */
#include <sys/stat.h>

#include "cluster/state/loader.h"
#include "cluster/state/old_settings.h"
#include "cluster/state/rewind.h"
#include "core/base/buffer.h"
#include "core/log/log_walk.h"
#include "core/log/source.h"

static bool is_past(const struct loader *l, const struct logdir_file *checkpoint)
{
	return l->point.kind == KMETA_POINT_OFFSET && checkpoint->offset > l->point.value;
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
			status = loader_try_checkpoint(l, &dir->checkpoints.at[i]);
	return status == KMETA_END ? loader_start_over(l) : status;
}

static bool has_log_bytes(const struct logdir *dir)
{
	struct stat st;

	return is_followed(dir, 0) && (dir->segments.count > 1 || !dir->segments.at->path ||
	                               (!stat(dir->segments.at->path, &st) && st.st_size));
}

/* Loads the newest usable checkpoint, or an empty image at offset 0 if there is none. */
static enum kmeta_status load_base(struct loader *l, const struct logdir *dir)
{
	enum kmeta_status status = KMETA_END;

	if (l->options.from_log)
		return load_oldest_base(l, dir);
	for (size_t i = dir->checkpoints.count; status == KMETA_END && i-- > 0;)
		if (!is_past(l, &dir->checkpoints.at[i]))
			status = loader_try_checkpoint(l, &dir->checkpoints.at[i]);
	if (status == KMETA_OK && !l->image->moment.end_offset && !l->keeps_format &&
	    has_log_bytes(dir))
		image_forget_format(l->image);
	return status == KMETA_END ? loader_start_over(l) : status;
}

/* Resolves @start to the first state of a directory: an empty one, or the oldest checkpoint. */
static void settle_start(struct loader *l, const struct logdir *dir)
{
	if (l->point.kind != KMETA_POINT_START)
		return;
	l->point.kind = KMETA_POINT_OFFSET;
	l->point.value = logdir_first_state(dir);
}

/* True if the segments start before the loaded state, or there is none, and the point may be there. */
static bool precedes_snapshots(const struct loader *l, const struct logdir *dir, bool from_start)
{
	const int64_t loaded = l->image->moment.end_offset;

	return !l->options.from_log && l->point.kind != KMETA_POINT_END && dir->segments.count &&
	       !is_followed(dir, 0) &&
	       (!loaded || (from_start && loaded > dir->segments.at[0].offset));
}

/* Loads the first usable snapshot that ends at or after an offset. END: there is none. */
static enum kmeta_status load_next_snapshot(struct loader *l, const struct logdir *dir,
                                            int64_t offset)
{
	const struct kmeta_point wanted = l->point;
	enum kmeta_status status = KMETA_END;

	l->point = (struct kmeta_point){ .kind = KMETA_POINT_END };
	for (size_t i = 0; i < dir->checkpoints.count && status == KMETA_END; i++)
		if (dir->checkpoints.at[i].offset >= offset)
			status = loader_try_checkpoint(l, &dir->checkpoints.at[i]);
	l->point = wanted;
	return status;
}

/* Its findings were reported by the first load. FAILED also if Kafka has deleted the snapshot since. */
static enum kmeta_status reload_snapshot(struct loader *l, struct kmeta_moment moment)
{
	const struct logdir_file file = { .path = (char *)l->snapshot,
		                          .offset = moment.end_offset,
		                          .epoch = moment.epoch };
	const struct kmeta_point wanted = l->point;
	kmeta_report *const report = l->options.report;
	enum kmeta_status status;

	l->point = (struct kmeta_point){ .kind = KMETA_POINT_END };
	l->options.report = NULL;
	status = loader_try_checkpoint(l, &file);
	l->point = wanted;
	l->options.report = report;
	return status == KMETA_OK ? status : KMETA_FAILED;
}

/* Only a replay that nothing watches, of all partitions, may skip records. */
static bool allows_shortcut(const struct loader *l, struct kmeta_point point)
{
	return point.kind != KMETA_POINT_START && !l->options.since && !l->extras.chosen;
}

/* As rewind_snapshot(), but restores the snapshot. DAMAGED: the shortcut has refused a record. */
static enum kmeta_status rewind_along(struct loader *l, struct steps *steps,
                                      struct rewind_request request)
{
	const struct kmeta_moment moment = l->image->moment;
	const enum kmeta_status status = rewind_snapshot(l->image, steps, request, l->why);
	const bool continues = status == KMETA_DAMAGED && !l->shortcut.has_refused;

	if (status == KMETA_OK || status == KMETA_FAILED || !l->shortcut.snapshot)
		return status;
	shortcut_release(&l->shortcut);
	if (reload_snapshot(l, moment) != KMETA_OK ||
	    steps_begin(l->steps, l->options.dialect, l->why) != KMETA_OK)
		return KMETA_FAILED;
	request.shortcut = NULL;
	request.takes_early = false;
	return continues ? rewind_snapshot(l->image, steps, request, l->why) : status;
}

static enum kmeta_status try_rewind(struct loader *l, const char *path,
                                    struct rewind_request request)
{
	const struct kmeta_range rest = { l->extras.hole ? request.first_offset : 0, INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &rest };
	struct steps steps;
	enum kmeta_status status;

	/* An older release may have written the records than the snapshot. */
	if (steps_begin(l->steps, l->options.dialect, l->why) != KMETA_OK)
		return KMETA_FAILED;
	steps = *l->steps;
	steps.drops_left_out = true;
	status = steps_open(&steps, path, l->extras.splice, window, l->image, l->why);
	steps_follow(&steps, rest.first);
	if (status == KMETA_OK)
		status = rewind_along(l, &steps, request);
	if (status == KMETA_FAILED)
		finding_detach(l->why, path);
	steps_close(&steps);
	return status;
}

/* END: the loaded snapshot cannot be rewound as far as the point, and is unchanged. */
static enum kmeta_status rewind_loaded(struct loader *l, const char *path, struct kmeta_point point,
                                       int64_t first_offset)
{
	struct rewind_request request = { .snapshot = l->snapshot,
		                          .first_offset = first_offset,
		                          .point = point,
		                          .shortcut =
		                                  allows_shortcut(l, point) ? &l->shortcut : NULL,
		                          .takes_early = l->extras.takes_early };
	enum kmeta_status status;

	l->shortcut.point = point;
	status = try_rewind(l, path, request);
	request.shortcut = NULL;
	return status == KMETA_DAMAGED ? try_rewind(l, path, request) : status;
}

static bool has_batch_at(const char *path, int64_t offset)
{
	const struct kmeta_range offsets = { offset, INT64_MAX };
	struct log_walk w = { .path = path, .window.offsets = &offsets };
	bool has = false;

	/* A seek may begin at the damage, and meet a few batches with wrong offsets. */
	while (!has && log_walk_batch(&w) &&
	       (w.batch.base_offset <= offset || source_belief(w.source) != BELIEVED))
		has = w.batch.base_offset == offset;
	return log_walk_close(&w) && has;
}

/* A snapshot that the log continues shows that the hole is shorter than it seems. */
static int64_t end_of_hole(const struct log_hole *hole, const struct logdir *dir, const char *path)
{
	FOR_EACH_IN (const struct logdir_file, file, &dir->checkpoints)
		if (file->offset > hole->first && file->offset < hole->next &&
		    has_batch_at(path, file->offset))
			return file->offset;
	return hole->next;
}

/* Loads the state for load_after_hole(). END: it is loaded. */
static enum kmeta_status load_base_after_hole(struct loader *l, const struct logdir *dir,
                                              const char *path)
{
	const struct kmeta_point start = { .kind = KMETA_POINT_START };
	const int64_t offset = l->extras.hole->first;
	enum kmeta_status status =
		load_next_snapshot(l, dir, end_of_hole(l->extras.hole, dir, path));

	if (status == KMETA_END)
		return finding_refuse(l->why, KMETA_NO_CHECKPOINT, NULL,
		                      "no usable snapshot follows offset %lld", (long long)offset);
	if (status == KMETA_OK && l->options.flags & KMETA_LOAD_REWIND &&
	    l->image->moment.end_offset > offset)
		status = rewind_loaded(l, path, start, offset);
	return status == KMETA_OK ? KMETA_END : status;
}

static enum kmeta_status report_nearest(struct loader *l, const struct logdir *dir)
{
	finding_set(l->why, KMETA_MISSING_RECORDS,
	            "the state @%s is unknown because the log starts at offset %lld; showing the "
	            "next known state, @%lld",
	            loader_point_text(l->point, l->point.value).at,
	            (long long)dir->segments.at[0].offset,
	            (long long)kmeta_image_moment(l->image).end_offset);
	return loader_report(l) ? KMETA_END : KMETA_FAILED;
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
	if (!has_base)
		status = load_next_snapshot(
			l, dir,
			l->point.kind == KMETA_POINT_TIME ? 0 : offset_after(l->point.value));
	if (status != KMETA_OK)
		return status == KMETA_END ? loader_start_over(l) : status;
	status = rewinds ? rewind_loaded(l, path, wanted, dir->segments.at[0].offset) : KMETA_END;
	if (status != KMETA_END)
		return status == KMETA_OK && is_start ? KMETA_END : status;
	if (has_base)
		return KMETA_OK;
	return l->options.nearest ? report_nearest(l, dir) : loader_start_over(l);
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
	/* The oldest base would be the loaded one. */
	if (!is_followed(dir, 0) && dir->checkpoints.count &&
	    dir->checkpoints.at[0].offset >= end_offset)
		return KMETA_OK;
	older.options.report = NULL;
	older.options.strict = older.options.partial = false;
	status = load_oldest_base(&older, dir);
	if (status == KMETA_OK && kmeta_image_moment(older.image).end_offset < end_offset) {
		status = l->extras.watch(older.image) ? loader_replay_path(&older, path)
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

/* The records that seem to be missing may be in a snapshot that the user cannot read. */
static void blame_permission(struct loader *l, const struct logdir *dir)
{
	struct kmeta_finding denied;

	if (l->why->code != KMETA_MISSING_RECORDS || !logdir_denies_snapshot(dir, &denied))
		return;
	*l->why = denied;
	l->why->code = KMETA_MISSING_RECORDS;
}

static enum kmeta_status replay_to_point(struct loader *l, const struct logdir *dir,
                                         const char *path)
{
	enum kmeta_status status = l->options.since ? watch_from_oldest(l, dir, path) : KMETA_OK;

	l->steps->skipped = l->shortcut.applied;
	if (status == KMETA_OK && dir->segments.count)
		status = loader_replay_path(l, path);
	if (status == KMETA_OK && dir->segments.count && dir->segments.at->path)
		status = loader_reach_segment(l, dir->segments.at->offset);
	l->steps->skipped = (struct offset_set){ 0 };
	return status;
}

/* END: the directory has to be listed again. */
static enum kmeta_status load_listed(struct loader *l, const struct logdir *dir, const char *path,
                                     bool may_list_again)
{
	enum kmeta_status status =
		l->extras.hole ? load_base_after_hole(l, dir, path) : choose_base(l, dir, path);
	const bool is_outdated = l->is_stale && may_list_again;

	if (status == KMETA_OK && !is_outdated && !l->extras.stops_at_base)
		status = replay_to_point(l, dir, path);
	shortcut_release(&l->shortcut);
	if (is_outdated)
		return KMETA_END;
	if (status != KMETA_OK && status != KMETA_END) {
		finding_detach(l->why, path);
		return status;
	}
	rewind_settle(l->image);
	return KMETA_OK;
}

/* If the first records of the log are lost, the format options are the best guess for a repair. */
static enum kmeta_status load_or_guess(struct loader *l, const struct logdir *dir, const char *path,
                                       bool may_list_again)
{
	const enum kmeta_status status = load_listed(l, dir, path, may_list_again);

	if (status != KMETA_OK || !l->extras.is_for_repair || l->image->moment.level ||
	    !dir->checkpoints.count || dir->checkpoints.at->offset)
		return status;
	l->keeps_format = true;
	l->options.report = NULL;
	return load_listed(l, dir, path, false);
}

enum kmeta_status loader_read_splice(struct loader *l, const char *path)
{
	const struct splice *s = l->extras.splice;
	struct logdir_file all = { .offset = s->count ? s->extents[0].base : INT64_MAX };
	const struct logdir dir = { .segments = { .at = &all, .count = s->count || s->gaps_count },
		                    .checkpoints = s->checkpoints };

	return load_or_guess(l, &dir, path, false);
}

enum kmeta_status loader_read_directory(struct loader *l, const char *path)
{
	enum { LISTINGS = 8 };
	const struct kmeta_point point = l->point;
	enum kmeta_status status = KMETA_END;
	struct logdir dir;

	for (int listings = 1; status == KMETA_END; listings++) {
		if (logdir_open(&dir, path, false, l->why) != KMETA_OK)
			return KMETA_FAILED;
		l->point = point;
		l->is_stale = false;
		status = load_or_guess(l, &dir, path, listings < LISTINGS);
		if (status == KMETA_FAILED)
			blame_permission(l, &dir);
		logdir_release(&dir);
	}
	if (status == KMETA_OK && l->options.since && !l->image->rewound.snapshot &&
	    !old_settings_look_back(l->image, path, l->options.dialect))
		return finding_memory(l->why);
	return status;
}
