/* SPDX-License-Identifier: Apache-2.0 */
/* rows.c: the log as lines. Folds and the filter hide some of its rows. */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/search.h"
#include "core/log/belief.h"
#include "core/log/page.h"
#include "core/print/text.h"
#include "row_pages.h"

struct rows *rows_new(const struct kmeta_pages *pages, struct index *index)
{
	struct rows *rows = calloc(1, sizeof(*rows));

	if (!rows)
		return NULL;
	rows->index = index;
	rows->text = kmeta_text_new();
	if (rows->text && rows_reload(rows, pages))
		return rows;
	rows_free(rows);
	return NULL;
}

void rows_free(struct rows *rows)
{
	if (!rows)
		return;
	for (size_t i = 0; i < SLOTS; i++) {
		kmeta_page_release(&rows->slots[i].page);
		free(rows->slots[i].visible);
	}
	kmeta_pages_close(rows->pages);
	kmeta_fields_release(&rows->fields);
	kmeta_buffer_release(&rows->scratch[0]);
	kmeta_buffer_release(&rows->scratch[1]);
	where_room_release(&rows->compared);
	kmeta_text_free(rows->text);
	kmeta_matcher_free(rows->matcher);
	FOR_EACH_IN (struct compiled_word, word, &rows->words)
		pattern_free(word->pattern);
	free(rows->words.at);
	kmeta_page_release(&rows->aside);
	kmeta_printer_free(rows->printer);
	kmeta_printer_free(rows->word_printer);
	free(rows);
}

bool rows_reload(struct rows *rows, const struct kmeta_pages *pages)
{
	kmeta_pages_close(rows->pages);
	rows->pages = kmeta_pages_copy(pages);
	for (size_t i = 0; i < SLOTS; i++)
		rows->slots[i].used = false;
	return rows->pages != NULL;
}

/* The index reads its last stretch again, and damage may be a batch that was incomplete. */
static bool is_final_page(const struct rows *rows, const struct slot *slot)
{
	struct kmeta_stretch stretch;
	size_t number;

	return slot->known && !slot->page.damage_count &&
	       slot->page.end < row_pages_size(rows, slot->page.file) &&
	       row_lines_stretch_of(rows, slot, &number, &stretch) &&
	       number + 1 < kmeta_timeline_count(rows->index->timeline);
}

bool rows_grow(struct rows *rows, const struct kmeta_pages *pages)
{
	struct kmeta_pages *copy = kmeta_pages_copy(pages);

	if (!copy)
		return false;
	for (struct slot *slot = rows->slots; slot < rows->slots + SLOTS; slot++) {
		slot->used = slot->used && is_final_page(rows, slot);
		if (slot->used)
			page_move_file_name(&slot->page,
			                    kmeta_pages_file(copy, slot->page.file).name);
	}
	kmeta_pages_close(rows->pages);
	rows->pages = copy;
	return true;
}

void rows_serve_screen(struct rows *rows)
{
	rows->is_for_screen = true;
}

void rows_lend_sieve(struct rows *rows, const struct sieve *sieve)
{
	rows->sieve = sieve;
}

static void new_printer(struct rows *rows)
{
	kmeta_printer_free(rows->printer);
	rows->printer = kmeta_printer_new(KMETA_LINE_TEXT, rows->options.flags);
}

void rows_set(struct rows *rows, const struct rows_options *options)
{
	rows->options = *options;
	new_printer(rows);
	kmeta_matcher_free(rows->matcher);
	rows->matcher = options->filter
	                        ? kmeta_matcher_new(options->filter->filter, KMETA_LINE_TEXT,
	                                            options->flags & FILTERED_FLAGS)
	                        : NULL;
	kmeta_printer_free(rows->word_printer);
	rows->word_printer =
		options->filter && log_terms_need_own_text(options->filter)
			? kmeta_printer_new(KMETA_LINE_TEXT, options->flags & FILTERED_FLAGS)
			: NULL;
	for (size_t i = 0; i < SLOTS; i++)
		rows->slots[i].shown = false;
}

