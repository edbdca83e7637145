/* SPDX-License-Identifier: Apache-2.0 */
/* batches.c: encodes the records of a text as batches, and holds each against the checksum that the text tells. */
#include "core/text/batches.h"

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/wire.h"

/* Where the checksum is in a batch, and the size at which a batch that the text does not tell ends. */
enum { CRC_POSITION = 17, MADE_BATCH_SIZE = 1 << 20 };

/* An unknown tagged field has at least its tag and its size. */
enum { SMALLEST_TAG = 2 };

/* It is followed by the text of the record. */
struct kept_piece {
	int64_t time;
	size_t size;
};

int64_t text_batch_told_crc(const struct text_batch *b)
{
	return b->writer.count == b->told.count &&
	                       b->writer.batch.base_offset == b->told.base_offset
	               ? b->told.crc
	               : -1;
}

bool text_batch_ends_before(const struct text_batch *b, const struct text_item *item)
{
	const struct batch_writer *w = &b->writer;

	if (item->offset != w->batch.base_offset + w->count || item->epoch != w->batch.epoch ||
	    (b->record.type >= 0) != w->batch.control)
		return true;
	if (b->told.crc >= 0)
		return w->count == b->told.count || b->pieces.size > 4 * KMETA_BATCH_LIMIT;
	return (b->told.base_offset < 0 && item->time != w->max_timestamp) ||
	       w->records.size > MADE_BATCH_SIZE || b->record.type == KMETA_CONTROL_SNAPSHOT_FOOTER;
}

static void write_encoded(struct batch_writer *w, const struct json_record *r, int64_t time)
{
	const struct kmeta_new_record record = { time,
		                                 { r->type >= 0 ? r->key : NULL, sizeof(r->key) },
		                                 kmeta_buffer_bytes(&r->value) };

	batch_writer_add(w, &record);
}

void text_batch_add(struct text_batch *b, const struct text_item *item, struct kmeta_bytes piece)
{
	const struct kept_piece kept = { item->time, piece.size };

	if (!b->writer.count) {
		b->writer.batch = (struct kmeta_new_batch){ item->offset, (int32_t)item->epoch,
			                                    KMETA_NONE, b->record.type >= 0 };
		b->pieces.size = b->other_releases = 0;
		b->is_partial = b->told.is_unusual;
		b->has_hidden = false;
	}
	write_encoded(&b->writer, &b->record, item->time);
	b->other_releases |= b->record.other_releases;
	b->has_hidden |= b->record.has_hidden || b->record.is_only_head;
	b->is_partial |= item->is_partial || b->has_hidden ||
	                 item->size >= (int64_t)b->record.value.size + SMALLEST_TAG;
	if (b->told.crc < 0)
		return;
	buffer_add(&b->pieces, &kept, sizeof(kept));
	buffer_add(&b->pieces, piece.data, piece.size);
}

static bool has_told_crc(const struct text_batch *b, const struct kmeta_buffer *out, size_t start)
{
	return wire_get32((const uint8_t *)out->at + start + CRC_POSITION) == b->told.crc;
}

static bool encode_in_release(const struct text_batch *b, size_t release, struct kmeta_buffer *out)
{
	struct json_record record = { .release = release };
	struct batch_writer w = { .batch = b->writer.batch };
	struct kmeta_finding ignored; /* then this release has not written it */
	enum kmeta_status status = KMETA_OK;
	struct kept_piece kept;

	for (size_t at = 0; at < b->pieces.size && status == KMETA_OK;
	     at += sizeof(kept) + kept.size) {
		struct text_item item;

		memcpy(&kept, b->pieces.at + at, sizeof(kept));
		status = text_item_parse(
			&item, bytes_at(b->pieces.at + at + sizeof(kept), kept.size), &ignored);
		if (status == KMETA_OK)
			status = json_record_encode(&record, item.record, &ignored);
		write_encoded(&w, &record, kept.time);
		json_decref(item.record);
	}
	if (status == KMETA_OK)
		status = batch_writer_end(&w, out, &ignored);
	batch_writer_release(&w);
	kmeta_buffer_release(&record.value);
	return status == KMETA_OK;
}

/* Some releases have other bytes for the same JSON. The one that fits is tried first from then on. */
static bool replace_by_other_release(struct text_batch *b, struct kmeta_buffer *out, size_t start)
{
	struct kmeta_buffer other = { 0 };
	bool fits = false;

	for (size_t release = 0; !fits && release < 8 * sizeof(b->other_releases); release++) {
		other.size = 0;
		fits = b->other_releases >> release & 1 && release != b->record.release &&
		       encode_in_release(b, release, &other) && has_told_crc(b, &other, 0);
		if (fits) {
			b->record.release = release;
			out->size = start;
			buffer_add(out, other.at, other.size);
		}
	}
	kmeta_buffer_release(&other);
	return fits;
}

enum kmeta_status text_batch_end(struct text_batch *b, struct kmeta_buffer *out,
                                 enum batch_proof *proof, struct kmeta_finding *why)
{
	const bool is_whole = text_batch_told_crc(b) >= 0;
	const size_t start = out->size;

	if (b->pieces.failed)
		return finding_memory(why);
	if (batch_writer_end(&b->writer, out, why) != KMETA_OK)
		return KMETA_FAILED;
	if (b->told.is_corrupt)
		*proof = BATCH_CORRUPT;
	else if (is_whole &&
	         (has_told_crc(b, out, start) || replace_by_other_release(b, out, start)))
		*proof = BATCH_MATCHES;
	else
		*proof = is_whole && !b->is_partial ? BATCH_CHANGED : BATCH_UNCHECKED;
	if (out->failed)
		return finding_memory(why);
	if (*proof == BATCH_CORRUPT)
		out->at[start + CRC_POSITION] ^= 1;
	return KMETA_OK;
}

void text_batch_release(struct text_batch *b)
{
	kmeta_buffer_release(&b->record.value);
	kmeta_buffer_release(&b->pieces);
	batch_writer_release(&b->writer);
}
