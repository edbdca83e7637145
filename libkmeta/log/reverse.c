/* SPDX-License-Identifier: Apache-2.0 */
/* reverse.c: reads the batches of one file from its end to its beginning, in constant memory. */
#include "log/reverse.h"

#include <stdlib.h>

#include "base/buffer.h"
#include "base/finding.h"

enum { STRETCH = 1 << 20 };

static bool add_position(struct places *places, const struct log_file *f, int64_t position)
{
	if (!ARRAY_RESERVE(places->at, places->capacity, places->count + 1))
		return false;
	places->at[places->count++] =
		(struct batch_place){ position,
		                      f->sequence ? f->sequence->before : LOG_MARK_UNKNOWN };
	return true;
}

static void go_to_batch_place(struct log_file *f, struct batch_place place)
{
	file_seek(f, place.position);
	if (f->sequence)
		f->sequence->next = place.before;
}

/*
 * Lists positions of batches and of damage up to "end", at least "apart" bytes from each other. A
 * batch right after damage is not listed: reading from the damage returns both.
 */
static enum kmeta_status find_places(struct places *places, struct log_file *f, int64_t end,
                                     int64_t apart, struct kmeta_finding *why)
{
	int64_t last = -1;

	for (;;) {
		struct kmeta_batch batch;
		const enum kmeta_status status = file_next(f, &batch, why);
		const int64_t position = status == KMETA_DAMAGED ? why->position : batch.position;

		if (status == KMETA_FAILED)
			return status;
		if (status == KMETA_END || position >= end)
			return KMETA_OK;
		if (last >= 0 && position - last < apart)
			continue;
		if (!add_position(places, f, position))
			return finding_memory(why);
		last = position;
	}
}

enum kmeta_status reverse_begin(struct reverse *r, struct log_file *f, struct kmeta_finding *why)
{
	r->stretches.count = r->batches.count = 0;
	r->end = INT64_MAX;
	return find_places(&r->stretches, f, INT64_MAX, STRETCH, why);
}

void reverse_release(struct reverse *r)
{
	free(r->stretches.at);
	free(r->batches.at);
	*r = (struct reverse){ 0 };
}

enum kmeta_status reverse_next(struct reverse *r, struct log_file *f, struct kmeta_batch *batch,
                               struct kmeta_finding *why)
{
	if (!r->batches.count) {
		enum kmeta_status status;
		struct batch_place start;

		if (!r->stretches.count)
			return KMETA_END;
		start = r->stretches.at[--r->stretches.count];
		go_to_batch_place(f, start);
		status = find_places(&r->batches, f, r->end, 0, why);
		if (status != KMETA_OK)
			return status;
		r->end = start.position;
	}
	r->batches.count--;
	go_to_batch_place(f, r->batches.at[r->batches.count]);
	/* The batch that was read last is not the one before this. */
	f->next_offset = -1;
	return file_next(f, batch, why);
}
