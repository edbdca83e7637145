/* SPDX-License-Identifier: Apache-2.0 */
/* events_pulse.c: learns how often a log has a no-op, and finds the pauses of the log. */
#include "cluster/events/events_pulse.h"

#include <sys/param.h>

#include "core/log/log_walk.h"

enum { MISSED_BEATS = 10, REGULAR_BEATS = 10, SHORTEST_GAP = 1000, AFTER_STALL = 2000 };

/* Compares the gap with the median of the beats. */
static bool misses_beats(const struct pulse *p, int64_t gap, int count)
{
	const uint64_t kept = MIN(p->count, KEPT_BEATS);
	uint64_t shorter = 0;

	for (size_t i = 0; i < kept; i++)
		shorter += p->beats[i] <= gap / count;
	return kept && 2 * shorter >= kept;
}

/* No-ops can be turned off, so a gap without an election needs more evidence. */
static enum gap_kind kind_of_gap(const struct pulse *p, int64_t gap, enum kmeta_cause cause)
{
	const bool is_election = cause == KMETA_CAUSE_CONTROLLER_ELECTED;

	if (gap >= SHORTEST_PAUSE && misses_beats(p, gap, MISSED_BEATS) &&
	    (is_election || (p->has_beaten && p->count > REGULAR_BEATS)))
		return GAP_PAUSE;
	if (!is_election || gap < SHORTEST_GAP)
		return GAP_NONE;
	return misses_beats(p, gap, 2) ? GAP_SHORT : GAP_IDLE;
}

static void add_beats(struct pulse *p, int64_t count, int64_t beat)
{
	for (int64_t i = 0; i < count && i < KEPT_BEATS; i++)
		p->beats[p->count++ % KEPT_BEATS] = beat;
}

enum gap_kind pulse_take(struct pulse *p, int64_t time, enum kmeta_cause cause)
{
	const int64_t gap = p->time > 0 && time > p->time ? time - p->time : 0;
	const bool is_no_op = cause == KMETA_CAUSE_NO_OP;
	const enum gap_kind kind = kind_of_gap(p, gap, cause);

	if (kind == GAP_NONE && gap >= SHORTEST_STALL && p->has_beaten &&
	    misses_beats(p, gap, MISSED_BEATS)) {
		p->stall = gap;
		p->stall_end = time;
	}
	if (is_no_op && p->was_no_op && p->time > 0)
		add_beats(p, p->skipped + 1, gap / (p->skipped + 1));
	p->has_beaten = is_no_op || (p->has_beaten && gap < SHORTEST_PAUSE);
	p->was_no_op = is_no_op;
	p->skipped = 0;
	p->time = time;
	return kind;
}

int64_t pulse_recent_stall(const struct pulse *p)
{
	return p->time >= p->stall_end && p->time - p->stall_end <= AFTER_STALL ? p->stall : 0;
}

/* Release 2.8 has another type for elections, but no no-ops, and so no pauses. */
enum gap_kind pulse_take_record(struct pulse *p, const struct kmeta_record *record)
{
	const bool is_election = record->control && record->type == KMETA_CONTROL_LEADER_CHANGE;
	const bool is_no_op = !record->control && record->type == KMETA_NO_OP_RECORD;

	return pulse_take(p, record->timestamp,
	                  is_election ? KMETA_CAUSE_CONTROLLER_ELECTED
	                  : is_no_op  ? KMETA_CAUSE_NO_OP
	                              : KMETA_CAUSE_OTHER);
}

/* ---- before a range ---- */

static enum kmeta_status learn_pulse(struct pulse *p, const char *path, const struct splice *splice,
                                     struct kmeta_range offsets, struct kmeta_finding *why)
{
	struct log_walk w = { .path = path, .splice = splice, .window.offsets = &offsets };
	int64_t next = offsets.first;

	*p = (struct pulse){ 0 };
	while (next <= offsets.last && log_walk_batch(&w) && w.batch.base_offset <= offsets.last)
		while (log_walk_record(&w) && w.record.offset <= offsets.last) {
			if (w.record.offset < next)
				continue;
			p->time = w.record.offset == next ? p->time : 0;
			pulse_take_record(p, &w.record);
			next = offset_after(w.record.offset);
		}
	p->time = next > offsets.last ? p->time : 0;
	return log_walk_close(&w, why);
}

/* A bulk change may precede the range, so the search widens until it has enough no-ops. */
enum kmeta_status pulse_look_back(struct pulse *p, const char *path, const struct splice *splice,
                                  int64_t end_offset, struct kmeta_finding *why)
{
	enum { FEWEST_RECORDS = 1 << 8, GROWTH = 16, MOST_RECORDS = 1 << 20 };
	int64_t first = end_offset;

	for (int64_t count = FEWEST_RECORDS;
	     count <= MOST_RECORDS && first > 0 && p->count < KEPT_BEATS; count *= GROWTH) {
		first = MAX(end_offset - count, 0);
		if (learn_pulse(p, path, splice, (struct kmeta_range){ first, end_offset - 1 },
		                why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}
