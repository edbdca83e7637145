/* SPDX-License-Identifier: Apache-2.0 */
/* test_from_json.c: a record that is printed as JSON and encoded again has the same bytes. SEED chooses other values. */
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>

#include <criterion/criterion.h>
#include <kmeta.h>

#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "core/record/from_json.h"
#include "core/record/schema.h"
#include "rows.h"

static size_t records_compared;

static void print_as_json(struct kmeta_buffer *json, const struct kmeta_batch *batch,
                          const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	json->size = 0;
	kmeta_json(json, &(struct kmeta_line){ .batch = batch, .record = record, .fields = fields },
	           KMETA_SHOW_SECRETS);
}

static void expect_same_bytes(const struct kmeta_batch *batch, const struct kmeta_record *record,
                              const struct kmeta_fields *fields)
{
	struct json_record again = { .release = record->frame || record->control
		                                        ? fields->schema->last_release
		                                        : 0 };
	struct kmeta_buffer json = { 0 };
	struct kmeta_finding why;
	json_t *object = NULL;

	print_as_json(&json, batch, record, fields);
	cr_assert_eq(json_record_parse(&object, kmeta_buffer_bytes(&json), &why), KMETA_OK,
	             "%s: %s", batch->file, why.message);
	cr_assert_eq(json_record_encode(&again, object, &why), KMETA_OK, "%s: %s", batch->file,
	             why.message);
	cr_assert_eq(kmeta_bytes_compare(kmeta_buffer_bytes(&again.value), record->value), 0,
	             "%s: %.*s", batch->file, (int)json.size, json.at);
	cr_assert_eq(again.type, record->control ? record->type : -1);
	records_compared++;
	json_decref(object);
	kmeta_buffer_release(&again.value);
	kmeta_buffer_release(&json);
}

static int compare_file(const char *path, const struct stat *st, int type, struct FTW *at)
{
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_dialect dialect;
	struct kmeta_finding why;
	struct kmeta_batch batch;
	int64_t offset;

	(void)st, (void)at;
	if (type != FTW_F || kmeta_file_named(path, &offset) == KMETA_NAMED_OTHERWISE ||
	    kmeta_source_open(&source, path, NULL, &why) != KMETA_OK)
		return 0;
	cr_assert(kmeta_dialect_init(&dialect, NULL));
	while (kmeta_source_next(source, &batch, &why) == KMETA_OK) {
		struct kmeta_cursor cursor = { 0 };
		struct kmeta_record record;

		while (kmeta_batch_next(&batch, &cursor, &record, &why) == KMETA_OK)
			if (kmeta_decode(&dialect, &record, &fields, &why) == KMETA_OK &&
			    !fields.unknown_count)
				expect_same_bytes(&batch, &record, &fields);
	}
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
	return 0;
}

Test(from_json, every_record_that_kafka_wrote, .timeout = 300)
{
	static const char *const folders[] = { "real", "generated" };
	char path[4096];

	for (size_t i = 0; i < COUNT(folders); i++) {
		snprintf(path, sizeof(path), "%s/%s", getenv("TESTDATA"), folders[i]);
		cr_assert_eq(nftw(path, compare_file, 20, FTW_PHYS), 0);
	}
	cr_expect_gt(records_compared, 10000);
}

/* ---- every layout, with values by lot ---- */

static json_t *struct_by_lot(unsigned *lot, const struct kmeta_schema_field *first, size_t count);

static json_t *element_by_lot(unsigned *lot, const struct kmeta_schema_field *field)
{
	static const char *const strings[] = { "a", "\"\\\n", "größe \U0001F600" };
	static const char *const bytes[] = { "AA==", "+/8=", "AAECAwQF" };
	const size_t bits = 8 * schema_size(field->kind), pick = (size_t)rand_r(lot) % 3;
	const bool is_signed = field->kind != KMETA_UINT16 && field->kind != KMETA_UINT32;

	switch (field->kind) {
	case KMETA_BOOL:
		return json_boolean(field->flags & KMETA_FIELD_TAGGED ? !field->default_value
		                                                      : pick);
	case KMETA_FLOAT64:
		return pick ? json_real(rand_r(lot) / 7.0) : json_string("-Infinity");
	case KMETA_UUID:
		return json_string(pick ? "6Iw0X54eRwa0cl6YaNpYAg" : "-_-_-_-_-_-_-_-_-_-_-w");
	case KMETA_STRING:
		return json_string(strings[pick]);
	case KMETA_BYTES:
		return json_string(bytes[pick]);
	case KMETA_STRUCT:
		return struct_by_lot(lot, field + 1, field->span - 1u);
	default:
		/* The ends of the range are no defaults, which are not printed. */
		return json_integer((json_int_t)(UINT64_MAX >> (64 - bits + is_signed)) *
		                            (pick || !is_signed ? 1 : -1) -
		                    (!pick && is_signed));
	}
}

static json_t *struct_by_lot(unsigned *lot, const struct kmeta_schema_field *first, size_t count)
{
	json_t *object = json_object();

	for (size_t i = 0; i < count; i += first[i].span) {
		const struct kmeta_schema_field *field = &first[i];
		const bool is_tagged = field->flags & KMETA_FIELD_TAGGED;
		json_t *value;

		if (is_tagged && rand_r(lot) % 2)
			continue;
		if (!is_tagged && field->flags & KMETA_FIELD_NULLABLE && rand_r(lot) % 3 == 0)
			value = json_null();
		else
			value = field->flags & KMETA_FIELD_ARRAY ? json_array()
			                                         : element_by_lot(lot, field);
		for (int n = rand_r(lot) % 20 + is_tagged; json_is_array(value) && n > 0; n--)
			json_array_append_new(value, element_by_lot(lot, field));
		json_object_set_new(object, field->name, value);
	}
	return object;
}

