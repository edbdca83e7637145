/* SPDX-License-Identifier: Apache-2.0 */
/* clock_step.h: finds out whether a log passes a time twice, because a controller's clock went back. */
#ifndef KMETA_LOG_CLOCK_STEP_H
#define KMETA_LOG_CLOCK_STEP_H

#include "core/log/extent.h"

struct clock_step {
	int64_t passed;   /* the offset of the first batch after the time */
	int64_t back;     /* that of the next batch that is not after the time */
	int64_t again;    /* after the last such batch */
	bool has_changes; /* more than no-ops lie between "passed" and "again" */
};

/*
 * "times" has the time twice, or the two instants of a local time. False: there is no step, or the
 * input is a pipe or a snapshot.
 */
bool clock_step_find(struct clock_step *step, struct extent *log, struct kmeta_range times);

#endif
