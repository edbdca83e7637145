/* SPDX-License-Identifier: Apache-2.0 */
/* rows.c: prints the rows of a statement as text in columns, JSON Lines, or CSV. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "command.h"
#include "core/base/entity_path.h"
#include "core/base/quote.h"
#include "core/print/scalar.h"

/* The width of columns depends on the first ROWS_LOOKED_AT rows. */
enum { ROWS_LOOKED_AT = 500, WIDEST = 60 };

/* ---- single values ---- */

static bool is_number(int type)
{
	return type == SQLITE_INTEGER || type == SQLITE_FLOAT;
}

/*
 * Appends the shortest text that gives the same number again. SQLite's own text has only 15 digits.
 */
static void put_real(struct kmeta_buffer *out, double value)
{
	char text[32];

	if (isinf(value)) {
		kmeta_buffer_format(out, value < 0 ? "-Infinity" : "Infinity");
		return;
	}
	for (int digits = 15; digits <= 17; digits++) {
		sqlite3_snprintf(sizeof(text), text, "%!.*g", digits, value);
		if (strtod(text, NULL) == value)
			break;
	}
	kmeta_buffer_add(out, text, strlen(text));
}

static bool stands_for_secret(sqlite3_value *value)
{
	return sqlite3_value_subtype(value) == SQL_HIDDEN_SUBTYPE;
}

static void put_plain(struct kmeta_buffer *out, sqlite3_stmt *s, int column)
{
	const int type = sqlite3_column_type(s, column);

	if (type == SQLITE_INTEGER)
		kmeta_buffer_format(out, "%lld", (long long)sqlite3_column_int64(s, column));
	else if (type == SQLITE_FLOAT)
		put_real(out, sqlite3_column_double(s, column));
	else if (type == SQLITE_BLOB)
		kmeta_base64(out, (struct kmeta_bytes){ sqlite3_column_blob(s, column),
		                                        (size_t)sqlite3_column_bytes(s, column) });
	else if (type == SQLITE_NULL && stands_for_secret(sqlite3_column_value(s, column)))
		buffer_text(out, SECRET_HIDDEN);
	else if (sqlite3_column_text(s, column))
		kmeta_buffer_add(out, sqlite3_column_text(s, column),
		                 (size_t)sqlite3_column_bytes(s, column));
}

static bool is_boolean(sqlite3_stmt *s, int column)
{
	const char *type = sqlite3_column_decltype(s, column);

	return type && !strcmp(type, "BOOLEAN");
}

static void row_put_json_value(struct kmeta_buffer *out, sqlite3_stmt *s, int column,
                               bool is_a_boolean)
{
	sqlite3_value *value = sqlite3_column_value(s, column);
	const int type = sqlite3_value_type(value);
	const char *text;

	if (type == SQLITE_INTEGER && is_a_boolean) {
		kmeta_buffer_format(out, "%s", sqlite3_column_int(s, column) ? "true" : "false");
	} else if (type == SQLITE_NULL) {
		buffer_text(out, stands_for_secret(value) ? "\"" SECRET_HIDDEN "\"" : "null");
	} else if (type == SQLITE_BLOB ||
	           (type == SQLITE_FLOAT && isinf(sqlite3_value_double(value)))) {
		kmeta_buffer_add(out, "\"", 1);
		put_plain(out, s, column);
		kmeta_buffer_add(out, "\"", 1);
	} else if (is_number(type)) {
		put_plain(out, s, column);
	} else if (type == SQLITE_TEXT && sqlite3_value_subtype(value) == SQL_JSON_SUBTYPE) {
		/* Ask for a blob, which needs no copy for a final NUL. */
		text = sqlite3_value_blob(value);
		kmeta_buffer_add(out, text, (size_t)sqlite3_value_bytes(value));
	} else {
		text = (const char *)sqlite3_value_text(value);
		if (text)
			scalar_string(out, bytes_at(text, (size_t)sqlite3_value_bytes(value)));
		else
			out->failed = true;
	}
}

/* ---- rows ---- */

struct cell {
	size_t at, size, width;
	bool is_number;
};

struct json_column {
	struct kmeta_buffer key; /* with its punctuation: {"offset": */
	bool is_boolean;
};

