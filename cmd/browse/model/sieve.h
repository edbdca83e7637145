/* SPDX-License-Identifier: Apache-2.0 */
/*
 * sieve.h: finds by the bytes of a log where no line can match a search, so that only the rest has
 * to be printed.
 */
#ifndef BROWSE_MODEL_SIEVE_H
#define BROWSE_MODEL_SIEVE_H

#include <kmeta.h>

enum { SIEVE_WORD = 64, SIEVE_IDS = 12, SIEVE_PLACES = 3 };

struct sieve {
	char word[SIEVE_WORD];  /* in every match; in lower case if "caseless" */
	size_t size, word_from; /* the latter in the expression */
	bool caseless;

	size_t text_from;           /* the part that must be in the bytes of a string */
	size_t triple;              /* where its rarest three characters begin */
	uint8_t ids[SIEVE_IDS][16]; /* of topics whose names may be in a match */
	size_t ids_count;

	/* For each byte, the lanes in which it may be the first, second or third byte. */
	uint64_t lanes[256];
	/* The same for the lower and the upper half of a byte. */
	uint8_t low[SIEVE_PLACES][16], high[SIEVE_PLACES][16];
};

/*
 * Makes a sieve for a regular expression. "timeline" must be complete, since it has the names of
 * topics. Returns false if the expression has no suitable word.
 */
bool sieve_make(struct sieve *sieve, const char *expression, bool caseless,
                struct kmeta_timeline *timeline);

/* Returns false if no line of sound records in these bytes can match. */
bool sieve_may_hold(const struct sieve *sieve, struct kmeta_bytes bytes);

/* The same for one record in a batch, in a stretch without damage. */
bool sieve_may_hold_record(const struct sieve *sieve, const struct kmeta_record *record);

#endif
