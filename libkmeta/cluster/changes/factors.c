/* SPDX-License-Identifier: Apache-2.0 */
/* factors.c: counts the partitions of a topic by their replication factor. */
#include "cluster/changes/factors.h"

#include <stdio.h>
#include <sys/param.h>

#include "cluster/state/record_loss.h"
#include "core/base/buffer.h"
#include "core/print/json_writer.h"

struct factors factors_of_topic(const struct topic *topic)
{
	const size_t lowest = topic_replication_factor(topic);
	struct factors factors = { .lowest = lowest,
		                   .highest = lowest,
		                   .partitions = topic->partitions };

	FOR_EACH_PARTITION (p, topic) {
		/* A move that got another target still has the replicas of the first one. */
		const size_t all = p->counts[PARTITION_REPLICAS],
			     moving = MAX(p->counts[PARTITION_ADDING],
		                          p->counts[PARTITION_REMOVING]);
		const size_t factor = all > moving ? MAX(lowest, all - moving) : lowest;

		factors.counts[MIN(factor, (size_t)FACTORS_COUNTED)]++;
		if (p->unknown & PARTITION_MOVE_ARRAYS)
			factors.is_bound = true;
		else
			factors.highest = MAX(factors.highest, factor);
	}
	return factors;
}

bool factors_differ(struct factors a, struct factors b)
{
	return a.lowest != b.lowest || (a.highest < b.highest && !a.is_bound) ||
	       (b.highest < a.highest && !b.is_bound) ||
	       (a.partitions == b.partitions && !a.is_bound && !b.is_bound &&
	        memcmp(a.counts, b.counts, sizeof(a.counts)) != 0);
}

void factors_put(struct kmeta_buffer *out, struct factors factors)
{
	buffer_format(out, "%zu", factors.lowest);
	if (factors.highest > factors.lowest)
		buffer_format(out, "-%zu", factors.highest);
}

static void put_factors_json(struct kmeta_buffer *out, const struct factors *factors)
{
	char key[sizeof("-2147483648")];

	IN_OBJECT (out, NULL)
		for (int factor = 0; factor <= FACTORS_COUNTED; factor++)
			if (factors->counts[factor]) {
				snprintf(key, sizeof(key), "%d", factor);
				member_count(out, key, factors->counts[factor]);
			}
}

void factors_put_counts(struct kmeta_buffer *out, struct factors factors, bool is_json)
{
	const char *before = "";

	if (is_json)
		put_factors_json(out, &factors);
	for (size_t factor = 0; factor <= FACTORS_COUNTED && !is_json; factor++)
		if (factors.counts[factor]) {
			buffer_format(out, "%s%zu:%u", before, factor, factors.counts[factor]);
			before = ",";
		}
}

void factors_put_change(struct kmeta_buffer *out, struct factors from, struct factors to)
{
	factors_put(out, from);
	buffer_text(out, " -> ");
	factors_put(out, to);
	if (from.lowest != to.lowest || from.highest != to.highest)
		return;
	buffer_text(out, " (partitions per RF ");
	factors_put_counts(out, from, false);
	buffer_text(out, " -> ");
	factors_put_counts(out, to, false);
	buffer_char(out, ')');
}
