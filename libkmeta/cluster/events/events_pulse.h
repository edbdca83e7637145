/* SPDX-License-Identifier: Apache-2.0 */
/* events_pulse.h: learns how often a log has a no-op, and finds the pauses of the log. */
#ifndef KMETA_EVENTS_EVENTS_PULSE_H
#define KMETA_EVENTS_EVENTS_PULSE_H

#include "kmeta/events.h"

enum { SHORTEST_PAUSE = 30 * 1000, KEPT_BEATS = 32 };

/* Begin with { 0 }. A beat is the time between two consecutive no-ops. */
struct pulse {
	int64_t beats[KEPT_BEATS]; /* the latest ones, as a ring */
	uint64_t count;
	int64_t time;    /* of the previous record; not positive: unknown, or records are missing */
	int64_t skipped; /* no-ops since that record, all within SHORTEST_PAUSE of it */
	bool was_no_op;
	bool has_beaten; /* there was a no-op since the last long gap */
};

/* Takes the time of the next record, and the cause of its event. True: it ends a pause. */
bool pulse_take(struct pulse *pulse, int64_t time, enum kmeta_cause cause);

#endif
