/* SPDX-License-Identifier: Apache-2.0 */
/* stat_space.c: divides the bytes of each batch among the types and topics of its records. */
#include "cluster/stat/stat_space.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/search.h"

static void share_take(struct share **open, struct share *share, const struct kmeta_record *record)
{
	if (!share->weight) {
		share->next = *open;
		*open = share;
	}
	share->weight += space_weight_of(record);
	share->count.records++;
}

static bool is_same_space_type(const struct type_share *a, const struct type_share *b)
{
	return a->schema == b->schema && a->type == b->type && a->version == b->version;
}

static struct type_share space_type_of(const struct space *s, const struct kmeta_schema *schema,
                                       const struct kmeta_record *record)
{
	/* A hostile log must leave room for the known types. */
	const bool is_unknown = !schema && !record->control && record->type >= 0 &&
	                        !kmeta_type_name(false, record->type) &&
	                        s->types_count < TYPE_SHARES / 2;

	return (struct type_share){ .schema = schema,
		                    .type = is_unknown ? record->type : -1,
		                    .version = is_unknown ? record->version : -1 };
}

struct share *space_count_type(struct space *s, const struct kmeta_schema *schema,
                               const struct kmeta_record *record)
{
	const struct type_share wanted = space_type_of(s, schema, record);
	size_t i = s->last_type;

	if (i >= s->types_count || !is_same_space_type(&s->types[i], &wanted))
		for (i = 0; i < s->types_count && !is_same_space_type(&s->types[i], &wanted);)
			i++;
	/* Only hundreds of loaded definitions can fill the list. Its last row then takes the rest. */
	if (i == TYPE_SHARES)
		s->types[--i].schema = NULL;
	else if (i == s->types_count)
		s->types[s->types_count++] = wanted;
	s->last_type = i;
	share_take(&s->open_types, &s->types[i].share, record);
	return &s->types[i].share;
}

void space_count_topic(struct space *s, struct share *topic, const struct kmeta_record *record)
{
	share_take(&s->open_topics, topic, record);
}

/* Rounds the running sum, so that the shares of all types add up to the bytes. */
static int64_t divide_space(struct share *share, int64_t bytes, int64_t whole)
{
	int64_t given = 0;

	for (int64_t weight = 0; share; share = share->next) {
		const int64_t before = given;

		weight += share->weight;
		given = weight == whole ? bytes
		                        : (int64_t)((double)bytes * (double)weight / (double)whole);
		share->count.bytes += given - before;
		share->weight = 0;
	}
	return given;
}

int64_t space_end_batch(struct space *s, int64_t bytes)
{
	const int64_t counted = divide_space(s->open_types, bytes, s->weight);

	divide_space(s->open_topics, bytes, s->weight);
	s->open_types = s->open_topics = NULL;
	s->weight = 0;
	return counted;
}

struct share *space_of_topic(struct space *s, const struct kmeta_topic_count *topic)
{
	const struct kmeta_bytes name = topic->name;
	struct topic_share *found = name.data ? map_find(&s->by_name, name) : NULL;

	if (found)
		return &found->share;
	/* A topic without a name has no namesakes, and so needs no key. */
	found = name.data ? map_get(&s->by_name, name, sizeof(*found))
	                  : pool_get(&s->by_name.pool, sizeof(*found));
	if (!found || !ARRAY_RESERVE(s->topics, s->topics_capacity, s->topics_count + 1))
		return NULL;
	*found = (struct topic_share){ .topic = *topic };
	found->topic.name = name.data ? map_key(found) : name;
	s->topics[s->topics_count++] = found;
	return &found->share;
}

/* Differs for all types and versions, since not every qsort() is stable. */
static int64_t rank_of_share(const struct type_share *t)
{
	const struct kmeta_schema *s = t->schema;

	return s ? ((int64_t)s->type << 32) + 2 * s->version + s->control
	         : t->type * (INT64_C(1) << 32) + t->version;
}

static int by_type_share(const void *a, const void *b)
{
	const struct type_share *x = a, *y = b;

	return order_by(y->share.count.bytes, x->share.count.bytes,
	                order_by(rank_of_share(x), rank_of_share(y), 0));
}

int space_order_topics(int64_t bytes, const struct kmeta_topic_count *topic, int64_t other_bytes,
                       const struct kmeta_topic_count *other)
{
	int order = order_by(other_bytes, bytes, 0);

	order = order ? order : kmeta_bytes_compare(topic->name, other->name);
	return order ? order : memcmp(topic->id, other->id, sizeof(topic->id));
}

static int by_topic_share(const void *a, const void *b)
{
	const struct topic_share *x = *(const struct topic_share *const *)a,
				 *y = *(const struct topic_share *const *)b;

	return space_order_topics(x->share.count.bytes, &x->topic, y->share.count.bytes, &y->topic);
}

void space_finish(struct space *s)
{
	for (size_t i = 0; i < s->types_count; i++)
		s->bytes += s->types[i].share.count.bytes;
	array_sort(s->types, s->types_count, sizeof(*s->types), by_type_share);
	array_sort(s->topics, s->topics_count, sizeof(struct topic_share *), by_topic_share);
}

void space_release(struct space *s)
{
	free(s->topics);
	map_release(&s->by_name);
}
