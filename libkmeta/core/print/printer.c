/* SPDX-License-Identifier: Apache-2.0 */
/*
 * printer.c: prints lines of common records without decoding them. The head of a line, which is the
 * part before the fields, is made once by the normal code of each format, and copied for later
 * records.
 */
#include <stdlib.h>

#include "core/print/dumplog.h"
#include "core/print/json.h"
#include "core/print/line_parts.h"
#include "core/print/printer.h"
#include "core/print/text.h"
#include "core/record/usual_record.h"
#include "core/select/filter.h"
#include "core/select/topics.h"

/* PLANS: two for each type, for even and odd versions. There are fewer than 32 types. */
enum { PLANS = 64, LONGEST_VALUE = 1 << 16, LONGEST_NAME = 249 };

/*
 * HEAD_PIECE: copying pieces of a constant size is faster. LAST: so many offsets share a head, and
 * differ only in their last digits.
 */
enum { HEAD_PIECE = 64, LAST = 1000, LAST_DIGITS = 3 };

struct kmeta_printer {
	enum kmeta_line_format format;
	unsigned flags;
	struct kmeta_text *text;
	struct kmeta_buffer made;     /* for make_head() */
	struct printed_second second; /* of the last head of JSON */
	struct line_plan plans[PLANS];
	/* The plan for partitions of a state. NULL: not made yet. */
	const struct kmeta_schema *partition_schema;
	struct quick_text partition;
};

/* ---- heads ---- */

static void write_json_head(struct line_head *head, struct kmeta_printer *p,
                            const struct line_plan *plan)
{
	struct kmeta_buffer *out = &p->made;

	json_offset(out, head->first);
	head->offset_end = (uint8_t)out->size;
	json_timestamp(out, head->timestamp);
	json_epoch(out, head->epoch);
	json_time(out, &p->second, head->timestamp, p->flags);
	json_record_type(out, plan->scan.schema, plan->version);
	buffer_text(out, JSON_DATA);
}

static void write_kafka_head(struct line_head *head, struct kmeta_buffer *out,
                             const struct line_plan *plan, const struct kmeta_batch *batch)
{
	dumplog_offset(out, head->first);
	head->offset_end = (uint8_t)out->size;
	dumplog_time(out, batch, head->timestamp);
	dumplog_key_size(out, -1);
	buffer_text(out, DUMPLOG_VALUE_SIZE);
	head->value_size_at = (uint8_t)out->size;
	dumplog_sequence(out, -1);
	buffer_text(out, DUMPLOG_NO_HEADERS);
	dumplog_payload(out, plan->scan.schema, plan->version);
}

static void write_text_head(struct line_head *head, struct kmeta_printer *p,
                            const struct line_plan *plan)
{
	text_offset(&p->made, head->first);
	head->offset_end = (uint8_t)p->made.size;
	text_moment(&p->made, p->text, head->timestamp, head->epoch, p->flags);
	text_type(&p->made, plan->scan.schema, p->flags);
}

/* False: the head is too long, or memory ran out. */
static bool make_head(struct line_head *head, struct kmeta_printer *p, const struct line_plan *plan,
                      const struct kmeta_batch *batch, const struct kmeta_record *record)
{
	const bool is_long = record->offset >= LAST;
	const int64_t first = is_long ? record->offset / LAST * LAST : record->offset;

	head->first = first;
	head->timestamp = record->timestamp;
	head->epoch = batch->epoch;
	p->made.size = 0;
	if (p->format == KMETA_LINE_JSON)
		write_json_head(head, p, plan);
	else if (p->format == KMETA_LINE_KAFKA)
		write_kafka_head(head, &p->made, plan, batch);
	else
		write_text_head(head, p, plan);
	head->offsets = 0;
	if (p->made.failed || p->made.size > HEAD - HEAD_PIECE)
		return false;
	memcpy(head->text, p->made.at, p->made.size);
	head->size = (uint8_t)p->made.size;
	head->offsets = is_long ? LAST : 1;
	return true;
}

static inline bool head_is_for(const struct line_head *head, const struct kmeta_batch *batch,
                               const struct kmeta_record *record)
{
	return (uint64_t)(record->offset - head->first) < (uint64_t)head->offsets &&
	       head->timestamp == record->timestamp && head->epoch == batch->epoch;
}

static inline char *copy_head(char *to, const char *from, size_t size)
{
	for (size_t done = 0; done < size; done += HEAD_PIECE)
		memcpy(to + done, from + done, HEAD_PIECE);
	return to + size;
}

