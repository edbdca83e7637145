/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_companions.h: checks the producer snapshots beside the segments, and finds files whose
 * names show that the log was longer.
 */
#ifndef KMETA_CHECK_CHECK_COMPANIONS_H
#define KMETA_CHECK_CHECK_COMPANIONS_H

#include "core/base/findings.h"
#include "core/log/companions.h"

struct companions {
	const char *directory;
	const struct logdir_files *segments;
	int64_t end_offset; /* of the log; -1: unknown, or do not compare it */
	bool is_empty;      /* the segments have no batches, or there are none */
	bool was_longer;    /* the result */
	int64_t least_end;  /* and the end offset that the log must then have had */
	struct findings *findings;
	struct companion_files files; /* findings borrow their paths */
};

void companions_check(struct companions *c);

/* The part of that which sets "was_longer". It reads no producer snapshot. */
void companions_check_end(struct companions *c);

#endif
