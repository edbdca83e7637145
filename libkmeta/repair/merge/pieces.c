/* SPDX-License-Identifier: Apache-2.0 */
/* pieces.c: groups batches into pieces, and cuts those of all copies at the same places. */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/search.h"
#include "core/base/table.h"
#include "core/record/batch.h"
#include "repair/merge/copy.h"

/* For each copy, to bound the memory for hostile input. */
enum { PIECES_LIMIT = 1 << 18 };

int64_t piece_end(const struct piece *p)
{
	return p->base.value + p->records;
}

struct splice_part piece_extent(const struct piece *p)
{
	return (struct splice_part){ .name = p->file->name,
		                     .path = p->file->spool.path,
		                     .copy = p->copy->number,
		                     .position = p->position,
		                     .base = p->base.value,
		                     .end = piece_end(p),
		                     .epoch = (int32_t)p->epoch.value,
		                     .stored_epoch = (int32_t)p->epoch.stored };
}

/* The highest bit sets it apart from all offsets. */
static uint64_t id_of_batch(const struct kmeta_merge *m, const struct kmeta_batch *batch)
{
	return table_mix(table_mix(0, (uint64_t)batch->max_timestamp),
	                 m->has_inexact
	                         ? (uint64_t)batch->base_offset << 32 | (uint32_t)batch->count
	                         : (uint64_t)batch->size << 32 | batch->crc) |
	       UINT64_C(1) << 63;
}

enum kmeta_status pieces_add(struct kmeta_merge *m, const struct copy_file *file,
                             const struct kmeta_batch *batch, bool is_cut,
                             struct kmeta_finding *why)
{
	const int64_t base = (uint64_t)batch->base_offset > OFFSET_LIMIT ? -1 : batch->base_offset;
	const bool opens_epoch = control_is_leader_change(batch_control_type(batch));
	struct piece *p = m->pieces_count ? &m->pieces[m->pieces_count - 1] : NULL;

	if (!p || is_cut || opens_epoch || p->file != file || p->end_position != batch->position ||
	    p->base.value < 0 || piece_end(p) != base || p->epoch.value != batch->epoch) {
		if (m->pieces_count / m->count == PIECES_LIMIT)
			return finding_set(why, KMETA_TOO_LARGE, "the logs are too fragmented");
		if (!ARRAY_RESERVE(m->pieces, m->pieces_capacity, m->pieces_count + 1))
			return finding_memory(why);
		p = &m->pieces[m->pieces_count++];
		*p = (struct piece){ .copy = file->copy,
			             .file = file,
			             .position = batch->position,
			             .base = { base, base, 0 },
			             .epoch = { batch->epoch, batch->epoch, 0 },
			             .opens_epoch = opens_epoch };
	}
	p->last_id = id_of_batch(m, batch);
	p->id = p->id * 31 + p->last_id;
	p->end_position = batch->position + batch->size;
	p->records += batch->count;
	p->headers++;
	if (m->options.progress &&
	    !m->options.progress(m->options.context, p->end_position, file->size))
		return finding_stopped(why);
	return KMETA_OK;
}

static void add_cut(struct kmeta_buffer *cuts, int64_t number)
{
	buffer_add(cuts, &number, sizeof(number));
}

static inline bool has_cut(const struct kmeta_buffer *cuts, int64_t first, int64_t last)
{
	const int64_t *at = (const void *)cuts->at;
	const size_t i = count_up_to(at, cuts->size / sizeof(*at), sizeof(*at), last);

	return i && at[i - 1] >= first;
}

static int by_cut(const void *a, const void *b)
{
	return order_by(*(const int64_t *)a, *(const int64_t *)b, 0);
}

/* Lists the offsets where anything begins or ends, and the ids of batches whose offset is in doubt. */
static void list_cuts(const struct kmeta_merge *m, struct kmeta_buffer *cuts)
{
	for (size_t i = 0; i < m->pieces_count; i++) {
		add_cut(cuts, m->pieces[i].base.value);
		add_cut(cuts, piece_end(&m->pieces[i]));
		if (m->pieces[i].headers < FIRM)
			add_cut(cuts, (int64_t)m->pieces[i].last_id);
	}
	for (size_t i = 0; i < m->checkpoints_count; i++) {
		add_cut(cuts, m->checkpoints[i].end_offset - 1);
		add_cut(cuts, m->checkpoints[i].end_offset);
	}
	for (const struct copy *c = m->copies; c < m->copies + m->count; c++) {
		for (size_t i = 0; i < c->epochs_count; i++)
			add_cut(cuts, c->epochs[i].offset);
		for (size_t i = 0; i < c->files_count; i++)
			add_cut(cuts, c->files[i].named);
	}
	array_sort(cuts->at, cuts->size / sizeof(int64_t), sizeof(int64_t), by_cut);
}

static enum kmeta_status cut_piece(struct kmeta_merge *m, const struct piece *whole,
                                   const struct kmeta_buffer *cuts, struct kmeta_finding *why)
{
	const struct splice_part extent = piece_extent(whole);
	uint64_t last_doubted = 0;
	struct kmeta_batch batch;
	enum kmeta_status status;

	while ((status = splice_next_in(&m->reader, &extent, &batch, why)) == KMETA_OK) {
		const uint64_t id = id_of_batch(m, &batch);
		const uint64_t doubted = has_cut(cuts, (int64_t)id, (int64_t)id) ? id : 0;
		/* A row of equal batches stays one piece. */
		const bool is_cut = doubted != last_doubted ||
		                    has_cut(cuts, batch.base_offset, batch.last_offset);

		if (pieces_add(m, whole->file, &batch, is_cut, why) != KMETA_OK)
			return KMETA_FAILED;
		m->pieces[m->pieces_count - 1].headers = whole->headers;
		m->pieces[m->pieces_count - 1].is_stale = whole->is_stale;
		m->pieces[m->pieces_count - 1].is_left_over = whole->is_left_over;
		last_doubted = doubted;
	}
	return status == KMETA_END ? KMETA_OK : status;
}

enum kmeta_status pieces_cut(struct kmeta_merge *m, struct kmeta_finding *why)
{
	struct piece *const whole = m->pieces;
	const size_t count = m->pieces_count;
	struct kmeta_buffer cuts = { 0 };
	enum kmeta_status status;

	list_cuts(m, &cuts);
	status = cuts.failed ? finding_memory(why) : KMETA_OK;
	m->pieces = NULL;
	m->pieces_count = m->pieces_capacity = 0;
	for (size_t i = 0; i < count && status == KMETA_OK; i++)
		status = cut_piece(m, &whole[i], &cuts, why);
	kmeta_buffer_release(&cuts);
	free(whole);
	return status;
}
