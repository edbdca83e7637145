/* SPDX-License-Identifier: Apache-2.0 */
/* definition.c: turns one of Kafka's message definitions into layouts like the built-in ones. */
#include "core/record/definition.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "core/base/finding.h"
#include "core/record/schema.h"

enum { DEFINED_FIELDS = 256, DEFINED_DEPTH = 8, DEFINED_NAME = 60 };

struct definer {
	const char *text;
	const json_t *root;
	const struct kmeta_schema *known; /* the newest built-in layout of the type; may be NULL */
	struct kmeta_schema schema;
	struct kmeta_schema_field fields[DEFINED_FIELDS];
	struct pool *pool;
	struct kmeta_finding *why;
	bool failed;
};

/* ---- JSON ---- */

static void blank_comments(char *at)
{
	for (bool in_string = false; *at; at++)
		if (in_string && *at == '\\' && at[1])
			at++;
		else if (*at == '"')
			in_string = !in_string;
		else if (!in_string && at[0] == '/' && at[1] == '/')
			memset(at, ' ', strcspn(at, "\n"));
}

static const char *defined_text(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text ? text : "";
}

/* Jansson keeps no positions, so the line is the first with the object's name. */
static bool refuse_definition(struct definer *d, const json_t *object, const char *key,
                              const char *cause)
{
	char quoted[128];
	const char *place;
	int line = 1;

	if (d->failed)
		return false;
	snprintf(quoted, sizeof(quoted), "\"%.100s\"",
	         object == d->root ? key : defined_text(object, "name"));
	place = strstr(d->text, quoted);
	for (const char *at = d->text; place && at < place; at++)
		line += *at == '\n';
	finding_set(d->why, KMETA_BAD_ARGUMENT, "line %d: %.100s: \"%s\" %s", line,
	            defined_text(object, "name"), key, cause);
	d->failed = true;
	return false;
}

static void *keep_defined(struct definer *d, const void *bytes, size_t size)
{
	void *kept = pool_get(d->pool, size + 1);

	if (kept)
		return memcpy(kept, bytes, size);
	finding_memory(d->why);
	d->failed = true;
	return NULL;
}

/* True if a range such as "0+", "1-3" or "none" has the current version. */
static bool has_defined_version(struct definer *d, const json_t *object, const char *key)
{
	const char *text = defined_text(object, key);
	char *end;
	const long first = strtol(text, &end, 10);
	long last = first;

	if (!json_object_get(object, key) || !strcmp(text, "none"))
		return false;
	if (*end == '-' && isdigit((unsigned char)end[1]))
		last = strtol(end + 1, &end, 10);
	if (!isdigit((unsigned char)*text) || last < first || (*end && strcmp(end, "+") != 0))
		return refuse_definition(d, object, key,
		                         "is not a version range, such as 0+ or 1-3");
	return first <= d->schema.version && (*end || d->schema.version <= last);
}

/* Printers write names as they are. */
static bool is_defined_name(const char *name, size_t most)
{
	size_t size = 0;

	while (isascii(name[size]) && (isalnum((unsigned char)name[size]) || name[size] == '_'))
		size++;
	return size && size <= most && !name[size];
}

/* ---- fields ---- */

static bool define_key(struct definer *d, const json_t *json, struct kmeta_schema_field *field)
{
	const char *name = defined_text(json, "name");
	struct schema_key key = { .size = (uint8_t)(strlen(name) + strlen(",\"\":")) }, *kept;

	if (!is_defined_name(name, sizeof(key.name) - 1))
		return refuse_definition(d, json, "name",
		                         "must consist of 1 to 35 letters or digits");
	snprintf(key.name, sizeof(key.name), "%c%.34s", tolower(*name), name + 1);
	snprintf(key.key, sizeof(key.key), ",\"%c%.34s\":", tolower(*name), name + 1);
	kept = keep_defined(d, &key, sizeof(key));
	field->name = kept ? kept->name : "";
	return kept;
}

static uint8_t defined_kind(const char *type)
{
	static const char *const names[] = { [KMETA_BOOL] = "bool",   [KMETA_INT8] = "int8",
		                             [KMETA_INT16] = "int16", [KMETA_UINT16] = "uint16",
		                             [KMETA_INT32] = "int32", [KMETA_UINT32] = "uint32",
		                             [KMETA_INT64] = "int64", [KMETA_FLOAT64] = "float64",
		                             [KMETA_UUID] = "uuid",   [KMETA_STRING] = "string",
		                             [KMETA_BYTES] = "bytes" };
	uint8_t kind = 0;

	while (kind < KMETA_STRUCT && strcmp(names[kind], type) != 0)
		kind++;
	return kind;
}

