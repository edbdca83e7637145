/* SPDX-License-Identifier: Apache-2.0 */
/* long_names.c: draws lines and cells whose long names give way to the rest. */
#include "long_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "../../common/output/columns.h"
#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "find_names.h"
#include "shorten.h"

/* With fewer columns, a name is hard to recognize. */
enum { READABLE_NAME = 24 };

/* More than any screen has. The line of a huge record is not measured to its end. */
enum { MOST_COLUMNS = 10000 };

/* ---- the names of the screen ---- */

static void collect_name(struct long_names *names, struct kmeta_bytes name, bool is_at_cursor)
{
	if (names->count)
		return;
	buffer_add(&names->text, name.data, name.size);
	buffer_char(&names->text, '\n');
	if (is_at_cursor)
		buffer_format(&names->at_cursor, "%s%.*s", names->at_cursor.size ? "  " : "",
		              BYTES_ARGS(name));
}

bool long_names_complete(struct long_names *names)
{
	struct kmeta_bytes rest = kmeta_buffer_bytes(&names->text);
	size_t all = 0;

	if (!names->needs_shortening)
		return false;
	while (rest.size && ARRAY_RESERVE(names->at, names->capacity, all + 1))
		names->at[all++] = bytes_take_until(&rest, '\n');
	array_sort(names->at, all, sizeof(*names->at), bytes_order);
	for (size_t i = 0; i < all; i++)
		if (!i || !bytes_equal(names->at[i], names->at[names->count - 1]))
			names->at[names->count++] = names->at[i];
	return names->count;
}

void long_names_release(struct long_names *names)
{
	kmeta_buffer_release(&names->text);
	kmeta_buffer_release(&names->at_cursor);
	free(names->at);
	*names = (struct long_names){ 0 };
}

/* ---- a row: it is drawn in parts, and its place is what remains of the area and of the line ---- */

static int columns_between(const uint8_t *from, const uint8_t *end)
{
	struct kmeta_bytes text = bytes_at(from, (size_t)(end - from));
	int width = 0;

	while (text.size && width < MOST_COLUMNS)
		if (!columns_skip_escape(&text))
			width += wcwidth(columns_next_character(&text)) == 2 ? 2 : 1;
	return width;
}

static void draw_part(const struct wrapped *line, struct row_place place)
{
	grid_put(place.grid, place.area, place.row, place.shift, line->text, line->style);
	if (line->pattern)
		pattern_mark(line->pattern, place.grid, place.area, place.row, place.shift,
		             line->plain);
	grid_mark(place.grid, place.area, place.row, line->marked.from - place.shift,
	          line->marked.end - line->marked.from, STYLE_MATCH);
}

static void move_right(struct row_place *place, int columns)
{
	place->area.x += columns;
	place->area.width -= columns;
}

/* The grid ends the part before a gap with its mark, which stands for a match in the gap too. */
static void draw_up_to_gap(const struct wrapped *line, struct row_place *place, int from, int end)
{
	struct row_place part = *place;
	int match, match_end;

	part.area.width = from - place->shift + 1;
	draw_part(line, part);
	if (line->pattern && pattern_columns(line->pattern, line->plain, &match, &match_end) &&
	    match < end && match_end > from)
		grid_mark(part.grid, part.area, part.row, part.area.width - 1, 1, STYLE_MATCH);
	move_right(place, part.area.width);
	place->shift = end;
}

/* Draws the line up to the last gap of a name. */
static void draw_shortened(struct long_names *names, const struct wrapped *line,
                           struct row_place *place, struct kmeta_bytes name, int room)
{
	struct short_name s;
	char number[32];

	if (room < SHORTEST_NAME || grid_text_width(name) <= room)
		return;
	names->needs_shortening = true;
	if (!names->count)
		return;
	s = shorten_name(name, room, (struct name_list){ names->at, names->count });
	for (const struct name_gap *gap = s.gaps; gap < s.gaps + s.count; gap++)
		draw_up_to_gap(line, place, columns_between(line->text.data, name.data + gap->from),
		               columns_between(line->text.data, name.data + gap->end));
	if (!s.number)
		return;
	snprintf(number, sizeof(number), NAME_NUMBER_FORMAT, s.number);
	grid_put(place->grid, place->area, place->row, 0, bytes_of(number),
	         line->style | STYLE_DIM);
	move_right(place, grid_text_width(bytes_of(number)));
}

/*
 * The names from "first" on and the facts get equal shares. The length of the facts does not count,
 * so that a name looks the same in all of its lines.
 */
static int room_for_name(struct kmeta_bytes line, const struct line_names *found, size_t first,
                         struct row_place place)
{
	const struct kmeta_bytes name = found->at[first];
	const int left = place.area.width - (columns_between(line.data, name.data) - place.shift);
	const int after = columns_between(name.data + name.size, line.data + line.size);

	if (!after || grid_text_width(name) + after <= left)
		return left;
	/* The last column may have the mark of a cut line. */
	return MAX(left / (int)(found->count - first + 1), MIN(READABLE_NAME, left - 1));
}

/* Draws the line up to the end of a name, and pads that to the width of its column. */
static void draw_in_column(struct long_names *names, const struct wrapped *line,
                           struct row_place *place, struct kmeta_bytes name)
{
	const int start = columns_between(line->text.data, name.data);
	struct wrapped head = *line;
	struct row_place part = *place;

	head.text.size = (size_t)(name.data + name.size - line->text.data);
	head.plain = head.text;
	draw_shortened(names, &head, &part, name, line->first_column);
	if (!part.shift)
		return;
	draw_part(&head, part);
	move_right(place, start + line->first_column);
	place->shift = start + grid_text_width(name);
}

static bool is_in_first_column(const struct wrapped *line, struct kmeta_bytes name, int width)
{
	return line->first_column && line->first_column + SHORTEST_NAME < width &&
	       chars_trim(line->text).data == name.data;
}

static bool overflows(struct kmeta_bytes line, int width)
{
	return line.size && columns_between(line.data, line.data + line.size) > width;
}

int long_names_draw_line(struct long_names *names, const struct wrapped *line, bool wraps,
                         struct row_place place)
{
	const struct line_names found =
		names && !place.shift ? find_long_names(line->text) : (struct line_names){ 0 };
	const bool is_cut = found.count && overflows(line->text, place.area.width);

	for (size_t i = 0; i < found.count; i++)
		collect_name(names, found.at[i], line->has_cursor && is_cut);
	if (wraps)
		return wrap_draw(line, place.grid, place.area, place.row);
	for (size_t i = 0; is_cut && i < found.count; i++)
		if (is_in_first_column(line, found.at[i], place.area.width))
			draw_in_column(names, line, &place, found.at[i]);
		else
			draw_shortened(names, line, &place, found.at[i],
			               room_for_name(line->text, &found, i, place));
	draw_part(line, place);
	return 1;
}

void long_names_draw_cell(struct long_names *names, const struct wrapped *cell,
                          struct row_place place)
{
	if (names)
		collect_name(names, cell->text,
		             cell->has_cursor && overflows(cell->text, place.area.width));
	if (names && !place.shift && !overflows(cell->text, MOST_COLUMNS - 1))
		draw_shortened(names, cell, &place, cell->text, place.area.width);
	draw_part(cell, place);
}
