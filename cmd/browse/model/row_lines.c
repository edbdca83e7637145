/* SPDX-License-Identifier: Apache-2.0 */
/* row_lines.c: decides which rows of a page are lines, by the filter and the folds. */
#include "core/base/buffer.h"
#include "core/log/file.h"
#include "row_pages.h"

/* True if the matcher rejects the row by its bytes. announce_batch() has given it the batch. */
static bool is_refused(struct rows *rows, const struct slot *slot, const struct kmeta_row *row)
{
	const struct kmeta_batch *batch = &slot->page.batches[row->batch];
	const struct kmeta_topics *topics;
	enum kmeta_match match;

	if (!rows->matcher || !batch->valid)
		return false;
	topics = kmeta_timeline_lock_topics(rows->index->timeline);
	match = kmeta_matcher_record(rows->matcher, &slot->dialect, batch, &row->record, topics);
	kmeta_timeline_unlock_topics(rows->index->timeline);
	return match == KMETA_MATCH_NO;
}

static bool row_is_past(const struct kmeta_point *until, const struct kmeta_batch *batch,
                        const struct kmeta_record *record)
{
	return until->kind == KMETA_POINT_OFFSET ? record->offset >= until->value
	                                         : source_is_past(until, batch);
}

/* These print into "scratch". The caller has locked the topics. */
static bool passes_dump_filter(struct rows *rows, const struct kmeta_filter *filter,
                               const struct kmeta_line *line)
{
	if (!kmeta_filter_record(filter, line->batch, line->record) ||
	    (kmeta_filter_needs_fields(filter) &&
	     !(line->fields && kmeta_filter_fields(filter, line->topics, line->fields))))
		return false;
	rows->scratch.size = 0;
	if (kmeta_filter_needs_line(filter))
		kmeta_text(&rows->scratch, rows->text, line, rows->options.flags & FILTERED_FLAGS);
	return kmeta_filter_line(filter, rows->scratch.at, rows->scratch.size);
}

static bool passes_term(struct rows *rows, const struct term *term, const struct kmeta_line *line)
{
	if (term->filter)
		return passes_dump_filter(rows, term->filter, line) != term->is_negated;
	return line->fields &&
	       term_matches_field(term, line->fields, rows->options.flags, &rows->scratch);
}

/* The line is printed as for a search. */
static bool passes_words(struct rows *rows, const struct kmeta_line *line)
{
	size_t start, end;

	rows->scratch.size = 0;
	kmeta_text(&rows->scratch, rows->text, line, rows->options.flags | KMETA_SHOW_NARROW);
	return rows->words &&
	       pattern_find(rows->words, kmeta_buffer_bytes(&rows->scratch), 0, &start, &end);
}

bool rows_line_meets(struct rows *rows, const struct log_terms *terms, const struct line *line)
{
	struct kmeta_line whole = { .batch = line->batch, .record = &line->row->record };
	struct kmeta_dialect dialect = line->dialect;
	struct kmeta_finding why;
	bool passes;

	if (line->damage || row_is_past(&terms->until, whole.batch, whole.record))
		return false;
	if (kmeta_decode(&dialect, whole.record, &rows->fields, &why) == KMETA_OK)
		whole.fields = &rows->fields;
	else
		whole.error = &why;
	whole.topics = kmeta_timeline_lock_topics(rows->index->timeline);
	passes = passes_dump_filter(rows, terms->filter, &whole);
	for (size_t i = 0; passes && i < terms->count; i++)
		passes = passes_term(rows, &terms->at[i], &whole);
	passes = passes && (terms->syntax == WORDS_AS_TEXT || passes_words(rows, &whole));
	kmeta_timeline_unlock_topics(rows->index->timeline);
	return passes;
}

static bool is_wanted(struct rows *rows, const struct slot *slot, const struct kmeta_row *row)
{
	const struct log_terms *terms = rows->options.filter;
	const struct kmeta_batch *batch = &slot->page.batches[row->batch];

	return kmeta_filter_record(terms->filter, batch, &row->record) &&
	       !is_refused(rows, slot, row) &&
	       rows_line_meets(
		       rows, terms,
		       &(struct line){ .row = row, .batch = batch, .dialect = slot->dialect });
}