static void expect_same_json(unsigned *lot, const struct kmeta_schema *schema)
{
	json_t *data = struct_by_lot(lot, schema->fields, schema->count), *again = NULL;
	json_t *object = json_pack("{sssiso}", "type", schema->name, "version", schema->version,
	                           "data", data);
	struct json_record made = { .release = schema->last_release };
	struct kmeta_record record = { .type = schema->type,
		                       .version = schema->version,
		                       .control = schema->control,
		                       .frame = !schema->control && schema->last_release };
	struct kmeta_fields fields = { 0 };
	struct kmeta_buffer json = { 0 };
	struct kmeta_finding why;

	cr_assert_eq(json_record_encode(&made, object, &why), KMETA_OK, "%s", why.message);
	record.value = kmeta_buffer_bytes(&made.value);
	record.body = !schema->control ? 3 : schema->flexible ? 0 : 2;
	cr_assert_eq(decode_as(schema, &record, &fields, &why), KMETA_OK, "%s: %s", schema->name,
	             why.message);
	kmeta_fields_json(&json, &fields, KMETA_SHOW_SECRETS);
	cr_assert_eq(json_record_parse(&again, kmeta_buffer_bytes(&json), &why), KMETA_OK);
	cr_assert(json_equal(again, data), "%s: %.*s", schema->name, (int)json.size, json.at);
	records_compared++;
	json_decref(again);
	json_decref(object);
	kmeta_fields_release(&fields);
	kmeta_buffer_release(&json);
	kmeta_buffer_release(&made.value);
}

Test(from_json, every_layout_with_values_by_lot, .timeout = 300)
{
	enum { TRIALS = 20, VERSIONS = 10 };
	const char *seed = getenv("SEED");
	unsigned lot = seed ? (unsigned)strtoul(seed, NULL, 10) : 1;

	for (int32_t n = 0; n < 2 * VERSIONS * kmeta_types_end(); n++)
		for (const struct kmeta_schema *s =
		             kmeta_schema_find(n % 2, n / 2 / VERSIONS, n / 2 % VERSIONS);
		     s; s = s->older)
			for (int trial = 0; trial < TRIALS; trial++)
				expect_same_json(&lot, s);
	cr_expect_gt(records_compared, 60 * TRIALS);
}

/* ---- the exported call ---- */

#define TOPIC_WITH(data) "{\"type\":\"TOPIC_RECORD\",\"version\":0,\"data\":{" data "}}"

static const struct {
	const char *json, *message;
} refusals[] = {
	{ TOPIC_WITH("\"name\":\"a\""), "'topicId' of TOPIC_RECORD is missing" },
	{ TOPIC_WITH("\"name\":\"a\",\"topicID\":\"6Iw0X54eRwa0cl6YaNpYAg\""),
	  "no field 'topicID'" },
	{ TOPIC_WITH("\"name\":null,\"topicId\":\"6Iw0X54eRwa0cl6YaNpYAg\""), "'name'" },
	{ TOPIC_WITH("\"name\":\"a\",\"topicId\":\"6Iw0\""), "'topicId'" },
	{ "{\"type\":\"FENCE_BROKER_RECORD\",\"version\":0,\"data\":{\"id\":2147483648,\"epoch\":0}}",
	  "to 2147483647" },
	{ "{\"type\":\"TOPIC_RECORD\",\"version\":9,\"data\":{}}", "'TOPIC_RECORD' version 9" },
	{ "{\"type\":\"REMOVE_DELEGATION_TOKEN_RECORD\",\"version\":0,\"data\":{\"tokenId\":\"[hidden]\"}}",
	  "--show-secrets" },
	{ "{\"type\":", "JSON" },
	{ "{\"version\":0,\"version\":1}", "duplicate" },
	{ "{\"version\":01}", "JSON" },
	{ "{\"version\":1,}", "JSON" },
	{ "[]", "'data'" },
};

ROWS(from_json, refuses, refusals)
ParameterizedTest(const size_t *row, from_json, refuses)
{
	struct kmeta_buffer key = { 0 }, value = { 0 };
	struct kmeta_finding why;

	cr_assert_eq(kmeta_record_from_json(&key, &value, refusals[*row].json,
	                                    strlen(refusals[*row].json), &why),
	             KMETA_FAILED);
	cr_expect(why.code == KMETA_BAD_FIELD && strstr(why.message, refusals[*row].message), "%s",
	          why.message);
	cr_expect(!key.size && !value.size);
}

Test(from_json, a_control_record_has_a_key)
{
	static const char json[] =
		"{\"type\":\"SNAPSHOT_FOOTER\",\"version\":0,\"data\":{\"version\":0}}";
	struct kmeta_buffer key = { 0 }, value = { 0 };
	struct kmeta_finding why;

	cr_assert_eq(kmeta_record_from_json(&key, &value, json, strlen(json), &why), KMETA_OK);
	cr_expect(key.size == 4 && !memcmp(key.at, "\0\0\0\4", 4));
	cr_expect(value.size == 3 && !memcmp(value.at, "\0\0\0", 3));
	kmeta_buffer_release(&key);
	kmeta_buffer_release(&value);
}
