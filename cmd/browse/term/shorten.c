/* SPDX-License-Identifier: Apache-2.0 */
/* shorten.c: shortens a name so that it cannot be mistaken for another name on the screen. */
#include "shorten.h"

#include <stdio.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "grid.h"

/* A word with more bytes is split. */
enum { LONGEST_WORD = 14 };

enum { SHORT_DIFFERENCE = 3 }; /* bytes */

/* ---- positions in a name ---- */

enum direction { LEFT = -1, RIGHT = 1 };

typedef size_t position_step(struct kmeta_bytes name, size_t at, enum direction to);

static bool is_inside_character(struct kmeta_bytes name, size_t at)
{
	return at && at < name.size && (name.data[at] & 0xc0) == 0x80;
}

static bool is_separator(uint8_t c)
{
	return c && strchr(".-_,:/@= \"", c);
}

static bool is_inside_word(struct kmeta_bytes name, size_t at)
{
	return at && at < name.size && !is_separator(name.data[at - 1]) &&
	       !is_separator(name.data[at]);
}

static size_t step_character(struct kmeta_bytes name, size_t at, enum direction to)
{
	if (at == (to == LEFT ? 0 : name.size))
		return at;
	do
		at += (size_t)to;
	while (is_inside_character(name, at));
	return at;
}

/* Passes separators and the word after them. */
static size_t step_word(struct kmeta_bytes name, size_t at, enum direction to)
{
	const size_t start = at;

	do
		at = step_character(name, at, to);
	while (at && at < name.size && MAX(at, start) - MIN(at, start) < LONGEST_WORD &&
	       (is_inside_word(name, at) || is_separator(name.data[to == LEFT ? at : at - 1])));
	return at;
}

/* ---- the kept parts: part N precedes gap N ---- */

static struct kmeta_bytes kept_part(const struct short_name *s, size_t n)
{
	const size_t from = n ? s->gaps[n - 1].end : 0;

	return bytes_at(s->name.data + from,
	                (n < s->count ? s->gaps[n].from : s->name.size) - from);
}

static int short_width(const struct short_name *s)
{
	int width = (int)s->count;

	for (size_t n = 0; n <= s->count; n++)
		width += grid_text_width(kept_part(s, n));
	return width;
}

/* A gap of one character would save nothing. False: there are too many gaps. */
static bool add_name_gap(struct short_name *s, size_t from, size_t end)
{
	if (step_character(s->name, from, RIGHT) >= end)
		return true;
	if (s->count == MOST_GAPS)
		return false;
	s->gaps[s->count++] = (struct name_gap){ from, end };
	return true;
}

/* Makes a range of bytes visible. Returns false, and changes nothing, if the result does not fit. */
static bool keep_range(struct short_name *s, size_t from, size_t end, int room)
{
	struct short_name more = { .name = s->name, .number = s->number };

	for (const struct name_gap *gap = s->gaps; gap < s->gaps + s->count; gap++)
		if (!add_name_gap(&more, gap->from, MIN(gap->end, from)) ||
		    !add_name_gap(&more, MAX(gap->from, end), gap->end))
			return false;
	if (short_width(&more) > room)
		return false;
	*s = more;
	return true;
}

/* Moves an edge of a gap inwards. */
static bool narrow_gap(struct short_name *s, size_t n, enum direction to, position_step *step,
                       int room)
{
	const size_t edge = to == RIGHT ? s->gaps[n].from : s->gaps[n].end;
	const size_t next = step(s->name, edge, to);

	return keep_range(s, MIN(edge, next), MAX(edge, next), room);
}

static struct short_name keep_only_ends(struct kmeta_bytes name, int room)
{
	struct short_name s = { .name = name, .gaps = { { 0, name.size } }, .count = 1 };

	narrow_gap(&s, 0, RIGHT, step_character, room);
	narrow_gap(&s, 0, LEFT, step_character, room);
	/* The underscores of an internal topic are no start to recognize it by. */
	for (size_t at = 0; at < strlen("__") && name.data[at] == '_'; at++)
		narrow_gap(&s, 0, RIGHT, step_character, room);
	return s;
}

/* ---- telling names apart ---- */

