/* SPDX-License-Identifier: Apache-2.0 */
/* zone.c: local time by the browser's time zone; wasi-libc knows only UTC. */
#include <stdbool.h>

#include "host.h"
#include "lacking.h"

enum { DAY = 24 * 60 * 60 };

static bool is_utc;

/* Only --utc sets TZ. */
void page_tzset(void)
{
	is_utc = getenv("TZ") != NULL;
}

static int seconds_east_at(time_t when)
{
	return is_utc ? 0 : host_seconds_east((double)when);
}

struct tm *page_localtime(const time_t *when, struct tm *local)
{
	const int east = seconds_east_at(*when);
	const time_t there = *when + east;

	if (!gmtime_r(&there, local))
		return NULL;
	local->tm_gmtoff = east;
	return local;
}

/* An hour that a change of the clocks repeats or skips is read with the offset before the change. */
time_t page_mktime(struct tm *local)
{
	const time_t there = timegm(local);
	const int before = seconds_east_at(there - DAY), after = seconds_east_at(there + DAY);
	const bool is_after = seconds_east_at(there - before) != before &&
	                      seconds_east_at(there - after) == after;
	const time_t when = there - (is_after ? after : before);

	return page_localtime(&when, local) ? when : -1;
}
