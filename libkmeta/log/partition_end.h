/* SPDX-License-Identifier: Apache-2.0 */
/* partition_end.h: finds where a topic's partition ends, from the batch headers of its segments. */
#ifndef KMETA_LOG_PARTITION_END_H
#define KMETA_LOG_PARTITION_END_H

#include "base/batch_frame.h"
#include "kmeta/log.h"

struct scanned_end {
	int64_t end_offset;  /* after the last whole batch, or the start of a later segment */
	int64_t last_offset; /* of that batch; -1: there is none */
	int32_t epoch;       /* of its leader; -1 */
	int64_t time;        /* of that batch; -1 */
	int64_t producer_id; /* the highest; -1: none */
	int64_t bytes;       /* of all segments */
};

#define SCANNED_END_EMPTY \
	((struct scanned_end){ .last_offset = -1, .epoch = -1, .time = -1, .producer_id = -1 })

/* Reads one segment. Segments may come in any order. */
struct segment_scan {
	struct scanned_end *end;
	int64_t next_offset; /* the lowest that a batch may have */
	int64_t position;    /* in the current batch */
	struct kmeta_batch batch;
	uint8_t header[BATCH_HEADER];
	bool has_ended; /* at something that is no batch, where Kafka cuts the segment too */
};

void segment_scan_begin(struct segment_scan *scan, struct scanned_end *end, int64_t base_offset);

/* Takes the next bytes of the segment, in pieces of any size. */
void segment_scan_take(struct segment_scan *scan, struct kmeta_bytes bytes);

#endif
