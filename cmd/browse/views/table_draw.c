/* SPDX-License-Identifier: Apache-2.0 */
/* table_draw.c: draws the visible rows of a table. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "../term/heading.h"
#include "../term/pane.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/quote.h"
#include "core/record/acl.h"
#include "table_view.h"

enum { HEAD_LINE = 1, TABLE_HEAD = 2 };

/* If a cell is shifted to show a match, 1/BEFORE_MATCH of it shows the text before the match. */
enum { BEFORE_MATCH = 3 };

/* The text of a cell, printed once, measured, and then drawn. */
struct cell_text {
	size_t start, size;
	int width;
	unsigned style;
};

/* The rows that may come onto the screen. They are numbered from "first" on. */
struct cells {
	struct kmeta_buffer text, headings;
	struct cell_text *at;   /* of each column of the look, row by row */
	size_t *heading_starts; /* of each row, and the end */
	size_t first, rows;
	struct area area;
};

/* ---- cells ---- */

static bool is_denying_cell(const struct column *column, const struct table_value *value)
{
	return !strcmp(column->name, "permission") && value->kind == VALUE_NUMBER &&
	       (int)value->number == ACL_DENY;
}

/* Problems and denials have a colour. Plain red would be fainter than "allow" in xterm's palette. */
static unsigned style_of_cell(const struct column *column, const struct table_value *value)
{
	const bool some =
		(value->kind == VALUE_NUMBER || value->kind == VALUE_LIST) && value->number > 0;

	if (is_denying_cell(column, value))
		return STYLE_BOLD | (unsigned)RED;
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
		table_joined_cell(row, column, &value, &cells->text);
		cell->size = cells->text.size - cell->start;
		cell->style = style_of_cell(column, &value);
		if (cells->text.failed)
			return;
		cell->width = grid_text_width(buffer_slice(&cells->text, cell->start, cell->size));
		if (column->flags & COLUMN_NAME)
			name_widths_add(&v->names[v->kind], look->columns[i], (size_t)cell->width);
		else if (cell->width > look->widths[look->columns[i]])
			look->widths[look->columns[i]] = cell->width;
	}
}

static bool stands_above(const struct table_state *v, const struct column_slot *slot,
                         const struct cell_text *cell)
{
	return cell->width > slot->width && table_moves_cells(v, slot);
}

static void make_headings(struct table_state *v, struct cells *cells)
{
	const struct column_slot *end = v->slots + v->slots_count;
	size_t names = 0;

	for (const struct column_slot *slot = v->slots; slot < end; slot++)
		names += table_moves_cells(v, slot);
	for (size_t row = 0; row < cells->rows; row++) {
		for (const struct column_slot *slot = v->slots; slot < end; slot++) {
			const struct cell_text *cell =
				&cells->at[row * look_of(v)->count + slot->at];

			if (stands_above(v, slot, cell))
				heading_add(&cells->headings,
				            names > 1 ? table_title(column_at(v, slot->at)) : NULL,
				            buffer_slice(&cells->text, cell->start, cell->size));
		}
		cells->heading_starts[row + 1] = cells->headings.size;
	}
}

/* Prints the rows before "end", and arranges the columns for them. False: out of memory. */
static bool make_cells(struct table_state *v, struct cells *cells, size_t first, size_t end)
{
	struct table_row row;

	end = MIN(end, v->table.count);
	*cells = (struct cells){ .first = first, .rows = end - MIN(first, end), .area = v->rows };
	cells->at = calloc(cells->rows * look_of(v)->count + 1, sizeof(*cells->at));
	cells->heading_starts = calloc(cells->rows + 1, sizeof(*cells->heading_starts));
	for (size_t i = 0; cells->at && i < cells->rows; i++)
		if (table_row(&v->table, first + i, &row))
			make_row(v, cells, i, &row);
	if (!cells->at || !cells->heading_starts || cells->text.failed)
		return false;
	table_arrange(v);
	make_headings(v, cells);
	return !cells->headings.failed;
}

static void release_cells(struct cells *cells)
{
	free(cells->at);
	free(cells->heading_starts);
	kmeta_buffer_release(&cells->text);
	kmeta_buffer_release(&cells->headings);
}

/* ---- rows of varying height ---- */

static struct kmeta_bytes heading_of_row(const struct cells *cells, size_t row)
{
	const size_t start = cells->heading_starts[row], end = cells->heading_starts[row + 1];

