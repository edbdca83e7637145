/* SPDX-License-Identifier: Apache-2.0 */
/* register.h: adds tables of metadata logs to an SQLite connection, for kmeta-sql and kmeta.so. */
#ifndef SQL_REGISTER_H
#define SQL_REGISTER_H

#include <kmeta.h>

struct input;
struct sqlite3;
struct sqlite3_api_routines;

/* The subtypes of JSON, as SQLite sets it, and of a NULL that stands for a hidden secret. */
constexpr unsigned SQL_JSON_SUBTYPE = 'J';
constexpr unsigned SQL_HIDDEN_SUBTYPE = 'H';

/* Options of a connection, which no statement can change. { 0 } is fine. */
struct sql_options {
	unsigned flags;              /* KMETA_SHOW_ */
	bool salvage;                /* damage does not end a statement */
	bool owns_connection;        /* so functions of SQLite may be replaced */
	const char *dialect;         /* NULL: auto */
	const char *without;         /* for kmeta_image_without(); may be NULL */
	const struct configs *files; /* of the servers; may be NULL */
	const struct input *inputs;  /* a query may call them by their names */
	size_t inputs_count;
	struct given_names *given; /* of these inputs; may be NULL */
	/* Gets findings that do not end the statement. Its result is ignored. May be NULL. */
	kmeta_report *report;
	kmeta_progress *progress;                            /* may be NULL */
	void (*note)(void *context, const char *assumption); /* may be NULL */
	void *context;                                       /* for all three */
};

/*
 * Adds the tables as functions, or replaces them. "api" NULL: use that of the last call. Everything
 * that "options" points to must stay valid as long as the connection. Returns a code of SQLite.
 */
int sql_register(struct sqlite3 *db, const struct sqlite3_api_routines *api,
                 const struct sql_options *options);

/* Returns the name of a kind's table. NULL: a state has only one such entity, and it has none. */
static inline const char *sql_table_of_kind(enum kmeta_entity_kind kind)
{
	if (kmeta_entity_kind_is_single(kind))
		return NULL;
	return kind == KMETA_PARTITION ? "partitions" : kmeta_entity_kind_group(kind);
}

#endif
