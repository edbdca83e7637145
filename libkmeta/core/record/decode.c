/* SPDX-License-Identifier: Apache-2.0 */
/*
 * decode.c: decodes the bytes of a record into a flat array of fields, as the schema describes
 * them.
 */
#include "core/record/decode.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/unknown.h"
#include "core/base/wire.h"
#include "core/record/defined.h"
#include "core/record/dialect.h"
#include "core/record/schema.h"

enum {
	TAGS_LIMIT = 10000,   /* Kafka's limit since 4.4 */
	STRING_LIMIT = 32767, /* Kafka's limit */
	FEATURE_LEVEL = 12
};

struct decoder {
	struct wire wire;
	struct kmeta_fields *fields;
	bool flexible, ignores_tag_sizes;
	bool no_memory, is_too_large;
	const struct kmeta_schema_field *fault_field;
};

static void decode_struct(struct decoder *d, const struct kmeta_schema_field *field,
                          const struct kmeta_schema_field *end);

/* ---- the array of fields ---- */

static bool grow_fields(struct decoder *d)
{
	struct kmeta_fields *fields = d->fields;

	if (ARRAY_RESERVE(fields->at, fields->capacity, fields->capacity + 1))
		return true;
	d->no_memory = true;
	wire_fail(&d->wire, "out of memory");
	return false;
}

/*
 * Appends an entry whose bytes begin at the reader's position. NULL: out of memory, and the reader
 * has failed.
 */
static inline struct kmeta_field *push_field(struct decoder *d,
                                             const struct kmeta_schema_field *schema)
{
	struct kmeta_fields *fields = d->fields;
	struct kmeta_field *entry;

	if (fields->count == fields->capacity && !grow_fields(d))
		return NULL;
	entry = &fields->at[fields->count++];
	entry->schema = schema;
	entry->at = (uint32_t)(d->wire.at - d->wire.start);
	entry->span = 1;
	entry->flags = 0;
	entry->value.integer = 0;
	return entry;
}

/* Only arrays and unknown tags can add entries without bound, and a byte may stand for each. */
static bool has_room_for(struct decoder *d, size_t more)
{
	if (d->fields->count + d->fields->unknown_count + more <= KMETA_FIELDS_LIMIT)
		return true;
	d->is_too_large |= !d->wire.fault;
	wire_fail(&d->wire, "too many fields");
	return false;
}

static void close_entry(struct decoder *d, size_t index)
{
	struct kmeta_field *entry = &d->fields->at[index];

	entry->size = (uint32_t)(d->wire.at - d->wire.start) - entry->at;
	entry->span = (uint32_t)(d->fields->count - index);
}

struct kmeta_field *decode_append(struct kmeta_fields *fields,
                                  const struct kmeta_schema_field *schema)
{
	struct decoder d = { .wire = wire_over(NULL, 0), .fields = fields };

	return push_field(&d, schema);
}

/* ---- values ---- */

/* Reads a length or count. -1: null, if the field is nullable. */
static int64_t take_length(struct decoder *d, const struct kmeta_schema_field *field, bool element)
{
	struct wire *w = &d->wire;
	int64_t length;

	if (d->flexible)
		length = (int64_t)wire_uvarint(w) - 1;
	else
		length = field->kind == KMETA_STRING &&
		                         (element || !(field->flags & KMETA_FIELD_ARRAY))
		                 ? wire_int16(w)
		                 : wire_int32(w);
	if (length < -1)
		wire_fail(w, "negative length");
	if (length == -1 && (element || !(field->flags & KMETA_FIELD_NULLABLE)))
		wire_fail(w, "null where a value is required");
	return w->fault ? 0 : length;
}

