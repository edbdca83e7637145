/* SPDX-License-Identifier: Apache-2.0 */
/* log_line.h: fits the line of a record to the log: a short head, and long names on a heading. */
#ifndef BROWSE_VIEWS_LOG_LINE_H
#define BROWSE_VIEWS_LOG_LINE_H

#include "../term/heading.h"
#include "core/print/line_parts.h"
#include "view.h"

/* How many columns the name of a type has in the line of a record. */
enum { NARROW_TYPE = 16, WIDE_TYPE = 26 };

/* Initialize it with { 0 }, and use it for many lines. */
struct log_line {
	struct wrapped shown;
	struct kmeta_buffer heading;
	bool keeps_names; /* in its row, for a match that goes beyond one */
	struct kmeta_buffer whole, text, plain;
};

void log_line_make(struct log_line *l, const struct screen *s, const struct line *line);
void log_line_release(struct log_line *l);

bool log_wraps_line(const struct screen *s, const struct line *line);

bool has_short_heads(const struct screen *s);
void put_short_heading(const struct screen *s, struct kmeta_buffer *out);

/* Appends what precedes the body. A type that is wider than its column gets its short name, unless that hides a match. */
void log_put_head(struct kmeta_buffer *out, struct kmeta_bytes line, const struct line_parts *parts,
                  size_t type_width, const struct pattern *pattern);

#endif
