/* SPDX-License-Identifier: Apache-2.0 */
/* test_live.c: a state that a program feeds with batches, and entities by their paths. */
#include <criterion/criterion.h>
#include <glob.h>
#include <kmeta.h>
#include <limits.h>
#include <stdio.h>

#include "cluster/problems/since_load.h"
#include "cluster/state/digest.h"
#include "core/base/buffer.h"
#include "core/log/logdir.h"

static const struct kmeta_point at_end = { .kind = KMETA_POINT_END };
static struct kmeta_finding why;
static uint64_t lot;

static size_t draw(size_t below)
{
	lot = lot * 6364136223846793005U + 1442695040888963407U;
	return (size_t)(lot >> 33) % below;
}

/* The metadata directories of real and generated logs, and of reported cases. */
static glob_t find_logs(void)
{
	static const char *const patterns[] = { "real/*/*/*metadata-0", "real/*/*/*/*metadata-0",
		                                "generated/*/", "cases/*/*/__cluster_metadata-0",
		                                "typed/*/" };
	const char *seed = getenv("KMETA_TEST_SEED");
	char pattern[PATH_MAX];
	glob_t logs = { 0 };

	lot = seed ? strtoull(seed, NULL, 10) : 1;
	for (size_t n = 0; n < sizeof(patterns) / sizeof(*patterns); n++) {
		snprintf(pattern, sizeof(pattern), "%s/%s", getenv("TESTDATA"), patterns[n]);
		glob(pattern, n ? GLOB_APPEND : 0, NULL, &logs);
	}
	return logs;
}

static bool count_finding(void *count, const struct kmeta_finding *finding)
{
	*(int *)count += finding->code == KMETA_UNUSABLE_CHECKPOINT ? 1 << 20 : 1;
	return true;
}

/* Passes a file in random pieces, each in memory of its own, so that a kept pointer is noticed. */
static enum kmeta_status feed(struct kmeta_image *image, const char *path, int *findings)
{
	struct kmeta_reader *reader = kmeta_reader_new(path);
	FILE *file = fopen(path, "rb");
	struct kmeta_buffer rest = { 0 };
	enum kmeta_status status = KMETA_END;

	cr_assert(reader && file);
	while (status == KMETA_END && !feof(file)) {
		const size_t more = 1 + draw((size_t)1 << draw(17));
		uint8_t *piece = malloc(rest.size + more);
		struct kmeta_bytes input = { piece, rest.size };
		struct kmeta_batch batch;

		cr_assert(piece);
		if (rest.size)
			memcpy(piece, rest.at, rest.size);
		input.size += fread(piece + rest.size, 1, more, file);
		while ((status = kmeta_reader_next(reader, &input, feof(file), &batch, &why)) ==
		               KMETA_OK &&
		       (status = kmeta_image_add_batch(image, &batch, count_finding, findings,
		                                       &why)) == KMETA_OK)
			continue;
		buffer_set(&rest, input);
		free(piece);
	}
	fclose(file);
	kmeta_buffer_release(&rest);
	kmeta_reader_free(reader);
	return status;
}

static void expect_same(const struct kmeta_image *fed, const struct kmeta_image *loaded,
                        const char *log)
{
	const struct kmeta_moment a = kmeta_image_moment(fed), b = kmeta_image_moment(loaded);
	uint8_t hashes[2][32];

	cr_assert(digest_state(fed, hashes[0], &why) == KMETA_OK &&
	          digest_state(loaded, hashes[1], &why) == KMETA_OK);
	cr_expect_arr_eq(hashes[0], hashes[1], 32, "%s", log);
	cr_expect(a.end_offset == b.end_offset && a.epoch == b.epoch &&
	                  a.timestamp == b.timestamp && a.level == b.level,
	          "%s", log);
	cr_expect_eq(kmeta_image_open_transaction(fed), kmeta_image_open_transaction(loaded), "%s",
	             log);
}

