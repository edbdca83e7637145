/* SPDX-License-Identifier: Apache-2.0 */
/* factors.h: the replication factors of a topic, whose partitions need not have the same one. */
#ifndef KMETA_CHANGES_FACTORS_H
#define KMETA_CHANGES_FACTORS_H

#include "cluster/state/image.h"

enum { FACTORS_COUNTED = 32 };

/* The key in JSON of factors_put_counts(). */
#define FACTORS_KEY "partitionsPerFactor"

struct factors {
	size_t lowest, highest; /* 0: the lowest is unknown, or there is no partition */
	bool is_bound;          /* unknown values may hide a higher one */
	size_t partitions;
	uint32_t counts[FACTORS_COUNTED +
	                1]; /* the partitions by factor; the last has all higher ones */
};

struct factors factors_of_topic(const struct topic *topic);

/* True if the ranges differ, or the counts of equally many partitions. False if only unknown values may explain the difference. */
bool factors_differ(struct factors a, struct factors b);

/* Appends "3" or "1-3". */
void factors_put(struct kmeta_buffer *out, struct factors factors);

/* Appends how many partitions have each factor: 1:1,3:3 or {"1":1,"3":3}. */
void factors_put_counts(struct kmeta_buffer *out, struct factors factors, bool is_json);

/* Appends "1-3 -> 3", and the counts if the ranges are equal. */
void factors_put_change(struct kmeta_buffer *out, struct factors from, struct factors to);

#endif
