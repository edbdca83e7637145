/* SPDX-License-Identifier: Apache-2.0 */
/* waiting.h: waits with a deadline, which the caller can interrupt. */
#ifndef KMETA_NET_WAITING_H
#define KMETA_NET_WAITING_H

#include "kmeta/base.h"

#include "core/base/clock.h"

/*
 * The deadline in milliseconds of clock_steady(), and a descriptor that becomes
 * readable when the caller wants to stop; 0: none.
 */
struct waiting {
	int64_t deadline;
	int stop;
};

/* Waits for events of poll(). FAILED: STOPPED, or CANNOT_CONNECT when the time is over. */
KMETA_CHECKED enum kmeta_status waiting_for(const struct waiting *w, int fd, short events,
                                            struct kmeta_finding *why);

/* Waits for some milliseconds. FAILED: STOPPED. */
KMETA_CHECKED enum kmeta_status waiting_pause(int stop, int64_t milliseconds,
                                              struct kmeta_finding *why);

#endif
