/* SPDX-License-Identifier: Apache-2.0 */
/*
 * earlier.c: undoes what people have set since an earlier state. Partitions, brokers and producer ids
 * stay as they are, since the data on the brokers does not go back.
 */
#include "record/kind.h"
#include "rewrite/entities.h"
#include "rewrite/rewriter.h"

static const enum kmeta_entity_kind undone_kinds[] = { KMETA_CONFIG, KMETA_ACL, KMETA_SCRAM,
	                                               KMETA_QUOTA };

enum { UNDONE_KINDS = sizeof(undone_kinds) / sizeof(undone_kinds[0]) };

/* A later topic keeps its settings: without its retention, a broker might delete its records. */
static bool is_of_both(const struct kmeta_image *earlier, const struct kmeta_image *latest,
                       const struct kmeta_fields *config)
{
	const struct kmeta_bytes name = kmeta_fields_find(config, "resourceName")->value.bytes;
	const struct topic *then = image_topic_named(earlier, name),
			   *now = image_topic_named(latest, name);

	if (kmeta_fields_find(config, "resourceType")->value.integer != RESOURCE_TOPIC)
		return true;
	return then && now && !memcmp(then->id, now->id, IMAGE_ID);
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

static bool copy_earlier_entity(struct rewriter *r)
{
	const struct undoing *u = (struct undoing *)r;
	const struct item *item = image_item(u->earlier, r->entity.kind, r->entity.key);

	return !earlier_undoes(u->earlier, u->latest, &r->entity) ||
	       image_put_item(u->latest, item->kind, r->entity.key,
	                      (struct kmeta_bytes){ item->value, item->value_size });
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
	const struct partition *partition;
	struct partition_state state;
	struct partition_room room;

	if (!image_add_topic(latest, topic->id, topic_name(topic)))
		return false;
	for (size_t slot = 0; (partition = topic_next(topic, &slot)) != NULL;) {
		partition_unpack(&state, partition, &room);
		state.given = PARTITION_ALL_ARRAYS;
		if (!image_put_partition(latest, image_topic(latest, topic->id), partition->id,
		                         &state))
			return false;
	}
	return true;
}
