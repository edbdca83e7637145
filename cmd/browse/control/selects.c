/* SPDX-License-Identifier: Apache-2.0 */
/* selects.c: selects lines of the part that has the focus, up to its cursor. */

#include "browser.h"

/* For more lines use kmeta-dump, which does not keep them in memory. */
enum { SELECTED_LIMIT = 100000 };

/* Returns the selected lines of the view. */
static struct selected *lines_of_view(struct screen *s, size_t *cursor)
{
	if (screen_view(s)->selected)
		return screen_view(s)->selected(s, cursor);
	*cursor = screen_outline(s)->cursor;
	return &screen_outline(s)->selected;
}

bool selection_is_on(struct screen *s)
{
	size_t cursor;

	return s->focus == FOCUS_LOG ? s->model->cursor.selected.is_on
	                             : lines_of_view(s, &cursor)->is_on;
}

void select_lines(struct screen *s)
{
	struct cursor *log = &s->model->cursor;
	struct selected *lines;
	size_t cursor;

	if (selection_end(s))
		return;
	if (s->focus == FOCUS_LOG) {
		log->selected.is_on = log->there;
		log->selected.from = log->place;
	} else {
		lines = lines_of_view(s, &cursor);
		*lines = (struct selected){ true, cursor };
	}
	model_say(s->model, "move to extend the selection: y copies, Y saves, Esc cancels");
}

bool selection_end(struct screen *s)
{
	const bool was_on = selection_is_on(s);
	size_t cursor;

	if (s->focus == FOCUS_LOG)
		s->model->cursor.selected.is_on = false;
	else
		lines_of_view(s, &cursor)->is_on = false;
	return was_on;
}

/* Counts the lines that pass the filter, with folds open. 0: not known yet. */
static int64_t count_log_lines(const struct model *m)
{
	const size_t stretches = kmeta_timeline_count(m->index->timeline);
	struct kmeta_stretch stretch;
	int64_t count = 0;

	if (index_is_coming(m->index))
		return 0;
	if (m->filter.terms)
		return index_sum_matches(m->index, OF_FILTER, stretches, &count) ? count : 0;
	for (size_t i = 0; kmeta_timeline_stretch(m->index->timeline, i, &stretch); i++)
		count += stretch.rows;
	return count;
}

static int64_t count_view_lines(struct screen *s)
{
	return screen_view(s)->count_lines ? screen_view(s)->count_lines(s)
	                                   : (int64_t)screen_outline(s)->content.count;
}

bool selection_can_take_all(struct screen *s)
{
	int64_t count;

	if (s->focus == FOCUS_BYTES || selection_is_on(s))
		return false;
	count = s->focus == FOCUS_LOG ? count_log_lines(s->model) : count_view_lines(s);
	return count > 0 && count <= SELECTED_LIMIT;
}

/* ---- as text ---- */

void selection_print_line(struct model *m, const struct line *line, struct kmeta_buffer *out)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding why;
	struct kmeta_line whole = { .batch = line->batch, .record = &line->row->record };

	if (line->damage) {
		kmeta_json_finding(out, line->damage);
		return;
	}
	if (rows_decode(line, &fields, &why))
		whole.fields = &fields;
	else
		whole.error = &why;
	kmeta_json(out, &whole, m->flags);
	kmeta_fields_release(&fields);
}

static enum kmeta_status refuse_selection(struct kmeta_finding *why)
{
	return finding_refuse(
		why, KMETA_BAD_ARGUMENT, NULL,
		"more than %d lines are selected: use kmeta dump --offset=A..B instead",
		SELECTED_LIMIT);
}

/* Prints every record, including folded ones. */
static enum kmeta_status print_records(struct model *m, struct kmeta_buffer *out,
                                       struct kmeta_finding *why)
{
	const struct cursor *cursor = &m->cursor;
	const bool down = place_compare(cursor->selected.from, cursor->place) <= 0;
	const struct kmeta_place last = down ? cursor->place : cursor->selected.from;
	struct line line;
	enum found found = rows_at(m->rows, last, &line);
	const int64_t last_offset = found == ROW_FOUND && line.no_ops ? line.last_offset : -1;
	struct rows_options options = rows_options(m->rows);
	const bool folds = options.fold;
	size_t count = 0;

	options.fold = false;
	rows_set(m->rows, &options);
	found = rows_at(m->rows, down ? cursor->selected.from : cursor->place, &line);
	while (found == ROW_FOUND && count++ < SELECTED_LIMIT &&
	       (place_compare(line.place, last) <= 0 ||
	        (!line.damage && line.row->record.offset <= last_offset))) {
		const struct kmeta_place place = line.place;

		selection_print_line(m, &line, out);
		found = rows_next(m->rows, place, &line);
	}
	options.fold = folds;
	rows_set(m->rows, &options);
	return count > SELECTED_LIMIT ? refuse_selection(why) : KMETA_OK;
}

enum kmeta_status selection_print(struct screen *s, struct kmeta_buffer *out,
                                  struct kmeta_finding *why)
{
	const struct view *view = screen_view(s);
	const struct selected *lines;
	size_t cursor, first, last;

	if (!selection_is_on(s))
		return KMETA_END;
	if (s->focus == FOCUS_LOG)
		return print_records(s->model, out, why);
	lines = lines_of_view(s, &cursor);
	first = lines->from < cursor ? lines->from : cursor;
	last = lines->from < cursor ? cursor : lines->from;
	if (last - first >= SELECTED_LIMIT)
		return refuse_selection(why);
	if (view->print)
		view->print(s, first, last, out);
	else
		outline_print(screen_outline(s), first, last, out);
	return KMETA_OK;
}
