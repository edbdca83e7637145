/* SPDX-License-Identifier: Apache-2.0 */
/* digest.h: the hash of a state. */
#ifndef KMETA_STATE_DIGEST_H
#define KMETA_STATE_DIGEST_H

#include "kmeta/state.h"

/* Does the work of kmeta_image_hash(), and ignores that the load may have skipped records. */
KMETA_CHECKED enum kmeta_status digest_state(const struct kmeta_image *image, uint8_t hash[32],
                                             struct kmeta_finding *why);

#endif
