/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/read.h: reads the records of a log one by one, decoded and with the names of their topics.
 * kmeta.h begins with a program that does so.
 */
#ifndef KMETA_READ_H
#define KMETA_READ_H

#include <kmeta/print.h>

#ifdef __cplusplus
extern "C" {
#endif

/* An open log. Opaque; close it with kmeta_records_close(). */
struct kmeta_records;

/* Set "size" to sizeof the struct, and leave the rest zero to read every record in order. */
struct kmeta_records_options {
	/* sizeof(struct kmeta_records_options) */
	size_t size;

	/*
	 * Return only the records that kmeta-dump(1) prints with these conditions. The reader keeps
	 * the filter and notes in it what it has met, so use it for nothing else until the reader is
	 * closed. NULL: all.
	 */
	struct kmeta_filter *filter;

	/*
	 * Return only records within these ranges of offsets, of times in milliseconds since 1970
	 * UTC, and of leader epochs. Copied. NULL: all. As with the ranges of a filter, the parts of
	 * a file that are skipped are not checked for damage.
	 */
	const struct kmeta_range *offsets;
	const struct kmeta_range *times;
	const struct kmeta_range *epochs;

	/* The release whose layouts apply, as for kmeta_dialect_init(). Copied. NULL: the log decides. */
	const char *dialect;

	/* KMETA_RECORDS_ bits. */
	uint64_t flags;
};

enum {
	/* Return the newest record first. Not for a pipe, and not with KMETA_RECORDS_FOLLOW. */
	KMETA_RECORDS_REVERSE = 1,

	/* Follow a log that grows; see kmeta_records_wait(). Not for pipes and compressed files. */
	KMETA_RECORDS_FOLLOW = 2,

	/*
	 * Also return the records of a corrupt batch, each with DAMAGED. Such a record names its
	 * topic only if no valid record or snapshot does.
	 */
	KMETA_RECORDS_SALVAGE = 4
};

/*
 * A record of a log. It belongs to the reader, and is valid until the next call on it. A later
 * release may add members at the end.
 */
struct kmeta_item {
	/* sizeof(struct kmeta_item) in the library that the program runs with */
	size_t size;

	/*
	 * The record, its batch and its fields, for kmeta_json() and kmeta_text(). The printers hide
	 * secrets; the fields hold what is in the log.
	 */
	struct kmeta_line line;

	/*
	 * The name of the topic that the record is about, or its ID if "is_topic_unknown".
	 * NUL-terminated UTF-8. NULL: the record is about no topic, or could not be decoded.
	 */
	const char *topic;

	/* No record or snapshot that the reader can get at has the name. */
	bool is_topic_unknown;
};

/*
 * Opens an address: a path as for kmeta_source_open(), optionally with an @POINT at which the records
 * end, as for kmeta_address_parse(). The names of topics come from the log, and from the snapshots in
 * its directory. A pipe has only its own.
 *
 * OK: "records" is set, and the caller closes it. FAILED: as for these two calls.
 */
KMETA_CHECKED enum kmeta_status kmeta_records_open(struct kmeta_records **records,
                                                   const char *address,
                                                   const struct kmeta_records_options *options,
                                                   struct kmeta_finding *why);

/*
 * Returns the next record. It always sets "item", to NULL if there is none.
 *
 * OK: the record is decoded, and its batch is valid. END: there are no more.
 *
 * DAMAGED: "why" tells of a corrupt batch, of missing records, even at the end of the log, or of a
 * snapshot that cannot be read for its names. Just before END, it also counts the records that the
 * filter could not judge, such as those of an unknown topic (KMETA_MISSING_RECORDS). If one record
 * cannot be decoded or is salvaged, "item" has it, with line.error. The next call goes on. Zeros at
 * the end of a file are no damage.
 *
 * FAILED: a file cannot be read, or memory ran out. Further calls fail too.
 */
KMETA_CHECKED enum kmeta_status kmeta_records_next(struct kmeta_records *records,
                                                   const struct kmeta_item **item,
                                                   struct kmeta_finding *why);

/*
 * With KMETA_RECORDS_FOLLOW, after END: waits for more records. The results are those of
 * kmeta_source_wait(), which also reports the records that a truncation has withdrawn.
 */
KMETA_CHECKED enum kmeta_status kmeta_records_wait(struct kmeta_records *records, int milliseconds,
                                                   struct kmeta_finding *why);

/* Closes a reader and frees it, with the file names that findings borrow. NULL is fine. */
KMETA_API void kmeta_records_close(struct kmeta_records *records);

#ifdef __cplusplus
}
#endif

#endif
