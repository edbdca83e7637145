/* SPDX-License-Identifier: Apache-2.0 */
/* text_values.c: prints the fields of a record as text. */
#include "core/print/text_values.h"

#include <math.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/levels.h"
#include "core/print/acl_text.h"
#include "core/print/color.h"
#include "core/print/line_parts.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/print/text_strings.h"
#include "core/print/text_words.h"
#include "core/record/schema.h"

struct printer {
	struct kmeta_buffer *out;
	const struct kmeta_line *line;
	const struct kmeta_field *at;
	const struct text_plan *plan; /* NULL: print a single value */
	bool hide, config;
	unsigned flags;
};

/* ---- values ---- */

/* The bit of a field in a plan. The last bit stands for all later fields too. */
static uint64_t bit_of(const struct kmeta_schema *schema, const struct kmeta_schema_field *field)
{
	const size_t number = (size_t)(field - schema->fields);

	return (uint64_t)1 << (number < 63 ? number : 63);
}

static void put_uuid(struct printer *p, const struct kmeta_schema_field *schema, const uint8_t *id)
{
	struct kmeta_bytes name = { 0 };
	char *at;

	/* TOPIC_RECORD shows the id beside the name, since it assigns one to the other. */
	if (schema->role == KMETA_ROLE_TOPIC_ID && p->line->topics &&
	    p->line->fields->schema->type != KMETA_TOPIC_RECORD)
		name = kmeta_topics_name(p->line->topics, id);
	if (name.data) {
		text_string(p->out, name);
		return;
	}
	if (schema->flags & KMETA_FIELD_ARRAY && text_directory(id)) {
		buffer_text(p->out, text_directory(id));
		return;
	}
	at = buffer_room(p->out, UUID_TEXT);
	if (at)
		buffer_wrote(p->out, uuid_print(at, id));
}

/* The end of the year 9999. Later times, like 0 and -1, stand for "never" and stay numbers. */
static const int64_t last_printable = INT64_C(253402200000000);

bool text_is_time(const struct kmeta_schema_field *field)
{
	return field->kind == KMETA_INT64 && strstr(field->name, "Timestamp");
}

static void text_number(struct printer *p, const struct kmeta_field *field)
{
	const struct kmeta_schema *schema = p->line->fields->schema;
	const int64_t value = field->value.integer;
	const bool plain = value > HIGHEST_WORD ||
	                   (p->plan && !(p->plan->in_words & bit_of(schema, field->schema)));
	const char *word = plain ? NULL : text_word(schema->name, field->schema->name, value);
	char *at;

	if (word || field->schema->kind == KMETA_BOOL) {
		buffer_text(p->out, word ? word : value ? "true" : "false");
		return;
	}
	if (value > 0 && value <= last_printable && text_is_time(field->schema)) {
		kmeta_print_time(p->out, value, p->flags);
		return;
	}
	at = buffer_room(p->out, DIGITS_ROOM);
	if (at)
		buffer_wrote(p->out, digits_small(at, value));
}

/* Prints the names of topics in place of their ids, as far as they are known. */
static void put_topic_ids(struct printer *p, const struct kmeta_field *field)
{
	const struct kmeta_bytes ids = field->value.bytes;

	buffer_char(p->out, '[');
	for (size_t at = 0; at + 16 <= ids.size; at += 16) {
		if (at)
			buffer_char(p->out, ',');
		put_uuid(p, field->schema, ids.data + at);
	}
	buffer_char(p->out, ']');
}

/* A few characters tell the directories of a broker apart. */
static void put_short_ids(struct printer *p, struct kmeta_bytes ids)
{
	char text[UUID_TEXT + 1];

	buffer_char(p->out, '[');
	for (size_t at = 0; at + 16 <= ids.size; at += 16) {
		const char *word = text_directory(ids.data + at);

		uuid_print(text, ids.data + at);
		buffer_format(p->out, word ? "%s%s" : "%s%.4s..", at ? "," : "",
		              word ? word : text);
	}
	buffer_char(p->out, ']');
}

/*
 * So far the schemas only have arrays of int32 and of uuids. An array of other numbers would be
 * printed as bytes.
 */
