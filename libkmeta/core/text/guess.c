/* SPDX-License-Identifier: Apache-2.0 */
/* guess.c: tells by its first bytes whether a file has to be unpacked or converted before it can be read. */
#include "core/text/guess.h"

#include "core/log/foreign.h"
#include "core/record/codec.h"
#include "core/text/item.h"
#include "core/text/pieces.h"

/* How many bytes of other lines may come first. kmeta(7) states it. */
enum { TEXT_START = 64 << 10 };

static enum guess guess_text(struct kmeta_bytes start)
{
	struct kmeta_buffer text = { 0 };
	enum guess guess = GUESS_NEITHER;

	text_decode(&text, start, text_encoding_of(start));
	if (foreign_is_text(kmeta_buffer_bytes(&text)))
		guess = text_has_items(kmeta_buffer_bytes(&text)) ? GUESS_TEXT
		        : start.size < TEXT_START                 ? GUESS_NEEDS_MORE
		                                                  : GUESS_NEITHER;
	kmeta_buffer_release(&text);
	return guess;
}

static enum guess guess_plain(struct kmeta_bytes start)
{
	enum guess guess;

	if (foreign_may_be_archive(start))
		return GUESS_ARCHIVE;
	/* A log begins with zeros, and UTF-16 with at most one. */
	if (start.size > 1 && !start.data[0] && !start.data[1])
		return GUESS_NEITHER;
	/* The converter refuses it with the reason. */
	if (start.size && text_has_other_encoding(start, text_encoding_of(start)))
		return GUESS_TEXT;
	if (start.size > 3 && start.size < TEXT_START && !start.data[0] != !start.data[1] &&
	    !start.data[2] != !start.data[3])
		return GUESS_NEEDS_MORE;
	guess = guess_text(start);
	return guess == GUESS_NEITHER && start.size < FOREIGN_ARCHIVE_START ? GUESS_NEEDS_MORE
	                                                                    : guess;
}

enum guess guess_by_bytes(struct kmeta_bytes start)
{
	const unsigned codec = codec_of_file(start.data, start.size);
	uint8_t plain[TEXT_START];
	struct codec_step step = { start.data, start.size, plain, sizeof(plain) };
	struct codec_stream *decoder = NULL;
	struct kmeta_finding ignored; /* the reader of the file reports it */
	enum guess guess;
	bool is_sound;

	if (codec == KMETA_NONE)
		return guess_plain(start);
	is_sound = codec_file_open(&decoder, codec, &ignored) == KMETA_OK &&
	           codec_stream_step(decoder, &step, &ignored) == KMETA_OK;
	codec_stream_close(decoder);
	guess = guess_plain((struct kmeta_bytes){ plain, sizeof(plain) - step.out_left });
	return guess == GUESS_NEEDS_MORE && !is_sound ? GUESS_NEITHER : guess;
}
