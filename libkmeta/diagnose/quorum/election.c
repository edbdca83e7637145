/* SPDX-License-Identifier: Apache-2.0 */
/*
 * election.c: finds out who can be elected, and in which order to start the nodes.
 *
 * A node votes for any candidate whose log is not older than its own, so any majority that is up can
 * elect its newest log. If no more than a bare majority is up, every vote is needed. So a bare
 * majority that includes the newest log of all elects that log.
 */
#include "core/base/finding.h"
#include "core/print/json_writer.h"
#include "diagnose/quorum/quorum.h"

/* All empty logs are equally old, however they were formatted. */
static bool is_as_new(const struct kmeta_info *a, const struct kmeta_info *b)
{
	return b->end_offset <= 0 || kmeta_info_compare(a, b) >= 0;
}

/* ---- votes ---- */

/* Which nodes are up. */
typedef bool node_test(const struct quorum *q, size_t n);

static bool is_given_node(const struct quorum *q, size_t n)
{
	return q->standings[n].is_node && !q->standings[n].lacks_volume;
}

static bool starts_first(const struct quorum *q, size_t n)
{
	return q->standings[n].starts_first;
}

/* Earlier votes do not matter, since each election has a new epoch. */
static size_t count_votes(const struct quorum *q, size_t candidate,
                          const struct kmeta_info_voters *voters, node_test *is_up)
{
	size_t votes = 0;

	for (size_t n = 0; n < q->count; n++)
		votes += is_up(q, n) && info_is_among(voters, q->at[n]) &&
		         is_as_new(q->at[candidate], q->at[n]);
	return votes;
}

static bool wins_among(const struct quorum *q, size_t candidate,
                       const struct kmeta_info_voters *voters, node_test *is_up)
{
	return voters && is_up(q, candidate) && info_is_among(voters, q->at[candidate]) &&
	       quorum_is_majority(count_votes(q, candidate, voters, is_up), voters->count);
}

/* An unknown configuration may still be the one that the disks recorded. */
static bool may_win(const struct quorum *q, size_t candidate, node_test *is_up)
{
	return wins_among(q, candidate, q->standings[candidate].electors, is_up) ||
	       (q->is_assumed &&
	        (wins_among(q, candidate, q->recorded, is_up) ||
	         wins_among(q, candidate, q->standings[candidate].own_voters, is_up)));
}

static void judge_candidate(struct quorum *q, size_t n)
{
	struct standing *s = &q->standings[n];
	const enum records_loss loss = quorum_loss(q, n);

	s->votes = count_votes(q, n, s->electors, is_given_node);
	s->can_win = may_win(q, n, is_given_node);
	s->leads_alone = s->electors->count == 1 && (!s->is_voter || q->voters->count > 1);
	if (s->can_win && (q->worst < 0 || loss > q->loss)) {
		q->worst = (int)n;
		q->loss = loss;
	}
}

/* ---- two leaders ---- */

static bool would_vote(const struct quorum *q, size_t n, size_t candidate)
{
	return is_given_node(q, n) && info_is_among(q->standings[candidate].own_voters, q->at[n]) &&
	       is_as_new(q->at[candidate], q->at[n]);
}

/* The voters of a log that are not given, and that the newest log has replaced, may come back. */
static size_t count_replaced_voters(const struct quorum *q, const struct kmeta_info_voters *voters)
{
	size_t count = 0;

	for (size_t v = 0; v < voters->count; v++)
		count += !disk_list_find(q->disks, voters->at[v].id) &&
		         !info_is_voter_id(q->standings[q->newest].own_voters, voters->at[v].id);
	return count;
}

/* True if a node can get a majority of its own voters while the newest log has one of its voters. */
static bool can_lead_beside_newest(const struct quorum *q, size_t rival)
{
	const size_t newest = (size_t)q->newest;
	const struct kmeta_info_voters *theirs = q->standings[newest].own_voters,
				       *ours = q->standings[rival].own_voters;
	size_t own = count_replaced_voters(q, ours), shared = 0;

	if (!would_vote(q, rival, rival))
		return false;
	for (size_t n = 0; n < q->count; n++)
		if (n != newest && would_vote(q, n, rival)) {
			own += !info_is_among(theirs, q->at[n]);
			shared += info_is_among(theirs, q->at[n]);
		}
	/* So many of its voters the newest log can spare. */
	if (shared > (theirs->count - 1) / 2)
		shared = (theirs->count - 1) / 2;
	return quorum_is_majority(own + shared, ours->count) &&
	       (shared || !info_is_among(theirs, q->at[rival]));
}

