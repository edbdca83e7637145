/* SPDX-License-Identifier: Apache-2.0 */
/* partition_end.c: finds where a topic's partition ends, from the batch headers of its segments. */
#include "log/partition_end.h"

#include <string.h>

#include "base/wire.h"
#include "record/batch.h"

enum { MAGIC_AT = 16, SMALLEST_MESSAGE = 26 };

void segment_scan_begin(struct segment_scan *scan, struct scanned_end *end, int64_t base_offset)
{
	*scan = (struct segment_scan){ .end = end, .next_offset = base_offset };
	if (base_offset > end->end_offset)
		end->end_offset = base_offset;
}

static void count_whole_batch(struct scanned_end *end, const struct kmeta_batch *batch)
{
	if (batch->producer_id > end->producer_id)
		end->producer_id = batch->producer_id;
	if (batch->last_offset <= end->last_offset)
		return;
	end->last_offset = batch->last_offset;
	end->epoch = batch->epoch;
	end->time = batch->max_timestamp;
	if (batch->last_offset >= end->end_offset)
		end->end_offset = offset_after(batch->last_offset);
}

/* A message from before 0.11 has no more than its last offset, and may be shorter than a header. */
static void read_scanned_frame(struct segment_scan *scan)
{
	const uint8_t magic = scan->header[MAGIC_AT];
	const int64_t offset = (int64_t)wire_get64(scan->header);

	scan->batch = (struct kmeta_batch){ .size = batch_frame_size(scan->header),
		                            .last_offset = offset,
		                            .epoch = -1,
		                            .max_timestamp = -1,
		                            .producer_id = -1 };
	scan->has_ended = magic > 2 || offset < scan->next_offset ||
	                  scan->batch.size < (magic == 2 ? BATCH_HEADER : SMALLEST_MESSAGE);
}

/* The position in the batch at which there is something to decide. */
static int64_t next_scan_stop(const struct segment_scan *scan)
{
	if (scan->position <= MAGIC_AT)
		return MAGIC_AT + 1;
	return scan->header[MAGIC_AT] == 2 && scan->position < BATCH_HEADER ? BATCH_HEADER
	                                                                    : scan->batch.size;
}

static void reach_scan_stop(struct segment_scan *scan)
{
	if (scan->position == MAGIC_AT + 1) {
		read_scanned_frame(scan);
		return;
	}
	if (scan->position == BATCH_HEADER && scan->header[MAGIC_AT] == 2)
		batch_read_header(&scan->batch, scan->header);
	if (scan->position < scan->batch.size)
		return;
	count_whole_batch(scan->end, &scan->batch);
	scan->next_offset = offset_after(scan->batch.last_offset);
	scan->position = 0;
}

void segment_scan_take(struct segment_scan *scan, struct kmeta_bytes bytes)
{
	scan->end->bytes += (int64_t)bytes.size;
	while (bytes.size && !scan->has_ended) {
		const int64_t stop = next_scan_stop(scan);
		const size_t left = (size_t)(stop - scan->position);
		const size_t size = left < bytes.size ? left : bytes.size;

		if (stop <= BATCH_HEADER)
			memcpy(scan->header + scan->position, bytes.data, size);
		scan->position += (int64_t)size;
		bytes = (struct kmeta_bytes){ bytes.data + size, bytes.size - size };
		if (size == left)
			reach_scan_stop(scan);
	}
}
