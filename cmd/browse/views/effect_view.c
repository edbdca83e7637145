/* SPDX-License-Identifier: Apache-2.0 */
/* effect_view.c: a topic's settings in effect, and who may use it, at the end of the cursor's batch. */
#include <stdlib.h>

#include "access_lines.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "setting_lines.h"
#include "state.h"

struct effect_state {
	struct outline outline; /* of the access: "from" is the number of a line in "all" */
	struct content all;     /* of the access, with the folded lines */
	struct content made;    /* built by the task, shown when it is done */
	char *topic;            /* NULL: none was chosen */
	struct screen *screen;
	bool is_access;
};

static struct effect_state *effect_of(const struct screen *s)
{
	return s->states[s->kind == VIEW_HELP ? s->kind_before_help : s->kind];
}

/* ---- the task ---- */

static enum kmeta_status add_effect_lines(struct effect_state *e, const struct kmeta_image *image,
                                          struct job *job, struct kmeta_finding *why)
{
	if (partial_refuse(image, why) != KMETA_OK)
		return KMETA_FAILED;
	return e->is_access
	               ? access_lines_add(&e->made, image, e->topic, job, why)
	               : setting_lines_add(&e->made, image, e->topic, e->screen->model->flags, why);
}

static void effect_work(struct job *job, void *context)
{
	struct effect_state *e = context;
	struct screen *s = e->screen;
	struct task *task = &s->model->task;

	content_clear(&e->made);
	if (!state_have(s, job))
		return;
	if (image_topic_named(state_of(s)->image, bytes_of(e->topic)))
		task->failed = add_effect_lines(e, state_of(s)->image, job, &task->why) != KMETA_OK;
	else
		content_line(&e->made, 0, "", "the topic does not exist at this offset");
}

/* ---- folding ---- */

/* Gives the outline the lines that are not folded away. */
static void show_lines(struct effect_state *e)
{
	struct content shown = { 0 };
	bool is_open = false;

	for (size_t i = 0; i < e->all.count; i++) {
		const struct outline_line *line = &e->all.lines[i];
		struct outline_line *copy;

		if (!line->depth)
			is_open = line->foldable &&
			          key_set_has(&e->outline.toggled, content_key_of(&e->all, line));
		else if (!is_open)
			continue;
		copy = content_copy_line(&shown, &e->all, line);
		if (!copy) {
			model_complain(e->screen->model, "out of memory");
			break;
		}
		copy->open = is_open;
		copy->from = (int64_t)i;
	}
	outline_take(&e->outline, &shown);
}

/* Goes to a line of "all", or to the line into which it is folded. */
static void go_to_access_line(struct outline *o, size_t number)
{
	for (size_t i = 0; i < o->content.count && o->content.lines[i].from <= (int64_t)number; i++)
		o->cursor = i;
}

/* The notes above the principals have no key, and Enter does nothing there. */
static void go_to_first_principal(struct outline *o)
{
	for (size_t i = 0; i < o->content.count; i++)
		if (o->content.lines[i].key_size) {
			o->cursor = i;
			return;
		}
}

/* Folds or unfolds the principal of a line in "all". The cursor goes there. */
static void set_open(struct effect_state *e, size_t number, bool is_open)
{
	struct outline *o = &e->outline;
	size_t above = number;
	struct kmeta_bytes key;

	while (e->all.lines[above].depth)
		above--;
	key = content_key_of(&e->all, &e->all.lines[above]);
	if (key_set_has(&o->toggled, key) != is_open && !key_set_toggle(&o->toggled, key))
		model_complain(e->screen->model, "out of memory");
	show_lines(e);
	go_to_access_line(o, number);
}

static void toggle_principal(struct screen *s)
{
	struct effect_state *e = effect_of(s);
	const struct outline_line *line = outline_at(&e->outline);

	if (line && (line->foldable || line->depth))
		set_open(e, (size_t)line->from, !line->open);
}