/* False: the log is not sound. */
static bool compare_with_loader(const char *log)
{
	int of_loader = 0, of_feed = 0;
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .report = count_finding,
		                                    .context = &of_loader };
	struct kmeta_image *loaded = NULL, *fed = NULL;
	struct logdir dir = { 0 };
	enum kmeta_status status = KMETA_FAILED;

	if (logdir_open(&dir, log, false, &why) == KMETA_OK &&
	    state_load(&loaded, log, at_end, &options, &why) == KMETA_OK && of_loader < 1 << 20) {
		const struct logdir_file *snapshot =
			dir.checkpoints.count ? &dir.checkpoints.at[dir.checkpoints.count - 1]
					      : NULL;

		fed = snapshot ? kmeta_image_new_at(snapshot->offset, snapshot->epoch)
		               : kmeta_image_new();
		status = snapshot ? feed(fed, snapshot->path, &of_feed) : KMETA_END;
		for (size_t n = 0; status == KMETA_END && n < dir.segments.count; n++)
			status = feed(fed, dir.segments.at[n].path, &of_feed);
		cr_expect_neq(status, KMETA_FAILED, "%s: %s", log, why.message);
	}
	if (status == KMETA_END) {
		expect_same(fed, loaded, log);
		cr_expect_eq(of_feed, of_loader, "%s", log);
	}
	kmeta_image_free(fed);
	kmeta_image_free(loaded);
	logdir_release(&dir);
	return status == KMETA_END;
}

Test(live, batches_in_random_pieces_give_the_state_of_the_loader)
{
	glob_t logs = find_logs();
	size_t sound = 0;

	for (size_t n = 0; n < logs.gl_pathc; n++)
		sound += compare_with_loader(logs.gl_pathv[n]);
	cr_expect_gt(sound, 150);
	globfree(&logs);
}

static const char *in_node(const char *name)
{
	static char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/real/kraft-4.3-full/node-1/__cluster_metadata-0/%s",
	         getenv("TESTDATA"), name);
	return path;
}

Test(live, a_gap_leaves_a_loaded_state_as_it_was)
{
	const struct kmeta_point early = { .kind = KMETA_POINT_OFFSET, .value = 100 };
	struct kmeta_image *image = NULL, *whole = NULL;
	struct logdir dir;
	int findings = 0;

	cr_assert(logdir_open(&dir, in_node(""), false, &why) == KMETA_OK &&
	          state_load(&image, in_node(""), early, NULL, &why) == KMETA_OK &&
	          state_load(&whole, in_node(""), at_end, NULL, &why) == KMETA_OK);
	cr_expect(feed(image, dir.segments.at[2].path, &findings) == KMETA_FAILED &&
	          why.code == KMETA_MISSING_RECORDS);
	cr_expect_eq(kmeta_image_moment(image).end_offset, early.value);
	for (size_t n = 0; n < dir.segments.count; n++)
		cr_assert_eq(feed(image, dir.segments.at[n].path, &findings), KMETA_END);
	expect_same(image, whole, "node-1");
	kmeta_image_free(image);
	kmeta_image_free(whole);
	logdir_release(&dir);
}

Test(live, a_snapshot_is_neither_left_out_nor_taken_for_the_log)
{
	struct kmeta_image *empty = kmeta_image_new(), *awaiting = kmeta_image_new_at(424, 2);
	struct logdir dir;
	int findings = 0;

	cr_assert_eq(logdir_open(&dir, in_node(""), false, &why), KMETA_OK);
	cr_expect(feed(empty, dir.checkpoints.at[0].path, &findings) == KMETA_FAILED &&
	          why.code == KMETA_BAD_ARGUMENT);
	cr_expect(feed(awaiting, dir.segments.at[0].path, &findings) == KMETA_FAILED &&
	          why.code == KMETA_UNUSABLE_CHECKPOINT);
	cr_expect_null(kmeta_image_new_at(-1, 0));
	kmeta_image_free(empty);
	kmeta_image_free(awaiting);
	logdir_release(&dir);
}

