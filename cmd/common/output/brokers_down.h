/* SPDX-License-Identifier: Apache-2.0 */
/* brokers_down.h: names the fenced brokers of a state. */
#ifndef COMMON_BROKERS_DOWN_H
#define COMMON_BROKERS_DOWN_H

#include <kmeta.h>

/* Appends "broker 19", or "5 brokers" if they are more than "most_named". Returns their number. */
size_t brokers_down_put(struct kmeta_buffer *out, const struct kmeta_image *image,
                        size_t most_named);

#endif
