/* SPDX-License-Identifier: Apache-2.0 */
/* lags.c: running followers that fell out of sync. */
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

struct lag_draft {
	struct draft draft;
	struct lag lag;
	struct lag_drop shared; /* by all its drops; NO_LEADER: several, or unknown */
	int64_t spells;
	bool has_grown; /* since the last shrink */

	/* Shrinks that are no intervals, since the replicas of their partitions are unknown. */
	int64_t unsure, unsure_since;
	bool was_unsure_long;
};

static void put_lag(struct kmeta_buffer *out, const struct draft *d)
{
	const struct lag_draft *l = (const struct lag_draft *)d;

	/* An ISR whose previous value is unknown may have grown, unless only its leader is left. */
	if (d->is_count_bound && !d->tallies[TALLY_DROPS] &&
	    !roster_count(&d->nodes, ROLE_LEADER, 0))
		phrase_nodes(out, "", &d->nodes,
		             (struct nodes_phrase){ ROLE_FOLLOWER, .one = " was out of sync",
		                                    .many = " were out of sync" });
	else
		phrase_culprits(out, ", and ", &d->nodes);
	if (!out->size)
		buffer_text(out, d->tallies[TALLY_DROPS] || !d->is_count_bound
		                         ? "replicas fell out of sync"
		                         : "ISRs changed (previous values unknown)");
	phrase_times(out, l->spells);
	/* If only one leader dropped them, it may be at fault itself. */
	if (l->shared.leader != NO_LEADER && !roster_count(&d->nodes, ROLE_LEADER, 0))
		buffer_format(out, " with leader %d", l->shared.leader);
}

static void release_lag(struct draft *d)
{
	lag_release(&((struct lag_draft *)d)->lag);
}

static const struct draft_kind lag_kind = { "lag", sizeof(struct lag_draft), put_lag, NULL,
	                                    release_lag };

/* ---- the end ---- */

void lags_blame(struct roster *nodes, struct lag *lag)
{
	struct node_set leaders = { 0 }, followers = { 0 };

	lag_list_culprits(lag, &leaders, &followers);
	roster_add_set(nodes, &leaders, ROLE_LEADER);
	roster_add_set(nodes, &followers, ROLE_FOLLOWER);
	node_set_release(&leaders);
	node_set_release(&followers);
	lag_release(lag);
}

static bool is_routine_lag(const struct lag_draft *l)
{
	return l->spells < FLAPS && !l->unsure && !l->was_unsure_long &&
	       !draft_has_harm(&l->draft) && !l->draft.account.is_time_bound &&
	       l->draft.account.of[INTERVAL_BEHIND].ended.longest <= BRIEF;
}

static void close_lag(struct episodes *s, size_t number)
{
	struct lag_draft *l = s->lags[number];

	s->lags[number] = s->lags[--s->lags_count];
	if (is_routine_lag(l)) {
		draft_merge(routine_count(s, ROUTINE_LAGS, l->draft.is_shown ? l->spells : 0),
		            &l->draft);
		return;
	}
	lag_judge(&l->lag);
	lags_blame(&l->draft.nodes, &l->lag);
}

void lags_close_idle(struct episodes *s)
{
	for (size_t i = s->lags_count; i-- > 0;)
		if (!draft_is_within(s, &s->lags[i]->draft, SHORT_WAIT))
			close_lag(s, i);
}

void lags_close_all(struct episodes *s)
{
	while (s->lags_count)
		close_lag(s, 0);
}

/* ---- the drops of an event ---- */

/*
 * Returns the next one; begin with "at" 0. If the previous ISR is unknown, the replicas that are
 * missing now stand for the drops. False: there are no more.
 */
static bool next_drop(struct episodes *s, size_t *at, struct lag_drop *drop)
{
	size_t count;
	const struct lag_drop *drops = event_drops(s->harm, &count);

	if (*at < count) {
		*drop = drops[(*at)++];
		return true;
	}
	while (!count && *at < s->turns.count) {
		const struct turn *turn = &s->turns.at[(*at)++];

		*drop = (struct lag_drop){ turn->leader, turn->key.broker };
		if (turn->kind == INTERVAL_BEHIND && turn->way == TURN_BEGIN &&
		    !draft_of_absent_replica(s, turn))
			return true;
	}
	return false;
}

bool lags_have_drop(struct episodes *s)
{
	struct lag_drop drop;
	size_t at = 0;

	return next_drop(s, &at, &drop);
}

static struct lag_drop shared_by_drops(struct lag_drop a, struct lag_drop b)
{
	return (struct lag_drop){ a.leader == b.leader ? a.leader : NO_LEADER,
		                  a.follower == b.follower ? a.follower : NO_LEADER };
}

/* ---- shrinks ---- */

