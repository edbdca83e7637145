/* SPDX-License-Identifier: Apache-2.0 */
/* vote.c: decides the offset and the epoch of each piece, which no checksum covers. */
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/byte_set.h"
#include "core/base/finding.h"
#include "core/base/search.h"
#include "core/record/batch.h"
#include "repair/merge/copy.h"

struct ballot {
	int64_t values[16], votes[16];
	size_t count;
	int64_t listed; /* this value wins an even vote; otherwise the lowest does */
};

/* A witness that is not "sure" only votes on a value that another one has named. */
static void ballot_cast(struct ballot *b, int64_t value, int64_t votes, bool is_sure)
{
	size_t i = 0;

	while (i < b->count && b->values[i] != value)
		i++;
	if (i == b->count && is_sure && value >= 0 && i < sizeof(b->values) / sizeof(*b->values))
		b->values[b->count++] = value;
	if (i < b->count)
		b->votes[i] += votes;
}

static void ballot_decide(const struct ballot *b, struct label *label)
{
	size_t best = 0;

	for (size_t i = 1; i < b->count; i++)
		if (order_by(b->votes[i], b->votes[best],
		             order_by(b->values[i] == b->listed, b->values[best] == b->listed,
		                      b->values[i] < b->values[best])) > 0)
			best = i;
	label->value = b->count ? b->values[best] : -1;
	label->lead = b->votes[best];
	for (size_t i = 0; i < b->count; i++)
		if (i != best && b->votes[best] - b->votes[i] < label->lead)
			label->lead = b->votes[best] - b->votes[i];
}

/* Returns the piece before (-1) or after (1) this one on its disk, if that has an offset. */
static const struct piece *neighbour(const struct kmeta_merge *m, const struct piece *p, int side)
{
	if (p == (side < 0 ? m->pieces : m->pieces + m->pieces_count - 1))
		return NULL;
	return p[side].copy == p->copy && p[side].base.value >= 0 ? p + side : NULL;
}

/* The offset at which the log continues in the place of a piece. -1: damage hides it. */
static int64_t offset_due(const struct kmeta_merge *m, const struct piece *p)
{
	if (neighbour(m, p, -1) && p[-1].file == p->file && p[-1].end_position == p->position)
		return piece_end(p - 1);
	return p->position ? -1 : p->file->named;
}

static void vote_on_offset(struct ballot *b, const struct kmeta_merge *m, const struct piece *p)
{
	const struct copy *c = p->copy;
	const bool has_before = neighbour(m, p, -1) && p[-1].file == p->file;
	const bool has_after = neighbour(m, p, 1) && p[1].file == p->file;
	const size_t listed = COUNT_UP_TO(c->epochs, c->epochs_count, epoch, p->epoch.stored);
	const int64_t due = offset_due(m, p), stored = p->base.stored;

	ballot_cast(b, stored, p->headers, true);
	if (p->was_moved || p->headers >= FIRM)
		return;
	ballot_cast(b, due, 1, true);
	if (has_after && p[1].position == p->end_position)
		ballot_cast(b, p[1].base.value - p->records, 1, true);
	/* A neighbour beyond damage only objects to an offset that leaves no room for the damage. */
	if ((has_before && due < 0 && stored <= piece_end(p - 1)) ||
	    (has_after && p[1].position > p->end_position &&
	     stored + p->records >= p[1].base.value))
		ballot_cast(b, stored, -1, false);
	/* The file may be cut short, and the epoch may be damaged. */
	if (p->end_position == p->file->size && p->file + 1 < c->files + c->files_count)
		ballot_cast(b, p->file[1].named - p->records, 1, false);
	if (p->opens_epoch && listed && c->epochs[listed - 1].epoch == p->epoch.stored)
		ballot_cast(b, c->epochs[listed - 1].offset, 1, false);
}

/* An epoch changes only at a leader change, and then it rises. */
static void vote_on_epoch(struct ballot *b, const struct kmeta_merge *m, const struct piece *p)
{
	const struct copy *c = p->copy;
	const size_t i = COUNT_UP_TO(c->epochs, c->epochs_count, offset, p->base.value);

	ballot_cast(b, p->epoch.stored, p->headers, true);
	/* The list may lack the newest leaders. */
	if (i && (!p->opens_epoch || c->epochs[i - 1].offset == p->base.value))
		ballot_cast(b, b->listed = c->epochs[i - 1].epoch, 1, true);
	for (int side = -1; side <= 1 && p->headers < FIRM; side += 2) {
		const struct piece *other = neighbour(m, p, side), *later = p + (side > 0);
		const bool is_firm = other && other->epoch.lead >= FIRM;

		if (!other || piece_end(later - 1) > later->base.value)
			continue;
		if (piece_end(later - 1) == later->base.value && !later->opens_epoch)
			ballot_cast(b, is_firm ? other->epoch.value : other->epoch.stored,
			            is_firm ? FIRM : other->headers, true);
		else if (is_firm &&
		         side * (other->epoch.value - p->epoch.stored) < later->opens_epoch)
			ballot_cast(b, p->epoch.stored, -1, false);
	}
}

