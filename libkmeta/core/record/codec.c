/* SPDX-License-Identifier: Apache-2.0 */
/* codec.c: decompresses gzip, snappy, lz4 and zstd, as streams and in Kafka's batches. */
#include "core/record/codec.h"

#include <stdlib.h>
#include <string.h>

#include <zlib.h>
#ifdef KMETA_WITH_SNAPPY
#include <snappy-c.h>
#endif
#ifdef KMETA_WITH_LZ4
#include <lz4frame.h>
#endif
#ifdef KMETA_WITH_ZSTD
#include <zstd.h>
#include <zstd_errors.h>
#endif

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/wire.h"

/* ---- decompressors ---- */

struct codec_stream {
	const struct decompressor *type;
	void *state;
	bool complete; /* the last frame has ended */
	bool is_file;
};

static const char no_memory[] = "out of memory";

/* "step" returns NULL, no_memory, or what is wrong with the input. */
struct decompressor {
	const char *name;
	void *(*open)(void);
	void (*close)(void *state);
	const char *(*step)(struct codec_stream *stream, struct codec_step *step);
};

static void *gzip_open(void)
{
	z_stream *z = calloc(1, sizeof(*z));

	/* 16 + 15: gzip framing, largest window. */
	if (z && inflateInit2(z, 16 + 15) != Z_OK) {
		free(z);
		return NULL;
	}
	return z;
}

static void gzip_close(void *state)
{
	inflateEnd(state);
	free(state);
}

static unsigned at_most_unsigned(size_t size)
{
	return size > 1u << 30 ? 1u << 30 : (unsigned)size;
}

static const char *gzip_step(struct codec_stream *stream, struct codec_step *step)
{
	z_stream *z = stream->state;
	const unsigned in = at_most_unsigned(step->in_left), out = at_most_unsigned(step->out_left);
	int result;

	if (stream->complete && inflateReset(z) != Z_OK)
		return "cannot reset the gzip decompressor";
	z->next_in = (Bytef *)(uintptr_t)step->in;
	z->avail_in = in;
	z->next_out = step->out;
	z->avail_out = out;
	result = inflate(z, Z_NO_FLUSH);
	step->in += in - z->avail_in;
	step->in_left -= in - z->avail_in;
	step->out += out - z->avail_out;
	step->out_left -= out - z->avail_out;
	stream->complete = result == Z_STREAM_END;
	if (result == Z_OK || result == Z_STREAM_END || result == Z_BUF_ERROR)
		return NULL;
	if (result == Z_MEM_ERROR)
		return no_memory;
	return z->msg ? z->msg : "corrupt gzip data";
}

#ifdef KMETA_WITH_LZ4
static void *lz4_open(void)
{
	LZ4F_dctx *context = NULL;

	return LZ4F_isError(LZ4F_createDecompressionContext(&context, LZ4F_VERSION)) ? NULL
	                                                                             : context;
}

static void lz4_close(void *state)
{
	LZ4F_freeDecompressionContext(state);
}

static const char *lz4_step(struct codec_stream *stream, struct codec_step *step)
{
	size_t in = step->in_left, out = step->out_left;
	const size_t result = LZ4F_decompress(stream->state, step->out, &out, step->in, &in, NULL);

	if (LZ4F_isError(result))
		return strstr(LZ4F_getErrorName(result), "allocation") ? no_memory
		                                                       : LZ4F_getErrorName(result);
	step->in += in;
	step->in_left -= in;
	step->out += out;
	step->out_left -= out;
	stream->complete = result == 0;
	return NULL;
}
#endif

#ifdef KMETA_WITH_ZSTD
static void *zstd_open(void)
{
	return ZSTD_createDStream();
}

static void zstd_close(void *state)
{
	ZSTD_freeDStream(state);
}

static const char *zstd_step(struct codec_stream *stream, struct codec_step *step)
{
	ZSTD_inBuffer in = { step->in, step->in_left, 0 };
	ZSTD_outBuffer out = { step->out, step->out_left, 0 };
	const size_t result = ZSTD_decompressStream(stream->state, &out, &in);

	if (ZSTD_getErrorCode(result) == ZSTD_error_memory_allocation)
		return no_memory;
	if (ZSTD_isError(result))
		return ZSTD_getErrorName(result);
	step->in += in.pos;
	step->in_left -= in.pos;
	step->out += out.pos;
	step->out_left -= out.pos;
	stream->complete = result == 0;
	return NULL;
}
#endif

static const struct decompressor decompressors[] = {
	[KMETA_GZIP] = { "gzip", gzip_open, gzip_close, gzip_step },
	[KMETA_SNAPPY] = { "snappy", NULL, NULL, NULL },
#ifdef KMETA_WITH_LZ4
	[KMETA_LZ4] = { "lz4", lz4_open, lz4_close, lz4_step },
#else
	[KMETA_LZ4] = { "lz4", NULL, NULL, NULL },
#endif
#ifdef KMETA_WITH_ZSTD
	[KMETA_ZSTD] = { "zstd", zstd_open, zstd_close, zstd_step },
#else
	[KMETA_ZSTD] = { "zstd", NULL, NULL, NULL },
#endif
};

