/* SPDX-License-Identifier: Apache-2.0 */
/*
 * needle.h: searches the bytes of records for a text before they are printed. A needle is a part of
 * the text that cannot come from a number or a time: if a record's bytes do not have it, its line
 * does not have the text, apart from the constant words in it.
 */
#ifndef KMETA_SELECT_NEEDLE_H
#define KMETA_SELECT_NEEDLE_H

#include "kmeta/base.h"

enum { NEEDLE_LIMIT = 64, NEEDLE_PHASES = 4 };

/* Bytes to search for, and the index of the rarest one. */
struct needle_bytes {
	uint8_t at[NEEDLE_LIMIT];
	size_t size, rare;
};

/* The needle as it is in strings, and as the bytes of an id that print as it in base64. */
struct needle {
	struct needle_bytes text;
	struct needle_bytes phases[NEEDLE_PHASES];
	size_t phases_count;
};

/* True for characters of names and numbers. Others separate them in a line. */
bool needle_has(char c);

/* Makes the needle for a text. False: no part of the text is suitable. */
bool needle_make(struct needle *needle, const char *word);

/* True if "bytes" has the needle. */
bool needle_is_in(const struct needle_bytes *needle, struct kmeta_bytes bytes);

/* True if "bytes" has the needle in a string or an id. */
bool needle_may_be_in(const struct needle *needle, struct kmeta_bytes bytes);

#endif
