/* SPDX-License-Identifier: Apache-2.0 */
/* elections.c: finds changes of a partition that are elections of a leader, and unclean ones. */
#include "cluster/state/partition_record.h"
#include "cluster/state/record_loss.h"
#include "core/record/decode.h"
#include "history.h"

static int64_t leader_of(const struct kmeta_entity *entity)
{
	return fields_integer(entity->fields, "leader", NO_LEADER);
}

bool history_is_election(const struct kmeta_change *change)
{
	const struct kmeta_entity *before = change->before, *after = change->after;

	return before && after && after->kind == KMETA_PARTITION &&
	       leader_of(before) != leader_of(after);
}

bool history_is_unclean(const struct kmeta_change *change)
{
	const bool knows_isr = record_loss_knows_isr(change->before->unknown);
	struct partition_layout layouts[2] = { 0 };
	struct partition_record before, after;

	partition_record_take(&before, layouts, change->before->fields);
	partition_record_take(&after, layouts, change->after->fields);
	return record_loss_is_election(
		record_loss_of_states(&before.state, &after.state, knows_isr));
}
