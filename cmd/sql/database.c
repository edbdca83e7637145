/* SPDX-License-Identifier: Apache-2.0 */
/* database.c: opens a database in memory, with a view of each table for the addresses. */
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "command.h"

KMETA_API int sqlite3_kmeta_init(sqlite3 *db, char **error, const struct sqlite3_api_routines *api);

/* Returns the name of a view: that of its table function without "kmeta_". NULL: no more. */
static const char *view_at(size_t number)
{
	static const char *const others[] = { "records",     "state",  "history", "findings",
		                              "all_configs", "access", NULL };

	for (size_t i = 0; i < KMETA_ENTITY_KINDS; i++) {
		const char *table = sql_table_of_kind(kmeta_entity_kind_listed(i));

		if (table && !number--)
			return table;
	}
	return others[number];
}

bool sql_asks_only_states(const char *query)
{
	static const char *const of_logs[] = { "records", "history", "findings", "kmeta_" };

	for (size_t i = 0; i < sizeof(of_logs) / sizeof(of_logs[0]); i++)
		if (strcasestr(query, of_logs[i]))
			return false;
	return true;
}

static size_t count_sql_word(const char *query, const char *word)
{
	size_t count = 0;

	for (const char *at = query; (at = strcasestr(at, word)) != NULL; at++)
		count += (at == query || !isalnum((uint8_t)at[-1])) &&
		         !isalnum((uint8_t)at[strlen(word)]);
	return count;
}

/* SQLite asks for the next table only after the pipe was read, so the words must tell. */
bool sql_may_reread(const char *query)
{
	size_t passes = count_sql_word(query, "records"), states = count_sql_word(query, "changes");
	const bool goes_back = passes && count_sql_word(query, "desc");

	passes += count_sql_word(query, "history") + count_sql_word(query, "findings");
	for (size_t i = 0; view_at(i); i++)
		states += sql_asks_only_states(view_at(i)) && count_sql_word(query, view_at(i));
	return passes + (states > 0) > 1 || goes_back;
}

/* Suggests columns of all tables, since SQLite does not say which table it searched. */
static void offer_sql_columns(struct near *near, sqlite3 *db)
{
	sqlite3_stmt *statement;

	if (sqlite3_prepare_v2(
		    db,
		    "SELECT c.name FROM sqlite_temp_schema t, pragma_table_info(t.name) c "
		    "WHERE t.type = 'view'",
		    -1, &statement, NULL) != SQLITE_OK)
		return;
	while (sqlite3_step(statement) == SQLITE_ROW) {
		const char *name = (const char *)sqlite3_column_text(statement, 0);

		if (name)
			near_add(near, name, strlen(name));
	}
	sqlite3_finalize(statement);
}

/* Appends suggestions for a missing table or column. */
static void put_nearest(struct kmeta_buffer *out, sqlite3 *db, const char *error)
{
	static const char table[] = "no such table: ", column[] = "no such column: ";
	const bool is_table = !strncmp(error, table, sizeof(table) - 1);
	const char *name = error + (is_table ? sizeof(table) : sizeof(column)) - 1;
	struct near near;

	if (!is_table && strncmp(error, column, sizeof(column) - 1) != 0)
		return;
	/* For a missing column t.name, search for "name". */
	if (!is_table && strchr(name, '.'))
		name = strrchr(name, '.') + 1;
	near_begin(&near, name, strlen(name));
	for (size_t i = 0; is_table && view_at(i); i++)
		near_add(&near, view_at(i), strlen(view_at(i)));
	if (!is_table)
		offer_sql_columns(&near, db);
	near_put(&near, out);
}

enum kmeta_status sql_database_fault(const struct asked *a, struct kmeta_finding *why)
{
	const char *error = a->db ? sqlite3_errmsg(a->db) : "out of memory";
	struct kmeta_buffer nearest = { 0 };
	enum kmeta_status status;

