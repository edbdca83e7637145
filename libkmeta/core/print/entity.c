/* SPDX-License-Identifier: Apache-2.0 */
/* entity.c: prints paths, fields and keys of the entities of a state. */
#include "core/print/entity.h"

#include <string.h>

#include "core/base/chars.h"
#include "core/base/entity_path.h"
#include "core/base/levels.h"
#include "core/base/typed.h"
#include "core/print/acl_text.h"
#include "core/print/forms.h"
#include "core/print/json.h"
#include "core/print/printer.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/print/text_strings.h"
#include "core/print/text_values.h"
#include "core/print/text_words.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/record/schema.h"

const struct kmeta_field *entity_field(const struct kmeta_entity *entity, const char *name,
                                       size_t size)
{
	const struct kmeta_fields *fields = entity->fields;

	for (size_t i = 0; i < fields->count; i += fields->at[i].span)
		if (*fields->at[i].schema->name == *name &&
		    !strncmp(fields->at[i].schema->name, name, size) &&
		    !fields->at[i].schema->name[size])
			return &fields->at[i];
	return NULL;
}

bool kmeta_entity_is_key(const struct kmeta_entity *entity, const struct kmeta_field *field)
{
	const char *name = field->schema->name;

	for (size_t i = 0; i < KIND_KEYS && kinds[entity->kind].keys[i].name; i++) {
		const char *key = kinds[entity->kind].keys[i].field;

		/* Comparing the first letter here avoids most calls of strcmp(). */
		if (*key == *name && !strcmp(key, name))
			return true;
	}
	/* "remove" is a field of the record, but not of the quota. */
	return entity->kind == KMETA_QUOTA && !strcmp(name, "remove");
}

bool entity_ignores(const char *ignored, const char *name)
{
	/* Most names are nowhere in the list. */
	if (!ignored || !strstr(ignored, name))
		return false;
	for (struct kmeta_bytes list = bytes_of(ignored), item; typed_item(&list, &item);)
		if (bytes_are(item, name))
			return true;
	return false;
}

/* ---- fields, with the help of a plan ---- */

static const struct quick_field *quick_of(const struct kmeta_entity *entity,
                                          const struct quick_text *quick,
                                          const struct kmeta_field *field)
{
	return &quick->fields[field->schema - entity->fields->schema->fields];
}

bool entity_is_key(const struct kmeta_entity *entity, const struct quick_text *quick,
                   const struct kmeta_field *field)
{
	return quick ? quick_of(entity, quick, field)->in_lead : kmeta_entity_is_key(entity, field);
}

void entity_value(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                  const struct quick_text *quick, const struct kmeta_field *field, unsigned flags)
{
	const bool is_array = field->schema->flags & KMETA_FIELD_ARRAY;
	char *at;

	if (!quick) {
		const size_t start = out->size;

		kmeta_field_text(out, entity->fields, field, flags);
		form_add_unit_of(out, start, entity->fields, field, flags);
		return;
	}
	at = buffer_room(out, QUICK_ROOM + (is_array ? 6 * field->value.bytes.size : 0));
	if (at)
		buffer_wrote(out, quick_text_value(at, quick_of(entity, quick, field), field));
}

/* ---- unknown fields ---- */

bool kmeta_entity_is_unknown(const struct kmeta_entity *entity, const char *name)
{
	return entity->unknown && entity->unknown & kind_field_bit(entity->kind, name);
}

/* Appends the names of unknown fields, each between "quote" characters. */
static void put_unknown(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                        const char *quote, const char *separator)
{
	const struct kmeta_schema *schema = kind_newest_schema(entity->kind);
	uint64_t left = entity->unknown;

	for (size_t i = 0; left && i < schema->count; i += schema->fields[i].span) {
		if (!(left >> i & 1))
			continue;
		left &= ~(UINT64_C(1) << i);
		buffer_format(out, "%s%s%s%s", quote, schema->fields[i].name, quote,
		              left ? separator : "");
	}
}

void entity_unknown_json(struct kmeta_buffer *out, const struct kmeta_entity *entity)
{
	buffer_text(out, ",\"unknown\":[");
	put_unknown(out, entity, "\"", ",");
	buffer_char(out, ']');
}

void entity_member_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                        const char *name, unsigned flags)
{
	if (kmeta_entity_is_unknown(entity, name))
		buffer_text(out, UNKNOWN_JSON);
	else
		kmeta_field_json(out, entity->fields, fields_must_have(entity->fields, name),
		                 flags);
}

/* ---- paths ---- */