/* ---- paths ---- */

static bool owns_its_name(const struct kmeta_image *image, const struct kmeta_entity *entity)
{
	uint8_t id[16];

	return kmeta_image_topic_id(image, entity->topic_name, id) &&
	       !memcmp(id, kmeta_fields_find(entity->fields, "topicId")->value.bytes.data,
	               sizeof(id));
}

/* Returns the kinds of entities that the log has, as bits. */
static unsigned find_every_entity(const char *log)
{
	struct kmeta_buffer path = { 0 }, walked = { 0 }, found = { 0 };
	struct kmeta_image *image = NULL;
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity, same;
	unsigned kinds = 0;

	if (state_load(&image, log, at_end, NULL, &why) == KMETA_OK)
		cr_assert_eq(kmeta_walk_open(&walk, image, KMETA_WALK_NEWEST, &why), KMETA_OK);
	while (walk && kmeta_walk_next(walk, &entity, &why) == KMETA_OK) {
		/* In a random log, a later topic may have taken the name. */
		if (entity.topic_name.data && !owns_its_name(image, &entity))
			continue;
		path.size = walked.size = found.size = 0;
		kmeta_entity_path(&path, &entity, KMETA_SHOW_SECRETS);
		cr_assert_eq(kmeta_image_find(image, buffer_string(&path), &same, &why), KMETA_OK,
		             "%s: %s", log, path.at);
		kmeta_entity_json(&walked, &entity, KMETA_SHOW_SECRETS);
		kmeta_entity_json(&found, &same, KMETA_SHOW_SECRETS);
		cr_assert_str_eq(buffer_string(&found), buffer_string(&walked), "%s: %s", log,
		                 path.at);
		kinds |= 1U << entity.kind;
	}
	kmeta_walk_close(walk);
	kmeta_image_free(image);
	kmeta_buffer_release(&path);
	kmeta_buffer_release(&walked);
	kmeta_buffer_release(&found);
	return kinds;
}

Test(live, every_entity_is_found_by_its_printed_path)
{
	glob_t logs = find_logs();
	unsigned kinds = 0;

	for (size_t n = 0; n < logs.gl_pathc; n++)
		kinds |= find_every_entity(logs.gl_pathv[n]);
	cr_expect_eq(kinds, (1U << KMETA_ENTITY_KINDS) - 1);
	globfree(&logs);
}

Test(live, other_paths_find_nothing)
{
	static const char *const paths[] = {
		"",
		"topics",
		"topics/",
		"topics/orders2/",
		"topics/orders2/99",
		"topics/orders2/0/leader",
		"topics/orders2/4294967296",
		"topics/orders*",
		"topicsorders2",
		"brokers/11x",
		"brokers/11/",
		"producer-ids/1",
		"configs/topic/orders2",
		"configs/nothing/orders2/retention.ms",
		"quotas/user:\"/producer_byte_rate",
		"acls/short",
		"quotas/a:1,b:1,c:1,d:1,e:1,f:1,g:1,h:1,i:1,j:1,k:1,l:1,m:1,n:1,o:1,p:1,q:1/key"
	};
	struct kmeta_image *image = NULL;
	struct kmeta_entity entity;

	cr_assert_eq(state_load(&image, in_node(""), at_end, NULL, &why), KMETA_OK);
	cr_expect(kmeta_image_find(image, "topics/orders2/0", &entity, &why) == KMETA_OK &&
	          entity.kind == KMETA_PARTITION);
	for (size_t n = 0; n < sizeof(paths) / sizeof(*paths); n++)
		cr_expect_eq(kmeta_image_find(image, paths[n], &entity, &why), KMETA_END, "%s",
		             paths[n]);
	kmeta_image_free(image);
}
