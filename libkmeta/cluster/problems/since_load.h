/* SPDX-License-Identifier: Apache-2.0 */
/* since_load.h: loads a state, with every public option. */
#ifndef KMETA_PROBLEMS_SINCE_LOAD_H
#define KMETA_PROBLEMS_SINCE_LOAD_H

#include "core/log/splice.h"
#include "kmeta/state.h"

/*
 * Does the work of kmeta_image_load(). It looks for a lost end only with KMETA_LOAD_REPORT_MISSING, and
 * passes over findings if there is no "report".
 */
KMETA_CHECKED enum kmeta_status state_load(struct kmeta_image **image, const char *path,
                                           struct kmeta_point point,
                                           const struct kmeta_load_options *options,
                                           struct kmeta_finding *why);

/* The same. Reads "splice" instead of the path, unless it is NULL. */
KMETA_CHECKED enum kmeta_status since_load(struct kmeta_image **image, const char *path,
                                           const struct splice *splice, struct kmeta_point point,
                                           const struct kmeta_load_options *options,
                                           struct kmeta_finding *why);

/* True if the path is a node's directory, and the state was loaded from its newest snapshot, if any. */
bool state_is_as_node_loads(const struct kmeta_image *image, const char *path);

#endif