/* Searches the folded lines too, and unfolds a match. */
static void access_search(struct screen *s, bool backwards)
{
	struct effect_state *e = effect_of(s);
	const struct outline_line *line = outline_at(&e->outline);
	const size_t from = line ? (size_t)line->from : 0;
	struct outline all = { .content = e->all, .cursor = from };
	const bool found = outline_search(&all, s->model->search.pattern, backwards);

	if (found && e->all.lines[all.cursor].depth)
		set_open(e, all.cursor, true);
	else if (found)
		go_to_access_line(&e->outline, all.cursor);
	e->outline.to_match = found;
	search_say(s->model, s->model->search.pattern, found,
	           backwards ? all.cursor >= from : all.cursor <= from);
}

/* ---- the views ---- */

static void effect_done(void *context)
{
	struct effect_state *e = context;
	const struct task *task = &e->screen->model->task;
	const bool is_first = !e->all.count;

	if (task->failed)
		content_line(&e->made, 0, "", "unknown: %s", task->why.message);
	/* The configs have no folds, and no second copy may keep their secrets. */
	if (!e->is_access) {
		outline_take(&e->outline, &e->made);
		return;
	}
	content_release(&e->all);
	e->all = e->made;
	e->made = (struct content){ 0 };
	show_lines(e);
	if (is_first)
		go_to_first_principal(&e->outline);
}

static void effect_follow(struct screen *s)
{
	if (effect_of(s)->topic && state_want(s))
		task_begin(s->model, "loading the state", effect_work, effect_done, effect_of(s));
}

static void effect_open(struct screen *s)
{
	struct effect_state *e = effect_of(s);

	e->screen = s;
	e->is_access = e->outline.has_names = s->kind == VIEW_ACCESS;
	e->outline.unfurls = true;
	if (s->wish.path) {
		string_replace(&e->topic, s->wish.path);
		s->wish.path = NULL;
		content_clear(&e->outline.content);
		content_clear(&e->all);
		key_set_release(&e->outline.toggled);
		e->outline.cursor = e->outline.top = 0;
	}
	effect_follow(s);
}

static void effect_name(const struct screen *s, struct kmeta_buffer *out)
{
	buffer_format(out, "%s: %s", screen_view(s)->title,
	              effect_of(s)->topic ? effect_of(s)->topic : "no topic");
}

static void effect_keep(struct screen *s, struct wish *wish)
{
	wish->path = effect_of(s)->topic ? strdup(effect_of(s)->topic) : NULL;
}

static void release_effect(struct effect_state *e)
{
	free(e->topic);
	content_release(&e->all);
	content_release(&e->made);
}

static void close_settings_view(struct screen *s)
{
	release_effect(s->states[VIEW_SETTINGS]);
}

static void close_access_view(struct screen *s)
{
	release_effect(s->states[VIEW_ACCESS]);
}

/* The configs have all but the first. */
static const struct binding effect_keys[] = {
	{ '\n', "Enter", "show or hide the ACLs that decide", toggle_principal, 0, "open" },
	{ 'J', "J K", "step to the next or previous batch", log_step, FORWARD, "next-record" },
	{ 'K', NULL, NULL, log_step, BACKWARD, "previous-record" },
};

#define EFFECT_VIEW                                                                        \
	STATE_WITH_OUTLINE(struct effect_state), .log_share = 20, .needs_rows = true,      \
		.open = effect_open, .follow = effect_follow, .draw = screen_draw_outline, \
		.keep = effect_keep, .name = effect_name, .is_of_one_entity = true,        \
		.shows_batch_end = true

const struct view settings_view = {
	EFFECT_VIEW,
	.title = "configs in effect",
	.hint = "J K next, previous batch  / search  Esc back",
	.bindings = { effect_keys + 1, COUNT(effect_keys) - 1 },
	.close = close_settings_view,
};

const struct view access_view = {
	EFFECT_VIEW,
	.title = "access",
	.hint = "Enter ACLs  J K next, previous batch  / search  Esc back",
	.bindings = { effect_keys, COUNT(effect_keys) },
	.search = access_search,
	.close = close_access_view,
};
