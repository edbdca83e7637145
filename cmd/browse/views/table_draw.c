/* SPDX-License-Identifier: Apache-2.0 */
/* table_draw.c: draws the visible rows of a table. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "../../common/output/columns.h"
#include "core/base/buffer.h"
#include "core/base/quote.h"
#include "table_view.h"

enum { HEAD_LINE = 1, TABLE_HEAD = 2, GAP = 2, WORTH_CUTTING = 6 };

/* Long names may take the columns that a screen has beyond these. */
enum { BESIDE_NAMES = 72 };

/* If a cell is shifted to show a match, 1/BEFORE_MATCH of it shows the text before the match. */
enum { BEFORE_MATCH = 3 };

/* The text of a cell, printed once, measured, and then drawn. */
struct cell_text {
	size_t start, size;
	int width;
	unsigned style;
};

/* The rows on the screen. */
struct cells {
	struct kmeta_buffer text;
	struct cell_text *at; /* of each column of the look, row by row */
	size_t rows;
};

/* ---- cells ---- */

/* Returns the colour of a cell that shows a problem, or 0. */
static unsigned wrong_of(const struct column *column, const struct table_value *value)
{
	const bool some =
		(value->kind == VALUE_NUMBER || value->kind == VALUE_LIST) && value->number > 0;

	if (column->flags & COLUMN_WRONG_SOME && some)
		return column->color;
	if (column->flags & COLUMN_WRONG_NONE && value->kind == VALUE_NUMBER && value->number < 0)
		return column->color;
	return value->kind == VALUE_NONE || value->kind == VALUE_UNKNOWN ? STYLE_DIM : 0;
}

static void make_row(struct table_state *v, struct cells *cells, size_t number,
                     const struct table_row *row)
{
	struct table_look *look = look_of(v);

	for (size_t i = 0; i < look->count; i++) {
		const struct column *column = &v->table.about->columns[look->columns[i]];
		struct cell_text *cell = &cells->at[number * look->count + i];
		struct table_value value;

		cell->start = cells->text.size;
		table_shown_cell(row, column, &value, &cells->text);
		cell->size = cells->text.size - cell->start;
		cell->style = wrong_of(column, &value);
		if (cells->text.failed)
			return;
		cell->width = grid_text_width(buffer_slice(&cells->text, cell->start, cell->size));
		if (cell->width > look->widths[look->columns[i]])
			look->widths[look->columns[i]] = cell->width;
	}
}

/* False: out of memory. */
static bool make_cells(struct table_state *v, struct cells *cells, int rows)
{
	struct table_row row;

	*cells = (struct cells){ 0 };
	if (rows < 0 || v->top >= v->table.count)
		return true;
	cells->rows = v->table.count - v->top;
	cells->rows = cells->rows < (size_t)rows ? cells->rows : (size_t)rows;
	cells->at = calloc(cells->rows * look_of(v)->count + 1, sizeof(*cells->at));
	for (size_t i = 0; cells->at && i < cells->rows; i++)
		if (table_row(&v->table, v->top + i, &row))
			make_row(v, cells, i, &row);
	return cells->at && !cells->text.failed;
}

/* ---- columns ---- */

static const struct column *column_at(const struct table_state *v, size_t at)
{
	return &v->table.about->columns[v->looks[v->kind].columns[at]];
}

/* Returns the width for the head and the widest cell of a column. */
static int wanted_width(const struct table_state *v, size_t at)
{
	const int head = (int)strlen(table_title(column_at(v, at)));
	const int cell = v->looks[v->kind].widths[v->looks[v->kind].columns[at]];

	return cell > head ? cell : head;
}

static bool column_has_long_names(const struct table_state *v, size_t at)
{
	return column_at(v, at)->flags & COLUMN_NAME && wanted_width(v, at) > LONG_NAME;
}

