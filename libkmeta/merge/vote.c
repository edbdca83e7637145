/* SPDX-License-Identifier: Apache-2.0 */
/* vote.c: decides the offset and the epoch of each run, which no checksum covers. */
#include <stdlib.h>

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

/* A run whose own copy does not prove its offset. */
struct dispute {
	int64_t id;
	const struct copy *copy;
	struct run *run;
	bool was_moved; /* the batch that belongs in its place is elsewhere in the copy */
	bool is_even;
	bool is_repeated;    /* a copy has these bytes twice, so they do not tell the offset */
	int64_t twin, twins; /* where confirmed runs have the same bytes, and how many do */
};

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

	if (before && before->position + before->size == run->position)
		return before->base + before->records;
	return run->position ? -1 : run->file->named;
}

static void vote_on_offset(struct ballot *b, const struct dispute *d)
{
	const struct copy *c = d->copy;
	const struct run *run = d->run, *before = neighbour(c, run, -1),
			 *after = neighbour(c, run, 1);
	const size_t listed = COUNT_UP_TO(c->epochs, c->epochs_count, epoch, run->stored_epoch);
	const int64_t due = offset_due(c, run), end = run->position + run->size;

	ballot_cast(b, run->stored_base, run->batches);
	if (d->was_moved)
		return;
	ballot_cast(b, due, 1);
	if (after && after->position == end)
		ballot_cast(b, after->base - run->records, 1);
	/* A neighbour beyond damage only objects to an offset that leaves no room for the damage. */
	if ((before && due < 0 && run->stored_base <= before->base + before->records) ||
	    (after && after->position > end && run->stored_base + run->records >= after->base))
		ballot_second(b, run->stored_base, -1);
	/* These two only second: the file may be cut short, and the epoch may be damaged. */
	if (end == run->file->size && run->file + 1 < c->files + c->files_count)
		ballot_second(b, run->file[1].named - run->records, 1);
	if (run->opens_epoch && listed && c->epochs[listed - 1].epoch == run->stored_epoch)
		ballot_second(b, c->epochs[listed - 1].offset, 1);
}

static int by_stored_base(const void *a, const void *b)
{
	return order_by(*(const int64_t *)a, *(const int64_t *)b, 0);
}

/* Confirms the runs whose witnesses all agree, and lists the others. False: out of memory. */
static bool list_disputes(struct copy *c, struct dispute *disputes, size_t *count)
{
	int64_t *bases = calloc(c->runs_count + 1, sizeof(*bases));

	if (!bases)
		return false;
	for (size_t i = 0; i < c->runs_count; i++)
		bases[i] = c->runs[i].stored_base;
	qsort(bases, c->runs_count, sizeof(*bases), by_stored_base);
	for (size_t i = 0; i < c->runs_count; i++) {
		struct run *run = &c->runs[i];
		const int64_t due = offset_due(c, run);
		struct dispute d = { .id = run->id, .copy = c, .run = run, .twin = -1 };
		struct ballot b = { 0 };

		/* A run that was moved misleads the next one too. */
		d.was_moved = due >= 0 && due != run->stored_base &&
		              (bsearch(&due, bases, c->runs_count, sizeof(due), by_stored_base) ||
		               (i && *count && disputes[*count - 1].run == run - 1 &&
		                disputes[*count - 1].was_moved));
		vote_on_offset(&b, &d);
		run->is_confirmed =
			run->batches >= FIRM ||
			(b.count == 1 && b.at[0].value == run->base && b.at[0].votes > 1);
		if (!run->is_confirmed)
			disputes[(*count)++] = d;
	}
	free(bases);
	return true;
}

static int by_disputed_id(const void *a, const void *b)
{
	const struct dispute *x = a, *y = b;

	return order_by(
		x->id, y->id,
		order_by(x->copy - y->copy, 0, order_by(x->run->position, y->run->position, 0)));
}

/* Tells the first dispute about the bytes of a head where a confirmed run has them. */
static void note_twin(const struct copy *c, struct dispute *disputes, size_t count)
{
	const struct head *h = &c->head;
	struct dispute *const first = disputes + COUNT_UP_TO(disputes, count, id, h->id - 1);

	if (first == disputes + count || first->id != h->id)
		return;
	first->is_repeated |= first->twins++ && first->twin != h->base;
	first->twin = h->base;
	for (const struct dispute *d = first;
	     !first->is_repeated && d < disputes + count && d->id == h->id; d++)
		first->is_repeated = d->copy == c && d->run->stored_base != h->base;
}

static enum kmeta_status find_twins(struct copy *c, struct dispute *disputes, size_t count,
                                    struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_END;

	for (size_t i = 0; i < c->runs_count && status == KMETA_END; i++) {
		head_begin(&c->head, &c->runs[i]);
		while (c->runs[i].is_confirmed &&
		       (status = head_next(&c->head, &c->runs[i], why)) == KMETA_OK)
			note_twin(c, disputes, count);
	}
	head_close(&c->head);
	return status == KMETA_END ? KMETA_OK : status;
}

/* Sorts by bytes, and tells the first dispute about them if a copy has them twice. */
static void sort_disputes(struct dispute *disputes, size_t count)
{
	qsort(disputes, count, sizeof(*disputes), by_disputed_id);
	for (struct dispute *d = disputes + count - 1; d > disputes; d--)
		d[-1].is_repeated = d[-1].id == d->id && (d->is_repeated || d[-1].copy == d->copy);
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
			vote_on_offset(&b, &disputes[end++]);
		while (!bytes->is_repeated && end < count && disputes[end].id == bytes->id);
		winner = ballot_winner(&b);
		for (struct dispute *d = disputes + first; d < disputes + end; d++) {
			d->is_even = !winner.votes;
			d->run->base = d->is_even ? d->run->stored_base : winner.value;
			d->run->is_confirmed = winner.votes > 1 || b.count > 1;
		}
	}
}

static enum kmeta_status decide_offsets(struct kmeta_merge *m, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	struct dispute *disputes;
	size_t count = 0, runs = 0;

	for (size_t i = 0; i < m->count; i++)
		runs += m->copies[i].runs_count;
	disputes = calloc(runs + 1, sizeof(*disputes));
	for (size_t i = 0; i < m->count && status == KMETA_OK; i++)
		if (!disputes || !list_disputes(&m->copies[i], disputes, &count))
			status = finding_memory(why);
	if (count)
		sort_disputes(disputes, count);
	for (size_t i = 0; i < m->count && count && status == KMETA_OK; i++)
		status = find_twins(&m->copies[i], disputes, count, why);
	/* A corrected run is a better witness for its neighbours in the next round. */
	for (int round = 0; round < FIRM; round++)
		settle_disputes(disputes, count);
	for (size_t i = 0; i < count; i++)
		if (disputes[i].is_even)
			disputes[i].run->base = -1;
	free(disputes);
	return status;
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
		c->tail_bytes = file->size - run->position - run->size;
	} else if (file && !c->facts->is_mixed) {
		c->tail = file->named;
		c->tail_bytes = file->size;
	}
}

static int order_on_disk(const struct run *a, const struct run *b)
{
	return order_by(a->file - b->file, 0, order_by(a->position, b->position, 0));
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
		if (overlaps && run->is_confirmed && run->id != before->id &&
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
	if (decide_offsets(m, why) != KMETA_OK)
		return KMETA_FAILED;
	for (struct copy *c = m->copies; c < m->copies + m->count; c++) {
		remove_unplaced(m, c);
		measure_tail(c);
		sort_runs(m, c);
		decide_epochs(c);
		measure_copy(c);
	}
	return KMETA_OK;
}
