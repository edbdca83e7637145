/* SPDX-License-Identifier: Apache-2.0 */
/* pair.c: compares two logs offset by offset. */
#include "pair.h"

#include <stdlib.h>
#include <string.h>

#include "cluster/changes/logs.h"
#include "core/base/buffer.h"
#include "core/log/source.h"
#include "names.h"

/* FOLD_LIMIT is the longest run of no-ops in one row, so that reading a row does not take long. */
enum { FOLD_LIMIT = 10000, FIRST_STEP = 256, STEPS = 4 };

/* ---- one log, record by record ---- */

struct reader {
	struct kmeta_source *source;
	struct kmeta_batch batch;
	struct kmeta_cursor cursor;
	struct kmeta_record record;
	int64_t from;
	bool in_batch, has_record;
	bool passed_damage; /* before this record */
};

static bool reader_open(struct reader *r, const char *path, const struct kmeta_point *until,
                        int64_t from, int64_t end)
{
	const struct kmeta_range offsets = { from, end - 1 };
	const struct kmeta_source_options options = { .size = sizeof(options),
		                                      .offsets = &offsets,
		                                      .until = until };
	struct kmeta_finding ignored; /* the comparison reports what is wrong with a log */

	*r = (struct reader){ .from = from };
	return source_open(&r->source, path, &options, &ignored) == KMETA_OK;
}

static void reader_next_batch(struct reader *r)
{
	struct kmeta_finding ignored; /* the view shows only that there is damage */
	enum kmeta_status status;

	do {
		status = kmeta_source_next(r->source, &r->batch, &ignored);
		r->passed_damage |= status == KMETA_DAMAGED || status == KMETA_FAILED;
	} while (status == KMETA_DAMAGED);
	r->cursor = (struct kmeta_cursor){ 0 };
	r->in_batch = status == KMETA_OK;
}

/* Reads the next record of the current batch. */
static void next_record(struct reader *r)
{
	struct kmeta_finding ignored;

	r->has_record = false;
	while (r->in_batch && !r->has_record) {
		const enum kmeta_status status =
			kmeta_batch_next(&r->batch, &r->cursor, &r->record, &ignored);

		r->passed_damage |= status == KMETA_DAMAGED;
		r->in_batch = status == KMETA_OK;
		r->has_record = r->in_batch && r->record.offset >= r->from;
	}
}

/* ---- both ---- */

/*
 * Reads the next record of each log, if there is one. With "skips", it skips batches that are
 * equal.
 */
static void advance(struct reader readers[PAIR], bool skips)
{
	struct reader *a = &readers[0], *b = &readers[1];

	for (int i = 0; i < PAIR; i++)
		if (!readers[i].has_record)
			next_record(&readers[i]);
	while (!a->has_record && !b->has_record) {
		reader_next_batch(a);
		reader_next_batch(b);
		if (!a->in_batch && !b->in_batch)
			return;
		if (skips && a->in_batch && b->in_batch && logs_same_batch(&a->batch, &b->batch))
			continue;
		next_record(a);
		next_record(b);
	}
	for (int i = 0; i < PAIR; i++)
		while (!readers[i].has_record) {
			reader_next_batch(&readers[i]);
			if (!readers[i].in_batch)
				break;
			next_record(&readers[i]);
		}
}

static bool same_records(const struct reader readers[PAIR])
{
	const struct reader *a = &readers[0], *b = &readers[1];

	return a->batch.epoch == b->batch.epoch && a->record.timestamp == b->record.timestamp &&
	       a->record.control == b->record.control && a->record.type == b->record.type &&
	       bytes_equal(a->record.value, b->record.value);
}

/* Gets the next offset, and which logs have a record there. Returns false at the end of both. */
static bool pair_next_offset(const struct reader readers[PAIR], int64_t *offset, bool there[PAIR])
{
	*offset = INT64_MAX;
	for (int i = 0; i < PAIR; i++)
		if (readers[i].has_record && readers[i].record.offset < *offset)
			*offset = readers[i].record.offset;
	for (int i = 0; i < PAIR; i++)
		there[i] = readers[i].has_record && readers[i].record.offset == *offset;
	return there[0] || there[1];
}

static enum relation relation_of(const struct reader readers[PAIR], const bool there[PAIR])
{
	const struct reader *missing = there[0] ? &readers[1] : &readers[0];

	if (there[0] && there[1])
		return same_records(readers) ? RELATION_SAME : RELATION_OTHER;
	if (missing->passed_damage)
		return RELATION_HIDDEN;
	return there[0] ? RELATION_ONLY_FIRST : RELATION_ONLY_SECOND;
}

/* Damage before this record does not hide later ones. */
static void leave_records(struct reader readers[PAIR], const bool there[PAIR])
{
	for (int i = 0; i < PAIR; i++)
		if (there[i])
			readers[i].has_record = readers[i].passed_damage = false;
}

static bool open_both(struct reader readers[PAIR], const struct pair *pair, int64_t from,
                      int64_t end)
{
	const bool first = reader_open(&readers[0], pair->paths[0], NULL, from, end);
	const bool second = reader_open(&readers[1], pair->paths[1], pair->until, from, end);

	return first && second;
}

static void close_both(struct reader readers[PAIR])
{
	for (int i = 0; i < PAIR; i++)
		kmeta_source_close(readers[i].source);
}

/* ---- rows ---- */

void pair_rows_release(struct pair_rows *rows)
{
	free(rows->at);
	kmeta_buffer_release(&rows->bytes);
	*rows = (struct pair_rows){ 0 };
}

struct kmeta_bytes pair_text(const struct pair_rows *rows, const struct pair_row *row, int log)
{
	const struct kmeta_bytes none = { 0 };

