/* SPDX-License-Identifier: Apache-2.0 */
/* entities.c: the tables of entities in a state, such as kmeta_topics(). */
#include "entities.h"
#include "cluster/state/image.h"
#include "cluster/state/listed.h"
#include "core/base/buffer.h"

#include <stdlib.h>
#include <string.h>

/* Bits in the number of a plan. */
enum { PLAN_LEADERS = 1 };

enum { ENTITY_LETTERS = 8 };

/* ---- columns ---- */

/* Fields whose column has another name. NULL: no column. */
static const struct {
	enum kmeta_entity_kind kind;
	const char *field, *column;
} column_names[] = {
	{ KMETA_BROKER, "brokerId", "broker" },
	{ KMETA_CONTROLLER, "controllerId", "controller" },
	{ KMETA_VOTER, "voterId", "voter" },
	{ KMETA_VOTER, "kRaftVersionFeature", "kraft_version" },
	{ KMETA_TOPIC, "name", "topic" },
	{ KMETA_CONFIG, "resourceName", "resource" },
	{ KMETA_FEATURE, "featureLevel", "level" },
	{ KMETA_SCRAM, "name", "user" },
	{ KMETA_QUOTA, "remove", NULL },
};

/* NULL: the field is no column. */
static const char *column_name(enum kmeta_entity_kind kind, const char *field)
{
	for (size_t i = 0; i < sizeof(column_names) / sizeof(column_names[0]); i++)
		if (column_names[i].kind == kind && !strcmp(column_names[i].field, field))
			return column_names[i].column;
	return field;
}

/* A time in milliseconds, which has a second column with the time as text. */
static bool is_time(const struct kmeta_schema_field *field)
{
	return field->kind == KMETA_INT64 && text_ends_with(field->name, "Timestamp");
}

/*
 * Returns the field of a column. The columns are all fields, then the times as text, then the
 * address (NULL).
 */
static const struct kmeta_schema_field *field_of_column(enum kmeta_entity_kind kind, int column,
                                                        bool *as_text)
{
	const struct kmeta_schema *schema = kmeta_entity_kind_schema(kind);

	*as_text = false;
	for (size_t i = 0; i < schema->count; i += schema->fields[i].span)
		if (column_name(kind, schema->fields[i].name) && !column--)
			return &schema->fields[i];
	*as_text = true;
	for (size_t i = 0; i < schema->count; i += schema->fields[i].span)
		if (is_time(&schema->fields[i]) && !column--)
			return &schema->fields[i];
	return NULL;
}

static int address_column(enum kmeta_entity_kind kind)
{
	int column = 0;
	bool as_text;

	if (kind == KMETA_PARTITION)
		return partitions_address;
	while (field_of_column(kind, column, &as_text))
		column++;
	return column;
}

static void declare_columns(struct kmeta_buffer *out, enum kmeta_entity_kind kind)
{
	const struct kmeta_schema *schema = kmeta_entity_kind_schema(kind);
	const struct kmeta_schema_field *field;
	bool as_text;

	if (kind == KMETA_PARTITION) {
		kmeta_buffer_add(out, partitions_declaration, strlen(partitions_declaration) + 1);
		return;
	}
	kmeta_buffer_format(out, "CREATE TABLE entities(");
	for (int column = 0; (field = field_of_column(kind, column, &as_text)); column++) {
		kmeta_buffer_add(out, "\"", 1);
		sql_put_name(out, column_name(kind, field->name));
		/* "issue_time" of "issue_timestamp" */
		out->size -= as_text && !out->failed ? sizeof("stamp") - 1 : 0;
		kmeta_buffer_format(out, "\" %s, ",
		                    as_text ? "TEXT" : sql_field_type(schema, field));
	}
	kmeta_buffer_format(out, "address HIDDEN)");
	kmeta_buffer_add(out, "", 1);
}

static enum kmeta_entity_kind kind_of_table(const sqlite3_vtab *table)
{
	return *(const enum kmeta_entity_kind *)((const struct sql_table *)table)->about;
}

static int entities_connect(sqlite3 *db, void *aux, int argc, const char *const *argv,
                            sqlite3_vtab **table, char **error)
{
	const struct sql_module *module = aux;
	struct kmeta_buffer columns = { 0 };
	int code;

	(void)argc, (void)argv, (void)error;
	declare_columns(&columns, *(const enum kmeta_entity_kind *)module->about);
	code = columns.failed ? SQLITE_NOMEM : sql_connect(db, aux, columns.at, table);
	kmeta_buffer_release(&columns);
	return code;
}

