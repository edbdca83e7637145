/* SPDX-License-Identifier: Apache-2.0 */
/* index.c: keeps the rows of a table by the hash of some columns, until the statement ends. */
#include "index.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/search.h"

/* The most bytes of all indexes of a statement. A table that does not fit is scanned. */
static const size_t index_bytes = (size_t)512 << 20;

struct index_row {
	int64_t hash;
	sqlite3_int64 rowid;
	size_t cells; /* where they begin */
};

struct sql_index {
	struct sql_index *next;
	struct kmeta_buffer name; /* the table, its plan, its arguments and the literals */
	enum { INDEX_WANTED, INDEX_MADE, INDEX_TOO_LARGE } stage;
	uint64_t first_keys; /* the sum of those of the first scan */
	int columns;         /* without the hidden ones */
	uint64_t used;       /* only these have a cell */
	struct kmeta_buffer cells;
	struct index_row *rows; /* by hash, then in the order of the table */
	size_t count, capacity;
};

/* A cell is one of SQLite's types or of these, in a byte; then a number, or a size and a text. */
enum { CELL_JSON = SQLITE_NULL + 1, CELL_HIDDEN };

static bool is_used(const struct sql_index *x, int column)
{
	return x->used >> (column < 63 ? column : 63) & 1;
}

/* ---- keys ---- */

/* SQLite may convert either side of a comparison, so a text that spells a number counts as that. */
static bool hash_value(uint64_t *hash, sqlite3_value *value)
{
	sqlite3_value *copy = sqlite3_value_dup(value);
	const int type = copy ? sqlite3_value_numeric_type(copy) : SQLITE_NULL;

	if (type == SQLITE_INTEGER || type == SQLITE_FLOAT) {
		/* Adding 0 turns -0 into 0. */
		const double number = sqlite3_value_double(copy) + 0.0;

		*hash = sql_hash(*hash, &number, sizeof(number));
	} else if (type != SQLITE_NULL) {
		const unsigned char *text = sqlite3_value_text(copy);

		*hash = sql_hash(*hash, text, text ? (size_t)sqlite3_value_bytes(copy) : 0);
	}
	sqlite3_value_free(copy);
	return copy != NULL;
}

static bool is_key_term(const struct index_term *term)
{
	return term->role == INDEX_KEY || term->role == INDEX_LIST;
}

/* Combines each of the keys with a value, and adds the new ones to "to". DONE: it cannot be a key. */
static int extend_keys(struct sql_keys *to, const struct sql_keys *keys, sqlite3_value *value)
{
	/* Compared with a text, it is rounded, and so may equal one that spells another number. */
	if (sqlite3_value_type(value) == SQLITE_FLOAT || to->count + keys->count > SQL_KEYS)
		return SQLITE_DONE;
	for (size_t i = 0; i < keys->count; i++) {
		size_t same = 0;

		to->at[to->count] = keys->at[i];
		if (!hash_value(&to->at[to->count], value))
			return SQLITE_NOMEM;
		while (to->at[same] >> 1 != to->at[to->count] >> 1)
			same++;
		to->count += same == to->count;
	}
	return SQLITE_OK;
}

static int extend_keys_by_list(struct sql_keys *to, const struct sql_keys *keys,
                               sqlite3_value *list)
{
	sqlite3_value *value;
	int code = sqlite3_vtab_in_first(list, &value);

	for (; code == SQLITE_OK; code = sqlite3_vtab_in_next(list, &value))
		if ((code = extend_keys(to, keys, value)) != SQLITE_OK)
			return code;
	return code == SQLITE_DONE ? SQLITE_OK : code;
}

/* Drops the terms that cannot be keys, such as a long list, and leaves them to SQLite. DONE: all are. */
static int take_keys_of_plan(struct sql_keys *keys, struct index_plan *plan)
{
	size_t kept = 0;
	bool has_key = false;

	keys->at[0] = 0;
	keys->count = 1;
	for (size_t i = 0; i < plan->count; i++) {
		const struct index_term term = plan->terms[i];
		struct sql_keys more = {};
		const int code = term.role == INDEX_KEY ? extend_keys(&more, keys, term.value)
		                 : term.role == INDEX_LIST
		                         ? extend_keys_by_list(&more, keys, term.value)
		                         : SQLITE_OK;

		if (code == SQLITE_DONE)
			continue;
		if (code != SQLITE_OK)
			return code;
		if (is_key_term(&term))
			*keys = more;
		has_key |= is_key_term(&term);
		plan->terms[kept++] = term;
	}
	plan->count = kept;
	return has_key ? SQLITE_OK : SQLITE_DONE;
}

