/* SPDX-License-Identifier: Apache-2.0 */
/*
 * expect.c: prefetches the partitions that the next records will change, which are scattered over
 * memory.
 */
#include "cluster/state/expect.h"

#include <sys/param.h>

/* A partition with three replicas fits in two cache lines. */
enum { EXPECTED_SIZE = CACHE_LINE };

/* A watcher writes to these first bytes of its note. */
enum { EXPECTED_NOTE = 2 * CACHE_LINE };

/* Most names are hardly longer. */
enum { NAME_START = 16 };

static bool has_place(const struct topic *topic, int32_t id)
{
	return topic && (uint32_t)id < topic->room;
}

static inline struct topic *expect_topic(const struct kmeta_image *image, struct expected expected)
{
	struct topic *topic =
		expected.id < 0 ? NULL : table_likely(&image->topics, expected.topic_hash);

	if (topic) {
		__builtin_prefetch(&topic->directory_ids);
		__builtin_prefetch(topic->name + NAME_START);
	}
	return topic;
}

/* Always inlined: GCC removes the call of a function that only prefetches. */
__attribute__((always_inline)) static inline void expect_place(const struct topic *topic,
                                                               int32_t id)
{
	if (!has_place(topic, id))
		return;
	__builtin_prefetch(&topic->near[id]);
	if (topic->notes)
		__builtin_prefetch(&topic->notes[id]);
}

__attribute__((always_inline)) static inline void expect_partition(const struct topic *topic,
                                                                   int32_t id)
{
	const char *partition = has_place(topic, id) ? (const char *)topic->near[id] : NULL;
	const char *note = partition && topic->notes ? (const char *)topic->notes[id] : NULL;

	for (size_t at = 0; partition && at <= EXPECTED_SIZE; at += CACHE_LINE)
		__builtin_prefetch(partition + at);
	for (size_t at = 0; note && at <= EXPECTED_NOTE; at += CACHE_LINE)
		__builtin_prefetch(note + at);
}

/* The steps: slot of the topic, topic, place of the partition, partition. Each runs "lead" further. */
static inline void expect_until(const struct kmeta_image *image, struct expectation *e,
                                const struct expected *expected, size_t end, size_t lead,
                                size_t count)
{
	for (; e->slots < MIN(end + 3 * lead, count); e->slots++)
		table_fetch(&image->topics, expected[e->slots].topic_hash);
	for (; e->topics < MIN(end + 2 * lead, count); e->topics++)
		e->found[e->topics % IMAGE_EXPECT] = expect_topic(image, expected[e->topics]);
	for (; e->places < MIN(end + lead, count); e->places++)
		expect_place(e->found[e->places % IMAGE_EXPECT], expected[e->places].id);
	for (; e->partitions < MIN(end, count); e->partitions++)
		expect_partition(e->found[e->partitions % IMAGE_EXPECT],
		                 expected[e->partitions].id);
}

void image_expect(const struct kmeta_image *image, const struct expected *expected, size_t count)
{
	expect_until(image, &(struct expectation){ 0 }, expected, IMAGE_EXPECT, 0, count);
}

struct topic *image_expect_next(const struct kmeta_image *image, struct expectation *e,
                                const struct expected *expected, size_t next, size_t count)
{
	enum { LEAD = IMAGE_EXPECT / 3 };

	if (e->generation != image->generation || e->partitions < next) {
		e->generation = image->generation;
		e->slots = e->topics = e->places = e->partitions = next;
	}
	/* In the middle of a block, each step moves by one record. */
	if (e->partitions + 1 == next + LEAD && e->slots < count) {
		table_fetch(&image->topics, expected[e->slots++].topic_hash);
		e->found[e->topics % IMAGE_EXPECT] = expect_topic(image, expected[e->topics]);
		expect_place(e->found[e->places % IMAGE_EXPECT], expected[e->places].id);
		expect_partition(e->found[e->partitions % IMAGE_EXPECT],
		                 expected[e->partitions].id);
		e->topics++;
		e->places++;
		e->partitions++;
	} else {
		expect_until(image, e, expected, next + LEAD, LEAD, count);
	}
	return e->found[next % IMAGE_EXPECT];
}

__attribute__((always_inline)) static inline void expect_partitions(const struct topic *topic)
{
	for (int32_t id = 0; id < 4 * IMAGE_EXPECT && has_place(topic, id); id++)
		if (topic->near[id]) {
			__builtin_prefetch(topic->near[id]);
			__builtin_prefetch(topic->near[id]->data);
		}
}

void expect_topics(const struct topic *const *topics, size_t count)
{
	if (count <= 3)
		return;
	__builtin_prefetch(&topics[3]->near);
	expect_place(topics[2], 0);
	expect_partitions(topics[1]);
}

void expect_slots(const struct table *topics, size_t slot)
{
	enum { LEAD = 4 }; /* slots, of which at most half are used */
	const struct table_slot *at = topics->slots + slot;

	if (topics->capacity - slot <= (size_t)3 * LEAD)
		return;
	if (at[3 * LEAD].value)
		__builtin_prefetch(&((const struct topic *)at[3 * LEAD].value)->near);
	expect_place(at[2 * LEAD].value, 0);
	expect_partitions(at[LEAD].value);
}
