/* SPDX-License-Identifier: Apache-2.0 */
/* state_view.c: the state after the record under the log's cursor, as a tree. */
#include <stdlib.h>
#include <string.h>

#include "cluster/changes/difference.h"
#include "cluster/state/settings.h"
#include "core/base/buffer.h"
#include "state.h"
#include "way.h"

/* The row of the view for the target of a jump. */
enum { AIM_ROW = 2 };

/* ---- the task ---- */

static bool see_change_of_record(void *context, const struct kmeta_event *event)
{
	struct screen *s = context;
	struct kmeta_buffer path = { 0 };

	kmeta_entity_path(&path, kmeta_change_entity(&event->change), s->model->flags);
	if (!path.failed && !key_set_has(&state_of(s)->changed, kmeta_buffer_bytes(&path)))
		path.failed = !key_set_toggle(&state_of(s)->changed, kmeta_buffer_bytes(&path));
	if (!state_of(s)->changes.size)
		state_of(s)->first_value_at = change_value_at(&event->change, path.size);
	kmeta_change_text(&state_of(s)->changes, NULL, &event->change, NULL, s->model->flags);
	kmeta_buffer_add(&state_of(s)->changes, "\n", 1);
	kmeta_buffer_release(&path);
	return true;
}

static enum kmeta_status find_state(struct screen *s)
{
	struct state_state *view = state_of(s);
	struct model *m = s->model;
	const struct kmeta_reach_options options = { .seen = see_change_of_record,
		                                     .watched = view->watched,
		                                     .progress = screen_progress,
		                                     .context = s };

	key_set_release(&view->changed);
	view->changes.size = 0;
	view->is_shown = false;
	view->number++;
	if (moment_load(m, m->task.pages, view->wanted, &view->image, options, &m->task.why) !=
	    KMETA_OK)
		return KMETA_FAILED;
	return moment_suppose(m, &view->image, &m->task.why);
}

bool state_have(struct screen *s, struct job *job)
{
	struct state_state *view = state_of(s);
	const unsigned flags = s->model->flags;

	if (view->is_shown && view->shown_flags == flags && view->image)
		return true;
	s->model->task.failed = find_state(s) != KMETA_OK;
	if (s->model->task.failed || job_should_stop(job))
		return false;
	view->is_shown = true;
	view->shown_flags = flags;
	return true;
}

struct kmeta_image **state_lend(struct screen *s)
{
	struct state_state *view = state_of(s);

	view->number++;
	view->is_shown = false;
	return &view->image;
}

static void state_work(struct job *job, void *context)
{
	struct screen *s = context;

	if (state_have(s, job))
		state_tree_build(state_of(s), s->model, NULL, job);
}

/* Goes to the target of a jump. Returns false if there is none. */
static bool take_aim(struct screen *s)
{
	struct state_state *state = state_of(s);
	struct outline *o = &state->outline;
	const char *aim = state->aim;
	const struct kmeta_bytes key = { (const uint8_t *)aim, aim ? strlen(aim) : 0 };
	bool found;

	if (!aim)
		return false;
	found = outline_go(o, key);
	if (found && state->aim_above)
		o->top = o->cursor > AIM_ROW ? o->cursor - AIM_ROW : 0;
	else if (!strcmp(aim, "features/kraft.version"))
		model_say(
			s->model,
			"a control record sets kraft.version: filter the log by type=KRAFT_VERSION");
	else if (!strncmp(aim, "voters/", strlen("voters/")) && state->image &&
	         !state->image->counts[KMETA_VOTER] && image_voters(state->image).size)
		model_say(
			s->model,
			"only elections list static voters: filter the log by type=LEADER_CHANGE");
	else if (state->aim_above && key_set_has(&state->changed, key))
		model_say(s->model, "this record removed %s: press K for the previous state", aim);
	else if (state->aim_above && cursor_is_last(s->model))
		model_say(s->model, "%s does not exist at this offset", aim);
	else if (state->aim_above)
		model_say(s->model,
		          "at offset %lld, %s does not exist; type :100%% to go to the end",
		          (long long)s->model->cursor.offset, aim);
	string_replace(&state->aim, NULL);
	state->aim_above = false;
	return found;
}

