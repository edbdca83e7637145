/* SPDX-License-Identifier: Apache-2.0 */
/* gaps.h: reads the gaps and the leader that kmeta-fetch has recorded in fetch.json. */
#ifndef KMETA_LOG_GAPS_H
#define KMETA_LOG_GAPS_H

#include "kmeta/log.h"

/* Records that the quorum had deleted before they were fetched. Free "at". */
struct gaps {
	struct kmeta_range *at;
	size_t count, capacity;
};

/*
 * Reads the gaps of the copy that has this metadata directory. A fetch.json that is missing or cannot
 * be understood has none. False: out of memory.
 */
KMETA_CHECKED bool gaps_read(struct gaps *gaps, const char *directory);

/* True if kmeta-fetch has made the metadata directory, which then has only committed records. */
bool gaps_is_backup(const char *directory);

/* The leader of this epoch, if the copy was last fetched from it. Otherwise -1. */
int32_t gaps_leader_of_backup(const char *directory, int32_t epoch);

/* Adds a gap after all others, in place of one that begins at the same offset. False: out of memory. */
KMETA_CHECKED bool gaps_add(struct gaps *gaps, struct kmeta_range offsets);

/*
 * Takes a finding that these records are missing before a segment. If the copy records the gap, the
 * finding becomes the note KMETA_RECORDED_GAP.
 */
void gaps_excuse(struct kmeta_finding *finding, int64_t first, int64_t last);

#endif
