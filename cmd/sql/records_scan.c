/* SPDX-License-Identifier: Apache-2.0 */
/* records_scan.c: scans a log and returns its records as rows. */
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/log/source.h"
#include "core/select/filter.h"
#include "core/select/given_names.h"
#include "records.h"

/* ---- opening ---- */

static int check_end_of_log(struct records_cursor *c)
{
	const struct sequence *seen = source_sequence(c->source);
	struct window window = WINDOW_WHOLE;
	struct kmeta_finding loss;

	window.until = c->until;
	window.offsets = c->wish.offsets;
	window.times = c->wish.times;
	/* A join may scan very many ranges, which mostly end before the log does. */
	if (!c->wish.is_reverse && seen->next.offset > seen->asked.offsets.last)
		return SQLITE_OK;
	return window_lacks_end(&window, c->path, &loss) ? sql_meet(&c->common, &loss) : SQLITE_OK;
}

static int scan_open_source(struct records_cursor *c)
{
	const struct kmeta_source_options all = { .size = sizeof(all),
		                                  .until = &c->until,
		                                  .reverse = c->wish.is_reverse };
	/* A pipe can be read only once, so read all of it if names of topics are needed. */
	const bool reads_all = c->wish.needs_names && path_is_read_once(c->path);
	struct kmeta_source_options asked = all;
	struct kmeta_finding why;
	int code;

	asked.offsets = &c->wish.offsets;
	asked.times = &c->wish.times;
	asked.epochs = &c->wish.epochs;
	if (!kmeta_dialect_init(&c->dialect, c->common.sql->options.dialect))
		return SQLITE_ERROR;
	code = sql_begin_reading(&c->common, c->path);
	if (code != SQLITE_OK)
		return code;
	if (source_open_asking(&c->source, c->path, reads_all ? &all : &asked, &asked, &why) ==
	    KMETA_OK)
		return c->wish.is_reverse ? check_end_of_log(c) : SQLITE_OK;
	if (c->wish.is_reverse && why.code == KMETA_BAD_ARGUMENT)
		return sql_fail_text(c->common.base.pVtab,
		                     "%s: %s; use ORDER BY +offset DESC to force a sort", c->path,
		                     why.message);
	return sql_fail(c->common.base.pVtab, &why, c->path);
}

int records_open_log(struct records_cursor *c, const char *address)
{
	int code = sql_address(&c->common, address, &c->path, &c->until);

	if (code == SQLITE_OK && c->wish.needs_names) {
		c->topics = kmeta_topics_new();
		code = c->topics ? SQLITE_OK : SQLITE_NOMEM;
	}
	if (code == SQLITE_OK && !c->printer) {
		c->printer = kmeta_printer_new(KMETA_LINE_JSON, c->common.sql->options.flags);
		code = c->printer ? SQLITE_OK : SQLITE_NOMEM;
	}
	if (code == SQLITE_OK)
		code = scan_open_source(c);
	if (code == SQLITE_OK && !c->wish.needs_fields && !c->wish.terms_count &&
	    !c->wish.is_reverse && !path_is_read_once(c->path))
		records_ahead_begin(c);
	return code;
}

void records_close_log(struct records_cursor *c)
{
	records_ahead_end(c);
	kmeta_source_close(c->source);
	if (c->topics != c->nearby.topics)
		kmeta_topics_free(c->topics);
	free(c->path);
	c->source = NULL;
	c->topics = NULL;
	c->path = NULL;
	c->has_begun = c->has_row_before = c->common.is_at_end = c->is_in_batch = c->has_rest =
		false;
	c->is_lookup = false;
	c->found = NULL;
}

/* ---- batches ---- */

void records_learn_names(const struct records_cursor *c, struct kmeta_topics *topics,
                         struct kmeta_dialect *dialect, const char *path, int64_t first,
                         bool is_reverse)
{
	const struct names names = {
		.topics = topics, .dialect = dialect, .backwards = is_reverse, .limit = INT64_MAX
	};

	if (topics)
		given_names_learn(c->common.sql->options.given, &names, path, first);
}

static int scan_learn_names(struct records_cursor *c)
{
	const int64_t first = c->wish.is_reverse && c->batch.last_offset < INT64_MAX
	                              ? c->batch.last_offset + 1
	                              : c->batch.base_offset;
	struct kmeta_finding why;

	records_learn_names(c, c->topics, &c->dialect, c->path, first, c->wish.is_reverse);
	return c->topics && names_are_denied(c->topics, c->path, &why) ? sql_meet(&c->common, &why)
	                                                               : SQLITE_OK;
}

