/* SPDX-License-Identifier: Apache-2.0 */
/*
 * json_paths.c: ->> and json_extract(), which return NULL instead of the mask of a secret. A function
 * cannot call the one that it replaces, so a connection of its own runs the original.
 */
#include <string.h>
#include <strings.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/select/filter.h"
#include "sql.h"

/* SQLite 3.45 has added this flag. */
#ifndef SQLITE_RESULT_SUBTYPE
#define SQLITE_RESULT_SUBTYPE 0
#endif

static const struct {
	const char *name, *original;
} path_functions[SQL_PATH_FUNCTIONS] = {
	{ "->>", "SELECT ?1 ->> ?2" },
	{ "json_extract", "SELECT json_extract(?1, ?2)" },
};

static void put_hidden(sqlite3_context *result, const struct sql_path_function *f)
{
	/* The flags of an overloaded function may forbid a subtype, which only the command reads. */
	if (f->sql->options.owns_connection)
		sql_result_hidden(result);
	else
		sqlite3_result_null(result);
}

/* ---- a number or a text in an object, which most queries ask for ---- */

/* Returns the name in $.NAME, or for ->> also NAME. NULL: it is another path. */
static const char *name_in_path(const char *path, bool may_be_bare)
{
	if (text_starts_with(path, "$."))
		path += strlen("$.");
	else if (!may_be_bare)
		return nullptr;
	for (const char *at = path; *at; at++)
		if ((*at | 0x20) < 'a' || (*at | 0x20) > 'z')
			return nullptr;
	return *path ? path : nullptr;
}

/* The object has no spaces or escapes. Returns where the value begins. NULL: it lacks the name. */
static const char *find_json_member(const char *at, const char *name)
{
	const size_t size = strlen(name);

	for (int depth = 0; *at; at++) {
		const char *end = *at == '"' ? strchr(at + 1, '"') : nullptr;

		depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
		if (!end)
			continue;
		if (depth == 1 && end[1] == ':' && (size_t)(end - at) == size + 1 &&
		    !memcmp(at + 1, name, size))
			return end + 2;
		at = end;
	}
	return nullptr;
}

/* The subtype is only on valid and compact JSON. False: SQLite has to extract the value. */
static bool put_simple_member(sqlite3_context *result, const struct sql_path_function *f,
                              sqlite3_value **values)
{
	const bool is_simple = sqlite3_value_subtype(values[0]) == SQL_JSON_SUBTYPE &&
	                       sqlite3_value_type(values[0]) == SQLITE_TEXT &&
	                       sqlite3_value_type(values[1]) == SQLITE_TEXT;
	const char *json = is_simple ? (const char *)sqlite3_value_text(values[0]) : nullptr;
	const char *path = json ? (const char *)sqlite3_value_text(values[1]) : nullptr;
	const char *name = path ? name_in_path(path, f == f->sql->json_paths.at) : nullptr;
	const char *value, *end;
	int64_t number;

	if (!name || *json != '{' || strchr(json, '\\'))
		return false;
	value = find_json_member(json, name);
	if (!value || text_starts_with(value, "null"))
		sqlite3_result_null(result);
	else if (text_starts_with(value, "\"" SECRET_HIDDEN "\""))
		put_hidden(result, f);
	else if (*value == '"' && (end = strchr(value + 1, '"')))
		sqlite3_result_text(result, value + 1, (int)(end - value) - 1, SQLITE_TRANSIENT);
	else if (f == f->sql->json_paths.at && *value == '[' &&
	         *(end = value + 1 + strspn(value + 1, "-0123456789,")) == ']')
		sqlite3_result_text(result, value, (int)(end - value) + 1, SQLITE_TRANSIENT);
	else if (filter_decimal(value, strcspn(value, ",}"), &number))
		sqlite3_result_int64(result, number);
	else
		return false;
	return true;
}

/* ---- all else ---- */

static int prepare_original(struct sql_path_function *f)
{
	struct sql_json_paths *paths = &f->sql->json_paths;
	int code = SQLITE_OK;

	if (!paths->db)
		code = sqlite3_open_v2(":memory:", &paths->db,
		                       SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
	return code == SQLITE_OK
	               ? sqlite3_prepare_v2(paths->db, path_functions[f - paths->at].original, -1,
	                                    &f->original, nullptr)
	               : code;
}

/* A text is not copied, so it must be unbound before the function returns. */
static int lend_value(sqlite3_stmt *statement, int number, sqlite3_value *value)
{
	const char *text = sqlite3_value_type(value) == SQLITE_TEXT
	                           ? (const char *)sqlite3_value_text(value)
	                           : nullptr;

	return text ? sqlite3_bind_text(statement, number, text, -1, SQLITE_STATIC)
	            : sqlite3_bind_value(statement, number, value);
}

static bool is_mask_value(sqlite3_value *value)
{
	return sqlite3_value_type(value) == SQLITE_TEXT &&
	       bytes_are(bytes_at(sqlite3_value_text(value), (size_t)sqlite3_value_bytes(value)),
	                 SECRET_HIDDEN);
}

static void call_original(sqlite3_context *result, struct sql_path_function *f, int count,
                          sqlite3_value **values)
{
	int code = f->original ? SQLITE_OK : prepare_original(f);

	for (int i = 0; i < count && code == SQLITE_OK; i++)
		code = lend_value(f->original, i + 1, values[i]);
	if (code == SQLITE_OK)
		code = sqlite3_step(f->original);
	if (code != SQLITE_ROW)
		sqlite3_result_error(result, sqlite3_errmsg(f->sql->json_paths.db), -1);
	else if (!is_mask_value(sqlite3_column_value(f->original, 0)))
		sqlite3_result_value(result, sqlite3_column_value(f->original, 0));
	else
		put_hidden(result, f);
	if (f->original) {
		sqlite3_reset(f->original);
		sqlite3_clear_bindings(f->original);
	}
}

/* ---- the functions ---- */

static void extract_unless_hidden(sqlite3_context *result, int count, sqlite3_value **values)
{
	struct sql_path_function *f = sqlite3_user_data(result);

	if (!put_simple_member(result, f, values))
		call_original(result, f, count, values);
}

int sql_json_paths_find(sqlite3_vtab *table, int count, const char *name,
                        void (**function)(sqlite3_context *, int, sqlite3_value **), void **data)
{
	struct sql *sql = ((struct sql_table *)table)->module->sql;

	for (size_t i = 0; count == 2 && i < SQL_PATH_FUNCTIONS; i++) {
		if (strcasecmp(name, path_functions[i].name) != 0)
			continue;
		sql->json_paths.at[i].sql = sql;
		*function = extract_unless_hidden;
		*data = &sql->json_paths.at[i];
		return 1;
	}
	return 0;
}

int sql_json_paths_replace(sqlite3 *db, struct sql *sql)
{
	int code = SQLITE_OK;

	for (size_t i = 0; i < SQL_PATH_FUNCTIONS && code == SQLITE_OK; i++) {
		sql->json_paths.at[i].sql = sql;
		code = sqlite3_create_function(db, path_functions[i].name, 2,
		                               SQLITE_UTF8 | SQLITE_DETERMINISTIC |
		                                       SQLITE_INNOCUOUS | SQLITE_RESULT_SUBTYPE,
		                               &sql->json_paths.at[i], extract_unless_hidden,
		                               nullptr, nullptr);
	}
	return code;
}

void sql_json_paths_release(struct sql_json_paths *paths)
{
	for (size_t i = 0; i < SQL_PATH_FUNCTIONS; i++)
		sqlite3_finalize(paths->at[i].original);
	sqlite3_close(paths->db);
}
