/* SPDX-License-Identifier: Apache-2.0 */
/*
 * choose.c: lays the pieces into the merged log, those of Raft's choice first. A piece that does
 * not fit between those that are there is on another branch.
 */
#include <stdlib.h>

#include "core/base/search.h"
#include "diagnose/quorum/newest.h"
#include "repair/merge/copy.h"
#include "repair/merge/merge_disks.h"

int merge_copy_order(const struct kmeta_merge_copy *a, const struct kmeta_merge_copy *b)
{
	return log_end_order((struct log_end){ a->last_epoch, a->end_offset },
	                     (struct log_end){ b->last_epoch, b->end_offset });
}

static int order_in_raft(const struct kmeta_merge_copy *a, const struct kmeta_merge_copy *b,
                         int then)
{
	const int order = merge_copy_order(b, a);

	return order ? order : then;
}

/*
 * Stale and unconfirmed pieces come last. Where Raft sees no difference between copies, the later
 * leader wins, then the piece with more twins.
 */
static int order_of_choice(const struct piece *x, const struct piece *y, int then)
{
	then = order_by(y->epoch.value, x->epoch.value, order_by(y->twins, x->twins, then));
	then = order_in_raft(x->copy->facts, y->copy->facts,
	                     order_by(x->base.value, y->base.value, then));
	return order_by(x->is_stale, y->is_stale, order_by(y->is_confirmed, x->is_confirmed, then));
}

static int by_choice(const void *a, const void *b)
{
	const struct piece *const *x = a, *const *y = b;

	return order_of_choice(*x, *y, order_by(*x - *y, 0, 0));
}

/* An epoch begins with a leader change. */
static bool may_follow(const struct piece *a, const struct piece *b)
{
	if (piece_end(a) > b->base.value || a->epoch.value > b->epoch.value)
		return false;
	return !a->copy || piece_end(a) < b->base.value || a->epoch.value == b->epoch.value ||
	       b->first_twin->opens_epoch;
}

/* True if the list of epochs or the checkpoint of a copy shows that it never had this piece. */
static bool rules_out(const struct copy *c, const struct piece *p)
{
	const size_t i = COUNT_UP_TO(c->epochs, c->epochs_count, offset, p->base.value);
	const int order = i ? order_by(p->epoch.value, c->epochs[i - 1].epoch, 0) : 0;

	/* The last listed epoch is only a lower bound, since Kafka writes the list late. */
	return order < 0 || (order && i < c->epochs_count) ||
	       (piece_end(p) >= c->checkpoint.offset && p->epoch.value < c->checkpoint.epoch);
}

static void doubt(struct kmeta_merge *m, const struct piece *p, enum kmeta_code code,
                  const char *message)
{
	findings_add(&m->doubts, code, p->file->name, p->position, p->base.value, "%s", message);
}

/* Two branches in one epoch may part inside a piece. */
static int64_t first_difference(const struct piece *p, const struct piece *rival)
{
	const struct splice_part own = piece_extent(p), other = piece_extent(rival);
	struct splice_reader a = { 0 }, b = { 0 };
	struct kmeta_finding ignored; /* the rest counts as different */
	struct kmeta_batch x, y;
	int64_t offset = own.base;

	while (splice_next_in(&a, &own, &x, &ignored) == KMETA_OK &&
	       splice_next_in(&b, &other, &y, &ignored) == KMETA_OK && x.crc == y.crc &&
	       y.base_offset == offset)
		offset += x.count;
	splice_close(&a);
	splice_close(&b);
	return offset;
}

/* Gives up a copy from this piece on; or only the piece, if one damaged header would explain it. */
static void drop_branch(struct kmeta_merge *m, const struct piece *p, const struct copy *winner,
                        const struct piece *rival)
{
	const bool is_proven = p->epoch.lead > 1 || (rival && rival->base.value == p->base.value);

	if (!is_proven || !p->is_confirmed || !winner || winner == p->copy) {
		doubt(m, p, KMETA_NODES_DIFFER,
		      "batch skipped: its header is corrupt, or it belongs to a divergent log");
		return;
	}
	if (rival && !order_of_choice(p, rival, 0))
		doubt(m, p, KMETA_NODES_DIFFER,
		      "the logs diverge here, and kmeta cannot tell which branch is correct");
	p->copy->facts->differs_from = rival ? first_difference(p, rival) : p->base.value;
	p->copy->facts->differs_epoch = (int32_t)p->epoch.value;
	p->copy->facts->winner = winner->number;
}

static void lay_piece(struct kmeta_merge *m, struct piece *before, struct piece *p,
                      const struct copy *best)
{
	if (!may_follow(before, p)) {
		drop_branch(m, p, before->copy, before);
	} else if (before->next && !may_follow(p, before->next)) {
		drop_branch(m, p, before->next->copy, before->next);
	} else if (p->copy != best && rules_out(best, p)) {
		drop_branch(m, p, best, NULL);
	} else {
		p->next = before->next;
		before->next = p;
		if (!p->epoch.lead)
			doubt(m, p, KMETA_OTHER_EPOCHS, "cannot determine the batch's epoch");
	}
}

void choose_pieces(struct kmeta_merge *m)
{
	const struct copy *best = m->copies;
	struct piece *before = &m->start;

	for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
		best = order_in_raft(c->facts, best->facts, 0) < 0 ? c : best;
	m->newest = best->number;
	qsort(m->sorted, m->pieces_count, sizeof(struct piece *), by_choice);
	for (size_t i = 0; i < m->pieces_count; i++) {
		struct piece *p = m->sorted[i];
		const int64_t base = p->base.value, dropped = p->copy->facts->differs_from;

		if (base < 0 || (dropped >= 0 && base >= dropped))
			continue;
		if (base < before->base.value)
			before = &m->start;
		while (before->next && before->next->base.value <= base)
			before = before->next;
		if (before->first_twin != p->first_twin)
			lay_piece(m, before, p, best);
	}
}
