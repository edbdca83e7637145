/* SPDX-License-Identifier: Apache-2.0 */
/* rotated.h: finds the segments that Kafka does not see, because logrotate has renamed or copied them. */
#ifndef KMETA_NODE_ROTATED_H
#define KMETA_NODE_ROTATED_H

#include "diagnose/node/replicas.h"

/*
 * Fills an empty list with the candidates of a directory, sorted by path: the files that are named
 * after a segment, but not by Kafka, and have room for a batch. An unreadable directory has none.
 * False: out of memory. Release the list in any case.
 */
KMETA_CHECKED bool rotated_list(struct logdir_files *candidates, const char *directory);

/* Does the same for each replica whose high watermark no given replica reaches. */
KMETA_CHECKED bool rotated_list_of_replicas(struct logdir_files *candidates,
                                            const struct replicas *r);

bool rotated_is_listed(const struct logdir_files *candidates, const char *path);

/* Returns the first candidate whose name stops a broker. NULL: Kafka ignores them all. */
const char *rotated_find_blocking(const struct logdir_files *candidates);

/* Continues a sentence with what to do about that file. A printed mv would hide its records from the next run. */
void rotated_put_blocking(struct kmeta_buffer *out, const char *path);

/* True if a file is a candidate, and has batches of the log with these segments. */
bool rotated_is_segment(const char *path, const struct logdir_files *segments);

/* True if a file is a candidate, and has a valid batch of any log. */
bool rotated_has_batch(const char *path);

/*
 * Returns logdir_printing_command() for a candidate that may have batches, in a compression that
 * kmeta cannot read. NULL for any other.
 */
const char *rotated_unpacker(const char *candidate);

#endif
