/* SPDX-License-Identifier: Apache-2.0 */
/* snapshots_view.c: the snapshots of a directory, each of which leads to its place in the log. */
#include <stdlib.h>
#include <sys/param.h>

#include "cluster/changes/diff.h"
#include "cluster/state/load.h"
#include "core/base/buffer.h"
#include "core/base/table.h"
#include "core/log/logdir.h"
#include "core/print/forms.h"
#include "way.h"

struct snapshots_state {
	struct outline outline;
	struct content made; /* built by the task; "from" is the end offset, "size" 1 if valid */
	struct kmeta_buffer marks; /* the first character of each line */
	uint64_t listed;           /* identifies the snapshots that were listed */
	bool is_renewed;           /* the user did not ask for the task */
	bool has_marked;
	int64_t marked; /* the end offset of the one that the user has marked */
	char *aim;      /* the path to go to afterwards, or NULL */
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
	const enum kmeta_status status = load_survey(&survey, file->path, &options, &why);
	const bool is_valid = status == KMETA_OK;
	struct outline_line *line =
		status == KMETA_END ? NULL : content_begin(made, 0, bytes_of(file->path));

	if (!line)
		return;
	line->from = file->offset;
	line->size = is_valid;
	line->style = is_valid ? 0 : RED;
	kmeta_buffer_format(&made->bytes, "  @%-10lld epoch %-3d ", (long long)file->offset,
	                    file->epoch);
	if (is_valid) {
		kmeta_print_time(&made->bytes, survey.time, s->model->flags);
		kmeta_buffer_format(&made->bytes, "  %s, valid",
		                    form_count(survey.records, "record").at);
	} else {
		kmeta_buffer_format(&made->bytes, "%s", why.message);
	}
	content_end(made);
}

/* A snapshot is never changed, so its offset stands for it. */
static uint64_t hash_of_snapshots(const struct logdir *dir)
{
	uint64_t hash = 0;

	FOR_EACH_IN (const struct logdir_file, file, &dir->checkpoints)
		hash = table_hash(hash, &file->offset, sizeof(file->offset));
	return hash;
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
	if (!job_should_stop(job))
		snapshots_of(s)->listed = hash_of_snapshots(&dir);
	logdir_release(&dir);
}

static bool stop_at_first_change(void *differs, const struct kmeta_change *change)
{
	*(bool *)differs = kmeta_change_shows(change, NULL);
	return !*(bool *)differs;
}

/* Returns the mark of a valid snapshot, whose state then replaces the earlier one. */
static char mark_of_snapshot(struct screen *s, int64_t offset, struct kmeta_image **earlier)
{
	const struct kmeta_reach_options options = { .progress = screen_progress, .context = s };
	struct kmeta_image *image = NULL;
	struct kmeta_finding ignored; /* opening the diff reports it */
	bool differs = false;
	enum kmeta_status status = moment_load(s->model, NULL, moment_of_snapshot(s->model, offset),
	                                       &image, options, &ignored);

	if (status != KMETA_OK)
		return '?';
	if (*earlier)
		status = diff_states(*earlier, image, stop_at_first_change, &differs, &ignored);
	kmeta_image_free(*earlier);
	*earlier = image;
	return status != KMETA_OK ? '?' : differs ? '*' : ' ';
}

/* Loading takes much longer than checking, so the list is already shown meanwhile. */
static void find_snapshot_marks(struct job *job, void *context)
{
	struct screen *s = context;
	const struct content *list = &snapshots_of(s)->outline.content;
	struct kmeta_image *earlier = NULL;

	snapshots_of(s)->marks.size = 0;
	for (size_t i = 0; i < list->count && !job_should_stop(job); i++)
		buffer_char(&snapshots_of(s)->marks,
		            list->lines[i].size ? mark_of_snapshot(s, list->lines[i].from, &earlier)
		                                : ' ');
	kmeta_image_free(earlier);
}

static void show_snapshot_marks(void *context)
{
	struct snapshots_state *state = snapshots_of(context);
	struct content *list = &state->outline.content;

	for (size_t i = 0; i < state->marks.size && !list->bytes.failed; i++)
		list->bytes.at[list->lines[i].text] = state->marks.at[i];
}

static void snapshots_done(void *context)
{
	struct screen *s = context;
	const bool goes_to_newest =
		!snapshots_of(s)->outline.content.count || snapshots_of(s)->is_renewed;

	if (s->model->task.failed)
		model_complain(s->model, "%s", s->model->task.why.message);
	else if (!snapshots_of(s)->made.count)
		model_say(s->model, "no snapshots yet");
	outline_take(&snapshots_of(s)->outline, &snapshots_of(s)->made);
	if (snapshots_of(s)->aim)
		outline_go(&snapshots_of(s)->outline, bytes_of(snapshots_of(s)->aim));
	else if (goes_to_newest)
		outline_move(&snapshots_of(s)->outline, TO_END, 1);
	if (snapshots_of(s)->outline.content.count > 1)
		task_begin(s->model, "comparing the snapshots", find_snapshot_marks,
		           show_snapshot_marks, s);
}

