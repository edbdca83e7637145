/* SPDX-License-Identifier: Apache-2.0 */
/* records.h: the table of records: the conditions of a statement, and the state of a scan. */
#ifndef SQL_RECORDS_H
#define SQL_RECORDS_H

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
	struct kmeta_range offsets, times, epochs;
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
	struct kmeta_point until;
	int64_t offset;
	const char *file; /* the file in which the source found it, or NULL */
	int64_t position;
	struct kmeta_pages *pages; /* NULL: not open */
	struct kmeta_page page;
	bool is_sound; /* "page" has no damage, so it can be searched */
	/* If names are needed: the names of topics before the offset "known". */
	char *path;
	struct kmeta_topics *topics;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	int64_t known;
};

struct records_cursor {
	struct sql_cursor common;
	struct records_wish wish;

	/* The log. */
	struct kmeta_source *source;
	struct kmeta_point until;
	char *path;
	struct kmeta_dialect dialect;
	struct kmeta_topics *topics; /* NULL: no names are needed */

	int64_t last_offset; /* of the last row, if rows are sorted */
	bool has_begun, has_row_before;

	/*
	 * The thread that reads ahead, or NULL. After its end, the scan continues with the batch
	 * that it has left.
	 */
	struct records_ahead *ahead;
	struct kmeta_bytes made; /* "data" of the row; null: not made yet */
	bool has_rest;
	enum kmeta_status rest;

	/* The current batch, and the position in it. */
	struct kmeta_batch batch;
	bool is_in_batch, is_damaged;
	/* The only row of a look-up in the kept page. */
	bool is_lookup;
	const struct kmeta_row *found; /* NULL: it was returned */
	struct kmeta_finding damage;   /* of the batch */
	struct kmeta_cursor at;
	struct kmeta_cursor *places; /* the records of the batch, to read them backwards */
	size_t places_left, places_capacity;

	/* The current row. */
	const struct kmeta_record *record; /* "read", or a record from the thread */
	struct kmeta_record read;
	int32_t number; /* of the record in its batch */
	bool has_error;
	struct kmeta_finding error;
	enum { RECORDS_NOT_TRIED, RECORDS_DECODED, RECORDS_UNKNOWN } decoded;
	struct kmeta_fields fields;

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

/* Moves to the next wanted record. */
int records_step(struct records_cursor *c);

/* Learns the names of topics from before the first record. "topics" may be NULL. */
void records_learn_names(const struct records_cursor *c, struct kmeta_topics *topics,
                         struct kmeta_dialect *dialect, const char *path, int64_t first,
                         bool is_reverse);

/* Decodes the record, unless it is decoded already. Sets its error if that fails. */
int records_decode(struct records_cursor *c);

/* ---- records_ahead.c ---- */

/*
 * Starts the thread if the log is long. Only the thread may use the source until
 * records_ahead_end().
 */
void records_ahead_begin(struct records_cursor *c);
void records_ahead_end(struct records_cursor *c);

/*
 * Takes the next record from the thread. It has its "data", but no bytes. False: the thread has
 * ended, and left the rest.
 */
bool records_ahead_next(struct records_cursor *c, bool *is_new_batch);

/* Does the same as kmeta_source_progress(), after the first record. */
void records_ahead_progress(const struct records_cursor *c, int64_t *done, int64_t *total);

/* ---- records_nearby.c ---- */

/* Finds the wanted offset in the kept page. False: open the log instead. */
bool records_nearby_find(struct records_cursor *c, const char *address);

/* Keeps the page around the wanted offset if the last look-up was close to it. */
void records_nearby_keep(struct records_cursor *c, const char *address);
void records_nearby_release(struct records_nearby *nearby);

/* ---- records_columns.c ---- */

int records_put_column(struct records_cursor *c, sqlite3_context *result, int column);

#endif
