/* SPDX-License-Identifier: Apache-2.0 */
/* trail.h: what a reader remembers of a growing log, to notice a truncation and find its place again. */
#ifndef KMETA_LOG_TRAIL_H
#define KMETA_LOG_TRAIL_H

#include "core/base/batch_frame.h"
#include "kmeta/log.h"

/*
 * Bytes that were read from a file. Kafka appends again directly after a truncation, so the size of
 * a file proves nothing; a batch header has the offset, the epoch and the CRC. All zeros: no anchor.
 */
struct anchor {
	int64_t position;
	int64_t end; /* the file was at least so large */
	size_t size;
	uint8_t bytes[BATCH_HEADER];
};

/* Keeps the first bytes of "data". */
struct anchor anchor_of(int64_t position, struct kmeta_bytes data);
struct anchor anchor_read(int fd, int64_t position);

/* False if the file no longer has these bytes. An I/O error is left to the reader. */
bool anchor_holds(const struct anchor *anchor, int fd);

/* Only uncommitted records are truncated, so the newest epochs are enough. */
enum { TRAIL_EPOCHS = 64 };

struct trail_batch {
	int64_t offset;
	int32_t epoch;
	uint32_t crc;
};

/* Set it to { 0 }. */
struct trail {
	struct trail_batch starts[TRAIL_EPOCHS]; /* the first batch that was read of each epoch */
	size_t count;
	struct trail_batch last;
	int64_t end_offset;
	struct anchor batch;  /* the last batch, if it is in the open file */
	struct anchor damage; /* the first corrupt bytes after that batch */
};

/* Takes the next batch. A batch that goes back replaces what was read from its offset on. */
void trail_pass(struct trail *trail, const uint8_t *header, int64_t position);

/* True if the open file has at most grown. */
bool trail_holds(const struct trail *trail, int fd);

/* True if the batch belongs to the log that was read. In Raft, offset and epoch identify a record. */
bool trail_has(const struct trail *trail, const struct kmeta_batch *batch);

#endif
