/* SPDX-License-Identifier: Apache-2.0 */
/*
 * batch.c: reads and checks the headers of record batches, and walks their records without copying.
 */
#include "core/record/batch.h"

#ifdef __x86_64__
#include <immintrin.h>
#endif
#include <isa-l/crc.h>

#include "core/base/finding.h"
#include "core/base/wire.h"
#include "core/record/usual_record.h"

enum { LARGEST_TYPE = 32767 };

void batch_read_header(struct kmeta_batch *batch, const uint8_t *at)
{
	batch->base_offset = (int64_t)wire_get64(at);
	batch->size = batch_frame_size(at);
	batch->epoch = (int32_t)wire_get32(at + 12);
	batch->magic = (int8_t)at[16];
	batch->crc = wire_get32(at + 17);
	batch->attributes = batch_frame_attributes(at);
	batch->last_offset_delta = (int32_t)wire_get32(at + 23);
	batch->base_timestamp = (int64_t)wire_get64(at + 27);
	batch->max_timestamp = (int64_t)wire_get64(at + 35);
	batch->producer_id = (int64_t)wire_get64(at + 43);
	batch->producer_epoch = (int16_t)wire_get16(at + 51);
	batch->base_sequence = (int32_t)wire_get32(at + 53);
	batch->count = (int32_t)wire_get32(at + 57);
	batch->last_offset = wrapping_add(batch->base_offset, batch->last_offset_delta);
}

/* Check the magic first: the length means something else in older formats. */
enum kmeta_status batch_check_header(const struct kmeta_batch *batch, struct kmeta_finding *why)
{
	if (batch->magic == 0 || batch->magic == 1)
		return finding_set(why, KMETA_BAD_MAGIC,
		                   "magic %d: legacy message format; KRaft writes only v2 record "
		                   "batches",
		                   batch->magic);
	if (batch->magic != 2)
		return finding_set(why, KMETA_BAD_MAGIC, "invalid magic byte %d (expected 2)",
		                   batch->magic);
	if (batch->size < BATCH_HEADER)
		return finding_set(
			why, KMETA_BAD_LENGTH, "batch length %lld is less than the header size %d",
			(long long)batch->size - BATCH_OVERHEAD, BATCH_HEADER - BATCH_OVERHEAD);
	if ((uint64_t)batch->size > KMETA_BATCH_LIMIT)
		return finding_set(
			why, KMETA_BAD_LENGTH, "batch length %lld exceeds the limit of %zu MiB",
			(long long)batch->size - BATCH_OVERHEAD, KMETA_BATCH_LIMIT >> 20);
	return KMETA_OK;
}

#ifdef __x86_64__
__attribute__((target("avx"))) static void clear_upper_halves(void)
{
	_mm256_zeroupper();
}

/*
 * libisal's code for AVX-512 does not clear the upper halves of the vector registers. On Intel
 * processors this makes every later SSE instruction slow, and the program takes twice as long.
 */
static void leave_avx(void)
{
	if (__builtin_cpu_supports("avx"))
		clear_upper_halves();
}
#else
static void leave_avx(void)
{
}
#endif

uint32_t crc32c_more(uint32_t before, const uint8_t *at, size_t size)
{
	/* libisal only reads its input, although its parameter is not const. */
	const uint32_t crc = crc32_iscsi((unsigned char *)(uintptr_t)at, (int)size, ~before);

	leave_avx();
	return ~crc;
}

uint32_t crc32c(const uint8_t *at, size_t size)
{
	return crc32c_more(0, at, size);
}

uint32_t batch_crc(const uint8_t *at, size_t size)
{
	return crc32c(at + 21, size - 21);
}

/*
 * True for every batch that Kafka writes, but rarely for other bytes: a search for the next batch
 * computes few checksums.
 */
static bool is_plausible(const struct kmeta_batch *batch)
{
	enum { UNUSED = 0xff80 };
	const int64_t body = batch->size - BATCH_HEADER;

	if (batch->attributes & UNUSED || (batch->attributes & KMETA_BATCH_CODEC) > KMETA_ZSTD)
		return false;
	if (batch->base_offset < 0 || batch->epoch < -1 || batch->last_offset_delta < 0)
		return false;
	if (batch->count < 0 || batch->count > (int64_t)batch->last_offset_delta + 1)
		return false;
	return batch->attributes & KMETA_BATCH_CODEC || batch->count <= body / SMALLEST_RECORD;
}

bool batch_may_be_sound(struct kmeta_batch *batch, const uint8_t *at)
{
	struct kmeta_finding ignored; /* the result is enough */

	batch_read_header(batch, at);
	return is_plausible(batch) && batch_check_header(batch, &ignored) == KMETA_OK;
}

int32_t batch_sequence(const struct kmeta_batch *batch, int32_t delta)
{
	const int64_t sequence = (int64_t)batch->base_sequence + delta;

	return (int32_t)(sequence > INT32_MAX ? sequence - INT32_MAX - 1 : sequence);
}

/* ---- records ---- */