/* A path keeps invisible characters, since it is also a key in JSON. Output for people escapes them. */
static bool has_controls(struct kmeta_bytes name)
{
	while (name.size) {
		const int32_t c = utf8_take(&name);

		if (c >= 0 && !char_is_harmless(c) && !char_is_invisible(c))
			return true;
	}
	return false;
}

/*
 * Prints a name as it is, since users type paths. Quotes it only if it would break the line, has
 * one of the separators, or looks like a quoted name or "(default)", so that different names always
 * look different.
 */
static void put_name(struct kmeta_buffer *out, struct kmeta_bytes name, const char *separators)
{
	bool quoted;

	/* The fast path for nearly all names of topics. */
	if (!*separators && name.size && *name.data != '(' && scalar_is_simple(name)) {
		buffer_add(out, name.data, name.size);
		return;
	}
	quoted = !name.size || name.data[0] == '"' || has_controls(name) ||
	         bytes_are(name, DEFAULT_NAME);
	for (const char *c = separators; !quoted && *c; c++)
		quoted = memchr(name.data, *c, name.size);
	if (has_controls(name))
		text_string(out, name);
	else if (quoted)
		scalar_string(out, name);
	else
		scalar_utf8(out, name);
}

static void put_quota_entity(struct kmeta_buffer *out, const struct kmeta_field *array)
{
	FOR_EACH_ELEMENT (part, array) {
		if (part > array + 1)
			buffer_char(out, ',');
		put_name(out, part[1].value.bytes, ",:");
		buffer_char(out, ':');
		if (part[2].flags & KMETA_VALUE_NULL)
			buffer_text(out, DEFAULT_NAME);
		else
			put_name(out, part[2].value.bytes, ",");
	}
}

static void put_path_slot(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                          const struct kmeta_field *field, unsigned flags)
{
	if (field->schema->flags & KMETA_FIELD_ARRAY)
		put_quota_entity(out, field);
	else if (!(flags & KMETA_SHOW_SECRETS) && secret_is_hidden(field, false))
		buffer_text(out, SECRET_HIDDEN);
	/* Defaults for all brokers have an empty resource name. */
	else if (entity->kind == KMETA_CONFIG && !strcmp(field->schema->name, "resourceName") &&
	         !field->value.bytes.size)
		buffer_text(out, DEFAULT_NAME);
	else if (field->schema->kind == KMETA_STRING)
		put_name(out, field->value.bytes, "");
	else
		kmeta_field_text(out, entity->fields, field, flags);
}

/* The fast path for partitions, which are nearly all entities. */
static void put_partition_path(struct kmeta_buffer *out, const struct kmeta_entity *entity)
{
	buffer_text(out, kinds[KMETA_PARTITION].group);
	buffer_char(out, '/');
	put_name(out, entity->topic_name, "");
	buffer_char(out, '/');
	buffer_integer(out, fields_must_have(entity->fields, "partitionId")->value.integer);
}

/* Appends the path, as far as its template goes up to "end". */
static void put_path_until(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                           const char *end, unsigned flags)
{
	const char *at = kinds[entity->kind].path;

	while (at < end) {
		const char *open = strchr(at, '{'), *close = open ? strchr(open, '}') : NULL;
		const size_t size = open ? (size_t)(close - open - 1) : 0;
		const struct kmeta_field *field;

		buffer_add(out, at, open ? (size_t)(open - at) : strlen(at));
		if (!open)
			return;
		field = entity_field(entity, open + 1, size);
		if (field)
			put_path_slot(out, entity, field, flags);
		else if (entity->kind == KMETA_TOPIC)
			put_name(out, entity->topic_name, "");
		at = close + 1;
	}
}

void kmeta_entity_path(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags)
{
	if (entity->kind == KMETA_PARTITION)
		put_partition_path(out, entity);
	else
		put_path_until(out, entity, strchr(kinds[entity->kind].path, '\0'), flags);
}

void entity_owner_path(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags)
{
	const char *path = kinds[entity->kind].path, *last = strrchr(path, '/');

	put_path_until(out, entity, last != strchr(path, '/') ? last : strchr(path, '\0'), flags);
}

/* ---- text ---- */

/* True if the path shows the field. A topic's id is part of its key, but not of its path. */
static bool is_in_path(const struct kmeta_entity *entity, const struct quick_text *quick,
                       const struct kmeta_field *field)
{
	return entity_is_key(entity, quick, field) &&
	       !(entity->kind == KMETA_TOPIC && field->schema->kind == KMETA_UUID);
}

