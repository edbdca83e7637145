/* SPDX-License-Identifier: Apache-2.0 */
/* columns.c: measures the width of text on a terminal, and wraps lines. */
#include "columns.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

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
	const int32_t character = utf8_take(text);
	const int announced = *first < 0xe0 || *first > 0xf4 ? 0 : *first < 0xf0 ? 3 : 4;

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

/* Where a row may end. A later kind is better. */
enum row_end { END_ANYWHERE, END_EARLY, END_AT_COMMA, END_AT_BLANK, END_AT_CHANGE, ROW_ENDS };

/* The kind of an end between two characters. An early one leaves most of the row empty. */
static enum row_end end_between(wchar_t last, wchar_t c, bool is_early, bool has_changes)
{
	if (is_early)
		return c == L' ' && last && last != L' ' ? END_EARLY : END_ANYWHERE;
	if (c == L' ')
		return last == L',' && has_changes ? END_AT_CHANGE : END_AT_BLANK;
	return last == L',' ? END_AT_COMMA : END_ANYWHERE;
}

/* Returns how many bytes of a text go into a row: at least one character. */
static size_t row_that_fits(struct kmeta_bytes text, size_t width, bool has_changes)
{
	size_t ends[ROW_ENDS] = { 0 }, column = 0;
	struct kmeta_bytes rest = text;
	wchar_t last = 0;

	while (rest.size) {
		const size_t before = text.size - rest.size;
		wchar_t c;

		if (columns_skip_escape(&rest))
			continue;
		c = columns_next_character(&rest);
		ends[end_between(last, c, column <= width / 3, has_changes)] = before;
		column += width_at(c, column);
		for (size_t kind = ROW_ENDS; column > width && last && kind-- > 0;)
			if (ends[kind])
				return ends[kind];
		last = c;
	}
	return text.size;
}

void columns_wrap(const struct columns *c, size_t width, size_t indent, struct kmeta_bytes line,
                  struct kmeta_buffer *out)
{
	const locale_t before = uselocale(c->locale);
	const bool has_changes = line.size && memmem(line.data, line.size, " -> ", strlen(" -> "));

	indent = indent < width / 2 ? indent : 0;
	for (size_t room = width; line.size; room = width - indent) {
		size_t size = row_that_fits(line, room, has_changes), shown = size;

		while (shown && size < line.size && line.data[shown - 1] == ' ')
			shown--;
		kmeta_buffer_add(out, line.data, shown);
		while (size < line.size && line.data[size] == ' ')
			size++;
		line = (struct kmeta_bytes){ line.data + size, line.size - size };
		if (line.size)
			kmeta_buffer_format(out, "\n%*s", (int)indent, "");
	}
	uselocale(before);
}
