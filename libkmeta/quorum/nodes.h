/* SPDX-License-Identifier: Apache-2.0 */
/* nodes.h: compares batches. */
#ifndef KMETA_QUORUM_NODES_H
#define KMETA_QUORUM_NODES_H

#include "kmeta/log.h"

/*
 * True if offsets, size, epoch and checksum of two batches are the same. The checksum covers
 * everything else.
 */
bool nodes_same_batch(const struct kmeta_batch *a, const struct kmeta_batch *b);

#endif
