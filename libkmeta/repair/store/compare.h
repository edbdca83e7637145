/* SPDX-License-Identifier: Apache-2.0 */
/* compare.h: holds a checkpoint against the state that it was written from. */
#ifndef KMETA_STORE_COMPARE_H
#define KMETA_STORE_COMPARE_H

#include "kmeta/state.h"

/* "options" are those of kmeta_write_checkpoint(). FAILED: the file differs, or cannot be read. */
enum kmeta_status checkpoint_compare(const struct kmeta_image *state,
                                     const struct kmeta_checkpoint_options *options,
                                     const char *file, struct kmeta_finding *why);

#endif
