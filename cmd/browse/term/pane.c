/* SPDX-License-Identifier: Apache-2.0 */
/* pane.c: scrolls and pages through numbered lines of varying height. */
#include "pane.h"

#include <stdlib.h>
#include <sys/param.h>

int64_t motion_lines(enum motion motion, int height)
{
	const int page = height > 1 ? height - 1 : 1, half = page / 2 + 1;
	const int lines[] = { [LINE_DOWN] = 1,         [LINE_UP] = -1,       [HALF_DOWN] = half,
		              [HALF_UP] = -half,       [PAGE_DOWN] = page,   [PAGE_UP] = -page,
		              [TO_START] = -INT32_MAX, [TO_END] = INT32_MAX, [TO_LEFT] = 0,
		              [TO_RIGHT] = 0 };

	return lines[motion];
}

size_t pane_line_at(const struct pane *p, size_t top, int row)
{
	for (size_t line = top; line < p->count; line++) {
		row -= p->height_of(p->context, line, line == top);
		if (row < 0)
			return line;
	}
	return p->count;
}

size_t pane_top_for(const struct pane *p, size_t line, int rows)
{
	for (; line; line--) {
		rows -= p->height_of(p->context, line, false);
		if (rows < p->height_of(p->context, line - 1, true))
			break;
	}
	return line;
}

size_t pane_last(const struct pane *p, size_t top)
{
	return MAX(pane_line_at(p, top, p->height), top + 1) - 1;
}

/* Half a page is half of the lines that are visible. */
static int64_t most_lines(const struct pane *p, enum motion motion, size_t top)
{
	const bool is_half = motion == HALF_DOWN || motion == HALF_UP;
	const size_t bottom = is_half ? pane_line_at(p, top, p->height - 1) : p->count;

	return motion_lines(motion, bottom < p->count ? (int)(bottom - top + 1) : p->height);
}

void pane_turn(const struct pane *p, enum motion motion, size_t *top, size_t *cursor)
{
	size_t from, most;
	int64_t lines;

	if (!p->count)
		return;
	from = MIN(*top, p->count - 1);
	lines = most_lines(p, motion, from);
	most = (size_t)llabs(lines);
	if (lines > 0) {
		*top = MIN(MAX(pane_last(p, from), from + 1), MIN(from + most, p->count - 1));
		*cursor += *top - from;
	} else {
		*top = from ? MIN(pane_top_for(p, from, p->height), from - 1) : 0;
		*top = MAX(*top, from - MIN(most, from));
		*cursor -= MIN(*top ? from - *top : most, *cursor);
	}
	*cursor = MIN(*cursor, pane_last(p, *top));
}
