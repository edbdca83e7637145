/* SPDX-License-Identifier: Apache-2.0 */
/*
 * record_lines.c: fits the lines of records to a terminal. It works on finished lines, since threads
 * print them in any order, and a heading depends on the line before.
 */
#include "record_lines.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/chars.h"
#include "core/print/color.h"
#include "core/print/line_parts.h"

enum {
	WHOLE_HEADS_FROM = 180, /* columns of the terminal */
	TYPES_FROM = 110,
	LEAST_OFFSET = 6,
	TYPE_WIDTH = 16, /* PARTITION_CHANGE, the most common one */
	CLOCK = sizeof("14:05:00.000") - 1
};

void record_lines_head(struct kmeta_buffer *out, struct kmeta_bytes line,
                       const struct line_parts *parts, struct kmeta_bytes type,
                       struct short_head head)
{
	const struct kmeta_bytes offset = chars_trim(line_part(line, parts, LINE_OFFSET));
	const struct kmeta_bytes clock = line_part(line, parts, LINE_CLOCK);
	const struct kmeta_bytes color = line_part(line, parts, LINE_TYPE_COLOR);
	const bool has_body = parts->at[LINE_BODY].size;

	color_put(out, head.flags, COLOR_DIM);
	buffer_format(out, "%*.*s %-*.*s", head.offset, BYTES_ARGS(offset), head.clock,
	              MIN(head.clock, (int)clock.size), (const char *)clock.data);
	color_put(out, head.flags, COLOR_PLAIN);
	buffer_char(out, ' ');
	if (!head.type || !type.size)
		return;
	buffer_format(out, "%.*s%-*.*s", BYTES_ARGS(color), has_body ? head.type : 0,
	              BYTES_ARGS(type));
	color_put(out, head.flags, COLOR_PLAIN);
	buffer_text(out, has_body ? " " : "");
}

static void put_heading(struct record_lines *r, const struct line_parts *parts, unsigned flags,
                        struct kmeta_buffer *out)
{
	const struct kmeta_bytes line = kmeta_buffer_bytes(&r->whole);
	const struct kmeta_bytes date = line_part(line, parts, LINE_DATE);
	const struct kmeta_bytes zone = line_part(line, parts, LINE_ZONE);
	const struct kmeta_bytes epoch = line_part(line, parts, LINE_EPOCH);
	char heading[sizeof(r->heading)];

	snprintf(heading, sizeof(heading), "%.*s (%.*s)%s%.*s", BYTES_ARGS(date), BYTES_ARGS(zone),
	         epoch.size ? ", epoch " : "", BYTES_ARGS(epoch));
	if (!date.size || !strcmp(heading, r->heading))
		return;
	memcpy(r->heading, heading, sizeof(heading));
	color_put(out, flags, COLOR_DIM);
	buffer_text(out, heading);
	color_put(out, flags, COLOR_PLAIN);
	buffer_char(out, '\n');
}

/* Makes the short line, and returns the column after its time. */
static size_t shorten_line(struct record_lines *r, const struct line_parts *parts, unsigned flags,
                           size_t width)
{
	const struct kmeta_bytes line = kmeta_buffer_bytes(&r->whole);
	const struct kmeta_bytes origin = line_part(line, parts, LINE_ORIGIN);
	const struct kmeta_bytes body = line_part(line, parts, LINE_BODY);
	const int digits = (int)chars_trim(line_part(line, parts, LINE_OFFSET)).size;
	const bool has_type = origin.size || !r->may_drop_type || width >= TYPES_FROM;

	r->offset_width = MAX(r->offset_width, MAX(digits, LEAST_OFFSET));
	r->line.size = 0;
	record_lines_head(
		&r->line, line, parts, origin.size ? origin : line_part(line, parts, LINE_TYPE),
		(struct short_head){ r->offset_width, CLOCK, has_type ? TYPE_WIDTH : 0, flags });
	buffer_add(&r->line, body.data, body.size);
	return (size_t)r->offset_width + 1 + CLOCK + 1;
}

bool record_lines_put(struct record_lines *r, const struct columns *columns, size_t width,
                      struct kmeta_bytes line, struct kmeta_buffer *out)
{
	const unsigned flags = columns->color ? KMETA_SHOW_COLOR : 0;
	struct line_parts parts;
	size_t indent;

	buffer_set(&r->whole, line);
	parts = line_parts_take(&r->whole, 0);
	out->failed |= r->whole.failed;
	if (!parts.at[LINE_OFFSET].size)
		return false;
	if (width >= WHOLE_HEADS_FROM) {
		line = kmeta_buffer_bytes(&r->whole);
		indent = columns_of_line(columns, bytes_at(line.data, parts.at[LINE_BODY].from));
	} else {
		put_heading(r, &parts, flags, out);
		indent = shorten_line(r, &parts, flags, width) + 2;
		out->failed |= r->line.failed;
		line = kmeta_buffer_bytes(&r->line);
	}
	columns_wrap(columns, width, indent, line, out);
	return true;
}
