/* SPDX-License-Identifier: Apache-2.0 */
/*
 * test_partition_record.c: the fast path for records of partitions gets the same values as decoding
 * them. Tests every such record of testdata, also with a changed byte. CORPUS names more logs.
 */
#include <ftw.h>
#include <stdlib.h>
#include <string.h>

#include <criterion/criterion.h>
#include <kmeta.h>

#include "cluster/state/partition_record.h"

enum { LONGEST = 1 << 12, VARIANTS = 3 };

static size_t scanned, decoded;

static void expect_same(const struct partition_record *a, const struct partition_record *b)
{
	cr_assert_eq(a->schema, b->schema);
	cr_assert_eq(a->topic_id, b->topic_id);
	cr_assert_eq(a->id, b->id);
	cr_assert_eq(a->sets, b->sets);
	cr_assert_eq(a->state.leader, b->state.leader);
	cr_assert_eq(a->state.leader_epoch, b->state.leader_epoch);
	cr_assert_eq(a->state.partition_epoch, b->state.partition_epoch);
	cr_assert_eq(a->state.recovery_state, b->state.recovery_state);
	cr_assert_eq(a->state.given, b->state.given);
	for (size_t i = 0; i < PARTITION_ARRAYS; i++) {
		cr_assert_eq(a->state.arrays[i].size, b->state.arrays[i].size);
		if (a->state.arrays[i].size)
			cr_assert_eq(a->state.arrays[i].data, b->state.arrays[i].data);
	}
}

struct pass {
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct partition_scanner scanner;
	struct partition_layout layouts[2];
};

static void compare(struct pass *p, const struct kmeta_record *record)
{
	const struct kmeta_dialect before = p->dialect;
	struct partition_record quick, slow;
	struct partition_scan scan;
	struct kmeta_finding why;
	const bool is_usual = partition_record_scan(&scan, &p->scanner, &p->dialect, record);
	const bool is_sound = kmeta_decode(&p->dialect, record, &p->fields, &why) == KMETA_OK;

	decoded += is_sound;
	if (!is_usual)
		return;
	scanned++;
	cr_assert(is_sound, "%s", why.message);
	cr_assert(!p->fields.irregular);
	cr_assert(!memcmp(&before, &p->dialect, sizeof(before)));
	partition_record_take(&slow, p->layouts, &p->fields);
	partition_record_expand(&quick, &scan, record);
	expect_same(&quick, &slow);
}

/*
 * Copies the value to memory of the exact size, so that the sanitizer notices a read after its end.
 */
static void compare_changed(struct pass *p, const struct kmeta_record *record)
{
	const struct kmeta_dialect dialect = p->dialect;
	struct kmeta_record other = *record;

	for (size_t i = 0; i < VARIANTS && record->value.size <= LONGEST; i++) {
		const size_t place = record->body + (size_t)(record->offset * 7 + (int64_t)i * 5) %
		                                            (record->value.size - record->body);
		const size_t size = i ? record->value.size : place + 1;
		uint8_t *copy = malloc(size);

		cr_assert(copy);
		memcpy(copy, record->value.data, size);
		copy[place] ^= (uint8_t)(1 << (record->offset + (int64_t)i) % 8);
		other.value = (struct kmeta_bytes){ copy, size };
		compare(p, &other);
		p->dialect = dialect;
		free(copy);
	}
}

static int compare_file(const char *path, const struct stat *st, int type, struct FTW *at)
{
	const char *end = strrchr(path, '.');
	struct pass p = { 0 };
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_record record;
	struct kmeta_finding why;
	enum kmeta_status status;

	(void)st;
	(void)at;
	if (type != FTW_F || !end ||
	    (strcmp(end, ".log") != 0 && strcmp(end, ".checkpoint") != 0) ||
	    kmeta_source_open(&source, path, NULL, &why) != KMETA_OK)
		return 0;
	cr_assert(kmeta_dialect_init(&p.dialect, NULL));
	while ((status = kmeta_source_next(source, &batch, &why)) != KMETA_END &&
	       status != KMETA_FAILED) {
		struct kmeta_cursor cursor = { 0 };

		while (status == KMETA_OK &&
		       kmeta_batch_next(&batch, &cursor, &record, &why) == KMETA_OK) {
			if (record_is_about_partition(&record) && record.value.size > record.body) {
				compare_changed(&p, &record);
				compare(&p, &record);
			} else {
				(void)!kmeta_decode(&p.dialect, &record, &p.fields, &why);
			}
		}
	}
	kmeta_source_close(source);
	kmeta_fields_release(&p.fields);
	return 0;
}

Test(partition_record, same_from_bytes_and_from_fields, .timeout = 300)
{
	const char *corpus = getenv("CORPUS");

	cr_assert_eq(nftw(getenv("TESTDATA"), compare_file, 20, FTW_PHYS), 0);
	if (corpus)
		nftw(corpus, compare_file, 20, FTW_PHYS);
	/*
	 * Only records of release 2.8, of the first releases of a version, and damaged ones are
	 * unusual.
	 */
	cr_assert_gt(scanned, decoded / 2);
}

/* Returns the attributes of a layout and of its older ones, as bits. */
static uint32_t attributes_of(const struct kmeta_schema *schema)
{
	uint32_t attributes = schema->older ? attributes_of(schema->older) : 0;

	for (size_t i = 0; i < schema->count; i++) {
		const uint8_t attribute = partition_attribute_of(schema->fields[i].name);

		cr_expect_neq(attribute, ATTRIBUTE_OTHER,
		              "a state would lose the field %s of %s version %d: add it to "
		              "partition_fields in state/partition_record.c, as \"Add a field of "
		              "partitions\" in docs/recipes.md describes",
		              schema->fields[i].name, schema->name, schema->version);
		attributes |= UINT32_C(1) << attribute;
	}
	return attributes;
}

/* A state packs the fields of partitions. Any other field would vanish from diff and recover. */
Test(partition_record, a_state_keeps_every_field_of_every_layout)
{
	static const int32_t types[] = { KMETA_PARTITION_RECORD, KMETA_PARTITION_CHANGE_RECORD };
	uint32_t seen = 0;

	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++)
		for (int32_t version = 0; kmeta_schema_find(false, types[i], version); version++)
			seen |= attributes_of(kmeta_schema_find(false, types[i], version));
	for (size_t i = 0; i < PARTITION_FIELDS; i++)
		cr_expect(seen >> partition_fields[i].attribute & 1, "no record has the field %s",
		          partition_fields[i].name);
}
