/* SPDX-License-Identifier: Apache-2.0 */
/* masked.c: finds the secrets that a text dump has replaced by a mark. */
#include "cluster/state/masked.h"

#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/print/secret.h"
#include "core/record/kind.h"

static bool is_masked(const struct kmeta_fields *fields, const struct kmeta_field *field)
{
	const enum kmeta_kind kind = (enum kmeta_kind)field->schema->kind;

	return (kind == KMETA_STRING || kind == KMETA_BYTES) &&
	       !(field->schema->flags & KMETA_FIELD_ARRAY) &&
	       secret_is_masked(fields, field, field->value.bytes);
}

uint64_t masked_by_record(const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	const int64_t identity[] = { record->offset, record->timestamp };

	for (size_t i = 0; i < fields->count; i += fields->at[i].span)
		if (is_masked(fields, &fields->at[i]))
			return record->timestamp < 0
			               ? MASKED_BY_ANY
			               : table_hash(0, identity, sizeof(identity)) | 2;
	return 0;
}

uint64_t masked_fields(const struct kmeta_entity *text, const struct kmeta_entity *other)
{
	const struct kmeta_fields *fields = text->fields;
	uint64_t bits = 0;

	for (size_t i = 0; i < fields->count; i += fields->at[i].span) {
		const char *name = fields->at[i].schema->name;
		const struct kmeta_field *value = is_masked(fields, &fields->at[i])
		                                          ? kmeta_fields_find(other->fields, name)
		                                          : NULL;

		if (value && secret_is_hidden(value, secret_is_config(other->fields)))
			bits |= kind_field_bit(text->kind, name);
	}
	return bits & partial_values(text->kind);
}

bool masked_tokens(const struct kmeta_image *a, const struct kmeta_image *b)
{
	const struct item *x = image_named_item(a, KMETA_TOKEN, SECRET_HIDDEN),
			  *y = image_named_item(b, KMETA_TOKEN, SECRET_HIDDEN);

	return a->counts[KMETA_TOKEN] && b->counts[KMETA_TOKEN] && (x || y) &&
	       !(x && y && masked_alike(x, y));
}
