/* SPDX-License-Identifier: Apache-2.0 */
/* check_start.h: finds out which servers start from a directory. */
#ifndef KMETA_CHECK_CHECK_START_H
#define KMETA_CHECK_CHECK_START_H

#include "diagnose/check/check_directory.h"

/*
 * Fills in d->stops, from a replay and from the findings of check_directory_run(), and adds findings
 * of its own. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status start_check(struct check_directory *d);

/* Does the same for a snapshot by itself, as if it were the newest one of a directory. */
KMETA_CHECKED enum kmeta_status start_check_snapshot(struct check_directory *d);

/* Then completes d->start, and adds the reasons for the servers asked for to the findings. */
void start_answer(struct check_directory *d, const char *address);

/* The releases that start in all roles asked for. */
release_set start_releases(const struct check_directory *d);

#endif
