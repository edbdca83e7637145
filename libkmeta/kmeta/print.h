/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/print.h: prints records, values and entities as text or JSON.
 *
 * All printers append to a kmeta_buffer and hide credentials unless KMETA_SHOW_SECRETS is set. They
 * return no status: if memory runs out, out->failed is set. They keep no pointer that they are
 * given. Text from the log is printed as UTF-8, with U+FFFD in place of bytes that are not. A
 * program that prints the records of a batch as JSON Lines:
 *
 *	static void print_json(struct kmeta_dialect *dialect, const struct kmeta_batch *batch)
 *	{
 *		struct kmeta_buffer out = { 0 };
 *		struct kmeta_fields fields = { 0 };
 *		struct kmeta_cursor cursor = { 0 };
 *		struct kmeta_record record;
 *		struct kmeta_finding why;
 *		struct kmeta_line line = { .batch = batch, .record = &record };
 *
 *		while (kmeta_batch_next(batch, &cursor, &record, &why) == KMETA_OK) {
 *			const bool decoded =
 *				kmeta_decode(dialect, &record, &fields, &why) == KMETA_OK;
 *
 *			line.fields = decoded ? &fields : NULL;
 *			line.error = decoded ? NULL : &why;
 *			kmeta_json(&out, &line, 0);
 *		}
 *		fwrite(out.at, 1, out.size, stdout);
 *		kmeta_buffer_release(&out);
 *		kmeta_fields_release(&fields);
 *	}
 */
#ifndef KMETA_PRINT_H
#define KMETA_PRINT_H

#include <kmeta/select.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Records as text and JSON ---- */

/*
 * How to print, as bits of the parameter "flags". Each printer ignores those that mean nothing to
 * it.
 */
enum {
	/*
	 * Print credentials and sensitive configs, which are "[hidden]" otherwise. The log does not
	 * say which configs are sensitive, so their names decide, such as those with "password" in
	 * them.
	 */
	KMETA_SHOW_SECRETS = 1,

	/* Print the fields of the record's batch too. Only for JSON. */
	KMETA_SHOW_BATCH = 2,

	/*
	 * Print times in UTC instead of local time (TZ). Not for JSON, which has times as numbers.
	 */
	KMETA_SHOW_UTC = 4,

	/*
	 * Use the colours of a terminal (ECMA-48). Only for text. Red is for damage, fenced
	 * brokers, and partitions without a leader or after an unclean election; yellow is for an
	 * ISR that lacks some of the replicas in the record.
	 */
	KMETA_SHOW_COLOR = 8,

	/* Print narrower text: times without date and zone, less padding. */
	KMETA_SHOW_NARROW = 16,

	/*
	 * End the JSON of a record that is about a topic with "topic": its name, or null if the line's
	 * "topics" do not know it. Also add "time", the "names" of codes, and to the removal of an ACL
	 * that "topics" know, its content as "acl".
	 */
	KMETA_SHOW_NAMES = 32
};

/* A record to print. Everything is borrowed during the call. */
struct kmeta_line {
	/* The batch of the record. Not NULL. */
	const struct kmeta_batch *batch;

	/* The record. Not NULL. */
	const struct kmeta_record *record;

	/* The decoded fields; NULL: the record could not be decoded. */
	const struct kmeta_fields *fields;

	/* Why the record is damaged or could not be decoded; NULL: nothing is wrong. */
	const struct kmeta_finding *error;

	/* The names of topics, for text and KMETA_SHOW_NAMES. NULL: print ids. */
	const struct kmeta_topics *topics;
};

/*
 * Appends a record as one line of JSON, with a newline at its end only:
 *
 *	{"offset":5,"timestamp":1730000000000,"epoch":1,"type":"TOPIC_RECORD","version":0,
 *	 "data":{"name":"orders","topicId":"6Iw0X54eRwa0cl6YaNpYAg"}}
 *
 * "data" is what Kafka's own JSON converter prints for the record, byte for byte if secrets are
 * shown. A record that could not be decoded has "error", "code" and its bytes as "value" in base64
 * instead, or "[hidden]" if the bytes may hold a secret. KMETA_SHOW_BATCH adds "batch" and
 * "headers".
 */
KMETA_API void kmeta_json(struct kmeta_buffer *out, const struct kmeta_line *line, unsigned flags);

/*
 * Appends a finding as one line of JSON, with the newline. Members whose value is unknown are left
 * out:
 *
 *	{"severity":"error","code":"crc-mismatch","file":"a.log","position":61,"offset":5,
 *	 "message":"CRC-32C is ee3ad379, but the batch says 932bee36"}
 */