static void take_text(struct decoder *d, struct kmeta_field *entry, bool element)
{
	const int64_t length = take_length(d, entry->schema, element);

	entry->value.bytes = (struct kmeta_bytes){ 0 };
	if (length < 0) {
		entry->flags |= KMETA_VALUE_NULL;
		return;
	}
	if (entry->schema->kind == KMETA_STRING && length > STRING_LIMIT)
		wire_fail(&d->wire, "string exceeds 32767 bytes");
	entry->value.bytes.data = wire_take(&d->wire, (size_t)length);
	if (entry->value.bytes.data)
		entry->value.bytes.size = (size_t)length;
}

static double real_of(uint64_t bits)
{
	double real;

	memcpy(&real, &bits, sizeof(real));
	return real;
}

/* Reads one value of any kind except a struct. */
static inline void take_scalar(struct decoder *d, struct kmeta_field *entry, bool element)
{
	struct wire *w = &d->wire;

	switch ((enum kmeta_kind)entry->schema->kind) {
	case KMETA_BOOL:
		entry->value.integer = wire_int8(w);
		if (entry->value.integer & ~1)
			d->fields->irregular |= KMETA_IRREGULAR_BOOLEAN;
		entry->value.integer = entry->value.integer != 0;
		break;
	case KMETA_INT8:
		entry->value.integer = wire_int8(w);
		break;
	case KMETA_INT16:
		entry->value.integer = wire_int16(w);
		break;
	case KMETA_UINT16:
		entry->value.integer = (uint16_t)wire_int16(w);
		break;
	case KMETA_INT32:
		entry->value.integer = wire_int32(w);
		break;
	case KMETA_UINT32:
		entry->value.integer = (uint32_t)wire_int32(w);
		break;
	case KMETA_INT64:
		entry->value.integer = wire_int64(w);
		break;
	case KMETA_FLOAT64:
		entry->value.real = real_of((uint64_t)wire_int64(w));
		break;
	case KMETA_UUID:
		entry->value.bytes = (struct kmeta_bytes){ wire_take(w, 16), 16 };
		break;
	case KMETA_STRING:
	case KMETA_BYTES:
		take_text(d, entry, element);
		break;
	case KMETA_STRUCT:
		break;
	}
}

/* An array of numbers or uuids becomes one entry that points to all elements. */
static void take_plain_array(struct decoder *d, struct kmeta_field *entry, size_t count)
{
	const size_t size = schema_size(entry->schema->kind);

	if (count > wire_left(&d->wire) / size) {
		wire_fail(&d->wire, "array length exceeds the remaining record size");
		return;
	}
	entry->value.bytes = (struct kmeta_bytes){ d->wire.at, count * size };
	wire_take(&d->wire, count * size);
}

static void take_array_elements(struct decoder *d, const struct kmeta_schema_field *field,
                                size_t count)
{
	if (count > wire_left(&d->wire))
		wire_fail(&d->wire, "array length exceeds the remaining record size");
	for (size_t i = 0; i < count && !d->wire.fault && has_room_for(d, count - i); i++) {
		const size_t index = d->fields->count;
		struct kmeta_field *entry = push_field(d, field);

		if (!entry)
			return;
		entry->flags = KMETA_VALUE_ELEMENT;
		if (field->kind == KMETA_STRUCT)
			decode_struct(d, field + 1, field + field->span);
		else
			take_scalar(d, entry, true);
		close_entry(d, index);
	}
}

static void take_array(struct decoder *d, size_t index)
{
	struct kmeta_field *entry = &d->fields->at[index];
	const struct kmeta_schema_field *field = entry->schema;
	const int64_t count = take_length(d, field, false);

	if (count < 0) {
		entry->flags |= KMETA_VALUE_NULL;
		entry->value.bytes = (struct kmeta_bytes){ 0 };
	} else if (schema_size(field->kind)) {
		take_plain_array(d, entry, (size_t)count);
	} else {
		entry->value.integer = count;
		take_array_elements(d, field, (size_t)count);
	}
}

