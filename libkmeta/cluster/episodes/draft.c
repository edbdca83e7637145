/* SPDX-License-Identifier: Apache-2.0 */
/* draft.c: counts the events of an episode, and makes it the owner of the intervals that they begin. */
#include "cluster/episodes/draft.h"

#include <stdlib.h>
#include <sys/param.h>

void draft_move(struct draft *d, struct draft_list *list)
{
	if (d->list) {
		d->list->count--;
		if ((*d->link = d->next))
			d->next->link = d->link;
	}
	d->list = list;
	d->precedes_hole = false;
	if (!list)
		return;
	if ((d->next = list->first))
		d->next->link = &d->next;
	d->link = &list->first;
	list->first = d;
	list->count++;
}

struct draft *draft_new(struct episodes *s, const struct draft_kind *kind, struct draft_list *list)
{
	struct draft *d = calloc(1, kind->size);

	s->failed |= !d;
	if (!d)
		return NULL;
	d->kind = kind;
	d->episode.kind = kind->name;
	d->episode.lines.most = s->most_lines;
	draft_move(d, list);
	return d;
}

void draft_free(struct draft *d)
{
	draft_move(d, NULL);
	if (d->kind->release)
		d->kind->release(d);
	lines_release(&d->episode.lines);
	kmeta_buffer_release(&d->episode.text);
	free(d->nodes.at);
	free(d);
}

void draft_reach(struct draft *d, int64_t offset, int64_t time)
{
	struct episode *e = &d->episode;

	if (!d->is_dated || offset < e->first_offset) {
		e->first_offset = offset;
		e->first_time = time;
	}
	if (!d->is_dated || offset >= e->last_offset) {
		e->last_offset = offset;
		e->last_time = time;
	}
	d->is_dated = true;
}

/* ---- intervals ---- */

struct draft *draft_of_absent_replica(struct episodes *s, const struct turn *turn)
{
	const struct ledger_broker *broker =
		turn->kind == INTERVAL_BEHIND ? ledger_broker(&s->ledger, turn->key.broker) : NULL;

	return broker ? draft_of_account(broker->away.owner) : NULL;
}

/* Only the departure of a broker shows that an unknown ISR has shrunk, and only by that one. */
static bool is_unproven_turn(const struct kmeta_story_event *e, const struct turn *turn)
{
	if (!turn->is_late || turn->kind == INTERVAL_AWAY || turn->kind == INTERVAL_FENCED)
		return false;
	return !e->effects.shrunk || turn->is_too_late ||
	       (turn->kind == INTERVAL_BEHIND && turn->key.broker != e->broker);
}

static void book_beginning(struct episodes *s, struct draft *d, const struct turn *turn)
{
	struct draft *absence = draft_of_absent_replica(s, turn), *owner = absence ? absence : d;

	if (!owner)
		return;
	if (turn->kind < KMETA_DOWNTIMES &&
	    (s->ledger.lead || s->harm->is_crash || s->event->cause == KMETA_CAUSE_BROKER_FENCED))
		downtimes_add_doubt(story_downtimes(s->story), turn,
		                    (struct time_doubt){ s->ledger.lead, !s->ledger.lead });
	if (owner != d)
		draft_reach(owner, s->event->last_offset, s->event->last_time);
	if (is_unproven_turn(s->event, turn)) {
		owner->account.of[turn->kind].unproven++;
		owner->account.of[turn->kind].open_unproven++;
	}
	ledger_begin(&s->ledger, &owner->account, turn);
}

static void book_turns(struct episodes *s, struct draft *d)
{
	FOR_EACH_IN (const struct turn, turn, &s->turns) {
		if (turn->way == TURN_END)
			ledger_end(&s->ledger, turn);
		else if (turn->way == TURN_BEGIN)
			book_beginning(s, d, turn);
	}
}

struct draft *draft_of_first_end(struct episodes *s, enum interval_kind kind)
{
	struct account *owner;

	FOR_EACH_IN (const struct turn, turn, &s->turns)
		if (turn->kind == kind && turn->way == TURN_END &&
		    (owner = ledger_owner(&s->ledger, turn)))
			return draft_of_account(owner);
	return NULL;
}

bool draft_has_harm(const struct draft *d)
{
	return d->episode.severity == KMETA_ERROR || d->loss ||
	       d->account.of[INTERVAL_LEADERLESS].peak ||
	       d->account.of[INTERVAL_UNDER_MIN_ISR].peak || account_is_open(&d->account);
}

bool draft_is_full_restart(const struct draft *d)
{
	return d->brokers && 2 * roster_count(&d->nodes, ROLE_RESTARTED, 0) > d->brokers;
}

bool draft_has_lasting_lag(const struct draft *d)
{
	return d->account.has_left_behind && d->account.of[INTERVAL_BEHIND].ended.longest > BRIEF;
}

