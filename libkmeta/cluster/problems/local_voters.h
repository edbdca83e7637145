/* SPDX-License-Identifier: Apache-2.0 */
/* local_voters.h: finds voters that the others cannot reach, since their address is localhost. */
#ifndef KMETA_PROBLEMS_LOCAL_VOTERS_H
#define KMETA_PROBLEMS_LOCAL_VOTERS_H

#include "kmeta/state.h"

/* True for a loopback or wildcard host, which is the same on every machine. */
bool host_is_local(struct kmeta_bytes host);

/* The first endpoint of a voter, which the others connect to. */
struct voter_address {
	int32_t id;
	struct kmeta_bytes host;
	uint16_t port;
};

typedef void local_voter_seen(void *context, const struct voter_address *voter);

/*
 * Reports each voter with a local address, unless all voters can be on one host: then all have
 * local addresses, with different ports. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status local_voters_find(const struct kmeta_image *image,
                                                  local_voter_seen *seen, void *context,
                                                  struct kmeta_finding *why);

#endif
