/* SPDX-License-Identifier: Apache-2.0 */
/* usual_record.h: the fast path of kmeta_batch_next(). It is inline, so that a loop keeps its cursor in registers. */
#ifndef KMETA_RECORD_USUAL_RECORD_H
#define KMETA_RECORD_USUAL_RECORD_H

#include "core/base/wire.h"
#include "core/record/batch.h"

enum {
	USUAL_FRAME = 3, /* bytes of frame version, type and version, one each */

	/* The fewest bytes of a usual record, and those from the size of its key on. */
	USUAL_SIZE = 10,
	USUAL_REST = 6,
	NO_KEY = 0x01 /* a key size of -1 */
};

static inline int64_t wrapping_add(int64_t a, int64_t b)
{
	return (int64_t)((uint64_t)a + (uint64_t)b);
}

static inline void place_record(const struct kmeta_batch *batch, const uint8_t *start,
                                struct kmeta_record *record)
{
	record->position = batch->position;
	record->value_position = -1;
	if (batch->attributes & KMETA_BATCH_CODEC)
		return;
	record->position += BATCH_HEADER + (start - batch->records.data);
	if (record->value.data)
		record->value_position =
			batch->position + BATCH_HEADER + (record->value.data - batch->records.data);
}

/* Reads a varint of one to three bytes, as in usual records. NULL: it is longer. */
static inline const uint8_t *take_short(const uint8_t *at, uint32_t *number)
{
	*number = at[0];
	if (USUALLY(*number < 0x80))
		return at + 1;
	*number = (*number & 0x7f) | (uint32_t)at[1] << 7;
	if (at[1] < 0x80)
		return at + 2;
	*number = (*number & 0x3fff) | (uint32_t)at[2] << 14;
	return at[2] < 0x80 ? at + 3 : NULL;
}

static inline int32_t short_signed(uint32_t number)
{
	return (int32_t)(number >> 1 ^ -(number & 1));
}

/*
 * The fast path for usual records: no key, no headers, the next offset, and numbers of up to three
 * bytes. Those before the key fit into USUAL_SIZE, so they need no bounds checks. False: the record
 * may still be valid, and the cursor stays.
 */
__attribute__((always_inline)) static inline bool read_usual_record(const struct kmeta_batch *batch,
                                                                    struct kmeta_cursor *cursor,
                                                                    struct kmeta_record *record)
{
	const uint8_t *start, *at, *end;
	uint32_t length, time, offset, size;

	if (cursor->index >= batch->count || batch->records.size - cursor->at < USUAL_SIZE ||
	    batch->attributes & (KMETA_BATCH_CONTROL | KMETA_BATCH_LOG_APPEND_TIME))
		return false;
	start = batch->records.data + cursor->at;
	at = take_short(start, &length);
	if (!at || length & 1 ||
	    length / 2 > batch->records.size - cursor->at - (size_t)(at - start))
		return false;
	end = at + length / 2;
	at = take_short(at + 1, &time);
	at = at ? take_short(at, &offset) : NULL;
	if (!at || end - at < USUAL_REST || *at++ != NO_KEY ||
	    offset != (uint32_t)cursor->index * 2)
		return false;
	at = take_short(at, &size);
	/* Only the empty list of headers may follow the value. */
	if (!at || size & 1 || size / 2 < USUAL_FRAME || end - at != (ptrdiff_t)(size / 2 + 1) ||
	    end[-1] || (at[0] | at[1] | at[2]) & 0x80)
		return false;
	record->control = false;
	record->offset = wrapping_add(batch->base_offset, cursor->index);
	record->timestamp = wrapping_add(batch->base_timestamp, short_signed(time));
	record->key = (struct kmeta_bytes){ 0 };
	record->value = (struct kmeta_bytes){ at, size / 2 };
	record->header_count = 0;
	record->headers = (struct kmeta_bytes){ 0 };
	record->frame = at[0];
	record->type = at[1];
	record->version = at[2];
	record->body = USUAL_FRAME;
	place_record(batch, start, record);
	cursor->at = (size_t)(end - batch->records.data);
	cursor->index++;
	return true;
}

#endif
