/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/print_extra.h: the calls of kmeta/print.h that few programs need. */

/* Before the guard, since that header includes this one at its end. */
#include <kmeta/print.h>

#ifndef KMETA_PRINT_EXTRA_H
#define KMETA_PRINT_EXTRA_H

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Records as text and JSON ---- */

/*
 * Appends the start of such a line, up to the epoch, without a newline, for lines that are not
 * about a record. "timestamp" is in milliseconds since 1970 UTC.
 */
KMETA_API void kmeta_text_head(struct kmeta_buffer *out, struct kmeta_text *text, int64_t offset,
                               int64_t timestamp, int32_t epoch, unsigned flags);

/*
 * Appends a line about a batch with the newline, to print before its records: offsets, number of
 * records, size and position in bytes, epoch, codec, CRC and whether it is right.
 */
KMETA_API void kmeta_text_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch,
                                unsigned flags);

/*
 * True if a text, in upper or lower case, may be part of the words that kmeta_text() itself adds to
 * a line: names of types and fields, and words for numbers. A search for such a text cannot go by
 * the bytes of the records alone. Numbers, times and the messages about damaged records are not
 * checked.
 */
KMETA_API bool kmeta_text_has_word(const char *text);

/*
 * The next four functions print a file as kafka-dump-log --cluster-metadata-decoder of release
 * 4.3.1 does (Kafka's DumpLogSegments): byte for byte, if the file is sound and secrets are shown.
 * Call them in this order: the file, then each batch before its records, and the end of the file.
 *
 * Appends the lines before a file's first batch. "file" is the path; the lines show a part of it.
 */
KMETA_API void kmeta_dumplog_file(struct kmeta_buffer *out, const char *file);

/* Appends the line about a batch. A damaged one has isvalid: false. */
KMETA_API void kmeta_dumplog_batch(struct kmeta_buffer *out, const struct kmeta_batch *batch);

/*
 * Appends the line about a record. If its fields could not be decoded, the line has the message of
 * the exception that Kafka would throw, made from line->error, which must not be NULL then.
 */
KMETA_API void kmeta_dumplog_record(struct kmeta_buffer *out, const struct kmeta_line *line,
                                    unsigned flags);

/* Appends the line about "bytes" bytes of a batch that is cut off by the end of the file. */
KMETA_API void kmeta_dumplog_tail(struct kmeta_buffer *out, const char *file, int64_t bytes);

/* ---- The same, faster: lines of common records without decoding them ---- */

/*
 * Appends the lines of the next records of a sound batch, as kmeta_printer_record() does, and moves
 * the cursor past them. It stops at the byte "end" of the batch's records, or at the first record
 * that it cannot print: handle that one by itself. It leaves out records that kmeta_filter_record()
 * refuses, and ignores the other conditions of the filter. Returns the number of lines.
 */
KMETA_API int64_t kmeta_printer_pass(struct kmeta_printer *printer, struct kmeta_buffer *out,
                                     const struct kmeta_filter *filter,
                                     const struct kmeta_dialect *dialect,
                                     const struct kmeta_batch *batch, struct kmeta_cursor *cursor,
                                     size_t end, const struct kmeta_topics *topics);

/*
 * Appends the fields of a record as kmeta_fields_json() does, without decoding it, whatever the
 * format of the printer. False: nothing was appended. Decode the record and print its fields.
 */
KMETA_CHECKED bool kmeta_printer_fields(struct kmeta_printer *printer, struct kmeta_buffer *out,
                                        const struct kmeta_dialect *dialect,
                                        const struct kmeta_record *record);

/* ---- Tables: records and entities as a stream of Apache Arrow ---- */

/*
 * Makes an Arrow IPC stream of records, or of the entities of a state, for pandas, Polars, DuckDB
 * and Spark. Opaque; use one object for one stream. It holds up to 16384 rows or about 8 MiB in
 * memory before it appends them.
 *
 *	kmeta_arrow_record(arrow, &out, &line);   ... for each record ...
 *	kmeta_arrow_end(arrow, &out);
 */
struct kmeta_arrow;

/*
 * Returns a new stream. "type" NULL: a table of any records, with the columns offset, timestamp
 * (milliseconds since 1970 UTC), epoch, type, version, data, error, code and value, each as in
 * kmeta_json(); data is the JSON as text. Otherwise a table for one type of record, which has the
 * fields of all versions of that type as columns instead of type and data. If a field is called
 * epoch, version or value, the column of the record itself is called record_epoch, record_version
 * or record_value.
 *
 * Arrays are lists, structs are structs, ids and bytes are text as in JSON. A value is null where
 * the JSON has null or no such field. Unknown tagged fields are left out. "flags" is
 * KMETA_SHOW_SECRETS or 0. The caller frees the result with kmeta_arrow_free(). NULL: out of
 * memory.
 */
KMETA_CHECKED struct kmeta_arrow *kmeta_arrow_new(const struct kmeta_schema *type, unsigned flags);

/*
 * Returns a new stream for entities of one kind, for kmeta_arrow_entity(). Its columns are the
 * fields of the entity's record in all versions, so the tables of all clusters have the same
 * columns. A number that kmeta_field_word() has a word for becomes that word. Partitions begin with
 * the column "topic", which is the name. "unknown" is a list of the fields that are not known; it
 * is null unless the state was loaded with "partial". The rest is as in kmeta_arrow_new(). NULL:
 * out of memory, or "kind" is not valid.
 */
KMETA_CHECKED struct kmeta_arrow *kmeta_arrow_new_entities(enum kmeta_entity_kind kind,
                                                           unsigned flags);

