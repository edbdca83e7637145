/* SPDX-License-Identifier: Apache-2.0 */
/*
 * events_stop.c: searches the log for the second fencing of a broker, which only a stopped one has.
 */
#include "events/events_stop.h"

#include "record/decode.h"

/*
 * Searches a batch for the next record about the broker's registration, and sets "is_found" if
 * there is one. True: it fences the broker again.
 */
static bool is_fenced_again(const struct kmeta_batch *batch, struct kmeta_dialect *dialect,
                            struct kmeta_fields *fields, const struct event_record *r,
                            bool *is_found)
{
	struct kmeta_cursor at = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* damage does not matter here */

	while (!*is_found && kmeta_batch_next(batch, &at, &record, &ignored) == KMETA_OK) {
		if (record.offset <= r->record->offset || record.control ||
		    (record.type != KMETA_REGISTER_BROKER_RECORD &&
		     record.type != KMETA_BROKER_REGISTRATION_CHANGE_RECORD) ||
		    kmeta_decode(dialect, &record, fields, &ignored) != KMETA_OK ||
		    event_broker(fields) != event_broker(r->fields))
			continue;
		*is_found = true;
		return record.type == KMETA_BROKER_REGISTRATION_CHANGE_RECORD &&
		       event_integer(fields, "fenced", 0) > 0;
	}
	return false;
}

bool event_was_stopped(const char *path, const struct splice *splice,
                       const struct kmeta_dialect *known, const struct event_record *r)
{
	enum { LONGEST_SESSION = 60000 };
	const struct kmeta_range offsets = { r->record->offset + 1, INT64_MAX };
	const struct kmeta_point until = { .kind = KMETA_POINT_TIME,
		                           .value = r->record->timestamp + LONGEST_SESSION };
	const struct kmeta_source_options window = { .size = sizeof(window),
		                                     .offsets = &offsets,
		                                     .until = &until };
	struct kmeta_dialect dialect = *known;
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_batch batch;
	struct kmeta_finding ignored; /* the story will report it */
	bool is_found = false, is_again = false;

	if ((splice ? source_of_splice(&source, splice_at(splice, r->batch), &until, &ignored)
	            : kmeta_source_open(&source, path, &window, &ignored)) != KMETA_OK)
		return false;
	while (!is_found && kmeta_source_next(source, &batch, &ignored) == KMETA_OK)
		is_again = is_fenced_again(&batch, &dialect, &fields, r, &is_found);
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
	return is_again;
}