static int by_index_hash(const void *left, const void *right)
{
	const struct index_row *a = left, *b = right;

	return order_by(a->hash, b->hash, order_by((int64_t)a->cells, (int64_t)b->cells, 0));
}

/* ---- making ---- */

static void put_index_query(sqlite3_str *query, const struct sql_index *x,
                            const struct index_plan *plan, const struct sql_cursor *c,
                            sqlite3_stmt *all)
{
	int arguments = SQL_ARGUMENTS;

	sqlite3_str_appendall(query, "SELECT rowid");
	for (int i = 0; i < x->columns; i++)
		sqlite3_str_appendf(query, is_used(x, i) ? ", \"%w\"" : ", NULL",
		                    sqlite3_column_name(all, i));
	while (!c->arguments[arguments - 1])
		arguments--;
	sqlite3_str_appendf(query, " FROM main.\"%w\"(?1",
	                    ((const struct sql_table *)c->base.pVtab)->module->name);
	for (int i = 1; i < arguments; i++)
		sqlite3_str_appendf(query, ", ?%d", i + 1);
	sqlite3_str_appendall(query, ") WHERE 1");
	for (size_t i = 0; i < plan->count; i++) {
		const struct index_term *term = &plan->terms[i];

		sqlite3_str_appendf(query, " AND \"%w\" ", sqlite3_column_name(all, term->column));
		if (is_key_term(term))
			sqlite3_str_appendall(query, "IS NOT NULL");
		else
			sqlite3_str_appendf(query, "%c= ?%d", term->role,
			                    SQL_ARGUMENTS + 1 + (int)i);
	}
}

/* Only a statement of its own gets the values of a table, which knows no other way to return them. */
static int prepare_rows(sqlite3_stmt **rows, struct sql_index *x, const struct index_plan *plan,
                        const struct sql_cursor *c)
{
	const struct sql_table *table = (const struct sql_table *)c->base.pVtab;
	char *text = sqlite3_mprintf("SELECT * FROM main.\"%w\"", table->module->name);
	sqlite3_str *query = sqlite3_str_new(table->db);
	sqlite3_stmt *all = NULL;
	int code = text ? sqlite3_prepare_v2(table->db, text, -1, &all, NULL) : SQLITE_NOMEM;

	x->columns = sqlite3_column_count(all);
	x->used = plan->used;
	if (code == SQLITE_OK)
		put_index_query(query, x, plan, c, all);
	sqlite3_finalize(all);
	sqlite3_free(text);
	text = sqlite3_str_finish(query);
	if (code == SQLITE_OK)
		code = text ? sqlite3_prepare_v2(table->db, text, -1, rows, NULL) : SQLITE_NOMEM;
	sqlite3_free(text);
	for (int i = 0; code == SQLITE_OK && i < SQL_ARGUMENTS; i++)
		if (c->arguments[i])
			code = sqlite3_bind_value(*rows, i + 1, c->arguments[i]);
	for (size_t i = 0; code == SQLITE_OK && i < plan->count; i++)
		if (!is_key_term(&plan->terms[i]))
			code = sqlite3_bind_value(*rows, SQL_ARGUMENTS + 1 + (int)i,
			                          plan->terms[i].value);
	return code;
}

static void add_cell(struct kmeta_buffer *cells, sqlite3_value *value)
{
	const int type = sqlite3_value_type(value);

	buffer_char(cells, (char)(!sqlite3_value_subtype(value) ? type
	                          : type == SQLITE_NULL         ? CELL_HIDDEN
	                                                        : CELL_JSON));
	if (type == SQLITE_INTEGER) {
		buffer_add(cells, &(int64_t){ sqlite3_value_int64(value) }, sizeof(int64_t));
	} else if (type == SQLITE_FLOAT) {
		buffer_add(cells, &(double){ sqlite3_value_double(value) }, sizeof(double));
	} else if (type != SQLITE_NULL) {
		const unsigned char *text = sqlite3_value_text(value);
		const int64_t size = sqlite3_value_bytes(value);

		cells->failed |= !text;
		buffer_add(cells, &size, sizeof(size));
		buffer_add(cells, text, text ? (size_t)size : 0);
	}
}

