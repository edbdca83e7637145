/* SPDX-License-Identifier: Apache-2.0 */
/* amounts.h: parses times and sizes with units. */
#ifndef COMMON_AMOUNTS_H
#define COMMON_AMOUNTS_H

#include "../command.h"

enum { LEAST_TIMEOUT = 100 };

/* Parse "30s", "500ms" or "7d" as milliseconds, and "10GiB" or "64K" as bytes. -1: invalid. */
int64_t amount_time(const char *text);
int64_t amount_bytes(const char *text);

/* Returns the milliseconds in the value of an option. Ends the process if that is invalid. */
int64_t amount_duration(const struct common *c, const char *option, const char *value,
                        int64_t least);

#endif
