/* SPDX-License-Identifier: Apache-2.0 */
/* last_election.h: finds the active controller and the static voters, which no snapshot has. */
#ifndef KMETA_STATE_LAST_ELECTION_H
#define KMETA_STATE_LAST_ELECTION_H

#include "cluster/state/image.h"
#include "core/log/splice.h"

/*
 * Gives a state that has replayed no election the one of its epoch: from the log, or else from a
 * quorum-state or fetch.json with the same epoch. Otherwise it stays unknown. "path" may be NULL, and
 * "splice" is read instead of it unless that is NULL. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status last_election_recall(struct kmeta_image *image, const char *path,
                                                     const struct splice *splice,
                                                     struct kmeta_finding *why);

/* Takes the election with which a batch begins, if there is one. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status last_election_take(struct kmeta_image *image,
                                                   const struct kmeta_batch *batch,
                                                   struct kmeta_finding *why);

#endif
