/* SPDX-License-Identifier: Apache-2.0 */
/* records.h: the table of records: the conditions of a statement, and the state of a scan. */
#ifndef SQL_RECORDS_H
#define SQL_RECORDS_H

#include "core/read/record_scan.h"
#include "sql.h"

enum records_column {
	RECORDS_OFFSET,
	RECORDS_TIMESTAMP,
	RECORDS_TIME,
	RECORDS_EPOCH,
	RECORDS_TYPE,
	RECORDS_VERSION,
	RECORDS_TOPIC,
	RECORDS_PARTITION,
	RECORDS_BROKER,
	RECORDS_DATA,
	RECORDS_ERROR,
	RECORDS_FILE,
	RECORDS_POSITION,
	RECORDS_BATCH_OFFSET,
	RECORDS_BATCH_SIZE,
	RECORDS_CODEC,
	RECORDS_VALID,
	RECORDS_CONTROL,
	RECORDS_SIZE,
	RECORDS_ADDRESS
};

/* SQLite leaves at most 16 conditions to a table, and the address is one. */
enum { RECORDS_TERMS = 15 };

/* A comparison of the column type, topic, partition or broker by = or IN. */
struct records_term {
	enum records_column column;
	struct kmeta_filter
		*filter; /* only counts the records whose topic has no known name; may be NULL */
	struct kmeta_buffer values; /* each has a size_t, and that many bytes */
};

/* The conditions of a statement: ranges for the source, and terms for the rest. */
struct records_wish {
	struct file_window window;
	struct records_term terms[RECORDS_TERMS];
	size_t terms_count;
	bool compares_fields;        /* a term needs the decoded record */
	bool is_empty;               /* no record can match */
	bool is_ordered, is_reverse; /* by offset */
	bool needs_names;            /* of topics */
	bool needs_data;             /* the column "data" */
	bool needs_fields;           /* for other columns */
};

/* Kept between look-ups of single offsets. */
struct records_nearby {
	char *address; /* of the last look-up; NULL: none */
	int64_t offset;
	const char *file; /* the file in which the scan of the log found it, or NULL */
	int64_t position;
	struct kmeta_pages *pages; /* NULL: not open */
	struct kmeta_page page;
	bool is_sound; /* "page" has no damage, so it can be searched */
	/* Has the row of a look-up, and the names of topics before the offset "known". */
	struct record_scan scan;
	int64_t known;
};

struct records_cursor {
	struct sql_cursor common;
	struct records_wish wish;

	struct record_scan log;
	struct records_ahead *ahead; /* the thread that reads "log" meanwhile, or NULL */

	/* The current row. */
	struct record_scan *scan; /* "log", or that of "nearby" */
	const struct kmeta_batch *batch;
	const struct kmeta_record *record; /* that of the scan, or one from the thread */
	int32_t number;                    /* of the record in its batch */
	struct kmeta_bytes made;           /* its "data"; null: not made yet */
	bool has_met_fault;                /* it cannot be decoded, which was reported */

	int64_t last_offset; /* of the last row, if rows are sorted */
	bool has_row_before;
	size_t shown_batches; /* the progress was shown after so many */

	struct kmeta_printer *printer;
	struct records_nearby nearby;
};

/* ---- records_terms.c ---- */

/* Returns a whole number. False: the value is none. */
bool records_whole_number(sqlite3_value *value, int64_t *number);

/* Returns the column "type", which may be in "room". NULL: the record has no type. */
enum { RECORDS_TYPE_ROOM = 24 };
const char *records_type_name(const struct kmeta_record *record, char room[RECORDS_TYPE_ROOM]);

/* Adds a value to the alternatives of a term, unless no record can have it. */
int records_term_add(struct records_cursor *c, struct records_term *term, sqlite3_value *value,
                     bool is_constant);

/* True if the record matches all terms about its type, or all about its decoded fields. */
bool records_terms_match_type(const struct records_cursor *c);
bool records_terms_match_fields(struct records_cursor *c);

/* ---- records_plan.c ---- */

int records_plan(sqlite3_vtab *table, sqlite3_index_info *info);

/* Parses the values that the plan asked for. */
int records_wish_take(struct records_cursor *c, int number, const char *letters, int count,
                      sqlite3_value **values);
void records_wish_release(struct records_wish *wish);

/* ---- records_scan.c ---- */

int records_open_log(struct records_cursor *c, const char *address);
void records_close_log(struct records_cursor *c);

/* Makes the record of a scan the row. */
int records_take(struct records_cursor *c, struct record_scan *scan, bool *is_wanted);

/* Moves to the next wanted record. */
int records_step(struct records_cursor *c);

/* Decodes the record, unless it is decoded already. Reports it once if that fails. */
int records_decode(struct records_cursor *c);

/* ---- records_ahead.c ---- */

/* Starts the thread if the log is long. Only the thread may use "log" until it has ended. */
void records_ahead_begin(struct records_cursor *c);
void records_ahead_end(struct records_cursor *c);

/*
 * Takes the next record from the thread. It has its "data", but no bytes. False: the thread has ended,
 * and "status" and "why" are those of its last record_scan_next(), whose result it has left.
 */
bool records_ahead_next(struct records_cursor *c, enum kmeta_status *status,
                        struct kmeta_finding *why);

/* ---- records_nearby.c ---- */

/* Makes the wanted record the current one of the scan in "nearby". False: open the log instead. */
bool records_nearby_find(struct records_cursor *c, const char *address);

/* Keeps the page around the wanted offset if the last look-up was close to it. */
void records_nearby_keep(struct records_cursor *c, const char *address);
void records_nearby_release(struct records_nearby *nearby);

/* ---- records_columns.c ---- */

int records_put_column(sqlite3_vtab_cursor *cursor, sqlite3_context *result, int column);

#endif
