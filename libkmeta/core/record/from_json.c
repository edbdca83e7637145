/* SPDX-License-Identifier: Apache-2.0 */
/* from_json.c: encodes a record from the JSON that Kafka's converters and kmeta print. */
#include "core/record/from_json.h"

#include <math.h>
#include <nettle/base64.h>
#include <stdio.h>

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/finding.h"
#include "core/base/uuid.h"
#include "core/record/kind.h"
#include "core/record/plain_json.h"
#include "core/record/schema.h"

#define WRONG_FIELD(why, ...) finding_refuse(why, KMETA_BAD_FIELD, NULL, __VA_ARGS__)
#define HIDDEN_IN_JSON "a secret is \"" SECRET_HIDDEN "\": dump the record with --show-secrets"

struct json_encoder {
	struct json_record *record;
	struct kmeta_buffer *out;
	const struct kmeta_schema *schema;
	struct kmeta_finding *why;
};

static enum kmeta_status refuse_json_value(const struct json_encoder *e, const char *name,
                                           const char *wanted)
{
	return WRONG_FIELD(e->why, "the field '%s' of %s must be %s", name, e->schema->name,
	                   wanted);
}

/* ---- values ---- */

/* Returns the number of bytes. -1: the text is no padded base64. */
static int64_t size_of_base64(const json_t *text)
{
	static const char digits[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	const char *at = json_string_value(text);
	const size_t size = json_string_length(text), count = at ? strspn(at, digits) : 0;

	if (!at || size % 4 || size - count > 2 || strspn(at + count, "=") != size - count)
		return -1;
	return (int64_t)(count * 3 / 4);
}

/* The text has passed size_of_base64(). */
static void add_from_base64(struct kmeta_buffer *out, const json_t *text)
{
	const char *digits = json_string_value(text);
	const size_t count = strcspn(digits, "=");
	size_t size = BASE64_DECODE_LENGTH(count);
	uint8_t *room = count ? (uint8_t *)buffer_room(out, size) : NULL;
	struct base64_decode_ctx decoder;

	base64_decode_init(&decoder);
	if (room && base64_decode_update(&decoder, &size, room, count, digits))
		out->size += size;
}

/* -1: null. */
static void add_json_length(const struct json_encoder *e, int64_t length, bool is_string)
{
	if (e->schema->flexible)
		buffer_varint(e->out, (uint64_t)(length + 1));
	else
		buffer_big_endian(e->out, (uint64_t)length, is_string ? 2 : 4);
}

static enum kmeta_status add_json_integer(const struct json_encoder *e,
                                          const struct kmeta_schema_field *field,
                                          const json_t *value)
{
	const size_t size = schema_size(field->kind);
	const bool is_signed = field->kind != KMETA_UINT16 && field->kind != KMETA_UINT32;
	const int64_t most = (int64_t)(UINT64_MAX >> (64 - 8 * size + is_signed));
	const int64_t least = is_signed ? -most - 1 : 0, number = json_integer_value(value);

	if (!json_is_integer(value) || number < least || number > most)
		return WRONG_FIELD(e->why,
		                   "the field '%s' of %s must be an integer from %lld to %lld",
		                   field->name, e->schema->name, (long long)least, (long long)most);
	buffer_big_endian(e->out, (uint64_t)number, size);
	return KMETA_OK;
}

/* JSON has no numbers for these, so Java prints them as strings. */
static enum kmeta_status add_json_real(const struct json_encoder *e, const char *name,
                                       const json_t *value)
{
	double real = json_number_value(value);
	uint64_t bits;

	if (json_text_is(value, "NaN"))
		real = NAN;
	else if (json_text_is(value, "Infinity") || json_text_is(value, "-Infinity"))
		real = *json_string_value(value) == '-' ? -INFINITY : INFINITY;
	else if (!json_is_number(value))
		return refuse_json_value(e, name, "a number");
	memcpy(&bits, &real, sizeof(bits));
	buffer_big_endian(e->out, bits, sizeof(bits));
	return KMETA_OK;
}

static enum kmeta_status add_json_string(const struct json_encoder *e,
                                         const struct kmeta_schema_field *field,
                                         const json_t *value)
{
	const bool is_hidden = json_text_is(value, SECRET_HIDDEN) &&
	                       (field->role == KMETA_ROLE_SECRET || !strcmp(field->name, "value"));
	const size_t size = json_string_length(value);

	e->record->has_hidden |= is_hidden;
	if (field->kind == KMETA_BYTES && !is_hidden) {
		if (size_of_base64(value) < 0)
			return refuse_json_value(e, field->name, "a base64 string");
		add_json_length(e, size_of_base64(value), false);
		add_from_base64(e->out, value);
		return KMETA_OK;
	}
	if (!json_is_string(value) || size > INT16_MAX)
		return refuse_json_value(e, field->name, "a string of at most 32767 bytes");
	add_json_length(e, (int64_t)size, field->kind == KMETA_STRING);
	buffer_add(e->out, json_string_value(value), size);
	return KMETA_OK;
}

static enum kmeta_status add_json_struct(const struct json_encoder *e,
                                         const struct kmeta_schema_field *first, size_t count,
                                         const json_t *object, const json_t *unknown_tags);

static enum kmeta_status add_json_element(const struct json_encoder *e,
                                          const struct kmeta_schema_field *field,
                                          const json_t *value)
{
	uint8_t uuid[16];

	switch ((enum kmeta_kind)field->kind) {
	case KMETA_BOOL:
		buffer_char(e->out, json_is_true(value));
		return json_is_boolean(value) ? KMETA_OK
		                              : refuse_json_value(e, field->name, "true or false");
	case KMETA_FLOAT64:
		return add_json_real(e, field->name, value);
	case KMETA_UUID:
		if (!json_is_string(value) ||
		    !uuid_parse(json_string_value(value), json_string_length(value), uuid))
			return refuse_json_value(e, field->name, "a 22-character ID");
		buffer_add(e->out, uuid, sizeof(uuid));
		return KMETA_OK;
	case KMETA_STRING:
	case KMETA_BYTES:
		return add_json_string(e, field, value);
	case KMETA_STRUCT:
		return json_is_object(value)
		               ? add_json_struct(e, field + 1, field->span - 1u, value, NULL)
		               : refuse_json_value(e, field->name, "an object");
	default:
		return add_json_integer(e, field, value);
	}
}

static enum kmeta_status add_json_field(const struct json_encoder *e,
                                        const struct kmeta_schema_field *field, const json_t *value)
{
	const bool is_array = field->flags & KMETA_FIELD_ARRAY;
	enum kmeta_status status = KMETA_OK;

	if (json_is_null(value) && field->flags & KMETA_FIELD_NULLABLE) {
		add_json_length(e, -1, !is_array && field->kind == KMETA_STRING);
		return KMETA_OK;
	}
	if (!is_array)
		return add_json_element(e, field, value);
	if (!json_is_array(value))
		return refuse_json_value(e, field->name, "an array");
	add_json_length(e, (int64_t)json_array_size(value), false);
	for (size_t i = 0; i < json_array_size(value) && status == KMETA_OK; i++)
		status = add_json_element(e, field, json_array_get(value, i));
	return status;
}

/* ---- structs ---- */

/* The size of a tagged field comes before it, but is known only afterwards. */
static void insert_size_at(struct kmeta_buffer *out, size_t start)
{
	const size_t size = out->size - start;
	char varint[10];
	size_t length;

	buffer_varint(out, size);
	if (out->failed)
		return;
	length = out->size - start - size;
	memcpy(varint, out->at + start + size, length);
	memmove(out->at + start + length, out->at + start, size);
	memcpy(out->at + start, varint, length);
}

static const struct kmeta_schema_field *next_json_tag(const struct kmeta_schema_field *first,
                                                      size_t count, const json_t *object, int after)
{
	const struct kmeta_schema_field *next = NULL;

	for (size_t i = 0; i < count; i += first[i].span)
		if (first[i].flags & KMETA_FIELD_TAGGED && first[i].tag > after &&
		    (!next || first[i].tag < next->tag) && json_object_get(object, first[i].name))
			next = &first[i];
	return next;
}

static enum kmeta_status add_json_tags(const struct json_encoder *e,
                                       const struct kmeta_schema_field *first, size_t count,
                                       const json_t *object)
{
	for (const struct kmeta_schema_field *f = NULL;
	     (f = next_json_tag(first, count, object, f ? f->tag : -1));) {
		size_t start;

		buffer_varint(e->out, f->tag);
		start = e->out->size;
		if (add_json_field(e, f, json_object_get(object, f->name)) != KMETA_OK)
			return KMETA_FAILED;
		insert_size_at(e->out, start);
	}
	return KMETA_OK;
}

/* The JSON does not say in which struct they were, so they go to the record itself. */
static enum kmeta_status add_unknown_json_tags(const struct json_encoder *e, const json_t *tags)
{
	for (size_t i = 0; i < json_array_size(tags); i++) {
		const json_t *tag = json_object_get(json_array_get(tags, i), "tag");
		const json_t *value = json_object_get(json_array_get(tags, i), "value");
		const bool is_hidden = json_text_is(value, SECRET_HIDDEN);

		if (!json_is_integer(tag) || (uint64_t)json_integer_value(tag) > UINT32_MAX ||
		    (!is_hidden && size_of_base64(value) < 0))
			return refuse_json_value(e, "unknownTags",
			                         "a list of objects with a tag and a base64 value");
		buffer_varint(e->out, (uint64_t)json_integer_value(tag));
		e->record->has_hidden |= is_hidden;
		if (is_hidden) {
			buffer_varint(e->out, strlen(SECRET_HIDDEN));
			buffer_text(e->out, SECRET_HIDDEN);
		} else {
			buffer_varint(e->out, (uint64_t)size_of_base64(value));
			add_from_base64(e->out, value);
		}
	}
	return KMETA_OK;
}

static enum kmeta_status refuse_json_members(const struct json_encoder *e,
                                             const struct kmeta_schema_field *first, size_t count,
                                             const json_t *object, const char *missing)
{
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)object, name, value)
	{
		size_t i = 0;

		while (i < count && strcmp(first[i].name, name) != 0)
			i += first[i].span;
		if (i == count)
			return WRONG_FIELD(e->why, "version %d of %s has no field '%.100s'",
			                   e->schema->version, e->schema->name, name);
	}
	return WRONG_FIELD(e->why, "the field '%s' of %s is missing", missing, e->schema->name);
}

