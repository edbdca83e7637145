/* SPDX-License-Identifier: Apache-2.0 */
/*
 * earlier.c: undoes what people have set since an earlier state. Partitions, brokers and producer ids
 * stay as they are, since the data on the brokers does not go back.
 */
#include <stdlib.h>

#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/record/kind.h"
#include "repair/rewrite/entities.h"
#include "repair/rewrite/rewriter.h"

static const enum kmeta_entity_kind undone_kinds[] = { KMETA_CONFIG, KMETA_ACL, KMETA_SCRAM,
	                                               KMETA_QUOTA };

enum { UNDONE_KINDS = sizeof(undone_kinds) / sizeof(undone_kinds[0]) };

/* Remote segments do not go back either, and Kafka does not tier a compacted topic. */
static bool is_of_tiers(const struct kmeta_image *latest, struct kmeta_bytes topic,
                        struct kmeta_bytes setting)
{
	return bytes_are(setting, TIERED_SETTING) ||
	       (bytes_are(setting, POLICY_SETTING) && topic_is_tiered(latest, topic));
}

/* A later topic keeps its settings: without its retention, a broker might delete its records. */
static bool is_of_both(const struct kmeta_image *earlier, const struct kmeta_image *latest,
                       const struct kmeta_fields *config)
{
	const struct kmeta_bytes name = kmeta_fields_find(config, "resourceName")->value.bytes;
	const struct topic *then = image_topic_named(earlier, name),
			   *now = image_topic_named(latest, name);

	if (kmeta_fields_find(config, "resourceType")->value.integer != RESOURCE_TOPIC)
		return true;
	return then && now && !memcmp(then->id, now->id, IMAGE_ID) &&
	       !is_of_tiers(latest, name, kmeta_fields_find(config, "name")->value.bytes);
}

bool earlier_undoes(const struct kmeta_image *earlier, const struct kmeta_image *latest,
                    const struct kmeta_entity *entity)
{
	for (size_t k = 0; k < UNDONE_KINDS; k++)
		if (entity->kind == undone_kinds[k])
			return entity->kind != KMETA_CONFIG ||
			       is_of_both(earlier, latest, entity->fields);
	return false;
}

struct undoing {
	struct rewriter r;
	struct kmeta_image *latest, *earlier;
};

static bool drop_later_entity(struct rewriter *r)
{
	const struct undoing *u = (struct undoing *)r;

	if (earlier_undoes(u->earlier, u->latest, &r->entity))
		rewriter_drop(r, KMETA_REWRITE_GONE);
	return true;
}

static bool copy_entity(struct rewriter *r)
{
	const struct item *item = image_item(r->image, r->entity.kind, r->entity.key);

	return image_put_item(((struct undoing *)r)->latest, item->kind, r->entity.key,
	                      (struct kmeta_bytes){ item->value, item->value_size });
}

static bool copy_earlier_entity(struct rewriter *r)
{
	const struct undoing *u = (struct undoing *)r;

	return !earlier_undoes(u->earlier, u->latest, &r->entity) || copy_entity(r);
}

bool entities_copy(struct kmeta_image *to, struct kmeta_image *from, enum kmeta_entity_kind kind)
{
	struct undoing u = { .r.image = from, .latest = to };

	return rewriter_each(&u.r, kind, copy_entity);
}

struct kmeta_image *entities_copy_settings(struct kmeta_image *image)
{
	struct kmeta_image *copy = kmeta_image_new();
	size_t count;
	const struct topic **topics = walk_topics(image, &count);
	bool room = topics && copy;

	for (size_t n = 0; room && n < count; n++)
		room = image_add_topic(copy, topics[n]->id, topic_name(topics[n]));
	free(topics);
	if (room && entities_copy(copy, image, KMETA_CONFIG))
		return copy;
	kmeta_image_free(copy);
	return NULL;
}

bool earlier_take_settings(struct kmeta_image *latest, struct kmeta_image *earlier)
{
	struct undoing u = { .latest = latest, .earlier = earlier };

	for (size_t k = 0; k < UNDONE_KINDS; k++) {
		u.r.image = latest;
		if (!rewriter_each(&u.r, undone_kinds[k], drop_later_entity))
			return false;
		u.r.image = earlier;
		if (!rewriter_each(&u.r, undone_kinds[k], copy_earlier_entity))
			return false;
	}
	return true;
}

bool earlier_take_topic(struct kmeta_image *latest, const struct topic *topic)
{
	struct partition_state state;
	struct partition_room room;

	if (!image_add_topic(latest, topic->id, topic_name(topic)))
		return false;
	FOR_EACH_PARTITION (partition, topic) {
		partition_unpack(&state, partition, &room);
		state.given = PARTITION_ALL_ARRAYS;
		if (!image_put_partition(latest, image_topic(latest, topic->id), partition->id,
		                         &state))
			return false;
	}
	return true;
}
