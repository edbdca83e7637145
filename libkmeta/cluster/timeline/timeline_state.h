/* SPDX-License-Identifier: Apache-2.0 */
/* timeline_state.h: the state at any point of a timeline. */
#ifndef KMETA_TIMELINE_TIMELINE_STATE_H
#define KMETA_TIMELINE_TIMELINE_STATE_H

#include "kmeta/timeline.h"

/* Does the work of kmeta_timeline_state(), and loads with state_load(). */
KMETA_CHECKED enum kmeta_status timeline_reach(struct kmeta_timeline *timeline,
                                               struct kmeta_pages *pages, struct kmeta_point point,
                                               struct kmeta_image **image,
                                               const struct kmeta_reach_options *options,
                                               struct kmeta_finding *why);

#endif