static enum kmeta_status add_json_struct(const struct json_encoder *e,
                                         const struct kmeta_schema_field *first, size_t count,
                                         const json_t *object, const json_t *unknown_tags)
{
	size_t plain = 0, tagged = 0;

	for (size_t i = 0; i < count; i += first[i].span) {
		const json_t *value = json_object_get(object, first[i].name);

		if (first[i].flags & KMETA_FIELD_TAGGED) {
			tagged += value != NULL;
			continue;
		}
		if (!value)
			return refuse_json_members(e, first, count, object, first[i].name);
		if (add_json_field(e, &first[i], value) != KMETA_OK)
			return KMETA_FAILED;
		plain++;
	}
	if (plain + tagged != json_object_size(object) && !e->record->skips_unknown_fields)
		return refuse_json_members(e, first, count, object, "");
	if (!e->schema->flexible)
		return KMETA_OK;
	buffer_varint(e->out, tagged + json_array_size(unknown_tags));
	if (tagged && add_json_tags(e, first, count, object) != KMETA_OK)
		return KMETA_FAILED;
	return add_unknown_json_tags(e, unknown_tags);
}

/* ---- records ---- */

/* The most layouts that one name and version has. */
enum { JSON_LAYOUTS = 8 };

/* Lists the layout of the wanted release first, and the others from the newest on. */
static size_t list_json_layouts(struct json_record *r, const char *name, int32_t version,
                                const struct kmeta_schema *found[JSON_LAYOUTS])
{
	size_t count = 0;

	for (size_t n = 0; n < schema_metadata_count + schema_control_count; n++) {
		const bool is_control = n >= schema_metadata_count;
		const struct kmeta_schema *s = kmeta_schema_find(
			is_control, (int32_t)(is_control ? n - schema_metadata_count : n), version);

		for (; s && count < JSON_LAYOUTS; s = s->older) {
			size_t at = count;

			if (strcmp(s->name, name) != 0)
				continue;
			for (;
			     at && s->first_release <= r->release && r->release <= s->last_release;
			     at--)
				found[at] = found[at - 1];
			found[at] = s;
			count++;
			/* Only 2.8 writes the frame version 0, also where it has today's layout. */
			r->other_releases |= 1u << s->last_release | !s->first_release;
		}
	}
	return count;
}

