/* SPDX-License-Identifier: Apache-2.0 */
/*
 * retain.c: keeps a copy within --retain. The copy then begins with a checkpoint, and the log after it
 * leads to every later moment.
 */
#include <stdio.h>

#include "core/base/search.h"
#include "fetch.h"
#include "live/backup/past.h"

enum {
	STEPS = 16,            /* the beginning of the copy moves by this part of --retain */
	NEAR_STEPS = 3,        /* a checkpoint of the leader that is no further away is used */
	LOG_PER_CHECKPOINT = 4 /* within a size, most of the room is for the log */
};

/* ---- the room ---- */

static int64_t newest_size(const struct copy *c)
{
	return c->checkpoints.count ? c->checkpoints.at[c->checkpoints.count - 1].size : 0;
}

/* Two steps are kept free: for the current segment, and for one that is being cut. */
static bool is_too_small(const struct fetch *f)
{
	return newest_size(&f->copy) > f->retain_bytes - 2 * (f->retain_bytes / STEPS);
}

static int64_t bound_of(const struct fetch *f)
{
	return is_too_small(f) ? 2 * newest_size(&f->copy) : f->retain_bytes;
}

static int64_t step_of(const struct fetch *f)
{
	return bound_of(f) / STEPS + 1;
}

/* How many bytes must go, so that the bound also holds while the next files arrive. */
static int64_t excess_of(const struct fetch *f)
{
	const int64_t state = newest_size(&f->copy), room = bound_of(f) - 2 * step_of(f) - state;
	const int64_t for_checkpoints = 2 * state < room / 2 ? 2 * state : room / 2;

	return f->copy.bytes - (state + room - for_checkpoints);
}

/* Even with --quiet, since the disk may fill up. */
static void say_too_large(struct fetch *f, const char *reason)
{
	struct kmeta_finding warning;

	if (f->has_exceeded)
		return;
	f->has_exceeded = true;
	common_fault(&warning, KMETA_BAD_ARGUMENT, f->out, "the backup exceeds --retain=%lld: %s",
	             (long long)f->retain_bytes, reason);
	common_say(&f->common, &warning);
}

static void say_too_small(struct fetch *f)
{
	char reason[160];

	snprintf(reason, sizeof(reason),
	         "the snapshot is %lld bytes, and a backup needs at least twice that much space. "
	         "Set --retain to four times the snapshot size",
	         (long long)newest_size(&f->copy));
	say_too_large(f, reason);
}

/* ---- moving the beginning ---- */

/* Returns the first checkpoint after an offset that the log has reached. NULL: there is none. */
static const struct copy_file *checkpoint_after(const struct copy *c, int64_t offset)
{
	const size_t next = COUNT_UP_TO(c->checkpoints.at, c->checkpoints.count, offset, offset);

	return next < c->checkpoints.count && c->checkpoints.at[next].offset <= c->offset
	               ? &c->checkpoints.at[next]
	               : NULL;
}

static enum kmeta_status begin_at(struct fetch *f, int64_t offset, struct kmeta_finding *why)
{
	const int64_t before = copy_start(&f->copy);
	const enum kmeta_status status = copy_drop_before(&f->copy, offset, why);

	if (status == KMETA_OK && !f->has_reader && copy_start(&f->copy) > before)
		common_note(&f->common, "deleted offsets %lld to %lld because of --retain",
		            (long long)before, (long long)copy_start(&f->copy) - 1);
	return status;
}

static enum kmeta_status keep_time(struct fetch *f, struct kmeta_finding *why)
{
	const int64_t oldest = clock_now() - f->retain_time;
	const struct copy_file *next;
	int64_t start = copy_start(&f->copy);

	while ((next = checkpoint_after(&f->copy, start)) &&
	       copy_checkpoint_time(&f->copy, next) < oldest)
		start = next->offset;
	return begin_at(f, start, why);
}

/*
 * Writes a checkpoint after "from": after so many bytes of the log, or at the beginning of a transaction
 * that is open there. DAMAGED: the state is not known.
 */
