/* SPDX-License-Identifier: Apache-2.0 */
/* listed_features.h: the features as kafka-features lists them, with kraft.version. */
#ifndef KMETA_STATE_LISTED_FEATURES_H
#define KMETA_STATE_LISTED_FEATURES_H

#include "kmeta/state.h"

/*
 * Returns a new state with only the features. A control record sets kraft.version, so it is no
 * entity of the state itself. NULL: out of memory.
 */
struct kmeta_image *image_listed_features(const struct kmeta_image *image);

#endif
