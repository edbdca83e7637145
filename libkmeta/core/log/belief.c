/* SPDX-License-Identifier: Apache-2.0 */
/* belief.c: decides which offsets of a file to believe. */
#include "core/log/belief.h"

#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/foreign.h"
#include "core/log/logdir.h"
#include "core/log/spool.h"

/* The usual block of a file system, which may have the bytes of another file after a crash. */
enum { BLOCK = 4096, ZERO_TAIL = 16 * BLOCK, LEFT_OVER_MOST = 64 * BLOCK };

/* How far valid batches continue from a header. */
enum run {
	RUN_BROKEN,
	RUN_ALONE,    /* the batch is the last of the file */
	RUN_CONFIRMED /* beyond a block, or with several batches to the end of the file */
};

void beliefs_begin(struct beliefs *b, const char *name)
{
	if (!logdir_segment_name(name, &b->first))
		b->first = logdir_is_named(name) ? 0 : -1;
	beliefs_forget(b);
}

/* Reads the batch that begins "at" bytes ahead, and gives it its records. */
static bool is_valid_at(struct stream *s, size_t at, struct kmeta_batch *batch)
{
	const size_t size = (size_t)batch->size;

	if (stream_need(s, at + size) < at + size)
		return false;
	batch->records = bytes_at(stream_at(s) + at + BATCH_HEADER, size - BATCH_HEADER);
	return batch_crc(stream_at(s) + at, size) == batch->crc;
}

/* True for the zeros of a preallocated file. A zeroed block within a log is followed by data. */
static bool is_zero_tail_at(struct stream *s, size_t at)
{
	const size_t size = MIN(stream_need(s, at + ZERO_TAIL) - at, (size_t)ZERO_TAIL);

	return bytes_are_zero(stream_at(s) + at, size);
}

/* A look-ahead from the stream's position. */
struct look {
	bool is_growing;
	bool allows_gaps;
	size_t at; /* the distance of the first batch that does not belong to the run */
};

static enum run follow_run(const struct beliefs *b, struct stream *s, struct kmeta_batch batch,
                           struct look *look)
{
	enum run at_end = RUN_ALONE;

	for (; is_valid_at(s, look->at, &batch); at_end = RUN_CONFIRMED) {
		const int64_t next = offset_after(batch.last_offset);
		const size_t at = look->at += (size_t)batch.size;
		const size_t left =
			beliefs_end_with(b, &batch) ? 0 : stream_need(s, at + BATCH_HEADER) - at;

		if (left < BATCH_HEADER)
			return !left || look->is_growing ? at_end : RUN_BROKEN;
		if (!batch_may_be_sound(&batch, stream_at(s) + at))
			return is_zero_tail_at(s, at) ? at_end : RUN_BROKEN;
		if (batch.base_offset < next || (batch.base_offset > next && !look->allows_gaps))
			return RUN_BROKEN;
		if (at >= BLOCK)
			return RUN_CONFIRMED;
	}
	/* Kafka may be writing the last batch. */
	return look->at && look->is_growing && stream_need(s, 0) < look->at + (size_t)batch.size
	               ? RUN_CONFIRMED
	               : RUN_BROKEN;
}

/* Kafka's indexes have 32 bits for the distance of an offset from the start of its segment. */
static bool is_possible_offset(int64_t offset, int64_t lowest)
{
	return offset >= 0 && (lowest < 0 || (offset >= lowest && offset - lowest <= INT32_MAX));
}

/* An excerpt lacks records on purpose. */
static bool is_excerpt(struct beliefs *b, const struct stream *s)
{
	if (!b->knows_excerpt)
		b->is_excerpt = spool_has_mark(s->name, SPOOL_EXCERPT);
	b->knows_excerpt = true;
	return b->is_excerpt;
}

/*
 * Takes a believed run, whose first batch is in the window. Every record takes bytes, so the skipped
 * ones cannot have held more records than that. Metadata never leaps: by their offsets, a real gap and
 * old blocks after it look like foreign blocks and the log's own, and a lost end must not be missed.
 */