static inline char *put_line_head(char *at, const struct line_head *head,
                                  const struct kmeta_record *record)
{
	const size_t middle = head->value_size_at;
	char *const start = at;

	at = copy_head(at, head->text, middle ? middle : head->size);
	if (head->offsets == LAST)
		memcpy(start + head->offset_end - LAST_DIGITS,
		       digit_triples + LAST_DIGITS * (record->offset - head->first), LAST_DIGITS);
	if (!middle)
		return at;
	at = digits_small(at, (int64_t)record->value.size);
	return copy_head(at, head->text + middle, head->size - middle);
}

/* ---- lines ---- */

/*
 * Returns the position of the topic's id in the body if all fields before it have a fixed size, as
 * in the records of partitions. 0: they do not, or there is no id.
 */
static uint8_t topic_place(const struct line_plan *plan)
{
	size_t at = 0;

	for (size_t i = 0; plan->is_usable && i < plan->scan.count; i++) {
		const struct scan_step *step = &plan->scan.steps[i];

		if (plan->scan.schema->fields[i].role == KMETA_ROLE_TOPIC_ID &&
		    step->form == SCAN_ID)
			return (uint8_t)at;
		if (step->is_tagged || step->form >= SCAN_TEXT)
			return 0;
		at += step->size;
	}
	return 0;
}

static struct subjects subjects_of(const struct scan_plan *plan)
{
	struct subjects s = { 0 };

	for (size_t i = 0; i < plan->count; i++) {
		const struct kmeta_schema_field *field = &plan->schema->fields[i];
		const uint64_t bit = (uint64_t)1 << i;
		const bool is_number = field->kind == KMETA_INT32;

		s.topic_ids |= field->role == KMETA_ROLE_TOPIC_ID ? bit : 0;
		s.topic_names |= field->role == KMETA_ROLE_TOPIC_NAME ? bit : 0;
		s.partitions |= field->role == KMETA_ROLE_PARTITION && is_number ? bit : 0;
		s.brokers |= field->role == KMETA_ROLE_BROKER && is_number ? bit : 0;
		s.texts |= plan->steps[i].form == SCAN_TEXT ? bit : 0;
		s.has_resource |= !strcmp(field->name, "resourceName");
	}
	return s;
}

static struct line_plan *line_plan_of(struct kmeta_printer *p, const struct kmeta_dialect *dialect,
                                      const struct kmeta_record *record)
{
	struct line_plan *plan =
		&p->plans[((unsigned)record->type * 2 + ((unsigned)record->version & 1)) % PLANS];

	if (plan->is_made && plan_is_for(plan, record) &&
	    !memcmp(&plan->scan.dialect, dialect, sizeof(*dialect)))
		return plan->is_usable ? plan : NULL;
	plan->is_made = true;
	plan->frame = record->frame;
	plan->type = record->type;
	plan->version = record->version;
	plan->head.offsets = 0;
	scan_plan_make(&plan->scan, dialect, record);
	plan->is_usable = plan->scan.schema && (p->format != KMETA_LINE_TEXT ||
	                                        quick_text_make(&plan->text, plan->scan.schema));
	plan->topic_at = topic_place(plan);
	plan->subjects = subjects_of(&plan->scan);
	return plan->is_usable ? plan : NULL;
}

static inline bool has_usual_value(const struct kmeta_record *record)
{
	return !record->control && record->value.size <= LONGEST_VALUE;
}

static inline bool takes_batch(const struct kmeta_batch *batch)
{
	return batch->base_sequence < 0 && !(batch->attributes & KMETA_BATCH_LOG_APPEND_TIME);
}

static inline bool takes_record(const struct kmeta_record *record)
{
	return has_usual_value(record) && !record->key.data && !record->header_count &&
	       record->offset >= 0;
}

bool printer_takes(const struct kmeta_batch *batch, const struct kmeta_record *record,
                   const struct kmeta_topics *topics)
{
	return takes_batch(batch) && takes_record(record) &&
	       !(topics && kmeta_topics_wants(record));
}

const struct line_plan *printer_plan(struct kmeta_printer *printer,
                                     const struct kmeta_dialect *dialect,
                                     const struct kmeta_record *record)
{
	return printer->text && !record->control ? line_plan_of(printer, dialect, record) : NULL;
}

bool printer_may_say(struct kmeta_printer *printer, const struct line_plan *plan,
                     const struct kmeta_batch *batch, const struct kmeta_record *record,
                     struct kmeta_bytes word)
{
	struct line_head head = { 0 };

	return !make_head(&head, printer, plan, batch, record) ||
	       memmem(head.text, head.size, word.data, word.size) ||
	       (printer->format == KMETA_LINE_TEXT ? quick_text_says(&plan->scan, &plan->text, word)
	                                           : quick_json_says(&plan->scan, word));
}

static bool may_have_code(const struct line_plan *plan, const struct scanned *scanned)
{
	for (uint64_t left = scanned->present; left; left &= left - 1)
		if (plan->scan.steps[__builtin_ctzll(left)].kind == KMETA_INT8)
			return true;
	return false;
}