static void define_tag(struct definer *d, const json_t *json, struct kmeta_schema_field *field)
{
	const json_t *tag = json_object_get(json, "tag"), *value = json_object_get(json, "default");
	const char *text = defined_text(json, "default");

	if (!d->schema.flexible || !json_is_integer(tag) ||
	    (uint64_t)json_integer_value(tag) > UINT8_MAX)
		refuse_definition(d, json, "tag",
		                  "must be between 0 and 255, and requires a flexible version");
	field->tag = (uint8_t)json_integer_value(tag);
	field->flags |= KMETA_FIELD_TAGGED;
	if (json_is_null(value) || !strcmp(text, "null"))
		field->flags |= KMETA_FIELD_DEFAULT_NULL;
	else if (json_is_true(value) || !strcmp(text, "true"))
		field->default_value = 1;
	else if (field->kind <= KMETA_INT64)
		field->default_value = *text ? strtoll(text, NULL, 0) : json_integer_value(value);
}

/* Printers and filters rely on the type of a field that they know by name. */
static void define_role(struct definer *d, const json_t *json, struct kmeta_schema_field *field)
{
	if (field->kind == KMETA_INT32 && !strcmp(defined_text(json, "entityType"), "brokerId"))
		field->role = KMETA_ROLE_BROKER;
	for (size_t i = 0; d->known && i < d->known->count; i++) {
		const struct kmeta_schema_field *known = &d->known->fields[i];

		if (known->depth != field->depth || strcmp(known->name, field->name) != 0)
			continue;
		if (known->kind != field->kind || (known->flags ^ field->flags) & KMETA_FIELD_ARRAY)
			refuse_definition(d, json, "type",
			                  "differs from Apache Kafka's definition of this field");
		field->role = known->role;
	}
	if (field->kind == KMETA_STRING || field->kind == KMETA_BYTES)
		field->role = KMETA_ROLE_SECRET;
}

static void define_fields(struct definer *d, const json_t *parent, uint8_t depth);

static void define_struct(struct definer *d, const json_t *json, const char *type,
                          struct kmeta_schema_field *field)
{
	const json_t *common = json_object_get(d->root, "commonStructs"), *body = json;

	for (size_t i = 0; i < json_array_size(common); i++)
		if (!strcmp(defined_text(json_array_get(common, i), "name"), type))
			body = json_array_get(common, i);
	if (json_object_get(body, "fields"))
		define_fields(d, body, (uint8_t)(field->depth + 1));
	field->span = (uint16_t)(d->fields + d->schema.count - field);
	if (field->span == 1)
		refuse_definition(d, json, "type", "is not a known type or a struct with fields");
}

static void define_field(struct definer *d, const json_t *json, uint8_t depth)
{
	const char *type = defined_text(json, "type");
	const bool is_array = !strncmp(type, "[]", 2);
	struct kmeta_schema_field *field = &d->fields[d->schema.count++];

	type += is_array ? 2 : 0;
	*field = (struct kmeta_schema_field){ .kind = defined_kind(type),
		                              .flags = is_array ? KMETA_FIELD_ARRAY : 0,
		                              .depth = depth,
		                              .span = 1 };
	if (!define_key(d, json, field))
		return;
	if (has_defined_version(d, json, "nullableVersions"))
		field->flags |= KMETA_FIELD_NULLABLE;
	if (field->flags == KMETA_FIELD_NULLABLE && field->kind != KMETA_STRING &&
	    field->kind != KMETA_BYTES)
		refuse_definition(d, json, "nullableVersions",
		                  "is valid only for strings, bytes and arrays");
	if (json_object_get(json, "flexibleVersions") &&
	    has_defined_version(d, json, "flexibleVersions") != d->schema.flexible)
		refuse_definition(d, json, "flexibleVersions", "must match the record-level value");
	if (has_defined_version(d, json, "taggedVersions"))
		define_tag(d, json, field);
	define_role(d, json, field);
	if (field->kind == KMETA_STRUCT)
		define_struct(d, json, type, field);
}

