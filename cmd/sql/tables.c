/* SPDX-License-Identifier: Apache-2.0 */
/* tables.c: functions for all tables: opening and closing, errors, and arguments. */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/clock.h"
#include "sql.h"
SQLITE_EXTENSION_INIT1

static const double impossible_cost = 1e99;

/* ---- tables and cursors ---- */

int sql_connect(sqlite3 *db, void *aux, const char *columns, sqlite3_vtab **table)
{
	const struct sql_module *module = aux;
	int code = sqlite3_declare_vtab(db, columns);
	struct sql_table *t;

	/* Views and triggers of a foreign database must not read files. */
	if (code == SQLITE_OK)
		code = sqlite3_vtab_config(db, SQLITE_VTAB_DIRECTONLY);
	if (code != SQLITE_OK)
		return code;
	t = sqlite3_malloc(sizeof(*t));
	if (!t)
		return SQLITE_NOMEM;
	*t = (struct sql_table){
		.sql = module->sql, .about = module->about, .module = module, .db = db
	};
	*table = &t->base;
	return SQLITE_OK;
}

int sql_disconnect(sqlite3_vtab *table)
{
	sqlite3_free(table);
	return SQLITE_OK;
}

int sql_open(sqlite3_vtab *table, size_t size, sqlite3_vtab_cursor **cursor)
{
	struct sql_cursor *c = calloc(1, size);

	if (!c)
		return SQLITE_NOMEM;
	c->sql = ((struct sql_table *)table)->sql;
	/* Set the time once for a statement, so that "@-10m" always means the same moment in it. */
	if (!c->sql->cursors++) {
		c->sql->now = clock_now();
		c->sql->statement++;
		map_release(&c->sql->points);
	}
	*cursor = &c->base;
	return SQLITE_OK;
}

int sql_close(struct sql_cursor *cursor)
{
	cursor->sql->cursors--;
	for (int i = 0; i < SQL_ARGUMENTS; i++)
		sqlite3_value_free(cursor->arguments[i]);
	kmeta_buffer_release(&cursor->scratch);
	free(cursor);
	return SQLITE_OK;
}

int sql_eof(sqlite3_vtab_cursor *cursor)
{
	return ((struct sql_cursor *)cursor)->is_at_end;
}

/* ---- errors ---- */

int sql_fail_text(sqlite3_vtab *table, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	sqlite3_free(table->zErrMsg);
	table->zErrMsg = sqlite3_vmprintf(format, arguments);
	va_end(arguments);
	return SQLITE_ERROR;
}

int sql_fail(sqlite3_vtab *table, const struct kmeta_finding *why, const char *address)
{
	const char *file = why->file ? why->file : address;
	char place[64] = "";

	if (why->code == KMETA_OUT_OF_MEMORY)
		return SQLITE_NOMEM;
	if (why->position >= 0 && why->offset >= 0)
		snprintf(place, sizeof(place),
		         "byte %lld (offset %lld): ", (long long)why->position,
		         (long long)why->offset);
	else if (why->position >= 0)
		snprintf(place, sizeof(place), "byte %lld: ", (long long)why->position);
	else if (why->offset >= 0)
		snprintf(place, sizeof(place), "offset %lld: ", (long long)why->offset);
	return sql_fail_text(table, "%s%s%s%s", file ? file : "", file ? ": " : "", place,
	                     why->message);
}

bool sql_tolerates(void *context, const struct kmeta_finding *finding)
{
	const struct sql_cursor *cursor = context;
	const struct sql_options *o = &cursor->sql->options;

	if (!cursor->salvage && kmeta_code_severity(finding->code) == KMETA_ERROR)
		return false;
	if (o->report)
		o->report(o->context, finding);
	return true;
}

int sql_meet(struct sql_cursor *cursor, const struct kmeta_finding *finding)
{
	return sql_tolerates(cursor, finding) ? SQLITE_OK
	                                      : sql_fail(cursor->base.pVtab, finding, NULL);
}

bool sql_goes_on(void *context, int64_t done, int64_t total)
{
	const struct sql_cursor *cursor = context;
	const struct sql_options *o = &cursor->sql->options;

	return !o->progress || o->progress(o->context, done, total);
}

/* ---- arguments ---- */