static bool add_index_row(struct sql_index *x, const struct index_plan *plan, sqlite3_stmt *rows)
{
	struct index_row row = { .rowid = sqlite3_column_int64(rows, 0), .cells = x->cells.size };
	uint64_t hash = 0;

	for (size_t i = 0; i < plan->count; i++)
		if (is_key_term(&plan->terms[i]) &&
		    !hash_value(&hash, sqlite3_column_value(rows, plan->terms[i].column + 1)))
			return false;
	row.hash = (int64_t)(hash >> 1);
	for (int i = 0; i < x->columns; i++)
		if (is_used(x, i))
			add_cell(&x->cells, sqlite3_column_value(rows, i + 1));
	return !x->cells.failed && ARRAY_APPEND(x->rows, x->count, x->capacity, row);
}

static size_t size_of_indexes(const struct sql_index *x)
{
	size_t size = 0;

	for (; x; x = x->next)
		size += x->cells.size + x->count * sizeof(*x->rows);
	return size;
}

static void drop_index_rows(struct sql_index *x)
{
	kmeta_buffer_release(&x->cells);
	free(x->rows);
	x->rows = NULL;
	x->count = x->capacity = 0;
}

static int make_index(struct sql_index *x, const struct index_plan *plan, struct sql_cursor *c)
{
	sqlite3 *db = ((const struct sql_table *)c->base.pVtab)->db;
	size_t size = size_of_indexes(c->sql->indexes);
	sqlite3_stmt *rows = NULL;
	int code = prepare_rows(&rows, x, plan, c);

	while (code == SQLITE_OK && size + x->cells.size < index_bytes &&
	       (code = sqlite3_step(rows)) == SQLITE_ROW) {
		code = add_index_row(x, plan, rows) ? SQLITE_OK : SQLITE_NOMEM;
		size += sizeof(*x->rows);
	}
	if (code != SQLITE_OK && code != SQLITE_DONE && code != SQLITE_NOMEM)
		sql_fail_text(c->base.pVtab, "%s", sqlite3_errmsg(db));
	sqlite3_finalize(rows);
	x->stage = code == SQLITE_DONE ? INDEX_MADE : INDEX_TOO_LARGE;
	if (x->stage == INDEX_TOO_LARGE)
		drop_index_rows(x);
	array_sort(x->rows, x->count, sizeof(*x->rows), by_index_hash);
	return code == SQLITE_DONE ? SQLITE_OK : code;
}

/* ---- finding ---- */

static void put_index_name(struct kmeta_buffer *name, const struct sql_cursor *c,
                           const struct index_plan *plan)
{
	name->size = 0;
	buffer_text(name, ((const struct sql_table *)c->base.pVtab)->module->name);
	buffer_text(name, plan->text);
	for (int i = 0; i < SQL_ARGUMENTS; i++)
		if (c->arguments[i])
			add_cell(name, c->arguments[i]);
	for (size_t i = 0; i < plan->count; i++)
		if (is_key_term(&plan->terms[i]))
			buffer_char(name, (char)plan->terms[i].column);
		else
			add_cell(name, plan->terms[i].value);
}

static uint64_t sum_of_keys(const struct sql_keys *keys)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < keys->count; i++)
		sum += keys->at[i];
	return sum;
}

/* SQLite does not say that a list has only constants. An index would then hold the table for one lookup. */
static bool is_join(const struct sql_index *x, const struct sql_cursor *c,
                    const struct index_plan *plan)
{
	for (size_t i = 0; i < plan->count; i++)
		if (plan->terms[i].role == INDEX_KEY)
			return true;
	return sum_of_keys(&c->keys) != x->first_keys;
}

/* Notes the first scan. The connection keeps that, since each run of a subquery has a new cursor. */
static int want_index(struct sql_cursor *c)
{
	struct sql_index *x = calloc(1, sizeof(*x));

	if (!x)
		return SQLITE_NOMEM;
	buffer_append(&x->name, &c->scratch);
	x->first_keys = sum_of_keys(&c->keys);
	x->next = c->sql->indexes;
	c->sql->indexes = x;
	return x->name.failed ? SQLITE_NOMEM : SQLITE_OK;
}

