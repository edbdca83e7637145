/* SPDX-License-Identifier: Apache-2.0 */
/* log_head.c: shortens the columns before the content of a record. */
#include "log_head.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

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

void log_cut_type(struct kmeta_buffer *text, size_t width, const struct pattern *pattern)
{
	static const char mark[] = "…";
	const size_t mark_size = sizeof(mark) - 1;
	size_t start = 0, end = 0, from, to;

	if (!log_find_word(text, TYPE_WORD, &start, &end) || end - start <= width)
		return;
	/* Do not cut off a match. */
	if (pattern &&
	    pattern_find(pattern,
	                 (struct kmeta_bytes){ (const uint8_t *)text->at + start, end - start }, 0,
	                 &from, &to))
		return;
	start += width - 1;
	/* The mark may be longer than the text that it replaces. */
	kmeta_buffer_add(text, mark, mark_size);
	if (text->failed)
		return;
	text->size -= mark_size;
	memmove(text->at + start + mark_size, text->at + end, text->size - end);
	memcpy(text->at + start, mark, mark_size);
	text->size = text->size - (end - start) + mark_size;
}

/* ---- the short head of a cramped line: no epoch, no milliseconds, and less of the type ---- */

enum { SHORT_HEAD = 30, SHORT_TIME = 8, SHORTEST_OFFSET = 6, SHORTEST_TYPE = 7 };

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

static int width_of_types(const struct screen *s)
{
	const int left = SHORT_HEAD - width_of_offsets(s) - SHORT_TIME - 3;

	return MAX(left, SHORTEST_TYPE);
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

/* Types differ at both ends, as PARTITION and PARTITION_CHANGE do. */
static void put_short_type(struct kmeta_buffer *out, const char *type, int size, int width)
{
	const int tail = (width - 1) / 2;

	if (size <= width)
		kmeta_buffer_format(out, "%-*.*s ", width, size, type);
	else
		kmeta_buffer_format(out, "%.*s…%.*s ", width - 1 - tail, type, tail,
		                    type + size - tail);
}

void shorten_head(const struct screen *s, struct kmeta_buffer *text)
{
	enum { OFFSET, TIME, EPOCH, TYPE, CONTENT, WORDS };
	size_t start[WORDS] = { 0 }, end[WORDS] = { 0 };
	struct kmeta_buffer out = { 0 };
	const char *at = text->at;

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
	put_short_type(&out, at + start[TYPE], (int)(end[TYPE] - start[TYPE]), width_of_types(s));
	copy_colors(&out, at + end[TYPE], at + start[CONTENT]);
	kmeta_buffer_add(&out, at + start[CONTENT], text->size - start[CONTENT]);
	kmeta_buffer_release(text);
	*text = out;
}

static bool line_has_match(const struct screen *s, const struct kmeta_buffer *text)
{
	size_t from, to;

	return s->model->search.pattern &&
	       pattern_find(s->model->search.pattern, kmeta_buffer_bytes(text), 0, &from, &to);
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
	                    "TIME", width_of_types(s), "TYPE", "WHAT IT SAYS");
}
