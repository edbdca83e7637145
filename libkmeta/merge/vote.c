/* SPDX-License-Identifier: Apache-2.0 */
/* vote.c: decides the offset and the epoch of each run, which no checksum covers. */
#include <stdlib.h>

#include "base/byte_set.h"
#include "base/finding.h"
#include "base/search.h"
#include "merge/copy.h"

/* So many headers in a row outvote their two neighbours, so their run needs no vote. */
enum { FIRM = 3 };

/* ---- ballots ---- */

/* Votes for a value only if another witness has named it. False: none has. */
static bool ballot_second(struct ballot *b, int64_t value, int64_t votes)
{
	for (size_t i = 0; i < b->count; i++)
		if (b->at[i].value == value) {
			b->at[i].votes += votes;
			return true;
		}
	return false;
}

void ballot_cast(struct ballot *b, int64_t value, int64_t votes)
{
	if (value >= 0 && !ballot_second(b, value, votes) &&
	    b->count < sizeof(b->at) / sizeof(b->at[0]))
		b->at[b->count++] = (struct candidate){ value, votes };
}

struct candidate ballot_winner(const struct ballot *b)
{
	struct candidate best = b->count ? b->at[0] : (struct candidate){ -1, 0 };
	int64_t second = 0;

	for (size_t i = 1; i < b->count; i++) {
		const int64_t lower = b->at[i].votes > best.votes ? best.votes : b->at[i].votes;

		second = lower > second ? lower : second;
		if (b->at[i].votes > best.votes)
			best = b->at[i];
	}
	return (struct candidate){ best.value, best.votes - second };
}

/* ---- offsets ---- */

/* Returns the run before (-1) or after (1) this one in its file, if that has an offset. */
static const struct run *neighbour(const struct copy *c, const struct run *run, int side)
{
	if (run == (side < 0 ? c->runs : c->runs + c->runs_count - 1))
		return NULL;
	return run[side].file == run->file && run[side].base >= 0 ? run + side : NULL;
}

/* The offset at which the log continues in the place of a run. -1: damage hides it. */
static int64_t offset_due(const struct copy *c, const struct run *run)
{
	const struct run *before = neighbour(c, run, -1);

	if (before && before->end_position == run->first.position)
		return before->base + before->records;
	return run->first.position ? -1 : run->file->named;
}

static void vote_on_offset(struct ballot *b, const struct copy *c, const struct run *run)
{
	const struct run *before = neighbour(c, run, -1), *after = neighbour(c, run, 1);
	const size_t listed = COUNT_UP_TO(c->epochs, c->epochs_count, epoch, run->stored_epoch);
	const int64_t due = offset_due(c, run), end = run->end_position;

	ballot_cast(b, run->stored_base, run->batches);
	if (run->was_moved)
		return;
	ballot_cast(b, due, 1);
	if (after && after->first.position == end)
		ballot_cast(b, after->base - run->records, 1);
	/* A neighbour beyond damage only objects to an offset that leaves no room for the damage. */
	if ((before && due < 0 && run->stored_base <= before->base + before->records) ||
	    (after && after->first.position > end &&
	     run->stored_base + run->records >= after->base))
		ballot_second(b, run->stored_base, -1);
	/* These two only second: the file may be cut short, and the epoch may be damaged. */
	if (end == run->file->size && run->file + 1 < c->files + c->files_count)
		ballot_second(b, run->file[1].named - run->records, 1);
	if (run->opens_epoch && listed && c->epochs[listed - 1].epoch == run->stored_epoch)
		ballot_second(b, c->epochs[listed - 1].offset, 1);
}

/* ---- the copies of a batch ---- */

/* A run whose own copy does not prove its offset. */
struct dispute {
	int64_t id;
	const struct copy *copy;
	struct run *run;
	bool is_even;

	/* The first dispute about some bytes knows where else they are. */
	int64_t twin, twins;        /* their offset in confirmed runs, and how many have them */
	const struct copy *seen_in; /* the last copy that has them, at this offset: */
	int64_t seen_at;
	bool is_repeated; /* the log has them twice, so they do not tell the offset */
};

/* Confirms the runs whose witnesses all agree, and lists the others. */
static void list_disputes(struct copy *c, struct kmeta_buffer *disputes)
{
	struct byte_set bases = { .seed = (uintptr_t)c };

	for (size_t i = 0; i < c->runs_count; i++)
		byte_set_add(&bases,
		             (struct kmeta_bytes){ (uint8_t *)&c->runs[i].base, sizeof(int64_t) });
	for (size_t i = 0; i < c->runs_count; i++) {
		struct run *run = &c->runs[i];
		const struct dispute d = { .id = run->first.id, .copy = c, .run = run, .twin = -1 };
		const int64_t due = offset_due(c, run);
		const struct kmeta_bytes key = { (const uint8_t *)&due, sizeof(due) };
		struct ballot b = { 0 };

		/* A run that was moved misleads the next one too. */
		run->was_moved = due >= 0 && due != run->base &&
		                 (byte_set_has(&bases, key) ||
		                  (i && run[-1].was_moved && !run[-1].is_confirmed));
		vote_on_offset(&b, c, run);
		run->is_confirmed =
			run->batches >= FIRM ||
			(b.count == 1 && b.at[0].value == run->base && b.at[0].votes > 1);
		if (!run->is_confirmed)
			kmeta_buffer_add(disputes, &d, sizeof(d));
	}
	disputes->failed |= bases.failed;
	byte_set_release(&bases);
}