/* Bytes that a copy has at two offsets do not tell the offset, so each piece then votes alone. */
static void decide_offset(const struct kmeta_merge *m, struct piece **twins, size_t count)
{
	struct ballot joint = { 0 };
	bool is_repeated = false;

	for (size_t i = 0; i < count; i++) {
		vote_on_offset(&joint, m, twins[i]);
		is_repeated |= i && twins[i]->copy == twins[i - 1]->copy &&
		               twins[i]->base.stored != twins[i - 1]->base.stored;
	}
	for (size_t i = 0; i < count; i++) {
		struct piece *p = twins[i];
		struct ballot own = { 0 };
		const struct ballot *b = is_repeated || p->headers >= FIRM ? &own : &joint;

		vote_on_offset(&own, m, p);
		ballot_decide(b, &p->base);
		p->base.value = p->base.lead ? p->base.value : p->base.stored;
		p->is_confirmed = p->base.lead > (b->count == 1);
	}
}

static void decide_epoch(const struct kmeta_merge *m, struct piece **twins, size_t count)
{
	const struct piece *p = twins[0], *before = twins > m->sorted ? twins[-1] : p;
	struct ballot b = { 0 };

	for (size_t i = 0; i < count; i++)
		vote_on_epoch(&b, m, twins[i]);
	/* The piece before it may be in another copy. */
	if (piece_end(before) == p->base.value && !p->opens_epoch && before->epoch.lead >= FIRM)
		ballot_cast(&b, before->epoch.value, 1, true);
	for (size_t i = 0; i < count; i++) {
		ballot_decide(&b, &twins[i]->epoch);
		twins[i]->first_twin = twins[0];
		twins[i]->twins = (int64_t)count;
	}
}

/* Until offsets are decided, only the bytes count. */
static int order_of_twins(const struct piece *x, const struct piece *y, int then)
{
	return order_by(x->first_twin ? x->base.value : 0, y->first_twin ? y->base.value : 0,
	                order_by((int64_t)x->id, (int64_t)y->id, then));
}

/* The bytes of the first twin are the ones that are kept. */
static int by_twins(const void *a, const void *b)
{
	const struct piece *const *x = a, *const *y = b;

	return order_of_twins(
		*x, *y,
		order_by((*x)->copy->is_inexact, (*y)->copy->is_inexact, order_by(*x - *y, 0, 0)));
}

/* A corrected piece is a better witness for its neighbours in the next round. */
static void hold_rounds(const struct kmeta_merge *m,
                        void decide(const struct kmeta_merge *, struct piece **, size_t))
{
	for (size_t i = 0; i < m->pieces_count; i++)
		m->sorted[i] = &m->pieces[i];
	qsort(m->sorted, m->pieces_count, sizeof(struct piece *), by_twins);
	for (int round = 0; round < FIRM; round++)
		for (size_t first = 0, end = 0; first < m->pieces_count; first = end) {
			while (end < m->pieces_count &&
			       !order_of_twins(m->sorted[first], m->sorted[end], 0))
				end++;
			decide(m, m->sorted + first, end - first);
		}
}

#define CLAIM(p, base) \
	((struct kmeta_bytes){ (uint8_t *)(int64_t[]){ (intptr_t)(p)->copy, base }, 16 })

/* False: out of memory. */
static bool find_moved(struct kmeta_merge *m)
{
	struct byte_set claims = { 0 };

	for (size_t i = 0; i < m->pieces_count; i++)
		byte_set_add(&claims, CLAIM(&m->pieces[i], m->pieces[i].base.stored));
	for (size_t i = 0; i < m->pieces_count; i++) {
		struct piece *p = &m->pieces[i];
		const int64_t due = offset_due(m, p);

		/* A piece that was moved misleads the next one too. */
		p->was_moved = due >= 0 && due != p->base.stored &&
		               (byte_set_has(&claims, CLAIM(p, due)) ||
		                (i && p[-1].was_moved && p[-1].headers < FIRM));
	}
	byte_set_release(&claims);
	return !claims.failed;
}

static void blame_piece(const struct kmeta_merge *m, const struct piece *p, const char *message)
{
	struct kmeta_finding finding;

	finding_set(&finding, KMETA_BAD_BASE, "%s", message);
	finding.position = p->position;
	finding.offset = p->base.stored;
	copy_report(m, p->copy, p->file->name, &finding);
}

#define MISFIT " of the batch is inconsistent with adjacent batches or other copies"

