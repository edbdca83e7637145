/* SPDX-License-Identifier: Apache-2.0 */
/* health.c: applies the rules of health.h to partitions whose fields may be unknown. */
#include "cluster/state/health.h"

#include "cluster/state/settings.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

size_t health_setting_of_brokers(const struct kmeta_image *image, struct kmeta_bytes ids,
                                 size_t common)
{
	struct setting_scope scope = scope_of_cluster(image, NULL);
	size_t highest = 1;

	FOR_EACH_BROKER (id, ids) {
		struct setting_value value;
		size_t minimum;

		scope.broker = id;
		setting_in_effect(scope, NO_TOPIC, MIN_ISR_SETTING, &value);
		minimum = value.source == SOURCE_BROKER ? setting_replicas(value.text) : common;
		highest = minimum > highest ? minimum : highest;
	}
	return highest;
}

bool health_is_fenced(const struct item *broker)
{
	return broker->is_fenced &&
	       !(broker->unknown && broker->unknown & kind_field_bit(KMETA_BROKER, "fenced"));
}

bool health_is_offline(const struct kmeta_image *image, int32_t leader)
{
	const struct item *broker = image_node(image, KMETA_BROKER, leader);

	return leader != NO_LEADER && (broker ? health_is_fenced(broker) : !image->is_partial);
}

/* A broker's file that lacks the config has the default, unless a template hides the value. */
static bool has_minimum_in_files(const struct kmeta_image *image)
{
	const struct config *file = configs_next_for(image->files, -1, NULL);
	bool has = file && !file->lacks_broker;

	for (; has && file; file = configs_next_for(image->files, -1, file)) {
		const struct config_entry *entry = config_entry(&file->text, MIN_ISR_SETTING);

		has = !entry || !entry->is_template;
	}
	return has;
}

/* False if neither the log nor a given file tells the partition's min.insync.replicas. */
static bool health_has_minimum(const struct kmeta_image *image, const struct partition *p)
{
	if (image->min_isr || image->files_min_isr || p->topic->min_isr ||
	    has_minimum_in_files(image))
		return true;
	/* Only a broker without a value of its own would take the impossible one. */
	return image->has_broker_min_isr &&
	       health_setting_of_brokers(image, partition_numbers(p, PARTITION_REPLICAS),
	                                 SIZE_MAX) != SIZE_MAX;
}

static bool is_min_isr_unknown(const struct kmeta_image *image, const struct topic *topic)
{
	const struct item *config;

	if (topic->min_isr || !image->is_partial)
		return false;
	config = image_config(image, RESOURCE_TOPIC, topic_name(topic), MIN_ISR_SETTING);
	if (!config)
		config = image_config(image, RESOURCE_BROKER, bytes_of(""), MIN_ISR_SETTING);
	return topic->is_incomplete || (config ? config->unknown != 0 : partial_lacks_base(image));
}

static bool knows_minimum(const struct kmeta_image *image, const struct partition *p)
{
	return health_has_minimum(image, p) && !is_min_isr_unknown(image, p->topic);
}

bool health_doubts_minimum(const struct kmeta_image *image, const struct partition *p,
                           size_t in_sync)
{
	const size_t replicas = p->counts[PARTITION_REPLICAS];

	return health_is_under_replicated(in_sync + 1, replicas, p->counts[PARTITION_ADDING]) &&
	       !(p->unknown & (1 << PARTITION_ISR | 1 << PARTITION_REPLICAS)) &&
	       (is_min_isr_unknown(image, p->topic) ||
	        (!health_has_minimum(image, p) &&
	         in_sync >= health_min_isr(health_setting(image, p), replicas)));
}

/* An empty ISR is below every minimum, and a full one below none. */
static bool depends_on_min_isr(const struct partition *p)
{
	return p->counts[PARTITION_ISR] && p->counts[PARTITION_ISR] < p->counts[PARTITION_REPLICAS];
}

