/* SPDX-License-Identifier: Apache-2.0 */
/* choose.c: walks all copies by offset, and chooses between their branches. */
#include "base/buffer.h"
#include "base/finding.h"
#include "base/search.h"
#include "merge/copy.h"

static struct extent *last_extent(const struct kmeta_merge *m)
{
	return m->splice.count ? &m->splice.extents[m->splice.count - 1] : NULL;
}

static void doubt(struct kmeta_merge *m, const struct copy *c, enum kmeta_code code,
                  const char *message)
{
	findings_add(&m->doubts, code, c->run->file->name, c->head.position, c->base, "%s",
	             message);
}

/* Gives up a copy from its head on; or only this run, if one damaged header would explain it. */
static void drop_branch(struct kmeta_merge *m, struct copy *c, size_t winner, bool is_certain)
{
	if (is_certain && c->run->is_confirmed) {
		c->facts->differs_from = c->base;
		c->facts->differs_epoch = c->run->epoch;
		c->facts->winner = winner;
		copy_enter(c, c->runs_count);
	} else {
		doubt(m, c, KMETA_NODES_DIFFER,
		      "the batch is left out: its header is damaged, or it is on another branch");
		copy_enter(c, (size_t)(c->run - c->runs) + 1);
	}
}

/* Moves a copy past the merged log. A batch on the way is not in it, unless the copy has it twice. */
static enum kmeta_status pass_merged(struct kmeta_merge *m, struct copy *c,
                                     struct kmeta_finding *why)
{
	const struct extent *last = last_extent(m);

	while (last && c->base < last->end)
		if (c->end > c->agreed || !c->run->is_confirmed)
			drop_branch(m, c, last->copy, true);
		else if (copy_step(c, why) != KMETA_OK)
			return KMETA_FAILED;
	return KMETA_OK;
}

/* ---- which batch ---- */

static bool shares_head(const struct copy *c, const struct copy *with)
{
	return c->run && c->head.id == with->head.id && c->end == with->end;
}

static int order_in_raft(const struct copy *a, const struct copy *b)
{
	return order_by(a->facts->last_epoch, b->facts->last_epoch,
	                order_by(a->facts->end_offset, b->facts->end_offset, 0));
}

/* Above 0: the head of "a" is earlier or better. Where Raft sees no difference, more copies win. */
static int order_of_heads(const struct kmeta_merge *m, const struct copy *a, const struct copy *b)
{
	int order = order_by(a->run->is_confirmed, b->run->is_confirmed, order_in_raft(a, b));

	order = order_by(b->base, a->base, order);
	if (!order && !shares_head(a, b))
		for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
			order += shares_head(c, a) - shares_head(c, b);
	return order;
}

/* Joins the votes of all copies of a batch, and that of the batch before it in the merged log. */
static struct candidate joint_epoch(const struct kmeta_merge *m, const struct copy *chosen)
{
	const struct extent *last = last_extent(m);
	struct ballot b;

	b.count = 0;
	if (last && last->end == chosen->base && last->epoch <= chosen->run->epoch &&
	    !(chosen->run->opens_epoch && chosen->run->base == chosen->base))
		ballot_cast(&b, last->epoch, 1);
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
		if (shares_head(c, chosen))
			ballot_cast(&b, c->run->epoch, c->run->epoch_lead);
	return ballot_winner(&b);
}

/* True if a copy that lacks the offsets of a batch shows that it never had this batch there. */
static bool rules_out(const struct copy *c, const struct copy *chosen, int64_t epoch)
{
	const size_t i = COUNT_UP_TO(c->epochs, c->epochs_count, offset, chosen->base);

	/* The last listed epoch is only a lower bound, since Kafka writes the list late. */
	if (i && (i < c->epochs_count ? epoch != c->epochs[i - 1].epoch
	                              : epoch < c->epochs[i - 1].epoch))
		return true;
	if (chosen->end >= c->checkpoint.offset && epoch < c->checkpoint.epoch)
		return true;
	return c->run && c->run->is_confirmed &&
	       (c->base < chosen->end || (c->run->epoch_lead > 1 && c->run->epoch < epoch));
}

/* ---- the merged log ---- */

/*
 * An epoch begins with a leader change. If it would begin without one, and no copy has both sides,
 * the batches before it came from another branch.
 */
static void undo_false_joint(struct kmeta_merge *m, const struct copy *chosen, int32_t epoch)
{
	const struct extent *last = last_extent(m);
	int64_t agreed = 0;

	if (!last || last->end != chosen->base || last->epoch == epoch ||
	    (chosen->run->opens_epoch && chosen->run->base == chosen->base))
		return;
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++)
		if (shares_head(c, chosen) && c->agreed > agreed)
			agreed = c->agreed;
	while (m->splice.count && last_extent(m)->base >= agreed)
		m->splice.count--;
	if (m->splice.count && last_extent(m)->end > agreed)
		last_extent(m)->end = agreed;
}

