/* SPDX-License-Identifier: Apache-2.0 */
/*
 * diff.c: finds the entities that differ between two states. Compares bytes first, and sorts and
 * decodes only entities with different bytes.
 */
#include <stdlib.h>
#include <string.h>

#include "cluster/state/partial.h"
#include "cluster/state/snapshot.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/print/secret.h"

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

static bool is_hidden_in_text(const struct kmeta_fields *fields, size_t i)
{
	return secret_is_hidden(&fields->at[i], secret_is_config(fields)) &&
	       bytes_are(fields->at[i].value.bytes, SECRET_HIDDEN);
}

static bool differ_only_in_hidden(const struct kmeta_fields *x, const struct kmeta_fields *y)
{
	for (size_t i = 0; i < x->count && i < y->count; i++)
		if (!same_field(&x->at[i], &y->at[i]) && !is_hidden_in_text(x, i) &&
		    !is_hidden_in_text(y, i))
			return false;
	return x->count == y->count;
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
	const struct kmeta_image
		*with_unnamed; /* has an unnamed topic that the other lacks; or NULL */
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
	return a == b || (a && b && a->unknown == b->unknown && a->value_size == b->value_size &&
	                  !memcmp(a->value, b->value, a->value_size));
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
		    !add_pair(&d->items, NULL, is))
			return false;
	return true;
}

/* The topic with the same id and name in the other state, or NULL. */
static const struct topic *same_topic(const struct snapshot *v, const struct topic *topic)
{
	const struct topic *other = image_topic(v->image, topic->id);

	return other && bytes_equal(topic_name(other), topic_name(topic)) ? other : NULL;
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

		if (!is && was->is_unnamed)
			d->with_unnamed = d->before.image;
		if (!(is && same_partitions(d, was, is)) && !add_pair(&d->topics, was, is))
			return false;
	}
	FOR_EACH_VALUE (const struct topic, is, &d->after.image->topics) {
		if (same_topic(&d->before, is))
			continue;
		if (is->is_unnamed)
			d->with_unnamed = d->after.image;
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

static int pair_by_name(const void *a, const void *b)
{
	return topic_order(either(a), either(b));
}

/* ---- reporting ---- */

static void report_pair(struct diff *d, const struct kmeta_entity *before,
                        const struct kmeta_entity *after)
{
	const struct kmeta_change change = { before, after };

	if (!(before && after && kmeta_entity_same(before, after)))
		d->stopped = !d->seen(d->context, &change);
}

/* A topic that seems new may be an unnamed one that was recreated, with the same configs. */
static bool may_have_item(const struct diff *d, const struct kmeta_image *image,
                          const struct item *item)
{
	return partial_is_uncertain(image, item->kind, key_of_item(item)) ||
	       (image == d->with_unnamed && partial_is_ownerless(image, item));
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
	if (was != KMETA_OK || is != KMETA_OK ||
	    !differ_only_in_hidden(before.fields, after.fields))
		report_pair(d, was == KMETA_OK ? &before : NULL, is == KMETA_OK ? &after : NULL);
	return KMETA_OK;
}

/* The id of a token is a secret. Without it, no token can be matched with those of the other state. */
static bool hides_token_ids(const struct kmeta_image *a, const struct kmeta_image *b)
{
	return a->counts[KMETA_TOKEN] && b->counts[KMETA_TOKEN] &&
	       (image_named_item(a, KMETA_TOKEN, SECRET_HIDDEN) ||
	        image_named_item(b, KMETA_TOKEN, SECRET_HIDDEN));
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
		    !hides_token_ids(d->before.image, d->after.image))
			status = tell_item(d, pair, why);
		++*next;
	}
	return status;
}

static bool tell_partition(struct diff *d, const struct partition *was, const struct partition *is)
{
	struct kmeta_entity before, after;

	if (was && is && partition_same(was, is))
		return true;
	if ((was && !snapshot_partition(&d->before, was, &before)) ||
	    (is && !snapshot_partition(&d->after, is, &after)))
		return false;
	report_pair(d, was ? &before : NULL, is ? &after : NULL);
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

		if (!tell_partition(d, old ? was->at[i] : NULL, new ? is->at[j] : NULL))
			return false;
		i += old;
		j += new;
	}
	return true;
}

static bool tell_topic(struct diff *d, const struct pair *pair)
{
	struct kmeta_entity before, after;

	if ((pair->before && !snapshot_topic(&d->before, pair->before, &before)) ||
	    (pair->after && !snapshot_topic(&d->after, pair->after, &after)))
		return false;
	report_pair(d, pair->before ? &before : NULL, pair->after ? &after : NULL);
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

enum kmeta_status kmeta_diff(const struct kmeta_image *before, const struct kmeta_image *after,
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
