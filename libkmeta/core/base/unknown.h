/* SPDX-License-Identifier: Apache-2.0 */
/* unknown.h: counts what a newer release or another distribution wrote, so that it is said once. */
#ifndef KMETA_BASE_UNKNOWN_H
#define KMETA_BASE_UNKNOWN_H

#include "core/base/findings.h"

#define UNKNOWN_WRITER "written by a newer release or another distribution"

enum { UNKNOWN_KINDS = 64 };

/* Begins as { 0 }. */
struct unknown_tally {
	struct findings kinds; /* the first finding of each */
	int64_t counts[UNKNOWN_KINDS];
};

/* True if checksum and framing are right, and only kmeta does not know the content. */
static inline bool unknown_is_code(enum kmeta_code code)
{
	return code == KMETA_UNKNOWN_RECORD || code == KMETA_UNKNOWN_VERSION ||
	       code == KMETA_LATER_VERSION || code == KMETA_UNKNOWN_FEATURE ||
	       code == KMETA_UNKNOWN_TAG || code == KMETA_DEFINED_RECORD;
}

/* False: it is about something else, or there are too many kinds. Then report it as it is. */
bool unknown_count(struct unknown_tally *t, const struct kmeta_finding *finding, int64_t count);

/* Returns the finding that stands for all records of a kind. Its file belongs to the tally. */
struct kmeta_finding unknown_finding(const struct unknown_tally *t, size_t kind);

/* Appends the first kinds. */
void unknown_put(struct kmeta_buffer *out, const struct unknown_tally *t);

#endif
