/* SPDX-License-Identifier: Apache-2.0 */
/* block.c: fills blocks: decoded records of several batches, which one thread passes to another. */
#include "cluster/state/block.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/log/source.h"
#include "core/record/usual_record.h"

enum {
	ENOUGH_FIELDS = 1 << 14,
	COPIED_BATCH = 1 << 18, /* bytes; larger batches are borrowed from the source */
	ROOM = 2 * COPIED_BATCH
};

/* ---- arrays ---- */

static bool has_room_for_entry(struct block *b)
{
	const size_t count = b->entries_count + 1;

	if (count <= b->entries_capacity && count <= b->expected_capacity)
		return true;
	b->no_memory = !ARRAY_RESERVE(b->entries, b->entries_capacity, count) ||
	               !ARRAY_RESERVE(b->expected, b->expected_capacity, count);
	return !b->no_memory;
}

static struct block_record *add_record(struct block *b, struct block_entry *entry,
                                       enum kmeta_status status, const struct kmeta_record *record)
{
	b->no_memory = !ARRAY_RESERVE(b->records, b->records_capacity, b->records_count + 1);
	if (b->no_memory)
		return NULL;
	entry->scan.schema = NULL;
	entry->index = (uint32_t)b->records_count++;
	b->records[entry->index] =
		(struct block_record){ .record = *record, .status = status, .fault = -1 };
	return b->records + entry->index;
}

static void add_fault(struct block *b, struct block_record *record, const struct kmeta_finding *why)
{
	b->no_memory = !ARRAY_APPEND(b->faults, b->faults_count, b->faults_capacity, *why);
	if (!b->no_memory)
		record->fault = (int32_t)b->faults_count - 1;
}

static void add_fields(struct block *b, struct block_record *record,
                       const struct kmeta_fields *fields)
{
	b->no_memory =
		!ARRAY_RESERVE(b->fields, b->fields_capacity, b->fields_count + fields->count);
	if (b->no_memory)
		return;
	for (size_t i = 0; i < fields->count; i++)
		b->fields[b->fields_count + i] = fields->at[i];
	record->schema = fields->schema;
	record->first_field = b->fields_count;
	record->fields_count = fields->count;
	record->irregular = fields->irregular;
	b->fields_count += fields->count;
}

/* ---- records ---- */

static void decode(struct block *b, struct block_reader *r, struct block_record *record)
{
	struct kmeta_finding why;

	switch (kmeta_decode(&r->dialect, &record->record, &r->fields, &why)) {
	case KMETA_OK:
		add_fields(b, record, &r->fields);
		break;
	case KMETA_DAMAGED:
		why.file = r->batch.file;
		add_fault(b, record, &why);
		break;
	default:
		b->no_memory = true;
	}
}

/* Reads the record of a partition without decoding it. False: it must be decoded. */
static bool scan_partition(struct block_entry *entry, struct block_reader *r,
                           const struct kmeta_record *record)
{
	if (!r->scans || !record_is_about_partition(record) || record->key.data ||
	    record->headers.data || record->body != IMAGE_FRAME ||
	    !partition_record_scan(&entry->scan, &r->scanner, &r->dialect, record))
		return false;
	entry->value = record->value.data;
	entry->timestamp = record->timestamp;
	entry->index = (uint32_t)r->cursor.index - 1;
	entry->size = (uint16_t)record->value.size;
	entry->head = (uint16_t)(record->value_position - record->position);
	return true;
}

/* False: the record is dropped, or memory ran out. */
static bool fill_entry(struct block *b, struct block_reader *r, enum kmeta_status status,
                       const struct kmeta_record *record, const struct kmeta_finding *why)
{
	struct block_entry *entry = &b->entries[b->entries_count];
	const bool is_wanted =
		status == KMETA_OK && !r->undecoded && (!r->wants || r->wants(record));
	const struct expected expected =
		is_wanted ? expected_of(r->seed, record) : (struct expected){ .id = -1 };
	struct block_record *whole;

	if (r->left_out.count && expected.id >= 0 &&
	    table_likely(&r->left_out, expected.topic_hash))
		return false;
	b->expected[b->entries_count] = expected;
	if (is_wanted && scan_partition(entry, r, record))
		return true;
	whole = add_record(b, entry, status, record);
	if (whole && status == KMETA_DAMAGED)
		add_fault(b, whole, why);
	else if (whole && is_wanted)
		decode(b, r, whole);
	return !b->no_memory;
}

static bool has_enough(const struct block *b, const struct block_reader *r)
{
	return b->entries_count >= r->enough || b->fields_count >= ENOUGH_FIELDS;
}

