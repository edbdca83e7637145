/* SPDX-License-Identifier: Apache-2.0 */
/* image.c: stores the entities of a state, and finds them by their keys. */
#include "cluster/state/image.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "cluster/state/pending.h"
#include "core/base/buffer.h"
#include "core/base/entity_path.h"
#include "core/base/port.h"
#include "core/base/wire.h"
#include "core/print/scalar.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

/* ---- the image ---- */

/* Adds the migration state "none", which every image has from the beginning. */
static bool put_no_migration(struct kmeta_image *image)
{
	static const uint8_t none[] = { 1, KMETA_ZK_MIGRATION_STATE_RECORD, 0, 0, 0 };

	return image_put_item(image, KMETA_ZK_MIGRATION, (struct kmeta_bytes){ none, 0 },
	                      (struct kmeta_bytes){ none, sizeof(none) });
}

static struct kmeta_image *new_image(const uint64_t *seed)
{
	struct kmeta_image *image = calloc(1, sizeof(*image));

	if (!image)
		return NULL;
	image->seed = seed ? *seed : (uint64_t)(uintptr_t)image;
	image->moment = (struct kmeta_moment){ .timestamp = -1, .epoch = -1 };
	image->quorum =
		(struct kmeta_quorum){ .leader = -1, .leader_epoch = -1, .kraft_version = -1 };
	image->transaction_offset = image->past.delta_base = -1;
	image->directory_ids = calloc(1, sizeof(*image->directory_ids));
	if (image->directory_ids && put_no_migration(image))
		return image;
	kmeta_image_free(image);
	return NULL;
}

struct kmeta_image *kmeta_image_new(void)
{
	return new_image(NULL);
}

struct kmeta_image *image_new_seeded(uint64_t seed)
{
	return new_image(&seed);
}

void image_swap(struct kmeta_image *a, struct kmeta_image *b)
{
	const struct image_watcher of_a = a->watcher, of_b = b->watcher;
	const struct changes_filter *chosen_a = a->chosen, *chosen_b = b->chosen;
	const struct kmeta_image content = *a;

	*a = *b;
	*b = content;
	a->watcher = of_a;
	b->watcher = of_b;
	a->files = content.files;
	a->files_min_isr = content.files_min_isr;
	a->chosen = chosen_a;
	b->chosen = chosen_b;
	a->generation = b->generation = a->generation + b->generation + 1;
}

/* Frees the memory of partitions that is not in the pool. */
static void release_partitions(struct kmeta_image *image)
{
	FOR_EACH_VALUE (struct topic, topic, &image->topics) {
		table_release(&topic->far);
		table_release(&topic->far_notes);
	}
}

void image_unwatch(struct kmeta_image *image)
{
	if (image->watcher.release)
		image->watcher.release(image->watcher.context);
	image->watcher = (struct image_watcher){ 0 };
}

void kmeta_image_free(struct kmeta_image *image)
{
	if (!image)
		return;
	image_unwatch(image);
	if (image->live)
		image->release_live(image->live);
	kmeta_image_free(image->old_settings);
	kmeta_image_free(image->changed_users);
	release_partitions(image);
	table_release(&image->topics);
	table_release(&image->names);
	table_release(&image->resources);
	table_release(&image->items);
	pool_release(&image->pool);
	directory_ids_free(image->directory_ids);
	kmeta_buffer_release(&image->voters);
	kmeta_buffer_release(&image->electors);
	kmeta_buffer_release(&image->scratch);
	kmeta_buffer_release(&image->directories);
	kmeta_buffer_release(&image->cordoned);
	free(image->rewound.snapshot);
	for (size_t kind = 0; image->rewound.uncertain && kind < KMETA_ENTITY_KINDS; kind++)
		byte_set_release(&image->rewound.uncertain[kind]);
	free(image->rewound.uncertain);
	kmeta_buffer_release(&image->rewound.ownerless);
	map_release(&image->rewound.lent);
	table_release(&image->kept_tags);
	pending_drop(image);
	kmeta_buffer_release(&image->pending);
	kmeta_buffer_release(&image->pending_name);
	kmeta_fields_release(&image->fields);
	free(image);
}

