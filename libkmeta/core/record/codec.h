/* SPDX-License-Identifier: Apache-2.0 */
/* codec.h: decompresses gzip, snappy, lz4 and zstd, each up to a limit. */
#ifndef KMETA_RECORD_CODEC_H
#define KMETA_RECORD_CODEC_H

#include "kmeta/record.h"

/*
 * Appends the decompressed records of a batch to "out". Reads the formats of Kafka's Compression
 * classes. More than "limit" bytes: TOO_LARGE. The finding has no file and no position.
 */
KMETA_CHECKED enum kmeta_status codec_unpack(unsigned codec, struct kmeta_bytes packed,
                                             struct kmeta_buffer *out, size_t limit,
                                             struct kmeta_finding *why);

/* Decompressors that are kept from one batch to the next. Begin with { 0 }. */
struct codec_cache {
	struct codec_stream *streams[KMETA_ZSTD + 1];
};

/* Does the same as codec_unpack(), without an allocation for each batch. */
KMETA_CHECKED enum kmeta_status codec_unpack_with(struct codec_cache *cache, unsigned codec,
                                                  struct kmeta_bytes packed,
                                                  struct kmeta_buffer *out, size_t limit,
                                                  struct kmeta_finding *why);
void codec_cache_release(struct codec_cache *cache);

/*
 * Returns the codec of a file that was compressed as a whole, by its first bytes. KMETA_NONE: not
 * compressed.
 */
unsigned codec_of_file(const uint8_t *start, size_t size);

/* A decompressor that takes its input piece by piece. */
struct codec_stream;

/* Input and output of codec_stream_step(), which moves the pointers and reduces the sizes. */
struct codec_step {
	const uint8_t *in;
	size_t in_left;
	uint8_t *out;
	size_t out_left;
};

KMETA_CHECKED enum kmeta_status codec_stream_open(struct codec_stream **stream, unsigned codec,
                                                  struct kmeta_finding *why);

/* The same for a whole file, which may have zeros after a frame, and the window of zstd --long. */
KMETA_CHECKED enum kmeta_status codec_file_open(struct codec_stream **stream, unsigned codec,
                                                struct kmeta_finding *why);
void codec_stream_close(struct codec_stream *stream);

/* Decompresses until the input ends or the output is full. DAMAGED: the input is corrupt. */
KMETA_CHECKED enum kmeta_status codec_stream_step(struct codec_stream *stream,
                                                  struct codec_step *step,
                                                  struct kmeta_finding *why);

/* True where the input may end: between frames, and after at least one. */
bool codec_stream_complete(const struct codec_stream *stream);

#endif