KMETA_API void kmeta_json_finding(struct kmeta_buffer *out, const struct kmeta_finding *finding);

/*
 * A cache that makes the text printer fast; the text does not depend on it. Opaque. Use one object
 * with the same KMETA_SHOW_UTC throughout, and in one thread at a time.
 */
struct kmeta_text;

/* Returns a new object, which the caller frees with kmeta_text_free(). NULL: out of memory. */
KMETA_CHECKED struct kmeta_text *kmeta_text_new(void);

/* Frees the object. What it printed stays in the buffer. NULL is fine. */
KMETA_API void kmeta_text_free(struct kmeta_text *text);

/*
 * Appends a record as one line for people, with the newline:
 *
 *	26  2026-11-24T14:15:22.962Z  e1    PARTITION   orders/3 replicas=[11,12] isr=[11,12] ...
 *
 * These are offset, time, epoch, type without _RECORD, and the most important fields of the type.
 * The wording may change from one release to the next: programs should parse JSON. Characters that
 * a terminal might act on are escaped. "!!" marks an error in a record.
 */
KMETA_API void kmeta_text(struct kmeta_buffer *out, struct kmeta_text *text,
                          const struct kmeta_line *line, unsigned flags);

/* Consecutive no-op records, which an idle leader writes all the time, to print as one line. */
struct kmeta_fold {
	/*
	 * How many records there are, and the offsets of the first and the last of them in the
	 * order of output. "last_offset" is the smaller one if the log is read backwards.
	 */
	int64_t count, first_offset, last_offset;

	/* The time of the first record, in milliseconds since 1970 UTC. */
	int64_t timestamp;

	/* The leader epoch of the first record. */
	int32_t epoch;
};

/* Appends one line for a run of no-op records, with the newline. */
KMETA_API void kmeta_text_fold(struct kmeta_buffer *out, struct kmeta_text *text,
                               const struct kmeta_fold *fold, unsigned flags);

/* ---- The same, faster: lines of common records without decoding them ---- */

/* The three formats of a record's line. */
enum kmeta_line_format {
	KMETA_LINE_TEXT, /* as kmeta_text() */
	KMETA_LINE_JSON, /* as kmeta_json() */
	KMETA_LINE_KAFKA /* as kmeta_dumplog_record() */
};

/*
 * Prints many records faster than the functions above, by remembering how to print each type.
 * Opaque; use one object in one thread at a time. To print the records of a log:
 *
 *	if (kmeta_printer_record(printer, &out, &dialect, &batch, &record, topics))
 *		continue;
 *	... decode the record, and print it with kmeta_json() ...
 */
struct kmeta_printer;

/*
 * Returns a new printer of lines in one format, with these KMETA_SHOW_ bits. The caller frees it
 * with kmeta_printer_free(). NULL: out of memory.
 */
KMETA_CHECKED struct kmeta_printer *kmeta_printer_new(enum kmeta_line_format format,
                                                      unsigned flags);

/* Frees the printer. What it printed stays in the buffer. NULL is fine. */
KMETA_API void kmeta_printer_free(struct kmeta_printer *printer);

/*
 * Appends the line of a record of a sound batch without decoding it. The line is the same, byte for
 * byte, as that of the slower function for the format. This works for records of a common type
 * without secrets, from which neither the dialect nor "topics" has to learn. "topics" NULL: ids are
 * printed.
 *
 * False: nothing was appended. Decode the record and print it.
 */
KMETA_CHECKED bool kmeta_printer_record(struct kmeta_printer *printer, struct kmeta_buffer *out,
                                        const struct kmeta_dialect *dialect,
                                        const struct kmeta_batch *batch,
                                        const struct kmeta_record *record,
                                        const struct kmeta_topics *topics);

/* ---- Single values ---- */

/*
 * Appends the value of one field as JSON, as kmeta_json() does, without the field's name. "field"
 * points to an entry of "fields". Hides secrets unless KMETA_SHOW_SECRETS is set.
 */
KMETA_API void kmeta_field_json(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                                const struct kmeta_field *field, unsigned flags);

/*
 * Appends the value of one field as kmeta_text() does: numbers that Kafka has names for as words.
 * "field" points to an entry of "fields". Hides secrets unless KMETA_SHOW_SECRETS is set.
 */
KMETA_API void kmeta_field_text(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                                const struct kmeta_field *field, unsigned flags);

