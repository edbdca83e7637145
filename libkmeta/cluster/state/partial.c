/* SPDX-License-Identifier: Apache-2.0 */
/* partial.c: tracks what is unknown in the state of a log that starts late. */
#include "cluster/state/partial.h"

#include <stdlib.h>
#include <string.h>

#include "cluster/state/partition_record.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/print/forms.h"
#include "core/print/scalar.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

void partial_begin(struct kmeta_image *image, int64_t offset)
{
	image->is_partial = true;
	image->partial_from = offset;
}

bool partial_excuses(const struct kmeta_image *image, enum kmeta_code code)
{
	return image->is_partial &&
	       (code == KMETA_UNKNOWN_TOPIC || code == KMETA_UNKNOWN_PARTITION ||
	        code == KMETA_UNKNOWN_BROKER || code == KMETA_UNKNOWN_ACL ||
	        code == KMETA_NOTHING_THERE);
}

static unsigned unknown_kinds_of_topic(const struct topic *topic)
{
	if (topic->is_incomplete)
		return PARTIAL_KINDS_OF_TOPIC;
	FOR_EACH_PARTITION (partition, topic)
		if (partition->unknown)
			return 1u << KMETA_PARTITION;
	return 0;
}

unsigned partial_kinds(const struct kmeta_image *image)
{
	unsigned found = 0;

	if (!partial_is_rewound(image))
		return image->is_partial ? ~0u : 0;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		found |= unknown_kinds_of_topic(topic);
	FOR_EACH_VALUE (const struct item, item, &image->items)
		if (item->unknown)
			found |= 1u << item->kind;
	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (partial_uncertain_count(image, kind))
			found |= 1u << kind;
	return found;
}

enum kmeta_status partial_describe(const struct kmeta_image *image, const char *advice,
                                   unsigned flags, struct kmeta_finding *why)
{
	finding_set(
		why, KMETA_MISSING_RECORDS,
		"some values are unknown before the %s snapshot; the state is complete from @%lld (%s)%s",
		image->rewound.follows_hole ? "next" : "oldest",
		(long long)image->rewound.complete.end_offset,
		form_time(image->rewound.complete.timestamp, flags).at, advice);
	return KMETA_FAILED;
}

enum kmeta_status partial_refuse(const struct kmeta_image *image, struct kmeta_finding *why)
{
	return partial_is_rewound(image) ? partial_describe(image, "; a complete state is required",
	                                                    KMETA_SHOW_UTC, why)
	                                 : KMETA_OK;
}

/* NULL: out of memory. */
static struct byte_set *uncertain_keys(struct kmeta_image *image, enum kmeta_entity_kind kind)
{
	struct rewound *r = &image->rewound;

	if (!r->uncertain)
		r->uncertain = calloc(KMETA_ENTITY_KINDS, sizeof(*r->uncertain));
	return r->uncertain ? &r->uncertain[kind] : NULL;
}

struct lent_name {
	size_t size;
	uint8_t bytes[];
};

/* An ID never gets another name, so the first one stays. */
static bool lend_name(struct kmeta_image *to, struct kmeta_bytes id, struct kmeta_bytes name)
{
	struct lent_name *lent = map_get(&to->rewound.lent, id, sizeof(*lent) + name.size);

	if (lent && !lent->size && name.size) {
		lent->size = name.size;
		memcpy(lent->bytes, name.data, name.size);
	}
	return lent;
}

bool partial_lend_names(struct kmeta_image *to, struct kmeta_image *from)
{
	const struct map own = to->rewound.lent;

	to->rewound.lent = from->rewound.lent;
	from->rewound.lent = own;
	FOR_EACH_VALUE (const struct topic, topic, &from->topics)
		if (!topic->is_unnamed && topic->name_size &&
		    !lend_name(to, bytes_at(topic->id, IMAGE_ID), topic_name(topic)))
			return false;
	return true;
}

bool partial_has_lent_name(const struct kmeta_image *image, struct kmeta_bytes name)
{
	FOR_EACH_VALUE (const struct lent_name, lent, &image->rewound.lent.table)
		if (bytes_equal(bytes_at(lent->bytes, lent->size), name))
			return true;
	return false;
}

