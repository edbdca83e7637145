/* SPDX-License-Identifier: Apache-2.0 */
/* kmeta/select.h: parses addresses and times, and decides which records and entities are wanted. */
#ifndef KMETA_SELECT_H
#define KMETA_SELECT_H

#include <kmeta/log.h>

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Topics: the names that belong to ids ---- */

/*
 * Most records name a topic by its id alone. This object learns the names from the records of a
 * stream, for printers and filters. Opaque; use one for each stream.
 */
struct kmeta_topics;

/*
 * Returns a new object without any names. The caller frees it with kmeta_topics_free(). NULL: out
 * of memory.
 */
KMETA_CHECKED struct kmeta_topics *kmeta_topics_new(void);

/* Frees the object with its names. NULL is fine. */
KMETA_API void kmeta_topics_free(struct kmeta_topics *topics);

/*
 * Learns from a decoded record: TOPIC_RECORD adds a name, REMOVE_TOPIC_RECORD removes it, except in
 * a transaction, which may be aborted. The call ignores records for which kmeta_topics_wants() is
 * false, and their "fields". Pass every record of the stream in order, before you print it: the
 * name of a removed topic stays known until the next call. Names are copied. ACLs are learned in
 * the same way, so that text and filters can identify one that is removed.
 *
 * False: out of memory. Only the name in this record is then unknown.
 */
KMETA_CHECKED bool kmeta_topics_learn(struct kmeta_topics *topics,
                                      const struct kmeta_record *record,
                                      const struct kmeta_fields *fields);

/*
 * True for the records that kmeta_topics_learn() learns from. A program that decodes only some
 * records has to decode these too.
 */
KMETA_API bool kmeta_topics_wants(const struct kmeta_record *record);

/* ---- Addresses: PATH[@POINT] ---- */

/* The times that "-10m" and "14:05" refer to, in milliseconds since 1970. */
struct kmeta_clock {
	int64_t now; /* for "now" and "-10m" */
	int64_t latest; /* the end of a log, or else now: for "end-10m", and "14:05" is the last one before it */
};

/*
 * Splits an address into path and point. The point follows the last "@", in the form that
 * kmeta_point_parse() takes; without one it is the end. If a file has the name of the whole
 * address, there is no point, even with an "@" in the name: release 2.8 named its directory
 * @metadata-0. "now" is the current time in milliseconds since 1970 UTC, for times such as "-10m".
 * A time of day without a date means the last one in the log; the call reads the end of the log for
 * this, and fails for a pipe. "snapshot" becomes the end offset of the directory's newest checkpoint, and "snapshot-1" that
 * of the one before; the call fails if it cannot list the directory, or there is no such checkpoint.
 *
 * OK: "point" is set and "path" too, which the caller frees with free(). FAILED with
 * KMETA_BAD_ARGUMENT: the text after "@" is no point, and there is no such file. FAILED with
 * KMETA_OUT_OF_MEMORY is possible too.
 */
KMETA_CHECKED enum kmeta_status kmeta_address_parse(const char *address, int64_t now, char **path,
                                                    struct kmeta_point *point,
                                                    struct kmeta_finding *why);

/*
 * Parses the part of an address after the "@": "1500", "start", "end", "now", "-10m",
 * "2026-11-24T14:05:00Z", "2026-11-24", "14:05", "@1730000000000". A time without a zone is local.
 * A day, minute or second means its last millisecond if "last" is true, as at the end of a range,
 * otherwise its first, as in an address.
 *
 * OK: "point" is set. FAILED with KMETA_BAD_ARGUMENT: the text is no point, and "point" is
 * unchanged.
 */
KMETA_CHECKED enum kmeta_status kmeta_point_parse(const char *text, struct kmeta_clock clock,
                                                  bool last, struct kmeta_point *point,
                                                  struct kmeta_finding *why);

/*
 * FAILED with KMETA_BAD_ARGUMENT: the point is an offset that the log at "path" does not reach, and looks
 * like seconds or milliseconds since 1970. kmeta_address_parse() checks this by itself.
 */
KMETA_CHECKED enum kmeta_status kmeta_point_check(const char *path, struct kmeta_point point,
                                                  int64_t now, struct kmeta_finding *why);

/* ---- Entities ---- */

/*
 * An entity of a state, as the record that a snapshot has for it. Everything is borrowed from the
 * walk, comparison or image that returned the entity, and valid until the next call on that object.
 */
struct kmeta_entity {
	/* What it is. */
	enum kmeta_entity_kind kind;

	/*
	 * Bytes that identify the entity within a state. Sorted by them, entities are in the order
	 * of a walk. Another release may build the keys in another way.
	 */
	struct kmeta_bytes key;

