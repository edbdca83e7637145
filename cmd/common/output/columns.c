/* SPDX-License-Identifier: Apache-2.0 */
/* columns.c: measures the width of text on a terminal, and wraps lines. */
#include "columns.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/port.h"

enum {
	DEFAULT_WIDTH = 80,
	DEFAULT_ROWS = 24,
	WIDTH_LIMIT = 10000,
	TAB_WIDTH = 8,
	UNKNOWN = 0xfffd,
	ESCAPE = 0x1b
};

static size_t width_of_environment(void)
{
	const char *columns = getenv("COLUMNS");
	const int given = columns ? atoi(columns) : 0;

	return given > 0 && given < WIDTH_LIMIT ? (size_t)given : 0;
}

size_t columns_rows_of_terminal(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row ? size.ws_row
	                                                                   : DEFAULT_ROWS;
}

bool columns_terminal_has_size(void)
{
	struct winsize size;

	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row || size.ws_col;
}

size_t columns_of_terminal(void)
{
	const size_t given = width_of_environment();
	struct winsize size;

	if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0)
		return size.ws_col ? size.ws_col : given;
	return given ? given : DEFAULT_WIDTH;
}

/* ---- characters ---- */

wchar_t columns_next_character(struct kmeta_bytes *text)
{
	const uint8_t *first = text->data;
	const int announced = *first < 0xe0 || *first > 0xf4 ? 0 : *first < 0xf0 ? 3 : 4;
	int32_t character;

	if (*first < 0x80) {
		*text = bytes_at(first + 1, text->size - 1);
		return *first;
	}
	character = utf8_take(text);
	/* An overlong or too large sequence is one unknown character, not one for each byte. */
	while (text->size && text->data - first < announced && (*text->data & 0xc0) == 0x80) {
		text->data++;
		text->size--;
	}
	return character < 0 ? UNKNOWN : (wchar_t)character;
}

bool columns_skip_escape(struct kmeta_bytes *text)
{
	size_t size = 2;

	if (text->size < 3 || text->data[0] != ESCAPE || text->data[1] != '[')
		return false;
	while (size < text->size && text->data[size] < '@')
		size++;
	size += size < text->size;
	text->data += size;
	text->size -= size;
	return true;
}

/*
 * Returns the width of a character. Terminals mostly use one column for a character without a known
 * width.
 */
static size_t width_at(wchar_t c, size_t column)
{
	const int width = wcwidth(c);

	if (c == L'\t')
		return TAB_WIDTH - column % TAB_WIDTH;
	if (char_is_invisible((int32_t)c))
		return strlen("\\u00a0");
	return width < 0 ? 1 : (size_t)width;
}

/* ---- measuring ---- */

bool columns_open(struct columns *c, bool color)
{
	/* The text is UTF-8 in any locale, and containers mostly have none. */
	c->locale = newlocale(LC_CTYPE_MASK, PORT_UTF8_LOCALE, (locale_t)0);
	if (!c->locale)
		c->locale = newlocale(LC_CTYPE_MASK, "", (locale_t)0);
	if (!c->locale)
		c->locale = newlocale(LC_CTYPE_MASK, "C", (locale_t)0);
	c->color = color;
	return c->locale;
}

void columns_close(struct columns *c)
{
	if (c->locale)
		freelocale(c->locale);
	c->locale = (locale_t)0;
}

size_t columns_of_line(const struct columns *c, struct kmeta_bytes line)
{
	const locale_t before = uselocale(c->locale);
	size_t column = 0;

	while (line.size)
		if (!columns_skip_escape(&line))
			column += width_at(columns_next_character(&line), column);
	uselocale(before);
	return column;
}

struct kmeta_bytes columns_cut(const struct columns *c, struct kmeta_bytes text, size_t width)
{
	const locale_t before = uselocale(c->locale);
	struct kmeta_bytes rest = text;
	size_t size = 0;

	for (size_t column = 0;
	     rest.size && (column += width_at(columns_next_character(&rest), column)) <= width;)
		size = text.size - rest.size;
	uselocale(before);
	return (struct kmeta_bytes){ text.data, size };
}

/* ---- wrapping ---- */

/* Text that stays in one row. */
struct piece {
	size_t size, columns;
	wchar_t last;
	bool is_split; /* it was too long */
};