	return start < end ? buffer_slice(&cells->headings, start, end - start) : bytes_of("");
}

static struct kmeta_bytes names_above_row(const struct cells *cells, size_t row, bool is_top)
{
	return heading_after(heading_of_row(cells, row),
	                     is_top ? bytes_of("") : heading_of_row(cells, row - 1));
}

static int height_of_row(const void *context, size_t row, bool is_top)
{
	const struct cells *cells = context;

	return 1 + heading_height(names_above_row(cells, row, is_top), cells->area);
}

static struct pane pane_of_cells(const struct cells *cells)
{
	return (struct pane){ cells->rows, cells->area.height, height_of_row, cells };
}

static size_t most_rows(const struct table_state *v)
{
	return (size_t)MAX(v->rows.height, 1);
}

/* Brings the cursor into sight, and makes the cells of the screen. False: out of memory. */
static bool scroll_rows(struct table_state *v, struct cells *cells)
{
	const size_t rows = most_rows(v), last_page = v->table.count - MIN(rows, v->table.count);
	size_t top, least;
	struct pane pane;

	v->cursor = line_after(v->cursor, 0, v->table.count);
	top = v->to_match ? top_for_middle(v->cursor, v->rows.height) : MIN(v->top, v->cursor);
	top = MAX(top, v->cursor - MIN(rows - 1, v->cursor));
	if (!make_cells(v, cells, MIN(top, last_page), top + rows + (v->to_match ? rows / 2 : 0)))
		return false;
	v->top = 0;
	if (!cells->rows)
		return true;
	pane = pane_of_cells(cells);
	least = pane_top_for(&pane, v->cursor - cells->first,
	                     v->to_match ? (pane.height + 1) / 2 : pane.height);
	/* Do not show empty lines below the last row. */
	v->top = cells->first + pane_top_for(&pane, pane.count - 1, pane.height);
	v->top = MIN(v->top, MAX(top, cells->first + least));
	return true;
}

void table_turn_page(struct table_state *v, enum motion motion)
{
	const bool is_down = motion_lines(motion, 1) > 0;
	const size_t rows = most_rows(v);
	struct cells cells;
	size_t first;

	/* Keys that were typed ahead may have moved the cursor since the last drawing. */
	scroll_rows(v, &cells);
	release_cells(&cells);
	first = v->top - (is_down ? 0 : MIN(rows, v->top));
	if (make_cells(v, &cells, first, v->top + (is_down ? 2 * rows : rows))) {
		const struct pane pane = pane_of_cells(&cells);
		size_t top = v->top - first, cursor = v->cursor - first;

		pane_turn(&pane, motion, &top, &cursor);
		v->top = first + top;
		v->cursor = first + cursor;
	}
	release_cells(&cells);
}

