/* SPDX-License-Identifier: Apache-2.0 */
/* clock_step.h: finds out whether a log passes a time twice, because a controller's clock went back. */
#ifndef KMETA_LOG_CLOCK_STEP_H
#define KMETA_LOG_CLOCK_STEP_H

#include "core/log/extent.h"

struct clock_step {
	struct log_mark passed; /* the first batch after the time */
	struct log_mark back;   /* the next batch that is not after the time */
	struct log_mark again;  /* the batch from which all are after the time, or the end */
};

/* False: no step was found, or the input is a pipe or a snapshot. */
bool clock_step_find(struct clock_step *step, struct extent *log, int64_t time);

#endif
