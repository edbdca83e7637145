/* SPDX-License-Identifier: Apache-2.0 */
/*
 * pause.c: a time in which nothing was written, with the absences that span it, and the fencings,
 * elections and starts after it. A shorter gap gets such a line only if brokers went down with it.
 */
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

struct pause {
	struct draft draft;
	int64_t resumed_time;
	int64_t gap;     /* the length of the last one */
	int64_t returns; /* the absences that had ended by then */
};

/* A broker that leads nothing is only fenced when it shuts down. */
static const struct {
	struct nodes_phrase phrase;
	enum tally tally;
} broker_fates[] = {
	{ { ROLE_RESTARTED, ROLE_KILLED, .one = " restarted" }, TALLY_SHUTDOWNS },
	{ { ROLE_KILLED, .one = " restarted without a controlled shutdown" }, TALLY_KILLS },
	{ { ROLE_SHUT_DOWN, ROLE_RESTARTED, .one = " shut down" }, TALLY_SHUTDOWNS },
	{ { ROLE_AWAY, ROLE_RESTARTED | ROLE_SHUT_DOWN, .one = " fenced" }, TALLY_FENCINGS },
};

static int64_t count_fate(const struct draft *d, size_t fate)
{
	return (int64_t)roster_count(&d->nodes, broker_fates[fate].phrase.roles,
	                             broker_fates[fate].phrase.without);
}

static void put_pause(struct kmeta_buffer *out, const struct draft *d)
{
	phrase_pauses(out, &d->account.of[INTERVAL_PAUSE].ended);
	if (d->account.outside >= SECOND)
		buffer_format(out, " (%s with the time outside the range)",
		              duration_text(time_sum(d->account.of[INTERVAL_PAUSE].ended.sum,
		                                     d->account.outside),
		                            SHOW_FORMS)
		                      .at);
	for (size_t i = 0; i < COUNT(broker_fates); i++) {
		phrase_nodes(out, "; ", &d->nodes, broker_fates[i].phrase);
		phrase_times(out, count_fate(d, i) ? d->repeats + 1 : 0);
		if (broker_fates[i].tally == TALLY_KILLS && d->tallies[TALLY_CRASHES])
			buffer_text(out, " (a crash, or a stop without a quorum)");
	}
}

/* The restart of a cluster implies its gap, the start of its controllers, and one election. */
static void put_pause_details(struct kmeta_buffer *out, const struct draft *d)
{
	const struct pause *p = (const struct pause *)d;
	const int64_t elections = d->tallies[TALLY_ELECTIONS];

	absence_put_details(out, d);
	if (elections > d->repeats + 1)
		names_add_count(out, elections, "", "controller elections");
	if (draft_is_full_restart(d) || d->repeats)
		return;
	if (elections == 1)
		phrase_nodes(out, "; ", &d->nodes,
		             (struct nodes_phrase){ ROLE_ELECTED, .noun = "controller",
		                                    .one = " elected" });
	phrase_gap(out, d->account.of[INTERVAL_PAUSE].peak ? 0 : p->gap, false);
	phrase_started_controllers(out, &d->nodes);
}

static const struct draft_kind pause_kind = { "pause", sizeof(struct pause), put_pause,
	                                      put_pause_details, NULL };

void pause_count_brokers(struct episodes *s)
{
	for (struct draft *d = s->incidents.first; d; d = d->next) {
		if (d->kind != &pause_kind)
			continue;
		d->tallies[TALLY_SHUTDOWNS] = d->tallies[TALLY_FENCINGS] = 0;
		for (size_t i = 0; i < COUNT(broker_fates); i++)
			d->tallies[broker_fates[i].tally] += count_fate(d, i);
	}
}

/* ---- before the pause ---- */

/* True if its brokers left shortly before a gap, and were not all back by then. */
static bool spans_gap(const struct draft *d, const struct turn *turn)
{
	const struct account *a = d ? &d->account : NULL;

	return a && a->of[INTERVAL_AWAY].peak &&
	       (a->of[INTERVAL_AWAY].open || a->end_time > turn->time) &&
	       kmeta_time_span(a->left_time, turn->gap.since) <= PAUSE_LEAD;
}

/* The earlier absences of a series keep their line, unless they all belong to the gap. */
static bool past_spans_gap(const struct series *series, const struct turn *turn)
{
	const struct draft *d = series->past;

	return spans_gap(d, turn) && !d->account.of[INTERVAL_AWAY].ended.count &&
	       kmeta_time_span(d->episode.first_time, turn->gap.since) <= PAUSE_LEAD;
}

static int64_t count_spanning(const struct series *series, const struct turn *turn)
{
	return (spans_gap(series->latest, turn) ? series->latest->account.of[INTERVAL_AWAY].open
	                                        : 0) +
	       (past_spans_gap(series, turn) ? series->past->account.of[INTERVAL_AWAY].open : 0);
}

static void absorb_draft(struct draft *pause, struct draft **d)
{
	draft_merge(pause, *d);
	*d = NULL;
}

static void absorb_absences(struct draft *pause, struct series *series, const struct turn *turn)
{
	if (spans_gap(series->latest, turn))
		absorb_draft(pause, &series->latest);
	if (!past_spans_gap(series, turn))
		return;
	if (series->latest)
		series->latest->account.beside = NULL;
	absorb_draft(pause, &series->past);
}

