/* SPDX-License-Identifier: Apache-2.0 */
/* batches.h: encodes the records of a text as batches, and holds each against the checksum that the text tells. */
#ifndef KMETA_TEXT_BATCHES_H
#define KMETA_TEXT_BATCHES_H

#include "core/record/write.h"
#include "core/text/item.h"

enum batch_proof { BATCH_MATCHES, BATCH_UNCHECKED, BATCH_CHANGED, BATCH_CORRUPT };

/* Begin with zeros and "told" as TOLD_NOTHING. */
struct text_batch {
	struct told_batch told;
	struct json_record record; /* the last one that was encoded */
	struct batch_writer writer;
	struct kmeta_buffer pieces; /* of its records, to try the layouts of other releases */
	uint32_t other_releases;
	bool is_partial; /* the text lacks something that the checksum covers */
	bool has_hidden;
};

/* Returns the checksum that the text has for exactly the records so far. -1: none. */
int64_t text_batch_told_crc(const struct text_batch *b);

/* True if the record that was just encoded cannot be the next one of the batch. */
bool text_batch_ends_before(const struct text_batch *b, const struct text_item *item);

/* Adds that record. The offset, the time and the epoch of the item must be set. */
void text_batch_add(struct text_batch *b, const struct text_item *item, struct kmeta_bytes piece);

/* Appends the batch, which must have a record. It gets a wrong checksum if the text calls it corrupt. */
KMETA_CHECKED enum kmeta_status text_batch_end(struct text_batch *b, struct kmeta_buffer *out,
                                               enum batch_proof *proof, struct kmeta_finding *why);
void text_batch_release(struct text_batch *b);

#endif
