/* SPDX-License-Identifier: Apache-2.0 */
/* records.c: the public reader of records, which decodes and filters what a scan finds. */
#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/clock.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/log/file.h"
#include "core/print/printer.h"
#include "core/read/record_scan.h"
#include "core/select/filter.h"
#include "core/select/topics.h"
#include "core/select/window.h"

struct kmeta_records {
	struct record_scan scan;
	struct kmeta_item item;
	char *release;
	struct kmeta_buffer topic;
	struct kmeta_buffer scratch;
	struct kmeta_text *text;      /* prints the lines that the filter searches */
	struct kmeta_printer *finder; /* finds the topic IDs of the next records */
	size_t expected;              /* the names are prefetched up to this byte of the batch */
	struct expected_topics later; /* the IDs from there on, whose slots are prefetched */
	size_t later_end;
	size_t batch;                 /* the number of the one that these belong to */
	struct kmeta_finding failure; /* KMETA_SOUND: none */
};

/* ---- opening ---- */

static void narrow_range(struct kmeta_range *range, const struct kmeta_range *other)
{
	if (other)
		*range = (struct kmeta_range){ MAX(range->first, other->first),
			                       MIN(range->last, other->last) };
}

static struct file_window window_of_reader(const struct kmeta_records_options *options)
{
	struct kmeta_source_options of_filter = {};
	struct file_window w = file_whole;

	if (options->filter)
		kmeta_filter_window(options->filter, &of_filter);
	narrow_range(&w.offsets, options->offsets);
	narrow_range(&w.offsets, of_filter.offsets);
	narrow_range(&w.times, options->times);
	narrow_range(&w.times, of_filter.times);
	narrow_range(&w.epochs, options->epochs);
	narrow_range(&w.epochs, of_filter.epochs);
	return w;
}

/* A change of a partition need not name its replicas. */
static enum kmeta_status follow_reader_brokers(struct kmeta_records *r, struct kmeta_finding *why)
{
	const struct record_scan *s = &r->scan;

	if (!s->filter ||
	    filter_follow_brokers(s->filter, s->path, r->release,
	                          (struct kmeta_range){ s->wanted.offsets.first, INT64_MAX }))
		return KMETA_OK;
	return placement_failure(s->filter->placement, why);
}

static enum kmeta_status set_up_reader(struct kmeta_records *r, const char *address,
                                       const struct kmeta_records_options *options,
                                       struct kmeta_finding *why)
{
	constexpr uint64_t both = KMETA_RECORDS_REVERSE | KMETA_RECORDS_FOLLOW;
	struct record_scan *s = &r->scan;

	*s = (struct record_scan){ .wanted = window_of_reader(options),
		                   .flags = options->flags,
		                   .needs_names = true,
		                   .filter = options->filter };
	if (s->flags & ~(both | KMETA_RECORDS_SALVAGE))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "unknown flags for a reader of records");
	if ((s->flags & both) == both)
		return finding_set(why, KMETA_BAD_ARGUMENT, "cannot follow a log in reverse");
	if (!kmeta_dialect_init(&s->dialect, options->dialect))
		return finding_set(why, KMETA_BAD_ARGUMENT, "unknown release '%s'",
		                   options->dialect);
	if (window_of_address(address, clock_now(), &s->path, &s->until, why) != KMETA_OK)
		return KMETA_FAILED;
	if (s->flags & KMETA_RECORDS_REVERSE && path_is_read_once(s->path))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "cannot read a pipe in reverse; save it to a file first");
	/* The offsets of a snapshot are its own. */
	if (s->until.kind == KMETA_POINT_OFFSET && names_is_snapshot(s->path))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "a snapshot has no points; use a range of offsets");
	r->release = options->dialect ? string_format("%s", options->dialect) : nullptr;
	r->text = kmeta_text_new();
	r->finder = kmeta_printer_new(KMETA_LINE_TEXT, 0);
	if (!r->text || !r->finder || (options->dialect && !r->release))
		return finding_memory(why);
	return follow_reader_brokers(r, why) == KMETA_OK ? record_scan_open(s, why) : KMETA_FAILED;
}

