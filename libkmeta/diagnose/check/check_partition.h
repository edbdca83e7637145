/* SPDX-License-Identifier: Apache-2.0 */
/* check_partition.h: finds partitions that Kafka's controller would never write. */
#ifndef KMETA_CHECK_CHECK_PARTITION_H
#define KMETA_CHECK_CHECK_PARTITION_H

#include "cluster/state/image.h"
#include "diagnose/check/known_nodes.h"

/* Called for each fault with a sentence. */
typedef void partition_odd(void *context, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

struct partition_check {
	const struct known_nodes *known; /* NULL: do not check whether nodes exist */
	unsigned changed;                /* arrays that the record sets, as bits */
	/* The partition before the record, if it existed. */
	bool existed;
	struct kmeta_buffer replicas, directories;
	partition_odd *odd;
	/* Gets an unknown directory that its broker may still register. */
	void (*early)(void *context, int32_t broker, const uint8_t *directory);
	void *context;
};

/*
 * Call this before the record is applied, with NULL for a new partition. "changed" has bits for the
 * arrays that the record sets: only those are checked. False: out of memory.
 */
KMETA_CHECKED bool partition_check_before(struct partition_check *c, const struct partition *p,
                                          unsigned changed);

/*
 * Checks the partition after the record. "is_new": the record creates it, so its epochs must be 0.
 */
void partition_check_after(const struct partition_check *c, const struct partition *p, bool is_new);
void partition_check_release(struct partition_check *c);

#endif
