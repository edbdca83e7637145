/* SPDX-License-Identifier: Apache-2.0 */
/* map.c: a hash table that owns its keys and values. An entry is a struct kmeta_bytes, the value, and the key. */
#include "core/base/map.h"

#include "core/base/buffer.h"

static bool has_map_key(const void *value, const void *key)
{
	return bytes_equal(map_key(value), *(const struct kmeta_bytes *)key);
}

void *map_find(const struct map *map, struct kmeta_bytes key)
{
	return table_find(&map->table, table_hash(map->seed, key.data, key.size), has_map_key,
	                  &key);
}

void *map_get(struct map *map, struct kmeta_bytes key, size_t size)
{
	uint8_t *value = map_find(map, key);
	struct kmeta_bytes *entry;

	if (value)
		return value;
	entry = pool_get(&map->pool, sizeof(*entry) + size + key.size);
	if (!entry)
		return NULL;
	value = memset(entry + 1, 0, size);
	*entry = bytes_at(value + size, key.size);
	if (key.size)
		memcpy(value + size, key.data, key.size);
	/* An address is random enough to keep an input from choosing keys that collide. */
	if (!map->table.count)
		map->seed = (uintptr_t)entry;
	return table_add(&map->table, table_hash(map->seed, key.data, key.size), value) ? value
	                                                                                : NULL;
}

bool map_remove(struct map *map, struct kmeta_bytes key, size_t size)
{
	struct kmeta_bytes *value = map_find(map, key);

	if (!value)
		return false;
	table_drop(&map->table, table_hash(map->seed, key.data, key.size), value);
	pool_put(&map->pool, value - 1, sizeof(*value) + size + key.size);
	return true;
}

void map_release(struct map *map)
{
	table_release(&map->table);
	pool_release(&map->pool);
}
