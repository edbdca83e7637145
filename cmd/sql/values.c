/* SPDX-License-Identifier: Apache-2.0 */
/* values.c: converts values of records to SQL values. */
#include <math.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/print/secret.h"
#include "sql.h"

void sql_result_buffer(sqlite3_context *result, const struct kmeta_buffer *text)
{
	if (text->failed)
		sqlite3_result_error_nomem(result);
	else
		sqlite3_result_text64(result, text->at ? text->at : "", text->size,
		                      SQLITE_TRANSIENT, SQLITE_UTF8);
}

void sql_result_json_text(sqlite3_context *result, const char *text, size_t size)
{
	sqlite3_result_text64(result, text, size, SQLITE_TRANSIENT, SQLITE_UTF8);
	sqlite3_result_subtype(result, SQL_JSON_SUBTYPE);
}

void sql_result_json(sqlite3_context *result, const struct kmeta_buffer *text)
{
	if (text->failed)
		sqlite3_result_error_nomem(result);
	else
		sql_result_json_text(result, text->at ? text->at : "", text->size);
}

void sql_result_hidden(sqlite3_context *result)
{
	sqlite3_result_null(result);
	sqlite3_result_subtype(result, SQL_HIDDEN_SUBTYPE);
}

void sql_result_time(sqlite3_context *result, struct sql_cursor *c, int64_t milliseconds)
{
	c->scratch.size = 0;
	kmeta_print_time(&c->scratch, milliseconds, c->sql->options.flags);
	sql_result_buffer(result, &c->scratch);
}

/* ---- fields ---- */

static int hex_value(char c)
{
	return c <= '9' ? c - '0' : (c & ~0x20) - 'A' + 10;
}

/* Decodes a JSON string of the library's printers in place. */
static void unquote(struct kmeta_buffer *json)
{
	static const char from[] = "bfnrt", to[] = "\b\f\n\r\t";
	size_t out = 0;

	for (size_t i = 1; i + 1 < json->size; i++) {
		const char *short_form;

		if (json->at[i] != '\\') {
			json->at[out++] = json->at[i];
			continue;
		}
		i++;
		short_form = memchr(from, json->at[i], sizeof(from) - 1);
		if (json->at[i] == 'u' && i + 4 < json->size) {
			json->at[out++] = (char)(hex_value(json->at[i + 3]) << 4 |
			                         hex_value(json->at[i + 4]));
			i += 4;
		} else
			json->at[out++] = short_form ? to[short_form - from] : json->at[i];
	}
	json->size = out;
}

static bool is_json_field(const struct kmeta_schema_field *field)
{
	return field->flags & KMETA_FIELD_ARRAY || field->kind == KMETA_STRUCT;
}

const char *sql_field_type(const struct kmeta_schema *schema,
                           const struct kmeta_schema_field *field)
{
	if (is_json_field(field))
		return "JSON TEXT";
	if (kmeta_field_word(schema, field, 1))
		return "TEXT";
	if (field->kind == KMETA_BOOL)
		return "BOOLEAN";
	if (field->kind == KMETA_FLOAT64)
		return "REAL";
	return field->kind < KMETA_FLOAT64 ? "INTEGER" : "TEXT";
}

static void result_number(sqlite3_context *result, const struct kmeta_schema *schema,
                          const struct kmeta_schema_field *field, int64_t value)
{
	const char *word = schema ? kmeta_field_word(schema, field, value) : NULL;

	if (word)
		sqlite3_result_text(result, word, -1, SQLITE_STATIC);
	else
		sqlite3_result_int64(result, value);
}

void sql_result_field(sqlite3_context *result, struct sql_cursor *c,
                      const struct kmeta_fields *fields, const struct kmeta_field *field)
{
	const struct kmeta_schema_field *schema = field->schema;

	if (field->flags & KMETA_VALUE_NULL) {
		sqlite3_result_null(result);
		return;
	}
	if (!is_json_field(schema) && schema->kind < KMETA_FLOAT64) {
		result_number(result, fields->schema, schema, field->value.integer);
		return;
	}
	/* Not for NaN, which SQLite would turn into NULL. */
	if (!is_json_field(schema) && schema->kind == KMETA_FLOAT64 && !isnan(field->value.real)) {
		sqlite3_result_double(result, field->value.real);
		return;
	}
	c->scratch.size = 0;
	kmeta_field_json(&c->scratch, fields, field, c->sql->options.flags);
	if (is_json_field(schema)) {
		sql_result_json(result, &c->scratch);
		return;
	}
	unquote(&c->scratch);
	if (secret_is_masked(fields, field, kmeta_buffer_bytes(&c->scratch)))
		sql_result_hidden(result);
	else
		sql_result_buffer(result, &c->scratch);
}

void sql_result_default(sqlite3_context *result, const struct kmeta_schema *schema,
                        const struct kmeta_schema_field *field)
{
	if (field->flags & (KMETA_FIELD_DEFAULT_NULL | KMETA_FIELD_NULLABLE))
		sqlite3_result_null(result);
	else if (field->flags & KMETA_FIELD_ARRAY)
		sqlite3_result_text(result, "[]", 2, SQLITE_STATIC);
	else if (field->kind < KMETA_FLOAT64)
		result_number(result, schema, field, field->default_value);
}

void sql_put_name(struct kmeta_buffer *out, const char *name)
{
	for (; *name; name++) {
		const bool is_upper = *name >= 'A' && *name <= 'Z';

		if (is_upper)
			buffer_char(out, '_');
		buffer_char(out, (char)(is_upper ? *name | 0x20 : *name));
	}
}
