/* SPDX-License-Identifier: Apache-2.0 */
/* text_lines.h: prints headings, items and events in text or markdown. */
#ifndef REPORT_TEXT_LINES_H
#define REPORT_TEXT_LINES_H

#include "report.h"

static inline bool is_markdown(const struct report *r)
{
	return r->format == REPORT_MARKDOWN;
}

/* Prints text that may have names, escaped for markdown. The second also releases it. */
void say_safely(struct report *r, struct kmeta_bytes text);
void say_buffer(struct report *r, struct kmeta_buffer *text);

void begin_part(struct report *r, const char *title);
void begin_item(struct report *r);
void say_mark(struct report *r, enum kmeta_severity severity);
void say_event(struct report *r, const struct event_line *line);

/* Prints the events that are not printed yet. */
void say_events(struct report *r);

#endif
