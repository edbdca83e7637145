/* SPDX-License-Identifier: Apache-2.0 */
/* no_ops.h: checks a run of no-op batches, which make up most of an idle cluster's log. */
#ifndef KMETA_RECORD_NO_OPS_H
#define KMETA_RECORD_NO_OPS_H

#include "kmeta/record.h"

/* The size of a batch with one no-op, and the most that one scan returns. */
enum { NO_OP_BATCH = 72, NO_OPS_AT_ONCE = 2048 };

/* What differs between the batches of a run, besides offset and position. */
struct no_op {
	int64_t time;
	uint32_t crc;
};

/* What each of the two lowest bytes of the timestamp adds to the CRC. Initialize with zeros. */
struct no_op_crcs {
	uint32_t of_byte[2][256];
};

/* The last offset and time that a run may have. */
struct no_op_limit {
	int64_t offset, time;
};

/*
 * Finds the valid batches that repeat the no-op at the start of "bytes": in the same epoch, with the
 * next offset, and not earlier. Returns their number, which is 0 if the first batch is not a no-op as
 * Kafka writes it. That batch must be valid, and have NO_OP_BATCH bytes.
 * "run" has room for NO_OPS_AT_ONCE, or is NULL.
 */
size_t no_ops_scan(struct no_op_crcs *crcs, struct kmeta_bytes bytes, struct no_op_limit limit,
                   struct no_op *run);

/* Turns a no-op batch into the one that is "count" places later, given the run that follows it. */
static inline void no_ops_advance(struct kmeta_batch *batch, const struct no_op *run, size_t count)
{
	batch->last_offset = batch->base_offset += (int64_t)count;
	batch->position += (int64_t)count * NO_OP_BATCH;
	batch->base_timestamp = batch->max_timestamp = run[count - 1].time;
	batch->crc = batch->computed_crc = run[count - 1].crc;
	batch->skipped = 0;
}

#endif
