/* SPDX-License-Identifier: Apache-2.0 */
/*
 * belief.h: decides which offsets of a file to believe.
 *
 * A batch's checksum does not cover its offset, and a block of another file has valid checksums too.
 * After damage or a jump, an offset is therefore believed only if it does not go back, and valid
 * batches continue from it for over 4 KiB or to the end of the file. Other batches are still read.
 *
 * Several blocks of a topic pass that test, but mostly leap over more offsets than bytes were skipped.
 * After damage, a run inside the widest leap therefore does not go back, until the log has resumed.
 * A leap to an earlier time is not believed at all, even to metadata, if the log soon resumes in it.
 */
#ifndef KMETA_LOG_BELIEF_H
#define KMETA_LOG_BELIEF_H

#include "core/log/stream.h"
#include "core/record/batch.h"

enum belief {
	BELIEVED,
	UNCONFIRMED,  /* the offset may be right, but too few batches continue from it */
	CONTRADICTED, /* the offset is too low or too high for its place in the file */
	LEFT_OVER     /* that, and the batch is from an earlier file on the disk */
};

struct beliefs {
	enum belief last;     /* of the last header that was judged */
	int64_t first;        /* the first offset according to the file's name; -1: unknown */
	int64_t end;          /* after the last believed batch; -1: none */
	int64_t end_position; /* in the file, after that batch */
	int64_t end_time;     /* of that batch */
	struct offset_leap {
		int64_t from,
			to; /* the end before the leap, and the offset after it; equal: none */
	} leap;
	int64_t refuted_until; /* a look-ahead has failed at this position */
	bool follows_damage;   /* since the last believed batch */
	bool was_searched;     /* a search found the next batch, so nothing vouches for its place */
	bool knows_excerpt, is_excerpt; /* see SPOOL_EXCERPT */
};

void beliefs_begin(struct beliefs *b, const char *name);

/* Call this after a seek. */
static inline void beliefs_forget(struct beliefs *b)
{
	*b = (struct beliefs){ .first = b->first, .end = -1 };
}

/* No run that begins below this offset is believed. */
static inline int64_t beliefs_floor(const struct beliefs *b)
{
	return b->follows_damage && b->leap.from < b->leap.to && b->leap.from < b->end
	               ? b->leap.from
	               : b->end;
}

/* The slow part of beliefs_judge(). */
enum belief beliefs_look_ahead(struct beliefs *b, struct stream *s,
                               const struct kmeta_batch *header, int64_t expected, bool is_growing);

/*
 * Judges the header at the stream's position, and sets "last". This may move the window. "expected":
 * the end of the previous batch as it is stored; -1: unknown.
 */
static inline void beliefs_judge(struct beliefs *b, struct stream *s,
                                 const struct kmeta_batch *header, int64_t expected,
                                 bool is_growing)
{
	if (b->last != BELIEVED || b->was_searched ||
	    (header->base_offset != expected && expected >= 0))
		b->last = beliefs_look_ahead(b, s, header, expected, is_growing);
}

/* Takes the batch that was judged last, once its checksum has been found valid. */
static inline void beliefs_pass(struct beliefs *b, const struct kmeta_batch *batch)
{
	b->was_searched = false;
	if (b->last != BELIEVED)
		return;
	b->end = batch_has_sound_count(batch) ? offset_after(batch->last_offset)
	                                      : batch->base_offset;
	b->end_position = batch->position + batch->size;
	b->end_time = batch->max_timestamp;
	b->follows_damage = false;
}

/* Only a file whose name tells nothing may have a log, with other offsets, after a snapshot. */
static inline bool beliefs_end_with(const struct beliefs *b, const struct kmeta_batch *batch)
{
	return b->first < 0 && batch->attributes & KMETA_BATCH_CONTROL &&
	       kmeta_batch_is_footer(batch);
}

/* Names the missing records, or only the two offsets if the jump need not be a gap. */
void belief_describe_jump(struct kmeta_finding *why, enum kmeta_code code, int64_t expected,
                          int64_t found, bool is_believed);

#endif