static int by_disputed_id(const void *a, const void *b)
{
	const struct dispute *x = a, *y = b;
	const int64_t listed = x->copy == y->copy ? x->run - y->run : x->copy - y->copy;

	return order_by(x->id, y->id, order_by(listed, 0, 0));
}

/* Tells the first dispute about the bytes of the head where this copy has them. */
static void note_twin(const struct copy *c, struct dispute *disputes, size_t count)
{
	struct dispute *const d = disputes + COUNT_UP_TO(disputes, count, id, c->head.id - 1);

	if (d == disputes + count || d->id != c->head.id ||
	    (!c->run->is_confirmed && c->base != c->run->base))
		return;
	d->is_repeated |= d->seen_in == c && d->seen_at != c->base;
	d->seen_in = c;
	d->seen_at = c->base;
	if (c->run->is_confirmed) {
		d->is_repeated |= d->twins++ && d->twin != c->base;
		d->twin = c->base;
	}
}

/* Holds one vote for all runs that begin with the same bytes; if these are repeated, one for each. */
static void settle_disputes(struct dispute *disputes, size_t count)
{
	const struct dispute *bytes = disputes;

	for (size_t first = 0, end = 0; first < count; first = end) {
		struct ballot b = { 0 };
		struct candidate winner;

		if (bytes->id != disputes[first].id)
			bytes = &disputes[first];
		if (!bytes->is_repeated || bytes->twin == disputes[first].run->stored_base)
			ballot_cast(&b, bytes->twin, FIRM * bytes->twins);
		do
			vote_on_offset(&b, disputes[end].copy, disputes[end].run);
		while (++end < count && !bytes->is_repeated && disputes[end].id == bytes->id);
		winner = ballot_winner(&b);
		for (struct dispute *d = disputes + first; d < disputes + end; d++) {
			d->is_even = !winner.votes;
			d->run->base = d->is_even ? d->run->stored_base : winner.value;
			d->run->is_confirmed = winner.votes > 1 || b.count > 1;
		}
	}
}

static enum kmeta_status decide_offsets(struct kmeta_merge *m, struct dispute *disputes,
                                        size_t count, struct kmeta_finding *why)
{
	qsort(disputes, count, sizeof(*disputes), by_disputed_id);
	for (struct copy *c = m->copies; c < m->copies + m->count; c++)
		for (copy_enter(c, 0); c->run;) {
			note_twin(c, disputes, count);
			if (copy_step(c, why) != KMETA_OK)
				return KMETA_FAILED;
		}
	/* A corrected run is a better witness for its neighbours in the next round. */
	for (int round = 0; round < FIRM; round++)
		settle_disputes(disputes, count);
	for (size_t i = 0; i < count; i++)
		if (disputes[i].is_even)
			disputes[i].run->base = -1;
	return KMETA_OK;
}

/* ---- the order of a copy ---- */

static void remove_unplaced(const struct kmeta_merge *m, struct copy *c)
{
	size_t kept = 0;

	for (size_t i = 0; i < c->runs_count; i++) {
		const struct run *run = &c->runs[i];

		if (run->base < 0)
			copy_blame(
				m, c, run,
				"the evidence for the base offset of the batch is even, so it is left out");
		else if (run->base != run->stored_base)
			copy_blame(
				m, c, run,
				"the base offset of the batch does not fit the batches around it or its other copies");
		if (run->base >= 0)
			c->runs[kept++] = *run;
	}
	c->runs_count = kept;
}

static void measure_tail(struct copy *c)
{
	const struct copy_file *file = c->files_count ? &c->files[c->files_count - 1] : NULL;
	const struct run *run = c->runs_count ? &c->runs[c->runs_count - 1] : NULL;

	if (file && run && run->file == file) {
		c->tail = run->base + run->records;
		c->tail_bytes = file->size - run->end_position;
	} else if (file && !c->facts->is_mixed) {
		c->tail = file->named;
		c->tail_bytes = file->size;
	}
}

static int order_on_disk(const struct run *a, const struct run *b)
{
	return order_by(a->file - b->file, 0, order_by(a->first.position, b->first.position, 0));
}

static int by_voted_base(const void *a, const void *b)
{
	const struct run *x = a, *y = b;

	return order_by(x->base, y->base, order_on_disk(x, y));
}

