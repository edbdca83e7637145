/* SPDX-License-Identifier: Apache-2.0 */
/* hiding.h: takes the secrets out of a line of a server's output. */
#ifndef KMETA_NODE_HIDING_H
#define KMETA_NODE_HIDING_H

#include "core/base/buffer.h"

/* Appends a line with "[hidden]" in the place of each part that may be a secret. Keep it short. */
void hiding_put(struct kmeta_buffer *out, struct kmeta_bytes line);

#endif