size_t table_row_at(struct table_state *v, int y)
{
	size_t row = v->table.count;
	struct cells cells;

	if (make_cells(v, &cells, v->top, v->top + most_rows(v)) && y >= v->rows.y) {
		const struct pane pane = pane_of_cells(&cells);

		row = v->top + pane_line_at(&pane, 0, y - v->rows.y);
	}
	release_cells(&cells);
	return row;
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

static void draw_table_cell(struct screen *s, const struct cells *cells, size_t row,
                            const struct column_slot *slot, int y)
{
	struct table_state *v = table_of(s);
	const struct cell_text *cell = &cells->at[row * look_of(v)->count + slot->at];
	const struct kmeta_bytes text = buffer_slice(&cells->text, cell->start, cell->size);
	const struct pattern *pattern = s->model->search.pattern;
	const int shift = cells->first + row == v->cursor
	                          ? shift_to_match(pattern, text, cell->width, slot->width)
	                          : 0;
	const int indent = column_at(v, slot->at)->flags & COLUMN_RIGHT
	                           ? MAX(slot->width - cell->width, 0)
	                           : 0;
	const struct area inside = { v->rows.y, v->rows.x + slot->x + indent, v->rows.height,
		                     slot->width - indent };
	const struct wrapped line = {
		.text = text, .plain = text, .style = cell->style, .pattern = pattern
	};

	if (stands_above(v, slot, cell)) {
		grid_put(&s->grid, inside, y, 0, bytes_of(NAME_ABOVE), NAME_COLOR);
		return;
	}
	wrap_draw_cut(&line, &s->grid, inside, y, shift);
	if (shift > 0)
		grid_put(&s->grid, inside, y, 0, bytes_of("…"), cell->style);
}

static void draw_cells(struct screen *s, const struct cells *cells)
{
	struct table_state *v = table_of(s);
	size_t row = v->top - cells->first;
	int y = 0;

	for (v->visible = 0; row < cells->rows; row++, y++, v->visible++) {
		const struct kmeta_bytes names = names_above_row(cells, row, !y);
		const int above = heading_height(names, v->rows);

		if (y + above >= v->rows.height)
			return;
		heading_draw(names, s->model->search.pattern, &s->grid, v->rows, y);
		y += above;
		for (size_t i = 0; i < v->slots_count; i++)
			draw_table_cell(s, cells, row, &v->slots[i], y);
		if (cells->first + row == v->cursor)
			grid_select_row(&s->grid, v->rows, y, s->focus == FOCUS_VIEW);
		else if (selected_has(&v->selected, v->cursor, cells->first + row))
			grid_select_row(&s->grid, v->rows, y, false);
	}
	v->visible += v->rows.height - y;
}

/* Counts the columns from "first" on that a screen without a limit would show. */
static size_t columns_from(const struct table_state *v, size_t first)
{
	size_t count = 0;

	for (size_t i = first; i < v->looks[v->kind].count; i++)
		count += !table_omits_column(v, i);
	return count;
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
		const struct column_slot *slot = &v->slots[i];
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
	if (v->slots_count && columns_from(v, v->slots[v->slots_count - 1].at + 1))
		grid_format(&s->grid, (struct area){ area.y, area.x + area.width - 1, 1, 1 }, 0,
		            STYLE_BOLD, "…");
	grid_mark_row(&s->grid, area, 0, STYLE_UNDERLINE);
}

static const struct {
	const char *name;
	unsigned color;
	bool always; /* also if it is 0 */
} totals[] = {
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

	for (size_t i = 0; i < COUNT(totals); i++) {
		const bool some = t->totals.of[i].least != 0;
		const struct form_text count = count_text(t->totals.of[i]);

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
	const size_t all = kmeta_list_count(v->table.list), count = columns_from(v, 0);
	struct kmeta_buffer text = { 0 }, note = { 0 };
	size_t terms;
	int width;

	/* Put the result of the terms first, since the line may be cut. */
	if (v->terms.list.count)
		kmeta_buffer_format(&text, "%zu of %zu rows  ", v->table.count, all);
	terms = text.size;
	if (!v->table.about->counts_partitions)
		kmeta_buffer_format(&text, "%s %s  ", kmeta_entity_kind_group(v->kind),
		                    count_text((struct count){ (int64_t)all,
		                                               partial_lacks_base(v->table.image) })
		                            .at);
	width = (int)text.size;
	if (v->table.about->counts_partitions)
		width += put_totals(&v->table, false, &text);
	if (v->table.about->counts_partitions && width - TABLE_GAP > area.width) {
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

	if (partial_lacks_base(v->table.image))
		grid_format(&s->grid, area, 0, STYLE_BOLD,
		            "no known rows%s the records before offset %lld are missing",
		            kmeta_list_count(v->table.list) ? " match the filter;" : ":",
		            (long long)v->table.image->partial_from);
	else if (!kmeta_list_count(v->table.list) && !s->model->is_checkpoint &&
	         s->model->cursor.there && !cursor_is_last(s->model) &&
	         !cursor_batch_is_at_end(s->model))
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
	if (scroll_rows(v, &cells)) {
		if (counts)
			draw_headline(s, area);
		if (area.height > counts)
			draw_columns(s, head);
		if (!cells.rows)
			say_why_empty(s, v->rows);
		draw_cells(s, &cells);
	}
	v->to_match = false;
	release_cells(&cells);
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
			(value.kind == VALUE_LIST && !s->model->raw_cells &&
			                 scalar_is_simple(kmeta_buffer_bytes(&cell))
			         ? quote_list
			         : quote_terminal)(out, kmeta_buffer_bytes(&cell));
			kmeta_buffer_add(out, j + 1 < look->count ? "\t" : "\n", 1);
		}
	out->failed |= !buffer_close(&cell);
}
