/* SPDX-License-Identifier: Apache-2.0 */
/* test_deprecated.c: the calls of earlier programs do what their successors do. */
#include <kmeta.h>

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

static const char *node(char path[static 4096])
{
	snprintf(path, 4096, "%s/real/kraft-4.3-full/node-1", getenv("TESTDATA"));
	return path;
}

static bool fail_on_change(void *context, const struct kmeta_change *change)
{
	(void)context, (void)change;
	cr_expect_fail("the thawed state differs");
	return false;
}

Test(deprecated, frozen_states, .timeout = 20)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	struct kmeta_image *image = NULL, *thawed;
	struct kmeta_frozen *frozen;
	struct kmeta_image_place place;
	struct kmeta_finding why;
	char path[4096];

	cr_assert_eq(kmeta_image_load(&image, node(path), end, NULL, &why), KMETA_OK);
	frozen = kmeta_image_freeze(image);
	cr_assert(frozen && kmeta_frozen_memory(frozen) < kmeta_image_memory(image));
	thawed = kmeta_image_thaw(frozen);
	place = kmeta_image_place(thawed);
	cr_assert(place.end_offset == 1174 && place.epoch == 3 && place.level == 29);
	cr_assert_eq(kmeta_diff(image, thawed, fail_on_change, NULL, &why), KMETA_OK);
	kmeta_image_free(thawed);
	kmeta_frozen_free(frozen);
	kmeta_image_free(image);
}

Test(deprecated, lines_of_kafka, .timeout = 20)
{
	struct kmeta_buffer earlier = { 0 }, now = { 0 };
	struct kmeta_image *image = kmeta_image_new();
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_dialect dialect;
	struct kmeta_batch batch;
	struct kmeta_record record;
	struct kmeta_finding why;
	const struct kmeta_line line = { .batch = &batch, .record = &record, .fields = &fields };
	char path[4096];

	cr_assert(kmeta_dialect_init(&dialect, NULL));
	cr_assert_eq(kmeta_source_open(&source, node(path), NULL, &why), KMETA_OK);
	cr_assert_eq(kmeta_source_next(source, &batch, &why), KMETA_OK);
	cr_assert_eq(kmeta_batch_next(&batch, &cursor, &record, &why), KMETA_OK);
	cr_assert_eq(kmeta_decode(&dialect, &record, &fields, &why), KMETA_OK);
	kmeta_image_expect(image, &line.record, 1);
	kmeta_kafka_file(&earlier, batch.file);
	kmeta_kafka_batch(&earlier, &batch);
	kmeta_kafka_record(&earlier, &line, 0);
	kmeta_kafka_tail(&earlier, batch.file, 7);
	kmeta_dumplog_file(&now, batch.file);
	kmeta_dumplog_batch(&now, &batch);
	kmeta_dumplog_record(&now, &line, 0);
	kmeta_dumplog_tail(&now, batch.file, 7);
	cr_assert(now.size &&
	          !kmeta_bytes_compare(kmeta_buffer_bytes(&earlier), kmeta_buffer_bytes(&now)));
	kmeta_buffer_release(&earlier);
	kmeta_buffer_release(&now);
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
	kmeta_image_free(image);
}
