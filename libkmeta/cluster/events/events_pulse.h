/* SPDX-License-Identifier: Apache-2.0 */
/* events_pulse.h: learns how often a log has a no-op, and finds the pauses of the log. */
#ifndef KMETA_EVENTS_EVENTS_PULSE_H
#define KMETA_EVENTS_EVENTS_PULSE_H

#include "core/log/splice.h"
#include "kmeta/events.h"

/* SHORTEST_STALL is the default of broker.session.timeout.ms. */
enum { SHORTEST_STALL = 9 * 1000, SHORTEST_PAUSE = 30 * 1000, KEPT_BEATS = 32 };

/* Begin with { 0 }. A beat is the time between two consecutive no-ops. */
struct pulse {
	int64_t beats[KEPT_BEATS]; /* the latest ones, as a ring */
	uint64_t count;
	int64_t time;    /* of the previous record; not positive: unknown, or records are missing */
	int64_t skipped; /* no-ops since that record, all within SHORTEST_STALL of it */
	int64_t stall, stall_end; /* the last long gap that has no gap_kind */
	bool was_no_op;
	bool has_beaten; /* there was a no-op since the last long gap */
};

/* What the time between two records means. */
enum gap_kind {
	GAP_NONE,
	GAP_IDLE,  /* it ends in an election, but no record was due in it */
	GAP_SHORT, /* it ends in an election, and no-ops were due */
	GAP_PAUSE
};

/* Takes the time of the next record, and the cause of its event. */
enum gap_kind pulse_take(struct pulse *pulse, int64_t time, enum kmeta_cause cause);

/* Returns the length of a stall that ended just before the last record, or 0. */
int64_t pulse_recent_stall(const struct pulse *pulse);

/* Does the same as pulse_take() for a record outside the story, which has no event. */
enum gap_kind pulse_take_record(struct pulse *pulse, const struct kmeta_record *record);

/*
 * Learns from the records before an offset, in the splice if that is not NULL. Corrupt ones only
 * leave the pulse unknown.
 */
KMETA_CHECKED enum kmeta_status pulse_look_back(struct pulse *pulse, const char *path,
                                                const struct splice *splice, int64_t end_offset,
                                                struct kmeta_finding *why);

#endif