void image_forget_format(struct kmeta_image *image)
{
	size_t slot = 0;

	/* No format has these: it is a later snapshot under another name. */
	if (image->counts[KMETA_TOPIC] || image->counts[KMETA_BROKER])
		return;
	image->moment.level = 0;
	image->past_zookeeper = false;
	for (struct item *item; (item = table_next(&image->items, &slot)) != NULL;)
		if (item->kind != KMETA_VOTER && item->kind != KMETA_ZK_MIGRATION) {
			image_drop_item(image, item);
			/* A later item may have moved into its slot. */
			slot--;
		}
}

void image_note_base(struct kmeta_image *image)
{
	image->past.base = image->moment;
	image->past.base_bytes = 0;
	image->past.has_base = true;
	image->past.first_delta = ++image->past.delta;
	image_discard(&image->changed_users);
	image->past.joined_time = 0;
}

struct kmeta_moment kmeta_image_moment(const struct kmeta_image *image)
{
	return image->moment;
}

struct form_text moment_text(struct kmeta_moment moment)
{
	struct form_text text = { "@?" };

	if (moment_offset(moment) >= 0)
		snprintf(text.at, sizeof(text.at), "@%lld", (long long)moment.end_offset);
	return text;
}

int64_t kmeta_image_partial_from(const struct kmeta_image *image)
{
	return image->is_partial ? image->partial_from : -1;
}

struct kmeta_quorum kmeta_image_quorum(const struct kmeta_image *image)
{
	return image->quorum;
}

size_t kmeta_image_count(const struct kmeta_image *image, enum kmeta_entity_kind kind)
{
	return image->counts[kind];
}

int64_t kmeta_image_open_transaction(const struct kmeta_image *image)
{
	return image->transaction_offset;
}

/* ---- topics ---- */

static bool image_has_id(const void *value, const void *id)
{
	const struct topic *topic = value;

	return !memcmp(topic->id, id, IMAGE_ID);
}

static bool has_name(const void *value, const void *key)
{
	return bytes_equal(topic_name(value), *(const struct kmeta_bytes *)key);
}

struct topic *image_topic(const struct kmeta_image *image, const uint8_t *id)
{
	return table_find(&image->topics, table_hash(image->seed, id, IMAGE_ID), image_has_id, id);
}

struct topic *image_topic_named(const struct kmeta_image *image, struct kmeta_bytes name)
{
	return table_find(&image->names, table_hash(image->seed, name.data, name.size), has_name,
	                  &name);
}

struct topic *image_new_topic(struct kmeta_image *image, const uint8_t *id, struct kmeta_bytes name)
{
	struct topic *topic = pool_get(&image->pool, sizeof(*topic) + name.size);

	if (!topic)
		return NULL;
	*topic = (struct topic){ .directory_ids = image->directory_ids,
		                 .name_size = (uint32_t)name.size,
		                 .has_simple_name = name.size && scalar_is_simple(name) };
	topic->is_left_out =
		image->chosen && !image->chosen->topic(image->chosen->context, id, name);
	memcpy(topic->id, id, IMAGE_ID);
	memcpy(topic->name, name.data, name.size);
	if (!table_add(&image->topics, table_hash(image->seed, id, IMAGE_ID), topic))
		return NULL;
	image->counts[KMETA_TOPIC]++;
	return topic;
}

/* "configs" may be NULL. */
static void take_cached_settings(struct topic *topic, const struct resource *configs)
{
	topic->min_isr = configs ? configs->min_isr : 0;
	topic->storage = configs ? configs->storage : STORAGE_DISKS;
}

/* Makes a topic findable by its name. If several topics have the name, the last one is found. */
bool image_name_topic(struct kmeta_image *image, struct topic *topic)
{
	const struct kmeta_bytes name = { topic->name, topic->name_size };
	const uint64_t hash = table_hash(image->seed, name.data, name.size);
	struct topic *const before = image_topic_named(image, name);

	take_cached_settings(topic, image_resource(image, RESOURCE_TOPIC, name));
	if (before)
		table_drop(&image->names, hash, before);
	return table_add(&image->names, hash, topic);
}

bool image_add_topic(struct kmeta_image *image, const uint8_t *id, struct kmeta_bytes name)
{
	struct topic *topic = image_new_topic(image, id, name);

	return topic && image_name_topic(image, topic);
}

