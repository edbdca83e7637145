/* SPDX-License-Identifier: Apache-2.0 */
/* elections.c: elections of the active controller. */
#include <sys/param.h>

#include "cluster/episodes/kinds.h"

struct elections {
	struct draft draft;
	int32_t last_leader;
	int64_t longest_gap; /* since the record before an election */
};

static void put_election_series(struct kmeta_buffer *out, const struct draft *d)
{
	const struct elections *e = (const struct elections *)d;
	const int64_t count = d->tallies[TALLY_ELECTIONS];

	if (count > 1)
		buffer_format(out, "%lld controller elections; last leader: controller %d",
		              (long long)count, e->last_leader);
	else
		buffer_format(out, "controller %d elected", e->last_leader);
	phrase_gap(out, e->longest_gap, count > 1);
	phrase_started_controllers(out, &d->nodes);
}

static const struct draft_kind elections_kind = { "elections", sizeof(struct elections),
	                                          put_election_series, NULL, NULL };

static void pass_on_latest_election(const struct series *series)
{
	struct elections *past = (struct elections *)series->past;
	const struct elections *latest = (const struct elections *)series->latest;

	if (!past || !latest)
		return;
	past->last_leader = latest->last_leader;
	past->longest_gap = MAX(past->longest_gap, latest->longest_gap);
}

struct draft *elections_draft(struct episodes *s)
{
	const bool goes_on = draft_is_within(s, s->elections.latest, SHORT_WAIT);
	struct elections *e;

	pass_on_latest_election(&s->elections);
	e = (struct elections *)series_advance(s, &s->elections, &elections_kind, goes_on);
	if (e) {
		e->last_leader = s->event->broker;
		e->longest_gap = s->silence.until == s->event->first_time ? s->silence.paused : 0;
		roster_add(&e->draft.nodes, e->last_leader, ROLE_ELECTED);
	}
	return (struct draft *)e;
}

void elections_close(struct episodes *s)
{
	pass_on_latest_election(&s->elections);
	series_close(&s->elections);
}
