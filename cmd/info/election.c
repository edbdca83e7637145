/* SPDX-License-Identifier: Apache-2.0 */
/*
 * election.c: finds out who can be elected, and in which order to start the nodes.
 *
 * A node votes for any candidate whose log is not older than its own, so any majority that is up can
 * elect its newest log. If no more than a bare majority is up, every vote is needed. So a bare
 * majority that includes the newest log of all elects that log.
 */
#include "info.h"

/* All empty logs are equally old, however they were formatted. */
static bool is_as_new(const struct kmeta_info *a, const struct kmeta_info *b)
{
	return b->end_offset <= 0 || kmeta_info_compare(a, b) >= 0;
}

/* ---- votes ---- */

/* Which nodes are up. */
typedef bool node_test(const struct info *i, size_t n);

static bool is_given_node(const struct info *i, size_t n)
{
	return i->standings[n].is_node;
}

static bool starts_first(const struct info *i, size_t n)
{
	return i->standings[n].starts_first;
}

/* Earlier votes do not matter, since each election has a new epoch. */
static size_t count_votes(const struct info *i, size_t candidate,
                          const struct kmeta_info_voters *voters, node_test *is_up)
{
	size_t votes = 0;

	for (size_t n = 0; n < i->count; n++)
		votes += is_up(i, n) && info_is_among(voters, i->at[n]) &&
		         is_as_new(i->at[candidate], i->at[n]);
	return votes;
}

static bool wins_among(const struct info *i, size_t candidate,
                       const struct kmeta_info_voters *voters, node_test *is_up)
{
	return voters && is_up(i, candidate) && info_is_among(voters, i->at[candidate]) &&
	       count_votes(i, candidate, voters, is_up) > voters->count / 2;
}

/* An unknown configuration may still be the one that the disks recorded. */
static bool may_win(const struct info *i, size_t candidate, node_test *is_up)
{
	return wins_among(i, candidate, i->standings[candidate].electors, is_up) ||
	       (i->is_assumed && wins_among(i, candidate, i->recorded, is_up));
}

static void judge_candidate(struct info *i, size_t n)
{
	struct standing *s = &i->standings[n];
	const enum loss loss = info_loss(i, n);

	s->votes = count_votes(i, n, s->electors, is_given_node);
	s->can_win = may_win(i, n, is_given_node);
	s->leads_alone = s->electors->count == 1 && (!s->is_voter || i->voters->count > 1);
	if (s->can_win && (i->worst < 0 || loss > i->loss)) {
		i->worst = (int)n;
		i->loss = loss;
	}
}

/* ---- logs that Raft takes for the same, and that are not ---- */

/* Reads the header of the batch that has this offset. False: the log has no such sound batch. */
static bool read_batch_at(const struct kmeta_info *info, int64_t offset, struct kmeta_batch *batch)
{
	const struct kmeta_range only = { offset, offset };
	const struct kmeta_source_options options = { .size = sizeof(options), .offsets = &only };
	struct kmeta_source *source = NULL;
	struct kmeta_finding ignored; /* the verdict has it */
	const bool has =
		info->segments && offset >= info->start_offset &&
		kmeta_source_open(&source, info->address, &options, &ignored) == KMETA_OK &&
		kmeta_source_next(source, batch, &ignored) == KMETA_OK;

	kmeta_source_close(source);
	return has;
}

/* A follower compares only epochs and offsets with its leader, and then appends whole batches. */
static void compare_with_leader(struct standing *s, const struct kmeta_info *own,
                                const struct kmeta_info *leader)
{
	const int64_t common = kmeta_info_common(leader, own);
	struct kmeta_batch theirs, ours;

	if (common <= 0 || !read_batch_at(leader, common - 1, &theirs))
		return;
	s->ends_in_batch = theirs.last_offset >= common && common == own->end_offset;
	if (s->ends_in_batch)
		s->apart_at = common;
	else if (read_batch_at(own, common - 1, &ours) && ours.crc != theirs.crc)
		s->apart_at = common - 1;
}

/* ---- the order of the start ---- */

/* A server that does not lead ends when a response names it as the leader. */
static bool takes_for_leader(const struct kmeta_info *voter, const struct kmeta_info *former)
{
	return voter->leader_id == former->node_id && voter->leader_epoch > former->leader_epoch;
}

static bool has_forgotten_lead(const struct info *i, const struct kmeta_info *own)
{
	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_voter && takes_for_leader(i->at[n], own))
			return true;
	return false;
}

/* Of equal logs, prefers a sound one, then one whose server stays up, then the lower node id. */
static bool comes_before(const struct info *i, size_t a, size_t b)
{
	if (is_as_new(i->at[a], i->at[b]) != is_as_new(i->at[b], i->at[a]))
		return is_as_new(i->at[a], i->at[b]);
	if (i->standings[a].is_faulty != i->standings[b].is_faulty)
		return i->standings[b].is_faulty;
	if (i->standings[a].forgot_lead != i->standings[b].forgot_lead)
		return i->standings[b].forgot_lead;
	return i->at[a]->node_id < i->at[b]->node_id;
}