int topic_order(const struct topic *a, const struct topic *b)
{
	const int order = kmeta_bytes_compare(topic_name(a), topic_name(b));

	return order ? order : memcmp(a->id, b->id, IMAGE_ID);
}

/* ---- other entities ---- */

int item_order(const struct item *a, const struct item *b)
{
	if (a->kind != b->kind)
		return a->kind < b->kind ? -1 : 1;
	return kmeta_bytes_compare(key_of_item(a), key_of_item(b));
}

int items_by_key(const void *a, const void *b)
{
	return item_order(*(const struct item *const *)a, *(const struct item *const *)b);
}

struct item_key {
	enum kmeta_entity_kind kind;
	struct kmeta_bytes key;
};

static bool is_item(const void *value, const void *wanted)
{
	const struct item *item = value;
	const struct item_key *key = wanted;

	/* An empty key may be NULL. */
	return item->kind == key->kind && bytes_equal(key_of_item(item), key->key);
}

/* The highest byte of an item's hash is its kind, so that a walk need not load other items. */
enum { KIND_SHIFT = 56 };

static uint64_t item_hash(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                          struct kmeta_bytes key)
{
	return table_hash(image->seed + kind, key.data, key.size) >> (64 - KIND_SHIFT) |
	       (uint64_t)(kind + 1) << KIND_SHIFT;
}

size_t image_gather(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                    const struct item **items)
{
	const struct table_slot *s = image->items.slots, *end = s + image->items.capacity;
	size_t count = 0;

	for (; s < end && count < image->counts[kind]; s++)
		if (s->hash >> KIND_SHIFT == kind + 1 && s->value)
			items[count++] = s->value;
	return count;
}

struct item *image_item(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                        struct kmeta_bytes key)
{
	const struct item_key wanted = { kind, key };

	return table_find(&image->items, item_hash(image, kind, key), is_item, &wanted);
}

enum kmeta_status item_decode(const struct item *item, struct kmeta_fields *fields,
                              struct kmeta_finding *why)
{
	return encode_reread(kind_newest_schema(item->kind), value_of_item(item), fields, why);
}

static bool is_resource(const void *value, const void *key)
{
	const struct resource *resource = value;

	return bytes_equal((struct kmeta_bytes){ resource->key, resource->key_size },
	                   *(const struct kmeta_bytes *)key);
}

static struct resource *find_resource(const struct kmeta_image *image, struct kmeta_bytes key)
{
	return table_find(&image->resources, table_hash(image->seed, key.data, key.size),
	                  is_resource, &key);
}

/* The part of a config's key that identifies the resource: a number and a text. */
static struct kmeta_bytes resource_part(struct kmeta_bytes key)
{
	size_t size = 8;

	while (size + 1 < key.size && (key.data[size] || key.data[size + 1]))
		size += key.data[size] ? 1 : 2;
	return (struct kmeta_bytes){ key.data, size + 2 < key.size ? size + 2 : key.size };
}

static bool join_resource(struct kmeta_image *image, struct item *item, struct kmeta_bytes key)
{
	struct resource *resource = find_resource(image, key);

	if (!resource) {
		resource = pool_get(&image->pool, sizeof(*resource) + key.size);
		if (!resource)
			return false;
		*resource = (struct resource){ .key_size = key.size, .delta = image->past.delta };
		memcpy(resource->key, key.data, key.size);
		if (!table_add(&image->resources, table_hash(image->seed, key.data, key.size),
		               resource))
			return false;
	}
	item->resource = resource;
	item->next = resource->first;
	if (resource->first)
		resource->first->previous = item;
	resource->first = item;
	return true;
}

static void leave_resource(struct kmeta_image *image, struct item *item)
{
	struct resource *resource = item->resource;

	if (!resource)
		return;
	if (item->next)
		item->next->previous = item->previous;
	if (item->previous)
		item->previous->next = item->next;
	else
		resource->first = item->next;
	if (resource->first)
		return;
	table_drop(&image->resources, table_hash(image->seed, resource->key, resource->key_size),
	           resource);
	pool_put(&image->pool, resource, sizeof(*resource) + resource->key_size);
}

static bool set_value(struct kmeta_image *image, struct item *item, struct kmeta_bytes value)
{
	uint8_t *copy = item->value;

	if (item->value_size != value.size || !copy) {
		copy = pool_get(&image->pool, value.size);
		if (!copy)
			return false;
		pool_put(&image->pool, item->value, item->value_size);
	}
	memcpy(copy, value.data, value.size);
	item->value = copy;
	item->value_size = (uint32_t)value.size;
	return true;
}