static bool has_folds(const struct rows *rows)
{
	return rows->options.fold &&
	       !(rows->options.filter && log_terms_choose_content(rows->options.filter));
}

static bool add_visible(struct slot *slot, size_t row, int32_t rank, int64_t missing)
{
	return ARRAY_APPEND(
		slot->visible, slot->count, slot->capacity,
		(struct visible){ .row = (uint32_t)row, .rank = rank, .missing = missing });
}

/* Offsets may be missing in a stretch with damage. */
bool row_lines_run_goes_on(const struct rows *rows, size_t number)
{
	struct kmeta_stretch before, page;

	if (!has_folds(rows) || !number ||
	    !kmeta_timeline_stretch(rows->index->timeline, number - 1, &before) ||
	    !kmeta_timeline_stretch(rows->index->timeline, number, &page))
		return false;
	/* A range of the filter may also end between the two. */
	page.first_offset = before.first_offset;
	page.time = before.time;
	return before.flags & KMETA_STRETCH_ENDS_IN_NO_OP && !(page.flags & KMETA_STRETCH_DAMAGE) &&
	       (!rows->options.filter || log_terms_span(rows->options.filter, &page));
}

/* True if a run of no-ops began in the page before, which has its line. */
static bool goes_on(struct rows *rows, const struct slot *slot)
{
	struct kmeta_stretch page;
	size_t number;

	return kmeta_timeline_find_place(rows->index->timeline, slot->page.file, slot->page.begin,
	                                 &number, &page) &&
	       row_lines_run_goes_on(rows, number);
}

int64_t row_lines_offset_before(const struct rows *rows, const struct slot *slot)
{
	struct kmeta_stretch page;
	size_t number;

	if (!kmeta_timeline_find_place(rows->index->timeline, slot->page.file, slot->page.begin,
	                               &number, &page) ||
	    page.begin != slot->page.begin)
		return -1;
	while (number > 0 && kmeta_timeline_stretch(rows->index->timeline, --number, &page))
		if (page.last_offset >= 0)
			return page.last_offset;
	return -1;
}

/* Counts the offsets between "last" and a valid batch, if the row is its first. */
static int64_t missing_before(const struct slot *slot, const struct kmeta_row *row, int64_t last)
{
	return row->damage < 0 && !row->place.index && slot->page.batches[row->batch].valid &&
	                       last >= 0 && row->record.offset > last
	               ? row->record.offset - last - 1
	               : 0;
}

/* Gives the matcher the batch of a row, once for all its rows. */
static void announce_batch(struct rows *rows, const struct slot *slot, size_t row)
{
	const struct kmeta_row *at = &slot->page.rows[row];

	if (rows->matcher && at->damage < 0 &&
	    (!row || at[-1].damage >= 0 || at[-1].batch != at->batch))
		kmeta_matcher_begin(rows->matcher, slot->page.batches[at->batch].records);
}

/* A filter hides damage and missing offsets. */
void row_lines_choose(struct rows *rows, struct slot *slot)
{
	const bool is_filtered = rows->options.filter != NULL, may_fold = has_folds(rows);
	bool in_run = goes_on(rows, slot);
	int64_t last = row_lines_offset_before(rows, slot);
	int32_t rank = 0;

	slot->count = 0;
	slot->shown = true;
	for (size_t i = 0; i < slot->page.rows_count; i++) {
		const struct kmeta_row *row = &slot->page.rows[i];
		const bool folds = may_fold && kmeta_row_is_no_op(row);
		const int64_t missing = missing_before(slot, row, last);

		last = row->damage < 0 ? row->record.offset : last;
		announce_batch(rows, slot, i);
		if (is_filtered && (row->damage >= 0 || !is_wanted(rows, slot, row))) {
			in_run = false;
			continue;
		}
		if (missing && !is_filtered && !add_visible(slot, i, rank, missing))
			return;
		if ((!in_run || !folds || missing) && !add_visible(slot, i, rank, 0))
			return;
		rank++;
		in_run = folds;
		if (folds && slot->count)
			slot->visible[slot->count - 1].no_ops++;
	}
}
