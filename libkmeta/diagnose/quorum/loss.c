/* SPDX-License-Identifier: Apache-2.0 */
/* loss.c: finds out which records are lost if a node is elected, and whether they were committed. */
#include <sys/param.h>

#include "core/print/json_writer.h"
#include "diagnose/quorum/quorum.h"

bool standing_is_intact(const struct standing *s)
{
	return s->is_node && !s->is_blank && !s->lacks_volume && !s->verdict.has_lost_end;
}

static size_t count_intact_voters(const struct quorum *q)
{
	size_t intact = 0;

	for (size_t n = 0; n < q->count; n++)
		intact += q->standings[n].is_voter && standing_is_intact(&q->standings[n]);
	return intact;
}

bool quorum_may_lack_records(const struct quorum *q)
{
	return q->voters &&
	       quorum_is_majority(q->voters->count - count_intact_voters(q), q->voters->count);
}

/* A record is committed only if a majority had it, and a checkpoint has only committed ones. */
static enum records_loss commitment_under(const struct quorum *q,
                                          const struct kmeta_info_voters *voters, size_t holder,
                                          int64_t offset)
{
	size_t have = 0, never_had = 0;
	bool in_checkpoint = false;

	for (size_t n = 0; n < q->count; n++) {
		const bool has = (q->standings[n].is_node || n == holder) &&
		                 kmeta_info_common(q->at[holder], q->at[n]) > offset;
		const bool votes = q->standings[n].is_node && info_is_among(voters, q->at[n]);
		/* The checkpoint of a restored node does not tell which records it was made of. */
		const bool may_have = has || (q->at[n]->checkpoint_offset > offset &&
		                              kmeta_info_common(q->at[holder], q->at[n]) < 0);

		have += has && votes;
		never_had += !may_have && votes && standing_is_intact(&q->standings[n]);
		in_checkpoint |= has && q->at[n]->checkpoint_offset > offset;
	}
	/* kmeta-fetch copies only committed records. */
	if (in_checkpoint || q->disks.at[holder]->is_backup)
		return LOSS_COMMITTED;
	if (quorum_is_majority(have, voters->count))
		return LOSS_ON_MAJORITY;
	/* Some voter has written it, so one that never had it was set back. */
	if (never_had == voters->count && q->at[holder] == quorum_newest_log(q) &&
	    !disk_may_move_on(q->disks.at[holder]))
		return LOSS_MAYBE_COMMITTED;
	return quorum_is_majority(voters->count - never_had, voters->count) ? LOSS_MAYBE_COMMITTED
	                                                                    : LOSS_UNCOMMITTED;
}

/* The voters of the holder's own log count. A configuration may have changed since, so it counts too. */
static enum records_loss commitment(const struct quorum *q, size_t holder, int64_t offset)
{
	const struct kmeta_info_voters *own = q->standings[holder].own_voters;
	const enum records_loss by_own = commitment_under(q, own ? own : q->voters, holder, offset);
	const enum records_loss by_all =
		q->is_dynamic ? by_own : commitment_under(q, q->voters, holder, offset);
	const enum records_loss worse = by_own > by_all ? by_own : by_all;

	/* Other voters may have committed it. */
	if (worse == LOSS_UNCOMMITTED && q->recorded && q->recorded->count != q->voters->count)
		return LOSS_MAYBE_COMMITTED;
	return worse;
}

/* The first offset that directory "n" has, and the winner does not. -1: there is none. */
static int64_t first_lost_offset(const struct quorum *q, size_t winner, size_t n)
{
	const struct kmeta_info *own = q->at[n], *leader = q->at[winner];
	int64_t common = kmeta_info_common(leader, own);

	if (n == winner || !q->standings[n].has_log || q->standings[n].is_stranger)
		return -1;
	/* Without an epoch in common, only a checkpoint has records of the other log. */
	if (common < 0)
		common = kmeta_info_compare(leader, own) > 0      ? leader->start_offset
		         : leader->end_offset < own->start_offset ? leader->end_offset
		                                                  : own->start_offset;
	if (common < 0)
		common = 0;
	/* Running nodes are read one after the other, so a log that only ends earlier has moved on. */
	if (common > 0 && common == leader->end_offset &&
	    standing_is_intact(&q->standings[winner]) && disk_may_move_on(q->disks.at[winner]) &&
	    disk_may_move_on(q->disks.at[n]))
		return -1;
	return common < own->end_offset ? common : -1;
}

