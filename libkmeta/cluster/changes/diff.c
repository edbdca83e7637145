/* SPDX-License-Identifier: Apache-2.0 */
/*
 * diff.c: finds the entities that differ between two states. Compares bytes first, and sorts and
 * decodes only entities with different bytes.
 */
#include "cluster/changes/diff.h"

#include <stdlib.h>
#include <string.h>

#include "cluster/changes/difference.h"
#include "cluster/state/masked.h"
#include "cluster/state/snapshot.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"

/* ---- entities ---- */

/* Both entities are in the newest version, so their fields are in the same order. */
static bool same_field(const struct kmeta_field *a, const struct kmeta_field *b)
{
	const enum kmeta_kind kind = (enum kmeta_kind)a->schema->kind;
	const bool array =
		a->schema->flags & KMETA_FIELD_ARRAY && !(a->flags & KMETA_VALUE_ELEMENT);

	if (a->schema != b->schema || a->span != b->span || a->flags != b->flags)
		return false;
	if (kind == KMETA_STRUCT || (array && kind >= KMETA_STRING))
		return true;
	if (array || kind == KMETA_UUID || kind == KMETA_STRING || kind == KMETA_BYTES)
		return bytes_equal(a->value.bytes, b->value.bytes);
	/* This also compares the bits of a floating-point number. */
	return a->value.integer == b->value.integer;
}

bool kmeta_entity_same(const struct kmeta_entity *a, const struct kmeta_entity *b)
{
	const struct kmeta_fields *x = a->fields, *y = b->fields;

	if (x->schema != y->schema || x->count != y->count || a->unknown != b->unknown)
		return false;
	for (size_t i = 0; i < x->count; i++)
		if (!same_field(&x->at[i], &y->at[i]))
			return false;
	return true;
}

/* ---- finding differences ---- */

/* An item or a topic in both states. NULL: this state does not have it. */
struct pair {
	const void *before, *after;
};

struct pairs {
	struct pair *at;
	size_t count, capacity;
};

struct diff {
	struct snapshot before, after;
	struct pairs items, topics;
	struct partition_list old_partitions, new_partitions; /* of the current topics */
	kmeta_change_seen *seen;
	void *context;
	bool has_own_unnamed[2]; /* a state has an unnamed topic that the other lacks */
	bool stopped;
};

static bool add_pair(struct pairs *pairs, const void *before, const void *after)
{
	return ARRAY_APPEND(pairs->at, pairs->count, pairs->capacity,
	                    (struct pair){ before, after });
}

static const struct item *same_key(const struct snapshot *v, const struct item *item)
{
	return image_item(v->image, item->kind, key_of_item(item));
}

static const struct item *if_written(const struct snapshot *v, const struct item *item)
{
	return item && snapshot_is_written(v, item) ? item : NULL;
}

static bool same_item(const struct item *a, const struct item *b)
{
	return a == b ||
	       (a && b && a->unknown == b->unknown && masked_alike(a, b) &&
	        a->value_size == b->value_size && !memcmp(a->value, b->value, a->value_size));
}

/*
 * A topic that was deleted before the snapshot leaves its configs behind as unknown ones, since no
 * record has its name. They vanish at the snapshot, or with a new topic of that name.
 */
static bool is_leftover(const struct item *item, const struct kmeta_image *own,
                        const struct kmeta_image *other)
{
	return item->unknown && partial_is_ownerless(own, item) &&
	       (!other->is_partial || !partial_is_ownerless(other, item));
}

static bool find_items(struct diff *d)
{
	FOR_EACH_VALUE (const struct item, item, &d->before.image->items) {
		const struct item *was = if_written(&d->before, item);
		const struct item *is = if_written(&d->after, same_key(&d->after, item));

		if (!is && is_leftover(item, d->before.image, d->after.image))
			continue;
		if (!same_item(was, is) && !add_pair(&d->items, was, is))
			return false;
	}
	FOR_EACH_VALUE (const struct item, is, &d->after.image->items)
		if (if_written(&d->after, is) && !same_key(&d->before, is) &&
		    !is_leftover(is, d->after.image, d->before.image) &&
		    !add_pair(&d->items, NULL, is))
			return false;
	return true;
}

