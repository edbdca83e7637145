/* SPDX-License-Identifier: Apache-2.0 */
/* load_run.c: finds the state with which a run of valid records begins. */
#include <stdlib.h>
#include <string.h>

#include "cluster/state/loader.h"
#include "cluster/state/rewind.h"
#include "core/base/buffer.h"
#include "core/base/port.h"

enum kmeta_status loader_next_snapshot(struct loader *l, const struct logdir *dir, int64_t offset)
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

static enum kmeta_status try_rewind(struct loader *l, const char *path,
                                    struct rewind_request *request)
{
	const struct kmeta_range rest = { request->first_offset, INT64_MAX };
	const struct kmeta_source_options window = { .offsets = &rest };
	struct steps steps;
	enum kmeta_status status;

	if (l->previous && !partial_lend_names(l->image, l->previous))
		return finding_memory(l->why);
	/* An older release may have written the records than the snapshot. */
	if (steps_begin(l->steps, l->options.dialect, l->why) != KMETA_OK)
		return KMETA_FAILED;
	steps = *l->steps;
	steps.drops_left_out = true;
	status = steps_open(&steps, path, l->extras.splice, window, l->image, l->why);
	steps_follow(&steps, rest.first);
	steps.seeks_exactly = l->previous;
	request->snapshot = l->snapshot;
	if (status == KMETA_OK)
		status = rewind_snapshot(l->image, &steps, request, l->why);
	if (status != KMETA_OK)
		finding_detach(l->why, path);
	steps_close(&steps);
	return status;
}

/* Only a replay that nothing watches, of all partitions, may skip records. */
static bool allows_shortcut(const struct loader *l)
{
	return !l->previous && l->point.kind != KMETA_POINT_START && !l->options.since &&
	       !l->extras.chosen;
}

/* As rewind_snapshot(), but never DAMAGED. */
static enum kmeta_status rewind_loaded(struct loader *l, const struct logdir *dir, const char *path,
                                       struct rewind_request *request)
{
	const int64_t end_offset = l->image->moment.end_offset;
	kmeta_report *const report = l->options.report;
	enum kmeta_status status;

	l->shortcut.point = request->point = l->point;
	request->shortcut = allows_shortcut(l) ? &l->shortcut : NULL;
	status = try_rewind(l, path, request);
	if (status != KMETA_OK)
		shortcut_release(&l->shortcut);
	if (status != KMETA_DAMAGED)
		return status;
	/* The first load has reported its findings. */
	l->options.report = NULL;
	status = loader_next_snapshot(l, dir, end_offset);
	l->options.report = report;
	request->shortcut = NULL;
	return status == KMETA_OK ? try_rewind(l, path, request) : KMETA_FAILED;
}

/* Replaces the image, which may be NULL, by one that knows only topic names. */
static enum kmeta_status begin_empty(struct loader *l, const struct rewind_request *request)
{
	struct kmeta_image *snapshot = l->image, *lender = snapshot ? snapshot : l->previous;
	enum kmeta_status status;

	l->image = NULL;
	status = loader_start_over(l);
	if (status == KMETA_OK && lender && !partial_lend_names(l->image, lender))
		status = finding_memory(l->why);
	if (status == KMETA_OK) {
		struct kmeta_image *image = l->image;

		partial_begin(image, request->first_offset);
		image->moment.end_offset = request->first_offset;
		image->past.base = image->moment;
		image->past.notes_old_settings = false;
		image->past_zookeeper = lender && lender->past_zookeeper;
		image->in_transaction = request->is_in_transaction;
		image->transaction_offset = image->in_transaction ? request->first_offset : -1;
		image->rewound.is_empty_run = true;
		image->rewound.renewal = request->renewal;
		if (snapshot)
			image->rewound.complete = snapshot->moment;
	}
	kmeta_image_free(snapshot);
	return status;
}

enum kmeta_status loader_borrow_lost_names(struct loader *l, const struct logdir *dir, int64_t from,
                                           int64_t offset)
{
	const struct changes_filter *chosen = l->extras.chosen;
	enum kmeta_status status = KMETA_END;

	l->extras.chosen = &no_partitions;
	for (size_t i = dir->checkpoints.count; status == KMETA_END && i-- > 0;)
		if (dir->checkpoints.at[i].offset > from && dir->checkpoints.at[i].offset < offset)
			status = loader_try_checkpoint(l, &dir->checkpoints.at[i]);
	l->extras.chosen = chosen;
	/* A lender hands over what it has borrowed, so the first call saves that. */
	if (status == KMETA_OK && !(partial_lend_names(l->image, l->previous) &&
	                            partial_lend_names(l->previous, l->image)))
		status = finding_memory(l->why);
	image_discard(&l->image);
	return status == KMETA_FAILED ? KMETA_FAILED : KMETA_OK;
}