/* A table. It keeps the first rows until the width of the columns is known. */
struct sheet {
	int columns;
	size_t *widths;
	struct cell *cells; /* the kept rows, beginning with the names of the columns */
	size_t rows;
	struct kmeta_buffer text; /* of the cells */
	struct kmeta_buffer scratch;
	struct json_column *json;
	bool is_open;            /* the widths are settled */
	struct columns terminal; /* for the width of characters */
};

/* Returns the width of text without control characters. */
static size_t width_of(const struct sheet *sheet, struct kmeta_bytes text)
{
	size_t width = 0;

	for (size_t i = 0; i < text.size; i++)
		width += (text.data[i] & 0xc0) != 0x80;
	return width < text.size && sheet->terminal.locale ? columns_of_line(&sheet->terminal, text)
	                                                   : width;
}

static void sheet_put_cell(struct kmeta_buffer *out, const struct sheet *sheet,
                           const struct cell *cell, int column)
{
	const size_t width = sheet->widths[column];
	const size_t blanks = cell->width < width ? width - cell->width : 0;
	const bool is_last = column == sheet->columns - 1;

	if (cell->is_number)
		buffer_fill(out, ' ', blanks);
	kmeta_buffer_add(out, sheet->text.at ? sheet->text.at + cell->at : "", cell->size);
	if (!cell->is_number && !is_last)
		buffer_fill(out, ' ', blanks);
	kmeta_buffer_add(out, is_last ? "\n" : "  ", is_last ? 1 : 2);
}

/* Prints the kept rows. */
static void flush_sheet(struct sheet *sheet, struct kmeta_buffer *out)
{
	for (size_t row = 0; row < sheet->rows; row++) {
		for (int column = 0; column < sheet->columns; column++) {
			const struct cell *cell =
				&sheet->cells[row * (size_t)sheet->columns + (size_t)column];

			sheet_put_cell(out, sheet, cell, column);
		}
		while (out->size > 1 && out->at[out->size - 2] == ' ') {
			out->at[out->size - 2] = '\n';
			out->size--;
		}
	}
	sheet->rows = sheet->text.size = 0;
}

static void hold_cell(struct sheet *sheet, int column, struct kmeta_bytes text, bool is_number_)
{
	struct cell *cell = &sheet->cells[sheet->rows * (size_t)sheet->columns + (size_t)column];

	cell->at = sheet->text.size;
	quote_terminal(&sheet->text, text);
	cell->size = sheet->text.size - cell->at;
	cell->width = sheet->text.failed || !cell->size
	                      ? 0
	                      : width_of(sheet, buffer_slice(&sheet->text, cell->at, cell->size));
	cell->is_number = is_number_;
	if (!sheet->is_open && cell->width > sheet->widths[column])
		sheet->widths[column] = cell->width < WIDEST ? cell->width : WIDEST;
}

static void hold_row(struct sheet *sheet, sqlite3_stmt *s, struct kmeta_buffer *out)
{
	for (int column = 0; column < sheet->columns; column++) {
		sheet->scratch.size = 0;
		put_plain(&sheet->scratch, s, column);
		hold_cell(sheet, column, kmeta_buffer_bytes(&sheet->scratch),
		          is_number(sqlite3_column_type(s, column)));
	}
	sheet->rows++;
	if (!sheet->is_open && sheet->rows <= ROWS_LOOKED_AT)
		return;
	sheet->is_open = true;
	flush_sheet(sheet, out);
}

/*
 * Appends the name of a column. Makes it unique with a number, as SQLite does (offset:1), since a
 * join may have a name twice.
 */
static void put_key_name(struct kmeta_buffer *key, sqlite3_stmt *s, int column)
{
	const char *name = sqlite3_column_name(s, column);
	int before = 0;

	for (int i = 0; i < column; i++)
		before += !strcmp(sqlite3_column_name(s, i), name);
	kmeta_string_json(key, name);
	if (!before || key->failed)
		return;
	key->size--;
	kmeta_buffer_format(key, ":%d\"", before);
}

static bool make_json_columns(struct sheet *sheet, sqlite3_stmt *s)
{
	bool failed = false;

	sheet->json = calloc((size_t)sheet->columns, sizeof(*sheet->json));
	for (int column = 0; sheet->json && column < sheet->columns; column++) {
		struct kmeta_buffer *key = &sheet->json[column].key;

		sheet->json[column].is_boolean = is_boolean(s, column);
		kmeta_buffer_add(key, column ? "," : "{", 1);
		put_key_name(key, s, column);
		kmeta_buffer_add(key, ":", 1);
		failed |= key->failed;
	}
	return sheet->json && !failed;
}

