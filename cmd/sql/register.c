/* SPDX-License-Identifier: Apache-2.0 */
/* register.c: adds the tables to a connection. */
#include "register.h"

#include <stdio.h>
#include <stdlib.h>

#include "sql.h"

static void release_module(void *aux)
{
	struct sql_module *module = aux;
	struct sql *sql = module->sql;

	free(module);
	if (--sql->users)
		return;
	sql_states_free(sql);
	map_release(&sql->points);
	byte_set_release(&sql->pipes);
	byte_set_release(&sql->noted);
	sql_json_paths_release(&sql->json_paths);
	free(sql);
}

/* SQLite calls release_module() itself if it cannot add the module. */
static int add_module(sqlite3 *db, struct sql *sql, const struct sql_row_of_modules *row,
                      enum kmeta_entity_kind kind)
{
	struct sql_module *module = malloc(sizeof(*module));

	if (!module)
		return SQLITE_NOMEM;
	*module = (struct sql_module){ .sql = sql,
		                       .about = kind < KMETA_ENTITY_KINDS ? &module->kind
		                                                          : row->about,
		                       .kind = kind,
		                       .inner = row->module };
	snprintf(module->name, sizeof(module->name), "%s", row->name);
	sql->users++;
	return sqlite3_create_module_v2(db, row->name, &sql_joins_module, module, release_module);
}

static int add_modules(sqlite3 *db, struct sql *sql, const struct sql_row_of_modules *rows)
{
	int code = SQLITE_OK;

	for (; rows->name && code == SQLITE_OK; rows++)
		code = add_module(db, sql, rows, KMETA_ENTITY_KINDS);
	return code;
}

static int add_module_of_kind(sqlite3 *db, struct sql *sql, enum kmeta_entity_kind kind)
{
	const char *table = sql_table_of_kind(kind);
	char name[32];

	if (!table)
		return SQLITE_OK;
	snprintf(name, sizeof(name), "kmeta_%s", table);
	return add_module(db, sql, &(struct sql_row_of_modules){ name, &sql_entities_module, NULL },
	                  kind);
}

int sql_register(sqlite3 *db, const sqlite3_api_routines *api, const struct sql_options *options)
{
	struct sql *sql = calloc(1, sizeof(*sql));
	int code;

	if (api) {
		SQLITE_EXTENSION_INIT2(api);
	}
	if (!sql)
		return SQLITE_NOMEM;
	sql->options = *options;
	sql->users = 1;
	code = add_modules(db, sql, sql_records_modules);
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS && code == SQLITE_OK;
	     kind++)
		code = add_module_of_kind(db, sql, kind);
	if (code == SQLITE_OK)
		code = add_modules(db, sql, sql_pulled_modules);
	if (code == SQLITE_OK && options->owns_connection)
		code = sql_json_paths_replace(db, sql);
	if (!--sql->users)
		free(sql);
	return code;
}