/* ---- plans ---- */

/* Uses a condition on the topic, whose partitions are found without reading the others. */
static void plan_topic(sqlite3_index_info *info, enum kmeta_entity_kind kind, char *letters,
                       int *count)
{
	for (int i = 0; kind == KMETA_PARTITION && i < info->nConstraint; i++) {
		if (info->aConstraint[i].iColumn != partitions_topic ||
		    info->aConstraint[i].op != SQLITE_INDEX_CONSTRAINT_EQ ||
		    !info->aConstraint[i].usable || !sql_is_binary(info, i))
			continue;
		letters[(*count)++] = 't';
		info->aConstraintUsage[i].argvIndex = *count;
		info->estimatedRows = 50;
		info->estimatedCost = 100;
		return;
	}
}

/* True if the statement uses only the leader and groups rows by it. */
static bool asks_for_leaders(const sqlite3_index_info *info, enum kmeta_entity_kind kind)
{
	const uint64_t arguments = UINT64_C(1) << partitions_address;

	return kind == KMETA_PARTITION && info->nOrderBy == 1 && !info->aOrderBy[0].desc &&
	       info->aOrderBy[0].iColumn == partitions_leader &&
	       (info->colUsed & ~arguments) == UINT64_C(1) << partitions_leader;
}

static int entities_plan(sqlite3_vtab *table, sqlite3_index_info *info)
{
	const enum kmeta_entity_kind kind = kind_of_table(table);
	const struct sql_arguments arguments = { .first = address_column(kind), .needed = 1 };
	char letters[ENTITY_LETTERS] = "";
	int count = 0;
	const int code = sql_take_arguments(info, &arguments, letters, &count);

	if (code != SQLITE_OK)
		return code;
	info->estimatedRows = kind == KMETA_PARTITION ? 100000 : 1000;
	info->estimatedCost = (double)info->estimatedRows;
	plan_topic(info, kind, letters, &count);
	if (count == 1 && asks_for_leaders(info, kind)) {
		info->idxNum = PLAN_LEADERS;
		info->orderByConsumed = 1;
	}
	return sql_end_plan(info, &arguments, letters, count);
}

/* ---- cursors ---- */

static int entities_open(sqlite3_vtab *table, sqlite3_vtab_cursor **cursor)
{
	return sql_open(table, sizeof(struct entities_cursor), cursor);
}

static void entities_reset(struct entities_cursor *c)
{
	kmeta_walk_close(c->walk);
	image_discard(&c->listed);
	sql_state_give_back(c->common.sql, c->state);
	free(c->leaders);
	free(c->led);
	c->led = NULL;
	c->walk = NULL;
	c->state = NULL;
	c->leaders = NULL;
	c->leaders_count = 0;
	c->row = 0;
	c->common.is_at_end = false;
}

static int entities_close(sqlite3_vtab_cursor *cursor)
{
	struct entities_cursor *c = (struct entities_cursor *)cursor;

	entities_reset(c);
	return sql_close(&c->common);
}

static int entities_next(sqlite3_vtab_cursor *cursor)
{
	struct entities_cursor *c = (struct entities_cursor *)cursor;
	struct kmeta_finding why;
	enum kmeta_status status;

	c->row++;
	if (c->leaders) {
		c->common.is_at_end = (size_t)c->row >= c->leaders_count;
		return SQLITE_OK;
	}
	status = c->walk ? kmeta_walk_next(c->walk, &c->entity, &why) : KMETA_END;
	if (status == KMETA_FAILED)
		return sql_fail(c->common.base.pVtab, &why, NULL);
	c->common.is_at_end = status == KMETA_END;
	return SQLITE_OK;
}

