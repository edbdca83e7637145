/* SPDX-License-Identifier: Apache-2.0 */
/* clock.h: tells the time in milliseconds. */
#ifndef KMETA_BASE_CLOCK_H
#define KMETA_BASE_CLOCK_H

#include <stdint.h>
#include <time.h>

static inline int64_t clock_milliseconds(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Since 1970. */
static inline int64_t clock_now(void)
{
	return clock_milliseconds(CLOCK_REALTIME);
}

/* For durations: nobody sets this clock. */
static inline int64_t clock_steady(void)
{
	return clock_milliseconds(CLOCK_MONOTONIC);
}

#endif
