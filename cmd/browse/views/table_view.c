/* SPDX-License-Identifier: Apache-2.0 */
/* table_view.c: the state as tables, with keys to sort and filter their rows. */
#include "table_view.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/denied.h"
#include "core/base/finding.h"
#include "way.h"

/* ---- columns ---- */

/* Keeps the order, since a task may be sorting. */
static void look_reset(struct table_look *look, const struct table_kind *about)
{
	look->count = look->chosen = look->first = 0;
	for (size_t i = 0; i < about->count && i < TABLE_COLUMNS; i++)
		if (!(about->columns[i].flags & COLUMN_HIDDEN))
			look->columns[look->count++] = i;
}

/* ---- the tasks, which use only data of the view ---- */

/* The steps of a task; each includes the later ones. */
enum { MAKE_TABLE, CHOOSE_ROWS, SORT_ROWS };

static bool make_table(struct screen *s, struct job *job)
{
	struct table_state *v = table_of(s);
	const unsigned long before = state_of(s)->number;

	/* Another state makes the table invalid. */
	if (v->table.list && v->number != before)
		table_close(&v->table);
	if (!state_have(s, job))
		return false;
	if (v->table.list && v->number == state_of(s)->number && v->table.kind == v->kind &&
	    v->table.flags == (s->model->flags & ~(unsigned)KMETA_SHOW_COLOR))
		return true;
	table_close(&v->table);
	v->number = state_of(s)->number;
	return table_open(&v->table, state_of(s)->image, v->kind, s->model->flags, job);
}

/* Without a path or a key, keeps the row of the cursor. */
static void go_to_entity_row(struct table_state *v)
{
	struct kmeta_buffer path = { 0 };
	struct table_row row;
	size_t found;

	for (size_t i = 0; v->path && i < v->table.count; i++) {
		path.size = 0;
		if (!table_row(&v->table, i, &row))
			break;
		kmeta_entity_path(&path, row.entity, v->table.flags);
		if (path.size != strlen(v->path) || memcmp(path.at, v->path, path.size) != 0)
			continue;
		v->cursor = i;
		break;
	}
	if (!v->path && table_row_of(&v->table, kmeta_buffer_bytes(&v->key), &found))
		v->cursor = found;
	kmeta_buffer_release(&path);
}

static void run_table(struct screen *s, struct job *job, int from)
{
	struct table_state *v = table_of(s);
	const struct table_look *look = look_of(v);
	bool made = from > MAKE_TABLE || make_table(s, job);

	if (made && from <= CHOOSE_ROWS)
		made = table_choose(&v->table, &v->terms, job);
	if (made && look->sorted)
		made = table_sort(&v->table, look->by, look->down, job);
	else if (made)
		made = table_sort_as_usual(&v->table, job);
	/* After sorting, begin at the first row. */
	if (made && from == SORT_ROWS)
		v->cursor = 0;
	else if (made)
		go_to_entity_row(v);
	if (!made && !s->model->task.failed && !job_should_stop(job)) {
		s->model->task.failed = true;
		finding_memory(&s->model->task.why);
	}
}

static void make_table_work(struct job *job, void *context)
{
	run_table(context, job, MAKE_TABLE);
}

static void choose_rows_work(struct job *job, void *context)
{
	run_table(context, job, CHOOSE_ROWS);
}

static void sort_rows_work(struct job *job, void *context)
{
	run_table(context, job, SORT_ROWS);
}

static void say_hint(struct screen *s)
{
	const struct table_state *v = table_of(s);
	struct kmeta_buffer hint = { 0 };

	table_terms_hint(&v->terms, &v->table, &hint);
	if (hint.size)
		model_say(s->model, "%s", buffer_string(&hint));
	kmeta_buffer_release(&hint);
}

