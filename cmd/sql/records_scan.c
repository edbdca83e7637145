/* SPDX-License-Identifier: Apache-2.0 */
/* records_scan.c: scans a log and returns its records as rows. */
#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/select/filter.h"
#include "records.h"

int records_open_log(struct records_cursor *c, const char *address)
{
	const struct sql_options *o = &c->common.sql->options;
	const struct records_wish *w = &c->wish;
	struct record_scan *log = &c->log;
	struct kmeta_finding why;
	int code;

	*log = (struct record_scan){ .wanted = w->window,
		                     .flags = (w->is_reverse ? KMETA_RECORDS_REVERSE : 0u) |
		                              (c->common.salvage ? KMETA_RECORDS_SALVAGE : 0u),
		                     .needs_names = w->needs_names,
		                     .given = o->given };
	code = sql_address(&c->common, address, &log->path, &log->until);
	if (code == SQLITE_OK && !c->printer) {
		c->printer = kmeta_printer_new(KMETA_LINE_JSON, o->flags);
		code = c->printer ? SQLITE_OK : SQLITE_NOMEM;
	}
	if (code == SQLITE_OK)
		code = kmeta_dialect_init(&log->dialect, o->dialect)
		               ? sql_begin_reading(&c->common, log->path)
		               : SQLITE_ERROR;
	if (code != SQLITE_OK)
		return code;
	if (record_scan_open(log, &why) != KMETA_OK)
		return w->is_reverse && why.code == KMETA_BAD_ARGUMENT
		               ? sql_fail_text(c->common.base.pVtab,
		                               "%s: %s; use ORDER BY +offset DESC to force a sort",
		                               log->path, why.message)
		               : sql_fail(c->common.base.pVtab, &why, log->path);
	if (!w->needs_fields && !w->terms_count && !w->is_reverse && !path_is_read_once(log->path))
		records_ahead_begin(c);
	return SQLITE_OK;
}

void records_close_log(struct records_cursor *c)
{
	records_ahead_end(c);
	if (c->log.path)
		record_scan_close(&c->log);
	c->has_row_before = c->common.is_at_end = false;
	c->shown_batches = 0;
}

static void show_progress(struct records_cursor *c)
{
	int64_t done, total;

	if (!c->common.sql->options.progress || c->shown_batches == c->log.batches)
		return;
	c->shown_batches = c->log.batches;
	kmeta_source_progress(c->log.source, &done, &total);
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

int records_take(struct records_cursor *c, struct record_scan *scan, bool *is_wanted)
{
	int code = SQLITE_OK;

	c->scan = scan;
	c->batch = &scan->batch;
	c->record = &scan->record;
	c->number = scan->number;
	c->has_met_fault = false;
	c->nearby.file = scan->batch.file;
	c->nearby.position = scan->batch.position;
	*is_wanted = file_window_has(&c->wish.window, c->batch, c->record) &&
	             (!c->wish.terms_count || records_terms_match_type(c));
	/* An undecodable record that tells names matters to later rows. */
	if ((scan->decoded == RECORD_UNDECODABLE && scan->needs_names) ||
	    (*is_wanted && c->wish.compares_fields))
		code = records_decode(c);
	if (*is_wanted && c->wish.compares_fields)
		*is_wanted = scan->decoded == RECORD_DECODED && records_terms_match_fields(c);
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
			c->batch->file, (long long)c->record->position,
			(long long)c->record->offset, c->wish.is_reverse ? "before" : "after",
			(long long)c->last_offset);
	c->has_row_before = true;
	c->last_offset = c->record->offset;
	return SQLITE_OK;
}

int records_step(struct records_cursor *c)
{
	bool is_wanted = false;
	int code = SQLITE_OK;

	c->common.is_at_end = !c->log.source;
	while (!is_wanted && !c->common.is_at_end && code == SQLITE_OK) {
		struct kmeta_finding why;
		enum kmeta_status status;

		if (!c->ahead) {
			status = record_scan_next(&c->log, &why);
		} else if (records_ahead_next(c, &status, &why)) {
			is_wanted = file_window_has(&c->wish.window, c->batch, c->record);
			continue;
		}
		show_progress(c);
		if (status == KMETA_OK)
			code = records_take(c, &c->log, &is_wanted);
		else if (status == KMETA_DAMAGED)
			code = sql_meet(&c->common, &why);
		else if (status == KMETA_FAILED)
			code = sql_fail(c->common.base.pVtab, &why, c->log.path);
		else
			note_unjudged(c);
		c->common.is_at_end = status == KMETA_END;
	}
	return is_wanted && code == SQLITE_OK ? check_row_order(c) : code;
}

int records_decode(struct records_cursor *c)
{
	const enum kmeta_status status = record_scan_decode(c->scan);

	if (status == KMETA_FAILED)
		return SQLITE_NOMEM;
	if (status == KMETA_OK || c->has_met_fault || c->scan->is_corrupt)
		return SQLITE_OK;
	c->has_met_fault = true;
	return sql_meet(&c->common, c->scan->error);
}
