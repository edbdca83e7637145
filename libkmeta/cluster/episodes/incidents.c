/* SPDX-License-Identifier: Apache-2.0 */
/*
 * incidents.c: finds the incident that an event belongs to. An event that ends an interval goes to
 * its owner, however late. Timers decide about the others.
 */
#include "cluster/episodes/kinds.h"

/* The last episode that took the broker out of service or brought it in, if that was not long ago. */
static struct draft *recent_episode_of(struct episodes *s, int32_t id, int64_t wait)
{
	const struct ledger_broker *broker = ledger_broker(&s->ledger, id);
	struct draft *d = broker ? draft_of_account(broker->last_episode.owner) : NULL;

	if (broker && broker->away.owner)
		return draft_of_account(broker->away.owner);
	return draft_is_within(s, d, wait) && !d->episode.is_routine ? d : NULL;
}

static struct draft *newer_of(struct draft *a, struct draft *b)
{
	return !a || (b && b->active_time >= a->active_time) ? b : a;
}

/* For an effect whose broker is unknown. */
static struct draft *recent_absence(const struct episodes *s, int64_t wait)
{
	struct draft *d = newer_of(series_current(&s->restarts), series_current(&s->outages));

	if (s->pauses.latest && s->pauses.latest->account.of[INTERVAL_AWAY].peak)
		d = newer_of(d, s->pauses.latest);
	return d && (d->account.of[INTERVAL_AWAY].open || draft_is_within(s, d, wait)) ? d : NULL;
}

static struct draft *running_rebalance(const struct episodes *s)
{
	return s->rebalance && s->rebalance->account.of[INTERVAL_MOVE].open ? s->rebalance : NULL;
}

/* ---- brokers ---- */

static bool begins_absence(const struct episodes *s)
{
	FOR_EACH_IN (const struct turn, turn, &s->turns)
		if (turn->kind == INTERVAL_AWAY && turn->way == TURN_BEGIN)
			return true;
	return false;
}

/* For a broker that is not away. One that registers for the first time is a deliberate change. */
static struct draft *draft_of_departure(struct episodes *s, const struct ledger_broker *broker)
{
	const enum kmeta_cause cause = s->event->cause;
	const bool is_restart = cause == KMETA_CAUSE_BROKER_RESTARTED && !s->harm->is_crash;
	struct draft *pause;

	if (cause == KMETA_CAUSE_BROKER_SHUTTING_DOWN || cause == KMETA_CAUSE_BROKER_STOPPED)
		return restart_draft(s);
	if (cause != KMETA_CAUSE_BROKER_RESTARTED && cause != KMETA_CAUSE_BROKER_FENCED &&
	    !begins_absence(s))
		return NULL;
	pause = pause_of_departure(s, broker);
	return pause ? pause : is_restart ? restart_draft(s) : outage_draft(s);
}

static struct draft *draft_of_broker(struct episodes *s)
{
	const enum kmeta_cause cause = s->event->cause;
	struct ledger_broker *broker = ledger_broker(&s->ledger, s->event->broker);
	struct draft *d;

	if (!broker)
		return NULL;
	if (cause == KMETA_CAUSE_DIRECTORY_LOST)
		return directory_draft(s, broker);
	if (cause == KMETA_CAUSE_BROKER_UNFENCED)
		broker->return_time = s->event->first_time;
	d = broker->away.owner ? draft_of_account(broker->away.owner)
	                       : draft_of_departure(s, broker);
	if (d)
		absence_note(s, d, broker);
	if (cause == KMETA_CAUSE_BROKER_UNREGISTERED) {
		/* The unregistration is a change of its own, but it ends an absence in this incident. */
		if (d)
			lines_pass_over(&d->episode.lines, s->event);
		return NULL;
	}
	if (d || cause == KMETA_CAUSE_BROKER_CHANGED || cause == KMETA_CAUSE_BROKER_REGISTERED)
		return d;
	return recent_episode_of(s, s->event->broker, SHORT_WAIT);
}

/* ---- replicas ---- */

/* Without a drop, the replica was being added, its broker is away, or the previous ISR is unknown. */
static struct draft *draft_of_shrink(struct episodes *s)
{
	struct draft *d;

	if (lags_have_drop(s))
		return lags_draft_of_shrink(s);
	d = recent_episode_of(s, s->event->broker, LINE_GAP);
	if (!d && s->event->cause == KMETA_CAUSE_ISR_SHRUNK)
		d = running_rebalance(s);
	d = d ? d : recent_absence(s, BRIEF);
	return d ? d : lags_draft_of_shrink(s);
}

/* Without an interval, the replica is being added, or its partition is known only in part. */
static struct draft *draft_of_growth(struct episodes *s)
{
	struct draft *d = draft_of_first_end(s, INTERVAL_BEHIND);

	if (d)
		return lags_draft_of_growth(s, d);
	if (!kmeta_story_image(s->story)->is_partial)
		return running_rebalance(s);
	d = s->event->broker < 0 ? recent_absence(s, LONG_WAIT)
	                         : recent_episode_of(s, s->event->broker, LONG_WAIT);
	return lags_draft_of_unsure_growth(s, newer_of(d, running_rebalance(s)));
}

