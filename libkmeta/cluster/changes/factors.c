/* SPDX-License-Identifier: Apache-2.0 */
/* factors.c: finds the lowest and the highest replication factor of a topic. */
#include "cluster/changes/factors.h"

#include <sys/param.h>

#include "cluster/state/record_loss.h"
#include "core/base/buffer.h"

struct factors factors_of_topic(const struct topic *topic)
{
	const size_t lowest = topic_replication_factor(topic);
	struct factors factors = { .lowest = lowest, .highest = lowest };

	FOR_EACH_PARTITION (p, topic) {
		/* A move that got another target still has the replicas of the first one. */
		const size_t all = p->counts[PARTITION_REPLICAS],
			     moving = MAX(p->counts[PARTITION_ADDING],
		                          p->counts[PARTITION_REMOVING]);

		if (p->unknown & PARTITION_MOVE_ARRAYS)
			factors.is_bound = true;
		else if (all > moving)
			factors.highest = MAX(factors.highest, all - moving);
	}
	return factors;
}

bool factors_differ(struct factors a, struct factors b)
{
	return a.lowest != b.lowest || (a.highest < b.highest && !a.is_bound) ||
	       (b.highest < a.highest && !b.is_bound);
}

void factors_put(struct kmeta_buffer *out, struct factors factors)
{
	buffer_format(out, "%zu", factors.lowest);
	if (factors.highest > factors.lowest)
		buffer_format(out, "-%zu", factors.highest);
}
