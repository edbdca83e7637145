/* SPDX-License-Identifier: Apache-2.0 */
/* test_check_partition.c: finds partition records that Kafka's controller would not write. */
#include <criterion/criterion.h>

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "core/base/buffer.h"
#include "diagnose/check/check_partition.h"

enum { MOST = 4, BROKERS = 4 };

/* Node ids, terminated by END. The last byte of a directory id is its number. */
#define END INT32_MIN
struct plan {
	int32_t leader, leader_epoch, partition_epoch;
	int32_t arrays[PARTITION_ARRAYS][MOST];
	bool is_new;
	const char *said;
};

#define NONE           { END }
#define SOUND_REPLICAS .arrays[PARTITION_REPLICAS] = { 1, 2, 3, END }
#define SOUND_ISR      .arrays[PARTITION_ISR] = { 1, 2, END }
#define NO_OTHERS                                                                \
	.arrays[PARTITION_REMOVING] = NONE, .arrays[PARTITION_ADDING] = NONE,    \
	.arrays[PARTITION_ELR] = NONE, .arrays[PARTITION_LAST_KNOWN_ELR] = NONE, \
	.arrays[PARTITION_DIRECTORIES] = NONE
#define SOUND .leader = 1, SOUND_REPLICAS, SOUND_ISR, NO_OTHERS

/* clang-format off */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Woverride-init"
static const struct plan plans[] = {
	{ SOUND, .said = "" },
	{ SOUND, .leader = -1, .said = "" },
	{ SOUND, .leader = 3, .said = "leader 3 is not in the ISR" },
	{ SOUND, .leader = -2, .said = "invalid leader -2: expected a node ID or -1" },
	{ SOUND, .leader_epoch = -1, .said = "negative epoch: leaderEpoch -1, partitionEpoch 0" },
	{ SOUND, .partition_epoch = 7, .said = "" },
	{ SOUND, .partition_epoch = 7, .is_new = true,
	  .said = "a new partition has leaderEpoch 0 and partitionEpoch 7, expected 0" },
	{ SOUND, .arrays[PARTITION_REPLICAS] = { 1, 2, 1, END }, .said = "replicas contains broker 1 twice" },
	{ SOUND, .arrays[PARTITION_REPLICAS] = { 1, 2, 9, END },
	  .said = "replica 9 is on a broker that was never registered" },
	{ SOUND, .arrays[PARTITION_REPLICAS] = { 1, 2, -3, END },
	  .said = "replica -3 is on a broker that was never registered" },
	{ SOUND, .arrays[PARTITION_ISR] = { 1, 4, END }, .said = "isr contains broker 4, which is not a replica" },
	{ SOUND, .arrays[PARTITION_ELR] = { 3, END }, .said = "" },
	{ SOUND, .arrays[PARTITION_ELR] = { 2, END },
	  .said = "node 2 is in both isr and eligibleLeaderReplicas" },
	{ SOUND, .arrays[PARTITION_LAST_KNOWN_ELR] = { 4, END }, .said = "" },
	{ SOUND, .arrays[PARTITION_ADDING] = { 3, END }, .arrays[PARTITION_REMOVING] = { 3, END },
	  .said = "" },
	{ SOUND, .arrays[PARTITION_DIRECTORIES] = { 101, 102, 103, END }, .said = "" },
	{ SOUND, .arrays[PARTITION_DIRECTORIES] = { 1, 0, 2, END }, .said = "" },
	{ SOUND, .arrays[PARTITION_DIRECTORIES] = { 101, 103, 103, END },
	  .said = "replica 2 is in a directory that broker 2 never registered" },
	{ SOUND, .arrays[PARTITION_DIRECTORIES] = { 101, 102, 42, END },
	  .said = "replica 3 has a reserved directory ID" },
	/* The wrong value was there before, so the record is not to blame. */
	{ SOUND, .arrays[PARTITION_DIRECTORIES] = { 101, 102, 111, END }, .said = "" },
};
#pragma GCC diagnostic pop
/* clang-format on */

static void put_array(struct kmeta_buffer *out, enum partition_array array, const int32_t *numbers)
{
	for (size_t i = 0; numbers[i] != END; i++) {
		const uint8_t id[IMAGE_ID] = { [IMAGE_ID - 1] = (uint8_t)numbers[i] };
		const uint32_t n = (uint32_t)numbers[i];
		const uint8_t number[] = { (uint8_t)(n >> 24), (uint8_t)(n >> 16),
			                   (uint8_t)(n >> 8), (uint8_t)n };

		if (array == PARTITION_DIRECTORIES)
			buffer_add(out, id, sizeof(id));
		else
			buffer_add(out, number, sizeof(number));
	}
}

__attribute__((format(printf, 2, 3))) static void say(void *context, const char *format, ...)
{
	char *said = context;
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(said + strlen(said), 200 - strlen(said), format, arguments);
	va_end(arguments);
}

