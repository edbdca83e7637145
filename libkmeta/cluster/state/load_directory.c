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

static bool starts_late(const struct loader *l, const struct logdir *dir)
{
	return !l->options.from_log && dir->segments.count && !is_followed(dir, 0);
}

/* END: the point precedes the log. */
static enum kmeta_status find_point_in_log(const struct loader *l, const struct logdir *dir,
                                           const char *path)
{
	const struct kmeta_range all = { 0, INT64_MAX };
	struct log_walk w = { .path = path, .splice = l->extras.splice, .window.offsets = &all };
	const bool precedes = l->point.kind == KMETA_POINT_TIME
	                              ? log_walk_batch(&w) && source_is_past(&l->point, &w.batch)
	                              : l->point.kind == KMETA_POINT_OFFSET &&
	                                        l->point.value < dir->segments.at[0].offset;

	if (log_walk_close(&w, l->why) != KMETA_OK)
		return KMETA_FAILED;
	return precedes ? KMETA_END : KMETA_OK;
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

/* END: the load is finished. */
static enum kmeta_status load_nearest(struct loader *l, const struct logdir *dir)
{
	const enum kmeta_status status = loader_next_snapshot(
		l, dir, l->point.kind == KMETA_POINT_TIME ? 0 : offset_after(l->point.value));

	return status == KMETA_OK    ? report_nearest(l, dir)
	       : status == KMETA_END ? loader_start_over(l)
	                             : status;
}

/*
 * Chooses the state from which the replay starts: a snapshot before the point, or the state with which
 * the first run begins. END: the load is finished.
 */
static enum kmeta_status choose_base(struct loader *l, const struct logdir *dir, const char *path)
{
	const int64_t first = dir->segments.count ? dir->segments.at[0].offset : 0;
	const int64_t oldest = logdir_first_state(dir);
	const bool is_start = l->point.kind == KMETA_POINT_START;
	const bool rewinds = l->options.flags & KMETA_LOAD_REWIND && starts_late(l, dir);
	enum kmeta_status status;

	if (is_start && rewinds && l->extras.starts_with_log && (!oldest || oldest > first)) {
		status = loader_begin_run(l, dir, path, first);
		return status == KMETA_OK ? KMETA_END : status;
	}
	settle_start(l, dir);
	status = load_base(l, dir);
	if (status != KMETA_OK || l->image->moment.end_offset || !starts_late(l, dir) ||
	    l->point.kind == KMETA_POINT_END)
		return status;
	if (rewinds && !is_start) {
		status = l->extras.begins_replay ? KMETA_OK : find_point_in_log(l, dir, path);
		if (status != KMETA_END)
			return status == KMETA_OK ? loader_begin_run(l, dir, path, first) : status;
	}
	return l->options.nearest ? load_nearest(l, dir) : KMETA_OK;
}

/*
 * Replays the log before the loaded checkpoint to find out since when problems exist, and moves the
 * watcher to the image. That replay goes on after a hole, and the watcher keeps what it has seen.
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
	older.options.flags = KMETA_LOAD_REWIND;
	status = load_oldest_base(&older, dir);
	if (status == KMETA_OK && kmeta_image_moment(older.image).end_offset < end_offset) {
		status = l->extras.watch(older.image) ? loader_replay_path(&older, path)
		                                      : finding_memory(&unknown);
		if (older.image->watcher.before && !l->extras.hand_over(older.image, l->image))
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
static enum kmeta_status blame_permission(struct loader *l, const struct logdir *dir,
                                          enum kmeta_status status)
{
	const bool lacks_records =
		status == KMETA_OK
			? l->options.flags & LOAD_PARTIAL && partial_lacks_base(l->image)
			: status == KMETA_FAILED && l->why->code == KMETA_MISSING_RECORDS;
	struct kmeta_finding denied;

	if (!lacks_records || !logdir_denies_snapshot(dir, &denied))
		return status;
	*l->why = denied;
	l->why->code = KMETA_MISSING_RECORDS;
	return KMETA_FAILED;
}

static enum kmeta_status replay_to_point(struct loader *l, const struct logdir *dir,
                                         const char *path)
{
	enum kmeta_status status = l->options.since ? watch_from_oldest(l, dir, path) : KMETA_OK;

	l->steps->skipped = l->shortcut.applied;
	if (status == KMETA_OK && dir->segments.count)
		status = loader_replay_path(l, path);
	/* An empty segment has no batch that shows it. */
	if (status == KMETA_OK && starts_late(l, dir) && !l->image->moment.end_offset &&
	    !l->image->is_partial && !loader_is_reached(l))
		status = loader_start_late(l, dir->segments.at->offset);
	l->steps->skipped = (struct offset_set){ 0 };
	return status;
}

/* END: the directory has to be listed again. */
static enum kmeta_status load_listed(struct loader *l, const struct logdir *dir, const char *path,
                                     bool may_list_again)
{
	enum kmeta_status status = choose_base(l, dir, path);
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
		status = blame_permission(l, &dir, status);
		logdir_release(&dir);
	}
	if (status == KMETA_OK && l->options.since && !l->image->rewound.snapshot)
		return old_settings_look_back(l->image, path, l->options.dialect, l->why);
	return status;
}