/* Returns the width of a column if others need room too. */
static int modest_width(const struct table_state *v, size_t at)
{
	const int wanted = wanted_width(v, at);
	const int head = (int)strlen(table_title(column_at(v, at)));
	const bool may_grow =
		column_at(v, at)->flags & COLUMN_IN_ORDER && column_has_long_names(v, at);
	const int most = MAX(column_at(v, at)->width, may_grow ? v->rows.width - BESIDE_NAMES : 0);

	return MIN(wanted, MAX(most, head));
}

static size_t keys_in_front(const struct table_state *v)
{
	const struct table_look *look = &v->looks[v->kind];
	size_t keys = 0;

	while (keys < look->count && column_at(v, keys)->flags & COLUMN_KEY)
		keys++;
	return keys;
}

/* Adds a column, cut if necessary. Returns false if there is no room. */
static bool take_column(struct table_state *v, size_t at, int width, int *x)
{
	const int room = width - *x, modest = modest_width(v, at);
	const int given = modest < room ? modest : room;

	if (given < modest && given < WORTH_CUTTING)
		return false;
	v->slots[v->slots_count++] = (struct table_slot){ at, *x, given };
	*x += given + GAP;
	return given == modest;
}

/*
 * Adds the columns of the key, then as many others as fit. Returns true if the chosen one fits
 * completely.
 */
static bool take_columns(struct table_state *v, size_t keys, int width)
{
	const struct table_look *look = look_of(v);
	bool fits = true;
	int x = 0;

	v->slots_count = 0;
	for (size_t i = 0; fits && i < keys; i++)
		fits = take_column(v, i, width, &x);
	for (size_t i = look->first; fits && i < look->count; i++) {
		fits = take_column(v, i, width, &x);
		if (fits && i == look->chosen)
			return true;
	}
	return look->chosen < keys || (fits && look->chosen >= look->first);
}

static void spread_room(struct table_state *v, int width)
{
	const struct table_slot *last = &v->slots[v->slots_count - 1];
	int spare = width - last->x - last->width, moved = 0;

	for (size_t i = 0; i < v->slots_count; i++) {
		const int wanted = wanted_width(v, v->slots[i].at) - v->slots[i].width;
		const int more = wanted < 0 ? 0 : wanted < spare ? wanted : spare;

		v->slots[i].x += moved;
		v->slots[i].width += more;
		moved += more;
		spare -= more;
	}
}

static void arrange_columns(struct table_state *v, int width)
{
	struct table_look *look = look_of(v);
	const size_t keys = keys_in_front(v);

	if (look->first < keys || look->first >= look->count || look->chosen < keys)
		look->first = keys;
	if (look->chosen >= keys && look->chosen < look->first)
		look->first = look->chosen;
	while (!take_columns(v, keys, width) && look->first < look->chosen)
		look->first++;
	/* The loop ends at the chosen column, so add the columns after it. */
	if (v->slots_count) {
		const struct table_slot *last = &v->slots[v->slots_count - 1];
		int x = last->x + last->width + GAP;
		bool fits = last->width == modest_width(v, last->at);

		for (size_t i = last->at + 1; fits && i < look->count; i++)
			if (i >= keys && i >= look->first)
				fits = take_column(v, i, width, &x);
		spread_room(v, width);
	}
}

/* Chooses the column of a match, so that it is visible. */
static void table_show_match(struct table_state *v, int width)
{
	const size_t found = v->search.column;
	bool shown = !v->to_match || found >= look_of(v)->count;

	v->to_match = false;
	for (size_t i = 0; !shown && i < v->slots_count; i++)
		shown = v->slots[i].at == found && v->slots[i].width >= wanted_width(v, found);
	if (shown)
		return;
	look_of(v)->chosen = found;
	arrange_columns(v, width);
}

/* ---- drawing ---- */