static void put_partition(struct kmeta_image *image, struct topic *topic, const struct plan *plan)
{
	struct kmeta_buffer arrays[PARTITION_ARRAYS] = { { 0 } };
	struct partition_state state = { .leader = plan->leader,
		                         .leader_epoch = plan->leader_epoch,
		                         .partition_epoch = plan->partition_epoch,
		                         .given = PARTITION_ALL_ARRAYS };

	for (enum partition_array i = 0; i < PARTITION_ARRAYS; i++) {
		put_array(&arrays[i], i, plan->arrays[i]);
		state.arrays[i] = kmeta_buffer_bytes(&arrays[i]);
	}
	cr_assert(image_put_partition(image, topic, 0, &state));
	for (enum partition_array i = 0; i < PARTITION_ARRAYS; i++)
		kmeta_buffer_release(&arrays[i]);
}

/* Broker 1 has directory 101, and so on. */
static void register_brokers(struct known_nodes *known)
{
	for (int32_t id = 1; id <= BROKERS; id++) {
		const uint8_t directory[IMAGE_ID] = { [IMAGE_ID - 1] = (uint8_t)(100 + id) };

		cr_assert(known_nodes_add(known, id, NULL));
		cr_assert(known_nodes_add(known, id, directory));
	}
}

Test(check_partition, each_part)
{
	static const uint8_t id[IMAGE_ID] = { 7 };
	/* clang-format off */
	static const struct plan earlier = { SOUND_REPLICAS, SOUND_ISR, .leader = 1,
		.arrays[PARTITION_REMOVING] = NONE, .arrays[PARTITION_ADDING] = NONE,
		.arrays[PARTITION_ELR] = NONE, .arrays[PARTITION_LAST_KNOWN_ELR] = NONE,
		.arrays[PARTITION_DIRECTORIES] = { 101, 102, 111, END } };
	/* clang-format on */
	struct known_nodes known = { 0 };

	register_brokers(&known);
	for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
		struct kmeta_image *image = kmeta_image_new();
		char said[200] = "";
		struct partition_check check = { .known = &known, .odd = say, .context = said };
		struct topic *topic;

		cr_assert(image_add_topic(image, id,
		                          (struct kmeta_bytes){ (const uint8_t *)"t", 1 }));
		topic = image_topic(image, id);
		put_partition(image, topic, &earlier);
		cr_assert(partition_check_before(&check, image_partition(image, topic, 0),
		                                 PARTITION_ALL_ARRAYS));
		put_partition(image, topic, &plans[i]);
		partition_check_after(&check, image_partition(image, topic, 0), plans[i].is_new);
		cr_expect_str_eq(said, plans[i].said, "plan %zu: %s", i, said);
		partition_check_release(&check);
		kmeta_image_free(image);
	}
	known_nodes_release(&known);
}

/* Only the record that sets a wrong value is reported, not every later one. */
Test(check_partition, only_changed_parts)
{
	static const uint8_t id[IMAGE_ID] = { 7 };
	/* clang-format off */
	static const struct plan odd = { SOUND_REPLICAS, NO_OTHERS, .leader = 4,
		.arrays[PARTITION_ISR] = { 4, END } };
	/* clang-format on */
	static const struct {
		unsigned changed;
		const char *said;
	} records[] = {
		{ 1u << PARTITION_ISR, "isr contains broker 4, which is not a replica" },
		{ 1u << PARTITION_REPLICAS, "isr contains broker 4, which is not a replica" },
		{ 1u << PARTITION_ADDING, "" },
		{ 0, "" },
	};
	struct kmeta_image *image = kmeta_image_new();
	const struct partition *partition;

	cr_assert(image_add_topic(image, id, (struct kmeta_bytes){ (const uint8_t *)"t", 1 }));
	put_partition(image, image_topic(image, id), &odd);
	partition = image_partition(image, image_topic(image, id), 0);
	for (size_t i = 0; i < sizeof(records) / sizeof(records[0]); i++) {
		char said[200] = "";
		struct partition_check check = { .odd = say, .context = said };

		cr_assert(partition_check_before(&check, partition, records[i].changed));
		partition_check_after(&check, partition, false);
		cr_expect_str_eq(said, records[i].said, "record %zu: %s", i, said);
		partition_check_release(&check);
	}
	kmeta_image_free(image);
}

/* Far too many replicas are reported as such, and not compared with each other. */
Test(check_partition, many_replicas)
{
	static const uint8_t id[IMAGE_ID] = { 7 };
	struct kmeta_image *image = kmeta_image_new();
	struct kmeta_buffer replicas = { 0 };
	struct partition_state state = { .leader = -1, .given = PARTITION_ALL_ARRAYS };
	char said[200] = "";
	struct partition_check check = { .changed = PARTITION_ALL_ARRAYS,
		                         .odd = say,
		                         .context = said };

	for (int32_t i = 0; i < 60000; i++)
		put_array(&replicas, PARTITION_REPLICAS, (const int32_t[]){ i, END });
	state.arrays[PARTITION_REPLICAS] = kmeta_buffer_bytes(&replicas);
	cr_assert(image_add_topic(image, id, (struct kmeta_bytes){ (const uint8_t *)"t", 1 }));
	cr_assert(image_put_partition(image, image_topic(image, id), 0, &state));
	partition_check_after(&check, image_partition(image, image_topic(image, id), 0), false);
	cr_expect_str_eq(said, "replicas is unusually long (60000 nodes)");
	kmeta_buffer_release(&replicas);
	kmeta_image_free(image);
}
