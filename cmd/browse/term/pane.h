/* SPDX-License-Identifier: Apache-2.0 */
/* pane.h: scrolls and pages through numbered lines of varying height. */
#ifndef BROWSE_TERM_PANE_H
#define BROWSE_TERM_PANE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum motion {
	LINE_DOWN,
	LINE_UP,
	HALF_DOWN,
	HALF_UP,
	PAGE_DOWN,
	PAGE_UP,
	TO_START,
	TO_END,
	TO_LEFT,
	TO_RIGHT
};

static inline bool motion_scrolls(enum motion motion)
{
	return motion >= HALF_DOWN && motion <= PAGE_UP;
}

/* Returns how many lines a motion goes down in a pane of this height. Negative: up. */
int64_t motion_lines(enum motion motion, int height);

struct pane {
	size_t count;
	int height;
	/* Returns at least 1. A line may be higher at the top, where it repeats its heading. */
	int (*height_of)(const void *context, size_t line, bool is_top);
	const void *context;
};

/* Returns the line in a row of the pane, or "count". */
size_t pane_line_at(const struct pane *p, size_t top, int row);

/* Returns the earliest top with which a line is whole within the first "rows". */
size_t pane_top_for(const struct pane *p, size_t line, int rows);

/* Returns the last whole line, or "top" if there is none. */
size_t pane_last(const struct pane *p, size_t top);

/* Turns a page or half of one, and skips no line. The cursor moves as far, but stays on the page. */
void pane_turn(const struct pane *p, enum motion motion, size_t *top, size_t *cursor);

#endif