/* Returns how many columns to hide on the left of a cell, so that its first match is visible. */
static int shift_to_match(const struct pattern *pattern, struct kmeta_bytes text, int width,
                          int room)
{
	const int most = width - room;
	int from, end, shift;

	if (!pattern || most <= 0 || !pattern_columns(pattern, text, &from, &end) || end < room)
		return 0;
	shift = from > room / BEFORE_MATCH ? from - room / BEFORE_MATCH : 0;
	return shift < most ? shift : most;
}

static void draw_table_cell(struct screen *s, struct area rows, int y,
                            const struct table_slot *slot, struct kmeta_bytes text, int width,
                            bool right, unsigned style)
{
	const bool here = table_of(s)->top + (size_t)y == table_of(s)->cursor;
	const struct pattern *pattern = s->model->search.pattern;
	const int shift = here ? shift_to_match(pattern, text, width, slot->width) : 0;
	const int indent = right && width < slot->width ? slot->width - width : 0;
	const struct area inside = { rows.y, rows.x + slot->x + indent, rows.height,
		                     slot->width - indent };
	const struct wrapped cell = { .text = text,
		                      .plain = text,
		                      .style = style,
		                      .pattern = pattern,
		                      .has_cursor = here && s->focus == FOCUS_VIEW };

	long_names_draw_cell(column_has_long_names(table_of(s), slot->at) ? &s->names : NULL, &cell,
	                     (struct row_place){ &s->grid, inside, y, shift });
	if (shift > 0)
		grid_format(&s->grid, (struct area){ inside.y, inside.x, inside.height, 1 }, y,
		            style, "…");
}

static void draw_cells(struct screen *s, const struct cells *cells, struct area rows)
{
	struct table_state *v = table_of(s);

	for (size_t row = 0; row < cells->rows; row++) {
		for (size_t i = 0; i < v->slots_count; i++) {
			const struct table_slot *slot = &v->slots[i];
			const struct cell_text *cell =
				&cells->at[row * look_of(v)->count + slot->at];

			draw_table_cell(s, rows, (int)row, slot,
			                buffer_slice(&cells->text, cell->start, cell->size),
			                cell->width, column_at(v, slot->at)->flags & COLUMN_RIGHT,
			                cell->style);
		}
		if (v->top + row == v->cursor)
			grid_select_row(&s->grid, rows, (int)row, s->focus == FOCUS_VIEW);
		else if (selected_has(&v->selected, v->cursor, v->top + row))
			grid_select_row(&s->grid, rows, (int)row, false);
	}
}

/*
 * The mark after the name of the sorted column is the key for this order. It fits into the gap
 * between columns.
 */
static void draw_columns(struct screen *s, struct area area)
{
	struct table_state *v = table_of(s);
	const struct table_look *look = look_of(v);

	for (size_t i = 0; i < v->slots_count; i++) {
		const struct table_slot *slot = &v->slots[i];
		const struct column *column = column_at(v, slot->at);
		const bool sorts = look->sorted && look->by == look->columns[slot->at];
		const int width = (int)strlen(table_title(column));
		const int indent = column->flags & COLUMN_RIGHT && width < slot->width
		                           ? slot->width - width
		                           : 0;
		const struct area head = { area.y, area.x + slot->x + indent, 1,
			                   slot->width - indent + 1 };

		grid_format(&s->grid, head, 0, sorts ? STYLE_BOLD : 0, "%s%s", table_title(column),
		            !sorts       ? ""
		            : look->down ? ">"
		                         : "<");
		if (slot->at == look->chosen)
			grid_mark(&s->grid, head, 0, 0, width,
			          STYLE_BOLD | (s->focus == FOCUS_VIEW ? STYLE_REVERSE : 0u));
	}
	/* Show that there are more columns on the right. */
	if (v->slots_count && v->slots[v->slots_count - 1].at + 1 < look->count)
		grid_format(&s->grid, (struct area){ area.y, area.x + area.width - 1, 1, 1 }, 0,
		            STYLE_BOLD, "…");
	grid_mark_row(&s->grid, area, 0, STYLE_UNDERLINE);
}