static void take_field(struct decoder *d, const struct kmeta_schema_field *field)
{
	const size_t index = d->fields->count;
	struct kmeta_field *entry = push_field(d, field);

	if (!entry)
		return;
	if (field->flags & KMETA_FIELD_ARRAY) {
		take_array(d, index);
		close_entry(d, index);
	} else if (field->kind == KMETA_STRUCT) {
		decode_struct(d, field + 1, field + field->span);
		close_entry(d, index);
	} else {
		take_scalar(d, entry, false);
		entry->size = (uint32_t)(d->wire.at - d->wire.start) - entry->at;
	}
	if (d->wire.fault && !d->fault_field)
		d->fault_field = field;
}

/* ---- tag sections ---- */

bool decode_holds_default(const struct kmeta_schema_field *field, const struct kmeta_field *entry)
{
	if (field->flags & KMETA_FIELD_DEFAULT_NULL)
		return entry->flags & KMETA_VALUE_NULL;
	if (entry->flags & KMETA_VALUE_NULL)
		return false;
	if (field->flags & KMETA_FIELD_ARRAY)
		return schema_size(field->kind) ? !entry->value.bytes.size : !entry->value.integer;
	if (field->kind == KMETA_STRING || field->kind == KMETA_BYTES)
		return !entry->value.bytes.size;
	return field->kind <= KMETA_INT64 && entry->value.integer == field->default_value;
}

static void reverse(struct kmeta_field *from, struct kmeta_field *to)
{
	while (from < to) {
		const struct kmeta_field swap = *from;

		*from++ = *--to;
		*to = swap;
	}
}

/*
 * Moves the field that was just read from the end of the array to its place in the order of the
 * schema.
 */
static void place_tagged(struct kmeta_fields *fields, size_t first, size_t index)
{
	struct kmeta_field *const at = fields->at;
	const struct kmeta_schema_field *schema = at[index].schema;
	size_t target = first;

	while (target < index && at[target].schema < schema)
		target += at[target].span;
	if (target < index && at[target].schema == schema) {
		/* Kafka takes the last one if a tag is written twice. */
		const size_t span = at[target].span;

		memmove(at + target, at + target + span,
		        (fields->count - target - span) * sizeof(*at));
		fields->count -= span;
		index -= span;
	}
	if (target == index)
		return;
	reverse(at + target, at + index);
	reverse(at + index, at + fields->count);
	reverse(at + target, at + fields->count);
}

static void keep_unknown(struct decoder *d, uint32_t tag, size_t size)
{
	struct kmeta_fields *fields = d->fields;

	if (!has_room_for(d, 1))
		return;
	if (!ARRAY_RESERVE(fields->unknown, fields->unknown_capacity, fields->unknown_count + 1)) {
		d->no_memory = true;
		wire_fail(&d->wire, "out of memory");
		return;
	}
	fields->irregular |= KMETA_IRREGULAR_UNKNOWN;
	fields->unknown[fields->unknown_count].tag = tag;
	fields->unknown[fields->unknown_count].value =
		(struct kmeta_bytes){ wire_take(&d->wire, size), size };
	fields->unknown_count++;
}

static void take_tagged(struct decoder *d, const struct kmeta_schema_field *field, size_t size)
{
	struct wire *w = &d->wire;
	const uint8_t *const end = w->end;
	const size_t index = d->fields->count;

	if (!d->ignores_tag_sizes)
		w->end = w->at + size;
	take_field(d, field);
	if (w->fault)
		return;
	if (w->at != w->end && !d->ignores_tag_sizes) {
		wire_fail(w, "tagged field is shorter than its declared size");
		d->fault_field = field;
		return;
	}
	w->end = end;
	if (decode_holds_default(field, &d->fields->at[index])) {
		d->fields->at[index].flags |= KMETA_VALUE_DEFAULT;
		d->fields->irregular |= KMETA_IRREGULAR_DEFAULT;
	}
}