/* Frees the stream and drops rows that were not appended yet. NULL is fine. */
KMETA_API void kmeta_arrow_free(struct kmeta_arrow *arrow);

/*
 * Adds a record as a row, and appends the rows to "out" when there are enough for a batch. In a
 * table of one type, a record of another type has nulls for fields. If memory runs out, or a row
 * takes more than 2 GiB, out->failed is set.
 */
KMETA_API void kmeta_arrow_record(struct kmeta_arrow *arrow, struct kmeta_buffer *out,
                                  const struct kmeta_line *line);

/* Does the same for an entity. It must be of the kind that the stream was made for. */
KMETA_API void kmeta_arrow_entity(struct kmeta_arrow *arrow, struct kmeta_buffer *out,
                                  const struct kmeta_entity *entity);

/* Appends all rows that are still in memory, and the schema if it was not appended yet. */
KMETA_API void kmeta_arrow_flush(struct kmeta_arrow *arrow, struct kmeta_buffer *out);

/* Does the same, and then appends the end of the stream. */
KMETA_API void kmeta_arrow_end(struct kmeta_arrow *arrow, struct kmeta_buffer *out);

/* ---- Single values ---- */

/*
 * Appends the fields of a record as one JSON object, the "data" of kmeta_json(). Hides secrets unless
 * KMETA_SHOW_SECRETS is set.
 */
KMETA_API void kmeta_fields_json(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                                 unsigned flags);

/*
 * Returns the word for a number of an enumeration, as "recovering" or "SCRAM-SHA-256". "field" is a
 * field of "schema". NULL: the field is no enumeration, or there is no word for the number. The
 * string is constant.
 */
KMETA_API const char *kmeta_field_word(const struct kmeta_schema *schema,
                                       const struct kmeta_schema_field *field, int64_t value);

/*
 * Returns the end of a setting's name that Kafka defines: all of it, or what follows
 * "listener.name.NAME." and a SASL mechanism. Empty: no known release has it, so it is a plugin's.
 */
KMETA_API struct kmeta_bytes kmeta_setting_defined(struct kmeta_bytes name);

/*
 * Appends the name of the topic that a record is about, as the filter term "topic" matches it; or its
 * id, if "topics" is NULL or does not know the name. The name is empty in records about all topics.
 * False: the record has no topic.
 */
KMETA_API bool kmeta_fields_topic(const struct kmeta_fields *fields,
                                  const struct kmeta_topics *topics, struct kmeta_buffer *out);

/*
 * True if the bytes of a record may hold a credential: by its type, because its type or version is
 * unknown, or because the batch is damaged. Ask before you print raw bytes. The printers hide secret
 * fields, and all bytes that they cannot decode, by themselves.
 */
KMETA_API bool kmeta_record_is_secret(const struct kmeta_batch *batch,
                                      const struct kmeta_record *record);

/* ---- Entities as text and JSON ---- */

/*
 * Appends the fields of an entity as text: name=value, with spaces between them. It leaves out
 * fields that the path shows and most empty fields, so there may be nothing to append. An empty ISR
 * is shown.
 */
KMETA_API void kmeta_entity_text(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                                 unsigned flags);

/*
 * Does the same, faster for many partitions, with the help of a printer of any format. "printer"
 * may be NULL.
 */
KMETA_API void kmeta_printer_entity(struct kmeta_printer *printer, struct kmeta_buffer *out,
                                    const struct kmeta_entity *entity, unsigned flags);

/*
 * Appends the record of an entity as one JSON object, {"type":...,"version":...,"data":{...}},
 * without a newline. "data" is what Kafka's JSON converter prints for the record.
 */
KMETA_API void kmeta_entity_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                                 unsigned flags);

/* Appends the key of an entity as JSON: {"topic":"orders","topicId":"...","partition":3}. */
KMETA_API void kmeta_entity_key_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                                     unsigned flags);

/*
 * True if the field with this name is unknown, because the log begins late and no record in it sets
 * the field. kmeta_entity_text() and kmeta_entity_json() list such fields at the end.
 */
KMETA_API bool kmeta_entity_is_unknown(const struct kmeta_entity *entity, const char *name);

/* True if the field is part of the entity's key. Such a field never changes. */
KMETA_API bool kmeta_entity_is_key(const struct kmeta_entity *entity,
                                   const struct kmeta_field *field);

/* ---- The same, faster: filtering common records without decoding them ---- */

/*
 * Makes matching by topic faster: "topics" remembers for each name that it learns whether the
 * filter wants it. Call it before "topics" learns the first name. "topics" borrows the filter. All
 * matchers of this filter profit.
 */
KMETA_API void kmeta_matcher_mark(const struct kmeta_matcher *matcher, struct kmeta_topics *topics);

/*
 * Moves the cursor past the next records of a sound batch that the filter refuses. It stops at the
 * byte "end" of the batch's records, or at the first record that may be wanted or that "topics"
 * must learn from: handle that one by itself.
 */
KMETA_API void kmeta_matcher_pass(struct kmeta_matcher *matcher,
                                  const struct kmeta_dialect *dialect,
                                  const struct kmeta_batch *batch, struct kmeta_cursor *cursor,
                                  size_t end, const struct kmeta_topics *topics);

/*
 * Moves the cursor past records before byte "end" that the filter refuses by their type; NULL refuses
 * all. Stops at those that kmeta_topics_wants(), and may stop at any other.
 */
KMETA_API void kmeta_filter_pass(const struct kmeta_filter *filter, const struct kmeta_batch *batch,
                                 struct kmeta_cursor *cursor, size_t end);

#ifdef __cplusplus
}
#endif

#endif
