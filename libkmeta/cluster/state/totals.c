/* SPDX-License-Identifier: Apache-2.0 */
/* totals.c: counts what a state has, and marks the counts that unknown values may raise. */
#include "cluster/state/totals.h"

#include "cluster/state/health.h"
#include "core/record/kind.h"

static void count_topic_totals(struct totals *totals, const struct kmeta_image *image,
                               const struct topic *topic)
{
	static const unsigned bits[STATE_TOTALS] = { [TOTAL_LEADERLESS] = HEALTH_LEADERLESS,
		                                     [TOTAL_UNDER_REPLICATED] =
		                                             HEALTH_UNDER_REPLICATED,
		                                     [TOTAL_REASSIGNING] = HEALTH_REASSIGNING,
		                                     [TOTAL_UNDER_MIN_ISR] = HEALTH_UNDER_MIN_ISR };
	unsigned open = topic->is_incomplete ? ~0U : 0;

	FOR_EACH_PARTITION (p, topic) {
		const unsigned health = health_of_partition(image, p);

		open |= image->is_partial ? health_unknown(image, p) : 0;
		for (size_t i = 0; health && i < STATE_TOTALS; i++)
			totals->of[i].least += !!(health & bits[i]);
		totals->of[TOTAL_OFFLINE].least += health_is_offline(image, p->leader);
	}
	for (size_t i = 0; open && i < STATE_TOTALS; i++)
		totals->of[i].may_be_more |= !!(open & bits[i]);
	totals->of[TOTAL_PARTITIONS] =
		count_sum(totals->of[TOTAL_PARTITIONS],
	                  (struct count){ (int64_t)topic->partitions, topic->is_incomplete });
}

struct totals totals_of_topic(const struct kmeta_image *image, const struct topic *topic)
{
	struct totals totals = { 0 };

	count_topic_totals(&totals, image, topic);
	return totals;
}

struct count totals_of_kind(const struct kmeta_image *image, enum kmeta_entity_kind kind)
{
	const bool has_uncertain = partial_uncertain_count(image, kind);
	struct count count = { (int64_t)image->counts[kind],
		               has_uncertain || partial_lacks_base(image) };

	if (has_uncertain)
		FOR_EACH_VALUE (const struct item, item, &image->items)
			count.least -= item->kind == kind &&
			               partial_is_uncertain(image, kind, key_of_item(item));
	return count;
}

static struct count count_fenced(const struct kmeta_image *image)
{
	const uint64_t fenced = kind_field_bit(KMETA_BROKER, "fenced");
	struct count count = { .may_be_more = totals_of_kind(image, KMETA_BROKER).may_be_more };

	FOR_EACH_VALUE (const struct item, item, &image->items)
		if (item->kind == KMETA_BROKER)
			count = count_sum(count, (struct count){ health_is_fenced(item),
			                                         item->unknown & fenced });
	return count;
}

struct totals totals_of_state(const struct kmeta_image *image)
{
	struct totals totals = { .of = { [TOTAL_TOPICS] = totals_of_kind(image, KMETA_TOPIC),
		                         [TOTAL_BROKERS] = totals_of_kind(image, KMETA_BROKER),
		                         [TOTAL_FENCED] = count_fenced(image),
		                         [TOTAL_OFFLINE].may_be_more = image->is_partial } };

	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		count_topic_totals(&totals, image, topic);
	for (size_t i = 0; i < STATE_TOTALS; i++)
		totals.of[i].may_be_more |= partial_lacks_base(image);
	return totals;
}
