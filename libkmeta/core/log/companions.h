/* SPDX-License-Identifier: Apache-2.0 */
/* companions.h: lists the indexes and producer snapshots beside the segments. Their names outlive a segment. */
#ifndef KMETA_LOG_COMPANIONS_H
#define KMETA_LOG_COMPANIONS_H

#include "core/log/logdir.h"

struct companion_files {
	struct companion_file {
		char *path;
		int64_t offset;
		bool is_snapshot; /* its name is an end offset, not the first one of a segment */
	} *at;                    /* in the order of their names */
	size_t count, capacity;
	bool has_run; /* Kafka writes quorum-state after its first segment, and always keeps a segment */
};

/* A missing or forbidden directory has none. Release the list even if the call fails. */
KMETA_CHECKED enum kmeta_status companion_files_list(struct companion_files *files,
                                                     const char *directory,
                                                     struct kmeta_finding *why);
void companion_files_release(struct companion_files *files);

/*
 * True if the name shows that the log went on after this end offset: Kafka creates an index with its
 * segment, and a producer snapshot at the end of the log.
 */
bool companion_shows_loss(const struct companion_file *file, const struct logdir_files *segments,
                          int64_t end_offset);

/* Returns the last offset in leader-epoch-checkpoint. -1: none. Sets "why" only after a read error. */
int64_t companion_last_epoch_start(const char *directory, struct kmeta_finding *why);

#endif