static void put_entity_text(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                            const struct quick_text *quick, unsigned flags)
{
	const struct kmeta_fields *fields = entity->fields;
	const size_t start = out->size;

	if (flags & SHOW_FORMS && entity->kind == KMETA_ACL) {
		if (entity->unknown)
			buffer_text(out, "details unknown");
		else
			acl_put_record(out, fields, 0);
		return;
	}
	for (size_t i = 0; i < fields->count; i += fields->at[i].span) {
		const struct kmeta_field *field = &fields->at[i];
		const struct schema_key *key = schema_key(field->schema);

		if (!text_is_telling(field) || is_in_path(entity, quick, field))
			continue;
		if (out->size > start)
			buffer_char(out, ' ');
		buffer_add(out, key->name, key->size - 4u);
		buffer_char(out, '=');
		entity_value(out, entity, quick, field, flags);
	}
	if (entity->kind == KMETA_FEATURE && !entity->unknown)
		level_put_name(out, fields_must_have(fields, "name")->value.bytes,
		               fields_must_have(fields, "featureLevel")->value.integer);
	if (!entity->unknown)
		return;
	buffer_text(out, out->size > start ? " unknown: " : "unknown: ");
	put_unknown(out, entity, "", ", ");
}

void kmeta_entity_text(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags)
{
	put_entity_text(out, entity, NULL, flags);
}

void kmeta_printer_entity(struct kmeta_printer *printer, struct kmeta_buffer *out,
                          const struct kmeta_entity *entity, unsigned flags)
{
	put_entity_text(out, entity, printer_entity_plan(printer, entity), flags);
}

/* ---- JSON ---- */

void kmeta_entity_json(struct kmeta_buffer *out, const struct kmeta_entity *entity, unsigned flags)
{
	const struct kmeta_schema *schema = entity->fields->schema;

	buffer_text(out, "{\"type\":\"");
	buffer_text(out, schema->name);
	buffer_label(out, "\",\"version\":", schema->version);
	buffer_text(out, ",\"data\":");
	kmeta_fields_json(out, entity->fields, flags);
	if (entity->fields->unknown_count)
		json_unknown_tags(out, entity->fields, flags);
	if (entity->unknown)
		entity_unknown_json(out, entity);
	buffer_char(out, '}');
}

/* Appends the entity of a quota as JSON: {"user":"alice","client-id":null}. */
static void entity_quota_json(struct kmeta_buffer *out, const struct kmeta_fields *fields)
{
	const struct kmeta_field *array = kmeta_fields_find(fields, "entity");

	buffer_char(out, '{');
	FOR_EACH_ELEMENT (part, array) {
		if (part > array + 1)
			buffer_char(out, ',');
		scalar_string(out, part[1].value.bytes);
		buffer_char(out, ':');
		if (part[2].flags & KMETA_VALUE_NULL)
			buffer_text(out, "null");
		else
			scalar_string(out, part[2].value.bytes);
	}
	buffer_char(out, '}');
}

void entity_quota_name(struct kmeta_buffer *out, const struct kmeta_fields *fields)
{
	struct kmeta_buffer path = { 0 };

	put_quota_entity(&path, kmeta_fields_find(fields, "entity"));
	scalar_string(out, kmeta_buffer_bytes(&path));
	out->failed |= !buffer_close(&path);
}

/* Prints the word for a number that has one. */
static void put_key_value(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                          const struct kmeta_field *field, unsigned flags)
{
	const char *word = field->schema->kind < KMETA_FLOAT64
	                           ? text_word(entity->fields->schema->name, field->schema->name,
	                                       field->value.integer)
	                           : NULL;

	if (field->schema->flags & KMETA_FIELD_ARRAY)
		entity_quota_json(out, entity->fields);
	else if (word)
		buffer_format(out, "\"%s\"", word);
	else
		kmeta_field_json(out, entity->fields, field, flags);
}

void kmeta_entity_key_json(struct kmeta_buffer *out, const struct kmeta_entity *entity,
                           unsigned flags)
{
	buffer_char(out, '{');
	for (size_t i = 0; i < KIND_KEYS && kinds[entity->kind].keys[i].name; i++) {
		const char *name = kinds[entity->kind].keys[i].field;
		const struct kmeta_field *field = entity_field(entity, name, strlen(name));

		buffer_text(out, i ? ",\"" : "\"");
		buffer_text(out, kinds[entity->kind].keys[i].name);
		buffer_text(out, "\":");
		if (field)
			put_key_value(out, entity, field, flags);
		else
			scalar_string(out, entity->topic_name);
	}
	buffer_char(out, '}');
}
