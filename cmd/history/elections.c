/* SPDX-License-Identifier: Apache-2.0 */
/* elections.c: finds changes of a partition that are elections of a leader, and unclean ones. */
#include "base/wire.h"
#include "history.h"

static int64_t side_number(const struct kmeta_entity *entity, const char *name, int64_t absent)
{
	const struct kmeta_field *field = kmeta_fields_find(entity->fields, name);

	return field ? field->value.integer : absent;
}

static bool side_lists(const struct kmeta_entity *entity, const char *name, int64_t broker)
{
	const struct kmeta_field *field = kmeta_fields_find(entity->fields, name);

	return field && wire_has32(field->value.bytes, (int32_t)broker);
}

bool history_is_election(const struct kmeta_change *change)
{
	const struct kmeta_entity *before = change->before, *after = change->after;

	return before && after && after->kind == KMETA_PARTITION &&
	       side_number(before, "leader", -1) != side_number(after, "leader", -1);
}

/*
 * The controller marks an unclean election by the recovery state. It also does so if it elects a
 * replica of the ELR and finds that this was not shut down cleanly.
 */
bool history_is_unclean(const struct kmeta_change *change)
{
	enum { RECOVERING = 1 };
	const struct kmeta_entity *before = change->before;
	const int64_t leader = side_number(change->after, "leader", -1);
	const bool marked = side_number(before, "leaderRecoveryState", 0) != RECOVERING &&
	                    side_number(change->after, "leaderRecoveryState", 0) == RECOVERING;

	return leader >= 0 && (marked || (!side_lists(before, "isr", leader) &&
	                                  !side_lists(before, "eligibleLeaderReplicas", leader)));
}
