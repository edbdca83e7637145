/* SPDX-License-Identifier: Apache-2.0 */
/* pause.c: a time in which nothing was written, with the fencings, elections and starts at its edges. */
#include "cluster/episodes/kinds.h"

struct pause {
	struct draft draft;
	int64_t resumed_time;
};

static void put_pause(struct kmeta_buffer *out, const struct draft *d)
{
	static const struct nodes_phrase brokers[] = {
		{ ROLE_RESTARTED, ROLE_KILLED, .one = " restarted" },
		{ ROLE_KILLED, .one = " restarted without a controlled shutdown" },
		{ ROLE_SHUT_DOWN, ROLE_RESTARTED, .one = " shut down" },
		{ ROLE_AWAY, ROLE_RESTARTED | ROLE_SHUT_DOWN, .one = " fenced" },
	};

	phrase_pauses(out, &d->account.of[INTERVAL_PAUSE].ended);
	for (size_t i = 0; i < COUNT(brokers); i++) {
		phrase_nodes(out, "; ", &d->nodes, brokers[i]);
		if (brokers[i].roles == ROLE_KILLED && d->tallies[TALLY_CRASHES])
			buffer_text(out, " (a crash, or a stop without a quorum)");
	}
}

static void put_pause_details(struct kmeta_buffer *out, const struct draft *d)
{
	absence_put_details(out, d);
	phrase_nodes(out, "; ", &d->nodes,
	             (struct nodes_phrase){ ROLE_STARTED_CONTROLLER, .noun = "controller",
	                                    .one = " started" });
	if (d->tallies[TALLY_ELECTIONS] > 1)
		phrase_count(out, d->tallies[TALLY_ELECTIONS], "", "controller elections");
	else
		phrase_nodes(out, "; ", &d->nodes,
		             (struct nodes_phrase){ ROLE_ELECTED, .noun = "controller",
		                                    .one = " elected" });
}

static const struct draft_kind pause_kind = { "pause", sizeof(struct pause), put_pause,
	                                      put_pause_details, NULL };

/* ---- before the pause ---- */

static void absorb_latest(struct draft *pause, struct series *series)
{
	draft_merge(pause, series->latest);
	*series = (struct series){ 0 };
}

/* True if its brokers left just before the pause, and none has come back. */
static bool leads_into_pause(const struct draft *d, int64_t time)
{
	return d && d->account.of[INTERVAL_AWAY].open &&
	       !d->account.of[INTERVAL_AWAY].ended.count &&
	       kmeta_time_span(d->active_time, time) <= PAUSE_EDGE;
}

/* An active controller that is shut down resigns. No series continues after a pause. */
static void take_leading_edge(struct episodes *s, struct draft *pause, int64_t time)
{
	const struct draft *election = s->elections.latest;

	if (leads_into_pause(s->restarts.latest, time))
		absorb_latest(pause, &s->restarts);
	if (leads_into_pause(s->outages.latest, time))
		absorb_latest(pause, &s->outages);
	if (election && election->episode.first_offset &&
	    kmeta_time_span(election->active_time, pause->episode.first_time) <= LINE_GAP)
		absorb_latest(pause, &s->elections);
	series_close(&s->restarts);
	outage_close(s);
	elections_close(s);
}

/* Scripts look for brokers that were down under "restart" and "outage". */
static void settle_latest_pause(struct series *pauses)
{
	struct draft *d = pauses->latest;

	if (!d || !d->account.of[INTERVAL_AWAY].peak)
		return;
	d->episode.kind =
		d->tallies[TALLY_FENCINGS] || d->tallies[TALLY_CRASHES] ? "outage" : "restart";
	*pauses = (struct series){ 0 };
}

void pause_close(struct episodes *s)
{
	settle_latest_pause(&s->pauses);
	series_close(&s->pauses);
}

/* Pauses in quick succession share a line if the brokers were down in all of them, or in none. */
struct draft *pause_draft(struct episodes *s, const struct turn *turn)
{
	const int64_t since = turn->last_write.time;
	struct pause *p = (struct pause *)s->pauses.latest;
	const bool goes_on = p && kmeta_time_span(p->resumed_time, since) <= PAUSE_EDGE;

	if (!leads_into_pause(s->pauses.latest, since)) {
		settle_latest_pause(&s->pauses);
		p = (struct pause *)series_advance(s, &s->pauses, &pause_kind, goes_on);
	}
	if (!p)
		return NULL;
	draft_reach(&p->draft, turn->last_write.offset, since);
	take_leading_edge(s, &p->draft, since);
	p->draft.active_time = p->resumed_time = turn->time;
	return &p->draft;
}

/* ---- after the pause ---- */

struct draft *pause_at_edge(struct episodes *s)
{
	struct draft *d = s->pauses.latest;
	const struct kmeta_story_event *e = s->event;
	bool is_near, is_starting;

	if (!d)
		return NULL;
	is_near = kmeta_time_span(((struct pause *)d)->resumed_time, e->first_time) <= PAUSE_EDGE;
	is_starting = account_is_open(&d->account) && draft_is_within(s, d, PAUSE_EDGE);
	switch (e->cause) {
	case KMETA_CAUSE_CONTROLLER_ELECTED:
		if (!is_near || d->account.of[INTERVAL_AWAY].ended.count)
			return NULL;
		roster_add(&d->nodes, e->broker, ROLE_ELECTED);
		return d;
	case KMETA_CAUSE_CONTROLLER_REGISTERED:
		if (!is_near && !is_starting)
			return NULL;
		roster_add(&d->nodes, e->broker, ROLE_STARTED_CONTROLLER);
		return d;
	case KMETA_CAUSE_UNCLEAN_ELECTION:
		return is_starting && draft_of_first_end(s, INTERVAL_LEADERLESS) == d ? d : NULL;
	default:
		return is_near && !(roster_roles(&d->nodes, e->broker) & ROLE_RETURNED) ? d : NULL;
	}
}
