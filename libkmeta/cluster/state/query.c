/* SPDX-License-Identifier: Apache-2.0 */
/* query.c: finds partitions in trouble. */
#include <string.h>

#include "cluster/state/health.h"
#include "cluster/state/query.h"
#include "cluster/state/totals.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/wire.h"
#include "core/print/names.h"
#include "core/print/scalar.h"
#include "core/record/decode.h"
#include "core/select/filter.h"

bool kmeta_uuid_parse(const char *text, uint8_t uuid[16])
{
	return uuid_parse(text, strlen(text), uuid);
}

bool kmeta_image_topic_id(const struct kmeta_image *image, struct kmeta_bytes name, uint8_t id[16])
{
	const struct topic *topic = image_topic_named(image, name);

	if (topic)
		memcpy(id, topic->id, IMAGE_ID);
	return topic;
}

static struct kmeta_bytes name_in_image(const void *image, const uint8_t *id)
{
	const struct topic *topic = image_topic(image, id);

	return topic && topic->name_size ? topic_name(topic) : (struct kmeta_bytes){ 0 };
}

struct topic_names image_topic_names(const struct kmeta_image *image)
{
	return (struct topic_names){ name_in_image, image };
}

const struct topic *image_topic_of_word(const struct kmeta_image *image, struct topic_word *word)
{
	const struct topic *topic = image_topic_named(image, bytes_of(word->text));

	if (!topic && word->is_id)
		return image_topic(image, word->id);
	if (!topic && word->is_glob)
		FOR_EACH_VALUE (const struct topic, each, &image->topics)
			if (topic_word_has_topic(word, topic_name(each), each->id,
			                         (struct topic_names){ 0 }))
				return each;
	return topic;
}

/* ---- partitions ---- */

bool kmeta_query_matches(const struct kmeta_query *query, const struct kmeta_image *image,
                         const struct kmeta_entity *entity)
{
	const unsigned wanted = (query->leaderless ? HEALTH_LEADERLESS : 0u) |
	                        (query->under_replicated ? HEALTH_UNDER_REPLICATED : 0u) |
	                        (query->under_min_isr ? HEALTH_UNDER_MIN_ISR : 0u) |
	                        (query->reassigning ? HEALTH_REASSIGNING : 0u);

	if (entity->kind != KMETA_PARTITION || health_of_entity(image, entity, wanted) != wanted)
		return false;
	if (query->on_broker &&
	    !wire_has32(fields_bytes(entity->fields, "replicas"), query->broker))
		return false;
	return !query->on_directory ||
	       wire_has(fields_bytes(entity->fields, "directories"), query->directory, IMAGE_ID);
}

struct kmeta_partition_counts kmeta_image_partitions(const struct kmeta_image *image)
{
	const struct totals totals = totals_of_state(image);

	return (struct kmeta_partition_counts){ (size_t)totals.of[TOTAL_LEADERLESS].least,
		                                (size_t)totals.of[TOTAL_UNDER_REPLICATED].least,
		                                (size_t)totals.of[TOTAL_REASSIGNING].least };
}

enum kmeta_status kmeta_image_offline(const struct kmeta_image *image, int64_t *count,
                                      struct kmeta_finding *why)
{
	(void)why;
	*count = totals_of_state(image).of[TOTAL_OFFLINE].least;
	return KMETA_OK;
}

bool image_has_wanted_replica(const struct kmeta_image *image, const struct kmeta_filter *filter,
                              const struct kmeta_entity *of_topic)
{
	const struct subject subject = subject_of_entity(of_topic);
	const struct topic *topic = image_topic(image, subject.id);

	if (!topic || !filter_judge_topic(filter, &subject, image_topic_names(image)))
		return false;
	FOR_EACH_PARTITION (p, topic)
		if (filter_has_number(&filter->brokers, partition_numbers(p, PARTITION_REPLICAS)))
			return true;
	return false;
}
