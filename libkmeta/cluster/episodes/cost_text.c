/* SPDX-License-Identifier: Apache-2.0 */
/* cost_text.c: says what an episode cost, from its intervals. */
#include <sys/param.h>

#include "cluster/episodes/draft.h"

/* Appends a time that holds for each of the intervals: "BEFORE2m", "BEFOREup to 2m", or a lower bound. */
static void put_spans(struct kmeta_buffer *out, const char *before, const struct spans *spans,
                      const struct draft *d)
{
	const bool are_equal = spans->longest - spans->shortest < SECOND;
	const bool is_bound = d->account.is_time_bound || d->began_earlier;

	if (spans->longest < SECOND)
		return;
	buffer_format(out, "%s%s", before, is_bound ? "at least " : are_equal ? "" : "up to ");
	if (is_bound && !are_equal)
		buffer_format(out, "%s to ", duration_text(spans->shortest, SHOW_FORMS).at);
	phrase_span(out, "", spans->longest);
}

static void put_cost_count(struct kmeta_buffer *out, const struct draft *d, int64_t count,
                           const char *noun)
{
	buffer_format(out, "; %s%s", d->is_count_bound ? "at least " : "",
	              form_count(count, noun).at);
}

static void put_lasting_downtime(struct kmeta_buffer *out, const struct draft *d,
                                 const struct cost *cost, const char *state)
{
	if (!cost->open)
		return;
	put_cost_count(out, d, cost->open, "partition");
	buffer_format(out, " still %s", state);
	put_spans(out, " after ", &cost->lasting, d);
}

/* If there were more intervals than at once, some may be of the same partition. */
static void put_ended_downtime(struct kmeta_buffer *out, const struct draft *d,
                               const struct cost *cost, const char *state)
{
	const bool is_repeated =
		cost->ended.count > 1 && cost->ended.count + cost->open > cost->peak;
	const int64_t count = MIN(cost->ended.count, cost->peak);

	if (!count)
		return;
	if (is_repeated && count > 1 && !d->is_count_bound)
		buffer_format(out, "; up to %s", form_count(count, "partition").at);
	else
		put_cost_count(out, d, count, "partition");
	buffer_format(out, " %s", state);
	put_spans(out, " for ", &cost->ended, d);
	buffer_text(out, is_repeated ? " at a time" : "");
}

/* With eligible leader replicas, the ISR of an offline partition is empty, which is no further harm. */
static void put_downtimes(struct kmeta_buffer *out, const struct draft *d)
{
	const struct cost *offline = &d->account.of[INTERVAL_LEADERLESS],
			  *below = &d->account.of[INTERVAL_UNDER_MIN_ISR];

	put_lasting_downtime(out, d, offline, "offline");
	put_ended_downtime(out, d, offline, "offline");
	if (d->account.refuses_writes || below->open > offline->open)
		put_lasting_downtime(out, d, below, "below " MIN_ISR_SETTING);
	if (d->account.refuses_writes || below->ended.sum > offline->ended.sum)
		put_ended_downtime(out, d, below, "below " MIN_ISR_SETTING);
}

static void put_record_losses(struct kmeta_buffer *out, const struct draft *d)
{
	phrase_count(out, d->tallies[TALLY_EMPTIED],
	             "partition lost its records with a log directory",
	             "partitions lost their records with a log directory");
	phrase_count(out, d->tallies[TALLY_UNCLEAN], "unclean election", "unclean elections");
	if (d->loss == RECORDS_UNKNOWN)
		buffer_text(out, "; data loss cannot be ruled out");
	else if (d->loss && d->loss != RECORDS_OF_EMPTY_BROKER)
		buffer_text(out, "; records may be lost");
}

static void put_absences(struct kmeta_buffer *out, const struct draft *d)
{
	const struct cost *away = &d->account.of[INTERVAL_AWAY];

	phrase_nodes(out, "; ", &d->nodes,
	             (struct nodes_phrase){ ROLE_STILL_DOWN, .one = " still down" });
	put_spans(out, " after ", &away->lasting, d);
	put_spans(out,
	          !away->open             ? "; down for "
	          : away->ended.count > 1 ? "; the other absences lasted "
	                                  : "; the other absence lasted ",
	          &away->ended, d);
}

/* Each replica of one broker is of another partition. A shutdown is expected to leave some behind. */
static void put_replicas_behind(struct kmeta_buffer *out, const struct draft *d)
{
	const struct account *a = &d->account;
	const struct cost *behind = &a->of[INTERVAL_BEHIND];
	const int64_t below = a->of[INTERVAL_UNDER_MIN_ISR].peak;

	if (!behind->open &&
	    (d->tallies[TALLY_SHUTDOWNS] || behind->peak <= below || (below && a->has_many_behind)))
		return;
	put_cost_count(out, d, behind->open ? behind->open : behind->peak,
	               a->has_many_behind ? "replica" : "partition");
	buffer_format(out, " %s%s", behind->open ? "still " : "",
	              a->has_many_behind ? "out of sync" : "under-replicated");
}

static void put_catching_up(struct kmeta_buffer *out, const struct draft *d)
{
	const struct cost *away = &d->account.of[INTERVAL_AWAY],
			  *behind = &d->account.of[INTERVAL_BEHIND];
	const bool are_many = roster_count(&d->nodes, ROLE_AWAY, 0) > 1;

	if ((behind->open && !are_many) || behind->ended.longest - away->ended.longest < SECOND ||
	    !(roster_roles(&d->nodes, behind->ended.slowest) & ROLE_RETURNED))
		return;
	if (are_many)
		buffer_format(out, "; slowest%s: broker %d, ", behind->open ? " so far" : "",
		              behind->ended.slowest);
	else
		buffer_text(out, "; ");
	phrase_span(out,
	            d->account.is_time_bound || d->began_earlier ? "in sync after at least "
	                                                         : "in sync after ",
	            behind->ended.longest);
}

void cost_put(struct kmeta_buffer *out, const struct draft *d)
{
	put_record_losses(out, d);
	put_downtimes(out, d);
	put_absences(out, d);
	put_replicas_behind(out, d);
	put_catching_up(out, d);
}
