/* SPDX-License-Identifier: Apache-2.0 */
/*
 * names_above.c: prints a long name that does not fit its column above its rows. Each row is first
 * printed with all of its names. Once the order of the rows is known, repeated names are dropped.
 */
#include <sys/param.h>

#include "sheet.h"

/* Ends the lines of a name in a printed row. Cells have no control characters. */
enum { END_OF_NAME = '\0' };

void names_above_put(const struct sheet *s, struct kmeta_bytes name, size_t width, size_t edge)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;

	if (name.size) {
		buffer_fill(out, ' ', MIN(edge, s->width - MIN(width, s->width)));
		if (s->measure.locale)
			columns_wrap(&s->measure, s->width, 0, name, out);
		else
			buffer_add(out, name.data, name.size);
		buffer_char(out, '\n');
	}
	buffer_char(out, END_OF_NAME);
}

void names_above_finish(struct sheet *s, size_t start)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	const struct kmeta_buffer spare = s->row_before;
	struct kmeta_bytes before = kmeta_buffer_bytes(&s->row_before), row;
	bool repeats = before.size;

	if (!s->name_columns || out->failed)
		return;
	buffer_set(&s->cell, buffer_slice(out, start, out->size - start));
	out->size = start;
	out->failed |= s->cell.failed;
	for (row = kmeta_buffer_bytes(&s->cell); row.size;) {
		const struct kmeta_bytes part = bytes_take_until(&row, END_OF_NAME);

		repeats = repeats && row.size &&
		          bytes_equal(part, bytes_take_until(&before, END_OF_NAME));
		if (!repeats)
			buffer_add(out, part.data, part.size);
	}
	s->row_before = s->cell;
	s->cell = spare;
}
