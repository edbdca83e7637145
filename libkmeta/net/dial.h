/* SPDX-License-Identifier: Apache-2.0 */
/* dial.h: connects to a host and port. */
#ifndef KMETA_NET_DIAL_H
#define KMETA_NET_DIAL_H

#include "net/waiting.h"

/* Connects. "fd" is set to a socket that never blocks. FAILED: CANNOT_CONNECT or STOPPED. */
KMETA_CHECKED enum kmeta_status dial(const char *host, uint16_t port, const struct waiting *w,
                                     int *fd, struct kmeta_finding *why);

/* The message begins so if the name does not resolve. */
#define DIAL_NO_HOST "cannot find the host"

#endif
