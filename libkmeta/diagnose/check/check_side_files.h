/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_side_files.h: checks the small files of a metadata directory and of the log directory above
 * it.
 */
#ifndef KMETA_CHECK_CHECK_SIDE_FILES_H
#define KMETA_CHECK_CHECK_SIDE_FILES_H

#include "core/log/logdir.h"
#include "diagnose/check/check_file.h"
#include "diagnose/check/check_quorum.h"

/* What is known from the segments, to compare the small files with. */
struct side_files {
	const char *directory;
	const char *directory_id;          /* in meta.properties; "": unknown */
	const struct check_epochs *epochs; /* of all segments, in order */
	int64_t first_offset;              /* -1: no batch */
	const struct logdir_files *checkpoints;
	bool damaged;                    /* part of the segments could not be read */
	const struct quorum_end *quorum; /* at the end of the segments */
	/*
	 * Results: quorum-state has a form that releases before 3.9 did not write, and its voters
	 * as int32_t, sorted.
	 */
	bool has_later_quorum_state;
	struct kmeta_buffer quorum_voters;
	bool has_blamed_epoch; /* of a batch, which both files may contradict */
	struct findings *findings;
	char *paths[8]; /* findings borrow them */
	size_t paths_count;
};

void side_files_check(struct side_files *d);
void side_files_release(struct side_files *d);

#endif
