/* SPDX-License-Identifier: Apache-2.0 */
/* fetch_note.h: reads fetch.json, where kmeta-fetch notes the origin and the gaps of a copy. */
#ifndef KMETA_LOG_FETCH_NOTE_H
#define KMETA_LOG_FETCH_NOTE_H

#include "kmeta/log.h"

/* The quorum that a copy was last fetched from. */
struct fetch_note {
	bool exists;          /* kmeta-fetch has made the copy, which has only committed records */
	char cluster_id[128]; /* empty: unknown */
	int32_t epoch;        /* -1: unknown */
	int32_t leader;       /* of that epoch; -1: unknown, as during an election */
};

/* Reads the note of the copy that has this metadata directory. */
struct fetch_note fetch_note_read(const char *directory);

/* Takes the note from the text of a fetch.json. */
struct fetch_note fetch_note_parse(const char *text, size_t size);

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

/* Adds a gap after all others, in place of one that begins at the same offset. False: out of memory. */
KMETA_CHECKED bool gaps_add(struct gaps *gaps, struct kmeta_range offsets);

/*
 * Takes a finding that these records are missing before a segment. If the copy records the gap, the
 * finding becomes the note KMETA_RECORDED_GAP.
 */
void gaps_excuse(struct kmeta_finding *finding, int64_t first, int64_t last);

#endif
