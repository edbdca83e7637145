/* SPDX-License-Identifier: Apache-2.0 */
/*
 * joins.c: the module around each table, which spares a join one scan for each outer row. SQLite builds
 * no index on a virtual table, so the second scan with "column = value" or "column IN (...)" makes one.
 */
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "index.h"

/* A table finds so few rows by itself only if it has an index of its own. */
enum { FEW_ROWS = 50 };

static const sqlite3_module *inner_of(const sqlite3_vtab *table)
{
	return ((const struct sql_table *)table)->module->inner;
}

static int joins_connect(sqlite3 *db, void *aux, int argc, const char *const *argv,
                         sqlite3_vtab **table, char **error)
{
	return ((const struct sql_module *)aux)->inner->xConnect(db, aux, argc, argv, table, error);
}

/* ---- plans ---- */

/* Returns the first hidden column, by an argument that the table has taken. 0: it has none. */
static int first_argument(const sqlite3_index_info *info)
{
	for (int i = 0; i < info->nConstraint; i++) {
		const int value = info->aConstraintUsage[i].argvIndex;

		if (value && info->idxStr[value - 1] <= '9')
			return info->aConstraint[i].iColumn - (info->idxStr[value - 1] - '0');
	}
	return 0;
}

/* Returns the part of a constraint in an index: see struct index_plan. 0: none. */
static char role_of(sqlite3_index_info *info, int i, int columns)
{
	const struct sqlite3_index_constraint *c = &info->aConstraint[i];
	sqlite3_value *literal;

	if (!c->usable || c->iColumn < 0 || c->iColumn >= columns || !sql_is_binary(info, i))
		return 0;
	if (sqlite3_vtab_in(info, i, -1))
		return INDEX_LIST;
	if (sqlite3_vtab_rhs_value(info, i, &literal) != SQLITE_OK)
		return c->op == SQLITE_INDEX_CONSTRAINT_EQ ? INDEX_KEY : 0;
	if (!info->aConstraintUsage[i].argvIndex)
		return 0;
	if (c->op == SQLITE_INDEX_CONSTRAINT_EQ)
		return '=';
	return c->op == SQLITE_INDEX_CONSTRAINT_GE || c->op == SQLITE_INDEX_CONSTRAINT_GT ? '>'
	                                                                                  : '<';
}

/* A list may have only constants, so it is not worth giving up the table's own order. */
static bool has_key(sqlite3_index_info *info, int columns)
{
	for (int i = 0; i < info->nConstraint; i++)
		if (role_of(info, i, columns) == INDEX_KEY ||
		    (role_of(info, i, columns) == INDEX_LIST && !info->orderByConsumed))
			return true;
	return false;
}

/* Puts the plan of an index before the table's letters. SQLite checks each row of an index again. */
static int plan_index(sqlite3_index_info *info, int columns)
{
	struct kmeta_buffer plan = { 0 };
	int values = (int)strlen(info->idxStr), terms = 0;
	char *letters = info->idxStr;

	buffer_format(&plan, "#%llu", (unsigned long long)info->colUsed);
	for (int i = 0; i < info->nConstraint; i++) {
		struct sqlite3_index_constraint_usage *usage = &info->aConstraintUsage[i];
		const char role = role_of(info, i, columns);

		usage->omit &= info->aConstraint[i].iColumn >= columns;
		if (!role || terms++ >= INDEX_TERMS)
			continue;
		if (!usage->argvIndex)
			usage->argvIndex = ++values;
		/* With all values at once, a list of constants causes a single scan, and no index. */
		if (role == INDEX_LIST)
			sqlite3_vtab_in(info, i, 1);
		buffer_format(&plan, "%c%d,%d", role, info->aConstraint[i].iColumn,
		              usage->argvIndex - 1);
	}
	info->idxStr =
		plan.failed ? NULL : sqlite3_mprintf("%.*s#%s", (int)plan.size, plan.at, letters);
	info->orderByConsumed = 0;
	info->estimatedRows = 10;
	/* An index needs memory, so the larger of two tables should be the one that is scanned. */
	info->estimatedCost = 1 + info->estimatedCost * info->estimatedCost / 1e7;
	sqlite3_free(letters);
	kmeta_buffer_release(&plan);
	return info->idxStr ? SQLITE_OK : SQLITE_NOMEM;
}