static bool is_any_of(wchar_t c, const char *characters)
{
	while (*characters && c != (wchar_t)*characters)
		characters++;
	return *characters;
}

static size_t width_in_row(const struct wrapping *w, wchar_t c, size_t column)
{
	return w->has_cells || columns_is_plain(c) ? (size_t)columns_of_cell(c)
	                                           : width_at(c, column);
}

/* Measures up to a blank or through one of "ends", but at most "room" columns or one character. */
static struct piece measure_piece(const struct wrapping *w, const char *ends, size_t room)
{
	struct kmeta_bytes rest = w->rest;
	struct piece p = { 0 };

	for (; rest.size; p.size = w->rest.size - rest.size) {
		const bool is_sign = p.columns == 1 && is_any_of(p.last, "+-~!,;/");
		wchar_t c;
		size_t columns;

		if (columns_skip_escape(&rest))
			continue;
		c = columns_next_character(&rest);
		if (!is_sign && (c == L' ' || is_any_of(p.last, ends)))
			break;
		columns = p.columns + width_in_row(w, c, p.columns);
		p.is_split = columns > room && p.columns;
		if (p.is_split)
			break;
		p.columns = columns;
		p.last = c;
	}
	return p;
}

/* Returns the largest that fits a row: a word, an item of a list, or a part of a path. */
static struct piece largest_piece(const struct wrapping *w)
{
	struct piece p = { .is_split = true };

	if (w->last == L' ')
		p = measure_piece(w, "", w->width - w->indent);
	if (p.is_split && is_any_of(w->last, " ,"))
		p = measure_piece(w, ",", w->width);
	return p.is_split ? measure_piece(w, ",/=:", w->width) : p;
}

static void pass_piece(struct wrapping *w, struct piece p)
{
	w->rest = bytes_at(w->rest.data + p.size, w->rest.size - p.size);
	w->column += p.columns;
	w->last = p.last;
	w->is_split = p.is_split;
}

static void pass_blanks(struct wrapping *w)
{
	while (w->rest.size && *w->rest.data == ' ')
		pass_piece(w, (struct piece){ .size = 1, .columns = 1, .last = L' ' });
}

/* Returns the indent of the first row. */
static size_t begin_wrapping(struct wrapping *w)
{
	w->has_changes = bytes_find(w->rest, " -> ");
	w->indent = w->indent < w->width / 2 ? w->indent : 0;
	w->last = L' ';
	pass_blanks(w);
	return w->column;
}

struct wrapped_row columns_next_row(struct wrapping *w)
{
	/* Indented, the rest of a split piece would look like a word. */
	const size_t indent = !w->rows++ ? begin_wrapping(w) : w->is_split ? 0 : w->indent;
	struct piece p = largest_piece(w);
	const size_t spare = w->width - MIN(p.columns, w->width);
	struct wrapped_row row = { { w->rest.data, 0 }, MIN(indent, spare), w->column, 0 };
	struct wrapped_row up_to_change = { 0 };
	struct wrapping after_change = *w;

	while (w->rest.size) {
		pass_piece(w, p);
		row.text.size = (size_t)(w->rest.data - row.text.data);
		row.columns = w->column - row.from;
		pass_blanks(w);
		/* In a list of changes, the old and the new value stay together. */
		if (w->has_changes && p.last == L',' && w->last == L' ' &&
		    row.columns > (w->width - row.indent) / 3) {
			up_to_change = row;
			after_change = *w;
		}
		p = largest_piece(w);
		if (p.columns && row.indent + w->column - row.from + p.columns > w->width)
			break;
	}
	if (!w->rest.size || !up_to_change.columns)
		return row;
	*w = after_change;
	return up_to_change;
}

void columns_wrap(const struct columns *c, size_t width, size_t indent, struct kmeta_bytes line,
                  struct kmeta_buffer *out)
{
	struct wrapping w = { .rest = line, .width = width, .indent = indent };
	const locale_t before = uselocale(c->locale);

	while (w.rest.size) {
		const struct wrapped_row row = columns_next_row(&w);

		buffer_fill(out, ' ', row.indent);
		buffer_add(out, row.text.data, row.text.size);
		buffer_text(out, w.rest.size ? "\n" : "");
	}
	uselocale(before);
}