static void state_done(void *context)
{
	struct screen *s = context;
	bool first, aimed;

	if (s->model->task.failed) {
		content_clear(&state_of(s)->made);
		content_line(&state_of(s)->made, 0, "", "state unknown at this offset: %s",
		             s->model->task.why.message);
		content_style(&state_of(s)->made, STYLE_BOLD | (unsigned)RED);
	}
	first = !state_of(s)->outline.content.count;
	outline_take(&state_of(s)->outline, &state_of(s)->made);
	/* Wrap the reason, since its end says where the state is known. */
	if (s->model->task.failed)
		state_of(s)->outline.unfurled = 1;
	aimed = take_aim(s);
	/* Begin with the changes of the record: users look for them first. */
	if (first && !aimed && state_of(s)->outline.content.count > 1)
		state_of(s)->outline.cursor = 1;
	state_steps_stay(state_of(s));
}

static void state_refresh(struct screen *s)
{
	task_begin(s->model, "loading the state", state_work, state_done, s);
}

bool state_want(struct screen *s)
{
	struct state_state *state = state_of(s);
	const struct moment moment = screen_moment(s);
	const int64_t end = screen_end_offset(s);

	if (!moment_exists(s->model) || moment.point.value < 0)
		return false;
	task_stop(s->model);
	state->is_shown &= moment_is_same(state->wanted, moment);
	state->wanted = moment;
	/* The tree may take this state over on the batch's last record, and then lists its changes. */
	state->watched = end == s->model->cursor.end_offset ? moment_watched(s->model) : end - 1;
	return true;
}

static void state_follow(struct screen *s)
{
	if (state_want(s))
		state_refresh(s);
}

/* ---- keys ---- */

static void state_move(struct screen *s, enum motion motion, int64_t count)
{
	state_of(s)->steps.left |= motion != TO_LEFT && motion != TO_RIGHT;
	outline_move(&state_of(s)->outline, motion, count);
}

/* The key of a field is the path of its entity, a newline, and its name. */
static bool open_above(struct outline *o, const char *path)
{
	for (size_t i = 1; *path && path[i]; i++) {
		const struct kmeta_bytes key = { (const uint8_t *)path, i };

		if ((path[i] == '/' || path[i] == '\n') && !key_set_has(&o->toggled, key) &&
		    !key_set_toggle(&o->toggled, key))
			return false;
	}
	return true;
}

/*
 * Goes to the line with a key, or a number if it has none. Unfolds the branches above the line
 * first.
 */
static void state_go(struct screen *s, const char *key, size_t number)
{
	if (!open_above(&state_of(s)->outline, key))
		return;
	state_of(s)->steps.left = true;
	if (!*key)
		state_of(s)->outline.cursor = number;
	string_replace(&state_of(s)->aim, *key ? strdup(key) : NULL);
	state_refresh(s);
}

/* Goes to the entity that a jump leads to. */
static void state_open(struct screen *s)
{
	struct outline *o = &state_of(s)->outline;
	char *path = s->wish.path;
	const struct kmeta_bytes key = { (const uint8_t *)path, path ? strlen(path) : 0 };

	if (path && open_above(o, path)) {
		if (s->wish.unfolded && !key_set_has(&o->toggled, key) &&
		    !key_set_toggle(&o->toggled, key))
			model_complain(s->model, "out of memory");
		state_of(s)->steps.left = true;
		string_replace(&state_of(s)->aim, path);
		state_of(s)->aim_above = true;
		s->wish.path = NULL;
	}
	state_follow(s);
}

/* Finds the entity in the state by its path. No task may change the state meanwhile. */
static bool state_choose(struct screen *s, struct choice *choice)
{
	char *path = state_path(s);
	bool found = false;

	if (path && !job_is_running(&s->model->task.job) && state_of(s)->image)
		found = choice_find(choice, state_of(s)->image, path, s->model->flags);
	free(path);
	return found;
}

static void state_keep(struct screen *s, struct wish *wish)
{
	wish->path = state_path(s);
}

/* True if a line of changes has this path, after the sign. */
static bool leads_to(struct kmeta_bytes change, const char *path)
{
	const size_t size = strlen(path);

	return change.size >= size + 2 && !memcmp(change.data + 2, path, size) &&
	       (change.size == size + 2 || change.data[size + 2] == ' ');
}

/* A value that is cut becomes whole: in its line, since the entity may be gone, and below the entity. */
static void go_to_changed(struct screen *s, const struct outline_line *line)
{
	struct outline *o = &state_of(s)->outline;
	const struct kmeta_bytes change = content_text_of(&o->content, line);
	const struct key_set *changed = &state_of(s)->changed;
	size_t i = 0;

	while (i < changed->count && !leads_to(change, changed->keys[i]))
		i++;
	if (i == changed->count)
		return;
	if (outline_uncut(o) && !key_set_has(&o->toggled, bytes_of(changed->keys[i])) &&
	    !key_set_toggle(&o->toggled, bytes_of(changed->keys[i])))
		model_complain(s->model, "out of memory");
	state_go(s, changed->keys[i], 0);
}

