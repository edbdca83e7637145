/* SPDX-License-Identifier: Apache-2.0 */
/* line_parts.h: marks the parts of a record's line, so that a terminal can arrange them. */
#ifndef KMETA_PRINT_LINE_PARTS_H
#define KMETA_PRINT_LINE_PARTS_H

#include "core/base/buffer.h"
#include "core/print/forms.h"

enum {
	SHOW_MARKS = SHOW_SHORT_IDS << 1, /* the caller passes each line to line_parts_take() */
	SHOW_FOR_TERMINAL = KMETA_SHOW_COLOR | SHOW_FORMS | SHOW_MARKS /* no filter sees these */
};

/* A part ends at the next mark. Only the body, which has the names, goes on to the end of the line. */
enum line_part {
	LINE_PADDING, /* or punctuation */
	LINE_OFFSET,
	LINE_DATE,
	LINE_CLOCK,
	LINE_ZONE,
	LINE_EPOCH,
	LINE_TYPE_COLOR,
	LINE_TYPE,
	LINE_ORIGIN, /* instead of a type, if the line is not from a record */
	LINE_BODY,
	LINE_PRINCIPAL, /* of an ACL */
	LINE_USER,      /* of a quota */
	LINE_CLIENT,
	LINE_NAME, /* of what the record is about */
	LINE_PARTS,
	LINE_FIRST_NAME = LINE_PRINCIPAL
};

/*
 * A mark is a NUL and a letter. No input can pass for one: paths and messages are C strings, and the
 * strings of records are escaped.
 */
static inline void line_mark(struct kmeta_buffer *out, unsigned flags, enum line_part part)
{
	if (flags & SHOW_MARKS)
		buffer_add(out, (const char[]){ '\0', (char)('a' + part) }, 2);
}

/* Bytes of a line without its marks. A part that is absent or unknown is empty. */
struct line_parts {
	struct line_span {
		size_t from, size;
	} at[LINE_PARTS];
};

/* Removes the marks from the line that goes from "start" to the end of the buffer. */
struct line_parts line_parts_take(struct kmeta_buffer *text, size_t start);

static inline struct kmeta_bytes line_part(struct kmeta_bytes line, const struct line_parts *parts,
                                           enum line_part part)
{
	const struct line_span span = parts->at[part];

	return span.size ? bytes_at(line.data + span.from, span.size) : bytes_of("");
}

#endif