static void table_done(void *context)
{
	struct screen *s = context;
	struct table_state *v = table_of(s);
	const char *advice = denied_advice(&s->model->task.why);

	v->ready = !s->model->task.failed;
	/* The file's name would push the advice off a narrow screen. */
	if (!v->ready && advice)
		model_complain(s->model, "cannot load the table: Permission denied%s", advice);
	else if (!v->ready)
		model_complain(s->model, "cannot load the table: %s", s->model->task.why.message);
	else if (v->wants_hint)
		say_hint(s);
	v->wants_hint = false;
	string_replace(&v->path, NULL);
	v->key.size = 0;
}

/* Remembers the entity under the cursor, to find it again in another row. */
static void keep_entity(struct screen *s)
{
	struct table_state *v = table_of(s);
	struct table_row row;

	if (!table_is_free(s) || !table_row(&v->table, v->cursor, &row))
		return;
	buffer_set(&v->key, row.entity->key);
}

static void table_start(struct screen *s, int from)
{
	static const struct {
		const char *what;
		job_work *work;
	} tasks[] = { [MAKE_TABLE] = { "loading the table", make_table_work },
		      [CHOOSE_ROWS] = { "filtering", choose_rows_work },
		      [SORT_ROWS] = { "sorting", sort_rows_work } };
	struct table_state *v = table_of(s);

	keep_entity(s);
	v->selected.is_on = false;
	task_stop(s->model);
	v->ready &= from > MAKE_TABLE;
	/* The last task was stopped before the table was ready, so make it first. */
	if (!v->ready && from > MAKE_TABLE)
		from = MAKE_TABLE;
	if (from == MAKE_TABLE && !state_want(s))
		return;
	task_begin(s->model, tasks[from].what, tasks[from].work, table_done, s);
}

/* After a step to another change, puts the cursor on the same entity. */
static void table_follow(struct screen *s)
{
	const struct steps *steps = &state_of(s)->steps;
	struct table_state *v = table_of(s);

	if (steps->target && !steps->left) {
		task_stop(s->model);
		string_replace(&v->path, strdup(steps->target));
	}
	table_start(s, MAKE_TABLE);
}

/* ---- terms ---- */

static void refuse_terms(struct screen *s, const char *typed, const struct kmeta_finding *why)
{
	struct kmeta_buffer hint = { 0 };

	if (typed)
		table_terms_hint_at_grep(table_of(s)->kind, typed, &hint);
	model_complain(s->model, "%s%s", why->message, buffer_string(&hint));
	kmeta_buffer_release(&hint);
}

static bool set_terms(struct screen *s, const char *text, bool is_typed)
{
	struct table_state *v = table_of(s);
	struct table_terms terms;
	struct kmeta_finding why;

	if (!table_terms_parse(&terms, v->kind, text ? text : "", s->model->index, &why)) {
		refuse_terms(s, is_typed ? text : NULL, &why);
		return false;
	}
	task_stop(s->model);
	table_terms_release(&v->terms);
	v->terms = terms;
	v->wants_hint = is_typed;
	string_replace(&v->text, terms.list.count ? strdup(text) : NULL);
	return true;
}

/* The partitions of a topic stay those, unless the new terms ask for topics themselves. */
static bool set_typed_terms(struct screen *s, const char *text)
{
	struct table_state *v = table_of(s);
	const bool keeps_topic = v->is_of_topic && v->text && !text_starts_with(text, "topic=") &&
	                         !strstr(text, " topic=");
	char *all = keeps_topic ? string_format("%.*s%s%s", (int)strcspn(v->text, " "), v->text,
	                                        *text ? " " : "", text)
	                        : NULL;
	const bool is_set = set_terms(s, all ? all : text, true);

	if (is_set)
		v->is_of_topic = all != NULL;
	free(all);
	return is_set;
}

/* ---- opening ---- */

