/* SPDX-License-Identifier: Apache-2.0 */
/* map.h: a hash table that owns its keys and values. */
#ifndef KMETA_BASE_MAP_H
#define KMETA_BASE_MAP_H

#include "core/base/table.h"

/* Zeros are an empty map. Values never move, and FOR_EACH_VALUE() visits those of "table". */
struct map {
	struct table table;
	struct pool pool;
	uint64_t seed;
};

/* The bytes of a variable. A struct must have no padding. */
#define MAP_KEY(variable) ((struct kmeta_bytes){ (const uint8_t *)&(variable), sizeof(variable) })

/* NULL: the map lacks this key. */
void *map_find(const struct map *map, struct kmeta_bytes key);

/* Adds a value of "size" zeros if the map lacks this key. NULL: out of memory. */
void *map_get(struct map *map, struct kmeta_bytes key, size_t size);

/* Returns the key of a value, which the map owns. */
static inline struct kmeta_bytes map_key(const void *value)
{
	return ((const struct kmeta_bytes *)value)[-1];
}

/* "size" is that of the value. False: the map lacks this key. */
bool map_remove(struct map *map, struct kmeta_bytes key, size_t size);

void map_release(struct map *map);

#endif
