/* SPDX-License-Identifier: Apache-2.0 */
/* segment_scan.c: finds where a segment of a topic ends. */
#include "diagnose/node/segment_scan.h"

#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/record/batch.h"

/* The checksum covers what follows it. A message with magic 0 or 1 may be shorter than a header. */
enum { MAGIC_AT = 16, CHECKED_FROM = 21, SMALLEST_MESSAGE = 26 };

void segment_scan_begin(struct segment_scan *scan, struct segment *segment, int64_t position,
                        bool checks)
{
	*scan = (struct segment_scan){ .segment = segment,
		                       .checks = checks,
		                       .position = position,
		                       .next_offset = segment->base,
		                       .tail_producer = -1 };
	segment->tail = segment->sound = NO_LAST_BATCH;
	segment->is_corrupt = segment->is_sparse = false;
}

/* ---- one batch ---- */

/* After damage only magic 2 counts, since zeros would pass for an older one. */
static size_t header_size(const struct segment_scan *scan, const uint8_t *header)
{
	return header[MAGIC_AT] < 2 && !scan->garbage ? SMALLEST_MESSAGE : BATCH_HEADER;
}

/* A message with magic 0 or 1 has no more than its last offset. */
static void read_scanned_header(struct kmeta_batch *batch, const uint8_t *header)
{
	if (header[MAGIC_AT] == 2) {
		batch_read_header(batch, header);
		return;
	}
	*batch = (struct kmeta_batch){ .size = batch_frame_size(header),
		                       .magic = (int8_t)header[MAGIC_AT],
		                       .base_offset = (int64_t)wire_get64(header),
		                       .last_offset = (int64_t)wire_get64(header),
		                       .max_timestamp = -1,
		                       .producer_id = -1,
		                       .epoch = -1 };
}

/* False: no whole batch that may come next begins here. */
static bool begin_scanned_batch(struct segment_scan *scan, const uint8_t *header)
{
	const struct kmeta_batch *batch = &scan->batch;
	const size_t least = header_size(scan, header);

	if (least == BATCH_HEADER && header[MAGIC_AT] != 2)
		return false;
	read_scanned_header(&scan->batch, header);
	if (batch->size < (int64_t)least || batch->size > scan->segment->size - scan->position ||
	    batch->base_offset < scan->next_offset || batch->last_offset < batch->base_offset ||
	    batch->last_offset - scan->segment->base > INT32_MAX)
		return false;
	scan->segment->is_sparse |= (batch->base_offset > scan->next_offset && !scan->garbage) ||
	                            batch->count <= batch->last_offset - batch->base_offset;
	scan->left = batch->size - CHECKED_FROM;
	scan->garbage = 0;
	scan->crc = 0;
	return true;
}

static void note_last_batch(struct last_batch *last, const struct kmeta_batch *batch,
                            int64_t earlier_producer)
{
	*last = (struct last_batch){ .end_offset = offset_after(batch->last_offset),
		                     .time = batch->max_timestamp,
		                     .producer_id = batch->producer_id > earlier_producer
		                                            ? batch->producer_id
		                                            : earlier_producer,
		                     .epoch = batch->epoch };
}

static void end_scanned_batch(struct segment_scan *scan)
{
	struct segment *s = scan->segment;
	const struct kmeta_batch *batch = &scan->batch;

	note_last_batch(&s->tail, batch, scan->tail_producer);
	if (s->size - scan->position <= SEGMENT_TAIL)
		scan->tail_producer = s->tail.producer_id;
	s->is_corrupt |= scan->checks && batch->magic == 2 && scan->crc != batch->crc;
	if (!s->is_corrupt)
		note_last_batch(&s->sound, batch, s->sound.producer_id);
	scan->next_offset = s->tail.end_offset;
	scan->position += batch->size;
	scan->left = 0;
}

/* ---- pieces ---- */

static size_t take_batch_body(struct segment_scan *scan, const uint8_t *at, size_t size)
{
	if ((uint64_t)scan->left < size)
		size = (size_t)scan->left;
	if (scan->checks && !scan->segment->is_corrupt)
		scan->crc = crc32c_more(scan->crc, at, size);
	scan->left -= (int64_t)size;
	if (!scan->left)
		end_scanned_batch(scan);
	return size;
}

/* Returns how many bytes of "header" come before the next place at which a batch may begin. */
static size_t pass_garbage(struct segment_scan *scan)
{
	const uint8_t *magic = memchr(scan->header + MAGIC_AT + 1, 2, scan->filled - MAGIC_AT - 1);
	const size_t size = (magic ? (size_t)(magic - scan->header) : scan->filled) - MAGIC_AT;

	scan->segment->is_corrupt = true;
	scan->garbage += (int64_t)size;
	scan->position += (int64_t)size;
	return size;
}

static void take_kept_header(struct segment_scan *scan)
{
	while (scan->filled > MAGIC_AT && scan->filled >= header_size(scan, scan->header)) {
		const size_t used =
			begin_scanned_batch(scan, scan->header)
				? CHECKED_FROM + take_batch_body(scan, scan->header + CHECKED_FROM,
		                                                 scan->filled - CHECKED_FROM)
				: pass_garbage(scan);

		scan->filled -= used;
		memmove(scan->header, scan->header + used, scan->filled);
	}
}

static size_t take_batch_header(struct segment_scan *scan, const uint8_t *at, size_t size)
{
	if (!scan->filled && size >= BATCH_HEADER && begin_scanned_batch(scan, at))
		return CHECKED_FROM;
	if (size > BATCH_HEADER - scan->filled)
		size = BATCH_HEADER - scan->filled;
	memcpy(scan->header + scan->filled, at, size);
	scan->filled += size;
	take_kept_header(scan);
	return size;
}

void segment_scan_take(struct segment_scan *scan, struct kmeta_bytes bytes)
{
	for (size_t at = 0; at < bytes.size;)
		at += scan->left ? take_batch_body(scan, bytes.data + at, bytes.size - at)
		                 : take_batch_header(scan, bytes.data + at, bytes.size - at);
}

void segment_scan_take_zeros(struct segment_scan *scan, int64_t count)
{
	static const uint8_t zeros[4096];

	while (count > 0 &&
	       (scan->left || !scan->garbage || !bytes_are_zero(scan->header, scan->filled))) {
		const size_t size = (size_t)MIN(count, (int64_t)sizeof(zeros));

		segment_scan_take(scan, bytes_at(zeros, size));
		count -= (int64_t)size;
	}
	scan->garbage += count;
	scan->position += count;
}

int64_t segment_scan_skip(struct segment_scan *scan)
{
	if (scan->left && !scan->checks)
		end_scanned_batch(scan);
	return scan->position +
	       (scan->left ? scan->batch.size - scan->left : (int64_t)scan->filled);
}

void segment_scan_end(struct segment_scan *scan)
{
	scan->segment->is_corrupt |= scan->left || scan->filled;
}
