/* SPDX-License-Identifier: Apache-2.0 */
/* passing.h: skips stretches of the log that cannot have a match. */
#ifndef BROWSE_MODEL_PASSING_H
#define BROWSE_MODEL_PASSING_H

#include "index.h"
#include "sieve.h"

/* Initialize it with pages and index, and release it. */
struct passing {
	struct kmeta_pages *pages; /* borrowed */
	struct index *index;       /* borrowed */
	bool is_ready, has_sieve;
	struct sieve sieve;
	uint8_t *bytes;               /* of a stretch */
	struct kmeta_page page;       /* the stretch decompressed */
	struct kmeta_stretch stretch; /* the last one that may have a match */
	bool is_in_stretch;
};

/*
 * Finds the first stretch, from "place" on or back, that may have a match or has the place "start".
 * Returns true and sets "number" if it is another stretch; the number of stretches, or SIZE_MAX,
 * means none. Returns false if the search has to continue line by line.
 */
bool passing_find(struct passing *p, const char *expression, bool caseless, bool back,
                  struct kmeta_place place, struct kmeta_place start, struct job *job,
                  size_t *number);

/* False if no line of a stretch can match. */
bool passing_may_match(struct passing *p, const char *expression, bool caseless,
                       const struct kmeta_stretch *stretch);

/* Returns the sieve for the single records of a stretch, after passing_may_match(). NULL: none. */
const struct sieve *passing_sieve(const struct passing *p, const struct kmeta_stretch *stretch);

void passing_release(struct passing *p);

#endif
