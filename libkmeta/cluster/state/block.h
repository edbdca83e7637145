/* SPDX-License-Identifier: Apache-2.0 */
/* block.h: fills blocks: decoded records of several batches, which one thread passes to another. */
#ifndef KMETA_STATE_BLOCK_H
#define KMETA_STATE_BLOCK_H

#include "cluster/state/expect.h"
#include "cluster/state/partition_record.h"
#include "core/base/offset_set.h"
#include "core/log/belief.h"
#include "core/record/no_ops.h"

enum { BLOCK_BATCHES = 256, BLOCK_NO_OPS = 3 * NO_OPS_AT_ONCE };

/*
 * A record, with its fields in the block's array. "status" DAMAGED: no record, but the reason why
 * the rest of the batch cannot be read.
 */
struct block_record {
	struct kmeta_record record;
	enum kmeta_status status;
	int32_t fault;                     /* in the block's array, -1: none */
	const struct kmeta_schema *schema; /* NULL: not decoded */
	size_t first_field, fields_count;
	unsigned irregular;
};

/*
 * Each record has one. Most are usual records of partitions, and have nothing else: every cache line
 * costs time on its way to the other processor.
 */
struct block_entry {
	struct partition_scan scan; /* without a schema, "index" is that of a block_record */
	const uint8_t *value;
	int64_t timestamp;
	uint32_t index;      /* in its batch */
	uint16_t size, head; /* of the value, and of the record before that */
};

/* The result of one call to the source: a batch, and its records in this block. */
struct stretch {
	enum kmeta_status status;
	bool goes_on;   /* the batch continues in the next block */
	uint8_t belief; /* an enum belief */
	struct kmeta_batch batch;
	size_t begin, end;            /* of its entries in the block */
	uint32_t first_no_op, no_ops; /* the batches that repeat this no-op, in the block's array */
};

struct block {
	struct stretch stretches[BLOCK_BATCHES];
	struct kmeta_finding whys[BLOCK_BATCHES]; /* of stretches whose status is not OK */
	struct block_entry *entries;
	struct expected *expected; /* of each entry */
	struct block_record *records;
	struct kmeta_field *fields;
	struct kmeta_finding *faults;
	uint8_t *bytes;       /* of copied batches */
	struct no_op *no_ops; /* NULL until the first no-op */
	uint32_t no_ops_count;
	size_t stretches_count, records_count, fields_count, entries_count, faults_count,
		bytes_count;
	size_t records_capacity, expected_capacity, fields_capacity, entries_capacity,
		faults_capacity;
	int64_t done, total; /* bytes of the source */
	bool no_memory;      /* after these records */
};

/* Reads a source into blocks. */
struct block_reader {
	struct kmeta_source *source; /* NULL: there is only the batch of "has_first" */
	struct kmeta_dialect dialect;
	bool undecoded; /* do not decode the records */
	bool scans;     /* read records of partitions without decoding, if possible */
	uint64_t seed;  /* of the image that the records will change */
	bool (*wants)(const struct kmeta_record *record); /* decode only these; NULL: all */
	size_t enough;                                    /* about how many records fill a block */
	bool has_first;                                   /* "batch" is the next one */
	bool one_batch; /* one batch a block, without copying it */
	/* The 64-bit hashes of the topics whose partition records are dropped unread; no values. */
	struct table left_out;
	struct offset_set skipped; /* these records are dropped too; borrowed */

	struct partition_scanner scanner;
	struct kmeta_record record;
	struct kmeta_fields fields; /* of the current record */
	struct kmeta_batch batch;   /* the current one */
	struct kmeta_cursor cursor;
	bool in_batch;
	bool lent;  /* the current batch is borrowed from the source */
	bool ended; /* the source returned END or FAILED */
};

/* NULL: out of memory. */
KMETA_CHECKED struct block *block_new(void);
void block_free(struct block *block);

/*
 * Fills a block. If the last batch was borrowed from the source, the caller must have finished with
 * all earlier blocks.
 */
void block_fill(struct block *block, struct block_reader *reader);
void block_reader_release(struct block_reader *reader);

#endif