enum kmeta_status kmeta_records_open(struct kmeta_records **records, const char *address,
                                     const struct kmeta_records_options *options,
                                     struct kmeta_finding *why)
{
	struct kmeta_records_options own;
	struct kmeta_records *r;

	if (OPTIONS_TAKE(own, options, why) != KMETA_OK)
		return KMETA_FAILED;
	r = calloc(1, sizeof(*r));
	if (!r)
		return finding_memory(why);
	if (set_up_reader(r, address, &own, why) != KMETA_OK) {
		finding_detach(why, address);
		kmeta_records_close(r);
		return KMETA_FAILED;
	}
	r->item = (struct kmeta_item){ .size = sizeof(r->item),
		                       .line = { .batch = &r->scan.batch,
		                                 .record = &r->scan.record } };
	*records = r;
	return KMETA_OK;
}

void kmeta_records_close(struct kmeta_records *records)
{
	if (!records)
		return;
	if (records->scan.filter) {
		placement_free(records->scan.filter->placement);
		records->scan.filter->placement = nullptr;
	}
	record_scan_close(&records->scan);
	kmeta_buffer_release(&records->topic);
	kmeta_buffer_release(&records->scratch);
	kmeta_text_free(records->text);
	kmeta_printer_free(records->finder);
	free(records->release);
	free(records);
}

/* ---- reading ---- */

/* A record that cannot be decoded might pass, so it does. */
static bool passes_reader_filter(struct kmeta_records *r)
{
	const struct kmeta_filter *filter = r->scan.filter;
	const struct kmeta_line *line = &r->item.line;

	if (!filter || !line->fields)
		return true;
	if (kmeta_filter_needs_fields(filter) &&
	    !filter_wants_fields(filter, line->topics, line->record, line->fields))
		return false;
	if (!kmeta_filter_needs_line(filter))
		return true;
	r->scratch.size = 0;
	kmeta_text(&r->scratch, r->text, line, 0);
	return filter_wants_line(filter, line->topics, line->record, line->fields,
	                         kmeta_buffer_bytes(&r->scratch));
}

/* In a large cluster, most look-ups of a name would otherwise wait for memory. */
static void expect_next_names(struct kmeta_records *r)
{
	const struct record_scan *s = &r->scan;
	const size_t end = s->batch.records.size;

	if (s->at.at < r->expected || s->at.index >= s->batch.count ||
	    s->flags & KMETA_RECORDS_REVERSE)
		return;
	if (r->later_end <= s->at.at)
		r->later_end = printer_peek_topics(r->finder, &s->dialect, &s->batch, s->at, end,
		                                   &r->later);
	topics_expect(s->names.topics, &r->later);
	r->expected = r->later_end;
	r->later_end = printer_peek_topics(
		r->finder, &s->dialect, &s->batch,
		(struct kmeta_cursor){ .at = r->expected, .index = s->at.index + EXPECTED_RECORDS },
		end, &r->later);
	topics_expect_later(s->names.topics, &r->later);
}

static void name_item(struct kmeta_records *r)
{
	const struct kmeta_line *line = &r->item.line;
	const struct kmeta_field *id;
	struct kmeta_bytes name;
	bool is_known;

	r->item.topic = nullptr;
	r->item.is_topic_unknown = false;
	if (!line->fields || !line->fields->count)
		return;
	id = line->record->type == KMETA_PARTITION_CHANGE_RECORD ||
	                     line->record->type == KMETA_PARTITION_RECORD
	             ? subject_field(line->fields, KMETA_ROLE_TOPIC_ID)
	             : nullptr;
	if (id) {
		expect_next_names(r);
		name = topics_simple_name(line->topics, id->value.bytes.data, &is_known);
		r->item.topic = (const char *)name.data;
	}
	if (r->item.topic || !subject_topic(line->fields, line->topics, &name))
		return;
	r->item.is_topic_unknown = !name.data;
	r->topic.size = 0;
	kmeta_fields_topic(line->fields, line->topics, &r->topic);
	buffer_char(&r->topic, '\0');
	r->item.topic = r->topic.at;
}

