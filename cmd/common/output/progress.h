/* SPDX-License-Identifier: Apache-2.0 */
/* progress.h: shows the progress of long work in a line on standard error. */
#ifndef COMMON_PROGRESS_H
#define COMMON_PROGRESS_H

#include <kmeta.h>

#include "core/base/clock.h"

struct progress {
	const char *command;        /* the name of the command, for the line */
	int64_t started, shown;     /* milliseconds of clock_steady(); 0: not yet */
	int64_t done, pass_started; /* of the current pass; the next one begins when "done" falls */
	unsigned calls, earlier_passes;
	bool wanted, visible;
	const bool *held; /* true while a pager uses the terminal */
};

void progress_begin(struct progress *p, bool wanted, const bool *held);

/* Fast enough to call for each batch. */
void progress_step(struct progress *p, const struct kmeta_source *source);

/* Removes the line before other output. */
void progress_hide(struct progress *p);

#endif
