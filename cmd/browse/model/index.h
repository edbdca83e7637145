/* SPDX-License-Identifier: Apache-2.0 */
/* index.h: the timeline of the log, read in the background, and the matches in each stretch. */
#ifndef BROWSE_INDEX_H
#define BROWSE_INDEX_H

#include <kmeta.h>

#include "job.h"

/* How many bytes to read at once where the scan has not been yet. */
enum { PAGE_STEP = 64 << 10 };

/*
 * Lines are counted for the filter, and among those for the search. So are the records that the filter
 * cannot evaluate, since a value or the name of their topic is unknown.
 */
enum matches_of { OF_FILTER, OF_SEARCH, OF_UNKNOWN, OF_NAMELESS, MATCHES_KINDS };

enum { NOT_COUNTED = -1 };

struct index {
	struct kmeta_timeline *timeline;
	char *address; /* for kmeta_image_load() */
	struct job job;
	pthread_mutex_t lock; /* guards the next members */
	struct matches {
		int32_t *at; /* by stretch; later ones are NOT_COUNTED */
		size_t count;
	} matches[MATCHES_KINDS];
};

/* Returns NULL on failure, with the reason in "why". */
struct index *index_new(const struct kmeta_pages *pages, const char *address, const char *dialect,
                        struct kmeta_finding *why);
void index_free(struct index *index);

/*
 * Scans the log in the background, and writes a byte to "wake" at the end. Returns false if there
 * is no thread.
 */
bool index_start(struct index *index, int wake);

/* True until the scan has ended. Until then, the timeline may lack a part of the log. */
static inline bool index_is_coming(const struct index *index)
{
	return !atomic_load(&index->job.finished);
}

/* Returns the offset of the last record that the scan has found, or -1. */
int64_t index_last_offset(struct index *index);
int64_t index_offset_before(struct index *index, size_t number); /* of a stretch */

/* Returns the offset from which the scan has found only no-ops. */
int64_t index_idle_from(const struct index *index);

/*
 * Continues with pages that have grown or, if "replaced", are of other files. Returns false if
 * memory runs out.
 */
bool index_renew(struct index *index, const struct kmeta_pages *pages, bool replaced, int wake);

/* Return, set and clear the numbers of matches in stretches. */
int32_t index_matches(struct index *index, enum matches_of of, size_t number);
void index_set_matches(struct index *index, enum matches_of of, size_t number, int32_t count);
void index_clear_matches(struct index *index, enum matches_of of);

/* Adds up the matches in the stretches before "end". False: some are not counted yet. */
bool index_sum_matches(struct index *index, enum matches_of of, size_t end, int64_t *sum);

#endif
