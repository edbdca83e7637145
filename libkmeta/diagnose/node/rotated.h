/* SPDX-License-Identifier: Apache-2.0 */
/* rotated.h: finds the segments that Kafka does not see, because logrotate has renamed or copied them. */
#ifndef KMETA_NODE_ROTATED_H
#define KMETA_NODE_ROTATED_H

#include "diagnose/node/replicas.h"
#include "diagnose/node/rotated_file.h"

/*
 * Fills an empty list with the candidates of a directory, sorted by path: the files with a rotated
 * name. An unreadable directory has none. False: out of memory. Release the list in any case.
 */
KMETA_CHECKED bool rotated_list(struct logdir_files *candidates, const char *directory);

/* Appends those of a replica that may have records, in no order. */
KMETA_CHECKED bool rotated_add_of_replica(struct logdir_files *candidates,
                                          const struct replica *replica);

/* Fills an empty list with those that may have records that no given replica has. */
KMETA_CHECKED bool rotated_list_of_replicas(struct logdir_files *candidates,
                                            const struct replicas *r);

/* Returns the first candidate whose name stops a broker. NULL: Kafka ignores them all. */
const char *rotated_find_blocking(const struct logdir_files *candidates);

/* Continues a sentence with what to do about that file. A printed mv would hide its records from the next run. */
void rotated_put_blocking(struct kmeta_buffer *out, const char *path);

/* True if a file is a candidate, and has batches of the log with these segments. */
bool rotated_is_segment(const char *path, const struct logdir_files *segments);

/* True if a file is a candidate, and has a valid batch of any log. */
bool rotated_has_batch(const char *path);

/* Sorts files by their paths. */
void rotated_sort(struct logdir_files *files);

/* Returns the bytes of a plain file up to its first batch that is not valid, with the zeros at its start. */
int64_t rotated_valid_size(const char *path, int64_t zeros);

/* Returns the command that prints a candidate in a compression that kmeta cannot read; else NULL. */
const char *rotated_unpacker(const char *candidate);

#endif
