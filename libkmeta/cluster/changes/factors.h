/* SPDX-License-Identifier: Apache-2.0 */
/* factors.h: the replication factors of a topic, whose partitions need not have the same one. */
#ifndef KMETA_CHANGES_FACTORS_H
#define KMETA_CHANGES_FACTORS_H

#include "cluster/state/image.h"

struct factors {
	size_t lowest, highest; /* 0: the lowest is unknown, or there is no partition */
	bool is_bound;          /* unknown values may hide a higher one */
};

struct factors factors_of_topic(const struct topic *topic);

/* False also if only unknown values may explain the difference. */
bool factors_differ(struct factors a, struct factors b);

/* Appends "3" or "1-3". */
void factors_put(struct kmeta_buffer *out, struct factors factors);

#endif
