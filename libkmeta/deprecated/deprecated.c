/* SPDX-License-Identifier: Apache-2.0 */
/* deprecated.c: passes the calls of earlier programs on. */
#include "kmeta/deprecated.h"

#include "cluster/state/expect.h"
#include "cluster/state/image.h"
#include "cluster/timeline/freeze.h"

struct kmeta_frozen *kmeta_image_freeze(const struct kmeta_image *image)
{
	return image_freeze(image);
}

struct kmeta_image *kmeta_image_thaw(const struct kmeta_frozen *frozen)
{
	return image_thaw(frozen);
}

size_t kmeta_frozen_memory(const struct kmeta_frozen *frozen)
{
	return frozen_memory(frozen);
}

void kmeta_frozen_free(struct kmeta_frozen *frozen)
{
	frozen_free(frozen);
}

struct kmeta_image_place kmeta_image_place(const struct kmeta_image *image)
{
	const struct kmeta_moment moment = kmeta_image_moment(image);

	return (struct kmeta_image_place){ moment.end_offset, moment.timestamp, moment.epoch,
		                           moment.level };
}

void kmeta_image_expect(const struct kmeta_image *image, const struct kmeta_record *const *records,
                        size_t count)
{
	struct expected expected[IMAGE_EXPECT] = { 0 };

	for (size_t i = 0; i < count && i < IMAGE_EXPECT; i++)
		expected[i] = expected_of(image->seed, records[i]);
	image_expect(image, expected, count);
}

void kmeta_kafka_file(struct kmeta_buffer *out, const char *file)
{
	kmeta_dumplog_file(out, file);
}

void kmeta_kafka_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch)
{
	kmeta_dumplog_batch(out, batch);
}

void kmeta_kafka_record(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags)
{
	kmeta_dumplog_record(out, line, flags);
}

void kmeta_kafka_tail(struct kmeta_buffer *out, const char *file, int64_t bytes)
{
	kmeta_dumplog_tail(out, file, bytes);
}