/* The topic with the same id in the other state, unless it has another name. May be NULL. */
static const struct topic *same_topic(const struct snapshot *v, const struct topic *topic)
{
	const struct topic *other = image_topic(v->image, topic->id);

	return other && (other->is_unnamed || topic->is_unnamed ||
	                 bytes_equal(topic_name(other), topic_name(topic)))
	               ? other
	               : NULL;
}

static bool same_partitions(const struct diff *d, const struct topic *a, const struct topic *b)
{
	if (a->partitions != b->partitions)
		return false;
	FOR_EACH_PARTITION (p, a) {
		const struct partition *other = image_partition(d->after.image, b, p->id);

		if (!other || !partition_same(p, other))
			return false;
	}
	return true;
}

static bool find_topics(struct diff *d)
{
	FOR_EACH_VALUE (const struct topic, was, &d->before.image->topics) {
		const struct topic *is = same_topic(&d->after, was);

		d->has_own_unnamed[0] |= !is && was->is_unnamed;
		if (!(is && same_partitions(d, was, is)) && !add_pair(&d->topics, was, is))
			return false;
	}
	FOR_EACH_VALUE (const struct topic, is, &d->after.image->topics) {
		if (same_topic(&d->before, is))
			continue;
		d->has_own_unnamed[1] |= is->is_unnamed;
		if (!add_pair(&d->topics, NULL, is))
			return false;
	}
	return true;
}

/* ---- order ---- */

static const void *either(const struct pair *pair)
{
	return pair->before ? pair->before : pair->after;
}

static int pair_by_key(const void *a, const void *b)
{
	return item_order(either(a), either(b));
}

/* Returns the topic of a pair that has a name, if either does. */
static const struct topic *named_of(const struct pair *pair)
{
	const struct topic *first = either(pair);

	return first->is_unnamed && pair->after ? pair->after : first;
}

static int pair_by_name(const void *a, const void *b)
{
	return topic_order(named_of(a), named_of(b));
}

/* ---- reporting ---- */

static void report_pair(struct diff *d, const struct kmeta_entity *before,
                        const struct kmeta_entity *after)
{
	struct kmeta_change change = { before, after };
	struct kmeta_fields fields;
	struct kmeta_entity marked;

	if (after && after->unknown) {
		fields = *after->fields;
		if (!before)
			fields.irregular |= CHANGE_IS_ADDITION;
		else if (before->unknown & after->unknown &&
		         !partial_share_unknown(d->before.image, d->after.image))
			fields.irregular |= CHANGE_MAY_HIDE_MORE;
		marked = *after;
		marked.fields = &fields;
		change.after = &marked;
	}
	if (!(before && after && kmeta_entity_same(before, after)))
		d->stopped = !d->seen(d->context, &change);
}

/*
 * A state without a base knows only the entities that its records are about. It lacks one for certain
 * only if it would have seen the record that gave it to the other state. "is_created": that record
 * has created the entity, which therefore cannot have existed earlier.
 */
static bool may_not_have_met(const struct diff *d, const struct kmeta_image *image, bool is_created)
{
	const struct kmeta_image *other =
		image == d->before.image ? d->after.image : d->before.image;

	return partial_lacks_base(image) &&
	       !(partial_lacks_base(other) && other->partial_from >= image->partial_from &&
	         (is_created || other->moment.end_offset <= image->moment.end_offset));
}

/* A topic that seems new may be an unnamed one that was recreated, with the same configs. */
static bool may_have_item(const struct diff *d, const struct kmeta_image *image,
                          const struct item *item)
{
	return partial_is_uncertain(image, item->kind, key_of_item(item)) ||
	       may_not_have_met(d, image, item->kind == KMETA_ACL) ||
	       (d->has_own_unnamed[image == d->after.image] && partial_is_ownerless(image, item));
}