/* Leaders may leave a broker in several batches, after its shutdown or the loss of a directory. */
static struct draft *draft_of_lost_leaders(struct episodes *s)
{
	struct draft *d = recent_episode_of(s, s->event->broker, SHORT_WAIT);

	if (!d || d->list != &s->incidents)
		return NULL;
	return account_is_open(&d->account) || d->tallies[TALLY_DIRECTORIES] ? d : NULL;
}

/* Leadership returns to a broker some minutes after it has caught up. */
static struct draft *draft_of_new_leaders(struct episodes *s)
{
	const struct kmeta_effects *effects = &s->event->effects;
	struct draft *d =
		effects->to_count ? recent_episode_of(s, effects->to[0].broker, LONG_WAIT) : NULL;

	d = d && d->list == &s->incidents ? d : recent_absence(s, LONG_WAIT);
	d = draft_is_within(s, d, LONG_WAIT) ? d : s->rebalance;
	return draft_is_within(s, d, LONG_WAIT) ? d : NULL;
}

/* ---- all incidents ---- */

static struct draft *draft_of_incident(struct episodes *s)
{
	struct draft *d;

	switch (s->event->cause) {
	case KMETA_CAUSE_ISR_GROWN:
		return draft_of_growth(s);
	case KMETA_CAUSE_ISR_SHRUNK:
	case KMETA_CAUSE_ISR_CHANGED:
		return draft_of_shrink(s);
	case KMETA_CAUSE_LEADERS_PREFERRED:
	case KMETA_CAUSE_LEADERS_MOVED:
		return draft_event_has_harm(s) ? draft_of_lost_leaders(s) : draft_of_new_leaders(s);
	case KMETA_CAUSE_LEADERS_LOST:
		return draft_of_lost_leaders(s);
	case KMETA_CAUSE_CONTROLLER_ELECTED:
		d = pause_of_election(s);
		return d ? d : elections_draft(s);
	case KMETA_CAUSE_CONTROLLER_REGISTERED:
		return pause_of_start(s);
	case KMETA_CAUSE_UNCLEAN_ELECTION:
		return pause_of_unclean_election(s);
	case KMETA_CAUSE_REASSIGNMENT_BEGUN:
	case KMETA_CAUSE_REASSIGNMENT_CHANGED:
	case KMETA_CAUSE_REASSIGNMENT_DONE:
	case KMETA_CAUSE_REASSIGNMENT_CANCELLED:
		return rebalance_draft(s);
	case KMETA_CAUSE_SETTING:
		return s->facts->is_throttle ? rebalance_draft(s) : NULL;
	case KMETA_CAUSE_BROKER_REGISTERED:
	case KMETA_CAUSE_BROKER_RESTARTED:
	case KMETA_CAUSE_BROKER_REGISTERED_AGAIN:
	case KMETA_CAUSE_BROKER_UNFENCED:
	case KMETA_CAUSE_BROKER_SHUTTING_DOWN:
	case KMETA_CAUSE_BROKER_STOPPED:
	case KMETA_CAUSE_BROKER_FENCED:
	case KMETA_CAUSE_BROKER_SILENT:
	case KMETA_CAUSE_BROKER_CHANGED:
	case KMETA_CAUSE_BROKER_UNREGISTERED:
	case KMETA_CAUSE_DIRECTORY_LOST:
	case KMETA_CAUSE_DIRECTORIES_CHANGED:
		return draft_of_broker(s);
	default:
		return NULL;
	}
}

/* Such an event does not prolong its episode. */
static bool is_aftermath(const struct episodes *s)
{
	return s->event->cause == KMETA_CAUSE_LEADERS_PREFERRED ||
	       s->event->cause == KMETA_CAUSE_LEADERS_MOVED ||
	       s->event->cause == KMETA_CAUSE_DIRECTORIES_CHANGED ||
	       s->event->cause == KMETA_CAUSE_BROKER_REGISTERED_AGAIN ||
	       (s->facts->is_throttle && s->facts->is_removal);
}

bool incidents_take(struct episodes *s)
{
	const struct draft *outage = series_current(&s->outages);
	struct draft *d;
	int64_t active_time;

	lags_close_idle(s);
	/* By now, the brokers that returned have registered, so a rewound state knows their racks. */
	if (outage && !draft_is_within(s, outage, LONG_WAIT) && !account_is_open(&outage->account))
		outage_close(s);
	d = draft_of_incident(s);
	if (!d)
		return false;
	active_time = d->is_dated && is_aftermath(s) ? d->active_time : s->event->last_time;
	draft_take(s, d);
	d->active_time = active_time;
	return true;
}

void incidents_close(struct episodes *s)
{
	lags_close_all(s);
	outage_close(s);
	elections_close(s);
	series_close(&s->restarts);
	pause_close(s);
	s->rebalance = NULL;
	s->silence = (struct silence){ 0 };
}