enum records_loss quorum_loss_of(const struct quorum *q, size_t winner, size_t n)
{
	const int64_t first = first_lost_offset(q, winner, n);

	if (first < 0)
		return LOSS_NONE;
	/* A broker acts only on committed records. */
	return q->standings[winner].is_outdated ? LOSS_COMMITTED : commitment(q, n, first);
}

enum records_loss quorum_loss(const struct quorum *q, size_t winner)
{
	enum records_loss worst = LOSS_NONE;

	for (size_t n = 0; n < q->count; n++) {
		const enum records_loss loss = quorum_loss_of(q, winner, n);

		worst = loss > worst ? loss : worst;
	}
	return worst;
}

static bool loses_records(const struct quorum *q, size_t winner, size_t n)
{
	return first_lost_offset(q, winner, n) >= 0 ||
	       (q->at[n]->is_cut && q->at[n]->end_offset >= q->at[winner]->end_offset);
}

void quorum_put_loss_json(const struct quorum *q, size_t winner, struct kmeta_buffer *out)
{
	IN_ARRAY (out, "losingRecords")
		for (size_t n = 0; n < q->count; n++)
			if (loses_records(q, winner, n))
				member_number(out, NULL, q->at[n]->node_id);
}

/* A log with a hole can end as late as any other. */
static void put_no_loss(const struct quorum *q, const struct kmeta_info *winner,
                        struct kmeta_buffer *out)
{
	const int64_t damage = MAX(winner->damage_offset, 0);

	if (quorum_may_lack_records(q))
		buffer_text(out,
		            "nothing in the given logs is lost; a voter with an empty, corrupt or "
		            "missing log may have had newer records");
	else if (winner->damage[0] && damage >= winner->checkpoint_offset)
		buffer_format(out, "its log is damaged at offset %lld, so records may be lost",
		              (long long)damage);
	else
		buffer_text(out, "nothing is lost");
}

void quorum_put_loss(const struct quorum *q, size_t winner, struct kmeta_buffer *out)
{
	static const char *const words[] = { [LOSS_UNCOMMITTED] = "not replicated to a majority",
		                             [LOSS_MAYBE_COMMITTED] =
		                                     "possibly replicated to a majority",
		                             [LOSS_ON_MAJORITY] = "replicated to a majority",
		                             [LOSS_COMMITTED] = "including committed records" };
	size_t count = 0;

	for (size_t n = 0; n < q->count; n++) {
		const int64_t first = first_lost_offset(q, winner, n);
		const bool is_apart =
			(q->standings[n].apart_at < 0) != (q->standings[winner].apart_at < 0) &&
			!q->standings[n].is_blank;

		if (!is_apart && !loses_records(q, winner, n))
			continue;
		kmeta_buffer_format(out, "%s", count++ ? "; " : "");
		buffer_text(out, q->at[n]->node_id < 0 ? "directory " : "");
		info_put_name(out, q->at[n]);
		if (first >= 0 && first == q->at[n]->end_offset - 1)
			kmeta_buffer_format(out, " loses offset %lld (%s)", (long long)first,
			                    words[quorum_loss_of(q, winner, n)]);
		else if (first >= 0)
			kmeta_buffer_format(out, " loses offsets %lld..%lld (%s)", (long long)first,
			                    (long long)q->at[n]->end_offset - 1,
			                    words[quorum_loss_of(q, winner, n)]);
		else if (!is_apart)
			buffer_text(out, " loses its records after the corruption");
		else if (q->standings[n].ends_in_batch)
			buffer_text(out, " cannot replicate from the new leader");
		else
			buffer_format(out, " keeps its own batch at offset %lld",
			              (long long)MAX(q->standings[n].apart_at,
			                             q->standings[winner].apart_at));
	}
	if (!count)
		put_no_loss(q, q->at[winner], out);
}

bool standing_is_in_old_snapshot(const struct standing *s, const struct kmeta_finding *finding)
{
	int64_t end;

	return logdir_checkpoint_name(finding->file, &end, NULL) && end < s->valid_snapshot &&
	       finding->code != KMETA_CHECKPOINT_DIFFERS;
}