/* Makes the entity of one side. END: the state certainly does not have it. */
static enum kmeta_status entity_of_side(const struct diff *d, struct snapshot *side,
                                        const struct item *own, const struct item *other,
                                        struct kmeta_entity *entity, struct kmeta_finding *why)
{
	if (!own && !may_have_item(d, side->image, other))
		return KMETA_END;
	if (snapshot_item(side, own ? own : other, entity, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!own)
		partial_hide(entity, &side->fields, partial_values(other->kind));
	return KMETA_OK;
}

/* For an item that only this side has. */
static void mark_if_unproven(struct snapshot *side, const struct item *item)
{
	if (partial_is_uncertain(side->image, item->kind, key_of_item(item)))
		side->fields.irregular |= CHANGE_IS_UNPROVEN;
}

static void hide_masked(struct diff *d, struct snapshot *side, struct kmeta_entity *own,
                        const struct kmeta_entity *other)
{
	const uint64_t masked = masked_fields(own, other);

	if (!masked)
		return;
	partial_hide(own, &side->fields, own->unknown | masked);
	d->before.fields.irregular |= CHANGE_IS_MASKED;
}

static enum kmeta_status tell_item(struct diff *d, const struct pair *pair,
                                   struct kmeta_finding *why)
{
	struct kmeta_entity before, after;
	const enum kmeta_status was =
		entity_of_side(d, &d->before, pair->before, pair->after, &before, why);
	const enum kmeta_status is =
		entity_of_side(d, &d->after, pair->after, pair->before, &after, why);