/* Appends the key of KMETA_SHOW_NAMES if the record has a topic. NULL: it must be decoded. */
static inline char *put_topic_key(char *at, const struct line_plan *plan,
                                  const struct scanned *scanned, const struct kmeta_topics *topics)
{
	const uint64_t ids = plan->subjects.topic_ids;
	struct kmeta_bytes name = { 0 };
	bool is_known;

	if (plan->subjects.topic_names || plan->subjects.has_resource || (ids && !plan->topic_at) ||
	    plan->type == KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD || may_have_code(plan, scanned))
		return NULL;
	if (!ids)
		return at;
	if (topics)
		name = topics_simple_name(topics, scanned->values[__builtin_ctzll(ids)].data,
		                          &is_known);
	if (!name.data || name.size > LONGEST_NAME)
		return NULL;
	at = PUT(at, JSON_TOPIC "\"");
	memcpy(at, name.data, name.size);
	return PUT(at + name.size, "\"");
}

static inline bool print_planned(struct kmeta_printer *p, struct kmeta_buffer *out,
                                 struct line_plan *plan, const struct kmeta_batch *batch,
                                 const struct kmeta_record *record,
                                 const struct kmeta_topics *topics)
{
	char *at =
		buffer_room(out, QUICK_ROOM + 2 * HEAD + 2 * LONGEST_NAME + 6 * record->value.size);
	struct scanned scanned;

	if (!at || !scan_record(&plan->scan, record, &scanned) ||
	    (!head_is_for(&plan->head, batch, record) &&
	     !make_head(&plan->head, p, plan, batch, record)))
		return false;
	at = put_line_head(at, &plan->head, record);
	if (p->format == KMETA_LINE_TEXT) {
		at = quick_text(at, &plan->scan, &plan->text, &scanned, topics);
		while (at && at[-1] == ' ')
			at--;
	} else {
		at = quick_json(at, &plan->scan, &scanned);
		if (at && p->flags & KMETA_SHOW_NAMES)
			at = put_topic_key(at, plan, &scanned, topics);
		if (at)
			*at++ = '}';
	}
	if (!at)
		return false;
	*at++ = '\n';
	buffer_wrote(out, at);
	return true;
}

bool kmeta_printer_record(struct kmeta_printer *p, struct kmeta_buffer *out,
                          const struct kmeta_dialect *dialect, const struct kmeta_batch *batch,
                          const struct kmeta_record *record, const struct kmeta_topics *topics)
{
	struct line_plan *plan;

	if (!p->text || !printer_takes(batch, record, topics))
		return false;
	plan = line_plan_of(p, dialect, record);
	return plan && print_planned(p, out, plan, batch, record, topics);
}

bool kmeta_printer_fields(struct kmeta_printer *p, struct kmeta_buffer *out,
                          const struct kmeta_dialect *dialect, const struct kmeta_record *record)
{
	const struct line_plan *plan =
		p->text && has_usual_value(record) ? line_plan_of(p, dialect, record) : NULL;
	struct scanned scanned;
	char *at;

	if (!plan || !scan_record(&plan->scan, record, &scanned))
		return false;
	at = buffer_room(out, QUICK_ROOM + 6 * record->value.size);
	at = at ? quick_json(at, &plan->scan, &scanned) : NULL;
	if (!at)
		return false;
	buffer_wrote(out, at);
	return true;
}

/* ---- many lines ---- */

/* The next records, read before the first is printed, to prefetch the names of their topics. */
struct ahead {
	struct kmeta_record records[EXPECTED_RECORDS];
	size_t ends[EXPECTED_RECORDS]; /* of each record in the batch */
	size_t count;
};

static void read_ahead(struct ahead *ahead, const struct kmeta_batch *batch,
                       struct kmeta_cursor cursor, size_t end, size_t most)
{
	const struct kmeta_batch own = *batch; /* so that its members stay in registers */
	size_t count = 0;

	while (count < most && cursor.at < end &&
	       read_usual_record(&own, &cursor, &ahead->records[count]))
		ahead->ends[count++] = cursor.at;
	ahead->count = count;
}

void printer_find_topics(struct kmeta_printer *p, const struct kmeta_dialect *dialect,
                         const struct kmeta_record *records, size_t count,
                         struct expected_topics *ids)
{
	const struct line_plan *plan = NULL;

	ids->count = 0;
	for (size_t i = 0; i < count; i++) {
		const struct kmeta_record *record = &records[i];

		if (!plan || !plan_is_for(plan, record))
			plan = record->control ? NULL : line_plan_of(p, dialect, record);
		if (plan && plan->topic_at &&
		    record->value.size >= record->body + plan->topic_at + SCAN_ID_SIZE)
			ids->at[ids->count++] = record->value.data + record->body + plan->topic_at;
	}
}

