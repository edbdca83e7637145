/* SPDX-License-Identifier: Apache-2.0 */
/* test_seam.c: finds the end of a checkpoint's state in the log after it. */
#include <stdio.h>
#include <stdlib.h>

#include <criterion/criterion.h>
#include <kmeta.h>

/* The last record in this state has offset 579, epoch 2 and this time. */
static const char checkpoint[] = "/real/kraft-4.3-full/node-1/__cluster_metadata-0/"
				 "00000000000000000580-0000000002.checkpoint";
enum { EPOCH = 2 };
static const int64_t TIME = 1795529736220;

/* Batches of one record after the checkpoint: epoch and time, from "first" on; 0 ends the list. */
/* clang-format off */
static const struct {
	const char *name;
	int64_t first;
	struct { int32_t epoch; int64_t after, skipped; } batches[5];
	const char *sides; /* the sides of the snapshot's last batch and of each of these */
	int64_t end_offset;
} cases[] = {
	{ "nothing", 0, { { 0 } }, "c", -1 },
	{ "it goes on", 580, { { 2, 5, 0 }, { 2, 9, 0 } }, "cll", 580 },
	{ "within the same millisecond", 580, { { 2, 0, 0 }, { 2, 9, 0 } }, "cll", 580 },
	{ "in another epoch, by a clock that is behind", 580, { { 3, -900, 0 } }, "cl", 580 },
	{ "it begins earlier", 577, { { 1, -9, 0 }, { 2, -5, 0 }, { 2, 0, 0 }, { 2, 5, 0 } }, "coool", 580 },
	{ "by a clock that was ahead", 578, { { 1, 99, 0 }, { 2, 0, 0 }, { 2, 5, 0 } }, "cool", 580 },
	{ "it ends earlier", 570, { { 2, -9, 0 }, { 2, -5, 0 } }, "coo", -1 },
	{ "its end is missing", 570, { { 2, -9, 0 }, { 2, 5, 0 } }, "col", -1 },
	{ "it is damaged where it begins", 590, { { 2, 5, 100 } }, "cl", -1 },
	{ "damaged before the end", 579, { { 2, 0, 100 }, { 2, 5, 0 } }, "col", 580 },
};
/* clang-format on */

static void take_checkpoint(struct kmeta_seam *seam)
{
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_finding why;
	char path[4096];

	snprintf(path, sizeof(path), "%s%s", getenv("TESTDATA"), checkpoint);
	cr_assert_eq(kmeta_source_open(&source, path, NULL, &why), KMETA_OK);
	while (kmeta_source_next(source, &batch, &why) == KMETA_OK) {
		cr_expect(!seam->is_whole);
		cr_expect_eq(kmeta_seam_take(seam, &batch), KMETA_SIDE_CHECKPOINT);
	}
	kmeta_source_close(source);
	cr_expect(seam->is_whole);
	cr_expect_eq(seam->epoch, EPOCH);
	cr_expect_eq(seam->time, TIME);
}

Test(seam, ends_at_its_last_record_in_the_log)
{
	static const char names[] = { [KMETA_SIDE_CHECKPOINT] = 'c',
		                      [KMETA_SIDE_CONTAINED] = 'o',
		                      [KMETA_SIDE_LOG] = 'l' };

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct kmeta_seam seam = { 0 };
		char sides[8];
		size_t n = 0;

		take_checkpoint(&seam);
		sides[n++] = names[seam.side];
		for (size_t b = 0; cases[i].batches[b].epoch; b++) {
			const int64_t offset = cases[i].first + (int64_t)b;
			const struct kmeta_batch batch = {
				.base_offset = offset,
				.last_offset = offset,
				.epoch = cases[i].batches[b].epoch,
				.max_timestamp = TIME + cases[i].batches[b].after,
				.skipped = cases[i].batches[b].skipped,
			};

			sides[n++] = names[kmeta_seam_take(&seam, &batch)];
		}
		sides[n] = '\0';
		cr_expect_str_eq(sides, cases[i].sides, "%s: %s", cases[i].name, sides);
		cr_expect_eq(seam.end_offset, cases[i].end_offset, "%s: %lld", cases[i].name,
		             (long long)seam.end_offset);
	}
}
