/* SPDX-License-Identifier: Apache-2.0 */
/* expect.h: prefetches the partitions that the next records will change. */
#ifndef KMETA_STATE_EXPECT_H
#define KMETA_STATE_EXPECT_H

#include "cluster/state/partition_record.h"
#include "core/base/table.h"

enum { IMAGE_EXPECT = 16, CACHE_LINE = 64 };

/* The partition in a record, and the hash of its topic in images with the same seed. */
struct expected {
	uint64_t topic_hash; /* of the topic's id */
	int32_t id;          /* -1: the record is not about a partition */
};

/* In all layouts, these records begin with the partition's number and the topic id. */
static inline struct expected expected_of(uint64_t seed, const struct kmeta_record *record)
{
	const uint8_t *at;

	if (!record_is_about_partition(record) ||
	    record->value.size < record->body + sizeof(int32_t) + IMAGE_ID)
		return (struct expected){ .id = -1 };
	at = record->value.data + record->body;
	return (struct expected){ table_hash(seed, at + sizeof(int32_t), IMAGE_ID),
		                  (int32_t)wire_get32(at) };
}

/*
 * Prefetches the partitions of up to IMAGE_EXPECT records that will be applied next. This makes
 * replay much faster.
 */
void image_expect(const struct kmeta_image *image, const struct expected *expected, size_t count);

/* How far each step of prefetching has come in an array of records. { 0 }: at its beginning. */
struct expectation {
	size_t slots, topics, places, partitions;
	struct topic *found[IMAGE_EXPECT];
	uint64_t generation; /* of the image, when it had these topics */
};

/*
 * Call this before record "next" of "count" is applied. Each step runs a few records before the next
 * one, so that the memory works while the image does. Returns the likely topic of the record, or NULL.
 */
struct topic *image_expect_next(const struct kmeta_image *image, struct expectation *e,
                                const struct expected *expected, size_t next, size_t count);

/* For a walk over all partitions: prefetches those of the topics after the first of "count". */
void expect_topics(const struct topic *const *topics, size_t count);

/* The same for a walk over the slots of an image's topics. */
void expect_slots(const struct table *topics, size_t slot);

/* Call this for each record, with "count" from it on: prefetches what a table has for later topics. */
__attribute__((always_inline)) static inline void expect_in_table(const struct table *table,
                                                                  const struct expected *expected,
                                                                  size_t count)
{
	const char *value;

	if (count <= IMAGE_EXPECT)
		return;
	table_fetch(table, expected[IMAGE_EXPECT].topic_hash);
	value = table_likely(table, expected[IMAGE_EXPECT / 2].topic_hash);
	/* The values are not aligned, and have up to two cache lines. */
	for (size_t at = 0; value && at <= 2 * (size_t)CACHE_LINE; at += CACHE_LINE)
		__builtin_prefetch(value + at);
}

#endif
