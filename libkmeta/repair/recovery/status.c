/* SPDX-License-Identifier: Apache-2.0 */
/* status.c: decides whether the hazards of a recovery count as a loss. */
#include "repair/recovery/recovery.h"

void recovery_note(struct recovery *s, enum hazard hazard)
{
	s->result.hazards |= 1u << hazard;
}

bool recovery_has_loss(const struct recovery *s)
{
	unsigned warnings = 1u << HAZARD_CONDITION;

	/* A current state knows which replicas are complete. */
	if (!s->is_old)
		warnings |= 1u << HAZARD_UNSEEN_REPLICA;
	/* --exact asks for the state's own leaders. */
	if (s->asked->exact && !s->asked->force && !s->edit.text)
		warnings |= 1u << HAZARD_SHORT_LEADER;
	return s->result.hazards & ~warnings;
}
