/* SPDX-License-Identifier: Apache-2.0 */
/* javamap.h: sorts elements into the order of Java's hash maps. */
#ifndef KMETA_STATE_JAVAMAP_H
#define KMETA_STATE_JAVAMAP_H

#include "kmeta/state.h"

/* How Kafka made a java.util.HashMap. This determines the size of its table, and so its order. */
enum javamap_size {
	JAVAMAP_GROWN, /* new HashMap(), and elements were added one by one */
	JAVAMAP_SIZED, /* putAll() of such a map to a new HashMap(size) */
	JAVAMAP_COPIED /* new HashMap(map), a copy of such a map */
};

/*
 * Sorts an array of structs into the order of a java.util.HashMap. The first field is the key.
 * Kafka has endpoints, features and the entities of quotas in such maps, and writes them in that
 * order. False: out of memory.
 */
KMETA_CHECKED bool javamap_order(struct kmeta_fields *fields, const char *array,
                                 enum javamap_size size);

/* Returns the place of a key in a map that has grown to so many keys. Several may have one place. */
uint32_t javamap_bucket(struct kmeta_bytes key, size_t count);

/* Sorts uuids like Java, as pairs of signed numbers. */
void javamap_sort_uuids(uint8_t *uuids, size_t count);

#endif
