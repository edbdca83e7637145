/* SPDX-License-Identifier: Apache-2.0 */
/* diff.h: compares two states. */
#ifndef KMETA_CHANGES_DIFF_H
#define KMETA_CHANGES_DIFF_H

#include "kmeta/changes.h"

/* Does the work of kmeta_diff(), and ignores that the loads may have skipped records. */
KMETA_CHECKED enum kmeta_status diff_states(const struct kmeta_image *before,
                                            const struct kmeta_image *after,
                                            kmeta_change_seen *seen, void *context,
                                            struct kmeta_finding *why);

#endif