/* False: out of memory. */
static bool extend_splice(struct kmeta_merge *m, const struct copy *c, int32_t epoch)
{
	const struct copy_file *file = c->run->file;
	struct extent *e = last_extent(m);

	if (!e || e->path != file->path || e->position + e->size != c->head.position ||
	    e->end != c->base || e->epoch != epoch || e->stored_epoch != c->run->stored_epoch) {
		e = array_room(m->splice.extents, &m->extents_capacity, m->splice.count + 1,
		               sizeof(*e));
		if (!e)
			return false;
		m->splice.extents = e;
		e += m->splice.count++;
		*e = (struct extent){ .name = file->name,
			              .path = file->path,
			              .copy = (size_t)(c->facts - m->facts),
			              .position = c->head.position,
			              .base = c->base,
			              .epoch = epoch,
			              .stored_epoch = c->run->stored_epoch };
	}
	e->end = c->end;
	e->size += c->head.size;
	m->splice.bytes += c->head.size;
	return true;
}

static void hold_checkpoints(struct kmeta_merge *m, const struct copy *chosen, int32_t epoch)
{
	for (size_t i = COUNT_UP_TO(m->checkpoints, m->checkpoints_count, end_offset, chosen->base);
	     i < m->checkpoints_count && m->checkpoints[i].end_offset <= chosen->end; i++)
		m->checkpoints[i].contradicts = m->checkpoints[i].end_offset < chosen->end ||
		                                m->checkpoints[i].epoch != epoch;
}

/* Drops the copies that differ from the chosen batch. Returns the first one that has it. */
static const struct copy *hold_copies(struct kmeta_merge *m, const struct copy *chosen,
                                      int32_t epoch)
{
	const struct copy *first = NULL;

	for (struct copy *c = m->copies; c < m->copies + m->count; c++) {
		if (chosen->base >= c->tail)
			c->tail_bytes -= chosen->head.size;
		if (shares_head(c, chosen)) {
			if (c->run->stored_epoch != epoch && c->run->base == c->base)
				copy_blame(
					m, c, c->run,
					"the epoch of the batch does not fit the batches around it or its other copies");
			c->agreed = c->end;
			first = first ? first : c;
		} else if (c->run && c->base == chosen->base) {
			if (!order_of_heads(m, c, chosen))
				doubt(m, c, KMETA_NODES_DIFFER,
				      "the evidence for this branch and for the chosen one is even");
			drop_branch(m, c, (size_t)(chosen->facts - m->facts), true);
		}
	}
	return first;
}

/* Appends the head of a copy, or drops it if it cannot be in the log of the best copy. */
static enum kmeta_status try_head(struct kmeta_merge *m, struct copy *chosen,
                                  const struct copy *best, struct kmeta_finding *why)
{
	const struct candidate vote = joint_epoch(m, chosen);
	const int32_t epoch = (int32_t)vote.value;
	const struct extent *last = last_extent(m);

	if (epoch < (last ? last->epoch : 0)) {
		drop_branch(m, chosen, last ? last->copy : 0, vote.votes > 1 && chosen != best);
		return KMETA_OK;
	}
	if (best->base > chosen->base && rules_out(best, chosen, epoch)) {
		drop_branch(m, chosen, (size_t)(best->facts - m->facts), vote.votes > 1);
		return KMETA_OK;
	}
	if (!vote.votes)
		doubt(m, chosen, KMETA_OTHER_EPOCHS,
		      "the evidence for the epoch of the batch is even");
	undo_false_joint(m, chosen, epoch);
	hold_checkpoints(m, chosen, epoch);
	if (!extend_splice(m, hold_copies(m, chosen, epoch), epoch))
		return finding_memory(why);
	for (struct copy *c = m->copies; c < m->copies + m->count; c++)
		if (c->agreed == last_extent(m)->end && copy_step(c, why) != KMETA_OK)
			return KMETA_FAILED;
	return !m->options.progress || m->options.progress(m->options.context, m->splice.bytes, -1)
	               ? KMETA_OK
	               : finding_stopped(why);
}

enum kmeta_status choose_batches(struct kmeta_merge *m, struct kmeta_finding *why)
{
	for (struct copy *c = m->copies; c < m->copies + m->count; c++)
		copy_enter(c, 0);
	for (;;) {
		struct copy *chosen = NULL, *best = NULL;

		for (struct copy *c = m->copies; c < m->copies + m->count; c++)
			if (pass_merged(m, c, why) != KMETA_OK)
				return KMETA_FAILED;
		for (struct copy *c = m->copies; c < m->copies + m->count; c++) {
			if (c->run && (!chosen || order_of_heads(m, c, chosen) > 0))
				chosen = c;
			if (c->facts->differs_from < 0 && (!best || order_in_raft(c, best) > 0))
				best = c;
		}
		if (!chosen || !best)
			return KMETA_OK;
		if (try_head(m, chosen, best, why) != KMETA_OK)
			return KMETA_FAILED;
	}
}