static int joins_plan(sqlite3_vtab *table, sqlite3_index_info *info)
{
	const int code = inner_of(table)->xBestIndex(table, info);
	const int columns = code == SQLITE_OK ? first_argument(info) : 0;

	return columns && info->estimatedRows > FEW_ROWS && has_key(info, columns)
	               ? plan_index(info, columns)
	               : code;
}

/* Returns the table's own letters. */
static const char *parse_plan(struct index_plan *plan, const char *text)
{
	char *at;

	plan->used = strtoull(text + 1, &at, 10);
	while (*at != '#') {
		struct index_term *term = &plan->terms[plan->count++];

		term->role = *at;
		term->column = (int)strtol(at + 1, &at, 10);
		term->value = plan->values[strtol(at + 1, &at, 10)];
	}
	plan->text = text;
	return at + 1;
}

/* ---- cursors ---- */

static int joins_open(sqlite3_vtab *table, sqlite3_vtab_cursor **cursor)
{
	return inner_of(table)->xOpen(table, cursor);
}

static int joins_close(sqlite3_vtab_cursor *cursor)
{
	struct sql *sql = ((struct sql_cursor *)cursor)->sql;
	const int code = inner_of(cursor->pVtab)->xClose(cursor);

	if (!sql->cursors)
		sql_indexes_free(sql);
	return code;
}

static int joins_filter(sqlite3_vtab_cursor *cursor, int number, const char *letters, int count,
                        sqlite3_value **values)
{
	struct sql_cursor *c = (struct sql_cursor *)cursor;
	struct index_plan plan = { .values = values };
	int code = SQLITE_OK;

	c->index = NULL;
	if (*letters == '#') {
		letters = parse_plan(&plan, letters);
		count = (int)strlen(letters);
		code = sql_begin_scan(c, letters, count, values);
	}
	if (code == SQLITE_OK && plan.count)
		code = sql_index_find(c, &plan);
	if (code != SQLITE_OK || c->index)
		return code;
	return inner_of(cursor->pVtab)->xFilter(cursor, number, letters, count, values);
}

static int joins_next(sqlite3_vtab_cursor *cursor)
{
	struct sql_cursor *c = (struct sql_cursor *)cursor;

	if (!c->index)
		return inner_of(cursor->pVtab)->xNext(cursor);
	sql_index_next(c);
	return SQLITE_OK;
}

static int joins_column(sqlite3_vtab_cursor *cursor, sqlite3_context *result, int column)
{
	const struct sql_cursor *c = (const struct sql_cursor *)cursor;

	if (!c->index)
		return inner_of(cursor->pVtab)->xColumn(cursor, result, column);
	sql_index_put_column(c, result, column);
	return SQLITE_OK;
}

static int joins_rowid(sqlite3_vtab_cursor *cursor, sqlite3_int64 *rowid)
{
	const struct sql_cursor *c = (const struct sql_cursor *)cursor;

	if (!c->index)
		return inner_of(cursor->pVtab)->xRowid(cursor, rowid);
	*rowid = sql_index_rowid(c);
	return SQLITE_OK;
}

const sqlite3_module sql_joins_module = { .xConnect = joins_connect,
	                                  .xBestIndex = joins_plan,
	                                  .xDisconnect = sql_disconnect,
	                                  .xOpen = joins_open,
	                                  .xClose = joins_close,
	                                  .xFilter = joins_filter,
	                                  .xNext = joins_next,
	                                  .xEof = sql_eof,
	                                  .xColumn = joins_column,
	                                  .xRowid = joins_rowid,
	                                  .xFindFunction = sql_json_paths_find };
