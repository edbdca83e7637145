/* SPDX-License-Identifier: Apache-2.0 */
/* certain.c: decides whether the diff of partial states is provably complete. */
#include "cluster/changes/certain.h"

#include <sys/param.h>

#include "cluster/changes/diff.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/select/filter.h"

/* The kind "topic" includes the replicas and configs of topics. */
static bool may_hide_topic_change(const struct kmeta_entity *entity)
{
	if (!entity || !entity->unknown)
		return false;
	return entity->kind == KMETA_PARTITION
	               ? kmeta_entity_is_unknown(entity, "replicas")
	               : entity->kind == KMETA_CONFIG &&
	                         fields_integer(entity->fields, "resourceType", 0) ==
	                                 RESOURCE_TOPIC;
}

static bool note_unknown_kinds(void *context, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	unsigned *affected = context;

	if (entity->unknown || (change->before && change->before->unknown))
		*affected |=
			entity->kind == KMETA_TOPIC ? PARTIAL_KINDS_OF_TOPIC : 1U << entity->kind;
	if (may_hide_topic_change(change->before) || may_hide_topic_change(change->after))
		*affected |= 1U << KMETA_TOPIC;
	return true;
}

static unsigned kinds_of_unknown_changes(const struct kmeta_image *before,
                                         const struct kmeta_image *after)
{
	struct kmeta_finding ignored; /* out of memory, so nothing is proven */
	unsigned affected = 0;

	return diff_states(before, after, note_unknown_kinds, &affected, &ignored) == KMETA_OK
	               ? affected
	               : ~0U;
}

/*
 * Within one rewound log, a value that is unknown in both states has not been written in between.
 * So the diff is complete unless something has become known or unknown, or has changed unseen.
 */
static unsigned kinds_affected_within_log(const struct kmeta_image *before,
                                          const struct kmeta_image *after)
{
	unsigned affected = kinds_of_unknown_changes(before, after);

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (partial_uncertain_count(before, kind) != partial_uncertain_count(after, kind))
			affected |= 1U << kind;
	if (before->rewound.clearings != after->rewound.clearings)
		affected |= 1U << KMETA_PARTITION;
	return affected;
}

unsigned diff_uncertain_kinds(const struct kmeta_image *before, const struct kmeta_image *after,
                              unsigned wanted)
{
	unsigned found = partial_kinds(before) | partial_kinds(after);

	if (partial_is_rewound(before) && partial_share_unknown(before, after))
		return kinds_affected_within_log(before, after) & wanted;
	if (wanted & ~found & 1U << KMETA_TOPIC)
		found |= kinds_of_unknown_changes(before, after) & 1U << KMETA_TOPIC;
	return found & wanted;
}

static bool has_own_incomplete_topic(const struct kmeta_image *own, const struct kmeta_image *other)
{
	FOR_EACH_VALUE (const struct topic, topic, &own->topics)
		if (topic->is_incomplete && !image_topic(other, topic->id))
			return true;
	return false;
}

unsigned diff_hidden_kinds(const struct kmeta_image *before, const struct kmeta_image *after)
{
	return has_own_incomplete_topic(before, after) || has_own_incomplete_topic(after, before)
	               ? 1U << KMETA_PARTITION | 1U << KMETA_CONFIG
	               : 0;
}

/* ---- states without a base ---- */

/* A state that knows a topic by name has seen all records about it. */
static bool knows_wanted_topics(const struct kmeta_image *image, const struct kmeta_filter *filter)
{
	for (size_t i = 0; i < filter->topics.count; i++)
		if (!image_topic_named(image, bytes_of(filter->topics.at[i]->text)))
			return false;
	return filter->topics.count;
}

/* Returns the kinds, as bits, of which a record may remove an entity. */
static unsigned kinds_removed_by(const struct kmeta_record *record)
{
	const struct record_kind *kind = record_kind(record->control, record->type);
	const char *name = kmeta_type_name(record->control, record->type);

	if (!kind || !kind->has_entity || !name)
		return 0;
	/* The kind "topic" includes its configs, even if the topic itself is unknown. */
	if (kind->entity == KMETA_CONFIG)
		return 1U << KMETA_CONFIG | 1U << KMETA_TOPIC;
	if (text_starts_with(name, "REMOVE_") || text_starts_with(name, "UNREGISTER_") ||
	    kind->entity == KMETA_QUOTA)
		return kind->entity == KMETA_TOPIC ? PARTIAL_KINDS_OF_TOPIC : 1U << kind->entity;
	return 0;
}

struct record_survey {
	bool is_complete;
	unsigned removed; /* kinds, as bits */
	uint64_t hash;
};

static struct record_survey survey_records(const char *log, struct kmeta_range offsets)
{
	struct log_walk w = { .path = log, .window.offsets = &offsets, .stops_at_damage = true };
	struct record_survey found = { 0 };
	struct kmeta_finding ignored; /* the caller says that it cannot tell */

	if (path_is_read_once(log))
		return found;
	while (log_walk_batch(&w))
		while (log_walk_record(&w)) {
			const int64_t head[] = { w.record.offset, w.record.timestamp,
				                 w.batch.epoch };

			if (w.record.offset < offsets.first || w.record.offset > offsets.last)
				continue;
			found.removed |= kinds_removed_by(&w.record);
			found.hash = table_hash(table_hash(found.hash, head, sizeof(head)),
			                        w.record.value.data, w.record.value.size);
		}
	found.is_complete = log_walk_close(&w, &ignored) == KMETA_OK && w.status == KMETA_END;
	return found;
}

static bool have_same_records(struct diff_scope scope, struct kmeta_range offsets)
{
	const struct record_survey a = survey_records(scope.logs[0], offsets),
				   b = survey_records(scope.logs[1], offsets);

	return a.is_complete && b.is_complete && a.hash == b.hash;
}

static bool may_remove_entities(struct diff_scope scope, struct kmeta_range offsets)
{
	const struct record_survey found = survey_records(scope.logs[0], offsets);

	return !found.is_complete || found.removed & scope.kinds;
}

/* Two states from the same records lack the same entities, until a record removes one that neither has met. */
bool diff_may_miss_entities(const struct kmeta_image *a, const struct kmeta_image *b,
                            struct diff_scope scope)
{
	const int64_t first = MIN(a->moment.end_offset, b->moment.end_offset),
		      end = MAX(a->moment.end_offset, b->moment.end_offset);

	if ((!partial_lacks_base(a) && !partial_lacks_base(b)) ||
	    (knows_wanted_topics(a, scope.filter) && knows_wanted_topics(b, scope.filter)))
		return false;
	if (!partial_share_unknown(a, b))
		return true;
	/* Every point before the log gets the same empty state. */
	if (end <= a->partial_from)
		return true;
	if (strcmp(scope.logs[0], scope.logs[1]) != 0)
		return first < end ||
		       !have_same_records(scope, (struct kmeta_range){ a->partial_from, end - 1 });
	return first < end &&
	       may_remove_entities(scope,
	                           (struct kmeta_range){ MAX(first, a->partial_from), end - 1 });
}
