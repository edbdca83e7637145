/* SPDX-License-Identifier: Apache-2.0 */
/*
 * walk.c: the least work that a filter must do. It checks every checksum of some valid,
 * uncompressed segments, and counts their records by type. It uses nothing of libkmeta.
 *
 * usage: walk SEGMENT...
 */
#include <isa-l/crc.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LENGTH_AT = 8, COUNTED_FROM = 12, CRC_AT = 17, CHECKED_FROM = 21, HEADER_BYTES = 61 };
enum { ATTRIBUTES_AT = 22, CONTROL_BIT = 0x20, TYPES = 256 };
enum { PIECE_BYTES = 128 << 10, LARGEST_BATCH = 16 << 20 };

/* The time, the offset, the null key and the size of the value. */
enum { NUMBERS_BEFORE_VALUE = 4 };

struct walk {
	uint8_t bytes[LARGEST_BATCH + PIECE_BYTES];
	size_t counts[TYPES];
};

static uint32_t big_endian_at(const uint8_t *at)
{
	return (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
}

static uint64_t walk_varint(const uint8_t **at)
{
	uint64_t number = 0;

	for (int shift = 0; shift < 64; shift += 7) {
		const uint8_t byte = *(*at)++;

		number |= (uint64_t)(byte & 127) << shift;
		if (byte < 128)
			break;
	}
	return number >> 1;
}

static bool tally_valid_batch(struct walk *w, uint8_t *batch, size_t size)
{
	if (~crc32_iscsi(batch + CHECKED_FROM, (int)size - CHECKED_FROM, ~0U) !=
	    big_endian_at(batch + CRC_AT))
		return false;
	if (batch[ATTRIBUTES_AT] & CONTROL_BIT)
		return true;
	for (const uint8_t *at = batch + HEADER_BYTES; at < batch + size;) {
		const uint64_t length = walk_varint(&at);
		const uint8_t *value = at + 1;

		for (int i = 0; i < NUMBERS_BEFORE_VALUE; i++)
			walk_varint(&value);
		w->counts[value[1]]++;
		at += length;
	}
	return true;
}

static bool tally_valid_segment(struct walk *w, FILE *file)
{
	size_t filled = 0, got;

	while (filled <= LARGEST_BATCH && (got = fread(w->bytes + filled, 1, PIECE_BYTES, file))) {
		size_t at = 0;

		for (filled += got; filled - at >= HEADER_BYTES;) {
			const size_t size = COUNTED_FROM + big_endian_at(w->bytes + at + LENGTH_AT);

			if (size > filled - at)
				break;
			if (size < HEADER_BYTES || !tally_valid_batch(w, w->bytes + at, size))
				return false;
			at += size;
		}
		filled -= at;
		memmove(w->bytes, w->bytes + at, filled);
	}
	return !filled;
}

int main(int argc, char **argv)
{
	struct walk *w = calloc(1, sizeof(*w));
	bool valid = w != NULL;

	for (int i = 1; valid && i < argc; i++) {
		FILE *file = fopen(argv[i], "rb");

		valid = file && tally_valid_segment(w, file);
		if (file)
			fclose(file);
	}
	for (int type = 0; valid && type < TYPES; type++)
		if (w->counts[type])
			printf("%d: %zu\n", type, w->counts[type]);
	free(w);
	return !valid;
}
