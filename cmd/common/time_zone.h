/* SPDX-License-Identifier: Apache-2.0 */
/* time_zone.h: finds out whether the C library can load the time zone that TZ names. */
#ifndef COMMON_TIME_ZONE_H
#define COMMON_TIME_ZONE_H

#include <stdbool.h>

/* True if the C library silently takes this value of TZ for UTC. "zone" may be NULL. */
bool time_zone_is_missing(const char *zone);

#endif
