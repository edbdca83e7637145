/* SPDX-License-Identifier: Apache-2.0 */
/* new_log.h: writes segments, checkpoints and meta.properties into a place. */
#ifndef KMETA_STORE_NEW_LOG_H
#define KMETA_STORE_NEW_LOG_H

#include "kmeta/merge.h"
#include "kmeta/node.h"
#include "repair/store/place.h"

/* Set "place", and call new_log_end_segment() at the end, which also frees the buffer. */
struct new_log {
	struct place *place;
	struct place_file segment;
	struct kmeta_buffer buffer;
	size_t size; /* of that segment; 0: none is open */
	size_t segments;
};

enum kmeta_status new_log_add(struct new_log *log, int64_t offset, struct kmeta_bytes batch,
                              struct kmeta_finding *why);
enum kmeta_status new_log_end_segment(struct new_log *log, struct kmeta_finding *why);

/* Copies a checkpoint, unpacked and without trailing zeros. If it cannot be opened, "why" has its path. */
enum kmeta_status new_log_copy_checkpoint(struct new_log *log,
                                          const struct kmeta_merge_checkpoint *checkpoint,
                                          struct kmeta_finding *why);

enum kmeta_status properties_write(struct place *place, const struct kmeta_node *node,
                                   struct kmeta_finding *why);

#endif
