/* SPDX-License-Identifier: Apache-2.0 */
/* pane.c: scrolls and pages through numbered lines of varying height. */
#include "pane.h"

#include <sys/param.h>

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

void pane_turn(const struct pane *p, bool is_down, size_t *top, size_t *cursor)
{
	const size_t page = (size_t)MAX(p->height - 1, 1);
	size_t from;

	if (!p->count)
		return;
	from = MIN(*top, p->count - 1);
	if (is_down) {
		*top = MIN(MAX(pane_last(p, from), from + 1), p->count - 1);
		*cursor += *top - from;
	} else {
		*top = from ? MIN(pane_top_for(p, from, p->height), from - 1) : 0;
		*cursor -= MIN(*top ? from - *top : page, *cursor);
	}
	*cursor = MIN(*cursor, pane_last(p, *top));
}
