/* SPDX-License-Identifier: Apache-2.0 */
/* cost_text.c: says what an episode cost, from its intervals. */
#include <sys/param.h>

#include "cluster/episodes/draft.h"
#include "core/print/count.h"

/* The costs of one line. */
struct cost_text {
	struct kmeta_buffer *out;
	const struct draft *draft;
	int64_t tail;
	int64_t own;  /* the line's time; 0: it is ongoing */
	bool is_said; /* the text has that time already */
};

/* True within 5%. */
static bool is_near_time(int64_t time, int64_t to)
{
	return MAX(time, to) - MIN(time, to) <= to / 20;
}

/* The longest interval, from the start of a gap in which a broker may have crashed. */
static int64_t longest_of(const struct draft *d, const struct spans *spans)
{
	const bool is_from_gap =
		d->account.has_failure && !d->account.is_time_bound && !d->began_earlier;

	return MAX(spans->longest, is_from_gap ? spans->utmost : 0);
}

/*
 * Appends "BEFORE2m", "BEFOREup to 2m" or "BEFOREat least 2m", which holds for each of the intervals,
 * made longer by "more". The line's own time is left out, but a bound is said once.
 */
static void put_spans(struct cost_text *t, const char *before, const struct spans *spans,
                      int64_t more)
{
	const struct draft *d = t->draft;
	const bool is_cut = d->account.is_time_bound || d->began_earlier;
	const bool is_most = !is_cut && d->account.has_failure && spans->utmost;
	const bool is_least = !is_most && (is_cut || d->account.has_failure);
	const int64_t added = time_sum(more, d->head), shortest = time_sum(spans->shortest, added),
		      longest = time_sum(longest_of(d, spans), added);
	const struct form_text least = duration_text(shortest, SHOW_FORMS),
			       most = duration_text(longest, SHOW_FORMS);
	const bool are_equal = longest - shortest < SECOND || !strcmp(least.at, most.at);
	const bool is_exact = are_equal && !is_least && !is_most,
		   is_own = is_near_time(longest, t->own);

	if (!spans->count || longest < SECOND || (is_own && (t->is_said || is_exact)))
		return;
	t->is_said |= is_own;
	if (!is_least)
		buffer_format(t->out, "%s%s%s", before, is_exact ? "" : "up to ", most.at);
	else if (are_equal || is_near_time(shortest, longest))
		buffer_format(t->out, "%sat least %s", before, least.at);
	else
		buffer_format(t->out, "%sat least %s to %s", before, least.at, most.at);
}

/* What is open has mostly lasted as long as the partitions that are offline, which come first. */
static void put_lasting_spans(struct cost_text *t, const struct spans *spans)
{
	const struct spans *offline = &t->draft->account.of[INTERVAL_LEADERLESS].lasting;

	if (spans == offline || !offline->count ||
	    !is_near_time(time_sum(spans->longest, t->tail), time_sum(offline->longest, t->tail)))
		put_spans(t, " after ", spans, t->tail);
}

/* False: all of these may be of an earlier cause, so nothing was appended. */
static bool put_cost_count(struct kmeta_buffer *out, const struct draft *d, int64_t count,
                           int64_t unproven, bool is_of_replicas)
{
	if (count <= unproven)
		return false;
	buffer_text(out, "; ");
	count_put(out, (struct count){ count - unproven, d->is_count_bound || unproven },
	          is_of_replicas ? "replica" : "partition",
	          is_of_replicas ? "replicas" : "partitions");
	return true;
}

/* A record shows each loss of a leader, but a partition may be below its minimum for longer unseen. */
static bool knows_durations(const struct draft *d, const struct cost *cost)
{
	return cost == &d->account.of[INTERVAL_LEADERLESS] || d->began_earlier ||
	       !(d->is_count_bound || cost->unproven);
}

static void put_lasting_downtime(struct cost_text *t, const struct cost *cost, const char *state)
{
	if (!put_cost_count(t->out, t->draft, cost->open, cost->open_unproven, false))
		return;
	buffer_format(t->out, " still %s", state);
	if (knows_durations(t->draft, cost))
		put_lasting_spans(t, &cost->lasting);
}

/* If there were more intervals than at once, some may be of the same partition. */
static void put_ended_downtime(struct cost_text *t, const struct cost *cost, const char *state)
{
	struct kmeta_buffer *out = t->out;
	const struct draft *d = t->draft;
	const bool is_repeated =
		cost->ended.count > 1 && cost->ended.count + cost->open > cost->peak;
	const int64_t count = MIN(cost->ended.count, cost->peak);

	if (is_repeated && count > 1 && !d->is_count_bound && !cost->unproven)
		buffer_format(out, "; up to %s", form_count(count, "partition").at);
	else if (!put_cost_count(out, d, count, cost->unproven, false))
		return;
	buffer_format(out, " %s", state);
	if (knows_durations(d, cost))
		put_spans(t, " for ", &cost->ended, 0);
	buffer_text(out, is_repeated ? " at a time" : "");
}

