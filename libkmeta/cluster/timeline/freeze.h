/* SPDX-License-Identifier: Apache-2.0 */
/* freeze.h: compresses states, for callers that keep many and rarely need one. */
#ifndef KMETA_TIMELINE_FREEZE_H
#define KMETA_TIMELINE_FREEZE_H

#include "kmeta/state.h"

/* A compressed state. It takes about a tenth of the memory. */
struct kmeta_frozen;

/* Compresses a copy of a state, with its open transaction if there is one. NULL: out of memory. */
KMETA_CHECKED struct kmeta_frozen *image_freeze(const struct kmeta_image *image);

/* Returns a new image with the state, without a watcher. NULL: out of memory. */
KMETA_CHECKED struct kmeta_image *image_thaw(const struct kmeta_frozen *frozen);

/* How many bytes it takes. */
size_t frozen_memory(const struct kmeta_frozen *frozen);

/* NULL is fine. */
void frozen_free(struct kmeta_frozen *frozen);

#endif