bool partial_copy(struct kmeta_image *to, const struct kmeta_image *from)
{
	const struct rewound *r = &from->rewound;

	to->is_partial = from->is_partial;
	to->partial_from = from->partial_from;
	for (enum kmeta_entity_kind kind = 0; r->uncertain && kind < KMETA_ENTITY_KINDS; kind++) {
		struct byte_set *keys = uncertain_keys(to, kind);

		if (keys)
			byte_set_add_all(keys, &r->uncertain[kind]);
		if (!keys || keys->failed)
			return false;
	}
	if (!r->snapshot && !r->is_empty_run)
		return true;
	FOR_EACH_VALUE (const struct lent_name, lent, &r->lent.table)
		if (!lend_name(to, map_key(lent), bytes_at(lent->bytes, lent->size)))
			return false;
	to->rewound.snapshot = r->snapshot ? strdup(r->snapshot) : NULL;
	to->rewound.complete = r->complete;
	to->rewound.is_empty_run = r->is_empty_run;
	to->rewound.follows_hole = r->follows_hole;
	to->rewound.renewal = r->renewal;
	to->rewound.clearings = r->clearings;
	buffer_add(&to->rewound.ownerless, r->ownerless.at, r->ownerless.size);
	return (to->rewound.snapshot || !r->snapshot) && !to->rewound.ownerless.failed;
}

/* ---- making things unknown ---- */

/* Kafka allows no question mark in a topic's name, so "?ID" cannot be a real one. */
struct topic *partial_topic(struct kmeta_image *image, const uint8_t *id)
{
	const struct lent_name *lent = map_find(&image->rewound.lent, bytes_at(id, IMAGE_ID));
	const bool is_lent = lent && !image_topic_named(image, bytes_at(lent->bytes, lent->size));
	char mark[1 + UUID_TEXT] = "?";
	struct topic *topic = image_new_topic(
		image, id,
		is_lent ? bytes_at(lent->bytes, lent->size)
			: bytes_at(mark, (size_t)(uuid_print(mark + 1, id) - mark)));

	if (!topic || (is_lent && !image_name_topic(image, topic)))
		return NULL;
	topic->is_incomplete = true;
	topic->is_unnamed = !is_lent;
	return topic;
}

struct partition *partial_partition(struct kmeta_image *image, struct topic *topic, int32_t id)
{
	static const struct partition_state nothing = { .leader = NO_LEADER,
		                                        .given = PARTITION_ALL_ARRAYS };
	struct partition *partition;

	if (!image_put_partition(image, topic, id, &nothing))
		return NULL;
	partition = image_partition(image, topic, id);
	partition->unknown = UNKNOWN_ALL;
	return partition;
}

bool partial_forget_partition(struct kmeta_image *image, struct partition *partition,
                              unsigned unknown)
{
	const struct partition_state blank = {
		.leader = unknown & UNKNOWN_LEADER ? NO_LEADER : partition->leader,
		.leader_epoch = partition->leader_epoch,
		.partition_epoch = partition->partition_epoch,
		.recovery_state = !(unknown & UNKNOWN_RECOVERY) && partition->recovery_state,
		.given = unknown & PARTITION_ALL_ARRAYS,
	};

	partition->unknown = (partition->unknown | unknown) & UNKNOWN_ALL;
	return image_change_partition(image, partition, &blank);
}

struct item *partial_put(struct kmeta_image *image, enum kmeta_entity_kind kind,
                         const struct kmeta_fields *fields, uint64_t unknown)
{
	struct item *item;

	if (fields != &image->fields && !fields_copy(&image->fields, fields))
		return NULL;
	partial_strip(&image->fields, kind, unknown);
	item = image_put_fields(image, kind, &image->fields);
	if (item)
		item->unknown = unknown;
	return item;
}

