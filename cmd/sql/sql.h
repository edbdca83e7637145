/* SPDX-License-Identifier: Apache-2.0 */
/* sql.h: functions for all tables of a connection: addresses, states, errors, columns. */
#ifndef SQL_SQL_H
#define SQL_SQL_H

#include <kmeta.h>
#include <sqlite3ext.h>

#include "core/base/byte_set.h"
#include "core/select/window.h"
#include "register.h"
SQLITE_EXTENSION_INIT3

/* ---- the connection ---- */

struct sql_state;
struct sql_index;

constexpr size_t SQL_PATH_FUNCTIONS = 2;

/* See json_paths.c. */
struct sql_json_paths {
	sqlite3 *db; /* NULL: none has been called */
	struct sql_path_function {
		struct sql *sql;
		sqlite3_stmt *original;
	} at[SQL_PATH_FUNCTIONS];
};

struct sql {
	struct sql_options options;
	size_t users;              /* how many modules use this struct */
	struct sql_state *states;  /* most recently used first */
	struct sql_index *indexes; /* of the statement */
	uint64_t statement;        /* its number */
	int64_t now;               /* the time of the statement */
	struct map points;         /* those of its addresses */
	size_t cursors;            /* how many cursors are open; 0 between two statements */
	struct byte_set pipes;     /* the paths of those that were read */
	struct byte_set noted;     /* the assumptions that were said */
	struct sql_json_paths json_paths;
};

enum { SQL_ARGUMENTS = 3 };

/* The hashes of all keys that a scan asks for. IN makes several. */
constexpr size_t SQL_KEYS = 64;

struct sql_keys {
	uint64_t at[SQL_KEYS];
	size_t count;
};

/* The first member of all tables, and below that of all cursors. */
struct sql_table {
	sqlite3_vtab base;
	struct sql *sql;
	const void *about; /* depends on the module */
	const struct sql_module *module;
	sqlite3 *db;
};

struct sql_cursor {
	sqlite3_vtab_cursor base;
	struct sql *sql;
	bool salvage;                            /* damage does not end the statement */
	sqlite3_value *arguments[SQL_ARGUMENTS]; /* of the scan; NULL: not given */
	uint64_t arguments_hash;
	bool is_at_end;
	struct kmeta_buffer scratch;
	const struct sql_index *index; /* has the rows of this scan; NULL: the table has */
	size_t index_row;
	struct sql_keys keys; /* with an index, the next row of each instead of its hash */
};

/* The data of a registered module. */
struct sql_module {
	struct sql *sql;
	const void *about;
	enum kmeta_entity_kind kind; /* "about" of a table of entities */
	const sqlite3_module *inner; /* what sql_joins_module wraps */
	char name[32];
};

/* Makes a table with these columns, for xConnect. */
int sql_connect(sqlite3 *db, void *aux, const char *columns, sqlite3_vtab **table);
int sql_disconnect(sqlite3_vtab *table);

/* Make a cursor of "size" zero bytes for xOpen, and free it for xClose. */
int sql_open(sqlite3_vtab *table, size_t size, sqlite3_vtab_cursor **cursor);
int sql_close(struct sql_cursor *cursor);
int sql_eof(sqlite3_vtab_cursor *cursor);

/* ---- modules: NULL after the last ---- */

struct sql_row_of_modules {
	const char *name; /* "kmeta_records" */
	const sqlite3_module *module;
	const void *about;
};

extern const struct sql_row_of_modules sql_records_modules[], sql_pulled_modules[];

/* The module of each kind of entity. */
extern const sqlite3_module sql_entities_module;

/* SQLite knows each table by this module. */
extern const sqlite3_module sql_joins_module;

/* ---- errors ---- */

/* Set the error message of the statement. Return SQLITE_ERROR. */
int sql_fail(sqlite3_vtab *table, const struct kmeta_finding *why, const char *address);

int sql_fail_text(sqlite3_vtab *table, const char *format, ...);

/* A kmeta_report for cursors. An error ends the statement unless "salvage" is set; the rest is reported. */
bool sql_tolerates(void *context, const struct kmeta_finding *finding);

/* Does the same, and also sets the error message of the statement. */
int sql_meet(struct sql_cursor *cursor, const struct kmeta_finding *finding);

/* A kmeta_progress for cursors. */
bool sql_goes_on(void *context, int64_t done, int64_t total);

/* ---- arguments of table functions, which are hidden columns ---- */

