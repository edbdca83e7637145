/* SPDX-License-Identifier: Apache-2.0 */
/* certain.c: decides whether the diff of partial states is provably complete. */
#include "cluster/changes/certain.h"

#include "cluster/state/partial.h"

/*
 * Within one rewound log, a value that is unknown in both states has not been written in between.
 * So the diff is complete unless something has become known or unknown, or has changed unseen.
 */
static bool note_unknown_kinds(void *context, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	unsigned *affected = context;

	if (entity->unknown || (change->before && change->before->unknown))
		*affected |=
			entity->kind == KMETA_TOPIC ? PARTIAL_KINDS_OF_TOPIC : 1U << entity->kind;
	return true;
}

static unsigned kinds_affected_within_log(const struct kmeta_image *before,
                                          const struct kmeta_image *after)
{
	struct kmeta_finding ignored; /* out of memory, so nothing is proven */
	unsigned affected = 0;

	for (enum kmeta_entity_kind kind = 0; kind < KMETA_ENTITY_KINDS; kind++)
		if (partial_uncertain_count(before, kind) != partial_uncertain_count(after, kind))
			affected |= 1U << kind;
	if (before->rewound.clearings != after->rewound.clearings)
		affected |= 1U << KMETA_PARTITION;
	return kmeta_diff(before, after, note_unknown_kinds, &affected, &ignored) == KMETA_OK
	               ? affected
	               : ~0U;
}

bool diff_is_certain(const struct kmeta_image *before, const struct kmeta_image *after,
                     unsigned wanted)
{
	if (partial_is_rewound(before) && partial_is_rewound(after) &&
	    !strcmp(before->rewound.snapshot, after->rewound.snapshot))
		return !(kinds_affected_within_log(before, after) & wanted);
	return !((partial_kinds(before) | partial_kinds(after)) & wanted);
}
