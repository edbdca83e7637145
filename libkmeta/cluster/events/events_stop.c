/* SPDX-License-Identifier: Apache-2.0 */
/*
 * events_stop.c: searches the log for the second fencing of a broker, which only a stopped one has.
 */
#include "cluster/events/events_stop.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/log/source.h"
#include "core/record/batch.h"
#include "core/record/decode.h"

/* CHANGES_LIMIT bounds time and memory if the clock of a log stands still. */
enum { LONGEST_SESSION = 60000, CHANGES_LIMIT = 1 << 14 };

#define REGISTRATION_TYPES                             \
	(UINT64_C(1) << KMETA_REGISTER_BROKER_RECORD | \
	 UINT64_C(1) << KMETA_BROKER_REGISTRATION_CHANGE_RECORD)

struct registration_change {
	int64_t offset;
	int64_t latest; /* the highest time since the change before it */
	int32_t broker;
	bool fences;
};

static void drop_changes_up_to(struct stop_search *s, int64_t offset)
{
	while (s->first < s->count && s->changes[s->first].offset <= offset)
		s->first++;
	if (s->first <= s->count / 2)
		return;
	s->count -= s->first;
	memmove(s->changes, s->changes + s->first, s->count * sizeof(*s->changes));
	s->first = 0;
}

static void keep_changes(struct stop_search *s, struct kmeta_dialect *dialect,
                         const struct kmeta_batch *batch)
{
	struct kmeta_cursor at = { 0 };
	struct kmeta_record record;
	struct kmeta_finding why; /* the story will report any damage */

	s->latest = MAX(s->latest, batch->max_timestamp);
	for (;;) {
		struct registration_change change;

		batch_skip_types(batch, &at, batch->records.size, ~REGISTRATION_TYPES);
		if (kmeta_batch_next(batch, &at, &record, &why) != KMETA_OK)
			return;
		if (record.control || (record.type != KMETA_REGISTER_BROKER_RECORD &&
		                       record.type != KMETA_BROKER_REGISTRATION_CHANGE_RECORD))
			continue;
		if (kmeta_decode(dialect, &record, &s->fields, &why) != KMETA_OK) {
			s->failed |= why.code == KMETA_OUT_OF_MEMORY;
			continue;
		}
		change = (struct registration_change){
			record.offset, s->latest, event_broker(&s->fields),
			record.type != KMETA_REGISTER_BROKER_RECORD &&
				fields_integer(&s->fields, "fenced", 0) > 0
		};
		s->failed |= !ARRAY_APPEND(s->changes, s->count, s->capacity, change);
		s->latest = batch->max_timestamp;
	}
}

/* Reads the next batch with "offset" or a later one. Damage hides what follows it, as a late time does. */
static void read_changes(struct stop_search *s, struct kmeta_dialect *dialect, int64_t offset)
{
	const struct kmeta_range offsets = { offset, INT64_MAX };
	const struct kmeta_source_options window = { .size = sizeof(window), .offsets = &offsets };
	struct kmeta_finding why; /* the story will report any damage */
	struct kmeta_batch batch;
	enum kmeta_status status = KMETA_OK;

	if (!s->source)
		status = s->splice ? source_of_splice(&s->source, splice_from(s->splice, offset),
		                                      NULL, &why)
		                   : source_open(&s->source, s->path, &window, &why);
	while (status == KMETA_OK &&
	       (status = kmeta_source_next(s->source, &batch, &why)) == KMETA_OK &&
	       (batch.last_offset < offset || (!s->has_begun && batch.base_offset > offset)))
		continue;
	s->has_begun |= status == KMETA_OK;
	if (status == KMETA_OK)
		keep_changes(s, dialect, &batch);
	else
		s->latest = INT64_MAX;
	s->failed |= status == KMETA_FAILED && why.code == KMETA_OUT_OF_MEMORY;
	s->is_over = status == KMETA_END || status == KMETA_FAILED || s->failed;
}

bool stop_search_finds(struct stop_search *s, const struct kmeta_dialect *known,
                       const struct event_record *r)
{
	const int64_t offset = r->record->offset;
	const int32_t broker = event_broker(r->fields);
	struct kmeta_dialect dialect = *known;

	/* The record is a change too, so the times after it begin there. */
	while (!s->is_over && (!s->count || s->changes[s->count - 1].offset < offset))
		read_changes(s, &dialect, offset);
	drop_changes_up_to(s, offset);
	for (size_t i = s->first; i - s->first < CHANGES_LIMIT; i++) {
		while (i == s->count && !s->is_over &&
		       kmeta_time_span(r->record->timestamp, s->latest) <= LONGEST_SESSION)
			read_changes(s, &dialect, offset);
		if (i == s->count ||
		    kmeta_time_span(r->record->timestamp, s->changes[i].latest) > LONGEST_SESSION)
			break;
		if (s->changes[i].broker == broker)
			return s->changes[i].fences;
	}
	return false;
}

void stop_search_release(struct stop_search *s)
{
	kmeta_source_close(s->source);
	free(s->changes);
	kmeta_fields_release(&s->fields);
	*s = (struct stop_search){ 0 };
}