	/* The topic's name, for topics and partitions. Not NUL-terminated. */
	struct kmeta_bytes topic_name;

	/*
	 * The fields of its record, as kmeta_decode() would fill them. Unknown fields are missing.
	 * Not NULL.
	 */
	const struct kmeta_fields *fields;

	/*
	 * A bit for each unknown field of the entity, for kmeta_entity_is_unknown(). 0 unless the
	 * state was loaded with "partial".
	 */
	uint64_t unknown;
};

/*
 * Appends the path that a user's word means, which may be a glob. "orders/3" and
 * "partition/orders/3" mean "topics/orders/3", and "broker/11" means "brokers/11". The word begins
 * with a kind, as kmeta_entity_kind_find() takes it, or with the name or id of a topic. After a
 * topic it may have the number of a partition or a glob. If a topic has the name of a kind, the
 * word must be "topics/NAME". A principal, such as "User:bob", is appended as it is. A path of
 * kafka-metadata-shell, such as "/image/topics/byName/orders", is translated.
 *
 * OK: the path was appended. FAILED: no entity can have this path, as "why" explains.
 */
KMETA_CHECKED enum kmeta_status kmeta_entity_word(struct kmeta_buffer *out, const char *word,
                                                  struct kmeta_finding *why);

/* ---- Filters: choosing records ---- */

/*
 * Conditions on records, like those that the options of kmeta-dump(1) set. Opaque. To use one:
 *
 *	kmeta_filter_add(filter, "topic", "orders", clock, &why);
 *	kmeta_filter_window(filter, &options);
 *	... open a source with the options; then for each record ...
 *	if (!kmeta_filter_record(filter, &batch, &record))
 *		continue;
 *	... decode the record, learn its topic ...
 *	if (kmeta_filter_fields(filter, topics, &fields))
 *		... the record is wanted ...
 */
struct kmeta_filter;

/*
 * Returns a new filter, which accepts every record. The caller frees it with kmeta_filter_free().
 * NULL: out of memory.
 */
KMETA_CHECKED struct kmeta_filter *kmeta_filter_new(void);

/* Frees the filter with the ranges that kmeta_filter_window() set. NULL is fine. */
KMETA_API void kmeta_filter_free(struct kmeta_filter *filter);

/*
 * Adds a condition. A record must meet the conditions of all terms. If a term has several values,
 * between commas or from several calls, the record must match one of them. The terms are:
 *
 *	type, not-type		names with or without _RECORD, globs, numbers
 *	offset, epoch,		A, A..B, A.. or ..B; both ends belong to the range
 *	partition, broker
 *	time			the same, of times as kmeta_point_parse() takes them
 *	topic, not-topic	names, globs or ids
 *	control			only control records; the value is not used
 *	grep			text that the printed line holds, commas included
 *
 * Term and value are copied. If a range of times of day ends before it begins, it ends on the next
 * day. Add all conditions before the first record.
 *
 * FAILED with KMETA_BAD_ARGUMENT: there is no such term, or the value cannot be understood. FAILED
 * with KMETA_OUT_OF_MEMORY is possible too. Part of the values may have been added: free the filter
 * after a failure.
 */
KMETA_CHECKED enum kmeta_status kmeta_filter_add(struct kmeta_filter *filter, const char *term,
                                                 const char *value, struct kmeta_clock clock,
                                                 struct kmeta_finding *why);

/* True if the filter has conditions on fields, so that records must be decoded for it. */
KMETA_API bool kmeta_filter_needs_fields(const struct kmeta_filter *filter);

/*
 * The first and fastest of three tests: true if offset, time, epoch and type of the record meet the
 * conditions. A record must pass all three.
 */
KMETA_API bool kmeta_filter_record(const struct kmeta_filter *filter,
                                   const struct kmeta_batch *batch,
                                   const struct kmeta_record *record);

/*
 * The second test: true if the decoded fields meet the conditions on topic, partition and broker;
 * see FILTERS in kmeta(1). "topics" has the names of topics; NULL: only ids and names in the
 * record itself match.
 */
KMETA_API bool kmeta_filter_fields(const struct kmeta_filter *filter,
                                   const struct kmeta_topics *topics,
                                   const struct kmeta_fields *fields);

/*
 * The third and slowest test, as the record must be printed first: true if the line of "size" bytes
 * holds the text that the filter searches for, or if it searches for none. The line need not be
 * NUL-terminated.
 */
KMETA_API bool kmeta_filter_line(const struct kmeta_filter *filter, const char *line, size_t size);

#ifdef __cplusplus
}
#endif

/* Programs may rely on this header to declare these too. */
#include <kmeta/select_extra.h>

#endif