/* Reports the faults of a copy's next piece by offset, and notes how far the copy reaches. */
static void sum_up_piece(const struct kmeta_merge *m, const struct piece *p)
{
	struct copy *c = p->copy;
	const bool overlaps = p->base.value <= c->facts->last;

	if (p->base.value != p->base.stored)
		blame_piece(m, p, "the base offset" MISFIT);
	if (p->epoch.value != p->epoch.stored)
		blame_piece(m, p, "the epoch" MISFIT);
	if (c->last && p->file != c->blamed && (overlaps || (p < c->last && !c->last->is_stale))) {
		c->blamed = p->file;
		blame_piece(m, p,
		            overlaps ? "duplicate batch offset"
		                     : "the batch is out of offset order");
	}
	/* Not every writer marks a new epoch. */
	if (c->last && piece_end(c->last) == p->base.value && c->last->epoch.value < p->epoch.value)
		p->first_twin->opens_epoch = true;
	c->facts->first = c->last ? c->facts->first : p->base.value;
	c->facts->last = piece_end(p) > c->facts->last ? piece_end(p) - 1 : c->facts->last;
	c->last = p;
	if (p->is_confirmed && piece_end(p) >= c->facts->end_offset) {
		c->facts->end_offset = piece_end(p);
		c->facts->last_epoch = (int32_t)p->epoch.value;
	}
}

/*
 * True if its copy had this piece already, or if it is older than its file. It may cover later
 * batches. A repetition up to the end is a write that was made twice. The name of a file says nothing
 * if another one begins with that offset, as after a swap.
 */
static bool is_old_block(const struct kmeta_merge *m, const struct piece *p)
{
	const struct piece *tail = p->copy->tail;
	bool is_misnamed = false;

	if (!tail || piece_end(p) >= piece_end(tail))
		return false;
	for (const struct piece *at = p; at > m->pieces && at[-1].copy == p->copy; at--) {
		if (at[-1].base.value >= 0 && at[-1].base.value <= p->base.value &&
		    p->base.value < piece_end(at - 1))
			return true;
		is_misnamed |= at[-1].file != p->file && !at[-1].position &&
		               at[-1].base.value == p->file->named;
	}
	return !is_misnamed && p->base.value < p->file->named;
}

/* True if the bytes before it cannot lead to its offset, or if it adjoins a skipped piece. */
static bool follows_leap(const struct kmeta_merge *m, const struct piece *p)
{
	const struct piece *tail = p->copy->tail;

	if (p > m->pieces && p[-1].file == p->file && p[-1].end_position == p->position &&
	    p[-1].base.value < 0)
		return true;
	return tail && tail->file == p->file
	               ? offset_leaps(piece_end(tail), p->base.value,
	                              p->position - tail->end_position)
	               : offset_leaps(MAX(p->file->named, 0), p->base.value, p->position);
}

/*
 * A name counts only if the first batch of its file confirms it. Segments may overlap, and then the
 * next one need not have the records past its name.
 */
static bool is_outside_its_file(const struct kmeta_merge *m, const struct piece *p)
{
	const struct copy_file *next = p->file + 1;

	return (p->file->confirms_name && p->base.value < p->file->named) ||
	       (next < p->copy->files + p->copy->files_count && next->confirms_name &&
	        p->base.value >= next->named && follows_leap(m, p));
}

/* Takes the pieces in the order on their disks, once the offsets are decided. */
static void place_on_disk(const struct kmeta_merge *m, struct piece *p)
{
	/* Damage may have reached only the offset field, which the vote has corrected. */
	p->is_stale &= p->base.value == p->base.stored;
	if (!p->base.lead) {
		p->base.value = -1;
		blame_piece(m, p, "batch skipped: cannot determine its base offset");
	} else if (p->is_stale && (p->is_left_over || is_outside_its_file(m, p))) {
		p->base = (struct label){ p->base.stored, -1, 0 };
		blame_piece(m, p, "batch skipped: it belongs to another file");
	} else if (!p->is_stale && !is_old_block(m, p)) {
		p->copy->tail = p;
	}
}

enum kmeta_status vote_on_pieces(struct kmeta_merge *m, struct kmeta_finding *why)
{
	m->sorted = calloc(m->pieces_count + 1, sizeof(struct piece *));
	if (!m->sorted || !find_moved(m))
		return finding_memory(why);
	hold_rounds(m, decide_offset);
	for (size_t i = 0; i < m->pieces_count; i++) {
		struct piece *p = &m->pieces[i];

		p->first_twin = p;
		place_on_disk(m, p);
	}
	hold_rounds(m, decide_epoch);
	for (size_t i = 0; i < m->pieces_count; i++)
		if (m->sorted[i]->base.lead)
			sum_up_piece(m, m->sorted[i]);
	return KMETA_OK;
}