static void text_array(struct printer *p, const struct kmeta_field *field)
{
	const bool are_ids = field->schema->kind == KMETA_UUID;
	char *at;

	if (!are_ids && field->schema->kind != KMETA_INT32) {
		kmeta_base64(p->out, field->value.bytes);
		return;
	}
	if (field->schema->role == KMETA_ROLE_TOPIC_ID) {
		put_topic_ids(p, field);
		return;
	}
	if (are_ids && p->flags & SHOW_SHORT_IDS && !strcmp(field->schema->name, "directories")) {
		put_short_ids(p, field->value.bytes);
		return;
	}
	at = buffer_room(p->out, field->value.bytes.size / (are_ids ? 16 : 4) * TEXT_ID + 2);
	if (at)
		buffer_wrote(p->out, text_elements(at, are_ids, field->value.bytes));
}

static void text_value(struct printer *p, size_t i);
static void put_lead(struct printer *p, const char *lead, size_t from, size_t end);

static void put_plain_struct(struct printer *p, size_t from, size_t end)
{
	buffer_char(p->out, '(');
	for (size_t i = from; i < end; i += p->at[i].span) {
		if (i > from)
			buffer_char(p->out, ' ');
		buffer_text(p->out, p->at[i].schema->name);
		buffer_char(p->out, '=');
		text_value(p, i);
	}
	buffer_char(p->out, ')');
}

static void text_struct(struct printer *p, size_t i)
{
	const struct kmeta_schema *schema = p->line->fields->schema;
	const bool is_whole_voter = p->plan && !(p->flags & SHOW_FORMS) && schema->control &&
	                            schema->type == KMETA_CONTROL_KRAFT_VOTERS &&
	                            !p->at[i].schema->depth;
	const char *lead =
		text_lead_of(is_whole_voter ? "voters with endpoints" : p->at[i].schema->name);

	if (lead)
		put_lead(p, lead, i + 1, i + p->at[i].span);
	else
		put_plain_struct(p, i + 1, i + p->at[i].span);
}

static void put_elements(struct printer *p, size_t i)
{
	const size_t end = i + p->at[i].span;

	buffer_char(p->out, '[');
	for (size_t e = i + 1; e < end; e += p->at[e].span) {
		if (e > i + 1)
			buffer_char(p->out, ',');
		text_value(p, e);
	}
	buffer_char(p->out, ']');
}

/* Quotas are doubles, but nearly always whole numbers. */
static void text_real(struct kmeta_buffer *out, double value)
{
	if (!signbit(value) && value < 0x1p53 && value == (double)(int64_t)value)
		buffer_integer(out, (int64_t)value);
	else
		scalar_double(out, value);
}

static void text_scalar(struct printer *p, const struct kmeta_field *field)
{
	switch ((enum kmeta_kind)field->schema->kind) {
	case KMETA_STRING:
		text_string(p->out, field->value.bytes);
		break;
	case KMETA_BYTES:
		kmeta_base64(p->out, field->value.bytes);
		break;
	case KMETA_UUID:
		put_uuid(p, field->schema, field->value.bytes.data);
		break;
	case KMETA_FLOAT64:
		text_real(p->out, field->value.real);
		break;
	default:
		text_number(p, field);
	}
}

static bool is_subject_name(const struct printer *p, const struct kmeta_field *field)
{
	static const struct {
		int type;
		const char *field;
	} names[] = {
		{ KMETA_CONFIG_RECORD, "resourceName" },
		{ KMETA_DELEGATION_TOKEN_RECORD, "owner" },
		{ KMETA_USER_SCRAM_CREDENTIAL_RECORD, "name" },
		{ KMETA_REMOVE_USER_SCRAM_CREDENTIAL_RECORD, "name" },
	};

	if (field->schema->depth || field->flags & KMETA_VALUE_ELEMENT)
		return false;
	for (size_t i = 0; i < COUNT(names); i++)
		if (names[i].type == p->line->fields->schema->type)
			return !strcmp(names[i].field, field->schema->name);
	return field->schema->role == KMETA_ROLE_TOPIC_ID ||
	       field->schema->role == KMETA_ROLE_TOPIC_NAME;
}

/* Returns the mark of a name, or LINE_PADDING. In a quota, each name follows its type. */
static enum line_part part_of_field(const struct printer *p, size_t i)
{
	if (!i || strcmp(p->at[i].schema->name, "entityName") != 0 ||
	    p->at[i - 1].schema->kind != KMETA_STRING ||
	    p->at[i - 1].schema->flags & KMETA_FIELD_ARRAY)
		return is_subject_name(p, &p->at[i]) ? LINE_NAME : LINE_PADDING;
	if (bytes_are(p->at[i - 1].value.bytes, "user"))
		return LINE_USER;
	return bytes_are(p->at[i - 1].value.bytes, "client-id") ? LINE_CLIENT : LINE_NAME;
}