	return row->sizes[log] ? buffer_slice(&rows->bytes, row->texts[log], row->sizes[log])
	                       : none;
}

/* They follow the text, since most rows are only counted, and have none. */
struct line_parts pair_parts(const struct pair_rows *rows, const struct pair_row *row, int log)
{
	struct line_parts parts = { 0 };

	if (row->sizes[log] && !rows->bytes.failed)
		memcpy(&parts, rows->bytes.at + row->texts[log] + row->sizes[log], sizeof(parts));
	return parts;
}

/* "topics" has the names that only this log has, or is NULL. */
static void print_record(const struct pair_printer *p, const struct reader *r,
                         const struct kmeta_topics *topics, struct kmeta_buffer *out)
{
	struct kmeta_dialect dialect = kmeta_timeline_dialect(p->timeline);
	struct kmeta_fields fields = { 0 };
	struct kmeta_line line = { .batch = &r->batch, .record = &r->record };
	struct kmeta_finding why;

	if (kmeta_decode_to_print(&dialect, &r->record, &fields, &why) == KMETA_OK)
		line.fields = &fields;
	else
		line.error = &why;
	line.topics = names_for(&fields, topics, kmeta_timeline_lock_topics(p->timeline));
	kmeta_text(out, p->text, &line, p->flags | SHOW_MARKS);
	kmeta_timeline_unlock_topics(p->timeline);
	kmeta_fields_release(&fields);
}

static void print_row(const struct pair_printer *p, const struct reader readers[PAIR],
                      const bool there[PAIR], struct kmeta_buffer *out, struct pair_row *row)
{
	for (int i = 0; i < PAIR && p->text; i++) {
		struct line_parts parts;

		if (!there[i])
			continue;
		row->texts[i] = out->size;
		print_record(p, &readers[i], i ? p->topics : NULL, out);
		while (out->size > row->texts[i] && out->at[out->size - 1] == '\n')
			out->size--;
		parts = line_parts_take(out, row->texts[i]);
		row->sizes[i] = out->size - row->texts[i];
		buffer_add(out, &parts, sizeof(parts));
	}
}

static bool is_no_op(const struct reader readers[PAIR], const bool there[PAIR])
{
	for (int i = 0; i < PAIR; i++)
		if (there[i] &&
		    (readers[i].record.control || readers[i].record.type != KMETA_NO_OP_RECORD))
			return false;
	return true;
}

static bool no_ops_go_on(const struct pair_row *row, const struct pair_row *before)
{
	return row->is_no_op && before->is_no_op && row->relation == before->relation &&
	       row->first == before->last + 1 && row->first - before->first < FOLD_LIMIT;
}

bool pair_read(const struct pair *pair, const struct pair_printer *printer, int64_t from,
               int64_t end, size_t limit, struct pair_rows *rows)
{
	struct reader readers[PAIR];
	bool good = open_both(readers, pair, from, end), there[PAIR];
	int64_t offset;

	rows->count = rows->bytes.size = 0;
	while (good) {
		struct pair_row next, *row = rows->count ? &rows->at[rows->count - 1] : NULL;

		advance(readers, false);
		if (!pair_next_offset(readers, &offset, there) || offset >= end)
			break;
		next = (struct pair_row){ .first = offset,
			                  .last = offset,
			                  .is_no_op = printer->folds && is_no_op(readers, there),
			                  .relation = relation_of(readers, there) };
		if (row && no_ops_go_on(&next, row)) {
			row->last = offset;
		} else {
			if (rows->count == limit)
				break;
			print_row(printer, readers, there, &rows->bytes, &next);
			good = ARRAY_APPEND(rows->at, rows->count, rows->capacity, next);
		}
		leave_records(readers, there);
	}
	close_both(readers);
	return good && !rows->bytes.failed;
}

/* The first row may be the end of a longer run, so ignore it, except at the start of the logs. */
int64_t pair_before(const struct pair *pair, const struct pair_printer *printer, int64_t offset,
                    size_t count)
{
	const struct pair_printer silent = { .timeline = printer->timeline,
		                             .folds = printer->folds };
	struct pair_rows rows = { 0 };
	int64_t found = offset;

	for (int64_t step = FIRST_STEP; count;
	     step = step < INT64_MAX / STEPS ? step * STEPS : INT64_MAX) {
		const int64_t from = offset > step ? offset - step : 0;

		if (!pair_read(pair, &silent, from, offset, SIZE_MAX, &rows))
			break;
		if (rows.count > count || !from) {
			found = rows.count > count ? rows.at[rows.count - count].first
			        : rows.count       ? rows.at[0].first
			                           : offset;
			break;
		}
	}
	pair_rows_release(&rows);
	return found;
}

/* ---- differences ---- */

bool pair_find(const struct pair *pair, int64_t offset, bool down, struct job *job, int64_t *found)
{
	struct reader readers[PAIR];
	const int64_t from = down ? offset : 0, end = down ? INT64_MAX : offset;
	bool good = open_both(readers, pair, from, end), there[PAIR], differed = false, any = false;
	int64_t at, before = -1;

	while (good && !job_should_stop(job) && !(down && any)) {
		int64_t done, total;
		bool differs;

		kmeta_source_progress(readers[0].source, &done, &total);
		job_progress(job, done, total);
		advance(readers, true);
		if (!pair_next_offset(readers, &at, there) || at >= end)
			break;
		differs = relation_of(readers, there) != RELATION_SAME;
		/*
		 * A jump in offsets also ends a difference, since equal batches may have been
		 * skipped.
		 */
		if (differs && (!differed || at != before + 1) && (!down || at > offset)) {
			*found = at;
			any = true;
		}
		differed = differs;
		before = at;
		leave_records(readers, there);
	}
	close_both(readers);
	return any && !job_should_stop(job);
}
