/* SPDX-License-Identifier: Apache-2.0 */
/* hex.c: prints the bytes of records and batch headers, with secrets masked. */
#include "core/print/hex.h"

#include <sys/param.h>

#include "core/base/batch_frame.h"
#include "core/base/buffer.h"
#include "core/print/color.h"
#include "core/print/secret.h"
#include "core/print/text.h"

enum { ROW = 16, MASKED = -1 };

/* Bytes to print, in order. */
struct hex_part {
	struct kmeta_bytes bytes;
	bool is_all_secret;
	/* The secret fields, which do not overlap. NULL: there are none. */
	const struct kmeta_fields *fields;
	bool is_secret_config;
	size_t secret_from,
		secret_end; /* the next secret that does not end before the current byte */
	size_t tag;         /* the same among the unknown tagged fields */
};

static struct hex_part part_of_value(const struct kmeta_line *line, unsigned flags)
{
	struct hex_part part = { .bytes = line->record->value };

	if (flags & KMETA_SHOW_SECRETS)
		return part;
	part.fields = line->fields;
	part.is_secret_config = line->fields && secret_is_config(line->fields);
	part.is_all_secret = !line->fields;
	return part;
}

/* Only the key of a control record is decoded. With a corrupt length, it may be a part of a value. */
static struct hex_part part_of_key(const struct kmeta_line *line, unsigned flags)
{
	const struct kmeta_record *record = line->record;
	const bool is_decoded = record->control && record->key.size <= sizeof(int32_t) &&
	                        (line->batch->valid || line->fields);

	return (struct hex_part){ .bytes = record->key,
		                  .is_all_secret = !is_decoded && !(flags & KMETA_SHOW_SECRETS) };
}

/* Tagged fields may be stored in another order than that of the list. */
static void find_next_secret(struct hex_part *part, size_t at)
{
	part->secret_from = part->secret_end = SIZE_MAX;
	for (size_t i = 0; part->fields && i < part->fields->count; i++) {
		const struct kmeta_field *field = &part->fields->at[i];
		const size_t end = (size_t)field->at + field->size;

		if (end <= at || field->at >= part->secret_from ||
		    !secret_is_hidden(field, part->is_secret_config) ||
		    field->flags & KMETA_VALUE_NULL)
			continue;
		part->secret_from = field->at;
		part->secret_end = end;
	}
}

static bool is_in_unknown_tag(struct hex_part *part, size_t at)
{
	for (; part->fields && part->tag < part->fields->unknown_count; part->tag++) {
		const struct kmeta_bytes value = part->fields->unknown[part->tag].value;

		if (part->bytes.data + at < value.data + value.size)
			return part->bytes.data + at >= value.data;
	}
	return false;
}

/* Returns a byte or MASKED. "at" must not decrease. */
static int byte_to_show(struct hex_part *part, size_t at)
{
	if (at >= part->secret_end)
		find_next_secret(part, at);
	return part->is_all_secret || at >= part->secret_from || is_in_unknown_tag(part, at)
	               ? MASKED
	               : part->bytes.data[at];
}

static void put_hex_digits(char to[2], int byte)
{
	static const char digits[] = "0123456789abcdef";

	to[0] = byte == MASKED ? '*' : digits[byte >> 4];
	to[1] = byte == MASKED ? '*' : digits[byte & 15];
}

/* ---- text ---- */

static void put_hex_row(struct kmeta_buffer *out, struct hex_part *part, size_t from)
{
	enum { CHARACTERS = 3 * ROW + 3 };
	const size_t count = MIN(part->bytes.size - from, (size_t)ROW);
	char row[CHARACTERS + ROW];

	memset(row, ' ', sizeof(row));
	for (size_t i = 0; i < count; i++) {
		const int byte = byte_to_show(part, from + i);

		put_hex_digits(row + 2 + 3 * i, byte);
		row[CHARACTERS + i] = (char)(byte == MASKED              ? '*'
		                             : byte > ' ' && byte < 0x7f ? byte
		                                                         : '.');
	}
	buffer_add(out, row, CHARACTERS + count);
}

/* "position" is that in the file. -1: the bytes were compressed, and are counted from 0. */
static void put_hex_lines(struct kmeta_buffer *out, const char *name, struct hex_part part,
                          int64_t position, unsigned flags)
{
	color_put(out, flags, COLOR_DIM);
	if (part.bytes.data)
		buffer_format(out, "# %s: %zu byte%s%s", name, part.bytes.size,
		              part.bytes.size == 1 ? "" : "s",
		              position < 0 ? ", decompressed" : "");
	else
		buffer_format(out, "# %s: null", name);
	color_put(out, flags, COLOR_PLAIN);
	buffer_char(out, '\n');
	for (size_t at = 0; part.bytes.data && at < part.bytes.size; at += ROW) {
		buffer_char(out, '#');
		text_offset(out, MAX(position, 0) + (int64_t)at);
		put_hex_row(out, &part, at);
		buffer_char(out, '\n');
	}
}

/* Returns the position in the file of bytes inside a batch. -1: the batch is compressed. */
static int64_t position_in_file(const struct kmeta_batch *batch, struct kmeta_bytes bytes)
{
	if (!bytes.data || batch->attributes & KMETA_BATCH_CODEC)
		return -1;
	return batch->position + BATCH_HEADER + (bytes.data - batch->records.data);
}

void hex_record_text(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags)
{
	const struct kmeta_record *record = line->record;

	if (record->key.data)
		put_hex_lines(out, "key", part_of_key(line, flags),
		              position_in_file(line->batch, record->key), flags);
	put_hex_lines(out, "value", part_of_value(line, flags),
	              position_in_file(line->batch, record->value), flags);
}

void hex_header_text(struct kmeta_buffer *out, struct kmeta_bytes header, int64_t position,
                     unsigned flags)
{
	put_hex_lines(out, "header", (struct hex_part){ .bytes = header }, position, flags);
}

/* ---- JSON ---- */

static void put_hex_member(struct kmeta_buffer *out, const char *name, struct hex_part part)
{
	buffer_format(out, ",\"%s\":%s", name, part.bytes.data ? "\"" : "null");
	if (!part.bytes.data)
		return;
	for (size_t at = 0; at < part.bytes.size; at++) {
		char digits[2];

		put_hex_digits(digits, byte_to_show(&part, at));
		buffer_add(out, digits, sizeof(digits));
	}
	buffer_char(out, '"');
}

void hex_record_json(struct kmeta_buffer *out, const struct kmeta_line *line,
                     struct kmeta_bytes header, unsigned flags)
{
	if (flags & KMETA_SHOW_BATCH)
		put_hex_member(out, "headerHex", (struct hex_part){ .bytes = header });
	put_hex_member(out, "keyHex", part_of_key(line, flags));
	put_hex_member(out, "valueHex", part_of_value(line, flags));
}
