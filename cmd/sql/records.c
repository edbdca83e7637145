/* SPDX-License-Identifier: Apache-2.0 */
/* records.c: the table kmeta_records(), with the records of a log. */
#include "records.h"

#include <string.h>

static int records_connect(sqlite3 *db, void *aux, int argc, const char *const *argv,
                           sqlite3_vtab **table, char **error)
{
	(void)argc, (void)argv, (void)error;
	return sql_connect(db, aux,
	                   "CREATE TABLE records(\"offset\" INTEGER, timestamp INTEGER, time TEXT,"
	                   " epoch INTEGER, type TEXT, version INTEGER, topic TEXT,"
	                   " \"partition\" INTEGER, broker INTEGER, data JSON TEXT, error TEXT,"
	                   " file TEXT, position INTEGER, batch_offset INTEGER,"
	                   " batch_size INTEGER, codec TEXT, valid BOOLEAN, control BOOLEAN,"
	                   " size INTEGER,"
	                   " address HIDDEN)",
	                   table);
}

static int records_open(sqlite3_vtab *table, sqlite3_vtab_cursor **cursor)
{
	return sql_open(table, sizeof(struct records_cursor), cursor);
}

static void records_reset(struct records_cursor *c)
{
	records_close_log(c);
	records_wish_release(&c->wish);
}

static int records_close(sqlite3_vtab_cursor *cursor)
{
	struct records_cursor *c = (struct records_cursor *)cursor;

	records_reset(c);
	kmeta_printer_free(c->printer);
	records_nearby_release(&c->nearby);
	return sql_close(&c->common);
}

static int records_filter(sqlite3_vtab_cursor *cursor, int number, const char *letters, int count,
                          sqlite3_value **values)
{
	struct records_cursor *c = (struct records_cursor *)cursor;
	const char *address;
	bool is_wanted;
	int code;

	records_reset(c);
	code = sql_begin_scan(&c->common, letters, count, values);
	address = sql_argument(&c->common, 0);
	if (code == SQLITE_OK)
		code = records_wish_take(c, number, letters, count, values);
	if (code != SQLITE_OK)
		return code;
	c->common.is_at_end = c->wish.is_empty;
	if (c->common.is_at_end)
		return SQLITE_OK;
	if (records_nearby_find(c, address)) {
		code = records_take(c, &c->nearby.scan, &is_wanted);
		c->common.is_at_end = !is_wanted;
		return code;
	}
	code = records_open_log(c, address);
	if (code == SQLITE_OK)
		code = records_step(c);
	if (code == SQLITE_OK)
		records_nearby_keep(c, address);
	return code;
}

static int records_next(sqlite3_vtab_cursor *cursor)
{
	return records_step((struct records_cursor *)cursor);
}

/* Uses the position of the record. Its offset would not do: a damaged log may have it twice. */
static int records_rowid(sqlite3_vtab_cursor *cursor, sqlite3_int64 *rowid)
{
	const struct records_cursor *c = (const struct records_cursor *)cursor;
	const uint64_t file = sql_hash(0, c->batch->file, strlen(c->batch->file));

	*rowid = sql_rowid(&c->common,
	                   sql_hash(file, &c->batch->position, sizeof(c->batch->position)),
	                   c->number);
	return SQLITE_OK;
}

static const sqlite3_module records_module = { .xConnect = records_connect,
	                                       .xBestIndex = records_plan,
	                                       .xOpen = records_open,
	                                       .xClose = records_close,
	                                       .xFilter = records_filter,
	                                       .xNext = records_next,
	                                       .xColumn = records_put_column,
	                                       .xRowid = records_rowid };

const struct sql_row_of_modules sql_records_modules[] = {
	{ "kmeta_records", &records_module, NULL }, { NULL, NULL, NULL }
};