static void text_value(struct printer *p, size_t i)
{
	const struct kmeta_field *field = &p->at[i];
	const bool array =
		field->schema->flags & KMETA_FIELD_ARRAY && !(field->flags & KMETA_VALUE_ELEMENT);
	const enum kmeta_kind kind = (enum kmeta_kind)field->schema->kind;
	const size_t start = p->out->size;
	const enum line_part part =
		p->flags & SHOW_MARKS && p->plan ? part_of_field(p, i) : LINE_PADDING;

	if (part != LINE_PADDING)
		line_mark(p->out, p->flags, part);
	if (field->flags & KMETA_VALUE_NULL)
		buffer_text(p->out, "null");
	else if (p->hide && secret_is_hidden(field, p->config))
		buffer_text(p->out, SECRET_HIDDEN);
	else if (array && kind >= KMETA_STRING)
		put_elements(p, i);
	else if (array)
		text_array(p, field);
	else if (kind == KMETA_STRUCT)
		text_struct(p, i);
	else
		text_scalar(p, field);
	if (part != LINE_PADDING)
		line_mark(p->out, p->flags, LINE_PADDING);
	else if (p->plan)
		form_add_unit_of(p->out, start, p->line->fields, field, p->flags);
}

/* ---- the summary ---- */

static const struct kmeta_field *text_find(const struct printer *p, size_t from, size_t end,
                                           const char *name, size_t size)
{
	for (size_t i = from; i < end; i += p->at[i].span)
		if (!strncmp(p->at[i].schema->name, name, size) && !p->at[i].schema->name[size])
			return &p->at[i];
	return NULL;
}

/* What an empty or null value of these fields means to Kafka. */
static const struct {
	const char *field;
	bool null;
	const char *word;
} nothings[] = {
	{ "value", true, "(removed)" },         { "value", false, "(empty)" },
	{ "resourceName", false, "(default)" }, { "entityName", true, "(default)" },
	{ "topicName", false, "(all)" },
};

static const char *word_for_nothing(const struct kmeta_field *field)
{
	const bool null = field->flags & KMETA_VALUE_NULL;

	for (size_t i = 0; i < COUNT(nothings); i++)
		if (nothings[i].null == null && !strcmp(nothings[i].field, field->schema->name))
			return nothings[i].word;
	return null ? "(none)" : "\"\"";
}

static bool is_word_for_nothing(struct kmeta_bytes text)
{
	for (size_t i = 0; i < COUNT(nothings); i++)
		if (bytes_are(text, nothings[i].word))
			return true;
	return false;
}

static void text_slot(struct printer *p, const struct kmeta_field *field)
{
	const bool string =
		field->schema->kind == KMETA_STRING && !(field->schema->flags & KMETA_FIELD_ARRAY);

	if (string && !field->value.bytes.size)
		buffer_text(p->out, word_for_nothing(field));
	else if (string && *field->value.bytes.data == '(' &&
	         !(p->hide && secret_is_hidden(field, p->config)) &&
	         is_word_for_nothing(field->value.bytes))
		scalar_string(p->out, field->value.bytes);
	else
		text_value(p, (size_t)(field - p->at));
}

static void put_lead(struct printer *p, const char *lead, size_t from, size_t end)
{
	while (*lead) {
		const char *open = strchr(lead, '{');
		const char *close = open ? strchr(open, '}') : NULL;
		const struct kmeta_field *field;

		buffer_add(p->out, lead, open ? (size_t)(open - lead) : strlen(lead));
		if (!open)
			break;
		field = text_find(p, from, end, open + 1, (size_t)(close - open - 1));
		if (field)
			text_slot(p, field);
		lead = close + 1;
	}
}

static bool is_in_lead(const char *lead, const char *name)
{
	const size_t size = strlen(name);

	for (const char *open = lead; open && (open = strchr(open, '{')) != NULL; open++)
		if (!strncmp(open + 1, name, size) && open[1 + size] == '}')
			return true;
	return false;
}

/*
 * Empty arrays to print: an empty ISR is important, and an empty tagged array means that it became
 * empty.
 */
bool text_is_always(const struct kmeta_schema_field *field)
{
	return (field->name[0] == 'i' && !strcmp(field->name, "isr")) ||
	       (field->flags & KMETA_FIELD_ARRAY && field->flags & KMETA_FIELD_TAGGED);
}