/* Begins a walk over the kind, or over the partitions of one topic. An unknown topic gets none. */
static int open_walk(struct entities_cursor *c, const char *letters, int count,
                     sqlite3_value **values)
{
	const struct kmeta_image *image = sql_state_image(c->state);
	struct kmeta_bytes topic = { 0 };
	struct kmeta_finding why;
	enum kmeta_status status;
	uint8_t id[16];
	bool known = false;
	/* A number may equal several names, such as 7 and 007: SQLite compares them all. */
	const bool of_one_topic = c->kind == KMETA_PARTITION && count >= 2 &&
	                          sqlite3_value_type(values[1]) != SQLITE_INTEGER &&
	                          sqlite3_value_type(values[1]) != SQLITE_FLOAT;

	for (int i = 0; of_one_topic && i < count; i++)
		if (letters[i] == 't' && sqlite3_value_text(values[i])) {
			topic.data = sqlite3_value_text(values[i]);
			topic.size = (size_t)sqlite3_value_bytes(values[i]);
			known = kmeta_image_topic_id(image, topic, id);
		}
	if (of_one_topic && !known)
		return SQLITE_OK;
	if (c->kind == KMETA_VOTER && !(image = image_listed(image, c->kind, &c->listed)))
		return SQLITE_NOMEM;
	status = kmeta_walk_open_kind(&c->walk, image, c->kind, known ? id : NULL, KMETA_WALK_ALL,
	                              &why);
	return status == KMETA_OK ? SQLITE_OK : SQLITE_NOMEM;
}

static int entities_filter(sqlite3_vtab_cursor *cursor, int number, const char *letters, int count,
                           sqlite3_value **values)
{
	struct entities_cursor *c = (struct entities_cursor *)cursor;
	int code;

	entities_reset(c);
	c->kind = kind_of_table(cursor->pVtab);
	code = sql_begin_scan(&c->common, letters, count, values);
	if (code == SQLITE_OK)
		code = sql_state_take(&c->common, sql_argument(&c->common, 0), 1U << c->kind,
		                      &c->state);
	if (code == SQLITE_OK)
		code = number & PLAN_LEADERS ? partitions_gather_leaders(c)
		                             : open_walk(c, letters, count, values);
	c->row = -1;
	return code == SQLITE_OK ? entities_next(cursor) : code;
}

/* Returns the entity of a quota as JSON: {"user":"alice"}. */
static void entity_put_quota(struct entities_cursor *c, sqlite3_context *result)
{
	static const char before[] = "{\"entity\":", behind[] = ",\"key\":";
	const char *end;

	c->common.scratch.size = 0;
	kmeta_entity_key_json(&c->common.scratch, &c->entity, c->common.sql->options.flags);
	end = c->common.scratch.failed ? NULL
	                               : memmem(c->common.scratch.at, c->common.scratch.size,
	                                        behind, sizeof(behind) - 1);
	if (!end) {
		sqlite3_result_error_nomem(result);
		return;
	}
	sql_result_json_text(result, c->common.scratch.at + sizeof(before) - 1,
	                     (size_t)(end - c->common.scratch.at) - (sizeof(before) - 1));
}

static int entities_column(sqlite3_vtab_cursor *cursor, sqlite3_context *result, int column)
{
	struct entities_cursor *c = (struct entities_cursor *)cursor;
	const struct kmeta_schema_field *wanted;
	const struct kmeta_field *field;
	bool as_text;

	if (c->kind == KMETA_PARTITION) {
		partitions_put_column(c, result, column);
		return SQLITE_OK;
	}
	wanted = field_of_column(c->kind, column, &as_text);
	if (!wanted) {
		sql_result_argument(result, &c->common, 0);
		return SQLITE_OK;
	}
	field = kmeta_fields_find(c->entity.fields, wanted->name);
	if (c->kind == KMETA_QUOTA && !strcmp(wanted->name, "entity"))
		entity_put_quota(c, result);
	else if (field && as_text)
		sql_result_time(result, &c->common, field->value.integer);
	else if (field)
		sql_result_field(result, &c->common, c->entity.fields, field);
	else if (!as_text && !kmeta_entity_is_unknown(&c->entity, wanted->name))
		sql_result_default(result, c->entity.fields->schema, wanted);
	return SQLITE_OK;
}

static int entities_rowid(sqlite3_vtab_cursor *cursor, sqlite3_int64 *rowid)
{
	struct entities_cursor *c = (struct entities_cursor *)cursor;

	if (c->kind == KMETA_PARTITION)
		return partitions_rowid(c, rowid);
	*rowid = sql_rowid(&c->common, 0, c->row);
	return SQLITE_OK;
}

const sqlite3_module sql_entities_module = { .xConnect = entities_connect,
	                                     .xBestIndex = entities_plan,
	                                     .xOpen = entities_open,
	                                     .xClose = entities_close,
	                                     .xFilter = entities_filter,
	                                     .xNext = entities_next,
	                                     .xColumn = entities_column,
	                                     .xRowid = entities_rowid };