/* Goes from a problem to its entity. */
static void go_to_entity(struct screen *s, struct kmeta_bytes key)
{
	char *copy = strndup((const char *)key.data, key.size);
	const char *path = copy ? state_problem_path(copy) : NULL;

	if (path && *path)
		state_go(s, path, 0);
	free(copy);
}

static void state_toggle(struct screen *s)
{
	struct outline *o = &state_of(s)->outline;
	const struct outline_line *line = outline_at(o);

	if (!line)
		return;
	/* Stop the task, which may be using the set of unfolded lines and the list of changes. */
	task_stop(s->model);
	if (!line->foldable) {
		if (line->key_size)
			go_to_entity(s, content_key_of(&o->content, line));
		else
			go_to_changed(s, line);
		return;
	}
	if (key_set_toggle(&o->toggled, content_key_of(&o->content, line)))
		state_refresh(s);
}

/* ---- searching ---- */

static void search_state_work(struct job *job, void *context)
{
	struct screen *s = context;

	if (state_have(s, job))
		state_tree_build(state_of(s), s->model, &state_of(s)->search, job);
}

static void search_state_done(void *context)
{
	struct screen *s = context;
	struct tree_search *search = &state_of(s)->search;

	if (s->model->task.failed) {
		model_complain(s->model, "state unknown at this offset: %s",
		               s->model->task.why.message);
		return;
	}
	kmeta_buffer_add(&search->found, "", 1);
	if (search->was_found && !search->found.failed) {
		state_go(s, search->found.at, search->found_number);
		state_of(s)->outline.to_match = true;
	}
	search_say(s->model, search->pattern, search->was_found, search->wrapped);
}

static void tree_search_release(struct tree_search *search)
{
	pattern_free(search->pattern);
	free(search->from);
	kmeta_buffer_release(&search->found);
	*search = (struct tree_search){ 0 };
}

/* Searches the image and not the lines, since folded branches have no lines. */
static void state_search(struct screen *s, bool backwards)
{
	const struct outline *o = &state_of(s)->outline;
	const struct kmeta_bytes key = outline_key(o);
	struct tree_search *search = &state_of(s)->search;
	char why[64];

	task_stop(s->model);
	tree_search_release(search);
	search->backwards = backwards;
	search->pattern = pattern_new(pattern_text(s->model->search.pattern), why, sizeof(why));
	search->from_number = o->cursor;
	if (key.size)
		search->from = strndup((const char *)key.data, key.size);
	if (!search->pattern || (key.size && !search->from))
		model_complain(s->model, "out of memory");
	else
		task_begin(s->model, "searching", search_state_work, search_state_done, s);
}

static const struct binding state_keys[] = {
	{ '\n', "Enter", "fold or unfold, or jump to the affected entity", state_toggle, 0,
	  "open" },
	{ 'J', "J K", "show the state at the next/previous record", log_step, FORWARD,
	  "next-record" },
	{ 'K', NULL, NULL, log_step, BACKWARD, "previous-record" },
	WAY_KEYS,
};

/* ---- the view ---- */

static void state_forget(struct screen *s)
{
	struct state_state *state = state_of(s);

	kmeta_image_free(state->image);
	kmeta_image_free(state->recalled);
	state->image = state->recalled = NULL;
	state->is_shown = false;
	free(state->steps.target);
	state->steps = (struct steps){ 0 };
}

static void state_close(struct screen *s)
{
	struct state_state *state = state_of(s);

	state_forget(s);
	tree_search_release(&state->search);
	content_release(&state->made);
	key_set_release(&state->changed);
	kmeta_buffer_release(&state->changes);
	free(state->aim);
}

static void state_draw(struct screen *s, struct area area)
{
	state_of(s)->outline.unfurls = s->grid.width < CRAMPED;
	if (moment_exists(s->model) || !log_draw_nothing(s, area))
		screen_draw_outline(s, area);
}

const struct view state_view = {
	.title = "state",
	.hint = "Enter open  [ ] changes  o history  J K record  / search  q close",
	STATE_WITH_OUTLINE(struct state_state),
	.bindings = { state_keys, sizeof(state_keys) / sizeof(state_keys[0]) },
	.is_beside = true,
	.open = state_open,
	.follow = state_follow,
	.choose = state_choose,
	.keep = state_keep,
	.draw = state_draw,
	.move = state_move,
	.search = state_search,
	.step = state_step,
	.forget = state_forget,
	.close = state_close,
};