/* Replaces each key with its first row, and drops those without one. */
static void find_first_rows(struct sql_keys *keys, const struct sql_index *x)
{
	size_t kept = 0;

	for (size_t i = 0; i < keys->count; i++) {
		const int64_t key = (int64_t)(keys->at[i] >> 1);
		const size_t row = COUNT_UP_TO(x->rows, x->count, hash, key - 1);

		if (row < x->count && x->rows[row].hash == key)
			keys->at[kept++] = row;
	}
	keys->count = kept;
}

int sql_index_find(struct sql_cursor *c, struct index_plan *plan)
{
	struct sql_index *x = c->sql->indexes;
	int code = take_keys_of_plan(&c->keys, plan);

	if (code != SQLITE_OK)
		return code == SQLITE_DONE ? SQLITE_OK : code;
	put_index_name(&c->scratch, c, plan);
	if (c->scratch.failed)
		return SQLITE_NOMEM;
	while (x && !bytes_equal(kmeta_buffer_bytes(&x->name), kmeta_buffer_bytes(&c->scratch)))
		x = x->next;
	if (!x)
		return want_index(c);
	code = x->stage == INDEX_WANTED && is_join(x, c, plan) ? make_index(x, plan, c) : SQLITE_OK;
	if (x->stage != INDEX_MADE)
		return code;
	c->index = x;
	find_first_rows(&c->keys, x);
	sql_index_next(c);
	return SQLITE_OK;
}

void sql_index_next(struct sql_cursor *c)
{
	const struct sql_index *x = c->index;
	uint64_t *first = c->keys.at;

	c->is_at_end = !c->keys.count;
	if (c->is_at_end)
		return;
	/* The rows of several keys come in the order of the table, as in a scan. */
	for (size_t i = 1; i < c->keys.count; i++)
		if (x->rows[c->keys.at[i]].cells < x->rows[*first].cells)
			first = &c->keys.at[i];
	c->index_row = (size_t)(*first)++;
	if (*first == x->count || x->rows[*first].hash != x->rows[c->index_row].hash)
		*first = c->keys.at[--c->keys.count];
}

/* ---- rows ---- */

static int64_t number_of_cell(const char *cell)
{
	int64_t number;

	memcpy(&number, cell + 1, sizeof(number));
	return number;
}

static size_t size_of_cell(const char *cell)
{
	if (*cell == SQLITE_NULL || *cell == CELL_HIDDEN)
		return 1;
	return 1 + sizeof(int64_t) +
	       (*cell == SQLITE_INTEGER || *cell == SQLITE_FLOAT ? 0
	                                                         : (size_t)number_of_cell(cell));
}

void sql_index_put_column(const struct sql_cursor *c, sqlite3_context *result, int column)
{
	const struct sql_index *x = c->index;
	const char *cell = x->cells.at + x->rows[c->index_row].cells;
	double real;

	if (column >= x->columns) {
		sql_result_argument(result, c, column - x->columns);
		return;
	}
	for (int i = 0; i < column; i++)
		cell += is_used(x, i) ? size_of_cell(cell) : 0;
	if (!is_used(x, column) || *cell == SQLITE_NULL)
		return;
	if (*cell == SQLITE_INTEGER) {
		sqlite3_result_int64(result, number_of_cell(cell));
	} else if (*cell == SQLITE_FLOAT) {
		memcpy(&real, cell + 1, sizeof(real));
		sqlite3_result_double(result, real);
	} else if (*cell == CELL_HIDDEN) {
		sql_result_hidden(result);
	} else if (*cell == CELL_JSON) {
		sql_result_json_text(result, cell + 1 + sizeof(int64_t),
		                     (size_t)number_of_cell(cell));
	} else {
		sqlite3_result_text64(result, cell + 1 + sizeof(int64_t),
		                      (size_t)number_of_cell(cell), SQLITE_TRANSIENT, SQLITE_UTF8);
	}
}

sqlite3_int64 sql_index_rowid(const struct sql_cursor *c)
{
	return c->index->rows[c->index_row].rowid;
}

void sql_indexes_free(struct sql *sql)
{
	while (sql->indexes) {
		struct sql_index *x = sql->indexes;

		sql->indexes = x->next;
		drop_index_rows(x);
		kmeta_buffer_release(&x->name);
		free(x);
	}
}
