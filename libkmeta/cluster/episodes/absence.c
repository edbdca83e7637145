/* SPDX-License-Identifier: Apache-2.0 */
/* absence.c: notes how brokers left and came back, for restarts, outages and pauses. */
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

int64_t absence_lead(struct episodes *s)
{
	const struct kmeta_story_event *e = s->event;
	const struct silence *gap = &s->silence;
	const struct ledger_broker *broker;

	if (e->first_time >= gap->edge || !gap->until ||
	    (e->cause != KMETA_CAUSE_BROKER_FENCED && e->cause != KMETA_CAUSE_LEADERS_LOST &&
	     !s->harm->is_crash))
		return 0;
	broker = ledger_broker(&s->ledger, e->broker);
	if (!broker || broker->return_time >= gap->until)
		return 0;
	return MAX(kmeta_time_span(broker->return_time > gap->first_since ? gap->since
	                                                                  : gap->first_since,
	                           e->first_time),
	           0);
}

bool absence_joins(const struct episodes *s, const struct series *series)
{
	const struct draft *d = series->latest;

	return d && d->account.of[INTERVAL_AWAY].open &&
	       kmeta_time_span(d->account.left_time, s->event->first_time) <= TOGETHER;
}

static unsigned roles_of_restart(const struct event_harm *harm, const struct ledger_broker *broker)
{
	return ROLE_RESTARTED | (harm->is_crash || broker->has_failed ? ROLE_KILLED : 0U) |
	       (harm->registration & OTHER_ADDRESS ? ROLE_NEW_ADDRESS : 0U) |
	       (harm->registration & OTHER_DIRECTORY ? ROLE_LOST_DIRECTORY : 0U) |
	       (harm->registration & OTHER_FEATURES ? ROLE_NEW_FEATURES : 0U);
}

void absence_note(struct episodes *s, struct draft *d, struct ledger_broker *broker)
{
	static const unsigned of_cause[KMETA_CAUSE_COUNT] = {
		[KMETA_CAUSE_BROKER_SHUTTING_DOWN] = ROLE_SHUT_DOWN,
		[KMETA_CAUSE_BROKER_STOPPED] = ROLE_SHUT_DOWN,
		[KMETA_CAUSE_BROKER_FENCED] = ROLE_FENCED,
		[KMETA_CAUSE_BROKER_UNFENCED] = ROLE_RETURNED,
		[KMETA_CAUSE_BROKER_UNREGISTERED] = ROLE_UNREGISTERED,
	};
	const enum kmeta_cause cause = s->event->cause;
	const bool is_restart =
		cause == KMETA_CAUSE_BROKER_RESTARTED || cause == KMETA_CAUSE_BROKER_REGISTERED;
	const unsigned roles = is_restart ? roles_of_restart(s->harm, broker) : of_cause[cause];

	roster_add(&d->nodes, s->event->broker,
	           ROLE_AWAY | roles | (s->harm->may_be_down_already ? ROLE_UNSURE : 0U));
	d->tallies[TALLY_RESTARTS] += is_restart;
	if (cause == KMETA_CAUSE_BROKER_FENCED && s->harm->stall) {
		d->tallies[TALLY_STALLED]++;
		d->stall = MAX(d->stall, s->harm->stall);
	}
	/* The old process ended at some time for which there is no record. */
	d->account.has_failure |=
		roles & ROLE_KILLED || (is_restart && broker->away.owner && broker->away.lead);
	if (!broker->away.owner && broker->behind.owner &&
	    broker->behind.owner->of[INTERVAL_AWAY].peak)
		broker->behind.owner->has_left_behind = true;
	if (roles)
		broker->has_failed = roles == ROLE_FENCED && !s->harm->may_be_stop;
	ledger_set_last_episode(broker, roles == ROLE_UNREGISTERED ? NULL : &d->account);
}

/* Names the brokers only if the words do not hold for all of them. */
static void put_about_some(struct kmeta_buffer *out, const struct draft *d, unsigned roles,
                           unsigned without, const char *words)
{
	const size_t count = roster_count(&d->nodes, roles, without);

	if (count && count == roster_count(&d->nodes, ROLE_AWAY, 0))
		buffer_format(out, ";%s", words);
	else
		phrase_nodes(out, "; ", &d->nodes,
		             (struct nodes_phrase){ roles, without, .one = words });
}

/* A controller that has stalled fences healthy brokers, whose heartbeats it has not handled. */
static void put_stall(struct kmeta_buffer *out, const struct draft *d)
{
	const int64_t stalled = d->tallies[TALLY_STALLED];

	if (!stalled)
		return;
	phrase_span(out, "; nothing was written for ", d->stall);
	buffer_text(out, stalled == d->tallies[TALLY_FENCINGS] &&
	                                 stalled == d->account.of[INTERVAL_AWAY].peak
	                         ? " before the fencing"
	                         : " before one of the fencings");
}

void absence_put_details(struct kmeta_buffer *out, const struct draft *d)
{
	put_stall(out, d);
	put_about_some(out, d, ROLE_LOST_DIRECTORY, 0, " returned without a former log directory");
	put_about_some(out, d, ROLE_NEW_ADDRESS, 0, " registered with a new address");
	put_about_some(out, d, ROLE_NEW_FEATURES, 0, " registered with other supported features");
	put_about_some(out, d, ROLE_UNREGISTERED, 0, " unregistered while down");
}

int64_t absence_unclean_restarts(const struct draft *d)
{
	const size_t killed = roster_count(&d->nodes, ROLE_KILLED, 0);

	if (d->kind->put_details != absence_put_restarts || !killed)
		return 0;
	return roster_count(&d->nodes, ROLE_RESTARTED, ROLE_KILLED) ? (int64_t)killed
	                                                            : d->tallies[TALLY_RESTARTS];
}

void absence_put_restarts(struct kmeta_buffer *out, const struct draft *d)
{
	const struct cost *away = &d->account.of[INTERVAL_AWAY];
	const int64_t absences = away->ended.count + away->open,
		      restarts = d->tallies[TALLY_RESTARTS];

	put_about_some(out, d, ROLE_KILLED, 0, " restarted without a controlled shutdown");
	put_about_some(out, d, ROLE_RESTARTED, ROLE_KILLED, " restarted");
	if (absences > (int64_t)roster_count(&d->nodes, ROLE_AWAY, 0))
		names_add_count(out, restarts, "restart in all", "restarts in all");
	absence_put_details(out, d);
}
