/* SPDX-License-Identifier: Apache-2.0 */
/* record_scan.c: goes through the records of a log, with the names of their topics. */
#include "core/read/record_scan.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/log/source.h"
#include "core/record/decode.h"
#include "core/record/dialect.h"
#include "core/select/filter.h"
#include "core/select/topics.h"
#include "core/select/window.h"

/* ---- opening ---- */

static bool is_reverse_scan(const struct record_scan *s)
{
	return s->flags & KMETA_RECORDS_REVERSE;
}

bool record_scan_renew_names(struct record_scan *s)
{
	const struct file_window *w = &s->wanted;

	names_close(&s->names);
	kmeta_topics_free(s->names.topics);
	s->names = (struct names){
		.address = s->path,
		.topics = s->needs_names ? kmeta_topics_new() : nullptr,
		.dialect = &s->dialect,
		.given = s->given,
		.backwards = is_reverse_scan(s),
		.salvage = s->flags & KMETA_RECORDS_SALVAGE,
		.skips = (memcmp(&w->times, &file_whole.times, sizeof(w->times)) != 0 ||
		          memcmp(&w->epochs, &file_whole.epochs, sizeof(w->epochs)) != 0) &&
		         !path_is_read_once(s->path)
	};
	return s->names.topics || !s->needs_names;
}

enum kmeta_status record_scan_open(struct record_scan *s, struct kmeta_finding *why)
{
	const struct kmeta_range from_start = { INT64_MIN, s->wanted.offsets.last };
	const struct kmeta_source_options asked = { .size = sizeof(asked),
		                                    .offsets = &s->wanted.offsets,
		                                    .times = &s->wanted.times,
		                                    .epochs = &s->wanted.epochs,
		                                    .until = &s->until,
		                                    .reverse = is_reverse_scan(s),
		                                    .follow = s->flags & KMETA_RECORDS_FOLLOW,
		                                    .flags = s->flags & KMETA_RECORDS_SALVAGE
		                                                     ? SOURCE_EACH_CORRUPT
		                                                     : 0 };
	struct kmeta_source_options read = asked;

	/* A pipe cannot be read again for the names of earlier topics. */
	if (s->needs_names && path_is_read_once(s->path)) {
		read.offsets = &from_start;
		read.times = read.epochs = nullptr;
	}
	return record_scan_renew_names(s)
	               ? source_open_asking(&s->source, s->path, &read, &asked, why)
	               : finding_memory(why);
}

void record_scan_close(struct record_scan *s)
{
	kmeta_source_close(s->source);
	names_close(&s->names);
	kmeta_topics_free(s->names.topics);
	kmeta_fields_release(&s->fields);
	free(s->places);
	free(s->run);
	free(s->path);
	*s = (struct record_scan){};
}

/* ---- batches ---- */

/* True, only once, if the other files of a directory show that wanted records are gone. */
static bool scan_lacks_end(struct record_scan *s, struct kmeta_finding *why)
{
	const struct sequence *seen = source_sequence(s->source);
	struct window window = WINDOW_WHOLE;

	if (s->has_checked_end)
		return false;
	s->has_checked_end = true;
	window.until = s->until;
	window.offsets = s->wanted.offsets;
	window.times = s->wanted.times;
	/* A join may scan very many ranges, which mostly end before the log does. */
	return seen->next.offset <= seen->asked.offsets.last &&
	       window_lacks_end(&window, s->path, why);
}

/* Finds where each record of the batch begins. Damage is reported when the scan gets there. */
static bool find_record_places(struct record_scan *s)
{
	struct kmeta_cursor at = {};
	enum kmeta_status status = KMETA_OK;

	s->places_left = 0;
	while (status != KMETA_END) {
		if (!ARRAY_RESERVE(s->places, s->places_capacity, s->places_left + 1))
			return false;
		s->places[s->places_left] = at;
		status = kmeta_batch_next(&s->batch, &at, &s->record, &s->fault);
		s->places_left += status != KMETA_END;
	}
	return true;
}

/* Most batches of an old log are no-ops, whose runs are checked at once. False: out of memory. */
static bool take_scanned_no_ops(struct record_scan *s)
{
	const bool is_refused = s->filter && filter_refuses_no_ops(s->filter);
	size_t count;

	if (s->batch.size != NO_OP_BATCH || (is_reverse_scan(s) && !is_refused))
		return true;
	if (!is_refused && !s->run && !(s->run = calloc(NO_OPS_AT_ONCE, sizeof(*s->run))))
		return false;
	count = source_take_no_ops(s->source, is_refused ? nullptr : s->run);
	s->run_count = is_refused ? 0 : count;
	s->run_next = 0;
	if (!count || is_reverse_scan(s))
		return true;
	s->names.due = source_sequence(s->source)->next.offset;
	if (s->filter && s->filter->placement && placement_end(s->filter->placement) < s->names.due)
		placement_skip(s->filter->placement, s->names.due);
	return true;
}

/* False: out of memory. */
static bool enter_scanned_batch(struct record_scan *s)
{
	s->at = (struct kmeta_cursor){};
	s->is_in_batch = true;
	s->batches++;
	if (s->needs_names)
		names_enter(&s->names, &s->batch);
	if (!s->is_corrupt &&
	    ((s->filter && !is_reverse_scan(s) && !filter_learn(s->filter, &s->batch)) ||
	     !take_scanned_no_ops(s)))
		return false;
	return !is_reverse_scan(s) || find_record_places(s);
}

static enum kmeta_status scan_next_batch(struct record_scan *s, struct kmeta_finding *why)
{
	enum kmeta_status status;

