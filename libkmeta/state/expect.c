/* SPDX-License-Identifier: Apache-2.0 */
/*
 * expect.c: prefetches the partitions that the next records will change, which are scattered over
 * memory.
 */
#include "state/expect.h"
#include "state/image.h"

#include "base/wire.h"

/* A partition with three replicas fits in two cache lines. */
enum { ID_AND_TOPIC = 4 + IMAGE_ID, CACHE_LINE = 64, EXPECTED_SIZE = CACHE_LINE };

/* A watcher writes to these first bytes of its note. */
enum { EXPECTED_NOTE = 2 * CACHE_LINE };

/* Most names are hardly longer. */
enum { NAME_START = 16 };

/* In all layouts, these records begin with the partition's number and the topic id. */
static bool is_about_partition(const struct kmeta_record *record)
{
	return !record->control &&
	       (record->type == KMETA_PARTITION_RECORD ||
	        record->type == KMETA_PARTITION_CHANGE_RECORD) &&
	       record->value.size >= (size_t)record->body + ID_AND_TOPIC;
}

struct expected expected_of(uint64_t seed, const struct kmeta_record *record)
{
	const uint8_t *at;

	if (!is_about_partition(record))
		return (struct expected){ .id = -1 };
	at = record->value.data + record->body;
	return (struct expected){ table_hash(seed, at + 4, IMAGE_ID), (int32_t)wire_get32(at) };
}

static bool has_place(const struct topic *topic, int32_t id)
{
	return topic && (uint32_t)id < topic->room;
}

/*
 * Does each step for all records before the next step, to give the memory time: slot of the topic,
 * topic, slot of the partition, partition.
 */
void image_expect(const struct kmeta_image *image, const struct expected *expected, size_t count)
{
	const struct topic *topics[IMAGE_EXPECT];

	count = count < IMAGE_EXPECT ? count : IMAGE_EXPECT;
	for (size_t i = 0; i < count; i++)
		table_fetch(&image->topics, expected[i].topic_hash);
	for (size_t i = 0; i < count; i++) {
		topics[i] = expected[i].id < 0
		                    ? NULL
		                    : table_likely(&image->topics, expected[i].topic_hash);
		if (!topics[i])
			continue;
		__builtin_prefetch(&topics[i]->directory_ids);
		__builtin_prefetch(topics[i]->name + NAME_START);
	}
	for (size_t i = 0; i < count; i++)
		if (has_place(topics[i], expected[i].id)) {
			__builtin_prefetch(&topics[i]->near[expected[i].id]);
			if (topics[i]->notes)
				__builtin_prefetch(&topics[i]->notes[expected[i].id]);
		}
	for (size_t i = 0; i < count; i++) {
		const char *partition = has_place(topics[i], expected[i].id)
		                                ? (const char *)topics[i]->near[expected[i].id]
		                                : NULL;

		for (size_t at = 0; partition && at <= EXPECTED_SIZE; at += CACHE_LINE)
			__builtin_prefetch(partition + at);
		if (partition && topics[i]->notes && topics[i]->notes[expected[i].id])
			for (size_t at = 0; at <= EXPECTED_NOTE; at += CACHE_LINE)
				__builtin_prefetch((const char *)topics[i]->notes[expected[i].id] +
				                   at);
	}
}

void expect_in_table(const struct table *table, const struct expected *expected, size_t count)
{
	for (size_t i = 0; i < count; i++)
		table_fetch(table, expected[i].topic_hash);
	for (size_t i = 0; i < count; i++) {
		const char *value = table_likely(table, expected[i].topic_hash);

		if (value) {
			__builtin_prefetch(value);
			__builtin_prefetch(value + CACHE_LINE / 2);
		}
	}
}