bool draft_event_has_harm(struct episodes *s)
{
	FOR_EACH_IN (const struct turn, turn, &s->turns)
		if (turn->way == TURN_BEGIN && turn->kind != INTERVAL_THROTTLE &&
		    !draft_of_absent_replica(s, turn))
			return true;
	return s->event->severity == KMETA_ERROR || s->harm->loss;
}

/* ---- events ---- */

static void tally_event(int64_t *tallies, const struct kmeta_story_event *e,
                        const struct event_harm *harm)
{
	tallies[TALLY_SHUTDOWNS] += event_is_shutdown(e);
	tallies[TALLY_FENCINGS] += e->cause == KMETA_CAUSE_BROKER_FENCED;
	tallies[TALLY_UNKNOWN_EVENTS] += e->cause == KMETA_CAUSE_OTHER;
	if (e->severity == KMETA_NOTE)
		return;
	tallies[TALLY_EMPTIED] += harm->emptied;
	tallies[TALLY_LOSSES] += harm->emptied + harm->stale;
	tallies[TALLY_DOUBTS] += harm->loss == RECORDS_UNKNOWN;
	tallies[TALLY_UNCLEAN] += e->effects.unclean;
	tallies[TALLY_LOST_LEADERS] += e->effects.lost;
	tallies[TALLY_DIRECTORIES] += e->cause == KMETA_CAUSE_DIRECTORY_LOST;
	tallies[TALLY_CRASHES] += harm->is_crash;
	tallies[TALLY_ELECTIONS] += e->cause == KMETA_CAUSE_CONTROLLER_ELECTED;
	tallies[TALLY_STORMS] += harm->is_storm;
	tallies[TALLY_DROPS] += (int64_t)(harm->drops.size / sizeof(struct lag_drop));
}

void draft_take(struct episodes *s, struct draft *d)
{
	const struct kmeta_story_event *e = s->event;

	book_turns(s, d);
	if (!d)
		return;
	draft_reach(d, e->first_offset, e->first_time);
	draft_reach(d, e->last_offset, e->last_time);
	tally_event(d->tallies, e, s->harm);
	d->active_time = e->last_time;
	d->loss = MAX(d->loss, s->harm->loss);
	d->is_shown |= s->is_chosen;
	d->is_count_bound |= (e->effects.shrunk || e->cause == KMETA_CAUSE_ISR_CHANGED) &&
	                     kmeta_story_image(s->story)->is_partial;
	d->episode.severity = MAX(d->episode.severity, e->severity);
	d->episode.events[e->cause] += s->is_chosen;
	if (s->most_lines && s->is_chosen)
		lines_add(&d->episode.lines, e, s->facts, s->ledger.lead);
	else if (s->most_lines)
		lines_pass_over(&d->episode.lines, e);
}

void draft_merge(struct draft *into, struct draft *from)
{
	if (!into || !from)
		return;
	if (!into->is_dated || from->episode.last_offset > into->episode.last_offset)
		into->active_time = from->active_time;
	draft_reach(into, from->episode.first_offset, from->episode.first_time);
	draft_reach(into, from->episode.last_offset, from->episode.last_time);
	account_merge(&into->account, &from->account);
	roster_merge(&into->nodes, &from->nodes);
	for (size_t i = 0; i < TALLIES; i++)
		into->tallies[i] += from->tallies[i];
	for (size_t cause = 0; cause < KMETA_CAUSE_COUNT; cause++)
		into->episode.events[cause] += from->episode.events[cause];
	into->stall = MAX(into->stall, from->stall);
	into->loss = MAX(into->loss, from->loss);
	into->is_shown |= from->is_shown;
	into->is_count_bound |= from->is_count_bound;
	into->episode.severity = MAX(into->episode.severity, from->episode.severity);
	lines_move(&into->episode.lines, &from->episode.lines);
	draft_free(from);
}

/* ---- series ---- */

void series_close(struct series *series)
{
	draft_merge(series->past, series->latest);
	*series = (struct series){ 0 };
}

struct draft *series_fold(struct series *series)
{
	struct draft *all = series->past ? series->past : series->latest;

	series_close(series);
	return series->past = all;
}

struct draft *series_advance(struct episodes *s, struct series *series,
                             const struct draft_kind *kind, bool goes_on)
{
	struct draft *past = series_fold(series);

	*series = (struct series){ goes_on ? past : NULL, draft_new(s, kind, &s->incidents) };
	if (series->past && series->latest)
		series->latest->account.beside = &past->account;
	return series->latest;
}

struct draft *series_current(const struct series *series)
{
	struct draft *past = series->past, *latest = series->latest;

	if (!past || !latest || account_is_open(&latest->account))
		return latest;
	return account_is_open(&past->account) || past->active_time > latest->active_time ? past
	                                                                                  : latest;
}
