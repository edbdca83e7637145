/* SPDX-License-Identifier: Apache-2.0 */
/* changes.h: reports what each replayed record changes. */
#ifndef KMETA_CHANGES_CHANGES_H
#define KMETA_CHANGES_CHANGES_H

#include "cluster/state/image.h"

/*
 * Does the same as kmeta_image_watch(), only for entities that "filter" wants. NULL: all. The
 * filter is borrowed. False: out of memory.
 */
KMETA_CHECKED bool changes_watch(struct kmeta_image *image, const struct changes_filter *filter,
                                 kmeta_event_seen *seen, void *context);

#endif
