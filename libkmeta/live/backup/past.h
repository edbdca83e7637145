/* SPDX-License-Identifier: Apache-2.0 */
/* past.h: measures the older part of a copy, and deletes it. Flush the copy first. */
#ifndef KMETA_BACKUP_PAST_H
#define KMETA_BACKUP_PAST_H

#include "live/backup/disk.h"

/* When a checkpoint was written. INT64_MAX: it cannot be read. */
int64_t copy_checkpoint_time(const struct copy *c, const struct copy_file *checkpoint);

/* The size of the segments that end after one offset, and not after the other. */
int64_t copy_bytes_between(const struct copy *c, int64_t from, int64_t to);

/* True if no record between the two offsets is missing. */
bool copy_has_log(const struct copy *c, int64_t from, int64_t to);

/*
 * Returns the offset after the first so many bytes of the log, or after all of it. It takes the end of a
 * segment if that is at most "slack" bytes further.
 */
int64_t copy_offset_after(const struct copy *c, int64_t bytes, int64_t slack);

enum kmeta_status copy_drop_checkpoint(struct copy *c, size_t number, struct kmeta_finding *why);

/* Deletes the batches and checkpoints before an offset, also from the beginning of a segment. */
enum kmeta_status copy_drop_before(struct copy *c, int64_t offset, struct kmeta_finding *why);

#endif
