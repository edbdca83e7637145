/* SPDX-License-Identifier: Apache-2.0 */
/* log_head.c: shortens the columns before the content of a record. */
#include "log_head.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "../model/types.h"

/* The number of the word with the type. */
enum { TYPE_WORD = 4 };

/*
 * Finds a word of a line by its number, from 1 on, ignoring colour sequences. Returns false if
 * there are not that many.
 */
static bool log_find_word(const struct kmeta_buffer *text, int number, size_t *start, size_t *end)
{
	struct kmeta_bytes left = kmeta_buffer_bytes(text);
	bool in_word = false;
	unsigned style = 0;

	for (; left.size; left.data++, left.size--) {
		const size_t at = text->size - left.size;

		*end = at;
		while (grid_take_color(&left, 0, &style))
			;
		if (!left.size)
			break;
		if (*left.data == ' ' || text->size - left.size > at) {
			if (in_word && !number)
				return true;
			in_word = false;
		}
		if (*left.data != ' ' && !in_word) {
			in_word = true;
			*start = text->size - left.size;
			number--;
		}
	}
	if (text->size && in_word && text->at[*end] != '\x1b')
		*end = text->size;
	return in_word && !number;
}

static bool has_match(const struct pattern *pattern, struct kmeta_bytes text)
{
	size_t from, to;

	return pattern && pattern_find(pattern, text, 0, &from, &to);
}

void log_cut_type(struct kmeta_buffer *text, size_t width, const struct pattern *pattern)
{
	struct kmeta_bytes name, shorter;
	size_t start = 0, end = 0;

	if (!log_find_word(text, TYPE_WORD, &start, &end))
		return;
	name = (struct kmeta_bytes){ (const uint8_t *)text->at + start, end - start };
	shorter = types_fit(name, width);
	if (shorter.size == name.size || (has_match(pattern, name) && !has_match(pattern, shorter)))
		return;
	memset(text->at + start, ' ', width);
	memcpy(text->at + start, shorter.data, shorter.size);
	memmove(text->at + start + width, text->at + end, text->size - end);
	text->size -= name.size - width;
}

/* ---- the short head of a cramped line: no epoch, no milliseconds, and a short type ---- */

enum { SHORT_TIME = 8, SHORTEST_OFFSET = 6 };

bool has_short_heads(const struct screen *s)
{
	return s->log_area.width < CRAMPED;
}

/* The lines around the cursor may have one more digit. */
int width_of_offsets(const struct screen *s)
{
	enum { NEARBY = 10000 };
	const int64_t offset = s->model->cursor.offset;
	const int width = snprintf(NULL, 0, "%llu", (unsigned long long)MAX(offset, 0) + NEARBY);

	return MAX(width, SHORTEST_OFFSET);
}

/* Appends only the colour sequences in a part of a line. */
static void copy_colors(struct kmeta_buffer *out, const char *from, const char *to)
{
	for (bool is_inside = false; from < to; from++) {
		is_inside |= *from == '\x1b';
		kmeta_buffer_add(out, from, is_inside);
		is_inside &= *from != 'm';
	}
}

void shorten_head(const struct screen *s, struct kmeta_buffer *text)
{
	enum { OFFSET, TIME, EPOCH, TYPE, CONTENT, WORDS };
	size_t start[WORDS] = { 0 }, end[WORDS] = { 0 };
	struct kmeta_buffer out = { 0 };
	const char *at = text->at;
	struct kmeta_bytes type;

	for (int word = 0; word < WORDS; word++)
		log_find_word(text, word + 1, &start[word], &end[word]);
	if (start[TYPE] == start[EPOCH] || end[TIME] - start[TIME] < SHORT_TIME)
		return;
	if (start[CONTENT] == start[TYPE])
		start[CONTENT] = text->size;
	copy_colors(&out, at, at + start[OFFSET]);
	kmeta_buffer_format(&out, "%*.*s %.*s ", width_of_offsets(s),
	                    (int)(end[OFFSET] - start[OFFSET]), at + start[OFFSET], SHORT_TIME,
	                    at + start[TIME]);
	copy_colors(&out, at + end[TIME], at + start[TYPE]);
	type = (struct kmeta_bytes){ (const uint8_t *)at + start[TYPE], end[TYPE] - start[TYPE] };
	type = types_fit(type, SHORT_TYPE);
	kmeta_buffer_format(&out, "%-*.*s ", SHORT_TYPE, (int)type.size, (const char *)type.data);
	copy_colors(&out, at + end[TYPE], at + start[CONTENT]);
	kmeta_buffer_add(&out, at + start[CONTENT], text->size - start[CONTENT]);
	kmeta_buffer_release(text);
	*text = out;
}

void shorten_offset(const struct screen *s, struct kmeta_buffer *text)
{
	enum { OFFSET_COLUMNS = 10 };

	for (int width = OFFSET_COLUMNS;
	     width > width_of_offsets(s) && text->size && *text->at == ' '; width--)
		memmove(text->at, text->at + 1, --text->size);
}

static bool line_has_match(const struct screen *s, const struct kmeta_buffer *text)
{
	return has_match(s->model->search.pattern, kmeta_buffer_bytes(text));
}

bool may_shorten_head(const struct screen *s, const struct line *line,
                      const struct kmeta_buffer *plain)
{
	struct kmeta_buffer shorter = { 0 };
	bool keeps_match;

	if (place_compare(line->place, s->model->cursor.place) != 0 || !line_has_match(s, plain))
		return true;
	kmeta_buffer_add(&shorter, plain->at, plain->size);
	shorten_head(s, &shorter);
	keeps_match = line_has_match(s, &shorter);
	kmeta_buffer_release(&shorter);
	return keeps_match;
}

void put_short_heading(const struct screen *s, struct kmeta_buffer *out)
{
	kmeta_buffer_format(out, "%*s %-*s %-*s %s", width_of_offsets(s), "OFFSET", SHORT_TIME,
	                    "TIME", SHORT_TYPE, "TYPE", "DETAILS");
}
