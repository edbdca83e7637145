/* SPDX-License-Identifier: Apache-2.0 */
/* near.h: finds the names that are most similar to a misspelled word. */
#ifndef KMETA_BASE_NEAR_H
#define KMETA_BASE_NEAR_H

#include "kmeta/base.h"

/* NEAR_BYTES: longer than any topic's name. There are no suggestions for longer words. */
enum { NEAR_KEPT = 3, NEAR_BYTES = 250 };

struct near {
	char word[NEAR_BYTES];
	size_t size;
	int bound; /* the highest distance to keep; -1: keep nothing */
	struct near_name {
		char text[NEAR_BYTES];
		size_t size;
		int distance;
	} kept[NEAR_KEPT]; /* nearest first, then in the order of near_add() */
	size_t count;
};

void near_begin(struct near *n, const char *word, size_t size);

/*
 * Keeps the name if it is among the most similar ones: few letters differ, or it begins or ends
 * with the word. Ignores case. Fast enough for very many names, most of which it skips by their
 * length.
 */
void near_add(struct near *n, const char *name, size_t size);

/* Appends "; did you mean A, B or C?", or nothing if there are no suggestions. */
void near_put(const struct near *n, struct kmeta_buffer *out);

#endif