static bool could_mean(const struct short_name *s, struct kmeta_bytes other)
{
	const struct kmeta_bytes head = kept_part(s, 0), tail = kept_part(s, s->count);
	const uint8_t *at, *end;

	if (other.size < head.size + tail.size ||
	    !bytes_equal(bytes_at(other.data, head.size), head))
		return false;
	at = other.data + head.size;
	end = other.data + other.size - tail.size;
	if (!bytes_equal(bytes_at(end, tail.size), tail))
		return false;
	for (size_t n = 1; at && n < s->count; n++) {
		const struct kmeta_bytes part = kept_part(s, n);

		at = memmem(at, (size_t)(end - at), part.data, part.size);
		at = at ? at + part.size : NULL;
	}
	return at;
}

static size_t common_prefix_size(struct kmeta_bytes name, struct kmeta_bytes other)
{
	size_t at = 0;

	while (at + 1 < name.size && at < other.size && name.data[at] == other.data[at])
		at++;
	return is_inside_character(name, at) ? step_character(name, at, LEFT) : at;
}

/* The difference from the most similar name often excludes the other names too. NULL: none is left. */
static const struct kmeta_bytes *most_similar(const struct short_name *s, struct name_list screen)
{
	const struct kmeta_bytes *best = NULL;
	size_t most = 0;

	FOR_EACH_IN (const struct kmeta_bytes, other, &screen) {
		if (!could_mean(s, *other) || bytes_equal(*other, s->name) ||
		    (best && common_prefix_size(s->name, *other) <= most))
			continue;
		best = other;
		most = common_prefix_size(s->name, *other);
	}
	return best;
}

/* Keeps the first difference, and as much around it as is necessary. */
static bool exclude(struct short_name *s, struct kmeta_bytes other, int room)
{
	size_t from = common_prefix_size(s->name, other), end = from;

	for (enum direction to = RIGHT; could_mean(s, other); to = to == LEFT ? RIGHT : LEFT) {
		size_t *edge = to == LEFT ? &from : &end;

		*edge = step_character(s->name, *edge, to);
		if (!keep_range(s, from, end, room))
			return false;
	}
	return true;
}

static bool keep_differences(struct short_name *s, int room, struct name_list screen)
{
	for (const struct kmeta_bytes *other; (other = most_similar(s, screen));)
		if (!exclude(s, *other, room))
			return false;
	return true;
}

static size_t rank_of(struct kmeta_bytes name, struct name_list screen)
{
	size_t rank = 1;

	FOR_EACH_IN (const struct kmeta_bytes, other, &screen)
		rank += kmeta_bytes_compare(*other, name) < 0;
	return rank;
}

/* ---- spending the remaining room ---- */

/* Adds a character to each word that is split. Returns false if none was added. */
static bool extend_split_words(struct short_name *s, int room)
{
	bool has_grown = false;

	for (size_t n = 0; n < s->count; n++) {
		if (is_inside_word(s->name, s->gaps[n].from))
			has_grown |= narrow_gap(s, n, RIGHT, step_character, room);
		if (n < s->count && is_inside_word(s->name, s->gaps[n].end))
			has_grown |= narrow_gap(s, n, LEFT, step_character, room);
	}
	return has_grown;
}

/* A difference such as "-1" says little without the word before it. */
static bool extend_differences(struct short_name *s, int room)
{
	for (size_t n = 1; n < s->count; n++)
		if (kept_part(s, n).size <= SHORT_DIFFERENCE &&
		    narrow_gap(s, n - 1, LEFT, step_word, room))
			return true;
	return false;
}

/* The end of a certificate's name or of a Kerberos principal is the same throughout a company. */
static bool has_common_end(struct kmeta_bytes name)
{
	return memchr(name.data, '=', name.size) || memchr(name.data, '@', name.size);
}

/* Adds a word to the start and to the end. Returns false if none was added. */
static bool extend_ends(struct short_name *s, int room)
{
	const bool at_start = narrow_gap(s, 0, RIGHT, step_word, room);

	return (!has_common_end(s->name) && narrow_gap(s, s->count - 1, LEFT, step_word, room)) ||
	       at_start;
}

struct short_name shorten_name(struct kmeta_bytes name, int room, struct name_list screen)
{
	struct short_name s = { .name = name };

	if (short_width(&s) <= room)
		return s;
	s = keep_only_ends(name, room);
	if (!keep_differences(&s, room, screen)) {
		char number[32];
		const size_t rank = rank_of(name, screen);

		snprintf(number, sizeof(number), NAME_NUMBER_FORMAT, rank);
		room -= grid_text_width(bytes_of(number));
		s = keep_only_ends(name, room);
		s.number = rank;
	}
	while (extend_split_words(&s, room) || extend_differences(&s, room) ||
	       extend_ends(&s, room))
		;
	return s;
}
