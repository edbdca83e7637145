/* SPDX-License-Identifier: Apache-2.0 */
/* health.c: applies the rules of health.h to partitions whose fields may be unknown. */
#include "state/health.h"

#include "record/decode.h"
#include "record/kind.h"
#include "state/settings.h"

size_t health_setting_of_brokers(const struct kmeta_image *image, struct kmeta_bytes ids,
                                 size_t common)
{
	struct setting_scope scope = scope_of_cluster(image, NULL);
	size_t highest = 1;

	for (size_t i = 0; i < ids.size / sizeof(int32_t); i++) {
		struct setting_value value;
		size_t minimum;

		scope.broker = wire_at32(ids, i);
		setting_in_effect(scope, NO_TOPIC, MIN_ISR_SETTING, &value);
		minimum = value.source == SOURCE_BROKER ? setting_replicas(value.text) : common;
		highest = minimum > highest ? minimum : highest;
	}
	return highest;
}

static unsigned health_left_open(uint64_t unknown)
{
	return unknown ? health_unknown(unknown & kind_field_bit(KMETA_PARTITION, "leader"),
	                                unknown & kind_field_bit(KMETA_PARTITION, "isr"))
	               : 0;
}

unsigned health_of_partition(const struct kmeta_image *image, const struct partition *p)
{
	const unsigned health = health_if_known(image, p);
	uint8_t key[PARTIAL_KEY];

	if (!health || !image->is_partial)
		return health;
	return health & ~health_left_open(partial_unknown(image, KMETA_PARTITION,
	                                                  partial_key(key, p->topic->id, p->id)));
}

static size_t count_of_ids(const struct kmeta_entity *entity, const char *name)
{
	return fields_bytes(entity->fields, name).size / sizeof(int32_t);
}

static size_t setting_of(const struct kmeta_image *image, const struct kmeta_entity *entity)
{
	const struct topic *topic = image_topic_named(image, entity->topic_name);
	const int32_t id = (int32_t)fields_integer(entity->fields, "partitionId", 0);

	return health_setting(image, topic ? image_partition(image, topic, id) : NULL);
}

static unsigned health_of_isr(const struct kmeta_image *image, const struct kmeta_entity *entity,
                              unsigned wanted)
{
	const size_t isr = count_of_ids(entity, "isr"), replicas = count_of_ids(entity, "replicas");
	unsigned health = 0;

	if (isr >= replicas)
		return 0;
	if (health_is_under_replicated(isr, replicas, count_of_ids(entity, "addingReplicas")))
		health |= HEALTH_UNDER_REPLICATED;
	if (wanted & HEALTH_UNDER_MIN_ISR &&
	    isr < health_min_isr(setting_of(image, entity), replicas))
		health |= HEALTH_UNDER_MIN_ISR;
	return health;
}

unsigned health_of_entity(const struct kmeta_image *image, const struct kmeta_entity *entity,
                          unsigned wanted)
{
	const struct kmeta_field *leader =
		wanted & HEALTH_LEADERLESS ? kmeta_fields_find(entity->fields, "leader") : NULL;
	unsigned health = leader && leader->value.integer == NO_LEADER ? HEALTH_LEADERLESS : 0;

	if (wanted & (HEALTH_UNDER_REPLICATED | HEALTH_UNDER_MIN_ISR))
		health |= health_of_isr(image, entity, wanted);
	if (wanted & HEALTH_REASSIGNING &&
	    (count_of_ids(entity, "addingReplicas") || count_of_ids(entity, "removingReplicas")))
		health |= HEALTH_REASSIGNING;
	return health & wanted & ~health_left_open(entity->unknown);
}

static bool knows_isr(const struct kmeta_entity *entity)
{
	return !(health_left_open(entity->unknown) & HEALTH_UNDER_MIN_ISR);
}

bool health_is_listed_under_min_isr(const struct kmeta_image *image,
                                    const struct kmeta_entity *entity)
{
	return health_of_entity(image, entity, HEALTH_LEADERLESS) ||
	       (knows_isr(entity) && count_of_ids(entity, "isr") < setting_of(image, entity));
}

bool health_is_listed_at_min_isr(const struct kmeta_image *image, const struct kmeta_entity *entity)
{
	return knows_isr(entity) && count_of_ids(entity, "isr") == setting_of(image, entity);
}
