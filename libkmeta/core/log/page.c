/* SPDX-License-Identifier: Apache-2.0 */
/* page.c: builds a page from batches and damage. */
#include "core/log/page.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/search.h"
#include "core/record/batch.h"

/*
 * PAGE_KEPT: a page frees its memory if it grew beyond this size. BATCH_ROWS: so many of the
 * shortest metadata records fit into Kafka's largest batch; a hostile batch may have millions, which
 * must not fill the memory with rows.
 */
enum { PAGE_KEPT = 4 << 20, BATCH_ROWS = (8 << 20) / 11 };

/* The memory that the page's pointers lead into. */
struct kmeta_page_memory {
	struct kmeta_batch *batches;
	struct kmeta_page_damage *damage;
	struct kmeta_row *rows;
	size_t batches_capacity, damage_capacity, rows_capacity;
	struct kmeta_buffer bytes;   /* records of the batches */
	struct kmeta_buffer doubted; /* the numbers of batches that are not believed, as int64_t */
};

void kmeta_page_release(struct kmeta_page *page)
{
	struct kmeta_page_memory *m = page->memory;

	if (m) {
		free(m->rows);
		free(m->batches);
		free(m->damage);
		kmeta_buffer_release(&m->bytes);
		kmeta_buffer_release(&m->doubted);
		free(m);
	}
	*page = (struct kmeta_page){ 0 };
}

size_t kmeta_page_memory(const struct kmeta_page *page)
{
	const struct kmeta_page_memory *m = page->memory;

	return m ? m->batches_capacity * sizeof(*m->batches) +
	                       m->damage_capacity * sizeof(*m->damage) +
	                       m->rows_capacity * sizeof(*m->rows) + m->bytes.capacity +
	                       m->doubted.capacity
	         : 0;
}

bool page_begin(struct kmeta_page *page, size_t file, int64_t position)
{
	if (kmeta_page_memory(page) > PAGE_KEPT)
		kmeta_page_release(page);
	if (!page->memory)
		page->memory = calloc(1, sizeof(*page->memory));
	if (!page->memory)
		return false;
	page->batches_count = page->damage_count = page->rows_count = 0;
	page->memory->bytes.size = page->memory->doubted.size = 0;
	page->file = file;
	page->begin = page->end = position;
	return true;
}

size_t page_bytes(const struct kmeta_page *page)
{
	return page->memory->bytes.size;
}

void page_move_file_name(struct kmeta_page *page, const char *name)
{
	for (size_t i = 0; i < page->batches_count; i++)
		page->memory->batches[i].file = name;
}

/* ---- batches and damage ---- */

/* "batch" is the number of the batch that contains the damage or follows it. */
static bool add_damage_to(struct kmeta_page *page, size_t batch,
                          const struct kmeta_finding *finding)
{
	struct kmeta_page_memory *m = page->memory;

	if (!ARRAY_RESERVE(m->damage, m->damage_capacity, page->damage_count + 1))
		return false;
	m->damage[page->damage_count] = (struct kmeta_page_damage){ batch, *finding };
	/* These bytes are no batch, so their row has no offset. */
	if (finding->code == KMETA_BAD_MAGIC)
		m->damage[page->damage_count].finding.offset = -1;
	page->damage_count++;
	page->damage = m->damage;
	return true;
}

bool page_add_damage(struct kmeta_page *page, const struct kmeta_finding *finding)
{
	return add_damage_to(page, page->batches_count, finding);
}

/* The bytes of the records that become rows: at most BATCH_ROWS records. */
static struct kmeta_bytes bytes_for_rows(const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* add_record_rows() reports it */
	struct kmeta_bytes bytes = batch->records;

	if (bytes.size < (size_t)BATCH_ROWS * SMALLEST_RECORD)
		return bytes;
	for (int32_t i = 0; i < BATCH_ROWS; i++)
		if (kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_END)
			return bytes;
	bytes.size = cursor.at;
	return bytes;
}

bool page_add_batch(struct kmeta_page *page, const struct kmeta_batch *batch, bool is_believed)
{
	const struct kmeta_bytes bytes = bytes_for_rows(batch);
	struct kmeta_page_memory *m = page->memory;

	if (!ARRAY_RESERVE(m->batches, m->batches_capacity, page->batches_count + 1))
		return false;
	if (!is_believed)
		buffer_add(&m->doubted, &(int64_t){ (int64_t)page->batches_count },
		           sizeof(int64_t));
	m->batches[page->batches_count++] = *batch;
	page->batches = m->batches;
	m->batches[page->batches_count - 1].records = bytes;
	kmeta_buffer_add(&m->bytes, bytes.data, bytes.size);
	return !m->bytes.failed && !m->doubted.failed;
}

