/* SPDX-License-Identifier: Apache-2.0 */
/*
 * segment_scan.h: finds where a segment of a topic ends. It takes bytes in pieces of any size, from a
 * file or from a stream, and keeps no message.
 */
#ifndef KMETA_NODE_SEGMENT_SCAN_H
#define KMETA_NODE_SEGMENT_SCAN_H

#include "core/base/batch_frame.h"
#include "kmeta/log.h"

/* The batches that begin in so many last bytes of a segment are its tail. */
enum { SEGMENT_TAIL = 4096 };

/* The last of some batches, and the highest producer id among them. Unknown numbers are -1. */
struct last_batch {
	int64_t end_offset; /* -1: there is no batch */
	int64_t time, producer_id;
	int32_t epoch;
};

#define NO_LAST_BATCH ((struct last_batch){ -1, -1, -1, -1 })

struct segment {
	int64_t base, size;
	size_t number; /* a later member of an archive replaces an earlier one */
	bool has_index;
	bool is_retired;  /* Kafka has begun to delete it */
	bool has_rotated; /* a file with its name and an addition may have records */
	bool is_unsynced; /* Kafka ends the log at its first corrupt batch */
	bool is_to_check; /* folder_scan_load() needs all of it */
	bool is_read;     /* a check has found all of it sound, so no scan can tell more */

	/* From a scan. */
	struct last_batch tail; /* of the tail, whatever comes before it */

	/* From a scan of all batches: it lacks offsets before or inside one, as after compaction. */
	bool is_sparse;

	/* From a scan that checks. */
	struct last_batch sound; /* of the batches before the first corrupt one */
	bool is_corrupt;
};

struct segment_scan {
	struct segment *segment;
	bool checks;
	int64_t position;    /* of the current batch, or of "header" */
	int64_t next_offset; /* the lowest that a batch may have */
	int64_t left;        /* bytes of the current batch */
	int64_t garbage;     /* bytes since the last batch that are part of none */
	int64_t tail_producer;
	uint32_t crc;
	struct kmeta_batch batch;
	uint8_t header[BATCH_HEADER];
	size_t filled;
};

/* "checks": it compares checksums too, and must begin at position 0. */
void segment_scan_begin(struct segment_scan *scan, struct segment *segment, int64_t position,
                        bool checks);
void segment_scan_take(struct segment_scan *scan, struct kmeta_bytes bytes);

/* Does the same for so many zeros, and skips those that are part of no batch. */
void segment_scan_take_zeros(struct segment_scan *scan, int64_t count);

/* Passes over what the scan does not need, and returns the position of the next byte to give it. */
int64_t segment_scan_skip(struct segment_scan *scan);

/* Call it after the last byte. */
void segment_scan_end(struct segment_scan *scan);

#endif
