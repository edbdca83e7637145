/* SPDX-License-Identifier: Apache-2.0 */
/* events_pulse.c: learns how often a log has a no-op, and finds the pauses of the log. */
#include "cluster/events/events_pulse.h"

#include <sys/param.h>

enum { MISSED_BEATS = 10, REGULAR_BEATS = 10 };

/* Compares the gap with the median of the beats. */
static bool misses_many_beats(const struct pulse *p, int64_t gap)
{
	const uint64_t kept = MIN(p->count, KEPT_BEATS);
	uint64_t shorter = 0;

	for (size_t i = 0; i < kept; i++)
		shorter += p->beats[i] <= gap / MISSED_BEATS;
	return kept && 2 * shorter >= kept;
}

/* No-ops can be turned off, so a gap without an election needs more evidence. */
static bool is_pause(const struct pulse *p, int64_t gap, enum kmeta_cause cause)
{
	return gap >= SHORTEST_PAUSE && misses_many_beats(p, gap) &&
	       (cause == KMETA_CAUSE_CONTROLLER_ELECTED ||
	        (p->has_beaten && p->count > REGULAR_BEATS));
}

static void add_beats(struct pulse *p, int64_t count, int64_t beat)
{
	for (int64_t i = 0; i < count && i < KEPT_BEATS; i++)
		p->beats[p->count++ % KEPT_BEATS] = beat;
}

bool pulse_take(struct pulse *p, int64_t time, enum kmeta_cause cause)
{
	const int64_t gap = p->time > 0 && time > p->time ? time - p->time : 0;
	const bool is_no_op = cause == KMETA_CAUSE_NO_OP, ends_pause = is_pause(p, gap, cause);

	if (is_no_op && p->was_no_op && p->time > 0)
		add_beats(p, p->skipped + 1, gap / (p->skipped + 1));
	p->has_beaten = is_no_op || (p->has_beaten && gap < SHORTEST_PAUSE);
	p->was_no_op = is_no_op;
	p->skipped = 0;
	p->time = time;
	return ends_pause;
}
