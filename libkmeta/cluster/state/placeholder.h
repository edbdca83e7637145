/* SPDX-License-Identifier: Apache-2.0 */
/* placeholder.h: decides what the first record about an item says of the time before it. */
#ifndef KMETA_STATE_PLACEHOLDER_H
#define KMETA_STATE_PLACEHOLDER_H

#include "cluster/state/rules.h"

/*
 * Call this before a record is applied to "written", which started empty. Adds to "placeholders" what
 * the record overwrites or removes, as unknown or uncertain. Both may be one image. "key" is scratch.
 * False: out of memory.
 */
KMETA_CHECKED bool placeholder_add(struct kmeta_image *placeholders,
                                   const struct kmeta_image *written, const struct replay *r,
                                   struct kmeta_buffer *key);

#endif