bool partial_put_item(struct kmeta_image *image, const struct item *item, uint64_t unknown)
{
	struct kmeta_finding ignored; /* out of memory */

	return item_decode(item, &image->fields, &ignored) == KMETA_OK &&
	       partial_put(image, item->kind, &image->fields, unknown);
}

bool partial_set_uncertain(struct kmeta_image *image, enum kmeta_entity_kind kind,
                           struct kmeta_bytes key)
{
	struct byte_set *keys = uncertain_keys(image, kind);

	if (keys)
		byte_set_add(keys, key);
	return keys && !keys->failed;
}

bool partial_is_uncertain(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                          struct kmeta_bytes key)
{
	return image->rewound.uncertain && byte_set_has(&image->rewound.uncertain[kind], key);
}

/* ---- for the rules ---- */

bool partial_is_ownerless(const struct kmeta_image *image, const struct item *item)
{
	return item->kind == KMETA_CONFIG && item_setting(item).type == RESOURCE_TOPIC &&
	       !image_topic_named(image, item_setting(item).resource);
}

bool partial_learn(struct kmeta_image *image, struct item *item)
{
	struct rewound *r = &image->rewound;

	item->unknown = 0;
	partial_set_certain(image, item->kind, key_of_item(item));
	if ((r->snapshot || r->is_empty_run) && partial_is_ownerless(image, item)) {
		buffer_add(&r->ownerless, &item->key_size, sizeof(item->key_size));
		buffer_add(&r->ownerless, item->key, item->key_size);
	}
	return !r->ownerless.failed;
}

bool partial_forget_ownerless(struct kmeta_image *image)
{
	const struct kmeta_bytes keys = kmeta_buffer_bytes(&image->rewound.ownerless);
	uint32_t size;

	image->rewound.ownerless.size = 0;
	for (size_t at = 0; at < keys.size; at += size) {
		const struct item *item;

		memcpy(&size, keys.data + at, sizeof(size));
		at += sizeof(size);
		item = image_item(image, KMETA_CONFIG,
		                  (struct kmeta_bytes){ keys.data + at, size });
		if (item && partial_is_ownerless(image, item) &&
		    !partial_put_item(image, item, partial_values(KMETA_CONFIG)))
			return false;
	}
	return true;
}

void partial_drop_stale_configs(struct kmeta_image *image, struct kmeta_bytes name)
{
	for (struct item *item = image_topic_configs(image, name), *next; item; item = next) {
		next = item->next;
		if (item->unknown)
			image_drop_item(image, item);
	}
}

/* ---- entities ---- */

uint64_t partial_values(enum kmeta_entity_kind kind)
{
	uint64_t values = kind_field_bits(kind) & ~kind_field_bit(kind, "remove");

	for (size_t i = 0; i < KIND_KEYS && kinds[kind].keys[i].field; i++)
		values &= ~kind_field_bit(kind, kinds[kind].keys[i].field);
	return values;
}

uint64_t partial_registration(void)
{
	return partial_values(KMETA_BROKER) & ~kind_field_bit(KMETA_BROKER, "brokerEpoch");
}

unsigned partial_bits_of(const struct kmeta_entity *partition)
{
	unsigned bits = 0;

	for (size_t i = 0; partition->unknown && i < PARTITION_FIELDS; i++)
		if (partition->unknown & kind_field_bit(KMETA_PARTITION, partition_fields[i].name))
			bits |= partition_fields[i].bit;
	return bits;
}

void partial_strip(struct kmeta_fields *fields, enum kmeta_entity_kind kind, uint64_t unknown)
{
	size_t kept = 0, next;

	if (!unknown)
		return;
	for (size_t i = 0; i < fields->count; i = next) {
		next = i + fields->at[i].span;
		if (unknown & kind_field_bit(kind, fields->at[i].schema->name))
			continue;
		memmove(fields->at + kept, fields->at + i, (next - i) * sizeof(*fields->at));
		kept += next - i;
	}
	fields->count = kept;
}

void partial_hide(struct kmeta_entity *entity, struct kmeta_fields *fields, uint64_t unknown)
{
	entity->unknown = unknown;
	partial_strip(fields, entity->kind, unknown);
}
