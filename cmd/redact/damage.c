/* SPDX-License-Identifier: Apache-2.0 */
/* damage.c: replaces bytes that cannot be decoded, but keeps what shows the kind of damage. */
#include "core/record/batch.h"
#include "redact.h"

enum { CRC_AT = 17, CRC_SIZE = 4 };

/* Readable, and never the beginning of a batch or of a record. */
static const char filler[] = "kmeta-redact: not understood, and not copied. ";

void redact_fill(struct redact *r, uint8_t *at, size_t size)
{
	for (size_t i = 0; i < size; i++)
		at[i] = (uint8_t)filler[i % (sizeof(filler) - 1)];
	r->names.places[CLASS_RAW] += size > 0;
	r->bytes_raw += (int64_t)size;
}

void damage_fill(struct redact *r, uint8_t *at, size_t size)
{
	size_t done = 0;

	for (size_t start = 0, end; start < size; start = end + 1) {
		for (end = start; end < size && !at[end];)
			end++;
		if (end - start < BATCH_HEADER && end - start < size)
			continue;
		redact_fill(r, at + done, start - done);
		done = end;
	}
	redact_fill(r, at + done, size - done);
}

/* The fields of a batch header, with the bits that a plausible value needs. No text is so small. */
static const struct header_field {
	uint8_t at, size, bits;
} header_fields[] = {
	{ 0, 8, 36 },  /* base offset */
	{ 8, 4, 26 },  /* length */
	{ 12, 4, 24 }, /* leader epoch */
	{ 16, 1, 2 },  /* magic */
	{ 21, 2, 7 },  /* attributes */
	{ 23, 4, 20 }, /* last offset delta */
	{ 27, 8, 42 }, /* base timestamp */
	{ 35, 8, 42 }, /* max timestamp */
	{ 43, 8, 0 },  /* producer ID */
	{ 51, 2, 0 },  /* producer epoch */
	{ 53, 4, 0 },  /* base sequence */
	{ 57, 4, 20 }, /* record count */
};

enum { HEADER_FIELDS = sizeof(header_fields) / sizeof(*header_fields) };

/* Kafka writes -1 for "none". */
static bool is_plausible_field(const uint8_t *header, struct header_field field)
{
	uint64_t value = 0;

	for (size_t i = 0; i < field.size; i++)
		value = value << 8 | header[field.at + i];
	return !(value >> field.bits) || value == UINT64_MAX >> (64 - 8 * field.size);
}

static void fill_implausible_fields(struct redact *r, uint8_t *header, size_t end)
{
	for (size_t i = 0; i < HEADER_FIELDS && header_fields[i].at < end; i++)
		if (!is_plausible_field(header, header_fields[i]))
			redact_fill(r, header + header_fields[i].at, header_fields[i].size);
}

void damage_check_next_header(struct redact *r, uint8_t *header)
{
	fill_implausible_fields(r, header, CRC_AT);
}

bool damage_keep_header(struct redact *r, uint8_t *header)
{
	enum { MOST_CORRUPT = 2 };
	size_t corrupt = 0;

	for (size_t i = 0; i < HEADER_FIELDS; i++)
		corrupt += !is_plausible_field(header, header_fields[i]);
	if (corrupt > MOST_CORRUPT || bytes_are_zero(header, BATCH_HEADER))
		return false;
	fill_implausible_fields(r, header, BATCH_HEADER);
	/* The stored CRC could confirm a guessed password. */
	redact_fill(r, header + CRC_AT, CRC_SIZE);
	return true;
}

void damage_fill_payload(struct redact *r, uint8_t *batch, size_t size)
{
	uint32_t crc;

	redact_fill(r, batch + BATCH_HEADER, size - BATCH_HEADER);
	crc = batch_crc(batch, size);
	for (size_t i = CRC_SIZE; i--; crc >>= 8)
		batch[CRC_AT + i] = (uint8_t)crc;
}
