/* SPDX-License-Identifier: Apache-2.0 */
/* pulled.c: the SQLite modules for tables whose rows come from one call of the library. */
#include "pulled.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"

static const struct pulled_kind *kind_of(const sqlite3_vtab *table)
{
	return ((const struct sql_table *)table)->about;
}

static int pulled_connect(sqlite3 *db, void *aux, int argc, const char *const *argv,
                          sqlite3_vtab **table, char **error)
{
	const struct pulled_kind *kind = ((const struct sql_module *)aux)->about;
	struct kmeta_buffer columns = { 0 };
	int code;

	(void)argc, (void)argv, (void)error;
	kmeta_buffer_format(&columns, "%s", kind->declaration);
	if (kind->declare_rest)
		kind->declare_rest(&columns);
	kmeta_buffer_add(&columns, "", 1);
	code = columns.failed ? SQLITE_NOMEM : sql_connect(db, aux, columns.at, table);
	kmeta_buffer_release(&columns);
	return code;
}

static int pulled_plan(sqlite3_vtab *table, sqlite3_index_info *info)
{
	char letters[SQL_ARGUMENTS + 1] = "";
	int count = 0;
	const struct sql_arguments *arguments = &kind_of(table)->arguments;
	const int code = sql_take_arguments(info, arguments, letters, &count);

	if (code != SQLITE_OK)
		return code;
	info->estimatedCost = 100000;
	info->estimatedRows = 10000;
	return sql_end_plan(info, arguments, letters, count);
}

static int pulled_open(sqlite3_vtab *table, sqlite3_vtab_cursor **cursor)
{
	return sql_open(table, sizeof(struct pulled_cursor), cursor);
}

static void pulled_reset(struct pulled_cursor *c)
{
	pull_end(&c->pull);
	for (size_t i = 0; i < PULLED_ADDRESSES; i++) {
		sql_state_give_back(c->common.sql, c->states[i]);
		c->states[i] = NULL;
	}
	free(c->path);
	c->path = NULL;
	c->common.is_at_end = false;
}

static int pulled_close(sqlite3_vtab_cursor *cursor)
{
	struct pulled_cursor *c = (struct pulled_cursor *)cursor;

	pulled_reset(c);
	return sql_close(&c->common);
}

static int pulled_next(sqlite3_vtab_cursor *cursor)
{
	struct pulled_cursor *c = (struct pulled_cursor *)cursor;
	const struct pulled_kind *kind = kind_of(c->common.base.pVtab);
	struct kmeta_finding why;
	enum kmeta_status status;

	c->row++;
	status = pull_next(&c->pull, c->values, (size_t)kind->arguments.first, &why);
	if (status == KMETA_FAILED)
		return sql_fail(c->common.base.pVtab, &why, c->path);
	c->common.is_at_end = status == KMETA_END;
	return SQLITE_OK;
}

static int pulled_filter(sqlite3_vtab_cursor *cursor, int number, const char *letters, int count,
                         sqlite3_value **values)
{
	struct pulled_cursor *c = (struct pulled_cursor *)cursor;
	const struct pulled_kind *kind = kind_of(cursor->pVtab);
	int code;

	(void)number;
	pulled_reset(c);
	c->row = -1;
	code = sql_begin_scan(&c->common, letters, count, values);
	for (int i = 0; i < SQL_ARGUMENTS; i++)
		c->arguments[i] = sql_argument(&c->common, i);
	if (code == SQLITE_OK)
		code = kind->prepare(c);
	if (code != SQLITE_OK)
		return code;
	pull_begin(&c->pull, kind->run, c);
	return pulled_next(cursor);
}

static int pulled_column(sqlite3_vtab_cursor *cursor, sqlite3_context *result, int column)
{
	struct pulled_cursor *c = (struct pulled_cursor *)cursor;
	const struct pulled_kind *kind = kind_of(cursor->pVtab);
	const struct pull_value *value = &c->values[column < kind->arguments.first ? column : 0];

	if (column >= kind->arguments.first) {
		sql_result_argument(result, &c->common, column - kind->arguments.first);
		return SQLITE_OK;
	}
	switch (value->type) {
	case PULL_NULL:
		break;
	case PULL_NUMBER:
		if (column == kind->time)
			sql_result_time(result, &c->common, value->number);
		else
			sqlite3_result_int64(result, value->number);
		break;
	case PULL_TEXT:
		if (bytes_are(value->text, SECRET_HIDDEN))
			sql_result_hidden(result);
		else
			sqlite3_result_text64(result, (const char *)value->text.data,
			                      value->text.size, SQLITE_TRANSIENT, SQLITE_UTF8);
		break;
	case PULL_JSON:
		sql_result_json_text(result, (const char *)value->text.data, value->text.size);
	}
	return SQLITE_OK;
}

static int pulled_rowid(sqlite3_vtab_cursor *cursor, sqlite3_int64 *rowid)
{
	const struct pulled_cursor *c = (const struct pulled_cursor *)cursor;

	*rowid = sql_rowid(&c->common, 0, c->row);
	return SQLITE_OK;
}

static const sqlite3_module pulled_module = { .xConnect = pulled_connect,
	                                      .xBestIndex = pulled_plan,
	                                      .xOpen = pulled_open,
	                                      .xClose = pulled_close,
	                                      .xFilter = pulled_filter,
	                                      .xNext = pulled_next,
	                                      .xColumn = pulled_column,
	                                      .xRowid = pulled_rowid };

const struct sql_row_of_modules sql_pulled_modules[] = {
	{ "kmeta_history", &pulled_module, &pulled_history },
	{ "kmeta_diff", &pulled_module, &pulled_diff },
	{ "kmeta_findings", &pulled_module, &pulled_findings },
	{ "kmeta_state", &pulled_module, &pulled_state },
	{ "kmeta_all_configs", &pulled_module, &pulled_all_configs },
	{ "kmeta_access", &pulled_module, &pulled_access },
	{ NULL, NULL, NULL }
};
