/* SPDX-License-Identifier: Apache-2.0 */
/* listed.h: the rows that Kafka's tools list, although they are no entities of the state. */
#ifndef KMETA_STATE_LISTED_H
#define KMETA_STATE_LISTED_H

#include "kmeta/state.h"

/*
 * Returns a state whose entities of a kind are the rows of its table. The features include
 * kraft.version, and the voters of a static quorum have only their IDs. That is "image" itself, or
 * *made, which starts as NULL and which the caller frees. NULL: out of memory.
 */
const struct kmeta_image *image_listed(const struct kmeta_image *image, enum kmeta_entity_kind kind,
                                       struct kmeta_image **made);

#endif
