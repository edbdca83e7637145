/* SPDX-License-Identifier: Apache-2.0 */
/* grid.h: a screen as cells, for a terminal or a printed page. */
#ifndef BROWSE_GRID_H
#define BROWSE_GRID_H

#include <kmeta.h>
#include <wchar.h>

/*
 * The style of a cell: a colour as terminals number it (1 red ... 6 cyan; 0: the default), and
 * bits.
 */
enum {
	STYLE_COLOR = 0x07, /* mask */
	STYLE_BOLD = 0x08,
	STYLE_DIM = 0x10,
	STYLE_REVERSE = 0x20,
	STYLE_UNDERLINE = 0x40,
	STYLE_SELECTED = 0x80, /* the cursor's line in a part without the focus */
	STYLE_BAR = 0x100,     /* the colour is the background */
	STYLE_MATCH = STYLE_BOLD | STYLE_UNDERLINE
};

enum { RED = 1, GREEN, YELLOW, BLUE, MAGENTA, CYAN };

struct cell {
	wchar_t text;
	uint8_t width; /* 0: the right half of a wide character */
	uint16_t style;
};

struct grid {
	int width, height;
	struct cell *cells;
	int cursor_y, cursor_x; /* of the text cursor; -1: hidden */
};

/* Returns a bar as wide as a cell, with a height from 0 to GRID_BARS. */
enum { GRID_BARS = 8 };

const char *grid_bar(int64_t height);

/* A part of a grid. */
struct area {
	int y, x, height, width;
};

/* False: out of memory. */
bool grid_resize(struct grid *g, int width, int height);
void grid_release(struct grid *g);
void grid_clear(struct grid *g);

/*
 * Returns true if an area is empty because its lines end before the visible columns. "shift" is
 * then reduced, and the caller draws again.
 */
bool grid_shift_back(const struct grid *g, struct area area, int *shift);

/*
 * Puts text into one row of an area, without its first "shift" columns. Colour sequences in it (ESC
 * [ N m) add to the style. Other characters that a terminal could act on become question marks. If
 * the text is longer than the area, its last column has a mark.
 */
void grid_put(struct grid *g, struct area area, int row, int shift, struct kmeta_bytes text,
              unsigned style);

/*
 * The same for a part of a text: "now" is the style at its beginning, and becomes that at its end.
 */
void grid_put_part(struct grid *g, struct area area, int row, int shift, struct kmeta_bytes text,
                   unsigned style, unsigned *now);

__attribute__((format(printf, 5, 6))) void grid_format(struct grid *g, struct area area, int row,
                                                       unsigned style, const char *format, ...);

/* Add a style to some columns of an area's row, or to the whole row. */
void grid_mark(struct grid *g, struct area area, int row, int from, int columns, unsigned style);
void grid_mark_row(struct grid *g, struct area area, int row, unsigned style);

/* Highlights the row with the cursor of a part. */
void grid_select_row(struct grid *g, struct area area, int row, bool focused);

/* Appends the text of the rows from "from" to before "end", without blanks at the ends of lines. */
void grid_print(const struct grid *g, int from, int end, struct kmeta_buffer *out);

/* Returns how many columns a text without colour sequences takes. */
int grid_text_width(struct kmeta_bytes text);

/* Appends a character as UTF-8. */
void grid_add_character(struct kmeta_buffer *out, wchar_t c);

#endif
