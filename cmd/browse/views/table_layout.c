/* SPDX-License-Identifier: Apache-2.0 */
/*
 * table_layout.c: chooses the visible columns of a table, and their widths. Keys, names and the answer
 * are always there, and the other columns scroll through the rest.
 */
#include <string.h>
#include <sys/param.h>

#include "../term/heading.h"
#include "table_view.h"

enum { WORTH_CUTTING = 6, SHORT_TEXT = 12, MEDIUM_TEXT = 24, LONGEST_ANSWER = 40 };

/* A long name leaves room for so many of the other columns. */
enum { BESIDE_LONG_NAME = 2 };

/* The columns that stay on the screen. */
enum { PINS_ANSWER = 1, PINS_CHOSEN = 2, PINS_SHORT_NAMES = 4 };

/* Below this width, the name and the answer of a row do not both fit. */
enum { TINY = 40 };

struct column_widths {
	const struct table_state *view;
	const struct table_look *look;
	size_t of[TABLE_COLUMNS]; /* by column; 0: not visible */
	int room;                 /* that is left */
};

static int head_width(const struct table_state *v, size_t at)
{
	return (int)strlen(table_title(column_at(v, at)));
}

/* Returns the width for the head and the widest cell of a column. */
static int wanted_width(const struct table_state *v, size_t at)
{
	return MAX(v->looks[v->kind].widths[v->looks[v->kind].columns[at]], head_width(v, at));
}

/* Returns the width of a column if others need room too. */
static int modest_width(const struct table_state *v, size_t at)
{
	return MIN(wanted_width(v, at), MAX(column_at(v, at)->width, head_width(v, at)));
}

/* Such as the value of a config, whose beginning will do. */
static bool is_free_text(const struct column *column)
{
	return column->width > LONGEST_ANSWER;
}

bool table_moves_cells(const struct table_state *v, const struct column_slot *slot)
{
	const struct column *column = column_at(v, slot->at);
	const bool is_word = column->flags & COLUMN_ANSWER && column->flags & COLUMN_TEXT &&
	                     !is_free_text(column);

	return v->rows.height >= ROWS_FOR_HEADINGS &&
	       (column->flags & COLUMN_NAME ||
	        (is_word && v->rows.width >= TINY && wanted_width(v, slot->at) > slot->width));
}

/* Returns the bit of the column whose cell stands for several, or 0 if the user has hidden it. */
static uint32_t joining_column(const struct table_state *v)
{
	const struct table_look *look = &v->looks[v->kind];

	for (size_t i = 0; i < look->count; i++)
		if (column_at(v, i)->flags & COLUMN_JOINS)
			return 1u << look->columns[i];
	return 0;
}

static bool is_joined(const struct table_state *v, size_t at)
{
	return column_at(v, at)->flags & COLUMN_JOINED && joining_column(v);
}

bool table_omits_column(const struct table_state *v, size_t at)
{
	const struct table_look *look = &v->looks[v->kind];

	return is_joined(v, at) && at != look->chosen &&
	       !(look->sorted && look->by == look->columns[at]);
}

static int pinned_width(const struct table_state *v, size_t at)
{
	const struct column *column = column_at(v, at);

	if (column->flags & COLUMN_ANSWER)
		return MIN(wanted_width(v, at), is_free_text(column) ? SHORT_TEXT : LONGEST_ANSWER);
	return MIN(modest_width(v, at), column->flags & COLUMN_KEY ? LONGEST_ANSWER : MEDIUM_TEXT);
}

static int given_width(const struct column_widths *w, size_t at)
{
	return (int)w->of[w->look->columns[at]];
}

static void give_width(struct column_widths *w, size_t at, int width)
{
	w->room -= width - (given_width(w, at) ? given_width(w, at) : -TABLE_GAP);
	w->of[w->look->columns[at]] = (size_t)width;
}

static void widen_column(struct column_widths *w, size_t at, int width)
{
	if (given_width(w, at) && width > given_width(w, at) && w->room > 0)
		give_width(w, at, MIN(width, given_width(w, at) + w->room));
}

static void widen_names(struct column_widths *w, uint32_t columns, size_t longest, int room)
{
	w->room -= (int)name_widths_grow(&w->view->names[w->view->kind], columns, w->of, longest,
	                                 (size_t)MAX(room, 0));
}

/* Cuts the widest columns without any of the flags "spared", until all fit. */
static void narrow_pinned(struct column_widths *w, unsigned spared)
{
	for (int width = LONGEST_ANSWER; w->room < 0 && width > WORTH_CUTTING; width--)
		for (size_t i = 0; w->room < 0 && i < w->look->count; i++)
			if (given_width(w, i) == width && !(column_at(w->view, i)->flags & spared))
				give_width(w, i, width - 1);
}