static void define_fields(struct definer *d, const json_t *parent, uint8_t depth)
{
	const json_t *fields = json_object_get(parent, "fields");

	if (!json_is_array(fields))
		refuse_definition(d, parent, "fields", "is not an array");
	for (size_t i = 0; !d->failed && i < json_array_size(fields); i++) {
		const json_t *json = json_array_get(fields, i);
		const char *range =
			json_object_get(json, "versions") ? "versions" : "taggedVersions";

		if (d->schema.count == DEFINED_FIELDS || i == DEFINED_FIELDS ||
		    depth == DEFINED_DEPTH)
			refuse_definition(d, parent, "fields",
			                  "exceeds the limit of 256 fields or 8 nesting levels");
		else if (!json_object_get(json, range))
			refuse_definition(d, json, "versions", "is missing");
		else if (has_defined_version(d, json, range))
			define_field(d, json, depth);
	}
}

/* ---- the record ---- */

static bool is_built_in_name(const char *name)
{
	for (size_t i = 0; i < schema_metadata_count + schema_control_count; i++) {
		const char *own = i < schema_metadata_count
		                          ? schema_metadata[i].name
		                          : schema_control[i - schema_metadata_count].name;

		if (own && !strcmp(own, name))
			return true;
	}
	return false;
}

/* As Kafka's MessageGenerator.toSnakeCase(): S3ObjectRecord is S3_OBJECT_RECORD. */
static const char *define_type_name(struct definer *d)
{
	const char *from = defined_text(d->root, "name");
	char name[2 * DEFINED_NAME + 1] = "", *at = name;

	for (size_t i = 0; from[i] && is_defined_name(from, DEFINED_NAME); i++) {
		if (i && isupper(from[i]) && !isupper(from[i - 1]))
			*at++ = '_';
		*at++ = (char)toupper(from[i]);
	}
	if (!is_defined_name(name, DEFINED_NAME) || is_built_in_name(name))
		refuse_definition(d, d->root, "name",
		                  "must be a unique name of up to 60 letters or digits");
	return keep_defined(d, name, strlen(name) + 1);
}

static void define_record(struct definer *d, struct definition *out, bool all)
{
	const json_t *key = json_object_get(d->root, "apiKey");
	const uint8_t newest = (uint8_t)(schema_releases_count - 1);
	int16_t built_in = 0;

	if (!json_is_integer(key) || (uint64_t)json_integer_value(key) > INT16_MAX)
		refuse_definition(d, d->root, "apiKey", "must be between 0 and 32767");
	if (!json_object_get(d->root, "validVersions"))
		refuse_definition(d, d->root, "validVersions", "is missing");
	*out = (struct definition){ .type = (int16_t)json_integer_value(key) };
	if ((size_t)out->type < schema_metadata_count && schema_metadata[out->type].name) {
		built_in = (int16_t)schema_metadata[out->type].versions_count;
		d->known = schema_metadata[out->type].versions[built_in - 1];
	}
	out->name = d->known ? d->known->name : define_type_name(d);
	for (int version = all ? 0 : built_in; !d->failed && version < DEFINITION_VERSIONS;
	     version++) {
		d->schema = (struct kmeta_schema){ .name = out->name,
			                           .type = out->type,
			                           .version = (int16_t)version,
			                           .first_release = newest,
			                           .last_release = newest };
		if (!has_defined_version(d, d->root, "validVersions"))
			continue;
		d->schema.flexible = has_defined_version(d, d->root, "flexibleVersions");
		define_fields(d, d->root, 0);
		d->schema.fields = keep_defined(d, d->fields, d->schema.count * sizeof(*d->fields));
		out->versions[version] = keep_defined(d, &d->schema, sizeof(d->schema));
	}
}

enum kmeta_status definition_read(struct definition *d, char *text, bool all, struct pool *pool,
                                  struct kmeta_finding *why)
{
	static const char byte_order_mark[] = "\xef\xbb\xbf";
	struct definer definer = { .text = text, .pool = pool, .why = why };
	json_error_t error;
	json_t *root;
	bool is_metadata;

	blank_comments(text);
	definer.root = root = json_loads(text + strspn(text, byte_order_mark), 0, &error);
	if (!root)
		return finding_set(why, KMETA_BAD_ARGUMENT, "line %d: %s", error.line, error.text);
	is_metadata = !strcmp(defined_text(root, "type"), "metadata");
	if (is_metadata)
		define_record(&definer, d, all);
	json_decref(root);
	return definer.failed ? KMETA_FAILED : is_metadata ? KMETA_OK : KMETA_END;
}
