/* SPDX-License-Identifier: Apache-2.0 */
/* history_choice.c: decides which changes a history reports. */
#include "cluster/changes/history_choice.h"

#include "cluster/changes/difference.h"
#include "cluster/state/partial.h"
#include "cluster/state/query.h"
#include "core/base/buffer.h"

/* A fast path: partitions that no word and no topic of the filter has are not even replayed. */
static bool wants_part_of_topic(struct history_choice *c, struct kmeta_bytes name,
                                const uint8_t *id, int64_t partition)
{
	return (c->targets.has_all_topics ||
	        targets_have_topic(&c->targets, name, id, partition)) &&
	       (!c->filter || c->keeps_unnamed ||
	        filter_wants_topic(c->filter, name, id, (struct topic_names){ 0 }));
}

static bool wants_topic(void *context, const uint8_t *id, struct kmeta_bytes name)
{
	return wants_part_of_topic(context, name, id, -1);
}

static bool wants_partition(void *context, const struct topic *topic, int32_t id)
{
	return wants_part_of_topic(context, topic_name(topic), topic->id, id);
}

static bool wants_number(void *context, int32_t id)
{
	const struct history_choice *c = context;

	return c->targets.has_all_topics || targets_have_number(&c->targets, id);
}

/* The fast path has chosen topics and partitions. */
static bool is_named_entity(struct history_choice *c, const struct kmeta_entity *entity)
{
	if (entity->kind == KMETA_TOPIC || entity->kind == KMETA_PARTITION)
		return true;
	c->entity_path.size = 0;
	kmeta_entity_path(&c->entity_path, entity, KMETA_SHOW_SECRETS);
	buffer_char(&c->entity_path, '\0');
	return !c->entity_path.failed &&
	       targets_have(&c->targets, entity, c->entity_path.at, image_topic_names(c->image));
}

/* Before the oldest snapshot, only later records may tell the replicas of a partition. */
static bool is_on_chosen_broker(struct history_choice *c, const struct kmeta_event *event)
{
	const struct kmeta_entity *before = event->change.before;
	struct subject subject;

	if (!c->filter->brokers.count || !before || before->kind != KMETA_PARTITION || !event->by ||
	    !kmeta_entity_is_unknown(before, "replicas") ||
	    !kmeta_filter_record(c->filter, event->batch, event->record))
		return false;
	if (!c->has_placement)
		c->entity_path.failed |=
			!filter_follow_brokers(c->filter, c->path, c->dialect,
		                               (struct kmeta_range){ INT64_MIN, INT64_MAX });
	c->has_placement = true;
	subject = subject_of_entity(before);
	subject.record = event->record;
	return filter_judge(c->filter, &subject, image_topic_names(c->image));
}

static bool is_chosen_change(struct history_choice *c, const struct kmeta_event *event)
{
	const struct topic_names names = image_topic_names(c->image);

	if (partial_lacks_base(c->image) && event->by &&
	    kmeta_filter_record(c->filter, event->batch, event->record)) {
		const struct subject subject =
			subject_of_entity(kmeta_change_entity(&event->change));

		filter_count_unjudged(c->filter, &subject, names);
	}
	return change_is_wanted(&event->change, c->filter, names) || is_on_chosen_broker(c, event);
}

bool history_choice_has_event(struct history_choice *c, const struct kmeta_event *event)
{
	return is_named_entity(c, kmeta_change_entity(&event->change)) &&
	       (!c->filter || is_chosen_change(c, event));
}

bool history_choice_replays(struct history_choice *c, const struct kmeta_entity *entity)
{
	const struct subject s = subject_of_entity(entity);

	return !s.id || wants_part_of_topic(c, entity->topic_name, s.id, s.partition);
}

bool history_choice_names_topic(const struct history_choice *c, struct kmeta_bytes name)
{
	return targets_name_topic(&c->targets, name) ||
	       (c->filter && topic_words_find(&c->filter->topics, name));
}

enum kmeta_status history_choice_begin(struct history_choice *c,
                                       const struct kmeta_history_options *options,
                                       struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	c->partitions = (struct changes_filter){ wants_topic, wants_partition, wants_number, c };
	for (size_t i = 0; i < options->targets_count && status == KMETA_OK; i++)
		status =
			targets_add(&c->targets, options->targets[i], NULL, TARGET_OF_CHANGES, why);
	return status;
}

void history_choice_release(struct history_choice *c)
{
	targets_release(&c->targets);
	kmeta_buffer_release(&c->entity_path);
}
