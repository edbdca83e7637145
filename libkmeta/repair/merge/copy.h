/* SPDX-License-Identifier: Apache-2.0 */
/* copy.h: what the steps of a merge share. kmeta/merge.h has the rule. */
#ifndef KMETA_MERGE_COPY_H
#define KMETA_MERGE_COPY_H

#include "core/base/findings.h"
#include "core/log/splice.h"
#include "core/log/spool.h"
#include "kmeta/merge.h"

/* No log gets so far, and sums of lower offsets cannot overflow. */
#define OFFSET_LIMIT (INT64_MAX / 2)

/* So many headers in a row outvote their two neighbours. */
enum { FIRM = 3 };

struct copy_file {
	struct copy *copy;
	const char *name;
	struct spool spool;
	int64_t named;      /* the offset in its name; -1: none */
	int64_t size;       /* without zeros or an unfinished batch at its end */
	bool confirms_name; /* its first batch has the offset in its name */
};

struct epoch_start {
	int64_t offset, epoch;
};

struct copy {
	struct kmeta_merge_copy *facts;
	const char *path;
	size_t number;     /* of that path */
	struct logdir dir; /* all zero if the path is a file */
	bool is_inexact;   /* a text with placeholders, or without unknown fields */
	bool is_running;
	int64_t least_end; /* that its log once had, if the verifier misses records; else 0 */
	struct copy_file *files;
	struct epoch_start *epochs; /* of leader-epoch-checkpoint */
	size_t files_count, epochs_count;
	struct epoch_start listed;       /* the last of these; -1: none */
	struct epoch_start checkpoint;   /* the end of its newest one */
	const struct piece *last, *tail; /* its last one by offset, and on the disk; NULL: none */
	const struct copy_file *blamed;  /* the last one that was reported for its order */
};

/* An offset or an epoch: in the header, after the vote (-1: none), and by how many votes it won. */
struct label {
	int64_t stored, value, lead;
};

/*
 * Sound batches that follow each other in a file, with consecutive offsets and one epoch. All
 * copies are cut at the same places, so the copies of a piece are pieces too: its twins.
 */
struct piece {
	struct copy *copy;
	const struct copy_file *file;
	uint64_t id, last_id; /* stand for the bytes under all checksums, and under the last one */
	int64_t position, end_position, records;
	int64_t headers; /* how many in a row agree with it, also beyond cuts */
	struct label base, epoch;
	bool opens_epoch;     /* it begins with a leader change */
	bool was_moved;       /* its copy has another piece for its place */
	bool is_confirmed;    /* more than its own header speaks for its offset */
	bool is_contradicted; /* its offsets are impossible at its place in the file */
	bool is_stale;        /* that, and it adjoins damage, as a block with old bytes does */
	bool is_left_over;    /* see LEFT_OVER */
	int64_t twins;
	struct piece *first_twin; /* NULL until the offsets are decided */
	struct piece *next;       /* in the merged log */
};

struct kmeta_merge {
	struct kmeta_merge_options options;
	struct kmeta_merged outcome;
	struct kmeta_merge_copy *facts; /* in the order of the paths */
	struct copy *copies;            /* by node id and path */
	struct piece *pieces, **sorted; /* by copy and place on its disk; as a step needs them */
	struct piece start;             /* stands before the merged log */
	struct kmeta_merge_checkpoint *checkpoints;
	size_t count, pieces_count, pieces_capacity, checkpoints_count, checkpoints_capacity;
	size_t newest;    /* the number of the path with the newest log */
	bool has_inexact; /* then batches are identified without their checksums */
	struct findings doubts;
	struct splice splice;
	struct splice_reader reader;
};

/* Adds a batch to the last piece if it continues that, and if there is no cut before it. */
enum kmeta_status pieces_add(struct kmeta_merge *m, const struct copy_file *file,
                             const struct kmeta_batch *batch, bool is_cut,
                             struct kmeta_finding *why);
int64_t piece_end(const struct piece *p);
struct splice_part piece_extent(const struct piece *p);

/* Reports a fault of one copy, which does not end the merge. FAILED: the fault is lack of memory. */
enum kmeta_status copy_report(const struct kmeta_merge *m, struct copy *c, const char *file,
                              struct kmeta_finding *finding);

/* The steps, in their order. */
enum kmeta_status survey_copy(struct kmeta_merge *m, struct copy *c, struct kmeta_finding *why);
enum kmeta_status pieces_cut(struct kmeta_merge *m, struct kmeta_finding *why);
enum kmeta_status vote_on_pieces(struct kmeta_merge *m, struct kmeta_finding *why);
void choose_pieces(struct kmeta_merge *m);
enum kmeta_status survey_end(struct copy *c, struct kmeta_finding *why);

#endif
