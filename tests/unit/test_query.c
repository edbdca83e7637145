/* SPDX-License-Identifier: Apache-2.0 */
/* test_query.c: which partitions match a query, by their state and by settings. */
#include <ftw.h>
#include <stdio.h>

#include <kmeta.h>

#include "apply.h"
#include "rows.h"

TestSuite(query, .timeout = 10);

static void put_ids(struct made *m, int32_t count)
{
	put_uvarint(m, (uint64_t)count + 1);
	for (int32_t i = 1; i <= count; i++)
		put_number(m, i, 4);
}

/* Adds topic "a" with a partition of three replicas, of which "isr" are in sync. */
static void apply_partition(struct kmeta_image *image, int32_t in_sync)
{
	struct made value = { 0 };
	uint8_t id[16];

	put_topic(&value, "a", 7);
	apply_value(image, &value);
	set_id(id, 7);
	put_head(&value, 3, 0);
	put_number(&value, 0, 4);
	put(&value, id, sizeof(id));
	put_ids(&value, 3);
	put_ids(&value, in_sync);
	put_ids(&value, 0);
	put_ids(&value, 0);
	put_number(&value, in_sync ? 1 : -1, 4);
	put_number(&value, 0, 4);
	put_number(&value, 0, 4);
	put_byte(&value, 0);
	apply_value(image, &value);
}

/* Sets min.insync.replicas of a topic (type 2) or broker (type 4). NULL: does nothing. */
static void apply_setting(struct kmeta_image *image, int type, const char *name,
                          const char *setting)
{
	struct made value = { 0 };

	if (!setting)
		return;
	put_head(&value, 4, 0);
	put_byte(&value, type);
	put_compact(&value, (struct kmeta_bytes){ (const uint8_t *)name, strlen(name) });
	put_compact(&value, BYTES("min.insync.replicas"));
	put_compact(&value, (struct kmeta_bytes){ (const uint8_t *)setting, strlen(setting) });
	put_byte(&value, 0);
	apply_value(image, &value);
}

static size_t count_found(const struct kmeta_image *image, const struct kmeta_query *query)
{
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	struct kmeta_finding why;
	size_t count = 0;

	cr_assert_eq(kmeta_walk_open(&walk, image, KMETA_WALK_NEWEST, &why), KMETA_OK);
	while (kmeta_walk_next(walk, &entity, &why) == KMETA_OK)
		count += kmeta_query_matches(query, image, &entity);
	kmeta_walk_close(walk);
	return count;
}

/* Settings of the topic, of all brokers, and of broker 1, which leads. */
static const struct {
	const char *topic, *brokers, *broker;
	int32_t in_sync;
	bool under;
} settings[] = {
	{ NULL, NULL, NULL, 1, false }, { NULL, NULL, NULL, 0, true },
	{ "2", NULL, NULL, 1, true },   { "2", NULL, NULL, 2, false },
	{ NULL, "2", NULL, 1, true },   { NULL, "2", NULL, 2, false },
	{ "1", "3", NULL, 1, false },   { "3", "1", NULL, 2, true },
	{ NULL, NULL, "3", 1, true },   { "", "3", NULL, 2, true },
	{ "2", NULL, NULL, 3, false },  { "123456789012345678901234", NULL, NULL, 1, false },
	{ "1", NULL, "3", 1, false },   { NULL, "1", "2", 1, true },
};

ROWS(query, under_min_isr, settings)
ParameterizedTest(const size_t *row, query, under_min_isr)
{
	const struct kmeta_query query = { .under_min_isr = true };
	struct kmeta_image *image = kmeta_image_new();

	apply_partition(image, settings[*row].in_sync);
	apply_setting(image, 2, "a", settings[*row].topic);
	apply_setting(image, 2, "b", "3");
	apply_setting(image, 4, "", settings[*row].brokers);
	apply_setting(image, 4, "1", settings[*row].broker);
	cr_expect_eq(count_found(image, &query), settings[*row].under);
	kmeta_image_free(image);
}

/* A partition must match all conditions, and other entities match none. */
Test(query, conditions)
{
	struct kmeta_image *image = kmeta_image_new();

	apply_partition(image, 0);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ .leaderless = true }), 1);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ .under_replicated = true }), 1);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ .reassigning = true }), 0);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ .on_broker = true, .broker = 3 }),
	             1);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ .on_broker = true, .broker = 4 }),
	             0);
	cr_expect_eq(count_found(image,
	                         &(struct kmeta_query){ .on_directory = true, .directory = { 1 } }),
	             0);
	cr_expect_eq(count_found(image,
	                         &(struct kmeta_query){ .leaderless = true, .reassigning = true }),
	             0);
	cr_expect_eq(count_found(image, &(struct kmeta_query){ 0 }), 1);
	kmeta_image_free(image);
}

/* ---- counting without a walk ---- */

static size_t states, partly_known, found[3];

static int compare_counts(const char *path, const struct stat *st, int type, struct FTW *at)
{
	static const struct kmeta_query leaderless = { .leaderless = true },
					under_replicated = { .under_replicated = true },
					reassigning = { .reassigning = true };
	const struct kmeta_load_options options = { .size = sizeof(options), .partial = true };
	struct kmeta_image *image = NULL;
	struct kmeta_partition_counts counts;
	struct kmeta_finding why;
	int64_t offline;

	(void)st, (void)at;
	/* A single segment begins late. */
	if (type != FTW_F || !strstr(path, ".log") ||
	    kmeta_image_load(&image, path, (struct kmeta_point){ 0 }, &options, &why) != KMETA_OK)
		return 0;
	counts = kmeta_image_partitions(image);
	cr_assert_eq(kmeta_image_offline(image, &offline, &why), KMETA_OK);
	cr_expect_eq(counts.leaderless + (size_t)offline, count_found(image, &leaderless), "%s",
	             path);
	cr_expect_eq(counts.under_replicated, count_found(image, &under_replicated), "%s", path);
	cr_expect_eq(counts.reassigning, count_found(image, &reassigning), "%s", path);
	found[0] += counts.leaderless;
	found[1] += counts.under_replicated;
	found[2] += counts.reassigning;
	states++;
	partly_known += kmeta_image_partial_from(image) > 0;
	kmeta_image_free(image);
	return 0;
}

Test(query, counts, .timeout = 60)
{
	nftw(getenv("TESTDATA"), compare_counts, 20, FTW_PHYS);
	cr_expect(states > 100 && partly_known > 10 && found[0] && found[1] && found[2],
	          "%zu states, %zu partly known, found %zu, %zu, %zu", states, partly_known,
	          found[0], found[1], found[2]);
}
