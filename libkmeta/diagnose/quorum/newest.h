/* SPDX-License-Identifier: Apache-2.0 */
/* newest.h: says which of two logs of one history is the newer one. */
#ifndef KMETA_QUORUM_NEWEST_H
#define KMETA_QUORUM_NEWEST_H

#include "kmeta/node.h"

struct log_end {
	int32_t epoch;
	int64_t offset;
};

/* Raft's order: below 0 if "a" is older, above 0 if it is newer. */
int log_end_order(struct log_end a, struct log_end b);

/* Finds the end of the newest valid batch or snapshot of the log at "path", which "info" describes. */
KMETA_CHECKED enum kmeta_status log_end_past_damage(struct log_end *newest,
                                                    const struct kmeta_info *info, const char *path,
                                                    struct kmeta_finding *why);

#endif
