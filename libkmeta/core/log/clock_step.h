/* SPDX-License-Identifier: Apache-2.0 */
/* clock_step.h: finds out whether a log passes a time twice, because a controller's clock went back. */
#ifndef KMETA_LOG_CLOCK_STEP_H
#define KMETA_LOG_CLOCK_STEP_H

#include "core/log/extent.h"

struct clock_step {
	struct log_mark passed; /* the first batch after the time */
	struct log_mark back;   /* the next batch before the time, and a minute before "passed" */
	struct log_mark again;  /* the first batch after the time from there on; may be unknown */
};

/*
 * If the log jumps over the time, all later batches are searched. Otherwise only the nearest are, so
 * a step may be missed. False: no step was found, or the input is a pipe or a snapshot.
 */
bool clock_step_find(struct clock_step *step, struct extent *log, int64_t time);

#endif