/* Finds the beginnings of all records in a batch. Damage is reported when the scan gets there. */
static int scan_find_places(struct records_cursor *c)
{
	struct kmeta_cursor at = { 0 };
	struct kmeta_record ignored_record;
	struct kmeta_finding ignored; /* records_step() meets it */
	enum kmeta_status status = KMETA_OK;

	c->places_left = 0;
	while (status != KMETA_END) {
		if (!ARRAY_RESERVE(c->places, c->places_capacity, c->places_left + 1))
			return SQLITE_NOMEM;
		c->places[c->places_left] = at;
		status = kmeta_batch_next(&c->batch, &at, &ignored_record, &ignored);
		c->places_left += status != KMETA_END;
	}
	return SQLITE_OK;
}

static int begin_batch(struct records_cursor *c)
{
	if (!c->has_begun && !c->is_damaged) {
		const int code = scan_learn_names(c);

		c->has_begun = true;
		if (code != SQLITE_OK)
			return code;
	}
	c->at = (struct kmeta_cursor){ 0 };
	c->is_in_batch = true;
	c->nearby.file = c->batch.file;
	c->nearby.position = c->batch.position;
	return c->wish.is_reverse ? scan_find_places(c) : SQLITE_OK;
}

static void show_progress(struct records_cursor *c)
{
	int64_t done, total;

	if (!c->common.sql->options.progress)
		return;
	if (c->ahead)
		records_ahead_progress(c, &done, &total);
	else
		kmeta_source_progress(c->source, &done, &total);
	sql_goes_on(&c->common, done, total);
}

static void note_unjudged(const struct records_cursor *c)
{
	const struct sql_options *o = &c->common.sql->options;
	struct kmeta_buffer text = { 0 };

	for (size_t i = 0; i < c->wish.terms_count && o->note && !text.size; i++)
		if (c->wish.terms[i].filter &&
		    filter_put_unjudged(c->wish.terms[i].filter, &text)) {
			buffer_char(&text, '\0');
			o->note(o->context, text.failed ? "out of memory" : text.at);
		}
	kmeta_buffer_release(&text);
}

/* Moves to the next batch with readable records, or to the end. */
static int next_batch(struct records_cursor *c)
{
	c->common.is_at_end |= c->is_lookup && !c->is_in_batch;
	while (!c->common.is_at_end && !c->is_in_batch) {
		const enum kmeta_status status =
			c->has_rest ? c->rest : kmeta_source_next(c->source, &c->batch, &c->damage);
		int code = SQLITE_OK;

		c->has_rest = false;
		show_progress(c);
		c->is_damaged = status == KMETA_DAMAGED;
		if (status == KMETA_FAILED)
			return sql_fail(c->common.base.pVtab, &c->damage, c->path);
		c->common.is_at_end = status == KMETA_END;
		if (c->common.is_at_end)
			note_unjudged(c);
		if (c->common.is_at_end && !c->wish.is_reverse)
			code = check_end_of_log(c);
		else if (c->is_damaged)
			code = sql_meet(&c->common, &c->damage);
		if (code == SQLITE_OK && !c->common.is_at_end && (!c->is_damaged || c->batch.size))
			code = begin_batch(c);
		if (code != SQLITE_OK)
			return code;
	}
	return SQLITE_OK;
}

/* ---- records ---- */

/* Returns the record of a look-up. END: it was returned before. */
static enum kmeta_status take_found(struct records_cursor *c)
{
	if (!c->found)
		return KMETA_END;
	c->record = &c->found->record;
	c->number = c->found->place.index;
	c->found = NULL;
	return KMETA_OK;
}

/*
 * Reads the next record of the batch. END: there are no more. DAMAGED: part of the batch cannot be
 * read.
 */
static enum kmeta_status scan_next_record(struct records_cursor *c, struct kmeta_finding *why)
{
	if (c->is_lookup)
		return take_found(c);
	if (c->wish.is_reverse && !c->places_left)
		return KMETA_END;
	if (c->wish.is_reverse)
		c->at = c->places[--c->places_left];
	c->number = c->at.index;
	c->record = &c->read;
	return kmeta_batch_next(&c->batch, &c->at, &c->read, why);
}

static bool is_in(const struct kmeta_range *range, int64_t number)
{
	return number >= range->first && number <= range->last;
}

static bool has_wanted_header(const struct records_cursor *c)
{
	const struct records_wish *w = &c->wish;

	return is_in(&w->offsets, c->record->offset) && is_in(&w->times, c->record->timestamp) &&
	       is_in(&w->epochs, c->batch.epoch) &&
	       (!w->terms_count || records_terms_match_type(c));
}