static void take_wish(struct screen *s)
{
	struct table_state *v = table_of(s);
	struct wish *wish = &s->wish;
	const bool is_open = wish->table == v->kind && s->way.count &&
	                     s->way.at[s->way.count - 1].kind == VIEW_TABLE;

	if (wish->table == KMETA_ENTITY_KINDS)
		return;
	if (wish->table != v->kind || !v->ready) {
		v->ready = false;
		v->cursor = v->top = 0;
	}
	v->kind = wish->table;
	v->is_of_topic = wish->is_of_topic;
	if (!set_terms(s, wish->terms, wish->are_typed) && !is_open)
		set_terms(s, NULL, false);
	v->key.size = 0;
	string_replace(&v->path, wish->path);
	wish->path = NULL;
}

static void table_view_open(struct screen *s)
{
	struct table_state *v = table_of(s);

	take_wish(s);
	state_of(s)->steps.left = true;
	if (!look_of(v)->count)
		look_reset(look_of(v), table_kind(v->kind));
	v->ready &= !v->path;
	table_start(s, MAKE_TABLE);
}

/* ---- keys ---- */

/* Returns false, after a message, if the table is not ready yet. */
static bool have_table(struct screen *s)
{
	if (table_is_free(s))
		return true;
	if (!task_says_busy(s->model))
		model_say(s->model, "the table is not loaded: press Enter to load it");
	return false;
}

static bool table_choice(struct screen *s, struct choice *choice)
{
	struct table_row row;

	return table_is_free(s) && table_row(&table_of(s)->table, table_of(s)->cursor, &row) &&
	       choice_take(choice, row.entity, s->model->flags);
}

static void open_entity(struct screen *s)
{
	const int64_t end = screen_end_offset(s);
	struct choice choice;

	if (!table_of(s)->ready && !job_is_running(&s->model->task.job)) {
		table_start(s, MAKE_TABLE);
		return;
	}
	if (table_of(s)->kind == KMETA_TOPIC) {
		jump_to_partitions(s);
		return;
	}
	if (!have_table(s) || !table_choice(s, &choice))
		return;
	way_open_path(s, VIEW_STATE, choice_into_path(&choice));
	/* The tree shows a single record's state, and a later record may create the entity. */
	if (end != s->model->cursor.end_offset)
		cursor_go_offset(s->model, end - 1);
}

static void choose_column(struct screen *s, bool right)
{
	struct table_look *look = look_of(table_of(s));
	const int64_t by = s->count > 0 ? s->count : 1;

	look->chosen = line_after(look->chosen, right ? by : -by, look->count);
}

static void step_column(struct screen *s)
{
	choose_column(s, s->argument == FORWARD);
}

static void sort_by(struct screen *s, size_t column, bool down)
{
	struct table_look *look = look_of(table_of(s));

	if (!have_table(s))
		return;
	look->sorted = true;
	look->by = column;
	look->down = down;
	table_start(s, SORT_ROWS);
}

static void sort_chosen(struct screen *s)
{
	const struct table_look *look = look_of(table_of(s));

	sort_by(s, look->columns[look->chosen], s->argument == BACKWARD);
}

/* Reverses the order. An unsorted table is in the order of its first column. */
static void sort_other_way(struct screen *s)
{
	const struct table_look *look = look_of(table_of(s));

	sort_by(s, look->sorted ? look->by : look->columns[0], !look->sorted || !look->down);
}

static void hide_column(struct screen *s)
{
	struct table_look *look = look_of(table_of(s));
	const struct column *column;

	if (look->count < 2) {
		model_say(s->model, "cannot hide the only column");
		return;
	}
	column = &table_kind(table_of(s)->kind)->columns[look->columns[look->chosen]];
	model_say(s->model, "%s hidden: press + to show it", table_title(column));
	look->count--;
	memmove(look->columns + look->chosen, look->columns + look->chosen + 1,
	        (look->count - look->chosen) * sizeof(look->columns[0]));
	if (look->chosen == look->count)
		look->chosen--;
}