/* Sorts by offset, and reports the first run of a file that is out of order. */
static void sort_runs(struct kmeta_merge *m, struct copy *c)
{
	const struct copy_file *blamed = NULL;

	if (c->runs_count)
		qsort(c->runs, c->runs_count, sizeof(*c->runs), by_voted_base);
	for (size_t i = 1; i < c->runs_count; i++) {
		struct run *run = &c->runs[i], *before = run - 1;
		const bool overlaps = run->base < before->base + before->records;

		if (run->file != blamed && (overlaps || order_on_disk(run, before) < 0)) {
			blamed = run->file;
			copy_blame(m, c, run,
			           overlaps ? "the batch repeats another one's offset"
			                    : "the batch is in the wrong place for its offset");
		}
		/* A guess gives way to a confirmed run, and an old branch to a new leader. */
		if (overlaps && run->is_confirmed && run->first.id != before->first.id &&
		    (!before->is_confirmed ||
		     (run->opens_epoch && run->stored_epoch > before->stored_epoch))) {
			before->records = run->base - before->base;
			findings_add(
				&m->doubts, KMETA_OFFSET_OVERLAP, before->file->name, -1, run->base,
				"the copy has other batches from this offset on too, and these are left out");
		}
	}
}

/* ---- epochs ---- */

/* The epoch of a run by leader-epoch-checkpoint, which may lack the newest leaders. -1: none. */
static int64_t listed_epoch(const struct copy *c, const struct run *run)
{
	const size_t i = COUNT_UP_TO(c->epochs, c->epochs_count, offset, run->base);

	return i && (!run->opens_epoch || c->epochs[i - 1].offset == run->base)
	               ? c->epochs[i - 1].epoch
	               : -1;
}

/* If the vote is even, the listed epoch wins, then the lowest possible one: a high one wins branches. */
static struct candidate vote_on_epoch(const struct copy *c, const struct run *first,
                                      const struct run *end)
{
	const int64_t least = first > c->runs ? (int64_t)first[-1].epoch + first->opens_epoch : 0;
	struct ballot b = { 0 };
	int64_t lowest = -1;

	for (const struct run *run = first; run < end; run++)
		if (run->stored_epoch >= least && (lowest < 0 || run->stored_epoch < lowest))
			lowest = run->stored_epoch;
	ballot_cast(&b, listed_epoch(c, first), 1);
	ballot_cast(&b, lowest, 0);
	for (const struct run *run = first; run < end; run++)
		ballot_cast(&b, run->stored_epoch, run->batches);
	return ballot_winner(&b);
}

/* All batches from one leader change to the next have one epoch, so they vote together. */
static void decide_epochs(struct copy *c)
{
	for (size_t first = 0, end = 0; first < c->runs_count; first = end) {
		struct candidate winner;
		struct run *run;

		do
			run = &c->runs[end++];
		while (end < c->runs_count && !run[1].opens_epoch &&
		       run[1].base == run->base + run->records);
		winner = vote_on_epoch(c, c->runs + first, c->runs + end);
		for (run = c->runs + first; run < c->runs + end; run++) {
			const bool is_firm = run->batches >= FIRM && run->stored_epoch >= 0;

			run->epoch = is_firm ? run->stored_epoch : (int32_t)winner.value;
			run->epoch_lead = is_firm ? run->batches : winner.votes;
		}
	}
}

/* Finds what Raft compares. A run that only its own header places does not count for that. */
static void measure_copy(struct copy *c)
{
	for (size_t i = 0; i < c->runs_count; i++) {
		const struct run *run = &c->runs[i];

		c->facts->first = c->runs[0].base;
		if (run->base + run->records > c->facts->last)
			c->facts->last = run->base + run->records - 1;
		if (run->is_confirmed && run->base + run->records > c->facts->end_offset) {
			c->facts->end_offset = run->base + run->records;
			c->facts->last_epoch = run->epoch;
		}
	}
	if (c->checkpoint.offset > c->facts->end_offset) {
		c->facts->end_offset = c->checkpoint.offset;
		c->facts->last_epoch = (int32_t)c->checkpoint.epoch;
	}
}

enum kmeta_status vote_on_runs(struct kmeta_merge *m, struct kmeta_finding *why)
{
	struct kmeta_buffer disputes = { 0 };
	enum kmeta_status status = KMETA_OK;

	for (struct copy *c = m->copies; c < m->copies + m->count; c++)
		list_disputes(c, &disputes);
	if (disputes.failed)
		status = finding_memory(why);
	else if (disputes.size)
		status = decide_offsets(m, (void *)disputes.at,
		                        disputes.size / sizeof(struct dispute), why);
	kmeta_buffer_release(&disputes);
	for (struct copy *c = m->copies; c < m->copies + m->count && status == KMETA_OK; c++) {
		remove_unplaced(m, c);
		measure_tail(c);
		sort_runs(m, c);
		decide_epochs(c);
		measure_copy(c);
	}
	return status;
}
