/* SPDX-License-Identifier: Apache-2.0 */
/* load.c: loads the state at a point: a checkpoint, and the records after it. */
#include <errno.h>
#include <stdlib.h>

#include "cluster/state/loader.h"
#include "core/base/buffer.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/log/spool.h"
#include "core/select/window.h"

static enum kmeta_status begin_loader(struct loader *l, const struct kmeta_load_options *options)
{
	const enum kmeta_status status = OPTIONS_TAKE(l->options, options, l->why);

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
	enum kmeta_status status = begin_loader(&l, options);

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

enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                               struct kmeta_point point, const struct kmeta_load_options *options,
                               struct kmeta_finding *why)
{
	struct steps steps = { 0 };
	struct loader l = { .point = point, .steps = &steps, .image = image, .why = why };
	const enum kmeta_status status = begin_loader(&l, options);

	return status == KMETA_OK ? loader_replay_path(&l, path) : status;
}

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

static enum kmeta_status report_lost_end(struct loader *l, const char *path,
                                         struct kmeta_point point)
{
	struct window window = WINDOW_WHOLE;

	window.until = point;
	window.is_about_state = true;
	if (!window_lacks_end(&window, path, l->why) || (l->options.report && loader_report(l)))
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
		status = loader_read_splice(&l, path);
	else if (strcmp(path, "-") != 0 && !l.options.regular && path_is_directory(path))
		status = loader_read_directory(&l, path);
	else
		status = loader_read_file(&l, path);
	if (status == KMETA_OK && l.options.flags & KMETA_LOAD_REPORT_MISSING && !extras.splice)
		status = report_lost_end(&l, path, point);
	if (status != KMETA_OK) {
		kmeta_image_free(l.image);
		return KMETA_FAILED;
	}
	/* Whoever replays more does not stop at later checkpoints, as a node would. */
	l.image->past.notes_old_settings = false;
	*image = l.image;
	return KMETA_OK;
}

enum kmeta_status load_after_hole(struct kmeta_image **image, const char *path,
                                  struct log_hole hole, struct kmeta_load_options options,
                                  const struct changes_filter *chosen, struct kmeta_finding *why)
{
	const struct load_extras extras = { .chosen = chosen, .hole = &hole };

	options.report = NULL;
	options.flags &= KMETA_LOAD_REWIND;
	if (load_image(image, path, point_at_offset(hole.first), &options, extras, why) != KMETA_OK)
		return why->code == KMETA_OUT_OF_MEMORY || why->code == KMETA_STOPPED ? KMETA_FAILED
		                                                                      : KMETA_END;
	if ((*image)->rewound.snapshot)
		(*image)->moment.timestamp = (*image)->past.base.timestamp =
			(*image)->rewound.first_time;
	return KMETA_OK;
}
