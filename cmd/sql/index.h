/* SPDX-License-Identifier: Apache-2.0 */
/* index.h: keeps the rows of a table by the hash of some columns, until the statement ends. */
#ifndef SQL_INDEX_H
#define SQL_INDEX_H

#include "sql.h"

enum { INDEX_KEY = 'k', INDEX_LIST = 'l', INDEX_TERMS = 16 };

struct index_term {
	/*
	 * INDEX_KEY, INDEX_LIST for the keys of an IN, or how a literal limits the rows to keep: '=', or '<'
	 * and '>' with the bound included.
	 */
	char role;
	int column;
	sqlite3_value *value;
};

struct index_plan {
	const char *text;       /* tells it from other plans */
	uint64_t used;          /* the columns to keep, as bits */
	sqlite3_value **values; /* of the scan */
	struct index_term terms[INDEX_TERMS];
	size_t count;
};

/*
 * Sets the cursor to the rows that may have the plan's keys. Leaves its index NULL if the table has to be
 * scanned instead, as it has the first time.
 */
int sql_index_find(struct sql_cursor *c, struct index_plan *plan);

/* Moves the cursor to the next of these rows, or to the end. */
void sql_index_next(struct sql_cursor *c);

void sql_index_put_column(const struct sql_cursor *c, sqlite3_context *result, int column);
sqlite3_int64 sql_index_rowid(const struct sql_cursor *c);
void sql_indexes_free(struct sql *sql);

#endif
