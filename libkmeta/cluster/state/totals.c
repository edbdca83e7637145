/* SPDX-License-Identifier: Apache-2.0 */
/* totals.c: says which totals of a partial state are only lower bounds. */
#include "cluster/state/totals.h"

#include <stdio.h>

#include "cluster/state/health.h"
#include "core/record/kind.h"

unsigned totals_unknown_of_topic(const struct kmeta_image *image, const struct topic *topic)
{
	unsigned health = topic->is_unnamed ? ~0U : 0;

	FOR_EACH_PARTITION (p, topic)
		health |= health_unknown(image, p);
	return (topic->is_unnamed ? 1U << TOTAL_PARTITIONS : 0) |
	       (health & HEALTH_LEADERLESS ? 1U << TOTAL_LEADERLESS : 0) |
	       (health & HEALTH_UNDER_REPLICATED ? 1U << TOTAL_UNDER_REPLICATED : 0) |
	       (health & HEALTH_REASSIGNING ? 1U << TOTAL_REASSIGNING : 0);
}

unsigned totals_unknown(const struct kmeta_image *image)
{
	unsigned unknown = 1U << TOTAL_OFFLINE;

	if (!partial_is_rewound(image))
		return image->is_partial ? (1U << STATE_TOTALS) - 1 : 0;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		unknown |= totals_unknown_of_topic(image, topic);
	FOR_EACH_VALUE (const struct item, item, &image->items)
		if (item->kind == KMETA_BROKER &&
		    item->unknown & kind_field_bit(KMETA_BROKER, "fenced"))
			unknown |= 1U << TOTAL_FENCED;
	if (partial_uncertain_count(image, KMETA_BROKER))
		unknown |= 1U << TOTAL_BROKERS | 1U << TOTAL_FENCED;
	return unknown;
}

struct total_text total_text(int64_t count, unsigned unknown, enum state_total total)
{
	const bool is_bound = unknown >> total & 1;
	struct total_text text = { "?" };

	if (count || !is_bound)
		snprintf(text.at, sizeof(text.at), "%lld%s", (long long)count, is_bound ? "+" : "");
	return text;
}
