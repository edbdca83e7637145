/* SPDX-License-Identifier: Apache-2.0 */
/* copy.h: what the steps of a merge share. kmeta/merge.h has the rule. */
#ifndef KMETA_MERGE_COPY_H
#define KMETA_MERGE_COPY_H

#include "base/findings.h"
#include "kmeta/merge.h"
#include "log/splice.h"

/* No log gets so far, and sums of lower offsets cannot overflow. */
#define OFFSET_LIMIT (INT64_MAX / 2)

struct copy_file {
	const char *name, *path; /* they differ if the content is in a temporary file */
	char spool_path[32];
	int spool;     /* the descriptor of that file; -1: none */
	int64_t named; /* the offset in its name; -1: none */
	int64_t size;  /* up to the end of its last batch or damage */
};

/* What the header of a batch says, apart from offset and epoch. */
struct head {
	int64_t id; /* stands for the bytes under the checksum */
	int64_t position, size, records;
};

/*
 * Sound batches that follow each other in a file, with consecutive offsets and one epoch. A damaged
 * offset or epoch makes its batch a run of its own.
 */
struct run {
	const struct copy_file *file;
	struct head first;
	int64_t end_position, batches, records;
	int64_t stored_base, base;   /* in the header, and after the vote; -1: none */
	int32_t stored_epoch, epoch; /* the same */
	int64_t epoch_lead;          /* by how many votes the epoch won */
	bool is_confirmed;           /* more than one witness has its offset */
	bool opens_epoch;            /* it begins with a leader change */
	bool was_moved; /* the batch that belongs in its place is elsewhere in the copy */
};

struct epoch_start {
	int64_t offset, epoch;
};

struct copy {
	struct kmeta_merge_copy *facts;
	const char *path;
	struct logdir dir; /* all zero if the path is a file */
	struct copy_file *files;
	struct run *runs;           /* in the order of the files; by offset after the vote */
	struct epoch_start *epochs; /* of leader-epoch-checkpoint */
	size_t files_count, runs_count, runs_capacity, epochs_count;
	struct epoch_start checkpoint; /* the end of its newest one */
	int64_t tail, tail_bytes;      /* it ends with so many unusable bytes from this offset on */

	/* the batch that a walk over the runs has reached */
	const struct run *run; /* NULL: there are no more */
	struct head head;
	int64_t base, end;            /* INT64_MAX without a run */
	const struct copy_file *open; /* that of the stream; NULL: none */
	struct stream stream;
	int64_t agreed; /* the end of the last batch that it shares with the merged log */
};

struct kmeta_merge {
	struct kmeta_merge_options options;
	struct kmeta_merged outcome;
	struct kmeta_merge_copy *facts; /* in the order of the paths */
	struct copy *copies;            /* by node id and path */
	struct kmeta_merge_checkpoint *checkpoints;
	size_t count, checkpoints_count, checkpoints_capacity, extents_capacity;
	struct findings doubts;
	struct splice splice;
	struct splice_reader reader;
};

/* ---- survey.c ---- */

/* Finds the runs, the checkpoints and the listed epochs of a copy. */
KMETA_CHECKED enum kmeta_status survey_copy(struct kmeta_merge *m, struct copy *c,
                                            struct kmeta_finding *why);
void copy_release(struct copy *c);

/* Reports damage in a file of the copy, or in the first batch of a run. */
void copy_report(const struct kmeta_merge *m, struct copy *c, const char *file,
                 struct kmeta_finding *finding);
void copy_blame(const struct kmeta_merge *m, struct copy *c, const struct run *run,
                const char *message);

/* Moves to the first batch of the run with this number, and to the next batch of the copy. */
void copy_enter(struct copy *c, size_t number);
KMETA_CHECKED enum kmeta_status copy_step(struct copy *c, struct kmeta_finding *why);

/* ---- vote.c ---- */

struct ballot {
	struct candidate {
		int64_t value, votes;
	} at[16];
	size_t count;
};

void ballot_cast(struct ballot *b, int64_t value, int64_t votes);

/* Returns the winner, and its lead as "votes". Of equals, the first one cast wins. -1: none. */
struct candidate ballot_winner(const struct ballot *b);

/* Decides offset and epoch of all runs, sorts them, and removes those without an offset. */
KMETA_CHECKED enum kmeta_status vote_on_runs(struct kmeta_merge *m, struct kmeta_finding *why);

/* ---- choose.c ---- */

/* Chooses the batch for each offset, and lists them as the extents of the splice. */
KMETA_CHECKED enum kmeta_status choose_batches(struct kmeta_merge *m, struct kmeta_finding *why);

#endif
