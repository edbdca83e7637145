/* SPDX-License-Identifier: Apache-2.0 */
/* dial.h: connects to a host and port. */
#ifndef KMETA_NET_DIAL_H
#define KMETA_NET_DIAL_H

#include <errno.h>

#include "live/net/waiting.h"

struct dial_target {
	const char *host;
	uint16_t port;
	bool may_be_local; /* otherwise a loopback address is refused, with NOT_A_CONTROLLER */
};

/* Connects. "fd" is set to a socket that never blocks. FAILED: CANNOT_CONNECT or STOPPED. */
KMETA_CHECKED enum kmeta_status dial(struct dial_target target, const struct waiting *w, int *fd,
                                     struct kmeta_finding *why);

/* The "system_error" if the name does not resolve. */
#define DIAL_NO_HOST ENXIO

/* True if the other end has a loopback address. */
bool dial_is_local(int fd);

#endif
