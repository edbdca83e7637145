/* SPDX-License-Identifier: Apache-2.0 */
/* extent.h: the offsets that an input has, and those that it should have. */
#ifndef KMETA_LOG_EXTENT_H
#define KMETA_LOG_EXTENT_H

#include "core/log/sequence.h"

struct log_walk;

/* Each part is read when it is first asked for, so that opening an input stays cheap. */
struct extent {
	const char *path; /* is borrowed */
	bool is_read_once, is_directory;
	bool is_of_server; /* set by the caller: a copy of a running quorum */
	int64_t next_segment; /* set by the caller: the name of the segment that follows this file; -1: none */
	bool knows_start, knows_end;
	struct kmeta_finding failure; /* of the system in any call; see extent_check() */

	/* Set by both extent_read_start() and extent_read_end(). */
	bool is_snapshot; /* it has no log: one snapshot, or a directory without segments */

	/* Set by extent_read_start(). */
	struct log_mark start;   /* before the first batch of the log */
	int64_t start_segment;   /* the name of the segment with that batch; -1: none */
	bool has_snapshot_first; /* a file that begins with a snapshot */

	/* Set by extent_read_end(). */
	struct log_mark
		end; /* after the last sound batch; of a snapshot, the moment of its state */
	struct log_mark checkpoint; /* the newest one, unless it is before that end */
	int64_t named_start;        /* the name of the first segment of a directory; -1: none */
	int64_t named_end;          /* the highest end offset that another file shows; -1: none */
	int64_t lost_segment; /* the first offset of the last segment that is gone; -1: none */
	bool ends_in_empty_segment;
	bool is_end_hidden; /* a pipe, or a compressed file that was not read to its end */
	struct kmeta_finding
		fault; /* damage after the end, or why it cannot be read; or KMETA_SOUND */
};

void extent_begin(struct extent *e, const char *path);

/* FAILED: a call has failed as a log_walk does, so its "no" or "unknown" is not the input's answer. */
KMETA_CHECKED enum kmeta_status extent_check(const struct extent *e, struct kmeta_finding *why);

/* Closes a walk over its log, and keeps a failure for extent_check(). */
void extent_close_walk(struct extent *e, struct log_walk *w);

/* False: no batch of a log can be read there, or it is a pipe. */
bool extent_read_start(struct extent *e);

/*
 * A compressed file is read to its end only if "at_any_cost" is set, or if other files may show a loss.
 * False: the time of the end is unknown.
 */
bool extent_read_end(struct extent *e, bool at_any_cost);

/* True if the file of a snapshot does not end with a footer. A compressed one is not read. */
bool extent_is_cut_snapshot(const char *path);

/* Returns the moment of the newest checkpoint of a directory that is not after the point. */
struct log_mark extent_checkpoint(struct extent *e, struct kmeta_point point);

/*
 * Finds where the log reaches a time: after the last batch before the first one that is not earlier, or
 * INT64_MIN if there is no such batch. False: the log ends before that time, or cannot tell.
 */
bool extent_find_time(struct extent *e, int64_t time, int64_t *offset);

#endif
