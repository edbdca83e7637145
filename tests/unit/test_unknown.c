/* SPDX-License-Identifier: Apache-2.0 */
/* test_unknown.c: a release reads enum values that it does not know as 0. */
#include <string.h>

#include <criterion/criterion.h>

#include <kmeta.h>

#include "core/record/kind.h"

#include "apply.h"
#include "rows.h"

enum { LEVEL_OF_3_9 = 21, LEVEL_OF_4_1 = 27 };

static void apply_level(struct kmeta_image *image, int level)
{
	struct made value = { 0 };

	put_head(&value, KMETA_FEATURE_LEVEL_RECORD, 0);
	put_compact(&value, BYTES("metadata.version"));
	put_byte(&value, 0);
	put_byte(&value, level);
	put_byte(&value, 0);
	apply_value(image, &value);
}

/* "text" NULL removes the setting. */
static void apply_config(struct kmeta_image *image, int type, const char *text)
{
	struct made value = { 0 };

	put_head(&value, KMETA_CONFIG_RECORD, 0);
	put_byte(&value, type);
	put_compact(&value, BYTES("some"));
	put_compact(&value, BYTES("key"));
	if (text)
		put_compact(&value, (struct kmeta_bytes){ (const uint8_t *)text, strlen(text) });
	else
		put_byte(&value, 0);
	put_byte(&value, 0);
	apply_value(image, &value);
}

static void apply_acl(struct kmeta_image *image, int operation)
{
	struct made value = { 0 };
	uint8_t id[16];

	set_id(id, 1);
	put_head(&value, KMETA_ACCESS_CONTROL_ENTRY_RECORD, 0);
	put(&value, id, sizeof(id));
	put_byte(&value, 5);
	put_compact(&value, BYTES("some"));
	put_byte(&value, 3);
	put_compact(&value, BYTES("User:a"));
	put_compact(&value, BYTES("*"));
	put_byte(&value, operation);
	put_byte(&value, 3);
	put_byte(&value, 0);
	apply_value(image, &value);
}

/* Returns a number of the only entity of a kind. */
static int64_t only_number(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                           const char *field)
{
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity entity;
	struct kmeta_finding why;
	int64_t number;

	cr_assert_eq(kmeta_image_count(image, kind), 1);
	cr_assert_eq(kmeta_walk_open_kind(&walk, image, kind, NULL, 0, &why), KMETA_OK);
	cr_assert_eq(kmeta_walk_next(walk, &entity, &why), KMETA_OK);
	number = kmeta_fields_find(entity.fields, field)->value.integer;
	kmeta_walk_close(walk);
	return number;
}

static const struct {
	int level, type, shown;
	size_t left; /* how many remain of this one and one of type 0 with the same name */
} resources[] = {
	{ LEVEL_OF_3_9, RESOURCE_GROUP, 0, 1 },
	{ LEVEL_OF_4_1, RESOURCE_GROUP, RESOURCE_GROUP, 2 },
	{ LEVEL_OF_3_9, 77, 0, 1 },
	{ LEVEL_OF_4_1, 77, 0, 1 },
	{ LEVEL_OF_3_9, RESOURCE_CLIENT_METRICS, RESOURCE_CLIENT_METRICS, 2 },
};

ROWS(unknown, resources_of_settings, resources)
ParameterizedTest(const size_t *row, unknown, resources_of_settings)
{
	struct kmeta_image *image = kmeta_image_new();
	const int type = resources[*row].type;

	cr_assert(image);
	apply_level(image, resources[*row].level);
	apply_config(image, type, "a");
	cr_expect_eq(only_number(image, KMETA_CONFIG, "resourceType"), resources[*row].shown);
	apply_config(image, 0, "b");
	cr_expect_eq(kmeta_image_count(image, KMETA_CONFIG), resources[*row].left);
	apply_config(image, type, "c");
	cr_expect_eq(kmeta_image_count(image, KMETA_CONFIG), resources[*row].left);
	apply_config(image, type, NULL);
	cr_expect_eq(kmeta_image_count(image, KMETA_CONFIG), resources[*row].left - 1);
	kmeta_image_free(image);
}

static const struct {
	int level, operation, shown;
} operations[] = {
	{ LEVEL_OF_3_9, ACL_TWO_PHASE_COMMIT, 0 },
	{ LEVEL_OF_4_1, ACL_TWO_PHASE_COMMIT, ACL_TWO_PHASE_COMMIT },
	{ LEVEL_OF_3_9, ACL_TWO_PHASE_COMMIT - 1, ACL_TWO_PHASE_COMMIT - 1 },
	{ LEVEL_OF_4_1, ACL_TWO_PHASE_COMMIT + 1, 0 },
};

ROWS(unknown, operations_of_acls, operations)
ParameterizedTest(const size_t *row, unknown, operations_of_acls)
{
	struct kmeta_image *image = kmeta_image_new();

	cr_assert(image);
	apply_level(image, operations[*row].level);
	apply_acl(image, operations[*row].operation);
	cr_expect_eq(only_number(image, KMETA_ACL, "operation"), operations[*row].shown);
	kmeta_image_free(image);
}
