/* SPDX-License-Identifier: Apache-2.0 */
/* block.h: fills blocks: decoded records of several batches, which one thread passes to another. */
#ifndef KMETA_STATE_BLOCK_H
#define KMETA_STATE_BLOCK_H

#include "kmeta/state.h"
#include "state/expect.h"
#include "state/partition_record.h"

enum { BLOCK_BATCHES = 256 };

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
	bool is_scanned; /* "first_field" is an index in the block's partitions */
	unsigned irregular;
};

/* The result of one call to the source: a batch, and its records in this block. */
struct stretch {
	enum kmeta_status status;
	struct kmeta_finding why; /* if the status is not OK */
	struct kmeta_batch batch;
	size_t begin, end; /* of its records in the block */
	bool goes_on;      /* the batch continues in the next block */
};

struct block {
	struct stretch stretches[BLOCK_BATCHES];
	struct block_record *records;
	struct expected *expected; /* of each record */
	struct kmeta_field *fields;
	struct partition_record *partitions;
	struct kmeta_finding *faults;
	uint8_t *bytes; /* of copied batches */
	size_t stretches_count, records_count, fields_count, partitions_count, faults_count,
		bytes_count;
	size_t records_capacity, expected_capacity, fields_capacity, partitions_capacity,
		faults_capacity;
	int64_t done, total; /* bytes of the source */
	bool no_memory;      /* after these records */
};

/* Reads a source into blocks. */
struct block_reader {
	struct kmeta_source *source;
	struct kmeta_dialect dialect;
	bool undecoded; /* do not decode the records */
	bool scans;     /* read records of partitions without decoding, if possible */
	uint64_t seed;  /* of the image that the records will change */
	bool (*wants)(const struct kmeta_record *record); /* decode only these; NULL: all */
	size_t enough;                                    /* about how many records fill a block */
	int64_t first_offset;                             /* see struct ahead_options */
	bool one_batch; /* one batch a block, without copying it */

	struct partition_scanner scanner;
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
