/* SPDX-License-Identifier: Apache-2.0 */
/* batch.c: replaces everything in a batch that must not be shown. */

#include "redact.h"

/* Returns the position of bytes of the batch in the copy of its records. */
static uint8_t *in_copy(struct redact *r, const struct kmeta_batch *batch, const uint8_t *at)
{
	return (uint8_t *)r->records.at + (at - batch->records.data);
}

/* Replaces headers, which Kafka never writes for metadata. */
static void fill_headers(struct redact *r, const struct kmeta_batch *batch,
                         const struct kmeta_record *record)
{
	struct kmeta_bytes left = record->headers, key, value;

	while (kmeta_header_next(&left, &key, &value)) {
		if (key.size)
			redact_fill(r, in_copy(r, batch, key.data), key.size);
		if (value.size)
			redact_fill(r, in_copy(r, batch, value.data), value.size);
	}
}

/* Replaces a key, except for version and type of a control record. */
static void fill_key(struct redact *r, const struct kmeta_batch *batch,
                     const struct kmeta_record *record)
{
	enum { CONTROL_KEY = 4 };
	const size_t known = record->control && record->key.size >= CONTROL_KEY ? CONTROL_KEY : 0;

	if (record->key.size > known)
		redact_fill(r, in_copy(r, batch, record->key.data + known),
		            record->key.size - known);
}

/* False if a tag is written twice, since the first value would not be replaced. */
static bool is_understood(const struct kmeta_fields *fields)
{
	return !(fields->irregular & KMETA_IRREGULAR_REPEAT);
}

/* Returns how many bytes of an undecoded value are its frame, type and version. 0: they are implausible. */
static size_t head_size(const struct kmeta_record *record)
{
	if (record->type < 0 || record->version < 0 || record->version > INT8_MAX)
		return 0;
	if (record->control)
		return sizeof(int16_t);
	return record->frame == 0 || record->frame == 1 ? record->body : 0;
}

static enum kmeta_status redact_record(struct redact *r, const struct kmeta_batch *batch,
                                       const struct kmeta_record *record, struct kmeta_finding *why)
{
	const enum kmeta_status status = kmeta_decode(&r->dialect, record, &r->fields, why);
	uint8_t *value;

	if (status == KMETA_FAILED)
		return status;
	fill_key(r, batch, record);
	fill_headers(r, batch, record);
	if (!record->value.size)
		return KMETA_OK;
	value = in_copy(r, batch, record->value.data);
	if (status != KMETA_OK || !is_understood(&r->fields)) {
		redact_fill(r, value + head_size(record), record->value.size - head_size(record));
		return KMETA_OK;
	}
	if (!rules_redact(r, &r->fields, value, record->value.data))
		return common_fault(why, KMETA_BAD_VALUE, NULL, "%s",
		                    r->names.fault ? r->names.fault
		                                   : "a record is nested too deeply");
	for (size_t i = 0; i < r->fields.unknown_count; i++) {
		const struct kmeta_bytes tag = r->fields.unknown[i].value;

		if (tag.size)
			redact_fill(r, in_copy(r, batch, tag.data), tag.size);
	}
	return KMETA_OK;
}

/* Replaces the names in all records of a batch, and all bytes after the last readable record. */
static enum kmeta_status redact_records(struct redact *r, const struct kmeta_batch *batch,
                                        struct kmeta_finding *why)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	enum kmeta_status status;
	size_t done = 0;

	while ((status = kmeta_batch_next(batch, &cursor, &record, why)) != KMETA_END) {
		if (status != KMETA_OK && why->code != KMETA_BAD_OFFSET)
			continue;
		if (redact_record(r, batch, &record, why) != KMETA_OK)
			return KMETA_FAILED;
		done = cursor.at;
	}
	if (done < r->records.size)
		redact_fill(r, (uint8_t *)r->records.at + done, r->records.size - done);
	return KMETA_OK;
}

enum kmeta_status batch_redact(struct redact *r, const struct kmeta_batch *batch,
                               struct kmeta_finding *why)
{
	enum kmeta_status status;

	buffer_set(&r->records, batch->records);
	if (r->records.failed)
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	status = redact_records(r, batch, why);
	if (status == KMETA_OK)
		status = kmeta_rewrite_batch(&r->buffer, batch, kmeta_buffer_bytes(&r->records),
		                             why);
	r->batches++;
	return status;
}
