/* SPDX-License-Identifier: Apache-2.0 */
/* record_lines.h: fits the lines of records to a terminal. */
#ifndef COMMON_RECORD_LINES_H
#define COMMON_RECORD_LINES_H

#include "columns.h"

struct line_parts;

/* Set it to { 0 }. */
struct record_lines {
	bool may_drop_type;              /* the rest of a line tells enough */
	int offset_width;                /* it only grows, so that the columns stay aligned */
	char heading[80];                /* the last one */
	struct kmeta_buffer whole, line; /* without its marks, and with a short head */
};

/* The widths of a short head. A type of 0 is left out. */
struct short_head {
	int offset, clock, type;
	unsigned flags; /* KMETA_SHOW_COLOR */
};

/* Appends what precedes the body: offset, time of day, and "type" in the colour of the line's own. */
void record_lines_head(struct kmeta_buffer *out, struct kmeta_bytes line,
                       const struct line_parts *parts, struct kmeta_bytes type,
                       struct short_head head);

/*
 * Appends a line with marks, wrapped and without its end. On a narrow
 * terminal, date, zone and epoch move to a heading, which is printed when they change. False: the line
 * has none.
 */
bool record_lines_put(struct record_lines *r, const struct columns *columns, size_t width,
                      struct kmeta_bytes line, struct kmeta_buffer *out);

#endif
