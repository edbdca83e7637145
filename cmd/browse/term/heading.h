/* SPDX-License-Identifier: Apache-2.0 */
/*
 * heading.h: the names that stand above a row, because they do not fit into it. A heading is a text
 * with a line for each name. It leaves out the first names if the row before has them too.
 */
#ifndef BROWSE_TERM_HEADING_H
#define BROWSE_TERM_HEADING_H

#include "wrap.h"

enum { NAME_COLOR = CYAN };

/* An area needs so many rows for a heading and its row. */
enum { ROWS_FOR_HEADINGS = 2 };

/* "label" may be NULL. The name has no control characters. */
void heading_add(struct kmeta_buffer *heading, const char *label, struct kmeta_bytes name);

/* Returns the lines to show below a row with the heading "before". */
struct kmeta_bytes heading_after(struct kmeta_bytes heading, struct kmeta_bytes before);

/* Returns how many rows the lines take. They leave one of the area for their own row. */
int heading_height(struct kmeta_bytes lines, struct area area);

/* Draws them from a row of the area on. "pattern" may be NULL. */
void heading_draw(struct kmeta_bytes lines, const struct pattern *pattern, struct grid *grid,
                  struct area area, int row);

#endif
