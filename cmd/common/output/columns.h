/* SPDX-License-Identifier: Apache-2.0 */
/* columns.h: measures the width of text on a terminal, and wraps lines. */
#ifndef COMMON_COLUMNS_H
#define COMMON_COLUMNS_H

#include <kmeta.h>
#include <locale.h>
#include <wchar.h>

#include "core/base/port.h"

/* A name with more columns than this gives way to the rest of its line. */
enum { LONG_NAME = 34 };

/* Stands in a row for a name that is on a line above it. */
#define NAME_ABOVE "↑"

static inline const char *columns_name_above(bool is_ascii)
{
	return is_ascii ? "^" : NAME_ABOVE;
}

/* Ends a text that was cut, in one column. */
static inline const char *columns_cut_sign(bool is_ascii)
{
	return is_ascii ? ">" : "…";
}

/*
 * Returns the width of the terminal at standard output, or else COLUMNS, or else 80. 0: a terminal
 * whose width is unknown.
 */
size_t columns_of_terminal(void);

/* False if the terminal reports neither rows nor columns. */
bool columns_terminal_has_size(void);

/* Returns the rows of the terminal, or 24. */
size_t columns_rows_of_terminal(void);

struct columns {
	locale_t locale; /* for the width of characters */
	bool color;
};

/* False: the width of text cannot be measured. */
bool columns_open(struct columns *c, bool color);
void columns_close(struct columns *c);

/* Nearly all text is printable ASCII, for which wcwidth() is needlessly slow. */
static inline bool columns_is_plain(wchar_t c)
{
	return c >= L' ' && c <= L'~';
}

/* In a grid of cells, every character takes one column or two. */
static inline int columns_of_cell(wchar_t c)
{
	return !columns_is_plain(c) && wcwidth(c) == 2 ? 2 : 1;
}

/* A line that is being wrapped. Set the first group, and the rest to 0. */
struct wrapping {
	struct kmeta_bytes rest;
	size_t width, indent;
	bool has_cells; /* every character takes one or two columns, even a tab or an accent */

	size_t rows, column; /* taken so far */
	wchar_t last;        /* before the rest */
	bool is_split;       /* the rest begins inside a piece */
	bool has_changes;
};

struct wrapped_row {
	struct kmeta_bytes text;
	size_t indent;
	size_t from, columns; /* of the line */
};

/*
 * Takes the next row, measured in the thread's locale. A row ends at a blank or, in a word that is too
 * long, after one of , / = and :. A piece gives up its indent before it is split, and keeps its sign.
 */
struct wrapped_row columns_next_row(struct wrapping *w);

/* Appends a line as rows of at most "width" columns, which end between words if they can. */
void columns_wrap(const struct columns *c, size_t width, size_t indent, struct kmeta_bytes line,
                  struct kmeta_buffer *out);

/* Returns the longest start of a text without colours that takes at most "width" columns. */
struct kmeta_bytes columns_cut(const struct columns *c, struct kmeta_bytes text, size_t width);

/* Skips ESC [ NUMBERS LETTER. False: the text does not begin with that. */
bool columns_skip_escape(struct kmeta_bytes *text);

size_t columns_of_line(const struct columns *c, struct kmeta_bytes line);

/*
 * Reads the next character and removes it from "text". Bytes that are not UTF-8 become L'\xfffd'.
 */
wchar_t columns_next_character(struct kmeta_bytes *text);

#endif
