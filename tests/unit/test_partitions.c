/* SPDX-License-Identifier: Apache-2.0 */
/*
 * test_partitions.c: changing packed partitions in place gives the expected content, and leaves
 * other partitions alone.
 */
#include <criterion/criterion.h>

#include <kmeta.h>

#include "cluster/state/image.h"
#include "make.h"

TestSuite(partitions, .timeout = 60);

enum { PARTITIONS = 40, LONGEST = 300, CHANGES = 20000 };

/* The expected content of a partition. */
struct model {
	bool there;
	int32_t leader, leader_epoch, partition_epoch;
	int8_t recovery_state;
	size_t sizes[PARTITION_ARRAYS]; /* bytes */
	uint8_t arrays[PARTITION_ARRAYS][LONGEST * IMAGE_ID];
};

static struct model models[PARTITIONS];

static unsigned next_random(unsigned *seed)
{
	*seed = *seed * 1103515245u + 12345u;
	return *seed >> 16;
}

/* Most arrays are short, as in a real cluster, and a few much longer than those that are packed. */
static size_t random_size(unsigned *seed, size_t array)
{
	const size_t element = array == PARTITION_DIRECTORIES ? IMAGE_ID : 4;
	const unsigned kind = next_random(seed) % 50;

	return element * (next_random(seed) % (kind ? kind < 40 ? 5 : 12 : LONGEST));
}

/* Fills the given arrays with new content, in the model and in the state, which borrows it. */
static void fill(struct model *model, struct partition_state *state, unsigned given, unsigned *seed)
{
	state->given = given;
	state->leader = model->leader = (int32_t)next_random(seed);
	state->leader_epoch = model->leader_epoch = (int32_t)next_random(seed);
	state->partition_epoch = model->partition_epoch = (int32_t)next_random(seed);
	state->recovery_state = model->recovery_state = (int8_t)(next_random(seed) % 2);
	for (size_t i = 0; i < PARTITION_ARRAYS; i++) {
		if (!(given >> i & 1))
			continue;
		model->sizes[i] = random_size(seed, i);
		for (size_t at = 0; at < model->sizes[i]; at++)
			model->arrays[i][at] = (uint8_t)next_random(seed);
		state->arrays[i] = (struct kmeta_bytes){ model->arrays[i], model->sizes[i] };
	}
}

static void expect_like(const struct kmeta_image *image, const struct topic *topic, int32_t id,
                        unsigned step)
{
	const struct model *model = &models[id];
	const struct partition *partition = image_partition(image, topic, id);
	struct partition_state state;
	struct partition_room room;

	cr_assert_eq(partition != NULL, model->there);
	if (!partition)
		return;
	partition_unpack(&state, partition, &room);
	cr_assert(partition->id == id && partition->topic == topic, "step %u", step);
	cr_assert(state.leader == model->leader && state.leader_epoch == model->leader_epoch &&
	                  state.partition_epoch == model->partition_epoch &&
	                  state.recovery_state == model->recovery_state,
	          "step %u: the numbers of %d", step, id);
	for (size_t i = 0; i < PARTITION_ARRAYS; i++)
		cr_assert(state.arrays[i].size == model->sizes[i] &&
		                  !memcmp(state.arrays[i].data, model->arrays[i], model->sizes[i]),
		          "step %u: array %zu of %d", step, i, id);
}

/* One step: sets the whole content, or one or several arrays. */
static void change(struct kmeta_image *image, struct topic *topic, int32_t id, unsigned *seed)
{
	struct partition *partition = image_partition(image, topic, id);
	struct partition_state state = { 0 };
	unsigned given = 1u << next_random(seed) % PARTITION_ARRAYS;

	if (next_random(seed) % 4 == 0)
		given = next_random(seed) & PARTITION_ALL_ARRAYS;
	if (partition && next_random(seed) % 5) {
		fill(&models[id], &state, given, seed);
		cr_assert(image_change_partition(image, partition, &state));
	} else {
		fill(&models[id], &state, PARTITION_ALL_ARRAYS, seed);
		cr_assert(image_put_partition(image, topic, id, &state));
		models[id].there = true;
	}
}

static const uint8_t topic_id[IMAGE_ID] = { 7 };

static struct kmeta_image *new_image_of_topic(struct topic **topic)
{
	struct kmeta_image *image = kmeta_image_new();

	cr_assert(image && image_add_topic(image, topic_id, BYTES("orders")));
	*topic = image_topic(image, topic_id);
	return image;
}

static void change_often(struct kmeta_image *image, struct topic *topic, unsigned seed)
{
	for (unsigned step = 0; step < CHANGES; step++) {
		const int32_t id = (int32_t)(next_random(&seed) % PARTITIONS);

		change(image, topic, id, &seed);
		expect_like(image, topic, id, step);
		for (int32_t i = 0; step % 16 == 0 && i < PARTITIONS; i++)
			expect_like(image, topic, i, step);
	}
}

/* Another image may have other numbers for the same directories. */
static void expect_same_elsewhere(const struct topic *topic)
{
	struct topic *other;
	struct kmeta_image *image = new_image_of_topic(&other);

	for (int32_t id = PARTITIONS; id-- > 0;) {
		const struct partition *partition = image_partition(image, topic, id);
		struct partition *copy;
		struct partition_room room;
		struct partition_state state;
		uint8_t *last;

		if (!partition)
			continue;
		partition_unpack(&state, partition, &room);
		cr_assert(image_put_partition(image, other, id, &state));
		copy = image_partition(image, other, id);
		cr_assert(partition_same(partition, copy) && partition_same(copy, partition));
		if (!state.arrays[PARTITION_DIRECTORIES].size)
			continue;
		last = models[id].arrays[PARTITION_DIRECTORIES];
		last[state.arrays[PARTITION_DIRECTORIES].size - 1] ^= 1;
		state.arrays[PARTITION_DIRECTORIES].data = last;
		cr_assert(image_put_partition(image, other, id, &state));
		cr_assert(!partition_same(partition, image_partition(image, other, id)));
	}
	kmeta_image_free(image);
}

Test(partitions, keep_their_content)
{
	struct topic *topic;
	struct kmeta_image *image = new_image_of_topic(&topic);

	change_often(image, topic, 20);
	expect_same_elsewhere(topic);
	kmeta_image_free(image);
}

Test(partitions, keep_ids_if_there_are_no_more_numbers)
{
	struct topic *topic;
	struct kmeta_image *image = new_image_of_topic(&topic);
	uint8_t id[DIRECTORY_ID] = { 1 };
	uint16_t number;

	for (uint32_t i = 0; i < DIRECTORY_IDS - 100; i++) {
		memcpy(id + 1, &i, sizeof(i));
		cr_assert(directory_ids_number(image->directory_ids, id, &number) && number == i);
	}
	change_often(image, topic, 21);
	cr_assert_eq(image->directory_ids->count, DIRECTORY_IDS);
	memset(id, 0xff, sizeof(id));
	cr_assert(!directory_ids_number(image->directory_ids, id, &number));
	expect_same_elsewhere(topic);
	kmeta_image_free(image);
}
