/* SPDX-License-Identifier: Apache-2.0 */
/* leaders.c: prints every change of the active controller. */
#include <assert.h>
#include <string.h>

#include "core/log/source.h"
#include "core/print/json_writer.h"
#include "core/print/line_parts.h"
#include "core/record/batch.h"
#include "core/select/filter.h"
#include "history.h"

enum { WAIT_MILLISECONDS = 1000 };

static void put_leader_json(struct history *h, const struct kmeta_batch *batch,
                            const struct kmeta_record *record, const struct kmeta_fields *fields,
                            int32_t leader, const struct kmeta_field *voters)
{
	struct kmeta_buffer *out = &h->common.out.buffer;

	IN_JSON_LINE (out) {
		history_put_json_offset(h, record->offset);
		member_number(out, "timestamp", record->timestamp);
		member_number(out, "epoch", batch->epoch);
		member_ids(out, "leader", (const int32_t[]){ h->leader, leader }, 2);
		kmeta_field_json(member_key(out, "voters"), fields, voters, 0);
	}
}

static void put_leader_text(struct history *h, const struct kmeta_batch *batch,
                            const struct kmeta_record *record, const struct kmeta_fields *fields,
                            int32_t leader, const struct kmeta_field *voters)
{
	struct kmeta_buffer *out = &h->common.out.buffer;

	kmeta_text_head(out, h->text, record->offset, record->timestamp, batch->epoch,
	                h->common.flags);
	line_mark(out, h->common.flags, LINE_BODY);
	kmeta_buffer_format(out, "leader ");
	if (h->leader >= 0)
		kmeta_buffer_format(out, "%d -> ", h->leader);
	kmeta_buffer_format(out, "%d  voters ", leader);
	kmeta_field_text(out, fields, voters, 0);
	kmeta_buffer_format(out, "\n");
}

/* Prints a LEADER_CHANGE record. False: it was the last one. */
static bool see_leader(struct history *h, const struct kmeta_batch *batch,
                       const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	const struct kmeta_field *id = kmeta_fields_find(fields, "leaderId");
	const struct kmeta_field *voters = kmeta_fields_find(fields, "voters");
	int32_t leader;
	bool goes_on = true;

	/* Print a record only once if the log has it twice. */
	if (record->offset <= h->leader_offset)
		return true;
	h->leader_offset = record->offset;
	assert(id && voters); /* every version of the record has them */
	leader = (int32_t)id->value.integer;
	if (kmeta_filter_record(h->common.filter, batch, record)) {
		if (h->format == HISTORY_JSON)
			put_leader_json(h, batch, record, fields, leader, voters);
		else if (h->format == HISTORY_CSV)
			history_put_csv_leader(h, batch, record, fields, leader, voters);
		else
			put_leader_text(h, batch, record, fields, leader, voters);
		restart_note_records(&h->common, h->input, batch->epoch,
		                     offset_after(record->offset));
		goes_on = history_end_line(h);
	}
	h->leader = leader;
	return goes_on;
}

/* Prints the leaders in a batch, and skips records that cannot be read. False: stop. */
static bool look_for_leader(struct history *h, struct kmeta_dialect *dialect,
                            struct kmeta_fields *fields, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* kmeta-verify reports damaged records */
	bool goes_on = true;

	while (goes_on && batch->attributes & KMETA_BATCH_CONTROL &&
	       kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK)
		if (kmeta_decode(dialect, &record, fields, &ignored) == KMETA_OK &&
		    !strcmp(fields->schema->name, "LEADER_CHANGE"))
			goes_on = see_leader(h, batch, &record, fields);
	return goes_on;
}

/* "last" is the last batch that was read, and "first" the offset of the first, or -1. */
static void note_no_election(struct history *h, int64_t first, const struct kmeta_batch *last)
{
	if (h->common.since || h->common.terms.count || first < 0 || last->epoch < 0)
		common_note(&h->common, "no controller election among the selected records");
	else
		common_note(
			&h->common,
			"no controller election between offsets %lld and %lld; the last epoch is %d, and kmeta info -v names its leader",
			(long long)first, (long long)last->last_offset, last->epoch);
}

static enum kmeta_status read_leaders(struct history *h, struct kmeta_source *source,
                                      struct kmeta_dialect *dialect, struct kmeta_finding *why)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_batch last = { 0 };
	int64_t first = -1;
	const int64_t printed = h->events;
	enum kmeta_status status = KMETA_OK;

	source_retry_read_errors(source);
	while (status == KMETA_OK) {
		struct kmeta_batch batch;

		status = kmeta_source_next(source, &batch, why);
		if (status == KMETA_OK) {
			first = first < 0 ? batch.base_offset : first;
			last = batch;
		}
		if (status == KMETA_OK && filter_begins_with(h->common.filter, &batch))
			filter_begin_at(h->common.filter, batch.base_offset, INT64_MIN);
		if (status == KMETA_OK && !look_for_leader(h, dialect, &fields, &batch))
			break;
		while (status == KMETA_END && h->follow && history_idle(h))
			status = kmeta_source_wait(source, WAIT_MILLISECONDS, why);
		if (status == KMETA_DAMAGED && history_report_finding(h, why))
			status = KMETA_OK;
		progress_step(&h->common.progress, source);
	}
	kmeta_fields_release(&fields);
	if (status == KMETA_END && h->events == printed)
		note_no_election(h, first, &last);
	return status == KMETA_END ? KMETA_OK : status;
}

enum kmeta_status history_leaders(struct history *h, struct kmeta_finding *why)
{
	struct kmeta_source_options asked = { 0 };
	const struct kmeta_source_options window = { .size = sizeof(window),
		                                     .until = &h->input->window.until,
		                                     .follow = h->follow };
	struct kmeta_source *source = NULL;
	struct kmeta_dialect dialect;
	enum kmeta_status status;

	/* The name was checked when the options were read. */
	if (!kmeta_dialect_init(&dialect, h->common.dialect))
		return KMETA_OK;
	kmeta_filter_window(h->common.filter, &asked);
	status = source_open_asking(&source, h->common.address, &window, &asked, why);
	if (status == KMETA_OK)
		status = read_leaders(h, source, &dialect, why);
	kmeta_source_close(source);
	return status;
}
