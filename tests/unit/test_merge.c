/* SPDX-License-Identifier: Apache-2.0 */
/* test_merge.c: what a program gets from a merge, also if files change or memory runs out. */
#include "failing.h"
#include "files.h"

TestSuite(merge, .timeout = 60, .init = scratch_begin, .fini = scratch_end);

static char names[3][600];
static const char *const paths[] = { names[0], names[1], names[2] };

static void name_case(const char *name)
{
	for (int i = 0; i < 3; i++)
		snprintf(names[i], sizeof(names[i]), "%s/cases/%s/%c", getenv("TESTDATA"), name,
		         'a' + i);
}

Test(merge, outcome_stream_and_state_agree)
{
	struct kmeta_merge_step step;
	struct kmeta_merge *merge;
	struct kmeta_image *image;
	struct kmeta_finding why;
	int64_t next;

	name_case("salvage-lost-beginning");
	cr_assert_eq(kmeta_merge_open(&merge, paths, 3, NULL, &why), KMETA_OK);
	cr_assert_eq(kmeta_merge_next(merge, &step, &why), KMETA_DAMAGED);
	cr_assert_eq(step.gap.first, 0);
	next = step.gap.last + 1;
	cr_assert_eq(kmeta_merge_outcome(merge)->first, next);
	for (; kmeta_merge_next(merge, &step, &why) == KMETA_OK; next += step.batch.count)
		cr_assert_eq(step.batch.base_offset, next);
	cr_assert_eq(next, 1174);
	cr_assert_eq(kmeta_merge_next(merge, &step, &why), KMETA_END);
	cr_assert_eq(kmeta_merge_load(&image, merge, (struct kmeta_point){ 0 }, NULL, &why),
	             KMETA_OK);
	cr_assert_eq(kmeta_image_moment(image).end_offset, next);
	kmeta_image_free(image);
	kmeta_merge_close(merge);
}

Test(merge, highest_epoch_is_that_of_quorum_state_and_a_changed_file_fails)
{
	static const char state[] = "{\"leaderEpoch\":77}";
	const char *const path = ".", *const segment = "00000000000000000000.log";
	struct kmeta_merge_step step;
	struct kmeta_merge *merge;
	struct kmeta_finding why;

	append_run(segment, 0, 4);
	write_file("quorum-state", (struct kmeta_bytes){ (const uint8_t *)state, strlen(state) });
	cr_assert_eq(kmeta_merge_open(&merge, &path, 1, NULL, &why), KMETA_OK);
	cr_assert_eq(kmeta_merge_outcome(merge)->highest_epoch, 77);
	cr_assert_eq(truncate(segment, 30), 0);
	cr_assert_eq(kmeta_merge_next(merge, &step, &why), KMETA_FAILED);
	cr_assert_eq(why.code, KMETA_CANNOT_READ);
	kmeta_merge_close(merge);
}

Test(merge, a_story_of_parts_has_the_same_events)
{
	const struct kmeta_story_part parts[] = { { paths[1], 0, 729 }, { paths[2], 730, 1173 } };
	const struct kmeta_story_options options = { .size = sizeof(options),
		                                     .has_from = true,
		                                     .from = { .kind = KMETA_POINT_OFFSET,
		                                               .value = 600 },
		                                     .parts = parts,
		                                     .parts_count = 2 };
	struct kmeta_story_event x = { 0 }, y = { 0 };
	struct kmeta_story *merged, *joined;
	struct kmeta_merge *merge;
	struct kmeta_finding why;

	name_case("report-nothing-went-wrong");
	cr_assert_eq(kmeta_merge_open(&merge, paths, 3, NULL, &why), KMETA_OK);
	cr_assert_eq(kmeta_merge_story(&merged, merge, &options, &why), KMETA_OK);
	cr_assert_eq(kmeta_story_open(&joined, paths[1], &options, &why), KMETA_OK);
	while (kmeta_story_next(merged, &x, &why) == KMETA_OK) {
		cr_assert_eq(kmeta_story_next(joined, &y, &why), KMETA_OK);
		cr_assert(x.cause == y.cause && x.last_offset == y.last_offset);
	}
	cr_assert_eq(y.last_offset, 1173);
	kmeta_story_close(joined);
	kmeta_story_close(merged);
	kmeta_merge_close(merge);
}

Test(merge, lack_of_memory_is_never_a_loss)
{
	name_case("salvage-wrong-epoch-status-0");
	memory_failed = fails_once = true;
	for (long nth = 0; memory_failed; nth++) {
		struct kmeta_merge *merge = NULL;
		struct kmeta_finding why;
		enum kmeta_status status;

		memory_failed = false;
		allocations_left = nth;
		status = kmeta_merge_open(&merge, paths, 3, NULL, &why);
		allocations_left = -1;
		if (status == KMETA_OK) {
			const struct kmeta_merged *merged = kmeta_merge_outcome(merge);

			cr_assert(merged->last == 1173 && merged->checkpoints_count == 2 &&
			                  !merged->gaps_count,
			          "allocation %ld", nth);
		} else {
			cr_assert_eq(why.code, KMETA_OUT_OF_MEMORY, "allocation %ld: %s", nth,
			             why.message);
		}
		kmeta_merge_close(merge);
	}
}