unsigned health_unknown(const struct kmeta_image *image, const struct partition *p)
{
	const bool lacks_replica = p->counts[PARTITION_ISR] < p->counts[PARTITION_REPLICAS];
	const bool is_moving = partition_is_moving(p);
	unsigned open = p->unknown & UNKNOWN_LEADER ? HEALTH_LEADERLESS : 0;

	if (p->unknown & (1 << PARTITION_ISR | 1 << PARTITION_REPLICAS))
		open |= HEALTH_UNDER_REPLICATED | HEALTH_UNDER_MIN_ISR;
	else if (depends_on_min_isr(p) && is_min_isr_unknown(image, p->topic))
		open |= HEALTH_UNDER_MIN_ISR;
	if (lacks_replica && p->unknown & 1 << PARTITION_ADDING)
		open |= HEALTH_UNDER_REPLICATED;
	if (!is_moving && p->unknown & (1 << PARTITION_ADDING | 1 << PARTITION_REMOVING))
		open |= HEALTH_REASSIGNING;
	return open;
}

const struct partition *partition_of_fields(const struct kmeta_image *image,
                                            const struct kmeta_fields *fields)
{
	const uint8_t *id = fields_bytes(fields, "topicId").data;
	const struct topic *topic = id ? image_topic(image, id) : NULL;

	return image_partition(image, topic, (int32_t)fields_integer(fields, "partitionId", -1));
}

static size_t count_of_ids(const struct kmeta_entity *entity, const char *name)
{
	return fields_bytes(entity->fields, name).size / sizeof(int32_t);
}

unsigned health_unknown_of_entity(const struct kmeta_image *image,
                                  const struct kmeta_entity *entity)
{
	const bool lacks_default = image && !image->min_isr;
	const bool may_be_open =
		image &&
		(image->is_partial ||
	         (lacks_default && count_of_ids(entity, "isr") < count_of_ids(entity, "replicas")));
	const struct partition *p = may_be_open ? partition_of_fields(image, entity->fields) : NULL;

	if (!p)
		return 0;
	/* A broker's own minimum may already be missed. */
	return health_unknown(image, p) |
	       (depends_on_min_isr(p) && !health_has_minimum(image, p) &&
	                        !(health_if_known(image, p) & HEALTH_UNDER_MIN_ISR)
	                ? HEALTH_UNDER_MIN_ISR
	                : 0);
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
	    isr < health_min_isr(health_setting(image, partition_of_fields(image, entity->fields)),
	                         replicas))
		health |= HEALTH_UNDER_MIN_ISR;
	return health;
}

unsigned health_of_entity(const struct kmeta_image *image, const struct kmeta_entity *entity,
                          unsigned wanted)
{
	const struct kmeta_field *leader =
		wanted & HEALTH_LEADERLESS ? kmeta_fields_find(entity->fields, "leader") : NULL;
	const int32_t id = leader ? (int32_t)leader->value.integer : 0;
	unsigned health = leader && (id == NO_LEADER || (image && health_is_offline(image, id)))
	                          ? HEALTH_LEADERLESS
	                          : 0;

	if (wanted & (HEALTH_UNDER_REPLICATED | HEALTH_UNDER_MIN_ISR))
		health |= health_of_isr(image, entity, wanted);
	if (wanted & HEALTH_REASSIGNING &&
	    (count_of_ids(entity, "addingReplicas") || count_of_ids(entity, "removingReplicas")))
		health |= HEALTH_REASSIGNING;
	return health & wanted ? health & wanted & ~health_unknown_of_entity(image, entity) : 0;
}

/* An empty ISR is below every minimum. */
static enum health_listing compare_isr(const struct kmeta_image *image,
                                       const struct kmeta_entity *entity, bool wants_equal)
{
	const struct partition *p = partition_of_fields(image, entity->fields);
	const size_t isr = count_of_ids(entity, "isr"), minimum = health_setting(image, p);

	if (p && (p->unknown & 1 << PARTITION_ISR || (isr && !knows_minimum(image, p))))
		return HEALTH_LISTING_UNKNOWN;
	return (wants_equal ? isr == minimum : isr < minimum) ? HEALTH_LISTED : HEALTH_UNLISTED;
}

enum health_listing health_lists_under_min_isr(const struct kmeta_image *image,
                                               const struct kmeta_entity *entity)
{
	return health_of_entity(image, entity, HEALTH_LEADERLESS)
	               ? HEALTH_LISTED
	               : compare_isr(image, entity, false);
}

enum health_listing health_lists_at_min_isr(const struct kmeta_image *image,
                                            const struct kmeta_entity *entity)
{
	return compare_isr(image, entity, true);
}