/*
 * Appends a NUL-terminated text as a JSON string with quotes. Bytes that are not UTF-8 become
 * U+FFFD.
 */
KMETA_API void kmeta_string_json(struct kmeta_buffer *out, const char *text);

/*
 * Appends bytes as padded standard base64 (RFC 4648), without quotes, as in Kafka's JSON. Nothing
 * for empty or null bytes.
 */
KMETA_API void kmeta_base64(struct kmeta_buffer *out, struct kmeta_bytes bytes);

/*
 * Appends a word for a shell command, with quotes if it needs them. Control characters become
 * escapes that the shell turns back, so that a command with a hostile name in it is safe to paste.
 */
KMETA_API void kmeta_shell_word(struct kmeta_buffer *out, struct kmeta_bytes word);

/*
 * Appends a time, in milliseconds since 1970, as ISO 8601 with milliseconds and zone:
 * "2026-11-24T14:05:00.000+01:00", or with Z if "flags" has KMETA_SHOW_UTC. A year of more than
 * four digits prints as the number of milliseconds.
 */
KMETA_API void kmeta_print_time(struct kmeta_buffer *out, int64_t milliseconds, unsigned flags);

/*
 * Parses a uuid as Kafka prints it (Uuid.toString()): 22 characters of URL-safe base64 without
 * padding, NUL-terminated. "uuid" gets the 16 bytes as they are on the wire. False: the text is no
 * uuid, and "uuid" is unchanged.
 */
KMETA_API bool kmeta_uuid_parse(const char *text, uint8_t uuid[16]);

/* ---- Entities as text and JSON ---- */

/*
 * Appends the path of an entity: "topics/orders/3", "brokers/11",
 * "configs/topic/orders/retention.ms", "quotas/user:alice/producer_byte_rate", "acls/ID",
 * "scram/alice/SCRAM-SHA-256". An empty name prints as "(default)". The commands accept such paths.
 * The id of a delegation token is a secret and hidden unless "flags" has KMETA_SHOW_SECRETS.
 */
KMETA_API void kmeta_entity_path(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                                 unsigned flags);

/* ---- The same, faster: filtering common records without decoding them ---- */

/*
 * Applies a filter to records without decoding or printing them. Opaque; use one object in one
 * thread at a time. For the records of a log:
 *
 *	kmeta_matcher_begin(matcher, batch.records);
 *	... then for each record that kmeta_filter_record() accepts ...
 *	if (kmeta_matcher_record(matcher, &dialect, &batch, &record, topics) == KMETA_MATCH_NO)
 *		continue;
 *	... the second and the third test ...
 */
struct kmeta_matcher;

/* What the bytes of a record tell. */
enum kmeta_match {
	KMETA_MATCH_UNKNOWN, /* nothing: decode the record */
	KMETA_MATCH_NO,      /* kmeta_filter_fields() or kmeta_filter_line() would refuse it */
	KMETA_MATCH_FIELDS   /* kmeta_filter_fields() would accept it; its line may be refused */
};

/*
 * Returns a new matcher for lines in this format, with these KMETA_SHOW_ bits. It borrows the
 * filter; add all conditions to that before. The caller frees it with kmeta_matcher_free(). NULL:
 * out of memory.
 */
KMETA_CHECKED struct kmeta_matcher *kmeta_matcher_new(const struct kmeta_filter *filter,
                                                      enum kmeta_line_format format,
                                                      unsigned flags);

/* Frees the matcher. NULL is fine. */
KMETA_API void kmeta_matcher_free(struct kmeta_matcher *matcher);

/*
 * Call this before the records of a batch, with the bytes of all of them or of those that you will
 * match. If the text that the filter searches for is not in these bytes, most lines need not be
 * printed.
 */
KMETA_API void kmeta_matcher_begin(struct kmeta_matcher *matcher, struct kmeta_bytes records);

/*
 * Matches a record of a sound batch. KMETA_MATCH_NO also means that decoding the record would
 * report no error. If "topics" is given, records for which kmeta_topics_wants() is true are not
 * matched by topic.
 */
KMETA_CHECKED enum kmeta_match kmeta_matcher_record(struct kmeta_matcher *matcher,
                                                    const struct kmeta_dialect *dialect,
                                                    const struct kmeta_batch *batch,
                                                    const struct kmeta_record *record,
                                                    const struct kmeta_topics *topics);

#ifdef __cplusplus
}
#endif

/* Programs may rely on this header to declare these too. */
#include <kmeta/print_extra.h>

#endif