static struct lag_draft *newest_lag(const struct episodes *s, bool must_be_unsure)
{
	struct lag_draft *newest = NULL;

	for (size_t i = 0; i < s->lags_count; i++)
		if ((s->lags[i]->unsure || !must_be_unsure) &&
		    (!newest || s->lags[i]->draft.active_time > newest->draft.active_time))
			newest = s->lags[i];
	return newest;
}

static struct lag_draft *begin_lag(struct episodes *s, struct lag_drop shared)
{
	struct lag_draft *l;

	if (s->lags_count == MOST_LAGS)
		close_lag(s, 0);
	l = (struct lag_draft *)draft_new(s, &lag_kind, &s->incidents);
	if (l) {
		l->shared = shared;
		s->lags[s->lags_count++] = l;
	}
	return l;
}

/* Shrinks belong together while one broker explains them all. */
static struct lag_draft *find_lag(struct episodes *s, struct lag_drop drop)
{
	struct lag_draft *unsure = newest_lag(s, true);

	/* The first known shrink tells who the unknown ones just before it were about. */
	if (unsure && !unsure->lag.links.table.count &&
	    draft_is_within(s, &unsure->draft, LINE_GAP))
		unsure->shared = drop;
	for (size_t i = 0; i < s->lags_count; i++) {
		const struct lag_drop shared = shared_by_drops(s->lags[i]->shared, drop);

		if (shared.leader != NO_LEADER || shared.follower != NO_LEADER) {
			s->lags[i]->shared = shared;
			return s->lags[i];
		}
	}
	return begin_lag(s, drop);
}

static struct lag_draft *lag_of_drops(struct episodes *s)
{
	struct lag_drop drop, shared;
	struct lag_draft *l;
	size_t at = 0;

	if (next_drop(s, &at, &shared)) {
		while (next_drop(s, &at, &drop))
			shared = shared_by_drops(shared, drop);
		return find_lag(s, shared);
	}
	l = newest_lag(s, false);
	l = l && draft_is_within(s, &l->draft, LINE_GAP) ? l : newest_lag(s, true);
	return l ? l : begin_lag(s, (struct lag_drop){ NO_LEADER, NO_LEADER });
}

/* The partitions of the current event that have no turn of a replica, as far as the counts tell. */
static int64_t count_unsure_changes(const struct episodes *s)
{
	int64_t count = s->event->effects.partitions;

	FOR_EACH_IN (const struct turn, turn, &s->turns)
		count -= turn->kind == INTERVAL_BEHIND;
	return MAX(count, 0);
}

struct draft *lags_draft_of_shrink(struct episodes *s)
{
	const struct kmeta_image *image = kmeta_story_image(s->story);
	struct lag_draft *l = lag_of_drops(s);
	struct lag_drop drop;
	bool has_new_link = false;

	if (!l)
		return NULL;
	l->spells += l->has_grown || !l->spells;
	l->has_grown = false;
	if (!l->unsure)
		l->unsure_since = s->event->first_time;
	if (image->is_partial)
		l->unsure += count_unsure_changes(s);
	for (size_t at = 0; next_drop(s, &at, &drop);)
		has_new_link |= lag_add(&l->lag, drop);
	if (has_new_link)
		lag_observe(&l->lag, image);
	return &l->draft;
}

/* ---- growth ---- */

/* If the previous ISR was unknown, only the return of a replica shows which broker had lagged. */
static void note_unsure_growth(const struct episodes *s, struct lag_draft *l)
{
	const struct lag_drop drop = { NO_LEADER, s->event->broker };

	l->unsure -= MIN(l->unsure, count_unsure_changes(s));
	l->was_unsure_long |= kmeta_time_span(l->unsure_since, s->event->last_time) > BRIEF;
	if (l->lag.links.table.count || drop.follower < 0)
		return;
	l->shared = drop;
	lag_add(&l->lag, drop);
}

static struct lag_draft *unsure_lag_of(const struct episodes *s, int32_t follower)
{
	for (size_t i = 0; i < s->lags_count; i++)
		if (s->lags[i]->unsure && s->lags[i]->shared.follower == follower)
			return s->lags[i];
	return newest_lag(s, true);
}

struct draft *lags_draft_of_growth(struct episodes *s, struct draft *owner)
{
	struct lag_draft *l = (struct lag_draft *)owner;

	if (owner->kind != &lag_kind)
		return owner;
	l->has_grown = true;
	if (l->unsure)
		note_unsure_growth(s, l);
	return owner;
}

struct draft *lags_draft_of_unsure_growth(struct episodes *s, struct draft *other)
{
	struct lag_draft *l = unsure_lag_of(s, s->event->broker);

	if (!l || (other && other->active_time > l->draft.active_time))
		return other;
	return lags_draft_of_growth(s, &l->draft);
}
