/* SPDX-License-Identifier: Apache-2.0 */
/* entities.c: sets single entities of a state. */
#include "repair/rewrite/entities.h"

#include "core/base/buffer.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

enum { MOST_FIELDS = 4 };

/* The values are those of the newest layout, in its order. */
struct new_entity {
	enum kmeta_entity_kind kind;
	struct kmeta_field at[MOST_FIELDS];
	size_t count;
	struct kmeta_buffer key;
};

/* Returns the item with its key. NULL: there is none. */
static struct item *find_new_entity(const struct kmeta_image *image, struct new_entity *e)
{
	const struct kmeta_schema *schema = kind_newest_schema(e->kind);
	const struct kmeta_fields fields = { .schema = schema, .at = e->at, .count = e->count };

	for (size_t i = 0; i < e->count; i++) {
		e->at[i].schema = &schema->fields[i];
		e->at[i].span = 1;
	}
	return image_key(&e->key, e->kind, &fields) && !e->key.failed
	               ? image_item(image, e->kind, kmeta_buffer_bytes(&e->key))
	               : NULL;
}

static bool put_new_entity(struct kmeta_image *image, struct new_entity *e, bool replaces)
{
	const struct kmeta_fields fields = { .at = e->at, .count = e->count };
	struct kmeta_buffer value = { 0 };
	bool room = true;

	if (!find_new_entity(image, e) || replaces) {
		encode_fields(&value, kind_newest_schema(e->kind), &fields);
		room = !value.failed && !e->key.failed &&
		       image_put_item(image, e->kind, kmeta_buffer_bytes(&e->key),
		                      kmeta_buffer_bytes(&value));
	}
	kmeta_buffer_release(&value);
	kmeta_buffer_release(&e->key);
	return room;
}

bool entities_set_feature(struct kmeta_image *image, const char *name, int64_t level)
{
	struct new_entity e = { .kind = KMETA_FEATURE,
		                .at = { { .value.bytes = bytes_of(name) },
		                        { .value.integer = level } },
		                .count = 2 };
	struct item *item = level ? NULL : image_named_item(image, KMETA_FEATURE, name);

	image_drop_item(image, item);
	if (!strcmp(name, "metadata.version"))
		image->moment.level = level;
	return !level || put_new_entity(image, &e, true);
}

bool entities_set_topic_config(struct kmeta_image *image, struct kmeta_bytes topic,
                               const char *name, const char *value, bool replaces)
{
	struct new_entity e = { .kind = KMETA_CONFIG,
		                .at = { { .value.integer = RESOURCE_TOPIC },
		                        { .value.bytes = topic },
		                        { .value.bytes = bytes_of(name) },
		                        { .value.bytes = bytes_of(value) } },
		                .count = 4 };

	return put_new_entity(image, &e, replaces);
}

/* A snapshot names no broker and no broker epoch. */
bool entities_set_next_producer_id(struct kmeta_image *image, int64_t next)
{
	struct new_entity e = { .kind = KMETA_PRODUCER_IDS,
		                .at = { { .value.integer = -1 },
		                        { .value.integer = -1 },
		                        { .value.integer = next } },
		                .count = 3 };

	return put_new_entity(image, &e, true);
}
