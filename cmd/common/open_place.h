/* SPDX-License-Identifier: Apache-2.0 */
/* open_place.h: opens places that a signal removes. The library has no signal handlers. */
#ifndef COMMON_OPEN_PLACE_H
#define COMMON_OPEN_PLACE_H

#include "store/place.h"

struct common;

/* Parses the value of --mode, such as 640. NULL: 600. An invalid value ends the process. */
mode_t place_parse_mode(const struct common *c, const char *text);

/* Use these in place of place_begin() and place_end(). */
enum kmeta_status place_open(struct place *p, struct kmeta_finding *why);
void place_close(struct place *p);

#endif