/* With eligible leader replicas, the ISR of an offline partition is empty, which is no further harm. */
static void put_downtimes(struct cost_text *t)
{
	const struct draft *d = t->draft;
	const struct cost *offline = &d->account.of[INTERVAL_LEADERLESS],
			  *below = &d->account.of[INTERVAL_UNDER_MIN_ISR];

	put_lasting_downtime(t, offline, "offline");
	put_ended_downtime(t, offline, "offline");
	if (d->account.refuses_writes || below->open > offline->open)
		put_lasting_downtime(t, below, "below " MIN_ISR_SETTING);
	if (draft_is_full_restart(d) && below->peak <= offline->peak &&
	    is_near_time(longest_of(d, &below->ended), t->own))
		return;
	if (d->account.refuses_writes || below->ended.sum > offline->ended.sum)
		put_ended_downtime(t, below, "below " MIN_ISR_SETTING);
}

static void put_record_losses(struct kmeta_buffer *out, const struct draft *d)
{
	names_add_count(out, d->tallies[TALLY_EMPTIED],
	                "partition may have lost records with a log directory",
	                "partitions may have lost records with a log directory");
	names_add_count(out, d->tallies[TALLY_UNCLEAN], "unclean election", "unclean elections");
	if (d->loss == RECORDS_UNKNOWN)
		buffer_text(out, "; data loss cannot be ruled out");
	else if (d->loss && d->loss != RECORDS_OF_EMPTY_BROKER)
		buffer_text(out, "; records may be lost");
}

static void put_absences(struct cost_text *t)
{
	struct kmeta_buffer *out = t->out;
	const struct draft *d = t->draft;
	const struct cost *away = &d->account.of[INTERVAL_AWAY];

	phrase_nodes(out, "; ", &d->nodes,
	             (struct nodes_phrase){ ROLE_STILL_DOWN, .one = " still down" });
	put_lasting_spans(t, &away->lasting);
	if (draft_is_full_restart(d) && !away->open &&
	    is_near_time(longest_of(d, &away->ended),
	                 longest_of(d, &d->account.of[INTERVAL_LEADERLESS].ended)))
		return;
	put_spans(t,
	          !away->open             ? "; down for "
	          : away->ended.count > 1 ? "; the other absences lasted "
	                                  : "; the other absence lasted ",
	          &away->ended, 0);
}

/* Each replica of one broker is of another partition. A shutdown is expected to leave some behind. */
static void put_replicas_behind(struct kmeta_buffer *out, const struct draft *d)
{
	const struct account *a = &d->account;
	const struct cost *behind = &a->of[INTERVAL_BEHIND];
	const int64_t below = a->of[INTERVAL_UNDER_MIN_ISR].peak;

	if (!behind->open &&
	    (d->tallies[TALLY_SHUTDOWNS] || draft_is_full_restart(d) || draft_has_lasting_lag(d) ||
	     behind->peak <= below || (below && a->has_many_behind)))
		return;
	if (put_cost_count(out, d, behind->open ? behind->open : behind->peak,
	                   behind->open ? behind->open_unproven : behind->unproven,
	                   a->has_many_behind))
		buffer_format(out, " %s%s", behind->open ? "still " : "",
		              a->has_many_behind ? "out of sync" : "under-replicated");
}

static void put_catching_up(struct cost_text *t)
{
	const struct draft *d = t->draft;
	const struct catch_up *slowest = &d->account.slowest;
	const bool is_open = d->account.of[INTERVAL_BEHIND].open,
		   are_many = roster_count(&d->nodes, ROLE_AWAY, 0) > 1;
	const int64_t away = d->account.of[INTERVAL_AWAY].ended.longest;
	/* After the restart of a cluster, some broker is always the last by a few seconds. */
	const int64_t least = draft_is_full_restart(d) ? MINUTE : SECOND;

	if ((is_open && !are_many) || slowest->own - away < least ||
	    is_near_time(away, slowest->own) ||
	    !(roster_roles(&d->nodes, slowest->broker) & ROLE_RETURNED))
		return;
	if (are_many)
		buffer_format(t->out, "; slowest%s: broker %d", is_open ? " so far" : "",
		              slowest->broker);
	/* The end of the line is when its last replica was in sync, so no bound is needed for that. */
	t->is_said = true;
	put_spans(t, are_many ? ", in sync after " : "; in sync after ", &slowest->time, 0);
}

/* The line's own time includes a later absence, so this time is never left out. */
static void put_lasting_lag(struct cost_text *t)
{
	struct spans longest = t->draft->account.of[INTERVAL_BEHIND].ended;

	longest.shortest = longest.longest;
	t->own = 0;
	put_spans(t, "; replicas stayed out of sync for ", &longest, 0);
}

void cost_put(struct kmeta_buffer *out, const struct draft *d, int64_t tail)
{
	struct cost_text t = { out, d, tail,
		               .own = d->episode.is_ongoing ? 0 : MAX(d->episode.duration, 0) };

	t.is_said = is_near_time(d->account.of[INTERVAL_PAUSE].ended.sum, t.own);
	put_record_losses(out, d);
	put_downtimes(&t);
	put_absences(&t);
	put_replicas_behind(out, d);
	if (draft_has_lasting_lag(d))
		put_lasting_lag(&t);
	else
		put_catching_up(&t);
}
