/* SPDX-License-Identifier: Apache-2.0 */
/*
 * loops.c: puts a restart loop on one line. Each gap of the log ends a series, so the restarts of a
 * whole cluster get a line each, unless there are as many as fold the changes of a config.
 */
#include <stdlib.h>

#include "cluster/episodes/kinds.h"
#include "core/base/search.h"

struct loop_round {
	uint64_t likeness;
	struct draft *draft;
};

/* A long outage, or a restart that left something wrong, must not hide among the others. */
static bool may_be_in_loop(const struct draft *d)
{
	return d->brokers && d->tallies[TALLY_RESTARTS] && !account_is_open(&d->account) &&
	       !draft_has_lasting_lag(d) &&
	       kmeta_time_span(d->episode.first_time, d->account.end_time) <= SHORT_WAIT;
}

/* Hashes what the line says, apart from its numbers. */
static uint64_t likeness_of(const struct draft *d)
{
	const unsigned harm[] = { d->loss, d->episode.severity, d->account.is_time_bound };
	uint64_t hash = table_hash(0, harm, sizeof(harm));

	FOR_EACH_IN (const struct roster_node, node, &d->nodes) {
		const unsigned unsaid =
			ROLE_ELECTED | ROLE_STARTED_CONTROLLER |
			(node->roles & ROLE_RESTARTED ? ROLE_SHUT_DOWN | ROLE_FENCED : 0U);
		const struct roster_node said = { node->id, node->roles & ~unsaid };

		hash = said.roles ? table_hash(hash, &said, sizeof(said)) : hash;
	}
	return hash;
}

static int by_likeness_and_offset(const void *one, const void *other)
{
	const struct loop_round *a = one, *b = other;

	return order_by(
		(int64_t)a->likeness, (int64_t)b->likeness,
		order_by(a->draft->episode.first_offset, b->draft->episode.first_offset, 0));
}

static bool continues_loop(const struct loop_round *last, const struct loop_round *next)
{
	return last->likeness == next->likeness &&
	       kmeta_time_span(last->draft->episode.first_time, next->draft->episode.first_time) <=
	               TUNING_WAIT;
}

void loops_fold(struct episodes *s)
{
	struct loop_round *rounds = array_new(s->incidents.count, sizeof(*rounds));
	size_t count = 0;

	s->failed |= !rounds;
	for (struct draft *d = s->incidents.first; rounds && d; d = d->next)
		if (may_be_in_loop(d))
			rounds[count++] = (struct loop_round){ likeness_of(d), d };
	array_sort(rounds, count, sizeof(*rounds), by_likeness_and_offset);
	for (size_t first = 0, end = 1; first < count; first = end++) {
		while (end < count && continues_loop(&rounds[end - 1], &rounds[end]))
			end++;
		for (size_t n = first + 1; end - first > FAMILY_LINES && n < end; n++) {
			draft_merge(rounds[first].draft, rounds[n].draft);
			rounds[first].draft->repeats++;
		}
	}
	free(rounds);
}
