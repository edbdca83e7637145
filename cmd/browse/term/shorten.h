/* SPDX-License-Identifier: Apache-2.0 */
/* shorten.h: shortens a name so that it cannot be mistaken for another name on the screen. */
#ifndef BROWSE_TERM_SHORTEN_H
#define BROWSE_TERM_SHORTEN_H

#include <kmeta.h>

enum { SHORTEST_NAME = 12, MOST_GAPS = 6 };

/* Follows the mark of the gap in a numbered name. */
#define NAME_NUMBER_FORMAT "#%zu…"

struct name_list {
	const struct kmeta_bytes *at;
	size_t count;
};

/* Omitted bytes, which are drawn as a mark of one column. */
struct name_gap {
	size_t from, end;
};

struct short_name {
	struct kmeta_bytes name;
	struct name_gap gaps[MOST_GAPS]; /* in ascending order */
	size_t count;
	size_t number; /* 0: none */
};

/*
 * Chooses the parts of a name to omit, so that the rest takes at most "room" columns. "room" is at
 * least SHORTEST_NAME. "screen" has the names on the screen, and may include this name.
 *
 * The result keeps both ends of the name, and the places where it differs from similar names. Read
 * as a pattern with a wildcard for each gap, it matches no other name of the screen. Different names
 * therefore look different, even with different room. The remaining room goes to whole words, so
 * that gaps begin and end at punctuation such as . - _ and the comma.
 *
 * If the differences do not fit, the result has one gap and a number: the name's alphabetical rank
 * on the screen.
 */
struct short_name shorten_name(struct kmeta_bytes name, int room, struct name_list screen);

#endif