void rows_keep(struct rows *rows, struct kept kept)
{
	if (kept.by == rows->kept.by && kept.offset == rows->kept.offset &&
	    !place_compare(kept.place, rows->kept.place))
		return;
	rows->kept = kept;
	for (size_t i = 0; i < SLOTS && rows->options.filter; i++)
		rows->slots[i].shown = false;
}

void rows_restyle(struct rows *rows, unsigned flags)
{
	rows->options.flags = flags;
	new_printer(rows);
}

struct rows_options rows_options(const struct rows *rows)
{
	return rows->options;
}

/* ---- lines ---- */

/* Counts a run of no-ops, which may continue over whole pages without a line. */
static void count_no_ops(struct rows *rows, const struct slot *slot, struct line *line)
{
	const bool coming = index_is_coming(rows->index);
	struct kmeta_stretch page;
	size_t number;

	line->last_offset = line->row->record.offset + line->no_ops - 1;
	if (line->row + line->no_ops < slot->page.rows + slot->page.rows_count ||
	    !row_lines_stretch_of(rows, slot, &number, &page))
		return;
	while (kmeta_timeline_stretch(rows->index->timeline, ++number, &page)) {
		if (!page.leading_no_ops || !row_lines_run_goes_on(rows, number))
			return;
		line->no_ops += page.leading_no_ops;
		line->last_stretch = number;
		line->last_offset = page.first_offset + page.leading_no_ops - 1;
		if (!(page.flags & KMETA_STRETCH_ONLY_NO_OPS))
			return;
	}
	line->certain &= !coming;
}

/* Finds the last record of a line, and its batch. NULL: the page cannot be read. */
static const struct kmeta_row *last_row_of(struct rows *rows, const struct line *line,
                                           const struct kmeta_batch **batch)
{
	const struct kmeta_row *last;
	const struct kmeta_page *page;
	struct kmeta_stretch stretch;

	if (!line->last_stretch) {
		last = line->row + (line->no_ops ? line->no_ops - 1 : 0);
		*batch = line->batch + (last->batch - line->row->batch);
		return last;
	}
	if (!kmeta_timeline_stretch(rows->index->timeline, line->last_stretch, &stretch))
		return NULL;
	page = row_pages_aside(rows, &stretch);
	if (!page || (size_t)(line->last_offset - stretch.first_offset) >= page->rows_count)
		return NULL;
	last = &page->rows[line->last_offset - stretch.first_offset];
	if (last->damage >= 0)
		return NULL;
	*batch = &page->batches[last->batch];
	return last;
}

int64_t rows_last_time(struct rows *rows, const struct line *fold)
{
	const struct kmeta_batch *batch;
	const struct kmeta_row *last = last_row_of(rows, fold, &batch);

	return last ? last->record.timestamp : -1;
}

struct kmeta_range rows_last_batch(struct rows *rows, const struct line *line)
{
	const struct kmeta_batch *batch;

	if (line->damage || !last_row_of(rows, line, &batch) || batch->base_offset < 0 ||
	    batch->base_offset > line->last_offset || batch->last_offset < line->last_offset ||
	    batch->last_offset == INT64_MAX || batch->last_offset_delta >= batch->count)
		return (struct kmeta_range){ line->last_offset, line->last_offset };
	return (struct kmeta_range){ batch->base_offset, batch->last_offset };
}

/* Missing offsets are like damage before a batch. */
static struct kmeta_place place_of_line(const struct slot *slot, size_t number)
{
	struct kmeta_place place = slot->page.rows[slot->visible[number].row].place;

	place.index -= slot->visible[number].missing > 0;
	return place;
}

static void tell_gap(struct rows *rows, const struct kmeta_page *page, int64_t missing,
                     struct line *line)
{
	struct kmeta_finding *finding = &rows->gap.finding;
	const int64_t next = line->row->record.offset;

	if (page_believes_jump(page, line->row->batch)) {
		finding_set(finding, KMETA_OFFSET_GAP, "offsets %lld to %lld are not in the log",
		            (long long)(next - missing), (long long)(next - 1));
	} else {
		belief_describe_jump(finding, KMETA_OFFSET_GAP, next - missing, next, false);
		finding->position = line->batch->position;
	}
	finding->file = line->batch->file;
	finding->offset = next - missing;
	rows->gap.row = (struct kmeta_row){ .place = line->place };
	line->row = &rows->gap.row;
	line->damage = finding;
}

