/* SPDX-License-Identifier: Apache-2.0 */
/*
 * record_lines.c: fits the lines of records to a terminal. It works on finished lines, since threads
 * print them in any order, and a heading depends on the line before.
 */
#include "record_lines.h"

#include <stdio.h>
#include <string.h>

#include "core/base/buffer.h"

enum {
	WHOLE_HEADS_FROM = 180, /* columns of the terminal */
	TYPES_FROM = 110,
	LEAST_OFFSET = 6,
	TYPE_WIDTH = 16, /* PARTITION_CHANGE, the most common one */
	CLOCK = sizeof("14:05:00.000") - 1
};

static const char dim[] = "\x1b[2m", plain[] = "\x1b[0m";

struct line_start {
	struct kmeta_bytes offset, date, clock, zone, epoch;
	struct kmeta_bytes type_color, type; /* may be empty */
	struct kmeta_bytes rest;
};

static struct kmeta_bytes take_front(struct kmeta_bytes *text, size_t size)
{
	const struct kmeta_bytes taken = { text->data, size < text->size ? size : text->size };

	*text = (struct kmeta_bytes){ text->data + taken.size, text->size - taken.size };
	return taken;
}

static struct kmeta_bytes take_any_of(struct kmeta_bytes *text, const char *characters)
{
	size_t size = 0;

	while (size < text->size && text->data[size] && strchr(characters, text->data[size]))
		size++;
	return take_front(text, size);
}

static struct kmeta_bytes take_colors(struct kmeta_bytes *text)
{
	const uint8_t *start = text->data;

	while (columns_skip_escape(text))
		continue;
	return (struct kmeta_bytes){ start, (size_t)(text->data - start) };
}

/* False: the line is not that of a record. */
static bool split_line_start(struct kmeta_bytes text, struct line_start *s)
{
	static const char number[] = "-0123456789?";

	take_colors(&text);
	take_any_of(&text, " ");
	s->offset = take_any_of(&text, number);
	take_any_of(&text, " ");
	s->date = take_any_of(&text, "+-0123456789?");
	if (!s->offset.size || !bytes_skip(&text, "T"))
		return false;
	s->clock = take_front(&text, CLOCK);
	s->zone = take_any_of(&text, "Z+-:0123456789?");
	take_any_of(&text, " ");
	if (!bytes_skip(&text, "e"))
		return false;
	s->epoch = take_any_of(&text, number);
	take_any_of(&text, " ");
	s->type_color = take_colors(&text);
	s->type = take_any_of(&text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_()0123456789");
	take_any_of(&text, " ");
	bytes_skip(&text, plain);
	take_any_of(&text, " ");
	s->rest = text;
	return true;
}

static void put_heading(struct record_lines *r, const struct columns *columns,
                        const struct line_start *s, struct kmeta_buffer *out)
{
	char heading[sizeof(r->heading)];

	snprintf(heading, sizeof(heading), "%.*s (%.*s), epoch %.*s", BYTES_ARGS(s->date),
	         BYTES_ARGS(s->zone), BYTES_ARGS(s->epoch));
	if (!strcmp(heading, r->heading))
		return;
	memcpy(r->heading, heading, sizeof(heading));
	buffer_format(out, "%s%s%s\n", columns->color ? dim : "", heading,
	              columns->color ? plain : "");
}

/* Makes the short line, and returns the column after its time. */
static size_t shorten_line(struct record_lines *r, size_t width, bool has_colors,
                           const struct line_start *s)
{
	const bool has_type = s->type.size && (!r->may_drop_type || width >= TYPES_FROM);
	struct kmeta_buffer *line = &r->line;

	if (r->offset_width < LEAST_OFFSET)
		r->offset_width = LEAST_OFFSET;
	if (r->offset_width < (int)s->offset.size)
		r->offset_width = (int)s->offset.size;
	line->size = 0;
	buffer_format(line, "%s%*.*s %.*s%s ", has_colors ? dim : "", r->offset_width,
	              BYTES_ARGS(s->offset), BYTES_ARGS(s->clock), has_colors ? plain : "");
	if (has_type)
		buffer_format(line, "%.*s%-*.*s%s%s", BYTES_ARGS(s->type_color),
		              s->rest.size ? TYPE_WIDTH : 0, BYTES_ARGS(s->type),
		              has_colors ? plain : "", s->rest.size ? " " : "");
	else if (!s->type.size)
		buffer_add(line, s->type_color.data, s->type_color.size);
	buffer_add(line, s->rest.data, s->rest.size);
	return (size_t)r->offset_width + 1 + CLOCK + 1;
}

bool record_lines_put(struct record_lines *r, const struct columns *columns, size_t width,
                      struct kmeta_bytes line, struct kmeta_buffer *out)
{
	struct line_start s;
	size_t indent;

	if (!split_line_start(line, &s))
		return false;
	if (width >= WHOLE_HEADS_FROM) {
		indent = columns_of_line(
			columns, (struct kmeta_bytes){ line.data, line.size - s.rest.size });
	} else {
		put_heading(r, columns, &s, out);
		indent = shorten_line(r, width, columns->color, &s) + 2;
		out->failed |= r->line.failed;
		line = kmeta_buffer_bytes(&r->line);
	}
	columns_wrap(columns, width, indent, line, out);
	return true;
}
