/* SPDX-License-Identifier: Apache-2.0 */
/* record_lines.h: fits the lines of records to a terminal. */
#ifndef COMMON_RECORD_LINES_H
#define COMMON_RECORD_LINES_H

#include "columns.h"

/* Set it to { 0 }. */
struct record_lines {
	bool may_drop_type; /* the rest of a line tells enough */
	int offset_width;   /* it only grows, so that the columns stay aligned */
	char heading[80];   /* the last one */
	struct kmeta_buffer line;
};

/*
 * Appends a line of kmeta_text_head() and what follows it, wrapped and without its end. On a narrow
 * terminal, date, zone and epoch move to a heading, which is printed when they change. False: the line
 * is not that of a record.
 */
bool record_lines_put(struct record_lines *r, const struct columns *columns, size_t width,
                      struct kmeta_bytes line, struct kmeta_buffer *out);

#endif
