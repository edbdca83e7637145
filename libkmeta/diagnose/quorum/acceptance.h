/* SPDX-License-Identifier: Apache-2.0 */
/* acceptance.h: the code with which a person accepts one start of one node. */
#ifndef KMETA_QUORUM_ACCEPTANCE_H
#define KMETA_QUORUM_ACCEPTANCE_H

#include "diagnose/quorum/quorum.h"

struct acceptance {
	char code[sizeof("0123456789ab")];
};

/*
 * Returns the code for these disks as they are. "scope" is a hash of the quorum's objections, or 0
 * without an answer from it. "now" is in milliseconds since 1970.
 */
struct acceptance acceptance_of(const struct quorum *q, uint64_t scope, int64_t now);

/* True if a list has today's or yesterday's code for them. "codes" may be NULL. */
bool acceptance_is_among(const struct quorum *q, uint64_t scope, const char *codes, int64_t now);

#endif
