/* SPDX-License-Identifier: Apache-2.0 */
/* table.h: a hash table of pointers, and a memory pool for many small allocations. */
#ifndef KMETA_BASE_TABLE_H
#define KMETA_BASE_TABLE_H

#include <string.h>

#include "kmeta/base.h"

/*
 * Open addressing, at most half full. Each slot keeps its value's hash, so that a search compares
 * few values.
 */
struct table_slot {
	uint64_t hash;
	void *value; /* NULL: empty */
};

struct table {
	struct table_slot *slots;
	size_t count, capacity;
};

/* Returns true if the value has this key. */
typedef bool table_match(const void *value, const void *key);

static inline uint64_t table_mix(uint64_t h, uint64_t word)
{
	h = (h ^ word) * 0x9e3779b97f4a7c15u;
	return h ^ h >> 29;
}

/*
 * Returns the hash of some bytes. The seed keeps an attacker from choosing keys that all collide.
 * Inline, because the size is constant in most calls.
 */
static inline uint64_t table_hash(uint64_t seed, const void *bytes, size_t size)
{
	const uint8_t *at = (const uint8_t *)bytes;
	uint64_t h = table_mix(seed, size), word;

	for (; size >= sizeof(word); size -= sizeof(word), at += sizeof(word)) {
		memcpy(&word, at, sizeof(word));
		h = table_mix(h, word);
	}
	word = 0;
	if (size)
		memcpy(&word, at, size);
	h = table_mix(h, word) * 0xd6e8feb86659fd93u;
	return h ^ h >> 32;
}

/* Returns the value with this key, or NULL. */
void *table_find(const struct table *t, uint64_t hash, table_match *match, const void *key);

/* Prefetches the slot of a hash for a later search. */
static inline void table_fetch(const struct table *t, uint64_t hash)
{
	if (t->capacity)
		__builtin_prefetch(&t->slots[hash & (t->capacity - 1)]);
}

/*
 * Returns a value with this hash without comparing keys: almost always the one that table_find()
 * would return. NULL: there is none.
 */
static inline void *table_likely(const struct table *t, uint64_t hash)
{
	const size_t mask = t->capacity - 1;
	size_t i = hash & mask;

	while (t->capacity && t->slots[i].value && t->slots[i].hash != hash)
		i = (i + 1) & mask;
	return t->capacity ? t->slots[i].value : NULL;
}

/* Returns the next value, or NULL at the end. Begin with "slot" 0. */
static inline void *table_next(const struct table *t, size_t *slot)
{
	while (*slot < t->capacity && !t->slots[*slot].value)
		++*slot;
	return *slot < t->capacity ? t->slots[(*slot)++].value : NULL;
}

/* Loops over the pointers that a function like table_next() returns. The outer loop runs once. */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the name */
#define FOR_EACH_BY(next, type, name, from)                                         \
	for (size_t name##_slot = 0, name##_once = 1; name##_once; name##_once = 0) \
		for (type * name; (name = next(from, &name##_slot));)
/* NOLINTEND(bugprone-macro-parentheses) */

#define FOR_EACH_VALUE(type, name, table) FOR_EACH_BY(table_next, type, name, table)

/* Adds a value whose key the table does not have yet. False: out of memory. */
KMETA_CHECKED bool table_add(struct table *t, uint64_t hash, void *value);

/* Removes a value. */
void table_drop(struct table *t, uint64_t hash, const void *value);

/* Replaces a value by another that has the same key. */
void table_replace(struct table *t, uint64_t hash, const void *value, void *with);

void table_release(struct table *t);

/*
 * A memory pool: all of it is freed at once. pool_put() keeps a piece for the next pool_get() of
 * about the same size.
 */
enum { POOL_GRAIN = 16, POOL_CLASSES = 64 };

struct pool_block;

struct pool {
	struct pool_block *blocks; /* the first one has "left" free bytes at "at" */
	struct pool_block *large;  /* large pieces, each with its own allocation */
	uint8_t *at;
	size_t left;
	size_t block_size;         /* of the last block */
	size_t bytes;              /* in all blocks, used or not */
	void *freed[POOL_CLASSES]; /* lists of pieces that were put back, by class */
};

/*
 * Pieces of one class have the same size. From POOL_CLASSES on, each piece has its own allocation.
 */
static inline size_t pool_class(size_t size)
{
	return (size + POOL_GRAIN - 1) / POOL_GRAIN;
}

/* Returns "size" bytes, aligned to POOL_GRAIN. NULL: out of memory. */
void *pool_get(struct pool *pool, size_t size);

/* Returns a copy of the bytes, followed by NUL. NULL: out of memory. */
char *pool_text(struct pool *pool, struct kmeta_bytes text);
void pool_put(struct pool *pool, void *memory, size_t size);
void pool_release(struct pool *pool);

#endif