static enum kmeta_status encode_json_as(struct json_record *r, const struct kmeta_schema *schema,
                                        const json_t *object, struct kmeta_finding *why)
{
	const struct json_encoder e = { r, &r->value, schema, why };
	const json_t *data = json_object_get(object, "data"),
		     *tags = json_object_get(object, "unknownTags");

	r->value.size = 0;
	r->type = schema->control ? schema->type : -1;
	r->is_of_state = kind_of_snapshot_record(schema->type) != KMETA_ENTITY_KINDS;
	if (!json_is_object(data))
		return refuse_json_value(&e, "data", "an object");
	if (tags && !json_is_array(tags))
		return refuse_json_value(&e, "unknownTags", "an array");
	if (!schema->control) {
		buffer_varint(&r->value,
		              schema->first_release || (schema->last_release && r->release));
		buffer_varint(&r->value, (uint64_t)schema->type);
		buffer_varint(&r->value, (uint64_t)schema->version);
	} else if (!schema->flexible) {
		buffer_big_endian(&r->value, (uint64_t)schema->version, 2);
	}
	return add_json_struct(&e, schema->fields, schema->count, data, tags);
}

static enum kmeta_status encode_json_data(struct json_record *r, const json_t *object,
                                          struct kmeta_finding *why)
{
	const char *name = json_string_value(json_object_get(object, "type"));
	const json_t *version = json_object_get(object, "version");
	const struct kmeta_schema *layouts[JSON_LAYOUTS];
	struct kmeta_finding later; /* the fault of the best layout tells most */
	size_t count;

