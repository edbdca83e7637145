/* SPDX-License-Identifier: Apache-2.0 */
/* records_columns.c: makes the columns of the table of records when they are needed. */

#include "core/base/path.h"
#include "records.h"

static void column_put_type(const struct records_cursor *c, sqlite3_context *result)
{
	char room[RECORDS_TYPE_ROOM];
	const char *name = records_type_name(c->record, room);

	sqlite3_result_text(result, name, -1, name == room ? SQLITE_TRANSIENT : SQLITE_STATIC);
}

/* Returns "data" without decoding the record, if possible. */
static bool put_printed_data(struct records_cursor *c, sqlite3_context *result)
{
	if (c->made.data) {
		sql_result_json_text(result, (const char *)c->made.data, c->made.size);
		return true;
	}
	c->common.scratch.size = 0;
	if (c->scan->decoded != RECORD_UNTRIED || c->scan->error ||
	    !kmeta_printer_fields(c->printer, &c->common.scratch, &c->scan->dialect, c->record))
		return false;
	sql_result_json(result, &c->common.scratch);
	return true;
}

static void column_put_about(struct records_cursor *c, sqlite3_context *result, int column)
{
	int64_t number;

	if (c->scan->decoded != RECORD_DECODED)
		return;
	c->common.scratch.size = 0;
	if (column == RECORDS_DATA) {
		kmeta_fields_json(&c->common.scratch, &c->scan->fields,
		                  c->common.sql->options.flags);
		sql_result_json(result, &c->common.scratch);
	} else if (column == RECORDS_TOPIC) {
		if (kmeta_fields_topic(&c->scan->fields, c->scan->names.topics, &c->common.scratch))
			sql_result_buffer(result, &c->common.scratch);
	} else if (column == RECORDS_PARTITION) {
		if (kmeta_fields_partition(&c->scan->fields, &number))
			sqlite3_result_int64(result, number);
	} else if (kmeta_fields_broker(&c->scan->fields, &number))
		sqlite3_result_int64(result, number);
}

/* Returns a column that needs the decoded fields. */
static int put_decoded(struct records_cursor *c, sqlite3_context *result, int column)
{
	sqlite3_vtab *table = c->common.base.pVtab;
	int code;

	if (column == RECORDS_DATA && put_printed_data(c, result))
		return SQLITE_OK;
	code = records_decode(c);
	if (code == SQLITE_ERROR && table->zErrMsg)
		sqlite3_result_error(result, table->zErrMsg, -1);
	if (code != SQLITE_OK)
		return code;
	if (column != RECORDS_ERROR)
		column_put_about(c, result, column);
	else if (c->scan->error)
		sqlite3_result_text(result, c->scan->error->message, -1, SQLITE_TRANSIENT);
	return SQLITE_OK;
}

static void put_codec(const struct records_cursor *c, sqlite3_context *result)
{
	const char *name = kmeta_codec_name(c->batch->attributes & KMETA_BATCH_CODEC);

	sqlite3_result_text(result, name ? name : "unknown", -1, SQLITE_STATIC);
}

int records_put_column(sqlite3_vtab_cursor *cursor, sqlite3_context *result, int column)
{
	struct records_cursor *c = (struct records_cursor *)cursor;

	switch ((enum records_column)column) {
	case RECORDS_OFFSET:
		sqlite3_result_int64(result, c->record->offset);
		break;
	case RECORDS_TIMESTAMP:
		sqlite3_result_int64(result, c->record->timestamp);
		break;
	case RECORDS_TIME:
		sql_result_time(result, &c->common, c->record->timestamp);
		break;
	case RECORDS_EPOCH:
		sqlite3_result_int(result, c->batch->epoch);
		break;
	case RECORDS_TYPE:
		column_put_type(c, result);
		break;
	case RECORDS_VERSION:
		if (c->record->version >= 0 || c->record->control)
			sqlite3_result_int(result, c->record->version);
		break;
	case RECORDS_TOPIC:
	case RECORDS_PARTITION:
	case RECORDS_BROKER:
	case RECORDS_DATA:
	case RECORDS_ERROR:
		return put_decoded(c, result, column);
	case RECORDS_FILE:
		sqlite3_result_text(result, path_for_people(c->batch->file), -1, SQLITE_TRANSIENT);
		break;
	case RECORDS_POSITION:
		sqlite3_result_int64(result, c->record->position);
		break;
	case RECORDS_BATCH_OFFSET:
		sqlite3_result_int64(result, c->batch->base_offset);
		break;
	case RECORDS_BATCH_SIZE:
		sqlite3_result_int64(result, (sqlite3_int64)c->batch->size);
		break;
	case RECORDS_CODEC:
		put_codec(c, result);
		break;
	case RECORDS_VALID:
		sqlite3_result_int(result, c->batch->valid);
		break;
	case RECORDS_CONTROL:
		sqlite3_result_int(result, c->record->control);
		break;
	case RECORDS_SIZE:
		sqlite3_result_int64(result, (sqlite3_int64)c->record->value.size);
		break;
	case RECORDS_ADDRESS:
		sql_result_argument(result, &c->common, 0);
		break;
	}
	return SQLITE_OK;
}