const char *kmeta_codec_name(unsigned codec)
{
	if (codec == KMETA_NONE)
		return "none";
	return codec <= KMETA_ZSTD ? decompressors[codec].name : NULL;
}

bool kmeta_codec_is_built(unsigned codec)
{
#ifdef KMETA_WITH_SNAPPY
	if (codec == KMETA_SNAPPY)
		return true;
#endif
	return codec == KMETA_NONE || (codec <= KMETA_ZSTD && decompressors[codec].open);
}

unsigned codec_of_file(const uint8_t *start, size_t size)
{
	static const struct {
		uint8_t magic[4];
		uint8_t size, codec;
	} magics[] = {
		{ { 0x1f, 0x8b, 0x08 }, 3, KMETA_GZIP },
		{ { 0x28, 0xb5, 0x2f, 0xfd }, 4, KMETA_ZSTD },
		{ { 0x04, 0x22, 0x4d, 0x18 }, 4, KMETA_LZ4 },
	};

	/* pzstd begins with a skippable frame (RFC 8878, 3.1.2). */
	if (size >= 4 && start[0] >> 4 == 5 && !memcmp(start + 1, "\x2a\x4d\x18", 3))
		return KMETA_ZSTD;
	for (size_t i = 0; i < sizeof(magics) / sizeof(magics[0]); i++)
		if (size >= magics[i].size && !memcmp(start, magics[i].magic, magics[i].size))
			return magics[i].codec;
	return KMETA_NONE;
}

/* ---- streams ---- */

static enum kmeta_status left_out(unsigned codec, struct kmeta_finding *why)
{
	return finding_set(why, KMETA_BAD_CODEC, "compressed with %s, which is not in this build",
	                   decompressors[codec].name);
}

enum kmeta_status codec_stream_open(struct codec_stream **stream, unsigned codec,
                                    struct kmeta_finding *why)
{
	const struct decompressor *type = &decompressors[codec];
	struct codec_stream *s;

	if (!type->open)
		return left_out(codec, why);
	s = calloc(1, sizeof(*s));
	if (!s)
		return finding_memory(why);
	s->type = type;
	s->state = type->open();
	if (!s->state) {
		free(s);
		return finding_memory(why);
	}
	*stream = s;
	return KMETA_OK;
}

enum kmeta_status codec_file_open(struct codec_stream **stream, unsigned codec,
                                  struct kmeta_finding *why)
{
	const enum kmeta_status status = codec_stream_open(stream, codec, why);

	if (status != KMETA_OK)
		return status;
	(*stream)->is_file = true;
#ifdef KMETA_WITH_ZSTD
	if (codec == KMETA_ZSTD)
		ZSTD_DCtx_setParameter((*stream)->state, ZSTD_d_windowLogMax,
		                       ZSTD_dParam_getBounds(ZSTD_d_windowLogMax).upperBound);
#endif
	return KMETA_OK;
}

void codec_stream_close(struct codec_stream *stream)
{
	if (!stream)
		return;
	stream->type->close(stream->state);
	free(stream);
}

/* No frame begins with a zero. Tapes, dd and bsdtar fill their last block with them. */
static const char *step_or_skip_zeros(struct codec_stream *stream, struct codec_step *step)
{
	if (!stream->is_file || !stream->complete || *step->in)
		return stream->type->step(stream, step);
	for (; step->in_left && !*step->in; step->in_left--)
		step->in++;
	return NULL;
}

enum kmeta_status codec_stream_step(struct codec_stream *stream, struct codec_step *step,
                                    struct kmeta_finding *why)
{
	/* A codec may still have output after it has read all input: stop when neither changes. */
	while (step->out_left && (step->in_left || !stream->complete)) {
		const size_t in_left = step->in_left, out_left = step->out_left;
		const char *fault = step_or_skip_zeros(stream, step);

		if (fault == no_memory)
			return finding_memory(why);
		if (fault)
			return finding_set(why, KMETA_BAD_PAYLOAD, "corrupt %s data: %s",
			                   stream->type->name, fault);
		if (step->in_left != in_left || step->out_left != out_left)
			continue;
		if (!in_left)
			return KMETA_OK;
		return finding_set(why, KMETA_BAD_PAYLOAD, "corrupt %s data: decompression stalled",
		                   stream->type->name);
	}
	return KMETA_OK;
}

bool codec_stream_complete(const struct codec_stream *stream)
{
	return stream->complete;
}

/* ---- the records of a batch ---- */

static enum kmeta_status too_large(unsigned codec, size_t limit, struct kmeta_finding *why)
{
	return finding_set(why, KMETA_TOO_LARGE,
	                   "%s data decompresses to more than the limit of "
	                   "%zu MiB",
	                   decompressors[codec].name, limit >> 20);
}

/*
 * Doubles the buffer as needed, so that memory depends on the actual output and not on a size that
 * the input claims.
 */