/* Adds a column after the chosen one, or goes to it if it is already visible. */
static void add_column(struct screen *s, const char *name)
{
	struct table_state *v = table_of(s);
	const struct table_kind *about = table_kind(v->kind);
	struct table_look *look = look_of(v);
	struct kmeta_buffer known = { 0 };
	size_t column, at = 0;

	if (!*name) {
		look_reset(look, about);
		return;
	}
	if (!table_column(about, name, strlen(name), &column)) {
		table_terms_known(&known, about);
		model_complain(s->model, "unknown column '%s'; expected %s", name,
		               buffer_string(&known));
		kmeta_buffer_release(&known);
		return;
	}
	while (at < look->count && look->columns[at] != column)
		at++;
	if (at == look->count) {
		at = look->chosen + 1;
		memmove(look->columns + at + 1, look->columns + at,
		        (look->count - at) * sizeof(look->columns[0]));
		look->columns[at] = column;
		look->count++;
	}
	look->chosen = at;
}

static void ask_in_table(struct screen *s)
{
	s->asks = (char)s->argument;
}

static void table_enter(struct screen *s, char lead, const char *text)
{
	if (lead == '+')
		add_column(s, text);
	else if (set_typed_terms(s, text))
		table_start(s, CHOOSE_ROWS);
}

static const struct binding table_keys[] = {
	{ '\n', "Enter", "list a topic's partitions, or open the entity in the state view",
	  open_entity, 0, "open" },
	WAY_KEYS,
	{ PRESS_LEFT, "Left Right, h", "choose a column", step_column, BACKWARD, "column-left" },
	{ PRESS_RIGHT, NULL, NULL, step_column, FORWARD, "column-right" },
	{ 'h', NULL, NULL, step_column, BACKWARD, NULL },
	{ '<', "< >", "sort by the selected column, ascending or descending", sort_chosen, FORWARD,
	  "sort" },
	{ '>', NULL, NULL, sort_chosen, BACKWARD, "sort-down" },
	{ 'r', "r", "reverse the order", sort_other_way, 0, "reverse" },
	{ 'H', "H", "hide the selected column", hide_column, 0, "hide-column" },
	{ '+', "+", "add a column by name (leave blank to restore the defaults)", ask_in_table, '+',
	  "add-column" },
	{ '&', "&", "filter rows: leader=none rf<3 topic~svc isr<replicas", ask_in_table, '&',
	  "filter" },
	{ 'J', "J K", "show the table at the next/previous batch", log_step, FORWARD,
	  "next-record" },
	{ 'K', NULL, NULL, log_step, BACKWARD, "previous-record" },
};

/* ---- moving ---- */

static void table_move(struct screen *s, enum motion motion, int64_t count)
{
	struct table_state *v = table_of(s);
	const int64_t rows = count * motion_lines(motion, v->visible);

	if (!table_is_free(s))
		return;
	state_of(s)->steps.left |= motion != TO_LEFT && motion != TO_RIGHT;
	if (count == 1 && motion_scrolls(motion)) {
		table_turn_page(v, motion);
		return;
	}
	/* Scroll with the cursor, so that it stays in its row of the screen. */
	if (motion_scrolls(motion))
		v->top = line_after(v->top, rows, SIZE_MAX);
	if (motion == TO_LEFT || motion == TO_RIGHT)
		choose_column(s, motion == TO_RIGHT);
	else
		v->cursor = line_after(v->cursor, rows, v->table.count);
}

/* A click on a head sorts by its column; another one reverses the order. */
static void table_click(struct screen *s, int y, int x)
{
	struct table_state *v = table_of(s);
	struct table_look *look = look_of(v);
	size_t row;

	if (!table_is_free(s))
		return;
	row = table_row_at(v, y);
	if (row < v->table.count)
		v->cursor = row;
	state_of(s)->steps.left = true;
	for (size_t i = 0; i < v->slots_count && y <= v->rows.y; i++) {
		const struct column_slot *slot = &v->slots[i];
		const size_t column = look->columns[slot->at];

		if (x < slot->x || x >= slot->x + slot->width + 1)
			continue;
		look->chosen = slot->at;
		if (y == v->rows.y - 1)
			sort_by(s, column, look->sorted && look->by == column && !look->down);
		return;
	}
}