/* Returns the voter with the next older log. "after" -1: that with the newest. -1: none. */
static int next_voter(const struct info *i, int after)
{
	int best = -1;

	for (size_t n = 0; n < i->count; n++)
		if (i->standings[n].is_voter && (after < 0 || comes_before(i, (size_t)after, n)) &&
		    (best < 0 || comes_before(i, n, (size_t)best)))
			best = (int)n;
	return best;
}

static bool can_join(const struct standing *s)
{
	return s->apart_at < 0 && !s->leads_alone && s->verdict.outlook != OUTLOOK_REFUSED &&
	       !s->totals.unknown_states;
}

static bool elects_only_newest(const struct info *i)
{
	for (size_t n = 0; n < i->count; n++)
		if (!is_as_new(i->at[n], i->at[i->newest]) && may_win(i, n, starts_first))
			return false;
	return true;
}

static void find_order(struct info *i)
{
	const size_t newest = (size_t)i->newest;

	for (int n = i->newest; n >= 0 && !i->has_order; n = next_voter(i, n)) {
		struct standing *s = &i->standings[n];

		s->starts_first = can_join(s);
		if (!elects_only_newest(i))
			s->starts_first = false;
		i->has_order = wins_among(i, newest, i->standings[newest].electors, starts_first);
	}
	/* If fewer nodes are voters than assumed, two of three that start may be a majority. */
	if (i->is_assumed && i->majority > 2 &&
	    (!i->recorded || i->recorded->count < i->voters->count))
		i->has_order = false;
}

void info_hold_election(struct info *i)
{
	for (size_t n = 0; n < i->count; n++)
		i->standings[n].forgot_lead = has_forgotten_lead(i, i->at[n]);
	i->newest = next_voter(i, -1);
	i->worst = -1;
	for (size_t n = 0; n < i->count; n++) {
		struct standing *s = &i->standings[n];

		s->apart_at = -1;
		if (s->is_node && i->newest >= 0 && (int)n != i->newest)
			compare_with_leader(s, i->at[n], i->at[i->newest]);
		if (s->electors && i->voters)
			judge_candidate(i, n);
	}
	if (i->newest >= 0)
		find_order(i);
}

bool info_starts_later(const struct info *i, size_t n)
{
	const struct standing *s = &i->standings[n];

	return (s->is_voter || s->electors) && !s->starts_first && can_join(s);
}

static bool must_catch_up(const struct info *i, size_t n)
{
	return starts_first(i, n) && !is_as_new(i->at[n], i->at[i->newest]);
}

/* In 3.9, a node that knows no voters ends when a former leader resigns at its start. */
static bool is_ended_by(const struct info *i, const struct kmeta_info *own,
                        const struct kmeta_info *voter)
{
	return takes_for_leader(voter, own) || (i->is_dynamic && !own->log_voters.count &&
	                                        own != voter && voter->leader_id == voter->node_id);
}

static bool must_forget_leader(const struct info *i, size_t n)
{
	for (size_t other = 0; starts_first(i, n) && other < i->count; other++)
		if (starts_first(i, other) && is_ended_by(i, i->at[other], i->at[n]))
			return true;
	return false;
}

static size_t count_nodes(const struct info *i, node_test *is)
{
	size_t count = 0;

	for (size_t n = 0; n < i->count; n++)
		count += is(i, n);
	return count;
}

static int32_t next_node_id(const struct info *i, node_test *is, int32_t after)
{
	int32_t next = INT32_MAX;

	for (size_t n = 0; n < i->count; n++)
		if (is(i, n) && i->at[n]->node_id > after && i->at[n]->node_id < next)
			next = i->at[n]->node_id;
	return next;
}

/* "node 1", "nodes 1, 2 and 3" */
static void put_node_list(const struct info *i, node_test *is, struct kmeta_buffer *out)
{
	size_t left = count_nodes(i, is);

	kmeta_buffer_format(out, "node%s ", left > 1 ? "s" : "");
	for (int32_t id = -1; left-- > 0;) {
		id = next_node_id(i, is, id);
		kmeta_buffer_format(out, "%d%s", id, left > 1 ? ", " : left ? " and " : "");
	}
}

void info_put_order(const struct info *i, struct kmeta_buffer *out)
{
	const size_t later = count_nodes(i, info_starts_later),
		     behind = count_nodes(i, must_catch_up);

	if (count_nodes(i, must_forget_leader)) {
		kmeta_buffer_format(out, "set leaderId to -1 in the file quorum-state of ");
		put_node_list(i, must_forget_leader, out);
		kmeta_buffer_format(out, ", or another node may end; then ");
	}
	kmeta_buffer_format(out, "start ");
	put_node_list(i, starts_first, out);
	if (!later && i->given == i->voters->count)
		return;
	kmeta_buffer_format(out, "; start ");
	if (later)
		put_node_list(i, info_starts_later, out);
	else
		kmeta_buffer_format(out, "any other voter");
	kmeta_buffer_format(out, "%s only when ", later > 1 ? " one by one, and" : "");
	if (behind)
		put_node_list(i, must_catch_up, out);
	kmeta_buffer_format(out, !behind      ? "there is a leader"
	                         : behind > 1 ? " have caught up"
	                                      : " has caught up");
}