static bool open_sheet(struct sheet *sheet, sqlite3_stmt *s)
{
	const size_t columns = (size_t)sqlite3_column_count(s);

	*sheet = (struct sheet){ .columns = (int)columns };
	columns_open(&sheet->terminal, false);
	sheet->widths = calloc(columns, sizeof(*sheet->widths));
	sheet->cells = calloc(columns * (ROWS_LOOKED_AT + 2), sizeof(*sheet->cells));
	if (!sheet->widths || !sheet->cells)
		return false;
	for (int column = 0; column < sheet->columns; column++) {
		const char *name = sqlite3_column_name(s, column);

		if (!name)
			return false;
		hold_cell(sheet, column, bytes_of(name), false);
	}
	sheet->rows = 1;
	return make_json_columns(sheet, s);
}

static void close_sheet(struct sheet *sheet)
{
	for (int column = 0; sheet->json && column < sheet->columns; column++)
		kmeta_buffer_release(&sheet->json[column].key);
	free(sheet->json);
	columns_close(&sheet->terminal);
	free(sheet->widths);
	free(sheet->cells);
	kmeta_buffer_release(&sheet->text);
	kmeta_buffer_release(&sheet->scratch);
}

static void put_csv_head(struct kmeta_buffer *out, sqlite3_stmt *s, bool is_raw)
{
	for (int column = 0; column < sqlite3_column_count(s); column++) {
		const char *name = sqlite3_column_name(s, column);

		kmeta_buffer_add(out, ",", column ? 1 : 0);
		quote_csv(out, bytes_of(name), is_raw ? CSV_RAW : 0);
	}
	kmeta_buffer_add(out, "\n", 1);
}

static void put_csv_row(struct sheet *sheet, struct kmeta_buffer *out, sqlite3_stmt *s, bool is_raw)
{
	for (int column = 0; column < sheet->columns; column++) {
		kmeta_buffer_add(out, ",", column ? 1 : 0);
		sheet->scratch.size = 0;
		put_plain(&sheet->scratch, s, column);
		quote_csv(out, kmeta_buffer_bytes(&sheet->scratch),
		          is_raw || is_number(sqlite3_column_type(s, column)) ? CSV_RAW : 0);
	}
	kmeta_buffer_add(out, "\n", 1);
}

static void put_json_row(const struct sheet *sheet, struct kmeta_buffer *out, sqlite3_stmt *s)
{
	for (int column = 0; column < sheet->columns; column++) {
		const struct json_column *json = &sheet->json[column];

		kmeta_buffer_add(out, json->key.at, json->key.size);
		row_put_json_value(out, s, column, json->is_boolean);
	}
	kmeta_buffer_add(out, "}\n", 2);
}

static void sheet_put_row(struct asked *a, struct sheet *sheet, sqlite3_stmt *s)
{
	struct kmeta_buffer *out = &a->common.out.buffer;

	if (a->format == SQL_JSON)
		put_json_row(sheet, out, s);
	else if (a->format == SQL_CSV)
		put_csv_row(sheet, out, s, a->raw_cells);
	else
		hold_row(sheet, s, out);
}

enum kmeta_status sql_print_rows(struct asked *a, sqlite3_stmt *statement, int64_t *count,
                                 struct kmeta_finding *why)
{
	struct kmeta_buffer *out = &a->common.out.buffer;
	struct sheet sheet = { 0 };
	int code = SQLITE_ROW;

	*count = 0;
	if (sqlite3_column_count(statement) && !open_sheet(&sheet, statement)) {
		close_sheet(&sheet);
		return finding_memory(why);
	}
	if (a->format == SQL_CSV && sheet.columns)
		put_csv_head(out, statement, a->raw_cells);
	while (!a->common.out.closed && !a->common.out.failed &&
	       (code = sqlite3_step(statement)) == SQLITE_ROW) {
		sheet_put_row(a, &sheet, statement);
		++*count;
		progress_hide(&a->common.progress);
		output_drain(&a->common.out);
	}
	if (a->format == SQL_TEXT && sheet.columns && *count)
		flush_sheet(&sheet, out);
	out->failed |= sheet.text.failed || sheet.scratch.failed;
	close_sheet(&sheet);
	output_flush(&a->common.out);
	return code == SQLITE_ROW || code == SQLITE_DONE ? KMETA_OK : sql_database_fault(a, why);
}