static enum kmeta_status unpack_stream(struct codec_stream *stream, unsigned codec,
                                       struct kmeta_bytes packed, struct kmeta_buffer *out,
                                       size_t limit, struct kmeta_finding *why)
{
	struct codec_step step = { .in = packed.data, .in_left = packed.size };
	size_t room = packed.size * 2 + 4096;

	do {
		enum kmeta_status status;

		if (room > limit + 1 - out->size)
			room = limit + 1 - out->size;
		step.out = (uint8_t *)buffer_room(out, room);
		if (!step.out)
			return finding_memory(why);
		step.out_left = room;
		status = codec_stream_step(stream, &step, why);
		out->size += room - step.out_left;
		if (status != KMETA_OK)
			return status;
		if (out->size > limit)
			return too_large(codec, limit, why);
		room = out->size;
	} while (!step.out_left);
	if (!codec_stream_complete(stream))
		return finding_set(why, KMETA_BAD_PAYLOAD, "%s data is truncated",
		                   decompressors[codec].name);
	return KMETA_OK;
}

#ifdef KMETA_WITH_SNAPPY
static enum kmeta_status unpack_snappy_block(struct kmeta_bytes block, struct kmeta_buffer *out,
                                             size_t limit, struct kmeta_finding *why)
{
	const char *data = (const char *)block.data;
	size_t size;
	char *room;

	if (snappy_uncompressed_length(data, block.size, &size) != SNAPPY_OK)
		return finding_set(why, KMETA_BAD_PAYLOAD, "corrupt snappy data: missing length");
	if (size > limit - out->size)
		return too_large(KMETA_SNAPPY, limit, why);
	if (snappy_validate_compressed_buffer(data, block.size) != SNAPPY_OK)
		return finding_set(why, KMETA_BAD_PAYLOAD, "corrupt snappy data");
	room = buffer_room(out, size);
	if (!room)
		return finding_memory(why);
	if (snappy_uncompress(data, block.size, room, &size) != SNAPPY_OK)
		return finding_set(why, KMETA_BAD_PAYLOAD, "corrupt snappy data");
	out->size += size;
	return KMETA_OK;
}

/*
 * Reads the format of snappy-java's SnappyOutputStream, which is a header and then blocks with
 * their sizes, or a single block without a header.
 */
static enum kmeta_status unpack_snappy(struct kmeta_bytes packed, struct kmeta_buffer *out,
                                       size_t limit, struct kmeta_finding *why)
{
	static const uint8_t magic[8] = { 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0 };
	struct wire w = wire_over(packed.data, packed.size);

	if (packed.size < sizeof(magic) || memcmp(packed.data, magic, sizeof(magic)) != 0)
		return unpack_snappy_block(packed, out, limit, why);
	while (wire_left(&w)) {
		struct kmeta_bytes block;
		enum kmeta_status status;

		if (wire_left(&w) >= 16 && !memcmp(w.at, magic, sizeof(magic))) {
			wire_take(&w, 16);
			continue;
		}
		block.size = (uint32_t)wire_int32(&w);
		block.data = wire_take(&w, block.size);
		if (!block.data)
			return finding_set(why, KMETA_BAD_PAYLOAD, "snappy data is truncated");
		status = unpack_snappy_block(block, out, limit, why);
		if (status != KMETA_OK)
			return status;
	}
	return KMETA_OK;
}
#endif

enum kmeta_status codec_unpack_with(struct codec_cache *cache, unsigned codec,
                                    struct kmeta_bytes packed, struct kmeta_buffer *out,
                                    size_t limit, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (codec > KMETA_ZSTD)
		return finding_set(why, KMETA_BAD_CODEC, "unknown compression codec %u", codec);
	if (!packed.size)
		return finding_set(why, KMETA_BAD_PAYLOAD, "%s data is empty",
		                   decompressors[codec].name);
	if (codec == KMETA_SNAPPY) {
#ifdef KMETA_WITH_SNAPPY
		return unpack_snappy(packed, out, limit, why);
#else
		return left_out(codec, why);
#endif
	}
	if (!cache->streams[codec])
		status = codec_stream_open(&cache->streams[codec], codec, why);
	if (status == KMETA_OK)
		status = unpack_stream(cache->streams[codec], codec, packed, out, limit, why);
	/* A decompressor can be reused only at the end of a frame. */
	if (status != KMETA_OK)
		codec_cache_release(cache);
	return status;
}

enum kmeta_status codec_unpack(unsigned codec, struct kmeta_bytes packed, struct kmeta_buffer *out,
                               size_t limit, struct kmeta_finding *why)
{
	struct codec_cache cache = { 0 };
	const enum kmeta_status status = codec_unpack_with(&cache, codec, packed, out, limit, why);

	codec_cache_release(&cache);
	return status;
}

void codec_cache_release(struct codec_cache *cache)
{
	for (size_t codec = 0; codec <= KMETA_ZSTD; codec++)
		codec_stream_close(cache->streams[codec]);
	*cache = (struct codec_cache){ 0 };
}