static const struct kmeta_schema_field *find_tag(const struct kmeta_schema_field *field,
                                                 const struct kmeta_schema_field *end, uint32_t tag)
{
	while (field < end && !(field->flags & KMETA_FIELD_TAGGED && field->tag == tag))
		field += field->span;
	return field;
}

/*
 * Reads the tag section of a struct with the fields from "field" to "end". "last" is the last field
 * in the array so far, all of which are in the order of the schema.
 */
static void take_tags(struct decoder *d, const struct kmeta_schema_field *field,
                      const struct kmeta_schema_field *end, const struct kmeta_schema_field *last,
                      size_t first)
{
	struct wire *w = &d->wire;
	const uint32_t count = wire_uvarint(w);
	const struct kmeta_schema_field *known = field;
	int64_t last_tag = -1;
	size_t index;

	if (count > wire_left(w) || count > TAGS_LIMIT)
		wire_fail(w, "tagged field count exceeds the record size");
	for (uint32_t i = 0; i < count && !w->fault; i++) {
		const uint32_t tag = wire_uvarint(w), size = wire_uvarint(w);

		if (size > wire_left(w) &&
		    (!d->ignores_tag_sizes || find_tag(field, end, tag) == end))
			wire_fail(w, "tagged field size exceeds the remaining record size");
		if (w->fault)
			return;
		if (tag <= last_tag)
			d->fields->irregular |=
				tag == last_tag ? KMETA_IRREGULAR_REPEAT : KMETA_IRREGULAR_ORDER;
		last_tag = tag;
		/* Tags are mostly in the schema's order: search from the last one first. */
		known = find_tag(known, end, tag);
		if (known == end)
			known = find_tag(field, end, tag);
		if (known == end) {
			keep_unknown(d, tag, size);
			known = field;
			continue;
		}
		index = d->fields->count;
		take_tagged(d, known, size);
		if (w->fault)
			return;
		if (!last || known > last)
			last = known;
		else
			place_tagged(d->fields, first, index);
	}
}

static void decode_struct(struct decoder *d, const struct kmeta_schema_field *field,
                          const struct kmeta_schema_field *end)
{
	const struct kmeta_schema_field *const start = field, *last = NULL;
	const size_t first = d->fields->count;

	for (; field < end && !d->wire.fault; field += field->span) {
		if (field->flags & KMETA_FIELD_TAGGED)
			continue;
		take_field(d, field);
		last = field;
	}
	if (!d->flexible || d->wire.fault)
		return;
	if (d->wire.at < d->wire.end && *d->wire.at == 0)
		d->wire.at++;
	else
		take_tags(d, start, end, last, first);
}

/* ---- records ---- */

static enum kmeta_status decode_damaged(const struct kmeta_record *record, size_t at,
                                        struct kmeta_finding *why)
{
	why->offset = record->offset;
	why->position = record->value_position >= 0 ? record->value_position + (int64_t)at
	                                            : record->position;
	return KMETA_DAMAGED;
}

/* Drops the last, incomplete field. Callers may print the fields before it. */
static void drop_last(struct kmeta_fields *fields)
{
	size_t last = 0;

	for (size_t i = 0; i < fields->count; i += fields->at[i].span)
		last = i;
	fields->count = last;
	if (fields->unknown_count && !fields->unknown[fields->unknown_count - 1].value.data)
		fields->unknown_count--;
}

static enum kmeta_status decode_layout(const struct kmeta_schema *schema,
                                       const struct kmeta_record *record, bool ignores_tag_sizes,
                                       struct kmeta_fields *fields, struct kmeta_finding *why)
{
	struct decoder d = { .wire = wire_over(record->value.data, record->value.size),
		             .fields = fields,
		             .flexible = schema->flexible,
		             .ignores_tag_sizes = ignores_tag_sizes };