static void read_snapshots(struct screen *s, char *aim, bool is_renewed)
{
	string_replace(&snapshots_of(s)->aim, aim);
	snapshots_of(s)->is_renewed = is_renewed;
	task_begin(s->model, "reading the snapshots", snapshots_work, snapshots_done, s);
}

static void snapshots_open(struct screen *s)
{
	read_snapshots(s, s->wish.path, false);
	s->wish.path = NULL;
}

static void snapshots_renew(struct screen *s)
{
	read_snapshots(s, NULL, true);
}

static bool snapshots_are_old(const struct screen *s)
{
	struct kmeta_finding ignored; /* the list has said so */
	struct logdir dir = { 0 };
	const bool are_old =
		logdir_open_for_checkpoints(&dir, s->model->address, &ignored) == KMETA_OK &&
		hash_of_snapshots(&dir) != snapshots_of(s)->listed;

	logdir_release(&dir);
	return are_old;
}

/* Returns the snapshot under the cursor, or NULL after a message. */
static const struct outline_line *valid_snapshot(struct screen *s)
{
	const struct outline_line *line = outline_at(&snapshots_of(s)->outline);

	if (line && line->size)
		return line;
	model_say(s->model, line ? "this snapshot cannot be loaded" : "no snapshots found");
	return NULL;
}

static void go_to_snapshot(struct screen *s)
{
	const struct outline_line *line = valid_snapshot(s);

	if (!line)
		return;
	way_open(s, VIEW_STATE);
	cursor_go_point(s->model, moment_of_offset(line->from).point);
}

static bool is_marked_snapshot(const struct snapshots_state *state, const struct outline_line *line)
{
	return state->has_marked && line->size && line->from == state->marked;
}

static void mark_snapshot(struct screen *s)
{
	struct snapshots_state *state = snapshots_of(s);
	const struct outline_line *line = valid_snapshot(s);

	if (!line)
		return;
	state->has_marked = !is_marked_snapshot(state, line);
	state->marked = line->from;
	model_say(s->model, state->has_marked
	                            ? "marked: press d on another snapshot to compare the two"
	                            : "mark removed");
}

/* Returns the marked snapshot, or else the valid one before the selected. NULL: there is neither. */
static const struct outline_line *other_snapshot(const struct snapshots_state *state,
                                                 const struct outline_line *selected)
{
	const struct content *list = &state->outline.content;
	const struct outline_line *earlier = NULL;

	for (const struct outline_line *line = list->lines; line < list->lines + list->count;
	     line++) {
		if (line != selected && is_marked_snapshot(state, line))
			return line;
		if (line < selected && line->size)
			earlier = line;
	}
	return earlier;
}

static void compare_listed_snapshots(struct screen *s)
{
	const struct outline_line *line = valid_snapshot(s);
	const struct outline_line *other = line ? other_snapshot(snapshots_of(s), line) : NULL;

	if (line && !other)
		model_say(s->model, "no earlier valid snapshot to compare with");
	if (!other)
		return;
	way_open(s, VIEW_DIFF);
	s->wish.from = MIN(other->from, line->from);
	s->wish.to = MAX(other->from, line->from);
}

static void snapshots_draw(struct screen *s, struct area area)
{
	struct content *list = &snapshots_of(s)->outline.content;

	for (size_t i = 0; i < list->count && !list->bytes.failed; i++)
		list->bytes.at[list->lines[i].text + 1] =
			is_marked_snapshot(snapshots_of(s), &list->lines[i]) ? '>' : ' ';
	screen_draw_outline(s, area);
}

static void snapshots_close(struct screen *s)
{
	content_release(&snapshots_of(s)->made);
	kmeta_buffer_release(&snapshots_of(s)->marks);
	free(snapshots_of(s)->aim);
}

static const struct binding snapshots_keys[] = {
	{ '\n', "Enter", "show the snapshot's state", go_to_snapshot, 0, "open" },
	{ 'm', "m", "mark or unmark the snapshot", mark_snapshot, 0, "mark" },
	{ 'd', "d", "compare with the marked snapshot, or else the previous one",
	  compare_listed_snapshots, 0, "diff" },
};

const struct view snapshots_view = {
	.title = "snapshots",
	.hint = "Enter state  m mark  d diff with mark or previous (* differs)  Esc back",
	STATE_WITH_OUTLINE(struct snapshots_state),
	.bindings = { snapshots_keys, sizeof(snapshots_keys) / sizeof(snapshots_keys[0]) },
	.open = snapshots_open,
	.is_old = snapshots_are_old,
	.renew = snapshots_renew,
	.draw = snapshots_draw,
	.close = snapshots_close,
};