	if (was == KMETA_FAILED || is == KMETA_FAILED)
		return KMETA_FAILED;
	if (is == KMETA_END) {
		mark_if_unproven(&d->before, pair->before);
	} else if (was == KMETA_END) {
		mark_if_unproven(&d->after, pair->after);
	} else {
		hide_masked(d, &d->before, &before, &after);
		hide_masked(d, &d->after, &after, &before);
	}
	report_pair(d, was == KMETA_OK ? &before : NULL, is == KMETA_OK ? &after : NULL);
	return KMETA_OK;
}

/* Reports items, from "next" on, up to the first of the kind "end". */
static enum kmeta_status tell_items(struct diff *d, size_t *next, enum kmeta_entity_kind end,
                                    struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	while (status == KMETA_OK && !d->stopped && *next < d->items.count) {
		const struct pair *pair = &d->items.at[*next];

		if (((const struct item *)either(pair))->kind >= end)
			break;
		if (((const struct item *)either(pair))->kind != KMETA_TOKEN ||
		    !masked_tokens(d->before.image, d->after.image))
			status = tell_item(d, pair, why);
		++*next;
	}
	return status;
}

static bool are_of_one_run(const struct diff *d)
{
	return d->before.image->partial_from == d->after.image->partial_from;
}

/* A state has every partition of a topic that is not incomplete. */
static bool may_have_partition(const struct diff *d, const struct kmeta_image *image,
                               const struct topic *topic, const struct partition *other)
{
	if (topic && (!topic->is_incomplete || !other->topic->is_incomplete))
		return topic->is_incomplete;
	return may_not_have_met(d, image, !other->unknown || !other->topic->is_incomplete) ||
	       (topic && !are_of_one_run(d));
}

/* Makes the entity of one side, as entity_of_side() does. FAILED: out of memory. */
static enum kmeta_status partition_of_side(const struct diff *d, struct snapshot *side,
                                           const struct topic *topic, const struct partition *own,
                                           const struct partition *other,
                                           struct kmeta_entity *entity)
{
	if (!own && !may_have_partition(d, side->image, topic, other))
		return KMETA_END;
	if (!snapshot_partition(side, own ? own : other, entity))
		return KMETA_FAILED;
	if (!own) {
		partial_hide(entity, &side->partition_fields, partial_values(KMETA_PARTITION));
		side->is_arranged = false;
	}
	return KMETA_OK;
}

static bool tell_partition(struct diff *d, const struct pair *topics, const struct partition *was,
                           const struct partition *is)
{
	struct kmeta_entity before, after;
	enum kmeta_status had, has;

	if (was && is && partition_same(was, is))
		return true;
	had = partition_of_side(d, &d->before, topics->before, was, is, &before);
	has = partition_of_side(d, &d->after, topics->after, is, was, &after);
	if (had == KMETA_FAILED || has == KMETA_FAILED)
		return false;
	before.topic_name = after.topic_name = topic_name(named_of(topics));
	report_pair(d, had == KMETA_OK ? &before : NULL, has == KMETA_OK ? &after : NULL);
	return true;
}

static bool tell_partitions(struct diff *d, const struct pair *topics)
{
	const struct partition_list *was = &d->old_partitions, *is = &d->new_partitions;
	size_t i = 0, j = 0;

	if (!partition_list_fill(&d->old_partitions, topics->before) ||
	    !partition_list_fill(&d->new_partitions, topics->after))
		return false;
	while (!d->stopped && (i < was->count || j < is->count)) {
		const bool old =
			i < was->count && (j == is->count || was->at[i]->id <= is->at[j]->id);
		const bool new =
			j < is->count && (i == was->count || is->at[j]->id <= was->at[i]->id);

		if (!tell_partition(d, topics, old ? was->at[i] : NULL, new ? is->at[j] : NULL))
			return false;
		i += old;
		j += new;
	}
	return true;
}

/* A topic has no field that changes, so it differs only if one state certainly lacks it. */
static bool tell_topic(struct diff *d, const struct pair *pair)
{
	const struct topic *topic = either(pair);
	const bool is_old = pair->before;
	struct kmeta_entity entity;

	if (!(pair->before && pair->after) &&
	    !may_not_have_met(d, is_old ? d->after.image : d->before.image,
	                      !topic->is_incomplete)) {
		if (!snapshot_topic(is_old ? &d->before : &d->after, topic, &entity))
			return false;
		report_pair(d, is_old ? &entity : NULL, is_old ? NULL : &entity);
	}
	return d->stopped || tell_partitions(d, pair);
}

static enum kmeta_status tell_all(struct diff *d, struct kmeta_finding *why)
{
	size_t next = 0;
	enum kmeta_status status = tell_items(d, &next, KMETA_TOPIC, why);

	for (size_t i = 0; status == KMETA_OK && !d->stopped && i < d->topics.count; i++)
		if (!tell_topic(d, &d->topics.at[i]))
			status = finding_memory(why);
	return status == KMETA_OK ? tell_items(d, &next, KMETA_ENTITY_KINDS, why) : status;
}

enum kmeta_status diff_states(const struct kmeta_image *before, const struct kmeta_image *after,
                              kmeta_change_seen *seen, void *context, struct kmeta_finding *why)
{
	struct diff d = { .before = { .image = before, .flags = KMETA_WALK_NEWEST },
		          .after = { .image = after, .flags = KMETA_WALK_NEWEST },
		          .seen = seen,
		          .context = context };
	enum kmeta_status status = KMETA_OK;

	if (!find_items(&d) || !find_topics(&d))
		status = finding_memory(why);
	array_sort(d.items.at, d.items.count, sizeof(struct pair), pair_by_key);
	array_sort(d.topics.at, d.topics.count, sizeof(struct pair), pair_by_name);
	if (status == KMETA_OK)
		status = tell_all(&d, why);
	free(d.items.at);
	free(d.topics.at);
	free(d.old_partitions.at);
	free(d.new_partitions.at);
	snapshot_release(&d.before);
	snapshot_release(&d.after);
	return status;
}