/* Raft never elects a log that lacks committed records, so somebody has restored the newest one. */
static bool has_lost_to_newest(const struct quorum *q, size_t n)
{
	const size_t newest = (size_t)q->newest;

	return q->at[newest]->last_epoch > q->at[n]->last_epoch &&
	       quorum_loss_of(q, newest, n) >= LOSS_ON_MAJORITY;
}

static bool is_rival_of_newest(const struct quorum *q, size_t n)
{
	const struct standing *s = &q->standings[n];

	return (int)n != q->newest && s->is_node && s->has_log && s->own_voters &&
	       (has_lost_to_newest(q, n) || (!s->leads_alone && can_lead_beside_newest(q, n)));
}

/* ---- the order of the start ---- */

/* A server that does not lead ends when a response names it as the leader. */
static bool takes_for_leader(const struct kmeta_info *voter, const struct kmeta_info *former)
{
	return voter->leader_id == former->node_id && voter->leader_epoch > former->leader_epoch;
}

static bool has_forgotten_lead(const struct quorum *q, const struct kmeta_info *own)
{
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_voter && takes_for_leader(q->at[n], own))
			return true;
	return false;
}

/* Of equal logs, prefers a sound one, then one whose server stays up, then the lower node id. */
static bool comes_before(const struct quorum *q, size_t a, size_t b)
{
	if (is_as_new(q->at[a], q->at[b]) != is_as_new(q->at[b], q->at[a]))
		return is_as_new(q->at[a], q->at[b]);
	if (q->standings[a].is_faulty != q->standings[b].is_faulty)
		return q->standings[b].is_faulty;
	if (q->standings[a].forgot_lead != q->standings[b].forgot_lead)
		return q->standings[b].forgot_lead;
	return q->at[a]->node_id < q->at[b]->node_id;
}

/* Returns the voter with the next older log. "after" -1: that with the newest. -1: none. */
static int next_voter(const struct quorum *q, int after)
{
	int best = -1;

	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_voter && (after < 0 || comes_before(q, (size_t)after, n)) &&
		    (best < 0 || comes_before(q, n, (size_t)best)))
			best = (int)n;
	return best;
}

static bool can_join(const struct standing *s)
{
	return s->apart_at < 0 && !s->leads_alone && s->verdict.outlook != OUTLOOK_REFUSED &&
	       !s->totals.unknown_states;
}

static bool elects_only_newest(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (!is_as_new(q->at[n], q->at[q->newest]) && may_win(q, n, starts_first))
			return false;
	return true;
}

/* If all that may be voters have one log, as after a recovery, it does not matter which of them are. */
static bool start_all_if_alike(struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].is_voter &&
		    (!can_join(&q->standings[n]) || !disk_has_records(q->disks.at[n]) ||
		     !is_as_new(q->at[n], q->at[q->newest])))
			return false;
	for (size_t n = 0; n < q->count; n++)
		q->standings[n].starts_first = q->standings[n].is_voter;
	return true;
}

static void find_order(struct quorum *q)
{
	const size_t newest = (size_t)q->newest;

	for (int n = q->newest; n >= 0 && !q->has_order; n = next_voter(q, n)) {
		struct standing *s = &q->standings[n];

		s->starts_first = can_join(s);
		if (!elects_only_newest(q))
			s->starts_first = false;
		q->has_order = wins_among(q, newest, q->standings[newest].electors, starts_first);
	}
	/* If fewer nodes are voters than assumed, two of three that start may be a majority. */
	if (q->voters && q->is_assumed && q->majority > 2 &&
	    (!q->recorded || q->recorded->count < q->voters->count))
		q->has_order = q->has_order && start_all_if_alike(q);
	/* A broker or a backup may have more than every voter. */
	if (q->voters && quorum_loss(q, newest) > LOSS_UNCOMMITTED && quorum_newest_log(q) &&
	    kmeta_info_compare(quorum_newest_log(q), q->at[newest]) > 0)
		q->has_order = false;
}

enum kmeta_status quorum_hold_election(struct quorum *q, struct kmeta_finding *why)
{
	bool has_rival = false;

