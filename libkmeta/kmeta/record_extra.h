/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/record_extra.h: the calls of kmeta/record.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/record.h>

#ifndef KMETA_RECORD_EXTRA_H
#define KMETA_RECORD_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Schemas: the layout of every record as constant tables ---- */

/*
 * Returns what Kafka writes a type of record for, in a line without a full stop: "a topic was
 * deleted, with its partitions and settings". NULL: no release in the tables knows the type, or
 * kmeta does not know what it is for. The string is constant.
 */
KMETA_API const char *kmeta_type_about(bool control, int32_t type);

/* ---- Kinds of entities: what the records of a state are about ---- */

/*
 * Returns the newest layout of the record that holds an entity of this kind: the fields that it can
 * have. NULL for a number that is no kind. Constant.
 */
KMETA_API const struct kmeta_schema *kmeta_entity_kind_schema(enum kmeta_entity_kind kind);

/* Returns the kind at a place below KMETA_ENTITY_KINDS in lists for people: topics come first. */
KMETA_API enum kmeta_entity_kind kmeta_entity_kind_listed(size_t place);

/* ---- Records ---- */

/*
 * True if the batch is the footer, which ends a checkpoint. In a stream of kmeta-fetch the log
 * follows it, with offsets that do not continue those of the checkpoint's batches.
 */
KMETA_API bool kmeta_batch_is_footer(const struct kmeta_batch *batch);

/* ---- Writing: records as a batch ---- */

/*
 * A record to write. A metadata record has no key, and its value begins with the frame. The key of
 * a control record is the version 0 and then its type, two bytes each. The caller owns the bytes.
 */
struct kmeta_new_record {
	/* Milliseconds since 1970 UTC. */
	int64_t timestamp;

	/* "data" NULL: null. */
	struct kmeta_bytes key, value;
};

/* A batch to write. { 0 } means metadata records from offset 0 on, in epoch 0, not compressed. */
struct kmeta_new_batch {
	/* The offset of the first record; the others follow without gaps. */
	int64_t base_offset;

	/* The leader epoch. */
	int32_t epoch;

	/* How to compress the records. Kafka itself does not compress its metadata log. */
	enum kmeta_codec codec;

	/* The records are control records. */
	bool control;
};

/*
 * Encodes one record from "size" bytes of JSON, which need not be NUL-terminated: an object with
 * "type", "version" and "data", as kmeta_json() and Kafka's converters print it. Other members, such
 * as "offset", are ignored. Appends the value to "value", and the key of a control record to "key";
 * a metadata record has none. Where releases differ, it takes the newest layout that has these fields.
 *
 * OK: they were appended. FAILED: the JSON is malformed, a field is unknown, missing, of a wrong
 * type or out of range, or a secret is "[hidden]" (KMETA_BAD_FIELD, and the message names it); or
 * memory ran out.
 */
KMETA_CHECKED enum kmeta_status kmeta_record_from_json(struct kmeta_buffer *key,
                                                       struct kmeta_buffer *value, const char *json,
                                                       size_t size, struct kmeta_finding *why);

/*
 * Appends a batch (magic 2) with its checksum to "out", as Kafka's MemoryRecordsBuilder does
 * without a producer. A program that makes a batch of one record:
 *
 *	const struct kmeta_new_batch batch = { .base_offset = 1500, .epoch = 3 };
 *	const struct kmeta_new_record record = { .timestamp = now, .value = value };
 *
 *	if (kmeta_write_batch(&out, &batch, &record, 1, &why) == KMETA_OK)
 *		fwrite(out.at, 1, out.size, file);
 *
 * OK: the batch was appended. FAILED: there is no record, the offset is below 0
 * (KMETA_BAD_ARGUMENT), the codec is unknown or was left out of this build (KMETA_BAD_CODEC), the
 * records are above KMETA_BATCH_LIMIT (KMETA_TOO_LARGE), or memory ran out. "out" is then
 * unchanged. Kafka accepts no batch above 8 MiB, but this call does not check that.
 */
KMETA_CHECKED enum kmeta_status kmeta_write_batch(struct kmeta_buffer *out,
                                                  const struct kmeta_new_batch *batch,
                                                  const struct kmeta_new_record *records,
                                                  size_t count, struct kmeta_finding *why);

/*
 * Appends a copy of a batch with other records. The copy keeps the offsets, times, epoch,
 * attributes and codec, and gets its own length and checksum. "records" are one after the other as
 * in batch->records, and are copied. There must be as many as the header says; the call does not
 * check that.
 *
 * OK: the batch was appended. FAILED: the codec was left out of this build (KMETA_BAD_CODEC), the
 * records are above KMETA_BATCH_LIMIT (KMETA_TOO_LARGE), or memory ran out. "out" is then
 * unchanged.
 */
KMETA_CHECKED enum kmeta_status kmeta_rewrite_batch(struct kmeta_buffer *out,
                                                    const struct kmeta_batch *batch,
                                                    struct kmeta_bytes records,
                                                    struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