size_t printer_peek_topics(struct kmeta_printer *printer, const struct kmeta_dialect *dialect,
                           const struct kmeta_batch *batch, struct kmeta_cursor cursor, size_t end,
                           struct expected_topics *ids)
{
	struct ahead ahead; /* not initialized, because it is large */

	read_ahead(&ahead, batch, cursor, end, printer->text ? EXPECTED_RECORDS : 0);
	printer_find_topics(printer, dialect, ahead.records, ahead.count, ids);
	return ahead.count ? ahead.ends[ahead.count - 1] : cursor.at;
}

static void expect_names(struct kmeta_printer *p, const struct kmeta_dialect *dialect,
                         const struct ahead *ahead, const struct kmeta_topics *topics)
{
	struct expected_topics ids;

	if (!topics || (p->format != KMETA_LINE_TEXT && !(p->flags & KMETA_SHOW_NAMES)))
		return;
	printer_find_topics(p, dialect, ahead->records, ahead->count, &ids);
	topics_expect(topics, &ids);
}

int64_t kmeta_printer_pass(struct kmeta_printer *p, struct kmeta_buffer *out,
                           const struct kmeta_filter *filter, const struct kmeta_dialect *dialect,
                           const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                           const struct kmeta_topics *topics)
{
	const bool wants_all = kmeta_filter_is_empty(filter);
	const uint64_t refused = filter_refused_types(filter) & ~TOPICS_WANTED_TYPES;
	/* Without the changes of partitions, few records are left, and far apart. */
	const size_t most = refused >> KMETA_PARTITION_CHANGE_RECORD & 1 ? 1 : EXPECTED_RECORDS;
	struct line_plan *plan = NULL;
	struct ahead ahead; /* not initialized, because it is large */
	int64_t lines = 0;

	if (!p->text || !takes_batch(batch))
		return 0;
	do {
		if (refused)
			batch_skip_types(batch, cursor, end, refused);
		read_ahead(&ahead, batch, *cursor, end, most);
		if (ahead.count > 1)
			expect_names(p, dialect, &ahead, topics);
		for (size_t i = 0; i < ahead.count; i++) {
			const struct kmeta_record *record = &ahead.records[i];

			if (!takes_record(record) || (topics && kmeta_topics_wants(record)))
				return lines;
			if (wants_all || kmeta_filter_record(filter, batch, record)) {
				/* Most records of a batch are of one type. */
				if (!plan || !plan_is_for(plan, record))
					plan = line_plan_of(p, dialect, record);
				if (!plan || !print_planned(p, out, plan, batch, record, topics))
					return lines;
				lines++;
			}
			cursor->at = ahead.ends[i];
			cursor->index++;
		}
	} while (ahead.count == most);
	return lines;
}

/* ---- entities ---- */

/* True if quick_text_value() can print all fields. */
static bool has_plain_fields(const struct kmeta_schema *schema)
{
	bool plain = schema->count <= SCAN_FIELDS;

	for (size_t i = 0; plain && i < schema->count; i++) {
		const unsigned kind = schema->fields[i].kind;

		plain = kind == KMETA_UUID || kind == KMETA_INT32 ||
		        (kind <= KMETA_INT64 && !(schema->fields[i].flags & KMETA_FIELD_ARRAY));
	}
	return plain;
}

const struct quick_text *printer_entity_plan(struct kmeta_printer *printer,
                                             const struct kmeta_entity *entity)
{
	const struct kmeta_schema *schema = entity->fields->schema;

	if (!printer || entity->kind != KMETA_PARTITION)
		return NULL;
	if (printer->partition_schema != schema) {
		if (!has_plain_fields(schema) || !quick_text_make(&printer->partition, schema))
			return NULL;
		printer->partition_schema = schema;
	}
	return &printer->partition;
}

/* ---- the printer ---- */

struct kmeta_printer *kmeta_printer_new(enum kmeta_line_format format, unsigned flags)
{
	const unsigned unusual = format == KMETA_LINE_JSON   ? KMETA_SHOW_BATCH
	                         : format == KMETA_LINE_TEXT ? SHOW_FOR_TERMINAL
	                                                     : 0;
	struct kmeta_printer *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	p->format = format;
	p->flags = flags;
	/* Without "text", all records must be decoded: the fast path does not support these flags. */
	p->text = flags & unusual ? NULL : kmeta_text_new();
	if (!p->text && !(flags & unusual)) {
		free(p);
		return NULL;
	}
	return p;
}

void kmeta_printer_free(struct kmeta_printer *printer)
{
	if (!printer)
		return;
	kmeta_text_free(printer->text);
	kmeta_buffer_release(&printer->made);
	free(printer);
}
