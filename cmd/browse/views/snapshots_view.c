/* SPDX-License-Identifier: Apache-2.0 */
/* snapshots_view.c: the snapshots of a directory, each of which leads to its place in the log. */
#include <stdlib.h>

#include "base/buffer.h"
#include "log/logdir.h"
#include "state/load.h"
#include "way.h"

struct snapshots_state {
	struct outline outline;
	struct content made; /* built by the task; "from" is the end offset, "size" 1 if valid */
	char *aim;           /* the path to go to afterwards, or NULL */
};

static struct snapshots_state *snapshots_of(const struct screen *s)
{
	return s->states[VIEW_SNAPSHOTS];
}

static void add_snapshot_line(struct screen *s, const struct logdir_file *file)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = s->model->dialect,
		                                    .progress = screen_progress,
		                                    .context = s };
	struct content *made = &snapshots_of(s)->made;
	struct checkpoint_survey survey;
	struct kmeta_finding why;
	const bool is_valid = load_survey(&survey, file->path, &options, &why) == KMETA_OK;
	struct outline_line *line = content_begin(made, 0, bytes_of(file->path));

	if (!line)
		return;
	line->from = file->offset;
	line->size = is_valid;
	line->style = is_valid ? 0 : RED;
	kmeta_buffer_format(&made->bytes, "@%-10lld epoch %-4d ", (long long)file->offset,
	                    file->epoch);
	if (is_valid) {
		kmeta_print_time(&made->bytes, survey.time, s->model->flags);
		kmeta_buffer_format(&made->bytes, "  %lld records, valid",
		                    (long long)survey.records);
	} else {
		kmeta_buffer_format(&made->bytes, "%s", why.message);
	}
	content_end(made);
}

static void snapshots_work(struct job *job, void *context)
{
	struct screen *s = context;
	struct logdir dir = { 0 };

	content_clear(&snapshots_of(s)->made);
	s->model->task.failed = logdir_open_for_checkpoints(&dir, s->model->address,
	                                                    &s->model->task.why) != KMETA_OK;
	for (size_t i = 0; i < dir.checkpoints.count && !job_should_stop(job); i++)
		add_snapshot_line(s, &dir.checkpoints.at[i]);
	logdir_release(&dir);
}

static void snapshots_done(void *context)
{
	struct screen *s = context;

	if (s->model->task.failed)
		model_complain(s->model, "%s", s->model->task.why.message);
	else if (!snapshots_of(s)->made.count)
		model_say(s->model, "there is no snapshot yet");
	outline_take(&snapshots_of(s)->outline, &snapshots_of(s)->made);
	if (snapshots_of(s)->aim)
		outline_go(&snapshots_of(s)->outline, bytes_of(snapshots_of(s)->aim));
}

static void snapshots_open(struct screen *s)
{
	free(snapshots_of(s)->aim);
	snapshots_of(s)->aim = s->wish.path;
	s->wish.path = NULL;
	task_begin(s->model, "reading the snapshots", snapshots_work, snapshots_done, s);
}

/* Returns the snapshot under the cursor, or NULL after a message. */
static const struct outline_line *valid_snapshot(struct screen *s)
{
	const struct outline_line *line = outline_at(&snapshots_of(s)->outline);

	if (line && line->size)
		return line;
	model_say(s->model, line ? "this snapshot cannot be loaded" : "there is no snapshot");
	return NULL;
}

static void go_to_snapshot(struct screen *s)
{
	const struct outline_line *line = valid_snapshot(s);

	if (!line)
		return;
	way_open(s, VIEW_STATE);
	cursor_go_snapshot(s->model, line->from);
}

static void compare_with_earlier(struct screen *s)
{
	const struct outline_line *line = valid_snapshot(s);

	if (!line)
		return;
	for (size_t i = snapshots_of(s)->outline.cursor; i-- > 0;) {
		const struct outline_line *earlier = &snapshots_of(s)->outline.content.lines[i];

		if (!earlier->size)
			continue;
		way_open(s, VIEW_DIFF);
		s->wish.from = earlier->from;
		s->wish.to = line->from;
		return;
	}
	model_say(s->model, "there is no valid snapshot before this one");
}

static struct outline *snapshots_outline(struct screen *s)
{
	return &snapshots_of(s)->outline;
}

static void snapshots_draw(struct screen *s, struct area area)
{
	outline_draw(snapshots_outline(s), &s->grid, area, s->focus == FOCUS_VIEW,
	             s->model->search.pattern);
}

static void snapshots_close(struct screen *s)
{
	outline_release(snapshots_outline(s));
	content_release(&snapshots_of(s)->made);
	free(snapshots_of(s)->aim);
}

static const struct binding snapshots_keys[] = {
	{ '\n', "Enter", "the state at this snapshot", go_to_snapshot, "open" },
	{ 'd', "d", "what changed since the snapshot before it", compare_with_earlier, "diff" },
};

const struct view snapshots_view = {
	.title = "snapshots",
	.hint = "Enter its state  d changes since the one before  Esc back",
	.state_size = sizeof(struct snapshots_state),
	.bindings = { snapshots_keys, sizeof(snapshots_keys) / sizeof(snapshots_keys[0]) },
	.open = snapshots_open,
	.draw = snapshots_draw,
	.outline = snapshots_outline,
	.close = snapshots_close,
};
