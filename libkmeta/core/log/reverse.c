/* SPDX-License-Identifier: Apache-2.0 */
/* reverse.c: reads the batches of one file from its end to its beginning, in constant memory. */
#include "core/log/reverse.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/logdir.h"

enum { STRETCH = 1 << 20 };

static bool add_position(struct places *places, const struct log_file *f, int64_t position,
                         int64_t next_offset)
{
	const struct batch_place place = { position, next_offset,
		                           f->sequence ? f->sequence->before : LOG_MARK_UNKNOWN,
		                           0 };

	return ARRAY_APPEND(places->at, places->count, places->capacity, place);
}

static void go_to_batch_place(struct log_file *f, struct batch_place place)
{
	stream_seek_back(&f->stream, place.position);
	file_seek(f, place.position);
	if (f->sequence)
		f->sequence->next = place.before;
	f->next_offset = place.next_offset;
}

/*
 * Lists positions of batches and of damage up to "end", at least "apart" bytes from each other. A
 * batch right after damage is not listed: reading from the damage returns both. DAMAGED: damage was listed.
 */
static enum kmeta_status find_places(struct places *places, struct log_file *f, int64_t end,
                                     int64_t apart, struct kmeta_finding *why)
{
	enum kmeta_status result = KMETA_OK;
	int64_t last = -1;

	for (;;) {
		const int64_t next_offset = f->next_offset;
		struct kmeta_batch batch;
		const enum kmeta_status status = file_next(f, &batch, why);
		const int64_t position = status == KMETA_DAMAGED ? why->position : batch.position;
		int64_t no_ops;

		if (status == KMETA_FAILED)
			return status;
		if (status == KMETA_END || position >= end)
			return result;
		result = status == KMETA_OK ? result : status;
		no_ops = (int64_t)file_take_no_ops(f, INT64_MAX, NULL);
		if (last >= 0 && position - last < apart)
			continue;
		if (!add_position(places, f, position, next_offset))
			return finding_memory(why);
		places->at[places->count - 1].no_ops =
			(size_t)MIN(no_ops, (end - position - 1) / NO_OP_BATCH);
		last = position;
	}
}

/*
 * Lists the batches shortly before r->end without reading the file from its start. The first batch
 * that the search finds only tells which offset must follow. END: the stretch has damage, so the
 * search may have been misled, or it has no batch.
 */
static enum kmeta_status search_last_stretch(struct reverse *r, struct log_file *f,
                                             struct kmeta_finding *why)
{
	const int64_t end = MIN(r->end, f->stream.size);
	struct kmeta_batch first;
	enum kmeta_status status;

	if (end < 2 * STRETCH)
		return KMETA_END;
	go_to_batch_place(f, (struct batch_place){ end - STRETCH, -1, LOG_MARK_UNKNOWN, 0 });
	status = file_find_sound(f, end) ? file_next(f, &first, why) : KMETA_END;
	if (status == KMETA_OK)
		status = find_places(&r->batches, f, r->end, 0, why);
	if (status == KMETA_OK && r->batches.count) {
		r->end = r->batches.at[0].position;
		return KMETA_OK;
	}
	r->batches.count = 0;
	return status == KMETA_FAILED ? status : KMETA_END;
}

static enum kmeta_status divide_file(struct reverse *r, struct log_file *f,
                                     struct kmeta_finding *why)
{
	r->is_divided = true;
	return find_places(&r->stretches, f, r->end, STRETCH, why) == KMETA_FAILED ? KMETA_FAILED
	                                                                           : KMETA_OK;
}

static enum kmeta_status search_or_divide(struct reverse *r, struct log_file *f,
                                          struct kmeta_finding *why)
{
	const enum kmeta_status status = search_last_stretch(r, f, why);

	if (status != KMETA_END)
		return status;
	go_to_batch_place(f, (struct batch_place){ 0, -1, LOG_MARK_UNKNOWN, 0 });
	return divide_file(r, f, why);
}

enum kmeta_status reverse_begin(struct reverse *r, struct log_file *f, struct kmeta_finding *why)
{
	r->stretches.count = r->batches.count = 0;
	r->end = INT64_MAX;
	r->is_divided = false;
	/* A range may be anywhere in the file, and only its start tells whether it is a snapshot. */
	if (memcmp(f->wanted, &file_whole, sizeof(file_whole)) != 0 ||
	    !logdir_segment_name(f->stream.name, NULL))
		return divide_file(r, f, why);
	return search_or_divide(r, f, why);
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
	struct batch_place place;

	if (!r->batches.count && !r->is_divided && search_or_divide(r, f, why) != KMETA_OK)
		return KMETA_FAILED;
	while (!r->batches.count) {
		struct batch_place start;

		if (!r->stretches.count)
			return KMETA_END;
		start = r->stretches.at[--r->stretches.count];
		go_to_batch_place(f, start);
		if (find_places(&r->batches, f, r->end, 0, why) == KMETA_FAILED)
			return KMETA_FAILED;
		r->end = start.position;
	}
	place = r->batches.at[r->batches.count - 1];
	r->is_in_run = place.no_ops > 0;
	if (r->is_in_run) {
		place.position +=
			(int64_t)r->batches.at[r->batches.count - 1].no_ops-- * NO_OP_BATCH;
		place.next_offset = -1;
		place.before = LOG_MARK_UNKNOWN;
	} else {
		r->batches.count--;
	}
	go_to_batch_place(f, place);
	return file_next(f, batch, why);
}

size_t reverse_skip_no_ops(struct reverse *r)
{
	const size_t count = r->is_in_run ? r->batches.at[r->batches.count - 1].no_ops : 0;

	if (count)
		r->batches.at[r->batches.count - 1].no_ops = 0;
	return count;
}
