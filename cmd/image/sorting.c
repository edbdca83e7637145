/* SPDX-License-Identifier: Apache-2.0 */
/* sorting.c: keeps the printed rows of a table in memory, and prints them in the order of --sort. */
#include "sheet.h"

struct sort_key {
	uint64_t number;
	size_t text, row, end; /* in "kept", which has the text to sort by before each row */
};

void sorting_keep(struct sheet *s, const struct table_row *row)
{
	struct kmeta_buffer *out = &s->i->common.out.buffer;
	const size_t start = out->size;
	struct sort_key key = { .text = s->kept.size };
	struct table_value value;

	table_cell(row, s->sorted_by, &value, &s->kept);
	key.number = s->sorted_by->flags & COLUMN_TEXT
	                     ? table_sort_key_of_text(
				       buffer_slice(&s->kept, key.text, s->kept.size - key.text))
	                     : table_sort_key(&value);
	if (value.kind == VALUE_TEXT && value.number > 0)
		key.number = (uint64_t)value.number;
	if (s->then_by) {
		buffer_char(&s->kept, '\0');
		table_cell(row, s->then_by, &value, &s->kept);
	}
	key.row = s->kept.size;
	s->seen(s, row);
	if (!out->failed)
		buffer_add(&s->kept, out->at + start, out->size - start);
	out->size = start;
	key.end = s->kept.size;
	buffer_add(&s->keys, &key, sizeof(key));
}

static struct kmeta_bytes text_to_sort_by(const struct sheet *s, const struct sort_key *key)
{
	return buffer_slice(&s->kept, key->text, key->row - key->text);
}

static int by_sort_key(const void *a, const void *b, void *context)
{
	const struct sheet *s = context;
	const struct sort_key *x = a, *y = b;
	int order = (x->number > y->number) - (x->number < y->number);

	if (!order)
		order = kmeta_bytes_compare(text_to_sort_by(s, x), text_to_sort_by(s, y));
	if (!order)
		return (x->row > y->row) - (x->row < y->row);
	return s->i->sort && *s->i->sort == '-' ? -order : order;
}

void sorting_print(struct sheet *s)
{
	struct output *out = &s->i->common.out;
	struct sort_key *keys = (void *)s->keys.at;
	const int64_t count = (int64_t)(s->keys.size / sizeof(*keys)), limit = s->i->limit;

	out->buffer.failed |= s->kept.failed || s->keys.failed;
	if (count && !out->buffer.failed)
		port_sort(keys, (size_t)count, sizeof(*keys), by_sort_key, s);
	s->more = limit >= 0 && limit < count ? count - limit : 0;
	for (int64_t n = 0; n < count - s->more && !out->buffer.failed && output_drain(out); n++) {
		const size_t start = out->buffer.size;

		buffer_text(&out->buffer, n && s->i->format == IMAGE_JSON ? "," : "");
		buffer_add(&out->buffer, s->kept.at + keys[n].row, keys[n].end - keys[n].row);
		names_above_finish(s, start);
	}
	kmeta_buffer_release(&s->kept);
	kmeta_buffer_release(&s->keys);
}
