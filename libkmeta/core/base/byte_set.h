/* SPDX-License-Identifier: Apache-2.0 */
/* byte_set.h: a set of byte strings. */
#ifndef KMETA_BASE_BYTE_SET_H
#define KMETA_BASE_BYTE_SET_H

#include "core/base/table.h"

/* Begin with { 0 }, and set the seed for table_hash(). */
struct byte_set {
	struct table table;
	struct pool pool;
	uint64_t seed;
	bool failed; /* out of memory */
};

bool byte_set_has(const struct byte_set *set, struct kmeta_bytes bytes);

/* Adds a copy, unless the set has it. */
void byte_set_add(struct byte_set *set, struct kmeta_bytes bytes);
void byte_set_add_all(struct byte_set *set, const struct byte_set *other);

/* False: the set did not have it. */
bool byte_set_remove(struct byte_set *set, struct kmeta_bytes bytes);

void byte_set_release(struct byte_set *set);

#endif
