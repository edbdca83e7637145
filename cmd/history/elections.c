/* SPDX-License-Identifier: Apache-2.0 */
/* elections.c: finds changes of a partition that are elections of a leader, and unclean ones. */
#include "cluster/state/record_loss.h"
#include "core/record/decode.h"
#include "history.h"

/* An unknown leader differs from any that a record sets. */
static int64_t leader_of(const struct kmeta_entity *entity)
{
	return fields_integer(entity->fields, "leader", INT64_MIN);
}

bool history_is_election(const struct kmeta_change *change)
{
	const struct kmeta_entity *before = change->before, *after = change->after;

	return before && after && after->kind == KMETA_PARTITION &&
	       leader_of(before) != leader_of(after);
}

enum election_kind history_election_kind(const struct kmeta_change *change)
{
	const enum record_loss loss =
		history_is_election(change) ? record_loss_of_entities(change->before, change->after)
					    : RECORDS_KEPT;

	if (loss == RECORDS_UNKNOWN && leader_of(change->after) != NO_LEADER)
		return ELECTION_UNKNOWN;
	return record_loss_is_election(loss) ? ELECTION_UNCLEAN : ELECTION_CLEAN;
}
