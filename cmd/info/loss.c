/* SPDX-License-Identifier: Apache-2.0 */
/* loss.c: finds out which records are lost if a node is elected, and whether they were committed. */
#include "info.h"

/* An empty or damaged disk may have had records that it no longer shows. */
static bool is_intact_voter(const struct standing *s)
{
	return s->is_voter && !s->is_blank && !s->verdict.has_lost_end;
}

bool info_may_lack_records(const struct info *i)
{
	size_t intact = 0;

	for (size_t n = 0; n < i->count; n++)
		intact += is_intact_voter(&i->standings[n]);
	return i->voters && i->voters->count - intact >= i->majority;
}

/* A record is committed only if a majority had it, and a checkpoint has only committed ones. */
static enum loss commitment(const struct info *i, size_t holder, int64_t offset)
{
	size_t have = 0, never_had = 0;
	bool in_checkpoint = false;

	for (size_t n = 0; n < i->count; n++) {
		const bool has = i->standings[n].is_node &&
		                 kmeta_info_common(i->at[holder], i->at[n]) > offset;

		have += has && i->standings[n].is_voter;
		never_had += !has && is_intact_voter(&i->standings[n]);
		in_checkpoint |= has && i->at[n]->checkpoint_offset > offset;
	}
	if (in_checkpoint)
		return LOSS_COMMITTED;
	if (have >= i->majority)
		return LOSS_ON_MAJORITY;
	/* Other voters may have committed it. */
	if (i->recorded && i->recorded->count != i->voters->count)
		return LOSS_MAYBE_COMMITTED;
	return i->voters->count - never_had >= i->majority ? LOSS_MAYBE_COMMITTED
	                                                   : LOSS_UNCOMMITTED;
}

/* The first offset that directory "n" has, and the winner does not. -1: there is none. */
static int64_t first_lost_offset(const struct info *i, size_t winner, size_t n)
{
	const struct kmeta_info *own = i->at[n], *leader = i->at[winner];
	int64_t common = kmeta_info_common(leader, own);

	if (n == winner || !i->standings[n].has_log || i->standings[n].is_stranger)
		return -1;
	/* Without an epoch in common, only a checkpoint has records of the other log. */
	if (common < 0)
		common = kmeta_info_compare(leader, own) > 0      ? leader->start_offset
		         : leader->end_offset < own->start_offset ? leader->end_offset
		                                                  : own->start_offset;
	if (common < 0)
		common = 0;
	return common < own->end_offset ? common : -1;
}

enum loss info_loss(const struct info *i, size_t winner)
{
	enum loss worst = LOSS_NONE;

	for (size_t n = 0; n < i->count; n++) {
		const int64_t first = first_lost_offset(i, winner, n);
		const enum loss loss = first < 0 ? LOSS_NONE : commitment(i, n, first);

		worst = loss > worst ? loss : worst;
	}
	return worst;
}

void info_put_loss(const struct info *i, size_t winner, struct kmeta_buffer *out)
{
	static const char *const words[] = { [LOSS_UNCOMMITTED] = "which no majority has",
		                             [LOSS_MAYBE_COMMITTED] =
		                                     "which a majority may have had",
		                             [LOSS_ON_MAJORITY] = "which a majority has",
		                             [LOSS_COMMITTED] = "with committed records" };
	size_t count = 0;

	for (size_t n = 0; n < i->count; n++) {
		const int64_t first = first_lost_offset(i, winner, n);
		const bool loses_rest =
			i->at[n]->is_cut && i->at[n]->end_offset >= i->at[winner]->end_offset;
		const bool is_apart =
			(i->standings[n].apart_at < 0) != (i->standings[winner].apart_at < 0) &&
			!i->standings[n].is_blank;

		if (first < 0 && !is_apart && !loses_rest)
			continue;
		kmeta_buffer_format(out, "%s", count++ ? "; " : "");
		info_put_name(out, i->at[n]);
		if (first >= 0)
			kmeta_buffer_format(out, " loses offsets %lld..%lld, %s", (long long)first,
			                    (long long)i->at[n]->end_offset - 1,
			                    words[commitment(i, n, first)]);
		else
			kmeta_buffer_format(out, is_apart ? " cannot follow it"
			                                  : " loses what follows its damage");
	}
	if (!count)
		kmeta_buffer_format(
			out,
			info_may_lack_records(i)
				? "the given disks lose nothing, but the empty, damaged or missing voters may have had more"
				: "nothing is lost");
}
