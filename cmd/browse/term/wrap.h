/* SPDX-License-Identifier: Apache-2.0 */
/* wrap.h: wraps lines that are too long for their area. */
#ifndef BROWSE_TERM_WRAP_H
#define BROWSE_TERM_WRAP_H

#include "../../common/output/columns.h"
#include "grid.h"
#include "pattern.h"

struct column_range {
	int from, end;
};

/* A line to draw. Its text may have sequences for colours, "plain" is the same without them. */
struct wrapped {
	struct kmeta_bytes text, plain;
	unsigned style;
	int indent;                    /* of the rows after the first one */
	const struct pattern *pattern; /* matches to mark, or NULL */
	struct column_range marked;    /* like a match */
	size_t enough; /* it is cut after the row with so many of its bytes; 0: never */
};

/* Returns how many rows the line takes in an area of this width, at least one. */
int wrap_height(const struct wrapped *line, int width);

/* True if the line loses rows to "enough". */
bool wrap_is_cut(const struct wrapped *line, int width);

/* True if the first match of the line is not in the rows that it loses to "enough". */
bool wrap_keeps_match(const struct wrapped *line, int width);

/* True if the wrapped line takes at most half of the area. */
bool wrap_leaves_room(const struct wrapped *line, struct area area);

/*
 * Returns true if the line has to wrap to make its first match visible.
 * If it is too long for that, "shift", the number of hidden columns on the left, is changed instead.
 */
bool wrap_shows_match(const struct wrapped *line, struct area area, int *shift);

/* Draws the line from a row of the area on. Returns how many of the remaining rows it took. */
int wrap_draw(const struct wrapped *line, struct grid *grid, struct area area, int row);

/* Draws it in one row, without its first "shift" columns. */
void wrap_draw_cut(const struct wrapped *line, struct grid *grid, struct area area, int row,
                   int shift);

#endif
