/* SPDX-License-Identifier: Apache-2.0 */
/* clearance.h: decides whether the running quorum shows that nothing depends on one stopped node. */
#ifndef KMETA_QUORUM_CLEARANCE_H
#define KMETA_QUORUM_CLEARANCE_H

#include "diagnose/quorum/quorum.h"

enum clearance {
	CLEARANCE_GIVEN,
	CLEARANCE_NOT_YET, /* a later state may give it */
	CLEARANCE_REFUSED
};

/* Returns the ID that the quorum must have. NULL: no disk is formatted. */
const char *clearance_cluster(const struct quorum *q);

/* False: no answer from these addresses can clear the node, as "why" says. */
bool clearance_is_possible(const struct quorum *q, const char *addresses,
                           struct kmeta_finding *why);

/*
 * Call it after that. "copy" is what kmeta-fetch has just copied from the quorum. Unless the clearance
 * is given, the message of "why" has the reason.
 */
enum clearance clearance_judge(const struct quorum *q, const char *copy, struct kmeta_finding *why);

#endif
