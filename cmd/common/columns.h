/* SPDX-License-Identifier: Apache-2.0 */
/* columns.h: measures the width of text on a terminal, and cuts lines. */
#ifndef COMMON_COLUMNS_H
#define COMMON_COLUMNS_H

#include <kmeta.h>
#include <locale.h>

#include "base/port.h"

/*
 * Returns the width of the terminal at standard output, or else COLUMNS, or else 80. 0: a terminal
 * whose width is unknown.
 */
size_t columns_of_terminal(void);

/* Returns the rows of the terminal, or 24. */
size_t columns_rows_of_terminal(void);

/* How to cut lines. */
struct columns {
	locale_t locale; /* for the width of characters */
	bool is_utf8;
	bool color;    /* colour the mark, and end other colours before it */
	bool is_prose; /* wrap at the last blank, and not rather after a comma */
};

/* False: the width of text cannot be measured. */
bool columns_open(struct columns *c, bool color);
void columns_close(struct columns *c);

/*
 * Appends a line. If it is longer than "width" columns, cuts it between characters and adds a mark.
 * Colours take no columns.
 */
void columns_cut(const struct columns *c, size_t width, struct kmeta_bytes line,
                 struct kmeta_buffer *out);

/* Appends a line as rows of at most "width" columns, which end between words if they can. */
void columns_wrap(const struct columns *c, size_t width, size_t indent, struct kmeta_bytes line,
                  struct kmeta_buffer *out);

/* Skips ESC [ NUMBERS LETTER. False: the text does not begin with that. */
bool columns_skip_escape(struct kmeta_bytes *text);

size_t columns_of_line(const struct columns *c, struct kmeta_bytes line);

/*
 * Reads the next character and removes it from "text". Bytes that are not UTF-8 become L'\xfffd'.
 */
wchar_t columns_next_character(struct kmeta_bytes *text);

#endif
