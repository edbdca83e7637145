/* SPDX-License-Identifier: Apache-2.0 */
/* certain.h: decides whether the diff of partial states is provably complete. */
#ifndef KMETA_CHANGES_CERTAIN_H
#define KMETA_CHANGES_CERTAIN_H

#include "kmeta/state.h"

/* True if no unknown value can affect the changes of these kinds of entities, given as bits. */
bool diff_is_certain(const struct kmeta_image *before, const struct kmeta_image *after,
                     unsigned wanted);

#endif