bool page_believes_jump(const struct kmeta_page *page, size_t batch)
{
	const struct kmeta_buffer *doubted = &page->memory->doubted;
	const int64_t *numbers = (const void *)doubted->at;
	const size_t count = count_up_to(numbers, doubted->size / sizeof(*numbers),
	                                 sizeof(*numbers), (int64_t)batch);

	return !count || numbers[count - 1] < (int64_t)batch - 1;
}

/* ---- rows ---- */

bool kmeta_row_is_no_op(const struct kmeta_row *row)
{
	return row->damage < 0 && !row->record.control && row->record.type == KMETA_NO_OP_RECORD;
}

bool kmeta_row_is_leader_change(const struct kmeta_row *row)
{
	return row->damage < 0 && row->record.control &&
	       control_is_leader_change((int)row->record.type);
}

static struct kmeta_row *add_row(struct kmeta_page *page, int64_t position, int32_t index)
{
	struct kmeta_page_memory *m = page->memory;
	struct kmeta_row *row;

	if (!ARRAY_RESERVE(m->rows, m->rows_capacity, page->rows_count + 1))
		return NULL;
	page->rows = m->rows;
	row = m->rows + page->rows_count++;
	*row = (struct kmeta_row){ .place = { page->file, position, index }, .damage = -1 };
	return row;
}

/* "position" is that of the batch if the damage is inside one. */
static bool add_damage_row(struct kmeta_page *page, size_t damage, int64_t position, int32_t index)
{
	struct kmeta_row *row = add_row(page, position, index);

	if (!row)
		return false;
	row->damage = (int32_t)damage;
	row->batch = page->damage[damage].batch;
	return true;
}

/* Adds one row of damage for the rest of a batch that has too many records. */
static bool add_rest_row(struct kmeta_page *page, size_t number)
{
	const struct kmeta_batch *batch = &page->batches[number];
	struct kmeta_finding why;

	finding_set(&why, KMETA_TOO_LARGE, "the batch has %d records; reading only the first %d",
	            batch->count, BATCH_ROWS);
	why.file = batch->file;
	why.position = batch->position;
	return add_damage_to(page, number, &why) &&
	       add_damage_row(page, page->damage_count - 1, batch->position, BATCH_ROWS);
}

/* Adds a row for each record, and one for each fault between them. */
static bool add_record_rows(struct kmeta_page *page, size_t number)
{
	const struct kmeta_batch *batch = &page->batches[number];
	struct kmeta_cursor cursor = { 0 };

	for (int32_t index = 0;;) {
		struct kmeta_finding why;
		struct kmeta_record record;
		enum kmeta_status status;
		struct kmeta_row *row;

		if (index == BATCH_ROWS && batch->count != BATCH_ROWS &&
		    cursor.at == batch->records.size)
			return add_rest_row(page, number);
		status = kmeta_batch_next(batch, &cursor, &record, &why);
		if (status == KMETA_END)
			return true;
		if (status != KMETA_OK)
			why.file = batch->file;
		/* A batch that is damaged as a whole was reported already. */
		if (status != KMETA_OK && batch->valid &&
		    (!add_damage_to(page, number, &why) ||
		     !add_damage_row(page, page->damage_count - 1, batch->position, index++)))
			return false;
		if (status != KMETA_OK && why.code != KMETA_BAD_OFFSET)
			continue;
		row = add_row(page, batch->position, index++);
		if (!row)
			return false;
		row->batch = number;
		row->record = record;
	}
}

/*
 * Called after all batches were added, because the buffer that records point into may move until
 * then.
 */
bool page_add_rows(struct kmeta_page *page)
{
	const size_t outside = page->damage_count;
	const uint8_t *at = (const uint8_t *)page->memory->bytes.at;
	size_t damage = 0;

	for (size_t i = 0; i <= page->batches_count; i++) {
		for (; damage < outside && page->damage[damage].batch == i; damage++) {
			int64_t position = page->damage[damage].finding.position;

			/* A page may begin behind the place where a compressed file is cut. */
			if (position < page->begin)
				position = page->begin;
			if (!add_damage_row(page, damage, position, -1))
				return false;
		}
		if (i == page->batches_count)
			break;
		page->memory->batches[i].records.data = at;
		at += page->batches[i].records.size;
		if (!add_record_rows(page, i))
			return false;
	}
	return true;
}