	fields->schema = schema;
	fields->count = fields->unknown_count = 0;
	fields->irregular = 0;
	d.wire.at += record->body;
	decode_struct(&d, schema->fields, schema->fields ? schema->fields + schema->count : NULL);
	if (d.no_memory)
		return finding_memory(why);
	if (d.wire.fault) {
		drop_last(fields);
		finding_set(why, KMETA_BAD_FIELD, "%s version %d: %s%s%s", schema->name,
		            schema->version, d.fault_field ? d.fault_field->name : "",
		            d.fault_field ? ": " : "", d.wire.fault);
		if (d.is_too_large)
			finding_set(why, KMETA_TOO_LARGE,
			            "%s version %d: the record exceeds kmeta's limit of %d fields",
			            schema->name, schema->version, KMETA_FIELDS_LIMIT);
		return decode_damaged(record, (size_t)(d.wire.fault_at - d.wire.start), why);
	}
	if (wire_left(&d.wire)) {
		finding_set(why, KMETA_TRAILING_BYTES,
		            "%s version %d: %zu trailing bytes after the last field", schema->name,
		            schema->version, wire_left(&d.wire));
		why->size = (int64_t)wire_left(&d.wire);
		return decode_damaged(record, (size_t)(d.wire.at - d.wire.start), why);
	}
	return KMETA_OK;
}

enum kmeta_status decode_as(const struct kmeta_schema *schema, const struct kmeta_record *record,
                            struct kmeta_fields *fields, struct kmeta_finding *why)
{
	return decode_layout(schema, record, false, fields, why);
}

static enum kmeta_status frame_fault(const struct kmeta_record *record, struct kmeta_finding *why)
{
	static const char *const parts[] = { "frame version", "record type", "record version" };
	const int part = record->frame < 0 ? 0 : record->type < 0 ? 1 : 2;

	finding_set(why, KMETA_BAD_FRAME, "the %s cannot be read", parts[part]);
	return decode_damaged(record, 0, why);
}

/* Checks frame, type and version before the fields are decoded. */
static enum kmeta_status check_head(const struct kmeta_record *record, struct kmeta_finding *why)
{
	if (record->control) {
		if (record->key.size >= 4 && record->value.size >= 2)
			return KMETA_OK;
		if (record->key.size >= 4)
			finding_set(why, KMETA_BAD_FIELD, "%s: the control record has no value",
			            kmeta_type_name(true, record->type)
			                    ? kmeta_type_name(true, record->type)
			                    : "unknown type");
		else
			finding_set(why, KMETA_BAD_CONTROL_KEY,
			            "control record key is %zu bytes, expected 4",
			            record->key.size);
		return decode_damaged(record, 0, why);
	}
	if (!record->value.size) {
		finding_set(why, KMETA_NO_VALUE, "the record has %s value",
		            record->value.data ? "an empty" : "no");
		return decode_damaged(record, 0, why);
	}
	if (record->frame < 0 || record->type < 0 || record->version < 0)
		return frame_fault(record, why);
	if (record->frame > 1) {
		finding_set(why, KMETA_UNKNOWN_FRAME, "unknown frame version %d", record->frame);
		return decode_damaged(record, 0, why);
	}
	return KMETA_OK;
}

static bool has_structs(const struct kmeta_schema *schema)
{
	for (size_t i = 0; i < schema->count; i++)
		if (schema->fields[i].kind == KMETA_STRUCT)
			return true;
	return false;
}

/*
 * Kafka does not check the version of a metadata record: it reads an unknown one as the newest that
 * it knows. Only the elements of arrays refuse unknown versions (AbstractApiMessageSerde,
 * MessageDataGenerator).
 */
static bool fits_newest(const struct kmeta_record *record, struct kmeta_fields *fields)
{
	const struct schema_type *type = &schema_metadata[record->type];
	struct kmeta_finding ignored; /* the result is enough */

	return !record->control && record->frame == 1 && record->version >= type->versions_count &&
	       !has_structs(type->versions[type->versions_count - 1]) &&
	       decode_as(type->versions[type->versions_count - 1], record, fields, &ignored) ==
	               KMETA_OK;
}