/*
 * Learns the name of a topic from the record. Backwards, all names were learned before, and the
 * removal of a topic comes before its other records.
 */
static int learn_record(struct records_cursor *c)
{
	const bool learns = !c->wish.is_reverse && kmeta_topics_wants(c->record);
	int code = learns ? records_decode(c) : SQLITE_OK;

	if (c->wish.is_reverse)
		return SQLITE_OK;
	if (code != SQLITE_OK || (learns && c->decoded != RECORDS_DECODED))
		return code;
	return kmeta_topics_learn(c->topics, c->record, learns ? &c->fields : NULL) ? SQLITE_OK
	                                                                            : SQLITE_NOMEM;
}

static int scan_is_wanted(struct records_cursor *c, bool *wanted)
{
	int code = SQLITE_OK;

	*wanted = false;
	c->decoded = RECORDS_NOT_TRIED;
	if (c->until.kind == KMETA_POINT_OFFSET && c->record->offset >= c->until.value)
		return SQLITE_OK;
	if (c->topics)
		code = learn_record(c);
	*wanted = has_wanted_header(c);
	if (!*wanted || code != SQLITE_OK || !c->wish.compares_fields)
		return code;
	code = records_decode(c);
	*wanted = c->decoded == RECORDS_DECODED && records_terms_match_fields(c);
	return code;
}

/* Fails if rows are not in the order of offsets, which SQLite relies on. */
static int check_row_order(struct records_cursor *c)
{
	const bool goes_back = c->wish.is_reverse ? c->record->offset > c->last_offset
	                                          : c->record->offset < c->last_offset;

	if (c->wish.is_ordered && c->has_row_before && goes_back)
		return sql_fail_text(
			c->common.base.pVtab,
			"%s: byte %lld: offset %lld is %s offset %lld; use ORDER BY +offset to "
			"force a sort",
			c->batch.file, (long long)c->record->position, (long long)c->record->offset,
			c->wish.is_reverse ? "before" : "after", (long long)c->last_offset);
	c->has_row_before = true;
	c->last_offset = c->record->offset;
	return SQLITE_OK;
}

/* Takes the next record from the thread, and checks whether it is wanted. */
static int step_ahead(struct records_cursor *c, bool *wanted)
{
	bool is_new_batch;

	if (!records_ahead_next(c, &is_new_batch)) {
		records_ahead_end(c);
		return SQLITE_OK;
	}
	c->has_begun = true;
	c->has_error = false;
	if (is_new_batch)
		show_progress(c);
	return scan_is_wanted(c, wanted);
}

int records_step(struct records_cursor *c)
{
	struct kmeta_finding why;
	bool wanted = false;
	int ahead = SQLITE_OK;

	while (c->ahead && !wanted && ahead == SQLITE_OK)
		ahead = step_ahead(c, &wanted);
	if (ahead != SQLITE_OK)
		return ahead;
	while (!wanted) {
		enum kmeta_status status;
		int code = next_batch(c);

		if (code != SQLITE_OK || c->common.is_at_end)
			return code;
		status = scan_next_record(c, &why);
		c->is_in_batch = status != KMETA_END;
		if (status == KMETA_END)
			continue;
		/* Report damage inside a batch with a right checksum. */
		if (status == KMETA_DAMAGED && !c->is_damaged) {
			why.file = why.file ? why.file : c->batch.file;
			code = sql_meet(&c->common, &why);
		}
		if (code != SQLITE_OK)
			return code;
		if (status == KMETA_DAMAGED && why.code != KMETA_BAD_OFFSET)
			continue;
		c->has_error = c->is_damaged || status == KMETA_DAMAGED;
		if (c->has_error)
			c->error = c->is_damaged ? c->damage : why;
		code = scan_is_wanted(c, &wanted);
		if (code != SQLITE_OK)
			return code;
	}
	return check_row_order(c);
}

int records_decode(struct records_cursor *c)
{
	struct kmeta_finding why;

	if (c->decoded != RECORDS_NOT_TRIED)
		return SQLITE_OK;
	if (kmeta_decode_to_print(&c->dialect, c->record, &c->fields, &why) == KMETA_OK) {
		c->decoded = RECORDS_DECODED;
		return SQLITE_OK;
	}
	c->decoded = RECORDS_UNKNOWN;
	why.file = c->batch.file;
	c->has_error = true;
	c->error = why;
	if (why.code == KMETA_OUT_OF_MEMORY)
		return SQLITE_NOMEM;
	return c->is_damaged ? SQLITE_OK : sql_meet(&c->common, &why);
}