static enum kmeta_status header_damaged(const struct kmeta_batch *batch,
                                        const struct kmeta_cursor *start, int64_t offset,
                                        struct kmeta_finding *why)
{
	finding_locate(why, batch->file, batch->position, offset);
	why->size = batch->size;
	if (!(batch->attributes & KMETA_BATCH_CODEC)) {
		why->position += BATCH_HEADER + (int64_t)start->at;
		why->size -= BATCH_HEADER + (int64_t)start->at;
	}
	return KMETA_DAMAGED;
}

/* A length of -1 means null. Other negative lengths are damage, also for Kafka. */
static inline struct kmeta_bytes take_nullable(struct wire *w)
{
	const int32_t size = wire_varint(w);
	struct kmeta_bytes bytes = { 0 };

	if (size < -1) {
		wire_fail(w, "negative length");
		return bytes;
	}
	if (size == -1)
		return bytes;
	bytes.data = wire_take(w, (size_t)size);
	bytes.size = bytes.data ? (size_t)size : 0;
	return bytes;
}

static void take_headers(struct wire *w, struct kmeta_record *record)
{
	const uint8_t *start;

	record->header_count = wire_varint(w);
	start = w->at;
	if (record->header_count < 0)
		wire_fail(w, "negative header count");
	if (record->header_count > 0 && (size_t)record->header_count > wire_left(w))
		wire_fail(w, "header count exceeds the remaining bytes");
	for (int32_t i = 0; i < record->header_count && !w->fault; i++) {
		if (!take_nullable(w).data)
			wire_fail(w, "header has no key");
		take_nullable(w);
	}
	record->headers = (struct kmeta_bytes){ start, (size_t)(w->at - start) };
}

/* Kafka's reader refuses types and versions above 16 bits, although its tools cut them off. */
static int32_t small_number(struct wire *w)
{
	const uint32_t n = wire_uvarint(w);

	if (n > LARGEST_TYPE)
		wire_fail(w, "too large");
	return w->fault ? -1 : (int32_t)n;
}

static void tell_metadata(struct kmeta_record *record)
{
	const uint8_t *at = record->value.data;
	struct wire w = wire_over(record->value.data, record->value.size);

	if (record->value.size >= USUAL_FRAME && !((at[0] | at[1] | at[2]) & 0x80)) {
		record->frame = at[0];
		record->type = at[1];
		record->version = at[2];
		record->body = USUAL_FRAME;
		return;
	}
	record->frame = small_number(&w);
	record->type = small_number(&w);
	record->version = small_number(&w);
	record->body = (uint32_t)(w.at - w.start);
}

static void tell_control(struct kmeta_record *record)
{
	record->frame = -1;
	record->type = record->key.size >= 4 ? (int16_t)wire_get16(record->key.data + 2) : -1;
	record->version = record->value.size >= 2 ? (int16_t)wire_get16(record->value.data) : -1;
	/*
	 * In transaction markers the version comes before the fields; in other control records it
	 * is the first field.
	 */
	record->body =
		(record->type == KMETA_CONTROL_ABORT || record->type == KMETA_CONTROL_COMMIT) &&
				record->value.size >= 2
			? 2
			: 0;
}

/* Fails unless the parts of the record fill its length exactly. */
static void take_record(struct wire *w, const struct kmeta_batch *batch,
                        struct kmeta_record *record)
{
	int64_t timestamp_delta;

	wire_int8(w);
	timestamp_delta = wire_varlong(w);
	record->offset = wrapping_add(batch->base_offset, wire_varint(w));
	record->timestamp = batch->attributes & KMETA_BATCH_LOG_APPEND_TIME
	                            ? batch->max_timestamp
	                            : wrapping_add(batch->base_timestamp, timestamp_delta);
	record->key = take_nullable(w);
	record->value = take_nullable(w);
	if (w->at < w->end && *w->at == 0) {
		w->at++;
		record->header_count = 0;
		record->headers = (struct kmeta_bytes){ 0 };
	} else {
		take_headers(w, record);
	}
	if (!w->fault && wire_left(w))
		wire_fail(w, "trailing bytes");
}

/*
 * Reads the record at the cursor and moves the cursor past it. Returns NULL, or what is wrong; the
 * cursor then stays.
 */
static const char *read_record(const struct kmeta_batch *batch, struct kmeta_cursor *cursor,
                               struct kmeta_record *record)
{
	/* An empty batch may have no bytes to point to. */
	const uint8_t *const data = batch->records.data ? batch->records.data : (const uint8_t *)"";
	const uint8_t *const start = data + cursor->at;
	struct wire w = { start, start, data + batch->records.size, NULL, NULL };
	const int32_t length = wire_varint(&w);

	if (length < 0)
		wire_fail(&w, "negative record length");
	else if ((size_t)length > wire_left(&w))
		wire_fail(&w, "record length extends past the end of the batch");
	else
		w.end = w.at + length;
	record->control = batch->attributes & KMETA_BATCH_CONTROL;
	take_record(&w, batch, record);
	if (w.fault)
		return w.fault;
	if (record->control)
		tell_control(record);
	else
		tell_metadata(record);
	place_record(batch, start, record);
	cursor->at = (size_t)(w.end - data);
	cursor->index++;
	return NULL;
}