/* END: the record is not wanted. */
static enum kmeta_status take_item(struct kmeta_records *r, struct kmeta_finding *why)
{
	struct record_scan *s = &r->scan;
	enum kmeta_status status;

	if (r->batch != s->batches)
		r->expected = r->later_end = 0;
	r->batch = s->batches;
	/* An undecodable record that tells names matters to later ones. */
	if (s->decoded != RECORD_UNDECODABLE &&
	    (!file_window_has(&s->wanted, &s->batch, &s->record) ||
	     (s->filter && !kmeta_filter_record(s->filter, &s->batch, &s->record))))
		return KMETA_END;
	status = record_scan_decode(s);
	r->item.line.fields = status == KMETA_OK ? &s->fields : nullptr;
	r->item.line.error = s->error;
	r->item.line.topics = s->names.topics;
	if (!passes_reader_filter(r) && !r->scratch.failed)
		return KMETA_END;
	name_item(r);
	if (status == KMETA_FAILED || r->topic.failed || r->scratch.failed)
		return finding_memory(why);
	if (!s->error)
		return KMETA_OK;
	*why = *s->error;
	return KMETA_DAMAGED;
}

/* DAMAGED: the filter could not judge some records. */
static enum kmeta_status end_reading(struct kmeta_records *r, struct kmeta_finding *why)
{
	r->scratch.size = 0;
	if (!r->scan.filter || !filter_put_unjudged(r->scan.filter, &r->scratch))
		return r->scratch.failed ? finding_memory(why) : KMETA_END;
	finding_set(why, KMETA_MISSING_RECORDS, "%s", buffer_string(&r->scratch));
	why->file = r->scan.path;
	return KMETA_DAMAGED;
}

static enum kmeta_status next_item(struct kmeta_records *r, const struct kmeta_item **item,
                                   struct kmeta_finding *why)
{
	for (;;) {
		enum kmeta_status status = record_scan_next(&r->scan, why);

		if (status == KMETA_END)
			return end_reading(r, why);
		if (status == KMETA_DAMAGED && why->code == KMETA_ZERO_TAIL)
			continue;
		if (status != KMETA_OK)
			return status;
		status = take_item(r, why);
		if (status == KMETA_OK || status == KMETA_DAMAGED)
			*item = &r->item;
		if (status != KMETA_END)
			return status;
	}
}

enum kmeta_status kmeta_records_next(struct kmeta_records *records, const struct kmeta_item **item,
                                     struct kmeta_finding *why)
{
	enum kmeta_status status;

	*item = nullptr;
	if (records->failure.code != KMETA_SOUND) {
		*why = records->failure;
		return KMETA_FAILED;
	}
	status = next_item(records, item, why);
	if (status == KMETA_FAILED)
		records->failure = *why;
	return status;
}

enum kmeta_status kmeta_records_wait(struct kmeta_records *records, int milliseconds,
                                     struct kmeta_finding *why)
{
	struct record_scan *s = &records->scan;
	enum kmeta_status status;

	if (!(s->flags & KMETA_RECORDS_FOLLOW))
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "the reader was opened without KMETA_RECORDS_FOLLOW");
	status = kmeta_source_wait(s->source, milliseconds, why);
	/* Kafka may have written a snapshot meanwhile. */
	names_close(&s->names);
	/* A withdrawn record may have deleted or moved a topic. */
	if (status != KMETA_DAMAGED)
		return status;
	status = record_scan_renew_names(s) ? follow_reader_brokers(records, why)
	                                    : finding_memory(why);
	if (status == KMETA_OK)
		return KMETA_DAMAGED;
	records->failure = *why;
	return status;
}
