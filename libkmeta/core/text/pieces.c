/* SPDX-License-Identifier: Apache-2.0 */
/* pieces.c: reads a text as people save it, and splits it into lines and JSON objects. */
#include "core/text/pieces.h"

#include "core/base/buffer.h"
#include "core/base/chars.h"
#include "core/base/finding.h"

enum { PIECES_CHUNK = 64 << 10 };

/* ---- encodings ---- */

enum text_encoding text_encoding_of(struct kmeta_bytes start)
{
	if (bytes_begin_with(start, bytes_of("\377\376")))
		return ENCODING_UTF16_LITTLE;
	return bytes_begin_with(start, bytes_of("\376\377")) ? ENCODING_UTF16_BIG : ENCODING_UTF8;
}

bool text_has_other_encoding(struct kmeta_bytes bytes, enum text_encoding encoding)
{
	static const char narrow[] = "\"type\"", wide[] = "\"\0t\0y\0p\0e\0\"";

	return encoding == ENCODING_UTF8
	               ? memmem(bytes.data, bytes.size, wide, sizeof(wide) - 1)
	               : memmem(bytes.data, bytes.size, narrow, sizeof(narrow) - 1);
}

static int32_t utf16_unit(const uint8_t *at, enum text_encoding encoding)
{
	return encoding == ENCODING_UTF16_BIG ? at[0] << 8 | at[1] : at[1] << 8 | at[0];
}

size_t text_decode(struct kmeta_buffer *out, struct kmeta_bytes bytes, enum text_encoding encoding)
{
	enum { HIGH = 0xd800, LOW = 0xdc00, PAYLOAD = 0x3ff, PAIRS = 0x10000 };
	size_t at = 0;

	if (encoding == ENCODING_UTF8) {
		buffer_add(out, bytes.data, bytes.size);
		return bytes.size;
	}
	for (; at + 2 <= bytes.size; at += 2) {
		int32_t character = utf16_unit(bytes.data + at, encoding);
		char utf8[UTF8_MOST];

		if ((character & ~PAYLOAD) == HIGH && at + 4 > bytes.size)
			break;
		if ((character & ~PAYLOAD) == HIGH &&
		    (utf16_unit(bytes.data + at + 2, encoding) & ~PAYLOAD) == LOW) {
			at += 2;
			character = PAIRS + ((character & PAYLOAD) << 10 |
			                     (utf16_unit(bytes.data + at, encoding) & PAYLOAD));
		}
		buffer_add(out, utf8, utf8_put(utf8, character));
	}
	return at;
}

/* ---- reading ---- */

enum kmeta_status pieces_open(struct pieces *p, const char *path, struct kmeta_finding *why)
{
	size_t have;

	*p = (struct pieces){ .next_line = 1 };
	if (stream_open(&p->stream, path, path, false, why) != KMETA_OK)
		return KMETA_FAILED;
	have = stream_need(&p->stream, 2);
	p->encoding = text_encoding_of((struct kmeta_bytes){ stream_at(&p->stream), have });
	return KMETA_OK;
}

void pieces_close(struct pieces *p)
{
	stream_close(&p->stream);
	kmeta_buffer_release(&p->text);
}

/* Drops what is before "at", and appends more. False: there is no more, or too much for one piece. */
static bool read_more_text(struct pieces *p)
{
	const size_t have = stream_need(&p->stream, PIECES_CHUNK);
	size_t taken;

	if (p->at) {
		p->text.size -= p->at;
		memmove(p->text.at, p->text.at + p->at, p->text.size);
		p->at = 0;
	}
	if (p->text.size > PIECE_LIMIT || !have)
		return false;
	p->is_mixed |= text_has_other_encoding((struct kmeta_bytes){ stream_at(&p->stream), have },
	                                       p->encoding);
	taken = text_decode(&p->text, (struct kmeta_bytes){ stream_at(&p->stream), have },
	                    p->encoding);
	stream_skip(&p->stream, (int64_t)taken);
	return taken && !p->text.failed;
}

static bool has_text_at(struct pieces *p, size_t distance)
{
	return p->at + distance < p->text.size || read_more_text(p);
}

/* Files that were joined have a byte order mark in the middle too. */
static void skip_between_pieces(struct pieces *p)
{
	static const char between[] = " \t\r\n[],\357\273\277";
	bool has_opened = false;

	for (; has_text_at(p, 0) && memchr(between, p->text.at[p->at], sizeof(between) - 1);
	     p->at++) {
		const char c = p->text.at[p->at];

		p->next_line += c == '\n';
		has_opened = c == '[' || (has_opened && c != ']');
		p->is_in_array &= c != ']';
	}
	/* kubectl and Kafka's own messages begin a line with a bracket too. */
	p->is_in_array |= has_opened && (p->at == p->text.size || p->text.at[p->at] == '{');
}

static size_t measure_line(struct pieces *p)
{
	size_t size = 0;

	while (has_text_at(p, size)) {
		const char *start = p->text.at + p->at;
		const char *end = memchr(start + size, '\n', p->text.size - p->at - size);

		if (end)
			return (size_t)(end - start);
		size = p->text.size - p->at;
	}
	return size;
}

/* A line was truncated if it ends inside a string, or if it is the first and another object follows. */
static size_t measure_object(struct pieces *p)
{
	bool is_in_string = false, is_escaped = false;
	size_t size = 0, depth = 0;

	do {
		const char c = p->text.at[p->at + size];

		if (c == '\n' &&
		    (is_in_string || (p->next_line == p->line && has_text_at(p, size + 1) &&
		                      p->text.at[p->at + size + 1] == '{')))
			break;
		p->next_line += c == '\n';
		if (!is_in_string)
			depth += (size_t)(c == '{') - (size_t)(c == '}');
		is_in_string ^= c == '"' && !is_escaped;
		is_escaped = c == '\\' && !is_escaped;
		size++;
	} while (depth && has_text_at(p, size));
	return size;
}

enum kmeta_status pieces_next(struct pieces *p, struct kmeta_bytes *piece,
                              struct kmeta_finding *why)
{
	size_t size = 0;

	skip_between_pieces(p);
	p->line = p->next_line;
	if (p->at < p->text.size)
		size = p->text.at[p->at] == '{' ? measure_object(p) : measure_line(p);
	if (p->text.failed)
		return finding_memory(why);
	if (p->is_mixed)
		return finding_refuse(
			why, KMETA_NOT_A_LOG, NULL,
			"the text mixes encodings, or is UTF-16 without a byte order mark: convert each part with iconv -t UTF-8");
	if (size > PIECE_LIMIT)
		return finding_refuse(why, KMETA_TOO_LARGE, NULL,
		                      "a line or record exceeds the limit of %d MiB",
		                      PIECE_LIMIT >> 20);
	if (p->stream.unreadable.count)
		return finding_system(why, NULL, p->stream.unreadable.error, "cannot read");
	if (stream_failure(&p->stream) && p->at + size == p->text.size) {
		*why = *stream_failure(&p->stream);
		return KMETA_FAILED;
	}
	if (!size)
		return KMETA_END;
	*piece = bytes_at(p->text.at + p->at, size);
	p->at += size;
	return KMETA_OK;
}
