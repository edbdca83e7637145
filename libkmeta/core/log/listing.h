/* SPDX-License-Identifier: Apache-2.0 */
/* listing.h: notices when a metadata directory has changed by more than an append. */
#ifndef KMETA_LOG_LISTING_H
#define KMETA_LOG_LISTING_H

#include <time.h>

#include "core/log/divergence.h"

struct listing {
	struct logdir dir;               /* without a path: the directory could not be listed */
	struct file_end end;             /* of the newest segment */
	struct timespec modified;        /* when that had this end */
	struct kmeta_finding truncation; /* the deepest so far; or KMETA_SOUND */
	int32_t truncated_epoch;         /* the last one of the withdrawn records */
	struct {
		int32_t epoch;            /* the highest */
		int64_t end, earlier_end; /* of all records, and of those before that epoch */
	} used;
};

void listing_take(struct listing *listing, const char *path);
void listing_release(struct listing *listing);

/* False if a segment or snapshot has come or gone. */
bool listing_is_current(const struct listing *listing);

/* True if the newest segment was truncated since the last call. Updates "truncation". */
bool listing_was_truncated(struct listing *listing);

/* Notes that an answer rests on records of an epoch, up to an end offset. */
void listing_use(struct listing *listing, int32_t epoch, int64_t end);

/* True if a truncation may have withdrawn such records. Their replacements have a later epoch. */
bool listing_has_used_withdrawn(const struct listing *listing);

/* Returns when Kafka last wrote quorum-state, or zeros. */
struct timespec listing_election_time(const char *directory);

#endif
