/* SPDX-License-Identifier: Apache-2.0 */
/* logs.h: compares batches. */
#ifndef KMETA_CHANGES_LOGS_H
#define KMETA_CHANGES_LOGS_H

#include "kmeta/log.h"

/*
 * True if offsets, size, epoch and checksum of two batches are the same. The checksum covers
 * everything else.
 */
bool logs_same_batch(const struct kmeta_batch *a, const struct kmeta_batch *b);

#endif
