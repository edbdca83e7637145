/* SPDX-License-Identifier: Apache-2.0 */
/* related.h: tells whether two states have a common history. */
#ifndef KMETA_CHANGES_RELATED_H
#define KMETA_CHANGES_RELATED_H

#include "cluster/state/image.h"

/*
 * They are if both are complete and have topics, but share no ID of a topic, an ACL, a process or
 * a log directory, and their logs have no common past. The cluster ID does not tell: a recovery may
 * change it, clusters reuse one, and a snapshot has none.
 */
KMETA_CHECKED enum kmeta_status states_are_unrelated(const struct kmeta_image *const images[2],
                                                     const char *const paths[2],
                                                     bool *are_unrelated,
                                                     struct kmeta_finding *why);

#endif
