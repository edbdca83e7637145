/* SPDX-License-Identifier: Apache-2.0 */
/* cells.c: prints the cells of a table as values of CSV and JSON. */
#include "cluster/state/settings.h"
#include "cluster/state/snapshot.h"
#include "core/base/quote.h"
#include "core/print/entity.h"
#include "core/print/scalar.h"
#include "core/record/kind.h"
#include "sheet.h"

/* NULL: the cell is not made of one field. */
static const struct kmeta_field *field_of_cell(const struct table_row *row,
                                               const struct column *column)
{
	return column->field ? kmeta_fields_find(row->entity->fields, column->field) : NULL;
}

/* A table quotes odd names; here the format does that. */
static struct kmeta_bytes unquoted_cell(const struct table_row *row, const struct column *column,
                                        struct kmeta_bytes text)
{
	const struct kmeta_field *field;

	if (!text.size || *text.data != '"')
		return text;
	if (column->flags & COLUMN_IN_ORDER)
		return row->entity->topic_name;
	if (column->flags & COLUMN_CONFIG)
		return image_setting(row->table->image, RESOURCE_TOPIC, row->entity->topic_name,
		                     column->name);
	field = field_of_cell(row, column);
	return field && field->schema->kind == KMETA_STRING ? field->value.bytes : text;
}

static bool is_empty_cell(const struct table_value *value)
{
	return value->kind == VALUE_NONE || (value->kind == VALUE_LIST && value->number < 1);
}

void cell_put_csv(struct kmeta_buffer *out, const struct table_row *row,
                  const struct column *column, const struct table_value *value,
                  struct kmeta_bytes text)
{
	if (column->flags & COLUMN_FLAG && value->kind == VALUE_NUMBER)
		buffer_text(out, value->number > 0 ? "yes" : "no");
	else if (!is_empty_cell(value))
		quote_csv(out, value->kind == VALUE_TEXT ? unquoted_cell(row, column, text) : text,
		          CSV_BLANKS | (value->kind == VALUE_LIST ? CSV_LIST : 0));
}

static void put_settings_json(struct kmeta_buffer *out, const struct table_row *row)
{
	const struct entity_table *t = row->table;
	struct snapshot view = { .image = t->image };
	struct kmeta_finding ignored; /* out of memory */
	struct kmeta_entity setting;

	buffer_char(out, '{');
	for (const struct item *item = image_topic_configs(t->image, row->entity->topic_name); item;
	     item = item->next) {
		if (snapshot_item(&view, item, &setting, &ignored) != KMETA_OK) {
			out->failed = true;
			break;
		}
		scalar_string(out, kmeta_fields_find(setting.fields, "name")->value.bytes);
		buffer_char(out, ':');
		entity_member_json(out, &setting, "value", t->flags);
		buffer_text(out, item->next ? "," : "");
	}
	buffer_char(out, '}');
	snapshot_release(&view);
}

void cell_put_json(struct kmeta_buffer *out, const struct table_row *row,
                   const struct column *column, const struct table_value *value,
                   struct kmeta_bytes text)
{
	const struct kmeta_field *field = field_of_cell(row, column);
	const bool is_number = value->kind == VALUE_NUMBER && !(column->flags & COLUMN_TEXT);

	if (value->kind == VALUE_UNKNOWN)
		buffer_text(out, UNKNOWN_JSON);
	else if (column->flags & COLUMN_WORDS)
		put_settings_json(out, row);
	else if (is_number && column->flags & COLUMN_FLAG)
		buffer_text(out, value->number > 0 ? "true" : "false");
	else if (field &&
	         (field->schema->flags & KMETA_FIELD_ARRAY ? value->kind == VALUE_LIST : is_number))
		kmeta_field_json(out, row->entity->fields, field, row->table->flags);
	else if (is_number)
		buffer_format(out, "%.0f", value->number);
	else if (is_empty_cell(value))
		buffer_text(out, "null");
	else
		scalar_string(out, unquoted_cell(row, column, text));
}