static void pin_columns(struct column_widths *w, unsigned pins)
{
	const unsigned pinned =
		COLUMN_KEY | COLUMN_NAME | (pins & PINS_ANSWER ? COLUMN_ANSWER : 0u);

	for (size_t i = 0; i < w->look->count; i++)
		if (column_at(w->view, i)->flags & pinned ||
		    (pins & PINS_ANSWER && is_joined(w->view, i) &&
		     !table_omits_column(w->view, i)) ||
		    (pins & PINS_CHOSEN && i == w->look->chosen))
			give_width(w, i, pinned_width(w->view, i));
	narrow_pinned(w, COLUMN_RIGHT | COLUMN_NAME | COLUMN_KEY | COLUMN_ANSWER);
	narrow_pinned(w, COLUMN_RIGHT | COLUMN_NAME);
	if (pins & PINS_SHORT_NAMES)
		widen_names(w, ALL_NAMES, LONG_NAME, w->view->rows.width);
	else
		widen_names(w, ALL_NAMES, SHORT_TEXT, w->room);
}

static void share_with_names(struct column_widths *w)
{
	const struct table_look *look = w->look;
	int reserved = 0;

	/* An ACL's resource comes first, since the heading of a principal serves several rows. */
	widen_names(w, joining_column(w->view), WIDEST_NAME, w->room);
	widen_names(w, ALL_NAMES, LONG_NAME, w->room);
	widen_column(w, look->chosen, modest_width(w->view, look->chosen));
	for (size_t i = 0, others = 0; i < look->count; i++) {
		widen_column(w, i, MIN(modest_width(w->view, i), MEDIUM_TEXT));
		if (i >= look->first && !given_width(w, i) && !table_omits_column(w->view, i) &&
		    others++ < BESIDE_LONG_NAME)
			reserved += modest_width(w->view, i) + TABLE_GAP;
	}
	widen_names(w, ALL_NAMES, WIDEST_NAME, w->room - reserved);
}

/* The last one may be cut. */
static void add_other_columns(struct column_widths *w)
{
	for (size_t i = w->look->first; i < w->look->count; i++) {
		const int modest = modest_width(w->view, i), room = w->room - TABLE_GAP;

		if (given_width(w, i) || table_omits_column(w->view, i))
			continue;
		if (room < MIN(modest, WORTH_CUTTING))
			break;
		give_width(w, i, MIN(modest, room));
	}
	for (size_t i = 0; i < w->look->count; i++)
		widen_column(w, i, wanted_width(w->view, i));
}

/* Returns true if the chosen column fits. */
static bool fill_slots(struct table_state *v, unsigned pins)
{
	struct column_widths w = { .view = v,
		                   .look = look_of(v),
		                   .room = v->rows.width + TABLE_GAP };
	bool is_pinned, fits = false;
	int x = 0;

	pin_columns(&w, pins);
	is_pinned = given_width(&w, w.look->chosen);
	share_with_names(&w);
	add_other_columns(&w);
	v->slots_count = 0;
	for (size_t i = 0; i < w.look->count && x < v->rows.width; i++) {
		const int width = MIN(given_width(&w, i), v->rows.width - x);

		if (!width)
			continue;
		v->slots[v->slots_count++] = (struct column_slot){ i, x, width };
		x += width + TABLE_GAP;
		fits |= i == w.look->chosen &&
		        width >= (is_pinned ? given_width(&w, i) : modest_width(v, i));
	}
	return fits;
}

static void arrange_columns(struct table_state *v)
{
	const unsigned pins = v->rows.width < TINY ? PINS_SHORT_NAMES : PINS_ANSWER;
	struct table_look *look = look_of(v);

	for (look->first = MIN(look->first, look->chosen); !fill_slots(v, pins); look->first++)
		if (look->first == look->chosen) {
			/* Only a tiny screen has no room for both. */
			if (!fill_slots(v, pins | PINS_CHOSEN))
				fill_slots(v, PINS_CHOSEN);
			return;
		}
}

void table_arrange(struct table_state *v)
{
	const size_t found = v->search.column;
	bool shown = !v->to_match || found >= look_of(v)->count;

	arrange_columns(v);
	for (size_t i = 0; !shown && i < v->slots_count; i++)
		shown = v->slots[i].at == found && v->slots[i].width >= wanted_width(v, found);
	if (shown)
		return;
	look_of(v)->chosen = found;
	arrange_columns(v);
}
