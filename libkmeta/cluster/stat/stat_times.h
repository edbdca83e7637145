/* SPDX-License-Identifier: Apache-2.0 */
/* stat_times.h: counts records over time, in buckets that get wider with the length of the log. */
#ifndef KMETA_STAT_STAT_TIMES_H
#define KMETA_STAT_STAT_TIMES_H

#include "kmeta/stat.h"

/*
 * There are more buckets than in the result, so that they can be combined to convenient widths at
 * the end: three of 5 s to 15 s.
 */
enum { FINE_TIMES = 4 * KMETA_STAT_TIMES };

/* Buckets in local time. */
struct stat_times {
	struct kmeta_count counts[FINE_TIMES];
	int64_t start, width; /* width 0: nothing was counted */
	int64_t origin;       /* buckets of every width can begin here */
};

/*
 * Counts a batch. A time before the first bucket counts for that one, and an impossible time is
 * limited.
 */
void stat_count_time(struct stat_times *t, const struct kmeta_batch *batch);

/* Returns the last time in the bucket of a time that was counted. */
int64_t stat_bucket_end(const struct stat_times *t, int64_t time);

/* Writes the result, with the narrowest buckets that are enough for the log. */
void stat_tell_times(const struct stat_times *t, struct kmeta_stats *stats);

#endif