	if (!name || !json_is_integer(version) || (uint64_t)json_integer_value(version) > INT16_MAX)
		return WRONG_FIELD(why,
		                   "a record requires a 'type' (string) and a 'version' (small "
		                   "integer)");
	count = list_json_layouts(r, name, (int32_t)json_integer_value(version), layouts);
	r->is_unknown = !count;
	if (!count)
		return WRONG_FIELD(why, "unknown record type or version: '%.100s' version %d", name,
		                   (int)json_integer_value(version));
	for (size_t i = 0; i < count; i++)
		if (encode_json_as(r, layouts[i], object, i ? &later : why) == KMETA_OK)
			return KMETA_OK;
	return KMETA_FAILED;
}

static enum kmeta_status encode_json_bytes(struct json_record *r, const json_t *object,
                                           struct kmeta_finding *why)
{
	const json_t *value = json_object_get(object, "value");

	if (size_of_base64(value) < 0)
		return WRONG_FIELD(
			why, "a record requires either 'data' (fields) or 'value' (base64 bytes)");
	r->value.size = 0;
	r->type = -1;
	for (size_t n = 0; n < schema_control_count; n++)
		if (schema_control[n].name &&
		    json_text_is(json_object_get(object, "type"), schema_control[n].name))
			r->type = (int32_t)n;
	/* An empty value is not null. */
	(void)buffer_room(&r->value, 1);
	add_from_base64(&r->value, value);
	return KMETA_OK;
}

/* The head of a record whose bytes are hidden. */
struct json_head {
	bool is_control;
	int frame, type, version;
};

static int type_of_json_name(bool is_control, const char *name)
{
	const int end = is_control ? (int)schema_control_count : kmeta_types_end();

	for (int type = 0; type < end; type++)
		if (kmeta_type_name(is_control, type) &&
		    !strcmp(kmeta_type_name(is_control, type), name))
			return type;
	return -1;
}

/* Only the error tells the frame version, and whether an unknown type is that of a control record. */
static bool take_json_head(struct json_head *head, const json_t *object)
{
	const char *name = json_string_value(json_object_get(object, "type"));
	const char *error = json_string_value(json_object_get(object, "error"));
	const json_t *version = json_object_get(object, "version");

	if (!name || !error || !json_is_integer(version) ||
	    (uint64_t)json_integer_value(version) > INT16_MAX)
		return false;
	*head = (struct json_head){ .frame = 1, .version = (int)json_integer_value(version) };
	/* NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion): five digits cannot overflow */
	if (sscanf(error, "unknown frame version %5d", &head->frame) == 1 && head->frame < 0)
		return false;
	head->is_control = type_of_json_name(true, name) >= 0 || strstr(error, "unknown control");
	if (sscanf(name, "UNKNOWN(%5d)", &head->type) != 1)
		head->type = type_of_json_name(head->is_control, name);
	/* NOLINTEND(bugprone-unchecked-string-to-number-conversion) */
	return head->type >= 0 && head->type <= INT16_MAX;
}

bool json_record_is_lost(const json_t *object)
{
	struct json_head head;

	return json_text_is(json_object_get(object, "value"), SECRET_HIDDEN) &&
	       !take_json_head(&head, object);
}

/* The head alone is as unknown or as invalid as the record was: no layout has zero bytes. */
static enum kmeta_status encode_json_head(struct json_record *r, const json_t *object,
                                          struct kmeta_finding *why)
{
	struct json_head head;

	if (!take_json_head(&head, object))
		return WRONG_FIELD(why, HIDDEN_IN_JSON);
	r->is_only_head = true;
	r->value.size = 0;
	r->type = head.is_control ? head.type : -1;
	if (head.is_control) {
		buffer_big_endian(&r->value, (uint64_t)head.version, 2);
		return KMETA_OK;
	}
	buffer_varint(&r->value, (uint64_t)head.frame);
	buffer_varint(&r->value, (uint64_t)head.type);
	buffer_varint(&r->value, (uint64_t)head.version);
	return KMETA_OK;
}

