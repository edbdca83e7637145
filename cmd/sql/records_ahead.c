/* SPDX-License-Identifier: Apache-2.0 */
/*
 * records_ahead.c: reads the log in a thread while SQLite uses earlier rows, and makes the column
 * "data" if needed. The thread ends at the first damage, and leaves the rest to records_scan.c.
 */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/port.h"
#include "core/base/ring.h"
#include "records.h"

/*
 * A block is large enough that passing it to another thread costs little. START_AT: use no thread
 * for smaller logs.
 */
enum { BLOCKS = 4, BLOCK_TEXT = 64 << 10, BLOCK_RECORDS = 512, START_AT = 1 << 20 };

struct made_record {
	struct kmeta_record record; /* its pointers are not valid */
	size_t batch;               /* the index of its batch in the block */
	int32_t number;             /* in its batch */
	size_t at, size;            /* its "data" in the text of the block */
};

/* Records with their data, and the headers of their batches. */
struct made_block {
	struct kmeta_batch *batches;
	struct made_record *records;
	size_t batches_count, batches_capacity, records_count, records_capacity;
	struct kmeta_buffer text;
	int64_t done, total; /* bytes of the log */
	bool is_last;
};

struct records_ahead {
	struct record_scan *scan;      /* only for the thread until it ends */
	struct kmeta_printer *printer; /* NULL: "data" is not needed */
	unsigned flags;

	struct made_block blocks[BLOCKS];
	struct made_block *block; /* the current one; NULL: none yet */
	size_t next;              /* the next of its records */

	struct ring ring;

	/* The last result of record_scan_next() in the thread. */
	enum kmeta_status status;
	struct kmeta_finding why;
};

/* ---- the thread ---- */

/* Appends the data of a record. False: it cannot be decoded. */
static bool put_record_data(struct records_ahead *a, struct kmeta_buffer *text)
{
	struct record_scan *s = a->scan;

	if (!kmeta_printer_fields(a->printer, text, &s->dialect, &s->record)) {
		if (record_scan_decode(s) != KMETA_OK)
			return false;
		kmeta_fields_json(text, &s->fields, a->flags);
	}
	return !text->failed;
}

/* Appends the record of the scan. False: it cannot be decoded, or memory ran out. */
static bool add_made_record(struct records_ahead *a, struct made_block *block)
{
	const struct record_scan *s = a->scan;
	const size_t at = block->text.size;

	if (!ARRAY_RESERVE(block->records, block->records_capacity, block->records_count + 1) ||
	    ((!s->number || !block->batches_count) &&
	     !ARRAY_APPEND(block->batches, block->batches_count, block->batches_capacity,
	                   s->batch)) ||
	    (a->printer && !put_record_data(a, &block->text)))
		return false;
	block->records[block->records_count++] =
		(struct made_record){ s->record, block->batches_count - 1, s->number, at,
		                      block->text.size - at };
	return true;
}

/* Fills a block. False: the thread must end here. */
static bool fill_block(struct records_ahead *a, struct made_block *block)
{
	bool is_sound = true;

	block->batches_count = block->records_count = block->text.size = 0;
	while (is_sound && block->text.size < BLOCK_TEXT && block->records_count < BLOCK_RECORDS) {
		a->status = record_scan_next(a->scan, &a->why);
		is_sound = a->status == KMETA_OK && add_made_record(a, block);
	}
	kmeta_source_progress(a->scan->source, &block->done, &block->total);
	return is_sound;
}

static void *run_ahead(void *context)
{
	struct records_ahead *a = context;
	bool goes_on = true;

	while (goes_on && ring_wait_for_place(&a->ring, BLOCKS)) {
		struct made_block *block = &a->blocks[a->ring.filled % BLOCKS];

		goes_on = fill_block(a, block);
		block->is_last = !goes_on;
		ring_filled(&a->ring);
	}
	return NULL;
}

/* ---- the scan ---- */

/* False for the many small scans of a join. */
static bool is_worth_it(const struct records_cursor *c)
{
	const struct kmeta_range *offsets = &c->wish.window.offsets;
	int64_t done, total;

	if ((uint64_t)offsets->last - (uint64_t)offsets->first < BLOCK_RECORDS)
		return false;
	kmeta_source_progress(c->log.source, &done, &total);
	return total - done >= START_AT && port_processors() > 1;
}

static void free_ahead(struct records_ahead *a)
{
	for (size_t i = 0; i < BLOCKS; i++) {
		free(a->blocks[i].batches);
		free(a->blocks[i].records);
		kmeta_buffer_release(&a->blocks[i].text);
	}
	kmeta_printer_free(a->printer);
	free(a);
}

void records_ahead_begin(struct records_cursor *c)
{
	struct records_ahead *a = is_worth_it(c) ? calloc(1, sizeof(*a)) : NULL;

	if (!a)
		return;
	a->scan = &c->log;
	a->flags = c->common.sql->options.flags;
	ring_begin(&a->ring);
	a->printer = c->wish.needs_data ? kmeta_printer_new(KMETA_LINE_JSON, a->flags) : NULL;
	if (a->printer || !c->wish.needs_data)
		ring_start(&a->ring, run_ahead, a);
	if (a->ring.threaded) {
		c->ahead = a;
		return;
	}
	ring_end(&a->ring);
	free_ahead(a);
}

void records_ahead_end(struct records_cursor *c)
{
	struct records_ahead *a = c->ahead;

	if (!a)
		return;
	ring_end(&a->ring);
	c->ahead = NULL;
	c->made = (struct kmeta_bytes){ 0 };
	free_ahead(a);
}

/* Returns the current block, or the next one if that is used up. NULL: there are no more. */
static struct made_block *block_at_hand(struct records_ahead *a)
{
	for (;;) {
		struct made_block *block = &a->blocks[a->ring.taken % BLOCKS];

		ring_wait_for_more(&a->ring);
		if (a->next < block->records_count)
			return block;
		if (block->is_last)
			return NULL;
		a->next = 0;
		ring_taken(&a->ring);
	}
}

bool records_ahead_next(struct records_cursor *c, enum kmeta_status *status,
                        struct kmeta_finding *why)
{
	struct records_ahead *a = c->ahead;
	struct made_block *block = a->block;
	const struct made_record *made;

	if (!block || a->next == block->records_count)
		block = a->block = block_at_hand(a);
	if (!block) {
		*status = a->status;
		*why = a->why;
		records_ahead_end(c);
		return false;
	}
	if (!a->next)
		sql_goes_on(&c->common, block->done, block->total);
	made = &block->records[a->next++];
	c->batch = &block->batches[made->batch];
	c->record = &made->record;
	c->number = made->number;
	if (made->size)
		c->made = buffer_slice(&block->text, made->at, made->size);
	return true;
}