	/* Fill in the error first, since reading the columns overwrites SQLite's message. */
	status = common_fault(why, KMETA_BAD_ARGUMENT, NULL, "%s", error);
	put_nearest(&nearest, a->db, why->message);
	if (nearest.size)
		snprintf(why->message + strlen(why->message),
		         sizeof(why->message) - strlen(why->message), "%.*s", (int)nearest.size,
		         nearest.at);
	kmeta_buffer_release(&nearest);
	return status;
}

/* Runs a statement, formatted by sqlite3_mprintf(). */
static int run_statement(sqlite3 *db, const char *format, ...)
{
	va_list arguments;
	char *statement;
	int code;

	va_start(arguments, format);
	statement = sqlite3_vmprintf(format, arguments);
	va_end(arguments);
	code = statement ? sqlite3_exec(db, statement, NULL, NULL, NULL) : SQLITE_NOMEM;
	sqlite3_free(statement);
	return code;
}

/*
 * Creates a view. If there are several addresses, it combines their rows and has the address as
 * first column.
 */
static int create_view(const struct asked *a, const char *name)
{
	if (a->common.inputs_count == 1)
		return run_statement(a->db,
		                     "CREATE TEMP VIEW \"%w\" AS SELECT * FROM \"kmeta_%w\"(%Q)",
		                     name, name, a->common.inputs[0].address);
	return run_statement(a->db,
	                     "CREATE TEMP VIEW \"%w\" AS SELECT l.log, t.* FROM temp.logs l"
	                     " CROSS JOIN \"kmeta_%w\"(l.log) t",
	                     name, name);
}

/* Two snapshots of one directory are one input, but can be compared too. */
static int create_changes(const struct asked *a)
{
	static const char view[] = "CREATE TEMP VIEW changes AS SELECT * FROM kmeta_diff(%Q, %Q)";
	const struct input *in = a->common.inputs;

	if (a->common.inputs_count == 2)
		return run_statement(a->db, view, in[0].address, in[1].address);
	if (a->common.inputs_count == 1 && in->files && in->files->pair[0])
		return run_statement(a->db, view, in->files->pair[0], in->files->pair[1]);
	return SQLITE_OK;
}

static int create_views(const struct asked *a)
{
	int code = run_statement(a->db, "CREATE TEMP TABLE logs(log TEXT)");

	for (size_t i = 0; i < a->common.inputs_count && code == SQLITE_OK; i++)
		code = run_statement(a->db, "INSERT INTO temp.logs VALUES(%Q)",
		                     a->common.inputs[i].name);
	for (size_t i = 0; view_at(i) && code == SQLITE_OK; i++)
		code = create_view(a, view_at(i));
	return code == SQLITE_OK ? create_changes(a) : code;
}

static void say_assumption(void *context, const char *text)
{
	common_note(context, "%s", text);
}

enum kmeta_status sql_open_database(struct asked *a, struct kmeta_finding *why)
{
	struct common *c = &a->common;
	const struct sql_options options = {
		.flags = c->flags & (KMETA_SHOW_SECRETS | KMETA_SHOW_UTC),
		.salvage = a->salvage,
		.owns_connection = true,
		.without = a->without,
		.dialect = c->dialect,
		.files = &c->configs,
		.note = say_assumption,
		.inputs = c->inputs,
		.inputs_count = a->common.inputs_count,
		.given = c->given,
		.report = common_report,
		.progress = c->progress.wanted ? common_progress : NULL,
		.context = c
	};
	/* Turn off memory statistics, to save time. */
	int code = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);

	/* Passes the functions of SQLite to the tables, as for a loaded extension. */
	if (code == SQLITE_OK)
		code = sqlite3_auto_extension((void (*)(void))sqlite3_kmeta_init);
	if (code == SQLITE_OK)
		code = sqlite3_open_v2(
			":memory:", &a->db,
			SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, NULL);
	if (code == SQLITE_OK)
		code = sql_register(a->db, NULL, &options);
	if (code == SQLITE_OK)
		code = create_views(a);
	return code == SQLITE_OK ? KMETA_OK : sql_database_fault(a, why);
}
