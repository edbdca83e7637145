/* SPDX-License-Identifier: Apache-2.0 */
/* byte_set.h: a set of byte strings, as a map without values. */
#ifndef KMETA_BASE_BYTE_SET_H
#define KMETA_BASE_BYTE_SET_H

#include "core/base/map.h"

/* Zeros are an empty set. */
struct byte_set {
	struct map map;
	bool failed; /* out of memory */
};

static inline size_t byte_set_count(const struct byte_set *set)
{
	return set->map.table.count;
}

static inline bool byte_set_has(const struct byte_set *set, struct kmeta_bytes bytes)
{
	return map_find(&set->map, bytes);
}

/* Adds a copy, unless the set has it. */
static inline void byte_set_add(struct byte_set *set, struct kmeta_bytes bytes)
{
	set->failed |= !map_get(&set->map, bytes, 0);
}

static inline void byte_set_add_all(struct byte_set *set, const struct byte_set *other)
{
	FOR_EACH_VALUE (const void, member, &other->map.table)
		byte_set_add(set, map_key(member));
}

/* False: the set did not have it. */
static inline bool byte_set_remove(struct byte_set *set, struct kmeta_bytes bytes)
{
	return map_remove(&set->map, bytes, 0);
}

static inline void byte_set_release(struct byte_set *set)
{
	map_release(&set->map);
}

#endif
