/* SPDX-License-Identifier: Apache-2.0 */
/* line_parts.c: cuts a line at its marks. */
#include "core/print/line_parts.h"

struct line_parts line_parts_take(struct kmeta_buffer *text, size_t start)
{
	struct line_parts parts = { 0 };
	struct line_span *body = &parts.at[LINE_BODY];
	size_t size = 0;

	for (size_t at = start, part = LINE_PADDING; at < text->size; at += 2) {
		const size_t length = strnlen(text->at + at, text->size - at);

		memmove(text->at + start + size, text->at + at, length);
		if (part < LINE_PARTS && !parts.at[part].size)
			parts.at[part] = (struct line_span){ size, length };
		size += length;
		at += length;
		if (at + 1 < text->size)
			part = (size_t)(text->at[at + 1] - 'a');
	}
	/* The mark of an empty body has kept the padding before it. */
	if (!body->from) {
		while (size && text->at[start + size - 1] == ' ')
			size--;
		body->from = size;
	}
	body->size = size - body->from;
	text->size = start + size;
	return parts;
}
