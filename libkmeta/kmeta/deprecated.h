/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/deprecated.h: calls that earlier programs use. They stay, but new programs need none. */
#ifndef KMETA_DEPRECATED_H
#define KMETA_DEPRECATED_H

#include <kmeta/state.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A compressed state. A timeline keeps such states by itself. */
struct kmeta_frozen;

/* Compress a copy of a state, and make a new image of it. NULL: out of memory. */
KMETA_CHECKED struct kmeta_frozen *kmeta_image_freeze(const struct kmeta_image *image);
KMETA_CHECKED struct kmeta_image *kmeta_image_thaw(const struct kmeta_frozen *frozen);

/* Returns its size in bytes. */
KMETA_API size_t kmeta_frozen_memory(const struct kmeta_frozen *frozen);

/* NULL is fine. */
KMETA_API void kmeta_frozen_free(struct kmeta_frozen *frozen);

/* The same as struct kmeta_moment. */
struct kmeta_image_place {
	int64_t end_offset, timestamp;
	int32_t epoch;
	int64_t level;
};

/* The same as kmeta_image_moment(). */
KMETA_API struct kmeta_image_place kmeta_image_place(const struct kmeta_image *image);

/* Prefetches what up to KMETA_EXPECT records will change. kmeta_image_load() does so by itself. */
enum { KMETA_EXPECT = 16 };
KMETA_API void kmeta_image_expect(const struct kmeta_image *image,
                                  const struct kmeta_record *const *records, size_t count);

/* The same as kmeta_dumplog_file() and its neighbours. */
KMETA_API void kmeta_kafka_file(struct kmeta_buffer *out, const char *file);
KMETA_API void kmeta_kafka_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch);
KMETA_API void kmeta_kafka_record(struct kmeta_buffer *out, const struct kmeta_line *line,
                                  unsigned flags);
KMETA_API void kmeta_kafka_tail(struct kmeta_buffer *out, const char *file, int64_t bytes);

/* The earlier name of a struct in kmeta/check.h. */
#define kmeta_checkpoint_place kmeta_checkpoint_file

#ifdef __cplusplus
}
#endif

#endif