	/* A running node may have been elected since its quorum-state was read. */
	for (size_t n = 0; n < q->count; n++)
		q->standings[n].forgot_lead =
			!q->disks.at[n]->is_running && has_forgotten_lead(q, q->at[n]);
	q->newest = next_voter(q, -1);
	q->worst = -1;
	if (quorum_find_differences(q, why) != KMETA_OK)
		return KMETA_FAILED;
	for (size_t n = 0; n < q->count; n++)
		if (q->standings[n].electors && q->voters &&
		    quorum_loss(q, n) == LOSS_UNCOMMITTED && !quorum_guard_log(q, n))
			return finding_memory(why);
	for (size_t n = 0; n < q->count; n++) {
		if (q->standings[n].electors && q->voters)
			judge_candidate(q, n);
		q->standings[n].is_rival = q->newest >= 0 && is_rival_of_newest(q, n);
		has_rival |= q->standings[n].is_rival;
	}
	/* No order protects a partition. */
	if (q->newest >= 0 && !has_rival && !node_set_count(&q->held_back))
		find_order(q);
	return KMETA_OK;
}

/* True for a controller that can join after those that start first. */
static bool quorum_starts_later(const struct quorum *q, size_t n)
{
	const struct standing *s = &q->standings[n];

	return (s->is_voter || s->electors) && !s->starts_first && can_join(s);
}

static bool must_catch_up(const struct quorum *q, size_t n)
{
	return starts_first(q, n) && !is_as_new(q->at[n], q->at[q->newest]);
}

/* In 3.9, a node that knows no voters ends when a former leader resigns at its start. */
static bool is_ended_by(const struct quorum *q, const struct kmeta_info *own,
                        const struct kmeta_info *voter)
{
	return takes_for_leader(voter, own) || (q->is_dynamic && !own->log_voters.count &&
	                                        own != voter && voter->leader_id == voter->node_id);
}

static bool must_forget_leader(const struct quorum *q, size_t n)
{
	for (size_t other = 0; starts_first(q, n) && other < q->count; other++)
		if (starts_first(q, other) && is_ended_by(q, q->at[other], q->at[n]))
			return true;
	return false;
}

static size_t count_nodes(const struct quorum *q, node_test *is)
{
	size_t count = 0;

	for (size_t n = 0; n < q->count; n++)
		count += is(q, n);
	return count;
}

/* "node 1", "nodes 1, 2 and 3" */
static void put_node_list(const struct quorum *q, node_test *is, struct kmeta_buffer *out)
{
	struct node_set nodes = { 0 };

	for (size_t n = 0; n < q->count; n++)
		if (is(q, n))
			node_set_add(&nodes, q->at[n]->node_id);
	node_set_sort(&nodes);
	node_set_put(out, "node", &nodes);
	node_set_release(&nodes);
}

static void put_nodes_member(const struct quorum *q, const char *key, node_test *is,
                             struct kmeta_buffer *out)
{
	IN_ARRAY (out, key)
		for (size_t n = 0; n < q->count; n++)
			if (is(q, n))
				member_number(out, NULL, q->at[n]->node_id);
}

void quorum_put_order_json(const struct quorum *q, struct kmeta_buffer *out)
{
	put_nodes_member(q, "startFirst", starts_first, out);
	put_nodes_member(q, "startLater", quorum_starts_later, out);
	if (count_nodes(q, must_forget_leader))
		put_nodes_member(q, "forgetLeader", must_forget_leader, out);
}

void quorum_put_order(const struct quorum *q, struct kmeta_buffer *out)
{
	const size_t later = count_nodes(q, quorum_starts_later),
		     behind = count_nodes(q, must_catch_up);

	if (count_nodes(q, must_forget_leader)) {
		kmeta_buffer_format(out, "set leaderId to -1 in the quorum-state file of ");
		put_node_list(q, must_forget_leader, out);
		kmeta_buffer_format(out, " (otherwise another node may crash); then ");
	}
	kmeta_buffer_format(out, "start ");
	put_node_list(q, starts_first, out);
	if (!later && q->given == q->voters->count)
		return;
	kmeta_buffer_format(out, "; start ");
	if (later)
		put_node_list(q, quorum_starts_later, out);
	else
		kmeta_buffer_format(out, "any other voter");
	kmeta_buffer_format(out, "%s only when ", later > 1 ? " one at a time, and" : "");
	if (behind)
		put_node_list(q, must_catch_up, out);
	kmeta_buffer_format(out, !behind      ? "there is a leader"
	                         : behind > 1 ? " have caught up"
	                                      : " has caught up");
}
