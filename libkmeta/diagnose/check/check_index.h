/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_index.h: compares the offset index and time index of a segment with its batches, while
 * these are read.
 */
#ifndef KMETA_CHECK_CHECK_INDEX_H
#define KMETA_CHECK_CHECK_INDEX_H

#include "core/base/findings.h"
#include "core/log/stream.h"
#include "kmeta/check.h"

/*
 * An index that is read together with its segment. The current entry waits for the batch that it
 * points to.
 */
struct index_file {
	char *path;
	struct stream stream;
	bool open, waiting;
	int64_t position;      /* of the current entry in the index */
	int64_t first, second; /* the current entry: offset and position, or time and offset */
	int64_t last_first, last_second;
};

struct index_check {
	struct index_file offsets, times;
	struct findings *findings;
	int64_t base;   /* the segment's first offset */
	int64_t latest; /* the highest time so far */
};

void index_check_open(struct index_check *c, const char *segment, struct findings *findings);
void index_check_batch(struct index_check *c, const struct kmeta_batch *batch);

/* How many batches like this one, with one record each, can follow it up to the next entry. */
int64_t index_check_distance(const struct index_check *c, const struct kmeta_batch *batch);

/* "damaged": part of the segment could not be read, so do not report entries without a batch. */
void index_check_close(struct index_check *c, bool damaged);

/* True if the segment has no offset index, or a readable one with no entry after this position. */
bool index_ends_by(const char *segment, int64_t position);

#endif