/* ---- searching ---- */

static void find_work(struct job *job, void *context)
{
	struct screen *s = context;

	table_look(&table_of(s)->table, &table_of(s)->search, job);
}

static void find_done(void *context)
{
	struct screen *s = context;
	struct table_state *v = table_of(s);

	if (v->search.found)
		v->cursor = v->search.row;
	v->to_match = v->search.found;
	if (v->search.is_refused)
		search_refuse(s->model, &v->search.why);
	else
		search_say(s->model, v->pattern, v->search.found, v->search.wrapped);
}

static void table_search(struct screen *s, bool backwards)
{
	struct table_state *v = table_of(s);
	const struct table_look *look = look_of(v);
	char why[64];

	if (!have_table(s))
		return;
	pattern_free(v->pattern);
	v->pattern = pattern_new(pattern_text(s->model->search.pattern), why, sizeof(why));
	if (!v->pattern) {
		model_complain(s->model, "out of memory");
		return;
	}
	memcpy(v->searched, look->columns, sizeof(v->searched));
	v->search = (struct table_search){ .pattern = v->pattern,
		                           .index = s->model->index,
		                           .columns = v->searched,
		                           .columns_count = look->count,
		                           .from = v->cursor,
		                           .backwards = backwards };
	task_begin(s->model, "searching", find_work, find_done, s);
}

/* ---- the view ---- */

static struct selected *table_selected(struct screen *s, size_t *cursor)
{
	*cursor = table_of(s)->cursor;
	return &table_of(s)->selected;
}

static int64_t table_count_lines(const struct screen *s)
{
	return table_is_free(s) ? (int64_t)table_of(s)->table.count : 0;
}

static void table_name(const struct screen *s, struct kmeta_buffer *out)
{
	const struct table_state *v = table_of(s);

	kmeta_buffer_format(out, "%s", choice_word(v->kind));
	if (v->text)
		kmeta_buffer_format(out, " %s", v->text);
}

static void table_keep(struct screen *s, struct wish *wish)
{
	const struct table_state *v = table_of(s);
	struct choice choice;

	wish->table = v->kind;
	wish->is_of_topic = v->is_of_topic;
	wish->terms = v->text ? strdup(v->text) : NULL;
	if (table_choice(s, &choice))
		wish->path = choice_into_path(&choice);
}

static void table_forget(struct screen *s)
{
	table_of(s)->ready = false;
	table_close(&table_of(s)->table);
}

static void table_view_close(struct screen *s)
{
	struct table_state *v = table_of(s);

	table_forget(s);
	table_terms_release(&v->terms);
	pattern_free(v->pattern);
	free(v->text);
	free(v->path);
	kmeta_buffer_release(&v->key);
	grid_release(&v->picture);
}

const struct view table_view = {
	.title = "table",
	.hint = "Enter open  o history  < > sort  & filter  / search  Esc back",
	.state_size = sizeof(struct table_state),
	.bindings = { table_keys, sizeof(table_keys) / sizeof(table_keys[0]) },
	.log_share = 20,
	.needs_rows = true,
	.shows_batch_end = true,
	.open = table_view_open,
	.follow = table_follow,
	.draw = table_draw,
	.move = table_move,
	.search = table_search,
	.step = state_step,
	.choose = table_choice,
	.keep = table_keep,
	.name = table_name,
	.enter = table_enter,
	.click = table_click,
	.selected = table_selected,
	.print = table_print,
	.count_lines = table_count_lines,
	.forget = table_forget,
	.close = table_view_close,
};
