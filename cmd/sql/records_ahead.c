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

/* Whole batches, with the data of their records. */
struct made_block {
	struct kmeta_batch *batches;
	struct made_record *records;
	size_t batches_count, batches_capacity, records_count, records_capacity;
	struct kmeta_buffer text;
	int64_t done, total; /* bytes of the log */
	bool is_last;
};

struct records_ahead {
	struct kmeta_source *source; /* only for the thread until it ends */
	struct kmeta_dialect dialect;
	struct kmeta_printer *printer; /* NULL: "data" is not needed */
	unsigned flags;
	struct kmeta_fields fields;

	struct made_block blocks[BLOCKS];
	struct made_block *block; /* the current one; NULL: none yet */
	size_t next;              /* the next of its records */

	struct ring ring;

	/* The last result of kmeta_source_next() in the thread. */
	enum kmeta_status status;
	struct kmeta_batch batch;
	struct kmeta_finding damage;
};

/* ---- the thread ---- */

/* Appends the data of a record. False: it cannot be decoded. */
static bool put_record_data(struct records_ahead *a, struct kmeta_buffer *text,
                            struct made_record *made)
{
	struct kmeta_finding ignored; /* records_decode() reports it */

	made->at = text->size;
	if (!kmeta_printer_fields(a->printer, text, &a->dialect, &made->record)) {
		if (kmeta_decode_to_print(&a->dialect, &made->record, &a->fields, &ignored) !=
		    KMETA_OK)
			return false;
		kmeta_fields_json(text, &a->fields, a->flags);
	}
	made->size = text->size - made->at;
	return !text->failed;
}

/* Appends the next record of a batch. FAILED: the batch has damage, or memory ran out. */
static enum kmeta_status add_made_record(struct records_ahead *a, struct made_block *block,
                                         const struct kmeta_batch *batch, struct kmeta_cursor *at)
{
	struct made_record *made;
	struct kmeta_finding ignored; /* records_step() reports it */
	enum kmeta_status status;

	if (!ARRAY_RESERVE(block->records, block->records_capacity, block->records_count + 1))
		return KMETA_FAILED;
	made = &block->records[block->records_count];
	made->batch = block->batches_count;
	made->number = at->index;
	made->size = 0;
	status = kmeta_batch_next(batch, at, &made->record, &ignored);
	if (status != KMETA_OK)
		return status == KMETA_END ? KMETA_END : KMETA_FAILED;
	if (a->printer && !put_record_data(a, &block->text, made))
		return KMETA_FAILED;
	block->records_count++;
	return KMETA_OK;
}

/* Appends a batch. False: part of it is damaged, and nothing was added. */
static bool add_made_batch(struct records_ahead *a, struct made_block *block,
                           const struct kmeta_batch *batch)
{
	const struct kmeta_dialect before = a->dialect;
	const size_t records = block->records_count, text = block->text.size;
	struct kmeta_cursor at = { 0 };
	enum kmeta_status status = KMETA_OK;

	if (!ARRAY_RESERVE(block->batches, block->batches_capacity, block->batches_count + 1))
		return false;
	while (status == KMETA_OK)
		status = add_made_record(a, block, batch, &at);
	if (status == KMETA_END) {
		block->batches[block->batches_count++] = *batch;
		return true;
	}
	a->dialect = before;
	block->records_count = records;
	block->text.size = text;
	return false;
}

/* Fills a block. False: the thread must end here. */
static bool fill_block(struct records_ahead *a, struct made_block *block)
{
	bool is_sound = true;

	block->batches_count = block->records_count = block->text.size = 0;
	while (is_sound && block->text.size < BLOCK_TEXT && block->records_count < BLOCK_RECORDS) {
		a->status = kmeta_source_next(a->source, &a->batch, &a->damage);
		is_sound = a->status == KMETA_OK && add_made_batch(a, block, &a->batch);
	}
	kmeta_source_progress(a->source, &block->done, &block->total);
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
	const struct kmeta_range *offsets = &c->wish.offsets;
	int64_t done, total;

	if ((uint64_t)offsets->last - (uint64_t)offsets->first < BLOCK_RECORDS)
		return false;
	kmeta_source_progress(c->source, &done, &total);
	return total - done >= START_AT && port_processors() > 1;
}

static void free_ahead(struct records_ahead *a)
{
	for (size_t i = 0; i < BLOCKS; i++) {
		free(a->blocks[i].batches);
		free(a->blocks[i].records);
		kmeta_buffer_release(&a->blocks[i].text);
	}
	kmeta_fields_release(&a->fields);
	kmeta_printer_free(a->printer);
	free(a);
}

void records_ahead_begin(struct records_cursor *c)
{
	struct records_ahead *a = is_worth_it(c) ? calloc(1, sizeof(*a)) : NULL;

	if (!a)
		return;
	a->source = c->source;
	a->dialect = c->dialect;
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

void records_ahead_progress(const struct records_cursor *c, int64_t *done, int64_t *total)
{
	*done = c->ahead->block->done;
	*total = c->ahead->block->total;
}

void records_ahead_end(struct records_cursor *c)
{
	struct records_ahead *a = c->ahead;

	if (!a)
		return;
	ring_end(&a->ring);
	c->dialect = a->dialect;
	c->has_rest = true;
	c->rest = a->status;
	c->batch = a->batch;
	c->damage = a->damage;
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

bool records_ahead_next(struct records_cursor *c, bool *is_new_batch)
{
	struct records_ahead *a = c->ahead;
	struct made_block *block = a->block;
	const struct made_record *made;

	if (!block || a->next == block->records_count)
		block = a->block = block_at_hand(a);
	if (!block)
		return false;
	made = &block->records[a->next];
	*is_new_batch = !a->next || made->batch != made[-1].batch;
	if (*is_new_batch)
		c->batch = block->batches[made->batch];
	a->next++;
	c->record = &made->record;
	c->number = made->number;
	if (made->size)
		c->made = buffer_slice(&block->text, made->at, made->size);
	return true;
}