static struct item *add_image_item(struct kmeta_image *image, enum kmeta_entity_kind kind,
                                   struct kmeta_bytes key, struct kmeta_bytes value)
{
	struct item *item = pool_get(&image->pool, sizeof(*item) + key.size);

	if (!item)
		return NULL;
	*item = (struct item){ .kind = kind, .key_size = (uint32_t)key.size };
	if (key.size)
		memcpy(item->key, key.data, key.size);
	if (!set_value(image, item, value) ||
	    !table_add(&image->items, item_hash(image, kind, key), item))
		return NULL;
	image->counts[kind]++;
	return kind != KMETA_CONFIG || join_resource(image, item, resource_part(key)) ? item : NULL;
}

struct stored_setting item_setting(const struct item *config)
{
	struct wire w = wire_over(config->value + IMAGE_FRAME, config->value_size - IMAGE_FRAME);
	struct stored_setting setting = { .type = wire_int8(&w) };

	setting.resource = wire_compact(&w);
	setting.name = wire_compact(&w);
	setting.value = wire_compact(&w);
	return setting;
}

uint16_t setting_replicas(struct kmeta_bytes value)
{
	char text[24] = "";
	long long number;

	if (value.size && value.size < sizeof(text))
		memcpy(text, value.data, value.size);
	number = strtoll(text, NULL, 10);
	return (uint16_t)(number < 0 ? 0 : number < UINT16_MAX ? number : UINT16_MAX);
}

static enum record_storage storage_of_value(struct kmeta_bytes value)
{
	if (bytes_are(value, SECRET_HIDDEN))
		return STORAGE_HIDDEN;
	return value.size == strlen("true") &&
	                       !strncasecmp((const char *)value.data, "true", value.size)
	               ? STORAGE_DISKLESS
	               : STORAGE_DISKS;
}

/* Caches the configs that each change of a partition needs. */
static void note_cached_setting(struct kmeta_image *image, const struct item *config, bool is_set)
{
	const struct stored_setting s = item_setting(config);
	struct resource *resource = config->resource;
	struct topic *topic;

	if (bytes_are(s.name, MIN_ISR_SETTING)) {
		resource->min_isr = is_set ? setting_replicas(s.value) : 0;
		image->has_broker_min_isr |= s.type == RESOURCE_BROKER && s.resource.size;
	} else if (bytes_are(s.name, "diskless.enable") || bytes_are(s.name, "inkless.enable")) {
		resource->storage = (uint8_t)(is_set ? storage_of_value(s.value) : STORAGE_DISKS);
	} else {
		return;
	}
	topic = s.type == RESOURCE_TOPIC ? image_topic_named(image, s.resource) : NULL;
	if (topic)
		take_cached_settings(topic, resource);
	if (s.type == RESOURCE_BROKER && !s.resource.size)
		image->min_isr = resource->min_isr;
}

/* False: out of memory. */
static bool note_fencing(struct item *broker)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding why = { .code = KMETA_SOUND };

	broker->is_fenced = item_decode(broker, &fields, &why) == KMETA_OK &&
	                    fields_integer(&fields, "fenced", 0);
	kmeta_fields_release(&fields);
	return why.code != KMETA_OUT_OF_MEMORY;
}

struct item *image_put_item(struct kmeta_image *image, enum kmeta_entity_kind kind,
                            struct kmeta_bytes key, struct kmeta_bytes value)
{
	struct item *item = image_item(image, kind, key);

	if (!item)
		item = add_image_item(image, kind, key, value);
	else if (!set_value(image, item, value))
		return NULL;
	if (item && item->resource)
		note_cached_setting(image, item, true);
	return item && kind == KMETA_BROKER && !note_fencing(item) ? NULL : item;
}