static enum found give(struct rows *rows, struct slot *slot, size_t number, struct line *line)
{
	const struct visible *visible = &slot->visible[number];
	const struct kmeta_row *row = &slot->page.rows[visible->row];

	*line = (struct line){
		.place = place_of_line(slot, number),
		.row = row,
		.dialect = slot->dialect,
		.no_ops = visible->no_ops,
		.rank = visible->rank,
		.certain = slot->known,
	};
	rows->given.slot = slot;
	rows->given.number = number;
	if (row->batch < slot->page.batches_count)
		line->batch = &slot->page.batches[row->batch];
	if (row->damage >= 0)
		line->damage = &slot->page.damage[row->damage].finding;
	if (visible->missing)
		tell_gap(rows, &slot->page, visible->missing, line);
	else if (line->damage && line->damage->offset < 0)
		line->last_offset = row->batch ? slot->page.batches[row->batch - 1].last_offset
		                               : row_lines_offset_before(rows, slot);
	else if (line->no_ops && number + 1 == slot->count)
		count_no_ops(rows, slot, line);
	else
		line->last_offset = row->record.offset + (line->no_ops ? line->no_ops - 1 : 0);
	return ROW_FOUND;
}

/* Returns how many lines of a page are before a place. */
static size_t lines_before(const struct slot *slot, struct kmeta_place place)
{
	size_t low = 0, high = slot->count;

	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (place_compare(place_of_line(slot, middle), place) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static enum found first_from(struct rows *rows, size_t file, int64_t position, struct line *line)
{
	struct slot *slot;
	const enum found found = row_pages_from(rows, file, position, &slot);

	return found == ROW_FOUND ? give(rows, slot, 0, line) : found;
}

static enum found last_before(struct rows *rows, size_t file, int64_t position, struct line *line)
{
	struct slot *slot;
	const enum found found = row_pages_before(rows, file, position, &slot);

	return found == ROW_FOUND ? give(rows, slot, slot->count - 1, line) : found;
}

enum found rows_first(struct rows *rows, struct line *line)
{
	return first_from(rows, 0, 0, line);
}

enum found rows_last(struct rows *rows, struct line *line)
{
	size_t file = 0;

	while (row_pages_has(rows, file))
		file++;
	return last_before(rows, file, 0, line);
}

enum found rows_at(struct rows *rows, struct kmeta_place place, struct line *line)
{
	struct slot *slot = NULL;
	enum found found = ROW_NONE;
	size_t before;

	if (row_pages_has(rows, place.file))
		found = row_pages_at(rows, place, &slot);
	if (found != ROW_FOUND)
		return found == ROW_NONE ? rows_last(rows, line) : found;
	before = lines_before(slot, place);
	if (before < slot->count)
		return give(rows, slot, before, line);
	found = first_from(rows, place.file, slot->page.end, line);
	return found == ROW_NONE ? rows_previous(rows, place, line) : found;
}

enum found rows_from(struct rows *rows, struct kmeta_place place, struct line *line)
{
	const enum found found = rows_at(rows, place, line);

	return found == ROW_FOUND && place_compare(line->place, place) < 0 ? ROW_NONE : found;
}

enum found rows_next(struct rows *rows, struct kmeta_place place, struct line *line)
{
	struct slot *slot = rows->given.slot;
	size_t before = rows->given.number + 1;
	enum found found;

	/* Most callers ask for the line after the last one, so try that first. */
	if (slot && slot->used && slot->shown && before < slot->count &&
	    (slot->known || index_is_coming(rows->index)) &&
	    !place_compare(place_of_line(slot, before - 1), place))
		return give(rows, slot, before, line);
	found = row_pages_at(rows, place, &slot);
	if (found != ROW_FOUND)
		return found;
	place.index += place.index < INT32_MAX;
	before = lines_before(slot, place);
	if (before < slot->count)
		return give(rows, slot, before, line);
	return first_from(rows, place.file, slot->page.end, line);
}

enum found rows_previous(struct rows *rows, struct kmeta_place place, struct line *line)
{
	struct slot *slot;
	const enum found found = row_pages_at(rows, place, &slot);
	size_t before;

	if (found != ROW_FOUND)
		return found;
	before = lines_before(slot, place);
	if (before)
		return give(rows, slot, before - 1, line);
	return last_before(rows, place.file, slot->page.begin, line);
}

/* ---- going to an offset ---- */

/* Reads a page for its first offset alone. False: it has no record. */
static bool first_offset(struct rows *rows, size_t file, int64_t position, int64_t *offset)
{
	struct kmeta_finding why;
	struct kmeta_page page = { 0 };
	bool found = false;

	if (kmeta_pages_read(rows->pages, file, position, position + 1, &page, &why) == KMETA_OK)
		for (size_t i = 0; i < page.rows_count && !found; i++) {
			found = page.rows[i].damage < 0;
			*offset = page.rows[i].record.offset;
		}
	kmeta_page_release(&page);
	return found;
}

/* Finds where in a file to look for an offset, by bisection over sound batches. */
static int64_t bisect_file(struct rows *rows, size_t file, int64_t offset)
{
	int64_t low = 0, high = row_pages_size(rows, file);

	while (high - low > PAGE_STEP) {
		const int64_t middle = low + (high - low) / 2;
		const int64_t found = kmeta_pages_find(rows->pages, file, middle, high);
		int64_t first;

		if (found < high && first_offset(rows, file, found, &first) && first <= offset)
			low = found;
		else
			high = middle;
	}
	return low;
}

/*
 * Sets "place" to where to begin looking for an offset. Returns true if it is a guess, without the
 * index.
 */
static bool guess_offset(struct rows *rows, int64_t offset, struct kmeta_place *place)
{
	struct kmeta_stretch page;
	size_t file = 0, number;
	int64_t first;

	if (kmeta_timeline_find_offset(rows->index->timeline, offset, &number) &&
	    kmeta_timeline_stretch(rows->index->timeline, number, &page)) {
		*place = (struct kmeta_place){ page.file, page.begin, -1 };
		return false;
	}
	while (row_pages_has(rows, file + 1) && first_offset(rows, file + 1, 0, &first) &&
	       first <= offset)
		file++;
	*place = (struct kmeta_place){ file, bisect_file(rows, file, offset), -1 };
	return true;
}

static bool has_offset(const struct line *line, int64_t offset)
{
	return !line->damage && line->row->record.offset <= offset && offset <= line->last_offset;
}

/* Returns the last record at or before a place, or the line there if only damage precedes it. */
static enum found rows_at_record(struct rows *rows, struct kmeta_place place, struct line *line)
{
	enum found found = rows_at(rows, place, line);

	while (found == ROW_FOUND && line->damage)
		found = rows_previous(rows, line->place, line);
	return found == ROW_FOUND ? found : rows_at(rows, place, line);
}

enum found rows_at_offset(struct rows *rows, int64_t offset, struct line *line)
{
	const bool coming = index_is_coming(rows->index);
	struct kmeta_place place;
	const bool is_guess = guess_offset(rows, offset, &place);
	enum found found = rows_at(rows, place, line);

	/* A run of no-ops that began on an earlier page has no line on this one. */
	if (found == ROW_FOUND && !line->damage && line->row->record.offset > offset &&
	    rows_previous(rows, line->place, line) != ROW_FOUND)
		found = rows_at(rows, place, line);
	while (found == ROW_FOUND && (line->damage || line->last_offset < offset)) {
		place = line->place;
		found = rows_next(rows, place, line);
		if (found == ROW_NONE) {
			found = rows_at_record(rows, place, line);
			break;
		}
	}
	/* Damage can mislead a guess, so wait for the index unless the record itself was found. */
	if (found == ROW_FOUND && is_guess && coming && !has_offset(line, offset))
		return ROW_UNKNOWN;
	return found;
}

/* ---- extent ---- */

void rows_extent(const struct rows *rows, struct kmeta_place place, int64_t *done, int64_t *total)
{
	*total = *done = 0;
	for (size_t i = 0; row_pages_has(rows, i); i++) {
		if (i < place.file)
			*done += row_pages_size(rows, i);
		*total += row_pages_size(rows, i);
	}
	*done += place.position;
}

struct kmeta_place rows_at_extent(const struct rows *rows, int64_t done)
{
	size_t file = 0;

	while (row_pages_has(rows, file + 1) && done >= row_pages_size(rows, file))
		done -= row_pages_size(rows, file++);
	return (struct kmeta_place){ file, done, -1 };
}

/* ---- text ---- */

bool rows_decode(const struct line *line, struct kmeta_fields *fields, struct kmeta_finding *why)
{
	struct kmeta_dialect dialect = line->dialect;

	if (line->damage) {
		*why = *line->damage;
		return false;
	}
	return kmeta_decode_to_print(&dialect, &line->row->record, fields, why) == KMETA_OK;
}

static void put_damage(const struct line *line, struct kmeta_buffer *out)
{
	const struct kmeta_finding *damage = line->damage;

	if (damage->offset >= 0)
		kmeta_buffer_format(out, "%10lld  ", (long long)damage->offset);
	else
		kmeta_buffer_format(out, "%10s  ", "");
	/* Begin with the code: a narrow screen cuts the rest. */
	if (damage->code == KMETA_OFFSET_GAP && damage->position < 0)
		kmeta_buffer_format(out, "MISSING: %s", damage->message);
	else
		kmeta_buffer_format(out, "CORRUPT at byte %lld: %s: %s",
		                    (long long)damage->position, kmeta_code_name(damage->code),
		                    damage->message);
}

/* Prints a common type of line without decoding its record. Returns false if it is another type. */
static bool put_usual_line(struct rows *rows, const struct line *line, struct kmeta_buffer *out)
{
	const struct kmeta_topics *topics;
	bool printed;

	if (!rows->printer || !line->batch || !line->batch->valid)
		return false;
	topics = kmeta_timeline_lock_topics(rows->index->timeline);
	printed = kmeta_printer_record(rows->printer, out, &line->dialect, line->batch,
	                               &line->row->record, topics);
	kmeta_timeline_unlock_topics(rows->index->timeline);
	return printed;
}

void rows_text(struct rows *rows, const struct line *line, unsigned more, struct kmeta_buffer *out)
{
	const unsigned flags = rows->options.flags | more;
	struct kmeta_line whole = { .batch = line->batch };
	struct kmeta_finding why;
	const struct kmeta_record *record = &line->row->record;

	if (line->damage) {
		put_damage(line, out);
		return;
	}
	if (line->no_ops > 1) {
		const struct kmeta_fold fold = { .count = line->no_ops,
			                         .first_offset = record->offset,
			                         .last_offset = line->last_offset,
			                         .timestamp = record->timestamp,
			                         .epoch = line->batch->epoch };

		text_fold_until(out, rows->text, &fold, rows_last_time(rows, line), flags);
	} else if (more || !put_usual_line(rows, line, out)) {
		whole.record = record;
		if (rows_decode(line, &rows->fields, &why))
			whole.fields = &rows->fields;
		else
			whole.error = &why;
		whole.topics = kmeta_timeline_lock_topics(rows->index->timeline);
		kmeta_text(out, rows->text, &whole, flags);
		kmeta_timeline_unlock_topics(rows->index->timeline);
	}
	while (out->size && out->at[out->size - 1] == '\n')
		out->size--;
}

int32_t rows_count(struct rows *rows, const struct kmeta_stretch *page, line_test *test,
                   void *context)
{
	struct slot *slot = row_pages_read(rows, page->file, page->begin, page->end);
	struct line line;
	int32_t count = 0;

	for (size_t i = 0; slot && i < slot->count; i++)
		count += !test || (give(rows, slot, i, &line) == ROW_FOUND && test(context, &line));
	/* A job counts each page once, so the next page can have its memory. */
	if (slot && !rows->is_for_screen)
		slot->used = false;
	return count;
}