int sql_take_arguments(sqlite3_index_info *info, const struct sql_arguments *arguments,
                       char *letters, int *count)
{
	bool given[SQL_ARGUMENTS] = { false }, named[SQL_ARGUMENTS] = { false };

	for (int i = 0; i < info->nConstraint; i++) {
		const int number = info->aConstraint[i].iColumn - arguments->first;

		if (number < 0 || info->aConstraint[i].op != SQLITE_INDEX_CONSTRAINT_EQ)
			continue;
		named[number] = true;
		if (given[number] || !info->aConstraint[i].usable)
			continue;
		given[number] = true;
		letters[(*count)++] = (char)('0' + number);
		info->aConstraintUsage[i].argvIndex = *count;
		info->aConstraintUsage[i].omit = 1;
	}
	/* An argument may depend on another table, which must then come first. */
	return memcmp(given, named, sizeof(given)) != 0 ? SQLITE_CONSTRAINT : SQLITE_OK;
}

/* SQLite also asks for plans with only some of the conditions, which it must not choose. */
int sql_end_plan(sqlite3_index_info *info, const struct sql_arguments *arguments,
                 const char *letters, int count)
{
	for (int i = 0; i < arguments->needed; i++)
		if (!memchr(letters, '0' + i, (size_t)count))
			info->estimatedCost = impossible_cost;
	info->idxStr = sqlite3_mprintf("%.*s", count, letters);
	info->needToFreeIdxStr = 1;
	return info->idxStr ? SQLITE_OK : SQLITE_NOMEM;
}

/* A join begins a scan for each row, nearly always with the same arguments. */
static bool is_same_text(sqlite3_value *a, sqlite3_value *b)
{
	const char *left, *right;

	if (!a || !b || sqlite3_value_type(a) != SQLITE_TEXT ||
	    sqlite3_value_type(b) != SQLITE_TEXT)
		return a == b;
	left = (const char *)sqlite3_value_text(a);
	right = (const char *)sqlite3_value_text(b);
	return left && right && !strcmp(left, right);
}

int sql_begin_scan(struct sql_cursor *cursor, const char *letters, int count,
                   sqlite3_value **values)
{
	bool has_changed = false;

	cursor->salvage = cursor->sql->options.salvage;
	for (int i = 0; i < SQL_ARGUMENTS; i++) {
		const char *letter = count ? memchr(letters, '0' + i, (size_t)count) : NULL;
		sqlite3_value *value = letter ? values[letter - letters] : NULL;

		if (is_same_text(cursor->arguments[i], value))
			continue;
		has_changed = true;
		sqlite3_value_free(cursor->arguments[i]);
		cursor->arguments[i] = sqlite3_value_dup(value);
		if (value && !cursor->arguments[i])
			return SQLITE_NOMEM;
	}
	for (int i = 0; has_changed && i < SQL_ARGUMENTS; i++) {
		const char *text = sql_argument(cursor, i);

		cursor->arguments_hash =
			sql_hash(i ? cursor->arguments_hash : 0, text, text ? strlen(text) + 1 : 0);
	}
	return SQLITE_OK;
}

const char *sql_argument(const struct sql_cursor *cursor, int number)
{
	sqlite3_value *value = cursor->arguments[number];

	return value ? (const char *)sqlite3_value_text(value) : NULL;
}

void sql_result_argument(sqlite3_context *result, const struct sql_cursor *cursor, int number)
{
	if (cursor->arguments[number])
		sqlite3_result_value(result, cursor->arguments[number]);
}

/* ---- plans and rows ---- */

bool sql_is_binary(sqlite3_index_info *info, int constraint)
{
	return !sqlite3_stricmp(sqlite3_vtab_collation(info, constraint), "BINARY");
}

/* FNV-1a. */
uint64_t sql_hash(uint64_t hash, const void *data, size_t size)
{
	const unsigned char *at = data;

	hash ^= UINT64_C(14695981039346656037);
	for (size_t i = 0; i < size; i++)
		hash = (hash ^ at[i]) * UINT64_C(1099511628211);
	return hash;
}

sqlite3_int64 sql_rowid(const struct sql_cursor *cursor, uint64_t group, int64_t number)
{
	uint64_t hash = cursor->arguments_hash ^ group * UINT64_C(0x9e3779b97f4a7c15);

	hash = (hash ^ hash >> 29) * UINT64_C(0xbf58476d1ce4e5b9);
	return (sqlite3_int64)(hash + (uint64_t)number);
}