static enum kmeta_status end_walk(const struct kmeta_batch *batch, struct kmeta_cursor *cursor)
{
	cursor->at = batch->records.size;
	cursor->index = batch->count;
	cursor->uncounted = true;
	return KMETA_END;
}

/*
 * Called after as many records as the header says. If bytes are left, they may be more records,
 * which the next calls read. Kafka throws an exception then, or skips a batch whose count is 0.
 */
static enum kmeta_status look_behind_last(const struct kmeta_batch *batch,
                                          struct kmeta_cursor *cursor, struct kmeta_finding *why)
{
	const struct kmeta_cursor start = *cursor;
	const size_t left = batch->records.size - start.at;
	struct kmeta_cursor next = start;
	struct kmeta_record record;

	if (!left && batch->count >= 0)
		return end_walk(batch, cursor);
	cursor->uncounted = true;
	if (batch->count < 0) {
		finding_set(why, KMETA_BAD_COUNT, "invalid record count %d", batch->count);
		return header_damaged(batch, &start, batch->base_offset, why);
	}
	if (!read_record(batch, &next, &record) &&
	    record.offset == wrapping_add(batch->base_offset, start.index)) {
		finding_set(why, KMETA_BAD_COUNT,
		            "the batch contains more records than its declared count of %d",
		            batch->count);
		return header_damaged(batch, &start, record.offset, why);
	}
	end_walk(batch, cursor);
	finding_set(why, KMETA_SLACK, "%zu trailing byte%s after the batch's last record", left,
	            left == 1 ? "" : "s");
	return header_damaged(batch, &start, batch->last_offset, why);
}

/* Reads any record, and detects the end and damage. Not inlined, to keep the fast path short. */
__attribute__((noinline)) static enum kmeta_status read_any_record(const struct kmeta_batch *batch,
                                                                   struct kmeta_cursor *cursor,
                                                                   struct kmeta_record *record,
                                                                   struct kmeta_finding *why)
{
	const struct kmeta_cursor here = *cursor;
	const char *fault;

	if (cursor->index >= batch->count && !cursor->uncounted)
		return look_behind_last(batch, cursor, why);
	if (cursor->uncounted && here.at == batch->records.size)
		return KMETA_END;
	if (here.at == batch->records.size) {
		end_walk(batch, cursor);
		finding_set(why, KMETA_BAD_COUNT,
		            "the batch declares a record count of %d, but contains %d",
		            batch->count, here.index);
		return header_damaged(batch, &here, wrapping_add(batch->base_offset, here.index),
		                      why);
	}
	fault = read_record(batch, cursor, record);
	if (fault) {
		end_walk(batch, cursor);
		finding_set(why, KMETA_BAD_RECORD, "record %d of %d: %s", here.index + 1,
		            batch->count, fault);
		return header_damaged(batch, &here, wrapping_add(batch->base_offset, here.index),
		                      why);
	}
	/* Kafka numbers the records of a metadata batch without gaps. */
	if (record->offset != wrapping_add(batch->base_offset, here.index)) {
		finding_set(why, KMETA_BAD_OFFSET, "record %d of %d has unexpected offset %lld",
		            here.index + 1, batch->count, (long long)record->offset);
		return header_damaged(batch, &here, wrapping_add(batch->base_offset, here.index),
		                      why);
	}
	return KMETA_OK;
}

enum kmeta_status kmeta_batch_next(const struct kmeta_batch *batch, struct kmeta_cursor *cursor,
                                   struct kmeta_record *record, struct kmeta_finding *why)
{
	if (cursor->index == batch->count && cursor->at == batch->records.size)
		return end_walk(batch, cursor);
	return read_usual_record(batch, cursor, record)
	               ? KMETA_OK
	               : read_any_record(batch, cursor, record, why);
}

void batch_skip_types(const struct kmeta_batch *batch, struct kmeta_cursor *cursor, size_t end,
                      uint64_t types)
{
	const struct kmeta_batch own = *batch; /* so that its members stay in registers */
	struct kmeta_cursor next = *cursor;
	struct kmeta_record record;

	while (next.at < end && read_usual_record(&own, &next, &record) && record.type < 64 &&
	       types >> record.type & 1) {
		cursor->at = next.at;
		cursor->index = next.index;
	}
}

int batch_control_type(const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* then the batch has no type */

	return batch->attributes & KMETA_BATCH_CONTROL &&
	                       kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK
	               ? (int)record.type
	               : -1;
}

bool kmeta_batch_is_footer(const struct kmeta_batch *batch)
{
	return batch_control_type(batch) == KMETA_CONTROL_SNAPSHOT_FOOTER;
}

bool kmeta_header_next(struct kmeta_bytes *headers, struct kmeta_bytes *key,
                       struct kmeta_bytes *value)
{
	struct wire w = wire_over(headers->data, headers->size);

	if (!headers->size)
		return false;
	*key = take_nullable(&w);
	*value = take_nullable(&w);
	*headers = (struct kmeta_bytes){ w.at, wire_left(&w) };
	return !w.fault;
}