static enum kmeta_status make_base(struct fetch *f, int64_t from, int64_t bytes, int64_t *base,
                                   struct kmeta_finding *why)
{
	enum kmeta_status status;
	int64_t transaction;

	do {
		*base = copy_offset_after(&f->copy, bytes, step_of(f));
		bytes += step_of(f);
		status = checkpoint_make(f, *base, &transaction, why);
		if (transaction > from) {
			*base = transaction;
			status = checkpoint_make(f, *base, &transaction, why);
			break;
		}
	} while (status == KMETA_END && *base < f->copy.offset);
	return status == KMETA_END ? KMETA_DAMAGED : status;
}

/*
 * Finds an offset after "from" at which the copy can begin. The leader's checkpoints may be too far
 * apart for the bound. END: there is none.
 */
static enum kmeta_status find_base(struct fetch *f, int64_t from, int64_t *base,
                                   struct kmeta_finding *why)
{
	const struct copy *c = &f->copy;
	const int64_t step = step_of(f), bytes = excess_of(f) > step ? excess_of(f) : step;
	const struct copy_file *next = checkpoint_after(c, from);
	const int64_t next_offset = next ? next->offset : -1;
	enum kmeta_status status;

	if (next && next_offset <= copy_offset_after(c, bytes + (NEAR_STEPS - 1) * step, step)) {
		*base = next_offset;
		return KMETA_OK;
	}
	if (copy_offset_after(c, bytes, step) <= from)
		return KMETA_END;
	status = make_base(f, from, bytes, base, why);
	if (status != KMETA_DAMAGED)
		return status;
	if (next_offset >= 0)
		*base = next_offset;
	/* History without a state needs no checkpoint: the log has not reached its first one yet. */
	if (next_offset >= 0 || copy_newest_checkpoint(c) > c->offset)
		return KMETA_OK;
	say_too_large(f, "cannot build a complete snapshot locally, so segments will be retained "
	                 "until the leader's next snapshot");
	return KMETA_END;
}

enum kmeta_status retain_size(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	int64_t start = copy_start(&f->copy);

	if (!f->retain_bytes)
		return KMETA_OK;
	if (is_too_small(f))
		say_too_small(f);
	f->copy.segment_bytes = f->segment_bytes < step_of(f) ? f->segment_bytes : step_of(f);
	if (excess_of(f) > 0)
		status = copy_sync(&f->copy, why);
	while (status == KMETA_OK && excess_of(f) > 0 &&
	       (status = find_base(f, start, &start, why)) == KMETA_OK)
		status = begin_at(f, start, why);
	return status == KMETA_END ? KMETA_OK : status;
}

/* ---- thinning: checkpoints between the first and the last only let the beginning move ---- */

static bool is_a_step_after(const struct fetch *f, const struct copy_file *kept,
                            const struct copy_file *next)
{
	const struct copy *c = &f->copy;
	const int64_t bytes = copy_bytes_between(c, kept->offset, next->offset);

	return (f->retain_bytes && bytes >= step_of(f) &&
	        bytes / LOG_PER_CHECKPOINT >= next->size) ||
	       (f->retain_time &&
	        kmeta_time_span(copy_checkpoint_time(c, kept), copy_checkpoint_time(c, next)) >=
	                f->retain_time / STEPS);
}

static enum kmeta_status thin_checkpoints(struct fetch *f, struct kmeta_finding *why)
{
	struct copy *c = &f->copy;
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 1; status == KMETA_OK && i + 1 < c->checkpoints.count;) {
		const struct copy_file *kept = &c->checkpoints.at[i - 1], *next = kept + 1;

		if (is_a_step_after(f, kept, next) || !copy_has_log(c, kept->offset, next->offset))
			i++;
		else
			status = copy_drop_checkpoint(c, i, why);
	}
	return status;
}

enum kmeta_status retain_run(struct fetch *f, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (!f->retain_time && !f->retain_bytes)
		return KMETA_OK;
	status = copy_sync(&f->copy, why);
	if (status == KMETA_OK && f->retain_time)
		status = keep_time(f, why);
	if (status == KMETA_OK)
		status = thin_checkpoints(f, why);
	return status == KMETA_OK ? retain_size(f, why) : status;
}
