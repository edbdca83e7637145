/* SPDX-License-Identifier: Apache-2.0 */
/* certain.h: decides whether the diff of partial states is provably complete. */
#ifndef KMETA_CHANGES_CERTAIN_H
#define KMETA_CHANGES_CERTAIN_H

#include "kmeta/state.h"

/* Returns those of the wanted kinds of entities, as bits, whose changes an unknown value may affect. */
unsigned diff_uncertain_kinds(const struct kmeta_image *before, const struct kmeta_image *after,
                              unsigned wanted);

/* Returns the kinds, as bits, of which a topic that only one state has may have unknown entities. */
unsigned diff_hidden_kinds(const struct kmeta_image *before, const struct kmeta_image *after);

struct diff_scope {
	const char *logs[2]; /* that the states come from */
	unsigned kinds;      /* as bits */
	const struct kmeta_filter *filter;
};

/* True if a state has no snapshot to start from, so that an entity may differ without appearing in the diff. */
bool diff_may_miss_entities(const struct kmeta_image *a, const struct kmeta_image *b,
                            struct diff_scope scope);

#endif
