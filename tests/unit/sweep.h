/* SPDX-License-Identifier: Apache-2.0 */
/* sweep.h: shortens a sweep to the SWEEP_PERCENT of tests/run. */
#ifndef KMETA_TEST_SWEEP_H
#define KMETA_TEST_SWEEP_H

#include <stdlib.h>

/* Returns the distance between the inputs that a sweep takes: 1 for all. */
static inline int sweep_step(void)
{
	const char *text = getenv("SWEEP_PERCENT");
	const long percent = text ? strtol(text, NULL, 10) : 0;

	return percent > 0 && percent < 100 ? (int)(100 / percent) : 1;
}

#endif
