/* SPDX-License-Identifier: Apache-2.0 */
/* divergence.h: finds out whether a log has only grown, or where it differs from what was read. */
#ifndef KMETA_LOG_DIVERGENCE_H
#define KMETA_LOG_DIVERGENCE_H

#include <sys/types.h>

#include "core/log/file.h"
#include "core/log/logdir.h"

struct divergence {
	size_t segment;               /* in which reading continues */
	struct anchor common;         /* the last common batch there; size 0: none */
	struct kmeta_range withdrawn; /* empty if the log has all that was read */
	int error; /* a read error that has ended the search, with nothing withdrawn; or 0 */
};

/* Searches an open file, which must not have a trail. Its position is undefined afterwards. */
struct divergence divergence_in_file(const struct trail *trail, struct log_file *file);

/* The same for at least one segment. Without a common batch, reading continues with the first. */
struct divergence divergence_in_segments(const struct trail *trail,
                                         const struct logdir_files *segments);

/* Makes the last common batch the end of the trail. */
void divergence_rewind(const struct divergence *d, struct trail *trail);

/* Fills in KMETA_FILE_CHANGED: what happened to a file, and the withdrawn offsets if there are any. */
void divergence_describe(const struct divergence *d, const char *file, const char *event,
                         struct kmeta_finding *why);

/* True if the finding withdraws the records from its offset on. */
static inline bool divergence_withdraws(const struct kmeta_finding *finding)
{
	return finding->code == KMETA_FILE_CHANGED && finding->offset >= 0;
}

/* The end of a file at the last look, for readers without a single position. Set it to { 0 }. */
struct file_end {
	bool is_known;
	dev_t device;
	ino_t inode;
	int64_t size;
	struct anchor batch; /* the last valid one */
};

/* UNREADABLE: a read error, in errno, hides whether the file has changed. */
enum file_change {
	FILE_UNREADABLE,
	FILE_SAME,
	FILE_GROWN,
	FILE_TRUNCATED,
	FILE_REPLACED,
	FILE_REMOVED
};

/* Returns how the file has changed since the last call, and notes its present end. */
enum file_change file_end_refresh(struct file_end *end, const char *path);

/* Finds where a directory or file diverges from a log that had this end. */
struct divergence file_end_divergence(const struct file_end *end, const char *address);

#endif
