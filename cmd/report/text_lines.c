/* SPDX-License-Identifier: Apache-2.0 */
/* text_lines.c: prints headings, items and events in text or markdown. */
#include "text_lines.h"

#include "core/base/quote.h"

void say_safely(struct report *r, struct kmeta_bytes text)
{
	(is_markdown(r) ? quote_markdown : quote_terminal)(say_out(r), text);
}

void say_buffer(struct report *r, struct kmeta_buffer *text)
{
	if (!text->failed)
		say_safely(r, kmeta_buffer_bytes(text));
	say_out(r)->failed |= !buffer_close(text);
}

void begin_part(struct report *r, const char *title)
{
	kmeta_buffer_format(say_out(r), is_markdown(r) ? "\n### %s\n\n" : "\n%s\n", title);
}

void begin_item(struct report *r)
{
	kmeta_buffer_format(say_out(r), is_markdown(r) ? "- " : "  ");
}

/* ---- the events ---- */

void say_mark(struct report *r, enum kmeta_severity severity)
{
	static const char *const marks[] = { "  ", "? ", "! " };
	static const char *const colors[] = { "", "\x1b[33m", "\x1b[31m" };
	const bool colored = r->common.flags & KMETA_SHOW_COLOR && severity != KMETA_NOTE;

	if (!is_markdown(r))
		kmeta_buffer_format(say_out(r), "%s%s%s", colored ? colors[severity] : "",
		                    marks[severity], colored ? "\x1b[0m" : "");
}

void say_event(struct report *r, const struct event_line *line)
{
	struct kmeta_buffer *out = say_out(r), text = { 0 };
	const bool bold = is_markdown(r) && line->event.severity == KMETA_ERROR;

	say_mark(r, line->event.severity);
	if (is_markdown(r))
		kmeta_buffer_format(out, "- %s", bold ? "**" : "");
	kmeta_print_time(out, line->event.first_time, r->common.flags);
	kmeta_buffer_format(out, is_markdown(r) ? " @%lld " : "  @%-9lld ",
	                    (long long)line->event.first_offset);
	line_put(&text, line, r->common.flags);
	say_buffer(r, &text);
	kmeta_buffer_format(out, "%s\n", bold ? "**" : "");
}

/* Prints the first lines, and forgets them. */
static void say_first_events(struct report *r, size_t count)
{
	if (!r->has_begun_events)
		begin_part(r, "Events");
	r->has_begun_events = true;
	for (size_t i = 0; i < count; i++)
		say_event(r, &r->lines.at[i]);
	lines_drop_first(&r->lines, count);
}

void report_text_make_room(struct report *r)
{
	const size_t half = r->lines.most / 2;

	if (r->lines.count < r->lines.most)
		return;
	/* These brokers may yet return. */
	for (size_t i = 0; i < half; i++)
		if (!r->lines.at[i].precedes_hole)
			r->lines.at[i].away = 0;
	progress_hide(&r->common.progress);
	say_first_events(r, half);
}

void say_events(struct report *r)
{
	if (r->lines.count) {
		say_first_events(r, r->lines.count);
		return;
	}
	begin_part(r, "Events");
	begin_item(r);
	buffer_text(say_out(r), r->events ? "no events to show\n" : "no events\n");
}