static const struct {
	const char *name;
	unsigned color;
	bool always; /* also if it is 0 */
} totals[STATE_TOTALS] = {
	[TOTAL_TOPICS] = { "topics", 0, true },
	[TOTAL_PARTITIONS] = { "partitions", 0, true },
	[TOTAL_LEADERLESS] = { "leaderless", RED, true },
	[TOTAL_UNDER_REPLICATED] = { "under-replicated", YELLOW, true },
	[TOTAL_REASSIGNING] = { "reassigning", YELLOW, false },
	[TOTAL_BROKERS] = { "brokers", 0, true },
	[TOTAL_FENCED] = { "fenced", RED, false },
};

/* Returns the width of the text, without colour sequences. Fenced brokers come first. */
static int put_totals(const struct entity_table *t, bool briefly, struct kmeta_buffer *out)
{
	int width = 0;

	for (size_t i = 0; i < STATE_TOTALS; i++) {
		const bool some = t->totals[i] != 0;
		const struct total_text count =
			total_text((int64_t)t->totals[i], t->unknown_totals, (enum state_total)i);

		if ((!some && !totals[i].always) || (briefly && i == TOTAL_BROKERS))
			continue;
		if (some && totals[i].color)
			kmeta_buffer_format(out, "\x1b[1;%um", 30 + totals[i].color);
		width += snprintf(NULL, 0, "%s %s  ", totals[i].name, count.at);
		kmeta_buffer_format(out, "%s %s", totals[i].name, count.at);
		kmeta_buffer_format(out, some && totals[i].color ? "\x1b[0m  " : "  ");
	}
	return width;
}

static void draw_headline(struct screen *s, struct area area)
{
	const struct table_state *v = table_of(s);
	const size_t all = kmeta_list_count(v->table.list), count = look_of(table_of(s))->count;
	struct kmeta_buffer text = { 0 }, note = { 0 };
	size_t terms;
	int width;

	/* Put the result of the terms first, since the line may be cut. */
	if (v->terms.list.count)
		kmeta_buffer_format(&text, "%zu of %zu rows  ", v->table.count, all);
	terms = text.size;
	if (!v->table.about->counts_partitions)
		kmeta_buffer_format(&text, "%s %zu  ", kmeta_entity_kind_group(v->kind), all);
	width = (int)text.size;
	if (v->table.about->counts_partitions)
		width += put_totals(&v->table, false, &text);
	if (v->table.about->counts_partitions && width - GAP > area.width) {
		text.size = terms;
		width = (int)terms + put_totals(&v->table, true, &text);
	}
	kmeta_buffer_format(&note, "%zu of %zu columns", v->slots_count, count);
	grid_put(&s->grid, area, 0, 0, kmeta_buffer_bytes(&text), 0);
	/* Leave this out if there is no room: the mark in the line below says the same. */
	if (v->slots_count < count && width + (int)note.size <= area.width)
		grid_put(&s->grid, (struct area){ area.y, area.x + width, 1, area.width - width },
		         0, 0, kmeta_buffer_bytes(&note), 0);
	kmeta_buffer_release(&note);
	kmeta_buffer_release(&text);
}

static void scroll_rows(struct table_state *v, int height)
{
	const size_t rows = height > 0 ? (size_t)height : 1;

	v->cursor = line_after(v->cursor, 0, v->table.count);
	if (v->to_match)
		v->top = top_for_middle(v->cursor, height);
	if (v->cursor < v->top)
		v->top = v->cursor;
	if (v->cursor >= v->top + rows)
		v->top = v->cursor - rows + 1;
	if (v->top + rows > v->table.count)
		v->top = v->table.count > rows ? v->table.count - rows : 0;
}

/* ---- the picture ---- */

