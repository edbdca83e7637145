/* SPDX-License-Identifier: Apache-2.0 */
/* command.h: the options and the state of kmeta-sql. */
#ifndef SQL_COMMAND_H
#define SQL_COMMAND_H

#include <sqlite3.h>

#include "../common.h"
#include "register.h"

enum sql_format { SQL_TEXT, SQL_JSON, SQL_CSV };

/* The options and the database. */
struct asked {
	struct common common;
	const char *without;
	enum sql_format format;
	bool salvage, raw_cells;
	const char *query;         /* NULL: read it from standard input */
	struct kmeta_buffer typed; /* the query from standard input */
	sqlite3 *db;
};

/* ---- database.c ---- */

/* True if no table that reads more than the state of an input is named anywhere in the text. */
bool sql_asks_only_states(const char *query);

/* False if one pass through the log answers the query. All tables of the state share one. */
bool sql_may_reread(const char *query);

/* Opens the database, with a view of each table. */
enum kmeta_status sql_open_database(struct asked *a, struct kmeta_finding *why);

/* Fills in the last error message of the database. */
enum kmeta_status sql_database_fault(const struct asked *a, struct kmeta_finding *why);

/* ---- rows.c ---- */

/* Prints all rows of a statement, and counts them. */
enum kmeta_status sql_print_rows(struct asked *a, sqlite3_stmt *statement, int64_t *count,
                                 struct kmeta_finding *why);

#endif