struct item *image_put_fields(struct kmeta_image *image, enum kmeta_entity_kind kind,
                              const struct kmeta_fields *fields)
{
	struct kmeta_buffer *scratch = &image->scratch;
	struct kmeta_bytes key, value;
	struct item *item;

	scratch->size = 0;
	if (!image_key(scratch, kind, fields))
		return NULL;
	key.size = scratch->size;
	encode_fields(scratch, kind_newest_schema(kind), fields);
	if (scratch->failed)
		return NULL;
	key.data = (uint8_t *)scratch->at;
	value = (struct kmeta_bytes){ key.data + key.size, scratch->size - key.size };
	item = image_put_item(image, kind, key, value);
	scratch->failed = !item;
	return item;
}

void image_drop_item(struct kmeta_image *image, struct item *item)
{
	if (!item)
		return;
	table_drop(&image->items, item_hash(image, item->kind, key_of_item(item)), item);
	if (item->resource)
		note_cached_setting(image, item, false);
	leave_resource(image, item);
	image->counts[item->kind]--;
	pool_put(&image->pool, item->value, item->value_size);
	pool_put(&image->pool, item, sizeof(*item) + item->key_size);
}

/* ---- keys ---- */

/* With the sign bit flipped, the bytes of big-endian numbers sort correctly. */
static uint64_t key_of_number(int64_t number)
{
	return htobe64((uint64_t)number ^ (uint64_t)1 << 63);
}

void image_key_number(struct kmeta_buffer *out, int64_t number)
{
	const uint64_t key = key_of_number(number);

	buffer_add(out, &key, sizeof(key));
}

struct item *image_node(const struct kmeta_image *image, enum kmeta_entity_kind kind, int32_t id)
{
	const uint64_t key = key_of_number(id);

	return image_item(image, kind, bytes_at(&key, sizeof(key)));
}

struct item *image_named_item(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                              const char *name)
{
	char room[256];
	struct kmeta_buffer key = { .at = room, .capacity = sizeof(room) };

	assert(strlen(name) <= sizeof(room) / 4);
	image_key_text(&key, bytes_of(name));
	return image_item(image, kind, kmeta_buffer_bytes(&key));
}

bool image_has_controller(const struct kmeta_image *image, int32_t id)
{
	return image_has_node(image, KMETA_CONTROLLER, id) ||
	       image_has_node(image, KMETA_VOTER, id);
}

/*
 * Text ends with two zeros, and a zero inside it is followed by 0xff, so that no key is a prefix of
 * another.
 */
void image_key_text(struct kmeta_buffer *out, struct kmeta_bytes text)
{
	const bool has_zero = text.size && memchr(text.data, 0, text.size);

	if (!has_zero)
		buffer_add(out, text.data, text.size);
	for (size_t i = 0; has_zero && i < text.size; i++) {
		buffer_char(out, (char)text.data[i]);
		if (!text.data[i])
			buffer_char(out, (char)0xff);
	}
	buffer_add(out, "\0", 2);
}

/* The default entity of a quota has a null name and sorts first. */
static void key_nullable(struct kmeta_buffer *out, const struct kmeta_field *field)
{
	const bool null = field->flags & KMETA_VALUE_NULL;

	buffer_char(out, null ? 1 : 2);
	if (!null)
		image_key_text(out, field->value.bytes);
}

void image_key_entity(struct kmeta_buffer *out, const struct kmeta_field *array)
{
	struct kmeta_bytes last = { 0 };

	for (;;) {
		const struct kmeta_field *next = NULL;

		FOR_EACH_ELEMENT (part, array) {
			const struct kmeta_field *type = part + 1;

			if (last.data && kmeta_bytes_compare(type->value.bytes, last) <= 0)
				continue;
			if (!next || kmeta_bytes_compare(type->value.bytes, next->value.bytes) < 0)
				next = type;
		}
		if (!next)
			break;
		image_key_text(out, next->value.bytes);
		key_nullable(out, next + 1);
		last = next->value.bytes;
	}
	buffer_char(out, 0);
}

bool image_key(struct kmeta_buffer *out, enum kmeta_entity_kind kind,
               const struct kmeta_fields *fields)
{
	for (size_t i = 0; i < KIND_KEYS && kinds[kind].keys[i].field; i++) {
		const struct kmeta_field *field =
			kmeta_fields_find(fields, kinds[kind].keys[i].field);

		if (!field)
			return false;
		if (field->schema->flags & KMETA_FIELD_ARRAY && field->value.integer > ENTITY_LIMIT)
			return false;
		if (field->schema->flags & KMETA_FIELD_ARRAY)
			image_key_entity(out, field);
		else if (field->schema->kind == KMETA_STRING)
			image_key_text(out, field->value.bytes);
		else if (field->schema->kind == KMETA_UUID)
			buffer_add(out, field->value.bytes.data, IMAGE_ID);
		else
			image_key_number(out, kind_known_value(kind, field->schema->name,
			                                       field->value.integer));
	}
	return true;
}