static void keep_picture(struct screen *s, struct area area)
{
	struct grid *picture = &table_of(s)->picture;

	if (area.width < 1 || area.height < 1 || !grid_resize(picture, area.width, area.height))
		return;
	for (int y = 0; y < area.height; y++)
		memcpy(&picture->cells[y * area.width],
		       &s->grid.cells[(area.y + y) * s->grid.width + area.x],
		       (size_t)area.width * sizeof(*picture->cells));
}

static void draw_picture(struct screen *s, struct area area)
{
	const struct grid *picture = &table_of(s)->picture;

	if (!picture->cells || picture->width != area.width)
		return;
	for (int y = 0; y < area.height && y < picture->height; y++)
		memcpy(&s->grid.cells[(area.y + y) * s->grid.width + area.x],
		       &picture->cells[y * area.width],
		       (size_t)area.width * sizeof(*picture->cells));
}

/* A new log opens at its beginning, where the table is still empty: explain that. */
static void say_why_empty(struct screen *s, struct area area)
{
	const struct table_state *v = table_of(s);

	if (!kmeta_list_count(v->table.list) && !s->model->is_checkpoint &&
	    s->model->cursor.there && !cursor_is_last(s->model))
		grid_format(&s->grid, area, 0, STYLE_BOLD,
		            "no rows yet at offset %lld; type :100%% to go to the end",
		            (long long)s->model->cursor.offset);
	else
		grid_format(&s->grid, area, 0, STYLE_DIM, "%s",
		            v->terms.list.count ? "no rows match the filter"
		                                : "no rows at this offset");
}

/* If there is little room, leave out the line of counts. */
static void draw_rows(struct screen *s, struct area area)
{
	struct table_state *v = table_of(s);
	const int counts = area.height > TABLE_HEAD ? HEAD_LINE : 0, above = counts + 1;
	const struct area head = { area.y + counts, area.x, 1, area.width };
	struct cells cells;

	v->rows = (struct area){ area.y + above, area.x, area.height - above, area.width };
	scroll_rows(v, v->rows.height);
	if (make_cells(v, &cells, v->rows.height)) {
		arrange_columns(v, area.width);
		table_show_match(v, area.width);
		if (counts)
			draw_headline(s, area);
		if (area.height > counts)
			draw_columns(s, head);
		if (!cells.rows)
			say_why_empty(s, v->rows);
		draw_cells(s, &cells, v->rows);
	}
	free(cells.at);
	kmeta_buffer_release(&cells.text);
}

void table_draw(struct screen *s, struct area area)
{
	if (!moment_exists(s->model) && log_draw_nothing(s, area))
		return;
	if (table_is_free(s)) {
		draw_rows(s, area);
		keep_picture(s, area);
	} else if (job_is_running(&s->model->task.job)) {
		draw_picture(s, area);
	} else {
		grid_format(&s->grid, area, 0, STYLE_DIM,
		            "the table is not loaded: press Enter to load it");
	}
}

/* ---- as text ---- */

void table_print(struct screen *s, size_t from, size_t last, struct kmeta_buffer *out)
{
	struct table_state *v = table_of(s);
	const struct table_look *look = look_of(v);
	struct table_row row;
	struct kmeta_buffer cell = { 0 };

	if (!table_is_free(s))
		return;
	for (size_t i = 0; i < look->count; i++)
		kmeta_buffer_format(out, "%s%c", column_at(v, i)->name,
		                    i + 1 < look->count ? '\t' : '\n');
	for (size_t i = from; i <= last && table_row(&v->table, i, &row); i++)
		for (size_t j = 0; j < look->count; j++) {
			struct table_value value;

			cell.size = 0;
			table_cell(&row, column_at(v, j), &value, &cell);
			if (!s->model->raw_cells && quote_is_formula(kmeta_buffer_bytes(&cell)))
				buffer_char(out, '\'');
			quote_terminal(out, kmeta_buffer_bytes(&cell));
			kmeta_buffer_add(out, j + 1 < look->count ? "\t" : "\n", 1);
		}
	out->failed |= !buffer_close(&cell);
}