/* False for empty arrays and strings, and for tagged fields that hold their default. */
bool text_is_telling(const struct kmeta_field *field)
{
	const enum kmeta_kind kind = (enum kmeta_kind)field->schema->kind;

	if (field->flags & (KMETA_VALUE_DEFAULT | KMETA_VALUE_NULL))
		return false;
	if (text_is_always(field->schema))
		return true;
	if (field->schema->flags & KMETA_FIELD_ARRAY)
		return kind >= KMETA_STRING ? field->value.integer > 0
		                            : field->value.bytes.size > 0;
	return kind != KMETA_STRING || field->value.bytes.size;
}

static void put_level_name(struct printer *p)
{
	const struct kmeta_field *name = kmeta_fields_find(p->line->fields, "name");
	const struct kmeta_field *level = kmeta_fields_find(p->line->fields, "featureLevel");

	if (name && level)
		level_put_name(p->out, name->value.bytes, level->value.integer);
}

bool text_is_left_out(const struct kmeta_schema *schema, const struct kmeta_schema_field *field)
{
	const char *lead = text_lead(schema);

	return !field->depth && ((lead && is_in_lead(lead, field->name)) ||
	                         (schema->control && !strcmp(field->name, "version")));
}

/* Makes the plan once for each schema, since comparing names takes longer than printing. */
const struct text_plan *text_plan_of(struct text_plans *plans, const struct kmeta_schema *schema)
{
	const size_t slot = ((uintptr_t)schema / sizeof(*schema)) % COUNT(plans->at);
	struct text_plan *plan = &plans->at[slot];

	if (plan->schema == schema)
		return plan;
	*plan = (struct text_plan){ .schema = schema, .lead = text_lead(schema) };
	for (size_t i = 0; i < schema->count; i++) {
		const struct kmeta_schema_field *field = &schema->fields[i];

		if (text_is_left_out(schema, field))
			plan->left_out |= bit_of(schema, field);
		if (text_words(schema->name, field->name))
			plan->in_words |= bit_of(schema, field);
		plan->names_level |= schema->type == KMETA_FEATURE_LEVEL_RECORD &&
		                     !strcmp(field->name, "featureLevel");
	}
	return plan;
}

static void put_telling(struct printer *p, size_t i)
{
	const struct schema_key *key = schema_key(p->at[i].schema);
	const enum color color = p->flags & KMETA_SHOW_COLOR
	                                 ? color_of_field(p->line->fields, &p->at[i])
	                                 : COLOR_PLAIN;

	if (color != COLOR_PLAIN)
		color_put(p->out, p->flags, color);
	buffer_add(p->out, key->name, key->size - 4u);
	buffer_char(p->out, '=');
	text_value(p, i);
	if (color != COLOR_PLAIN)
		color_put(p->out, p->flags, COLOR_PLAIN);
}

static void put_fields_in_words(struct printer *p)
{
	const struct kmeta_fields *fields = p->line->fields;
	const size_t start = p->out->size;

	if (p->flags & SHOW_FORMS && acl_is_record(fields))
		acl_put_record(p->out, fields, p->flags);
	else if (p->plan->lead)
		put_lead(p, p->plan->lead, 0, fields->count);
	for (size_t i = 0; i < fields->count; i += fields->at[i].span) {
		const struct kmeta_schema_field *field = fields->at[i].schema;

		if (p->plan->left_out & bit_of(fields->schema, field) ||
		    !text_is_telling(&fields->at[i]))
			continue;
		if (p->out->size > start)
			buffer_char(p->out, ' ');
		put_telling(p, i);
	}
	if (p->plan->names_level)
		put_level_name(p);
	for (size_t i = 0; i < fields->unknown_count; i++) {
		buffer_format(p->out, "%stag%u=", p->out->size > start ? " " : "",
		              fields->unknown[i].tag);
		secret_put_undecoded(p->out, fields->unknown[i].value, p->flags);
	}
}

static struct printer printer_of(struct kmeta_buffer *out, const struct text_plan *plan,
                                 const struct kmeta_line *line, unsigned flags)
{
	const bool hide = !(flags & KMETA_SHOW_SECRETS);

	return (struct printer){ .out = out,
		                 .line = line,
		                 .at = line->fields->at,
		                 .plan = plan,
		                 .hide = hide,
		                 .config = hide && secret_is_config(line->fields),
		                 .flags = flags };
}

void kmeta_field_text(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                      const struct kmeta_field *field, unsigned flags)
{
	const struct kmeta_line line = { .fields = fields };
	struct printer p = printer_of(out, NULL, &line, flags);

	text_value(&p, (size_t)(field - fields->at));
}

void text_summary(struct kmeta_buffer *out, const struct text_plan *plan,
                  const struct kmeta_line *line, unsigned flags)
{
	struct printer p = printer_of(out, plan, line, flags);

	put_fields_in_words(&p);
}
