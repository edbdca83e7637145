/* SPDX-License-Identifier: Apache-2.0 */
/* certain.h: decides whether the diff of partial states is provably complete. */
#ifndef KMETA_CHANGES_CERTAIN_H
#define KMETA_CHANGES_CERTAIN_H

#include "kmeta/state.h"

/* True if no unknown value can affect the changes of these kinds of entities, given as bits. */
bool diff_is_certain(const struct kmeta_image *before, const struct kmeta_image *after,
                     unsigned wanted);

struct diff_scope {
	const char *logs[2]; /* that the states come from */
	unsigned kinds;      /* as bits */
	const struct kmeta_filter *filter;
};

/* True if a state has no snapshot to start from, so that an entity may differ without appearing in the diff. */
bool diff_may_miss_entities(const struct kmeta_image *a, const struct kmeta_image *b,
                            struct diff_scope scope);

#endif
