/* SPDX-License-Identifier: Apache-2.0 */
/*
 * long_names.h: draws lines and cells whose long names give way to the rest. The short form of a name
 * depends on the other names, so a screen that needs a short form is drawn twice: first to collect
 * the names.
 */
#ifndef BROWSE_TERM_LONG_NAMES_H
#define BROWSE_TERM_LONG_NAMES_H

#include "wrap.h"

/* The names of one screen. Initialize it with { 0 }. */
struct long_names {
	struct kmeta_buffer text; /* a name on each line */
	struct kmeta_bytes *at;   /* the different names, once all are collected */
	size_t count, capacity;
	struct kmeta_buffer at_cursor; /* the names of the cursor's line, if that does not fit */
	bool needs_shortening;
};

/* Where a line or a cell is drawn. */
struct row_place {
	struct grid *grid;
	struct area area;
	int row, shift;
};

/* Ends the first drawing. Returns true if a name did not fit, so the screen must be drawn again. */
bool long_names_complete(struct long_names *names);
void long_names_release(struct long_names *names);

/*
 * Draws a line, and returns how many rows it took. Names stay whole if the line wraps or is shifted,
 * or if "names" is NULL.
 */
int long_names_draw_line(struct long_names *names, const struct wrapped *line, bool wraps,
                         struct row_place place);

/* The same for a cell whose whole text is a name. */
void long_names_draw_cell(struct long_names *names, const struct wrapped *cell,
                          struct row_place place);

#endif
