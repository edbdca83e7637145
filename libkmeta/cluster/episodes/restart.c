/* SPDX-License-Identifier: Apache-2.0 */
/* restart.c: controlled shutdowns, and the restarts that follow them. */
#include "cluster/episodes/kinds.h"

static void put_restart(struct kmeta_buffer *out, const struct draft *d)
{
	const size_t restarted = roster_count(&d->nodes, ROLE_RESTARTED, 0);
	const bool is_rolling = restarted > 1 && d->account.of[INTERVAL_AWAY].peak == 1;

	buffer_text(out, is_rolling ? "rolling restart of " : "");
	phrase_nodes(
		out, "", &d->nodes,
		(struct nodes_phrase){ ROLE_RESTARTED, .one = is_rolling ? "" : " restarted" });
	if (restarted == 1)
		phrase_times(out, d->tallies[TALLY_RESTARTS]);
	else if (d->tallies[TALLY_RESTARTS] > (int64_t)restarted)
		buffer_format(out, " (%lld restarts)", (long long)d->tallies[TALLY_RESTARTS]);
	phrase_nodes(out, ", and ", &d->nodes,
	             (struct nodes_phrase){ ROLE_AWAY, ROLE_RESTARTED, .one = " shut down" });
}

static void put_restart_details(struct kmeta_buffer *out, const struct draft *d)
{
	const struct cost *away = &d->account.of[INTERVAL_AWAY];

	if (away->peak > 1 && away->peak > away->open)
		buffer_format(out, "; up to %lld down at once", (long long)away->peak);
	absence_put_details(out, d);
}

static const struct draft_kind restart_kind = { "restart", sizeof(struct draft), put_restart,
	                                        put_restart_details, NULL };

struct draft *restart_draft(struct episodes *s)
{
	if (absence_joins(s, &s->restarts))
		return s->restarts.latest;
	return series_advance(s, &s->restarts, &restart_kind,
	                      draft_is_within(s, series_fold(&s->restarts), LONG_WAIT));
}