/* The arguments, which are the columns from "first" on. */
struct sql_arguments {
	int first;
	int needed;
};

/*
 * Finds the arguments among the constraints of a plan. Adds a digit to "letters" for each value
 * that xFilter will get, and counts them in "count". SQLITE_CONSTRAINT: the plan is impossible.
 */
int sql_take_arguments(sqlite3_index_info *info, const struct sql_arguments *arguments,
                       char *letters, int *count);

/* Passes the letters to xFilter. Gives a plan without a required argument a very high cost. */
int sql_end_plan(sqlite3_index_info *info, const struct sql_arguments *arguments,
                 const char *letters, int count);

/* Keeps the arguments among the values of xFilter. */
int sql_begin_scan(struct sql_cursor *cursor, const char *letters, int count,
                   sqlite3_value **values);

/* Returns an argument as text, or NULL. */
const char *sql_argument(const struct sql_cursor *cursor, int number);

/* Returns the hidden column of an argument. SQLite may compare it with the argument again. */
void sql_result_argument(sqlite3_context *result, const struct sql_cursor *cursor, int number);

/* ---- plans and rows ---- */

/* True if a constraint compares texts byte by byte, and not by another collation. */
bool sql_is_binary(sqlite3_index_info *info, int constraint);

uint64_t sql_hash(uint64_t hash, const void *data, size_t size);

/*
 * Returns the rowid of a row, by its number in a group such as a batch or a topic. It must not
 * depend on the plan: with OR and outer joins, SQLite recognizes the rows of earlier scans by it.
 */
sqlite3_int64 sql_rowid(const struct sql_cursor *cursor, uint64_t group, int64_t number);

/* ---- addresses and states ---- */

/* Parses an address. The caller frees the path. A point after the end becomes the end. */
int sql_address_as_is(struct sql_cursor *cursor, const char *address, char **path,
                      struct kmeta_point *point);

/* The same, but an address has one point for the whole statement, also on a running node. */
int sql_address(struct sql_cursor *cursor, const char *address, char **path,
                struct kmeta_point *point);

/* Call this before a path is opened. Fails for a pipe that was read before. */
int sql_begin_reading(struct sql_cursor *cursor, const char *path);

/* Loads the state at an address, or uses the kept one if no file has changed or this statement has it. */
int sql_state_take(struct sql_cursor *cursor, const char *address, unsigned kinds,
                   struct sql_state **state);
const struct kmeta_image *sql_state_image(const struct sql_state *state);
void sql_state_give_back(struct sql *sql, struct sql_state *state);
void sql_states_free(struct sql *sql);

/* ---- ->> and json_extract(), for which a hidden secret is NULL ---- */

/* xFindFunction: SQLite asks it if the JSON comes straight from a column of a table. */
int sql_json_paths_find(sqlite3_vtab *table, int count, const char *name,
                        void (**function)(sqlite3_context *, int, sqlite3_value **), void **data);

/* Replaces them in the whole connection, which also covers subqueries and copies. */
int sql_json_paths_replace(sqlite3 *db, struct sql *sql);
void sql_json_paths_release(struct sql_json_paths *paths);

/* ---- values ---- */

/* Return text, which SQLite copies, or JSON. If memory has run out, return an error. */
void sql_result_json_text(sqlite3_context *result, const char *text, size_t size);
void sql_result_buffer(sqlite3_context *result, const struct kmeta_buffer *text);
void sql_result_json(sqlite3_context *result, const struct kmeta_buffer *text);
void sql_result_time(sqlite3_context *result, struct sql_cursor *c, int64_t milliseconds);

/* Returns NULL, so that no comparison takes a mask for the value, with SQL_HIDDEN_SUBTYPE. */
void sql_result_hidden(sqlite3_context *result);

/*
 * Returns a field as an SQL value: a number (booleans are 0 and 1), a word for enumerations, text,
 * or JSON.
 */
void sql_result_field(sqlite3_context *result, struct sql_cursor *c,
                      const struct kmeta_fields *fields, const struct kmeta_field *field);

/* Returns the default of a missing field. */
void sql_result_default(sqlite3_context *result, const struct kmeta_schema *schema,
                        const struct kmeta_schema_field *field);

/* Returns the SQL type for a field. */
const char *sql_field_type(const struct kmeta_schema *schema,
                           const struct kmeta_schema_field *field);

/* Appends a name in SQL style: "leader_epoch" for "leaderEpoch". */
void sql_put_name(struct kmeta_buffer *out, const char *name);

#endif