/* Adds records of the current batch until the block is full. */
static void fill_records(struct block *b, struct block_reader *r, struct stretch *s)
{
	s->begin = b->entries_count;
	/* Only a borrowed batch may continue in the next block. */
	while (r->in_batch && !b->no_memory && !(r->lent && has_enough(b, r))) {
		struct kmeta_finding why;
		const enum kmeta_status status =
			read_usual_record(&r->batch, &r->cursor, &r->record)
				? KMETA_OK
				: kmeta_batch_next(&r->batch, &r->cursor, &r->record, &why);

		r->in_batch = status != KMETA_END;
		if (status == KMETA_OK && offset_set_has(&r->skipped, r->record.offset))
			continue;
		if (!r->in_batch || !has_room_for_entry(b))
			break;
		if (fill_entry(b, r, status, &r->record, &why))
			b->entries_count++;
	}
	s->end = b->entries_count;
	s->goes_on = r->in_batch;
}

/* ---- batches ---- */

/*
 * The memory of a batch is valid until the next read. Copies a batch that is not very large, so
 * that the source can be read on at once.
 */
static void keep_bytes(struct block *b, struct block_reader *r)
{
	struct kmeta_bytes *records = &r->batch.records;

	r->lent = r->one_batch || records->size > COPIED_BATCH;
	if (r->lent || !records->size)
		return;
	memcpy(b->bytes + b->bytes_count, records->data, records->size);
	records->data = b->bytes + b->bytes_count;
	b->bytes_count += records->size;
}

static void read_batch(struct block *b, struct block_reader *r, struct stretch *s)
{
	if (!r->has_first)
		r->batch = (struct kmeta_batch){ 0 };
	s->status = r->has_first ? KMETA_OK
	            : !r->source
	                    ? KMETA_END
	                    : kmeta_source_next(r->source, &r->batch, &b->whys[s - b->stretches]);
	r->lent = r->has_first = false;
	r->ended = s->status == KMETA_END || s->status == KMETA_FAILED;
	r->in_batch = s->status == KMETA_OK;
	r->cursor = (struct kmeta_cursor){ 0 };
	if (r->in_batch)
		keep_bytes(b, r);
	else
		r->batch.records = (struct kmeta_bytes){ 0 };
}

/* A no-op that cannot be decoded needs a finding for each record. */
static void add_no_op_run(struct block *b, struct block_reader *r, struct stretch *s)
{
	s->no_ops = 0;
	if (s->batch.size != NO_OP_BATCH || s->status != KMETA_OK || r->in_batch || !r->source ||
	    b->faults_count || b->no_memory)
		return;
	if (!b->no_ops)
		b->no_ops = malloc(BLOCK_NO_OPS * sizeof(*b->no_ops));
	if (b->no_ops)
		s->no_ops = (uint32_t)source_take_no_ops(r->source, b->no_ops + b->no_ops_count);
	s->first_no_op = b->no_ops_count;
	b->no_ops_count += s->no_ops;
}

/* ---- blocks ---- */

struct block *block_new(void)
{
	struct block *b = calloc(1, sizeof(*b));

	if (!b)
		return NULL;
	b->bytes = malloc(ROOM);
	if (b->bytes)
		return b;
	free(b);
	return NULL;
}

void block_free(struct block *block)
{
	if (!block)
		return;
	free(block->records);
	free(block->expected);
	free(block->fields);
	free(block->entries);
	free(block->faults);
	free(block->bytes);
	free(block->no_ops);
	free(block);
}

static bool takes_more(const struct block *b, const struct block_reader *r)
{
	return !r->ended && !r->lent && !b->no_memory && !has_enough(b, r) &&
	       b->bytes_count <= ROOM - COPIED_BATCH && b->stretches_count < BLOCK_BATCHES &&
	       b->no_ops_count <= BLOCK_NO_OPS - NO_OPS_AT_ONCE;
}

void block_fill(struct block *block, struct block_reader *reader)
{
	block->stretches_count = block->records_count = block->fields_count = block->entries_count =
		0;
	block->faults_count = block->bytes_count = block->no_ops_count = 0;
	block->no_memory = false;
	do {
		struct stretch *s = &block->stretches[block->stretches_count++];

		if (reader->in_batch)
			s->status = KMETA_OK;
		else
			read_batch(block, reader, s);
		s->batch = reader->batch;
		s->belief = (uint8_t)(reader->source ? source_belief(reader->source) : BELIEVED);
		fill_records(block, reader, s);
		add_no_op_run(block, reader, s);
	} while (takes_more(block, reader));
	if (reader->source)
		kmeta_source_progress(reader->source, &block->done, &block->total);
}

void block_reader_release(struct block_reader *reader)
{
	kmeta_fields_release(&reader->fields);
	table_release(&reader->left_out);
}