enum kmeta_status decode_as_server(const struct kmeta_schema *schema,
                                   const struct kmeta_record *record, struct kmeta_fields *fields)
{
	struct kmeta_finding ignored; /* the status is enough */

	if (check_head(record, &ignored) != KMETA_OK ||
	    (record->version != schema->version && (record->control || has_structs(schema))))
		return KMETA_DAMAGED;
	return decode_layout(schema, record, true, fields, &ignored);
}

static enum kmeta_status unknown(const struct kmeta_record *record, struct kmeta_fields *fields,
                                 struct kmeta_finding *why)
{
	const char *name = record->control || kmeta_schema_find(false, record->type, 0)
	                           ? kmeta_type_name(record->control, record->type)
	                           : NULL;
	const bool fits = name && fits_newest(record, fields);

	fields->schema = NULL;
	fields->count = fields->unknown_count = 0;
	if (fits)
		finding_set(why, KMETA_LATER_VERSION,
		            "unknown version %d of %s; its bytes fit the newest known layout",
		            record->version, name);
	else if (!name)
		finding_set(why, KMETA_UNKNOWN_RECORD, "unknown %s type %d",
		            record->control ? "control" : "record", record->type);
	else
		finding_set(why, KMETA_UNKNOWN_VERSION, "unknown version %d of %s%s",
		            record->version, name, record->frame == 0 ? " in frame version 0" : "");
	return decode_damaged(record, record->body, why);
}

static void learn(struct kmeta_dialect *dialect, const struct kmeta_record *record,
                  const struct kmeta_fields *fields)
{
	const struct kmeta_schema *schema = fields->schema;
	const struct kmeta_field *level;

	/* A record that fits only an older layout shows which releases may have written it. */
	if (schema->first_release > dialect->lowest || schema->last_release < dialect->highest)
		dialect_learn(dialect, schema,
		              schema != kmeta_schema_find(record->control, record->type,
		                                          record->version));
	if (record->control || record->type != FEATURE_LEVEL ||
	    !bytes_are(fields_bytes(fields, "name"), "metadata.version"))
		return;
	level = kmeta_fields_find(fields, "featureLevel");
	if (level)
		dialect_learn_level(dialect, level->value.integer);
}

enum kmeta_status kmeta_decode(struct kmeta_dialect *dialect, const struct kmeta_record *record,
                               struct kmeta_fields *fields, struct kmeta_finding *why)
{
	const struct kmeta_schema *candidates[DIALECT_CANDIDATES];
	struct kmeta_finding first, other;
	enum kmeta_status status;
	size_t count;

	fields->schema = NULL;
	fields->count = fields->unknown_count = 0;
	status = check_head(record, why);
	if (status != KMETA_OK)
		return status;
	count = dialect_candidates(dialect, record, candidates);
	if (!count)
		return unknown(record, fields, why);
	status = decode_as(candidates[0], record, fields, &first);
	for (size_t i = 1; i < count && status == KMETA_DAMAGED; i++)
		status = decode_as(candidates[i], record, fields, &other);
	if (status == KMETA_OK) {
		learn(dialect, record, fields);
		return KMETA_OK;
	}
	/* Report the error of the first candidate, which is the most likely layout. */
	if (count > 1)
		status = decode_as(candidates[0], record, fields, &first);
	*why = first;
	return status;
}

enum kmeta_status decode_defined(const struct kmeta_record *record, struct kmeta_fields *fields,
                                 struct kmeta_finding *why)
{
	const struct definition *d = record->control ? NULL : defined_type(record->type);
	struct kmeta_finding misfit;

	if (!d || !unknown_is_code(why->code) || (uint32_t)record->version >= DEFINITION_VERSIONS ||
	    !d->versions[record->version])
		return KMETA_DAMAGED;
	if (decode_as(d->versions[record->version], record, fields, &misfit) == KMETA_OK)
		return KMETA_OK;
	snprintf(why->message, sizeof(why->message),
	         "the record does not match its definition: %.400s", misfit.message);
	fields->schema = NULL;
	fields->count = fields->unknown_count = 0;
	return KMETA_DAMAGED;
}