bool image_key_of_record(struct kmeta_buffer *out, const struct kmeta_record *record,
                         const struct kmeta_fields *fields, enum kmeta_entity_kind *kind)
{
	const struct record_kind *about = record_kind(record->control, record->type);

	if (!about || !about->has_entity)
		return false;
	*kind = about->entity;
	if (!about->number)
		return image_key(out, *kind, fields);
	image_key_number(out, fields_must_have(fields, about->number)->value.integer);
	return true;
}

/* ---- deleting a topic with everything that belongs to it ---- */

struct resource *image_resource(const struct kmeta_image *image, int64_t type,
                                struct kmeta_bytes name)
{
	/* Enough for the key of any legal name, so that the buffer never grows. */
	char room[1024];
	const bool fits = name.size <= sizeof(room) / 4;
	struct kmeta_buffer key = { .at = fits ? room : NULL, .capacity = fits ? sizeof(room) : 0 };
	struct resource *resource = NULL;

	image_key_number(&key, type);
	image_key_text(&key, name);
	if (!key.failed)
		resource = find_resource(image, kmeta_buffer_bytes(&key));
	if (!fits)
		kmeta_buffer_release(&key);
	return resource;
}

struct item *image_topic_configs(const struct kmeta_image *image, struct kmeta_bytes name)
{
	const struct resource *resource = image_resource(image, RESOURCE_TOPIC, name);

	return resource ? resource->first : NULL;
}

void image_next_delta(struct kmeta_image *image)
{
	image->past.delta++;
}

void image_enter_batch(struct kmeta_image *image, int64_t base_offset)
{
	if (image->past.delta_base == base_offset)
		return;
	image->past.delta_base = base_offset;
	image_next_delta(image);
}

/*
 * From 3.8 on, Kafka removes the configs of a topic only if the image before the delta had some
 * (ConfigurationsDelta). It keeps configs that were set in the same delta as the removal.
 */
static bool keeps_configs(const struct kmeta_image *image, const struct resource *resource)
{
	return resource->delta == image->past.delta && image->moment.level >= FIRST_TO_KEEP_CONFIGS;
}

static void drop_topic_configs(struct kmeta_image *image, const struct topic *topic)
{
	struct resource *resource = image_resource(image, RESOURCE_TOPIC, topic_name(topic));

	if (resource && keeps_configs(image, resource))
		return;
	/* Dropping the last one frees the resource. */
	for (struct item *item = resource ? resource->first : NULL, *next; item; item = next) {
		next = item->next;
		image_drop_item(image, item);
	}
}

void image_drop_bare_topic(struct kmeta_image *image, struct topic *topic)
{
	const struct kmeta_bytes name = { topic->name, topic->name_size };

	image->generation++;
	image_drop_partitions(image, topic);
	if (image_topic_named(image, name) == topic)
		table_drop(&image->names, table_hash(image->seed, name.data, name.size), topic);
	table_drop(&image->topics, table_hash(image->seed, topic->id, IMAGE_ID), topic);
	image->counts[KMETA_TOPIC]--;
	pool_put(&image->pool, topic, sizeof(*topic) + topic->name_size);
}

void image_drop_topic(struct kmeta_image *image, struct topic *topic)
{
	drop_topic_configs(image, topic);
	image_drop_bare_topic(image, topic);
}

bool image_has_replica(const struct kmeta_image *image, int32_t broker)
{
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (partition, topic)
			if (wire_has32(partition_numbers(partition, PARTITION_REPLICAS), broker))
				return true;
	return false;
}

int64_t image_entities(const struct kmeta_image *image)
{
	int64_t all = 0;

	for (size_t kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		all += (int64_t)image->counts[kind];
	return all;
}

int32_t image_migration(const struct kmeta_image *image)
{
	const struct item *item = image_item(image, KMETA_ZK_MIGRATION, bytes_of(""));

	return item && !item->unknown ? item->value[IMAGE_FRAME] : -1;
}