static void note_leap(struct beliefs *b, const struct stream *s, const struct kmeta_batch *header)
{
	const int64_t offset = header->base_offset, from = b->end < 0 ? b->first : b->end,
		      skipped = s->position - (b->end < 0 ? 0 : b->end_position);

	if (foreign_begins_with_metadata(bytes_at(stream_at(s), (size_t)header->size)))
		b->leap = (struct offset_leap){ 0 };
	else if (offset < b->leap.to)
		b->leap.to = offset;
	else if (from >= 0 && offset - from > MAX(skipped, b->leap.to - b->leap.from))
		b->leap = (struct offset_leap){ from, offset };
}

/* True if a header further on continues the believed batches in offset and time, below "offset". */
static bool resumes_below(const struct beliefs *b, struct stream *s, int64_t offset)
{
	const size_t size = MIN(stream_need(s, LEFT_OVER_MOST), (size_t)LEFT_OVER_MOST);
	struct kmeta_batch later;

	for (size_t at = 0; at + BATCH_HEADER <= size; at++)
		if (batch_may_be_sound(&later, stream_at(s) + at) && later.base_offset >= b->end &&
		    later.base_offset < offset && later.max_timestamp >= b->end_time)
			return true;
	return false;
}

/*
 * The earlier contents of a disk are older than the file. Cut bytes and a clock that stepped back
 * look the same, except that the log does not resume inside the leap.
 */
static bool is_left_over(const struct beliefs *b, struct stream *s,
                         const struct kmeta_batch *header)
{
	return b->follows_damage && b->end >= 0 && header->max_timestamp < b->end_time &&
	       offset_leaps(b->end, header->base_offset, s->position - b->end_position) &&
	       resumes_below(b, s, header->base_offset);
}

/*
 * Damage explains the jump to a last batch. Without damage, a flipped bit is as likely. So it is after
 * valid batches, if the bytes since the last believed one cannot have held so many records.
 */
static bool is_jump_explained(const struct beliefs *b, const struct stream *s, int64_t offset,
                              int64_t lowest)
{
	return is_possible_offset(offset, lowest) &&
	       (offset == lowest ||
	        (b->follows_damage && (b->last != UNCONFIRMED || lowest < 0 ||
	                               offset - lowest <= s->position - b->end_position)));
}

enum belief beliefs_look_ahead(struct beliefs *b, struct stream *s,
                               const struct kmeta_batch *header, int64_t expected, bool is_growing)
{
	const int64_t offset = header->base_offset;
	const int64_t end = offset < b->leap.to ? beliefs_floor(b) : b->end;
	const int64_t lowest = end < 0 ? b->first : end;
	/* If a jump forward is a wrong offset, the next batch goes back. Another gap does not refute it. */
	struct look look = { .is_growing = is_growing,
		             .allows_gaps = b->last == BELIEVED && !b->follows_damage &&
		                            expected >= 0 && offset > expected };
	enum run run = RUN_BROKEN;

	if (look.allows_gaps && is_excerpt(b, s))
		return BELIEVED;
	if (b->last == LEFT_OVER && offset == expected && header->max_timestamp < b->end_time)
		return LEFT_OVER;
	/* A renamed segment goes back from its name, so only a believed batch rules out a run. */
	if (offset >= 0 && offset >= end && s->position >= b->refuted_until)
		run = follow_run(b, s, *header, &look);
	if (run == RUN_CONFIRMED && is_left_over(b, s, header))
		return LEFT_OVER;
	if (run == RUN_BROKEN && look.at)
		b->refuted_until = s->position + (int64_t)look.at;
	if (run == RUN_CONFIRMED || (run == RUN_ALONE && is_jump_explained(b, s, offset, lowest))) {
		note_leap(b, s, header);
		return BELIEVED;
	}
	if (b->last == CONTRADICTED && offset == expected)
		return CONTRADICTED;
	return is_possible_offset(offset, lowest) ? UNCONFIRMED : CONTRADICTED;
}

void belief_describe_jump(struct kmeta_finding *why, enum kmeta_code code, int64_t expected,
                          int64_t found, bool is_believed)
{
	if (is_believed)
		finding_set(why, code, "records %lld to %lld are missing", (long long)expected,
		            (long long)found - 1);
	else
		finding_set(
			why, code,
			"expected offset %lld, found %lld: a batch has a wrong offset, or records are "
			"missing",
			(long long)expected, (long long)found);
}
