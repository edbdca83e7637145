/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kmeta/merge.h: reads several copies of a log, damaged or not, as one log. The rule:
 *
 * 1. A batch is known by the bytes under its checksum. Copies with the same bytes are one batch,
 *    never a branch.
 * 2. No checksum covers offset and epoch, so the evidence votes on them: the copies of the batch,
 *    their neighbours, the names of segments, and leader-epoch-checkpoint. An even vote is reported.
 * 3. Different sound bytes at one offset are a branch. As in Raft, the copy with the higher last
 *    epoch wins, then the longer one. The sound checkpoint of any copy may be the first state.
 *    Copies with different cluster ids, or without a common history, are refused.
 * 4. The order of the copies does not matter.
 */
#ifndef KMETA_MERGE_H
#define KMETA_MERGE_H

#include <kmeta/check.h>
#include <kmeta/events.h>

#ifdef __cplusplus
extern "C" {
#endif

/* What one path has. */
struct kmeta_merge_copy {
	struct kmeta_node node; /* its id is -1 without a usable meta.properties */
	int64_t first, last;    /* the offsets of its sound batches; -1: it has none */
	int32_t last_epoch;     /* of its last batch, or of a checkpoint after that; -1: none */

	/* From this offset and epoch on it is on another branch than the copy "winner". -1: no. */
	int64_t differs_from;
	int32_t differs_epoch;
	size_t winner;

	bool is_being_written; /* a running node has not finished the batch after "last" */
	bool is_mixed;         /* a file begins with a checkpoint, but is not named like one */
	struct kmeta_finding damage; /* the first error, without its file; KMETA_SOUND: none */
	int64_t end_offset; /* of its log, or of a checkpoint after that; 0: it has neither */
};

/* A checkpoint that is sound in some copy. */
struct kmeta_merge_checkpoint {
	const char *path;
	int64_t end_offset;
	int32_t epoch;
	bool contradicts; /* the merged log has no batch that ends there in this epoch */
};

/* The outcome of a merge. Only the library makes one, and a later release may add members. */
struct kmeta_merged {
	size_t size;           /* of this struct in the library */
	int64_t first, last;   /* the offsets of the merged log; -1: it has no batch */
	int64_t bytes;         /* about its size, to show progress */
	int32_t highest_epoch; /* in any log, checkpoint, leader-epoch-checkpoint or quorum-state */
	bool lacks_start;      /* it begins late, and the checkpoint that it began with is lost */

	const struct kmeta_merge_copy *copies;            /* in the order of the paths */
	const struct kmeta_merge_checkpoint *checkpoints; /* by rising offset */
	const struct kmeta_range *gaps; /* lost offsets, rising; up to INT64_MAX: the end is lost */
	const struct kmeta_finding *doubts; /* the first 100 choices that the evidence left open */
	size_t copies_count, checkpoints_count, gaps_count, doubts_count;

	int64_t newest_checkpoint; /* the end offset of the newest one that fits the log; 0: none */
	struct kmeta_range usable; /* from the last gap before that to the next one; may be empty */
};

struct kmeta_merge_options {
	size_t size;              /* sizeof(struct kmeta_merge_options) */
	kmeta_report *report;     /* gets the damage of each copy, and cannot stop; may be NULL */
	kmeta_progress *progress; /* may be NULL */
	void *context;            /* passed to both */
};

/* Opaque. Its memory grows with the number of files, epochs and faults, not with that of batches. */
struct kmeta_merge;

/*
 * Reads all copies, and decides what the log is. Each path is as for kmeta_source_open(), and is
 * borrowed as long as the merge.
 *
 * OK: the caller closes "merge". FAILED: KMETA_OTHER_CLUSTER, KMETA_TOO_LARGE for a copy in too
 * many pieces, or as kmeta_source_open(); the file of "why" is the path at fault, or NULL.
 */
KMETA_CHECKED enum kmeta_status kmeta_merge_open(struct kmeta_merge **merge,
                                                 const char *const *paths, size_t count,
                                                 const struct kmeta_merge_options *options,
                                                 struct kmeta_finding *why);
KMETA_API void kmeta_merge_close(struct kmeta_merge *merge);

/* Returns the outcome, borrowed from the merge. */
KMETA_API const struct kmeta_merged *kmeta_merge_outcome(const struct kmeta_merge *merge);

/* A batch of the merged log, or a gap. It borrows from the merge until the next step. */
struct kmeta_merge_step {
	struct kmeta_batch batch; /* with the offset and epoch that won the vote */
	struct kmeta_bytes bytes; /* the same as a segment stores it */
	size_t copy;              /* the number of the path that it was read from */
	struct kmeta_range gap;
};

/*
 * Reads the merged log once, by rising offset. OK: a batch with a right checksum. DAMAGED: only
 * "gap" is set. END: there is no more. FAILED: a file has changed, or cannot be read.
 */
KMETA_CHECKED enum kmeta_status kmeta_merge_next(struct kmeta_merge *merge,
                                                 struct kmeta_merge_step *step,
                                                 struct kmeta_finding *why);

/* Does the same as kmeta_image_load() for the merged log and its checkpoints. A gap is damage. */
KMETA_CHECKED enum kmeta_status kmeta_merge_load(struct kmeta_image **image,
                                                 const struct kmeta_merge *merge,
                                                 struct kmeta_point point,
                                                 const struct kmeta_load_options *options,
                                                 struct kmeta_finding *why);

/* Does the same as kmeta_story_open(), and ignores "parts". Close the story before the merge. */
KMETA_CHECKED enum kmeta_status kmeta_merge_story(struct kmeta_story **story,
                                                  const struct kmeta_merge *merge,
                                                  const struct kmeta_story_options *options,
                                                  struct kmeta_finding *why);

#ifdef __cplusplus
}
#endif

#endif