/* An active controller that is shut down resigns. No series continues after a pause. */
static void take_leading_edge(struct episodes *s, struct draft *pause, const struct turn *turn)
{
	const struct draft *election = s->elections.latest;

	absorb_absences(pause, &s->restarts, turn);
	absorb_absences(pause, &s->outages, turn);
	if (election && election->episode.first_offset &&
	    kmeta_time_span(election->active_time, pause->episode.first_time) <= LINE_GAP)
		absorb_draft(pause, &s->elections.latest);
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

static size_t count_brokers(const struct episodes *s)
{
	return kmeta_image_count(kmeta_story_image(s->story), KMETA_BROKER);
}

bool pause_note_gap(struct episodes *s, const struct turn *turn)
{
	struct silence *last = &s->silence;
	const int64_t since = turn->time - turn->gap.whole;
	const bool is_close = last->until && kmeta_time_span(last->until, since) <= SESSION;
	const bool is_short = turn->outcome == GAP_SHORT;

	last->first_since = is_close ? last->first_since : since;
	last->since = since;
	last->until = turn->time;
	last->edge = MAX(last->edge,
	                 time_sum(turn->time, turn->gap.whole < STALL ? SESSION : PAUSE_EDGE));
	last->paused = is_short ? turn->time - turn->gap.since : 0;
	last->has_stall &= is_close;
	if (is_short && turn->gap.whole >= STALL) {
		last->stall = *turn;
		last->has_stall = true;
	}
	if (!is_short)
		return turn->outcome == GAP_PAUSE;
	return 2 * (count_spanning(&s->restarts, turn) + count_spanning(&s->outages, turn)) >
	       (int64_t)count_brokers(s);
}

void pause_reach(struct draft *d, const struct turn *turn)
{
	draft_reach(d, turn->gap.offset + turn->is_first, turn->gap.since);
	draft_reach(d, turn->gap.offset + (turn->is_first || !turn->is_last), turn->time);
}

/* True if no broker has come back since the end of its last gap. */
static bool is_unrelieved(const struct pause *p)
{
	return p->draft.account.of[INTERVAL_AWAY].ended.count == p->returns;
}

/* Pauses in quick succession share a line if the brokers were down in all of them, or in none. */
struct draft *pause_draft(struct episodes *s, const struct turn *turn)
{
	struct pause *p = (struct pause *)s->pauses.latest;
	const int64_t since = turn->gap.since;
	const bool goes_on = p && kmeta_time_span(p->resumed_time, since) <= PAUSE_EDGE;

	if (!p || !p->draft.account.of[INTERVAL_AWAY].open || !is_unrelieved(p) ||
	    kmeta_time_span(p->draft.active_time, since) > PAUSE_EDGE) {
		settle_latest_pause(&s->pauses);
		p = (struct pause *)series_advance(s, &s->pauses, &pause_kind, goes_on);
	}
	if (!p)
		return NULL;
	pause_reach(&p->draft, turn);
	take_leading_edge(s, &p->draft, turn);
	p->draft.active_time = p->resumed_time = turn->time;
	p->gap = turn->time - since;
	p->returns = p->draft.account.of[INTERVAL_AWAY].ended.count;
	p->draft.brokers = count_brokers(s);
	s->silence.has_stall = false;
	return &p->draft;
}

/* ---- after the pause ---- */

/* Returns the last pause if it has just ended, unless the whole cluster is back. */
static struct pause *recent_pause(const struct episodes *s)
{
	struct pause *p = (struct pause *)s->pauses.latest;

	if (!p || kmeta_time_span(p->resumed_time, s->event->first_time) > PAUSE_EDGE)
		return NULL;
	return p->draft.account.of[INTERVAL_AWAY].open || is_unrelieved(p) ||
	                       roster_count(&p->draft.nodes, ROLE_RETURNED, 0) < p->draft.brokers
	               ? p
	               : NULL;
}

/* Returns the last pause while its brokers are starting. */
static struct draft *starting_pause(const struct episodes *s)
{
	struct draft *d = s->pauses.latest;

	return draft_is_within(s, d, PAUSE_EDGE) && account_is_open(&d->account) ? d : NULL;
}

static bool follows_stall(const struct episodes *s)
{
	return s->silence.has_stall &&
	       kmeta_time_span(s->silence.stall.time, s->event->first_time) <= PAUSE_EDGE;
}

struct draft *pause_of_election(struct episodes *s)
{
	struct pause *p = recent_pause(s);

	if (!p || !is_unrelieved(p))
		return NULL;
	roster_add(&p->draft.nodes, s->event->broker, ROLE_ELECTED);
	s->silence.has_stall = false;
	return &p->draft;
}

struct draft *pause_of_start(struct episodes *s)
{
	struct draft *d = follows_stall(s) ? s->elections.latest : (struct draft *)recent_pause(s);

	d = d ? d : starting_pause(s);
	if (d)
		roster_add(&d->nodes, s->event->broker, ROLE_STARTED_CONTROLLER);
	return d;
}

struct draft *pause_of_departure(struct episodes *s, const struct ledger_broker *broker)
{
	struct pause *p = recent_pause(s);

	if (p && broker->return_time < p->resumed_time)
		return &p->draft;
	return s->ledger.lead && follows_stall(s) ? pause_draft(s, &s->silence.stall) : NULL;
}

struct draft *pause_of_unclean_election(struct episodes *s)
{
	struct draft *d = starting_pause(s);

	return draft_of_first_end(s, INTERVAL_LEADERLESS) == d ? d : NULL;
}