enum kmeta_status json_record_encode(struct json_record *r, const json_t *object,
                                     struct kmeta_finding *why)
{
	const bool is_hidden = json_text_is(json_object_get(object, "value"), SECRET_HIDDEN);

	r->has_hidden = r->is_only_head = r->is_unknown = false;
	r->other_releases = 0;
	if ((json_object_get(object, "data") ? encode_json_data
	     : is_hidden                     ? encode_json_head
	                                     : encode_json_bytes)(r, object, why) != KMETA_OK)
		return KMETA_FAILED;
	r->key[CONTROL_KEY_SIZE - 2] = (uint8_t)((uint32_t)r->type >> 8);
	r->key[CONTROL_KEY_SIZE - 1] = (uint8_t)r->type;
	return r->value.failed ? finding_memory(why) : KMETA_OK;
}

/* They bound the stack and the memory of the parser. kmeta(7) states them. */
enum { JSON_DEPTH = 32, JSON_VALUES = 500000 };

static bool is_json_too_large(struct kmeta_bytes text)
{
	bool is_in_string = false;
	int depth = 0, values = 0;

	for (size_t at = 0; at < text.size && depth <= JSON_DEPTH && values <= JSON_VALUES; at++) {
		const uint8_t c = text.data[at];

		at += c == '\\';
		is_in_string ^= c == '"';
		if (is_in_string)
			continue;
		depth += (c == '{' || c == '[') - (c == '}' || c == ']');
		values += c == '{' || c == '[' || c == ',';
	}
	return depth > JSON_DEPTH || values > JSON_VALUES;
}

/* jq 1.6 prints a large double as an integer, which jansson refuses. A record has at most one double. */
static json_t *load_json(struct kmeta_bytes text, json_error_t *error)
{
	enum { FLAGS = JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES };
	json_t *object = json_loadb((const char *)text.data, text.size, FLAGS, error);
	struct kmeta_buffer real = { 0 };

	if (object || json_error_code(error) != json_error_numeric_overflow)
		return object;
	buffer_add(&real, text.data, (size_t)error->position);
	buffer_text(&real, ".0");
	buffer_add(&real, text.data + error->position, text.size - (size_t)error->position);
	object = json_loadb(real.at, real.size, FLAGS, NULL);
	kmeta_buffer_release(&real);
	return object;
}

/* jansson's own message quotes the text, which may be a secret. */
enum kmeta_status json_record_parse(json_t **object, struct kmeta_bytes text,
                                    struct kmeta_finding *why)
{
	static const char *const causes[json_error_index_out_of_range + 1] = {
		[json_error_premature_end_of_input] =
			"unexpected end of input; is the line truncated or wrapped?",
		[json_error_invalid_utf8] = "not UTF-8",
		[json_error_duplicate_key] = "duplicate key",
	};
	json_error_t error = { 0 };

	*object = text.size <= JSON_VALUES ? plain_json_parse(text) : NULL;
	if (!*object && is_json_too_large(text))
		return WRONG_FIELD(why,
		                   "a record may have at most %d levels of nesting and %d values",
		                   JSON_DEPTH, JSON_VALUES);
	if (*object || (*object = load_json(text, &error)))
		return KMETA_OK;
	WRONG_FIELD(why, "invalid JSON: %s",
	            causes[json_error_code(&error)] ? causes[json_error_code(&error)]
	                                            : "syntax error");
	why->position = error.position;
	return KMETA_FAILED;
}

enum kmeta_status kmeta_record_from_json(struct kmeta_buffer *key, struct kmeta_buffer *value,
                                         const char *json, size_t size, struct kmeta_finding *why)
{
	struct json_record r = { .release = schema_releases_count - 1 };
	json_t *object = NULL;
	enum kmeta_status status = json_record_parse(&object, bytes_at(json, size), why);

	if (status == KMETA_OK)
		status = json_record_encode(&r, object, why);
	if (status == KMETA_OK && (r.has_hidden || r.is_only_head))
		status = WRONG_FIELD(why, HIDDEN_IN_JSON);
	if (status == KMETA_OK) {
		buffer_add(key, r.key, r.type >= 0 ? sizeof(r.key) : 0);
		buffer_add(value, r.value.at, r.value.size);
	}
	json_decref(object);
	kmeta_buffer_release(&r.value);
	return status == KMETA_OK && (key->failed || value->failed) ? finding_memory(why) : status;
}