/*
 * Many holes may precede one snapshot, and an empty run has its names already. So an empty stand-in
 * finds out whether this run ends in a hole too, which spares a load. END: it does not.
 */
static enum kmeta_status begin_between_holes(struct loader *l, const char *path, int64_t offset)
{
	struct rewind_request request = { .first_offset = offset };
	enum kmeta_status status;

	if (!l->previous || !l->previous->rewound.is_empty_run ||
	    l->previous->rewound.complete.end_offset <= offset ||
	    !(l->options.flags & KMETA_LOAD_REWIND))
		return KMETA_END;
	if (loader_start_over(l) != KMETA_OK)
		return KMETA_FAILED;
	l->image->moment = l->previous->rewound.complete;
	l->image->past_zookeeper = l->previous->past_zookeeper;
	l->snapshot = "";
	status = try_rewind(l, path, &request);
	if (status == KMETA_FAILED)
		return status;
	if (status == KMETA_OK || request.renewal)
		return partial_lend_names(l->previous, l->image) ? KMETA_END
		                                                 : finding_memory(l->why);
	l->obstacle = *l->why;
	return begin_empty(l, &request);
}

enum kmeta_status loader_begin_run(struct loader *l, const struct logdir *dir, const char *path,
                                   int64_t offset)
{
	const bool is_later = l->point.kind == KMETA_POINT_OFFSET && l->point.value > offset;
	struct rewind_request request = { .first_offset = offset };
	enum kmeta_status status = begin_between_holes(l, path, offset);

	if (status != KMETA_END)
		return status;
	status = loader_next_snapshot(l, dir, is_later ? offset_after(l->point.value) : offset);
	l->obstacle.code = KMETA_SOUND;
	if (status == KMETA_END)
		image_discard(&l->image);
	if (status == KMETA_OK && l->image->moment.end_offset == offset) {
		l->image->past.notes_old_settings = false;
		return KMETA_OK;
	}
	if (status == KMETA_OK && l->options.flags & KMETA_LOAD_REWIND) {
		status = rewind_loaded(l, dir, path, &request);
		if (status == KMETA_OK)
			return KMETA_OK;
		if (status == KMETA_END && is_later && request.renewal > offset &&
		    request.renewal <= l->point.value)
			return loader_begin_run(l, dir, path, request.renewal);
		l->obstacle = *l->why;
	} else if (status == KMETA_OK) {
		request.renewal = l->image->moment.end_offset;
	}
	return status == KMETA_FAILED ? KMETA_FAILED : begin_empty(l, &request);
}

/* ---- the end of a rewound state ---- */

/* Lets a rewound state go on to the next valid snapshot. False: there is none. */
static bool await_next_snapshot(struct kmeta_image *image)
{
	const char *gone = image->rewound.snapshot;
	char *directory = strndup(gone, (size_t)(port_basename(gone) - gone)), *next = NULL;
	struct kmeta_finding ignored; /* the caller reports the deleted one */
	struct checkpoint_survey survey;
	struct logdir dir;

	if (!directory || logdir_open(&dir, directory, false, &ignored) != KMETA_OK)
		dir = (struct logdir){ 0 };
	FOR_EACH_IN (const struct logdir_file, file, &dir.checkpoints) {
		if (next || file->offset <= image->moment.end_offset ||
		    load_survey(&survey, file->path, NULL, &ignored) != KMETA_OK ||
		    !(next = strdup(file->path)))
			continue;
		string_replace(&image->rewound.snapshot, next);
		image->rewound.complete.end_offset = file->offset;
		image->rewound.complete.epoch = file->epoch;
		image->rewound.complete.timestamp = survey.time;
	}
	logdir_release(&dir);
	free(directory);
	return next;
}

enum kmeta_status loader_complete(struct kmeta_image *image, const char *dialect,
                                  struct kmeta_finding *why)
{
	const struct kmeta_moment moment = image->rewound.complete;
	const struct logdir_file snapshot = { .path = image->rewound.snapshot,
		                              .offset = moment.end_offset,
		                              .epoch = moment.epoch };
	struct steps steps = { 0 };
	struct loader l = { .steps = &steps,
		            .previous = image,
		            .completes = true,
		            .extras.chosen = image->chosen,
		            .why = why };
	enum kmeta_status status = steps_begin(&steps, dialect, why);

	if (status == KMETA_OK)
		status = loader_try_checkpoint(&l, &snapshot);
	if (status == KMETA_OK) {
		l.image->past.notes_old_settings = false;
		l.image->past.elections = image->past.elections;
		image_swap(image, l.image);
	}
	kmeta_image_free(l.image);
	return status == KMETA_OK || (l.is_stale && await_next_snapshot(image)) ? KMETA_OK
	                                                                        : KMETA_FAILED;
}
