/* SPDX-License-Identifier: Apache-2.0 */
/* listing.h: notices when a metadata directory has changed by more than an append. */
#ifndef KMETA_LOG_LISTING_H
#define KMETA_LOG_LISTING_H

#include <time.h>

#include "core/log/divergence.h"

struct listing {
	struct logdir dir;   /* without a path: the directory could not be listed */
	struct file_end end; /* of the newest segment */
};

void listing_take(struct listing *listing, const char *path);
void listing_release(struct listing *listing);

/* False if a segment or snapshot has come or gone. */
bool listing_is_current(const struct listing *listing);

/* True if the newest segment was truncated since the last call. "why" then names the offsets. */
bool listing_was_truncated(struct listing *listing, struct kmeta_finding *why);

/* Returns when Kafka last wrote quorum-state, or zeros. */
struct timespec listing_election_time(const char *directory);

#endif