enum kmeta_status kmeta_decode_to_print(struct kmeta_dialect *dialect,
                                        const struct kmeta_record *record,
                                        struct kmeta_fields *fields, struct kmeta_finding *why)
{
	const enum kmeta_status status = kmeta_decode(dialect, record, fields, why);

	return status == KMETA_DAMAGED ? decode_defined(record, fields, why) : status;
}

void kmeta_fields_release(struct kmeta_fields *fields)
{
	free(fields->at);
	free(fields->unknown);
	*fields = (struct kmeta_fields){ 0 };
}

const struct kmeta_field *kmeta_fields_find(const struct kmeta_fields *fields, const char *name)
{
	/* Comparing the first letter here avoids most calls of strcmp(). */
	for (size_t i = 0; i < fields->count; i += fields->at[i].span)
		if (*fields->at[i].schema->name == *name &&
		    !strcmp(fields->at[i].schema->name, name))
			return &fields->at[i];
	return NULL;
}

const struct kmeta_schema_field *schema_field_named(const struct kmeta_schema *schema,
                                                    const char *name)
{
	for (size_t i = 0; i < schema->count; i += schema->fields[i].span)
		if (!strcmp(schema->fields[i].name, name))
			return &schema->fields[i];
	return NULL;
}

size_t kmeta_array_length(const struct kmeta_field *array)
{
	size_t size;

	if (!array || !(array->schema->flags & KMETA_FIELD_ARRAY) ||
	    array->flags & (KMETA_VALUE_NULL | KMETA_VALUE_ELEMENT))
		return 0;
	size = schema_size(array->schema->kind);
	return size ? array->value.bytes.size / size : (size_t)array->value.integer;
}

static struct kmeta_field plain_element(const struct kmeta_field *array, size_t index, size_t size)
{
	const struct kmeta_bytes all = array->value.bytes;
	struct kmeta_fields irregular = { 0 };
	struct decoder d = { .wire = wire_over(all.data + index * size, size),
		             .fields = &irregular };
	struct kmeta_field element = { .schema = array->schema,
		                       .at = array->at + array->size -
		                             (uint32_t)(all.size - index * size),
		                       .size = (uint32_t)size,
		                       .span = 1,
		                       .flags = KMETA_VALUE_ELEMENT };

	take_scalar(&d, &element, true);
	return element;
}

bool kmeta_array_get(const struct kmeta_field *array, size_t index, struct kmeta_field *element)
{
	size_t size;

	if (index >= kmeta_array_length(array) || array->schema->kind == KMETA_STRUCT)
		return false;
	size = schema_size(array->schema->kind);
	*element = size ? plain_element(array, index, size) : array[1 + index];
	return true;
}

bool decode_next_voter(const struct kmeta_fields *record, size_t *at, struct kmeta_fields *voter)
{
	const struct kmeta_field *voters = kmeta_fields_find(record, "voters");
	const size_t start = voters ? (size_t)(voters - record->at) : 0;
	struct kmeta_field *element;

	if (!voters || start + 1 + *at >= start + voters->span)
		return false;
	element = &record->at[start + 1 + *at];
	*voter = (struct kmeta_fields){ .schema = &schema_voter,
		                        .at = element + 1,
		                        .count = element->span - 1 };
	*at += element->span;
	return true;
}

bool fields_copy(struct kmeta_fields *own, const struct kmeta_fields *from)
{
	own->count = own->unknown_count = 0;
	for (size_t i = 0; i < from->count; i++) {
		struct kmeta_field *copy = decode_append(own, from->at[i].schema);

		if (!copy)
			return false;
		*copy = from->at[i];
	}
	own->schema = from->schema;
	return true;
}
