/* SPDX-License-Identifier: Apache-2.0 */
/* kept_tags.c: keeps the unknown tagged fields of the record that made an entity. */
#include "cluster/state/kept_tags.h"

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* The key and the values follow the tags. */
struct kept_tags {
	size_t size, count;
	struct kmeta_bytes key;
	struct kmeta_unknown_tag at[];
};

static bool has_tags_key(const void *value, const void *key)
{
	return !kmeta_bytes_compare(((const struct kept_tags *)value)->key,
	                            kmeta_buffer_bytes(key));
}

static uint64_t make_tags_key(const struct kmeta_image *image, struct kmeta_buffer *key,
                              enum kmeta_entity_kind kind, const struct kmeta_fields *fields)
{
	const struct kmeta_field *topic = kmeta_fields_find(fields, "topicId"),
				 *partition = kmeta_fields_find(fields, "partitionId");

	key->size = 0;
	image_key_number(key, kind);
	if (topic)
		buffer_add(key, topic->value.bytes.data, topic->value.bytes.size);
	else
		image_key(key, kind, fields);
	if (partition)
		image_key_number(key, partition->value.integer);
	return table_hash(image->seed, key->at, key->size);
}

static struct kmeta_bytes place_tag_bytes(uint8_t **at, struct kmeta_bytes bytes)
{
	bytes.data = memcpy(*at, bytes.data, bytes.size);
	*at += bytes.size;
	return bytes;
}

static bool add_kept_tags(struct kmeta_image *image, uint64_t hash, struct kmeta_bytes key,
                          const struct kmeta_fields *fields)
{
	size_t size = sizeof(struct kept_tags) + key.size;
	struct kept_tags *kept;
	uint8_t *at;

	for (size_t i = 0; i < fields->unknown_count; i++)
		size += sizeof(*kept->at) + fields->unknown[i].value.size;
	kept = pool_get(&image->pool, size);
	if (!kept)
		return false;
	at = (uint8_t *)(kept->at + fields->unknown_count);
	*kept = (struct kept_tags){ size, fields->unknown_count, place_tag_bytes(&at, key) };
	for (size_t i = 0; i < kept->count; i++) {
		kept->at[i] = fields->unknown[i];
		kept->at[i].value = place_tag_bytes(&at, fields->unknown[i].value);
	}
	return table_add(&image->kept_tags, hash, kept);
}

enum kmeta_status kept_tags_take(struct kmeta_image *image, const struct kmeta_schema *schema,
                                 const struct kmeta_record *record, struct kmeta_finding *why)
{
	const struct record_kind *kind = record_kind(record->control, record->type);
	struct kept_tags *old;
	uint64_t hash;

	/* The tags of a change have other numbers than those of its entity. */
	if (!kind || !kind->has_entity || kinds[kind->entity].type != record->type ||
	    !kept_tags_are_wanted(image) ||
	    decode_as(schema, record, &image->fields, why) != KMETA_OK)
		return KMETA_OK;
	hash = make_tags_key(image, &image->scratch, kind->entity, &image->fields);
	old = table_find(&image->kept_tags, hash, has_tags_key, &image->scratch);
	if (old) {
		table_drop(&image->kept_tags, hash, old);
		pool_put(&image->pool, old, old->size);
	}
	return image->scratch.failed ||
	                       (image->fields.unknown_count &&
	                        !add_kept_tags(image, hash, kmeta_buffer_bytes(&image->scratch),
	                                       &image->fields))
	               ? finding_memory(why)
	               : KMETA_OK;
}

bool kept_tags_copy(struct kmeta_image *to, const struct kmeta_image *from)
{
	FOR_EACH_VALUE (struct kept_tags, kept, &from->kept_tags) {
		const struct kmeta_fields fields = { .unknown = kept->at,
			                             .unknown_count = kept->count };

		if (!add_kept_tags(to, table_hash(to->seed, kept->key.data, kept->key.size),
		                   kept->key, &fields))
			return false;
	}
	return true;
}

void kept_tags_show(const struct kmeta_image *image, struct kmeta_entity *entity,
                    struct kmeta_fields *shown, struct kmeta_buffer *key)
{
	const uint64_t hash = make_tags_key(image, key, entity->kind, entity->fields);
	struct kept_tags *kept = table_find(&image->kept_tags, hash, has_tags_key, key);

	if (!kept)
		return;
	*shown = *entity->fields;
	shown->unknown = kept->at;
	shown->unknown_count = kept->count;
	entity->fields = shown;
}
