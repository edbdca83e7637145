/* SPDX-License-Identifier: Apache-2.0 */
/* load.h: loads states, and continues to a later point. */
#ifndef KMETA_STATE_LOAD_H
#define KMETA_STATE_LOAD_H

#include "kmeta/state.h"
#include "log/splice.h"
#include "state/ahead.h"
#include "state/image.h"

/*
 * Applies the records of the segments at "path" to an image, up to a later point. Uses no
 * checkpoint. After a failure, free the image.
 */
KMETA_CHECKED enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                                             struct kmeta_point point,
                                             const struct kmeta_load_options *options,
                                             struct kmeta_finding *why);

/*
 * Does the same as kmeta_image_load(), but the image has only the partitions that "chosen" wants.
 * NULL: all. It is borrowed as long as the image may change.
 */
KMETA_CHECKED enum kmeta_status load_chosen(struct kmeta_image **image, const char *path,
                                            struct kmeta_point point,
                                            const struct kmeta_load_options *options,
                                            const struct changes_filter *chosen,
                                            struct kmeta_finding *why);

/* Does the same as kmeta_image_load(), for a splice and its checkpoints. */
KMETA_CHECKED enum kmeta_status load_splice(struct kmeta_image **image, const struct splice *splice,
                                            struct kmeta_point point,
                                            const struct kmeta_load_options *options,
                                            struct kmeta_finding *why);

/*
 * Reads the checkpoint at the beginning of a file or stream into an empty image. "batch" is the
 * first batch of the file. It is set to the first batch that the checkpoint's state does not
 * contain; its size is 0 if there is none. END: the file does not begin with a checkpoint, and
 * "batch" is unchanged. DAMAGED: the checkpoint is loaded, but records are missing between it and
 * "batch". FAILED also if the file has the name of a checkpoint but no header, unless "partial" is
 * set.
 */
KMETA_CHECKED enum kmeta_status load_first_checkpoint(struct kmeta_image *image,
                                                      struct ahead *ahead, const char *path,
                                                      const struct kmeta_load_options *options,
                                                      struct kmeta_batch *batch,
                                                      struct kmeta_finding *why);

#endif