	if (is_reverse_scan(s) && scan_lacks_end(s, why))
		return KMETA_DAMAGED;
	status = kmeta_source_next(s->source, &s->batch, why);
	if (status == KMETA_END)
		return scan_lacks_end(s, why) ? KMETA_DAMAGED : KMETA_END;
	s->is_corrupt = status != KMETA_OK;
	if (status == KMETA_DAMAGED && s->flags & KMETA_RECORDS_SALVAGE && s->batch.size)
		s->damage = *why;
	else if (status != KMETA_OK)
		return status;
	return enter_scanned_batch(s) ? status : finding_memory(why);
}

/* ---- records ---- */

/* Nearly all records change partitions, and have the layout of the one before. */
static bool decode_like_last(struct record_scan *s)
{
	const struct kmeta_record *record = &s->record;
	const struct kmeta_schema *last = s->fields.schema;
	struct kmeta_finding ignored; /* kmeta_decode() finds it again */

	return last && last == s->first_layout && !record->control && record->type == last->type &&
	       record->version == last->version && record->frame == 1 &&
	       decode_as(last, record, &s->fields, &ignored) == KMETA_OK;
}

static void decode_scanned(struct record_scan *s)
{
	const struct kmeta_record *record = &s->record;
	struct kmeta_finding why;

	if (kmeta_decode_to_print(&s->dialect, record, &s->fields, &why) != KMETA_OK) {
		s->decoded = RECORD_UNDECODABLE;
		s->fault = why;
		s->fault.file = s->batch.file;
		s->error = &s->fault;
	} else if (record->type == KMETA_PARTITION_CHANGE_RECORD && record->frame == 1) {
		const struct kmeta_schema *candidates[DIALECT_CANDIDATES];

		s->first_layout = dialect_candidates(&s->dialect, record, candidates)
		                          ? candidates[0]
		                          : nullptr;
	}
}

enum kmeta_status record_scan_decode(struct record_scan *s)
{
	if (s->decoded == RECORD_UNTRIED) {
		s->decoded = RECORD_DECODED;
		if (!decode_like_last(s))
			decode_scanned(s);
	}
	if (s->decoded == RECORD_DECODED)
		return KMETA_OK;
	return s->fault.code == KMETA_OUT_OF_MEMORY ? KMETA_FAILED : KMETA_DAMAGED;
}

/* False: out of memory. */
static bool learn_scanned_record(struct record_scan *s)
{
	enum kmeta_status status = KMETA_OK;
	const bool follows_lesson = s->has_taught;

	s->decoded = RECORD_UNTRIED;
	if (!s->needs_names || is_reverse_scan(s) || s->is_corrupt)
		return true;
	s->has_taught = topics_want_record(&s->record);
	if (s->has_taught)
		status = record_scan_decode(s);
	/* The name of a deleted topic stays until the next record. */
	if (status == KMETA_OK && (s->has_taught || follows_lesson))
		return kmeta_topics_learn(s->names.topics, &s->record, &s->fields);
	return status != KMETA_FAILED;
}

bool record_scan_put(struct record_scan *s, const struct kmeta_batch *batch,
                     const struct kmeta_record *record, int32_t number)
{
	s->batch = *batch;
	s->record = *record;
	s->number = number;
	s->error = nullptr;
	return learn_scanned_record(s);
}

/* END: the batch has no more, or this part of it cannot be read and was reported with the batch. */
static enum kmeta_status scan_in_batch(struct record_scan *s, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_END;

	if (is_reverse_scan(s) && s->places_left)
		s->at = s->places[s->places_left - 1];
	s->number = s->at.index;
	if (!is_reverse_scan(s) || s->places_left--)
		status = kmeta_batch_next(&s->batch, &s->at, &s->record, &s->fault);
	s->is_in_batch = status != KMETA_END;
	s->error = s->is_corrupt ? &s->damage : nullptr;
	if (status != KMETA_DAMAGED)
		return status;
	if (s->is_corrupt)
		return s->fault.code == KMETA_BAD_OFFSET ? KMETA_OK : KMETA_END;
	s->fault.file = s->batch.file;
	s->error = &s->fault;
	s->holds_record = s->fault.code == KMETA_BAD_OFFSET && s->flags & KMETA_RECORDS_SALVAGE;
	*why = s->fault;
	return KMETA_DAMAGED;
}

/* Turns a no-op into the next one of its run, which has the same fields. */
static void take_next_no_op(struct record_scan *s)
{
	no_ops_advance(&s->batch, s->run + s->run_next++, 1);
	s->record.offset = s->batch.base_offset;
	s->record.timestamp = s->batch.max_timestamp;
	s->record.position += NO_OP_BATCH;
	s->record.value_position += NO_OP_BATCH;
}

enum kmeta_status record_scan_next(struct record_scan *s, struct kmeta_finding *why)
{
	if (s->run_next < s->run_count && s->at.index) {
		take_next_no_op(s);
		return KMETA_OK;
	}
	for (;;) {
		enum kmeta_status status = KMETA_OK;

		if (!s->is_in_batch && (status = scan_next_batch(s, why)) != KMETA_OK)
			return status;
		if (s->names.has_news && names_are_denied(&s->names, why))
			return why->code == KMETA_OUT_OF_MEMORY ? KMETA_FAILED : KMETA_DAMAGED;
		if (s->holds_record)
			s->holds_record = false;
		else
			status = scan_in_batch(s, why);
		if (status == KMETA_END ||
		    (status == KMETA_OK && s->until.kind == KMETA_POINT_OFFSET &&
		     s->record.offset >= s->until.value))
			continue;
		return status != KMETA_OK || learn_scanned_record(s) ? status : finding_memory(why);
	}
}
