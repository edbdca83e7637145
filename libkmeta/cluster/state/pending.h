/* SPDX-License-Identifier: Apache-2.0 */
/* pending.h: stores the records of an open transaction until it ends (KIP-868). */
#ifndef KMETA_STATE_PENDING_H
#define KMETA_STATE_PENDING_H

#include "cluster/state/image.h"

/* A record that waits for the end of its transaction. */
struct pending {
	struct kmeta_record record; /* without key and headers */
	const struct kmeta_schema *schema;
	const char *file; /* belongs to the image; may be NULL */
	int32_t epoch;
};

/* The position of a reader. Begin with { 0 }, and release "window". */
struct pending_cursor {
	int64_t at;                 /* in the temporary file, and then in memory */
	struct kmeta_buffer window; /* a part of the file */
	int64_t window_at;
};

/* Adds a record. "batch" may be NULL. */
KMETA_CHECKED enum kmeta_status pending_keep(struct kmeta_image *image,
                                             const struct kmeta_batch *batch,
                                             const struct kmeta_record *record,
                                             const struct kmeta_schema *schema,
                                             struct kmeta_finding *why);

/* Reads the next record. Its value is valid until the next call. END: there are no more. */
KMETA_CHECKED enum kmeta_status pending_next(struct kmeta_image *image,
                                             struct pending_cursor *cursor, struct pending *p,
                                             struct kmeta_finding *why);

/* Drops all records. */
void pending_drop(struct kmeta_image *image);

/* Copies the records to an image that has none. False: out of memory. */
KMETA_CHECKED bool pending_copy(struct kmeta_image *to, const struct kmeta_image *from);

#endif
