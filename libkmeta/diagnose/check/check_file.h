/* SPDX-License-Identifier: Apache-2.0 */
/* check_file.h: checks one segment or checkpoint. */
#ifndef KMETA_CHECK_CHECK_FILE_H
#define KMETA_CHECK_CHECK_FILE_H

#include "cluster/state/ahead.h"
#include "core/base/findings.h"
#include "core/base/unknown.h"
#include "diagnose/check/loss.h"
#include "diagnose/node/disk.h"

/* Functions that get each sound record, to replay it. */
struct check_observer {
	enum kmeta_status (*record)(void *context, const struct kmeta_batch *batch,
	                            const struct ahead_record *r, struct kmeta_finding *why);
	void (*batch_done)(void *context, const struct kmeta_batch *batch);
	void (*lost)(void *context,
	             const struct kmeta_finding *why); /* records are missing after this point */
	/* the next record is the first one of a checkpoint, or of a log: see struct kmeta_seam */
	void (*turned)(void *context, const struct kmeta_seam *seam,
	               const struct kmeta_batch *batch);
	/* calls ahead_skip_no_ops() after a batch, as far as the replay allows */
	int64_t (*skip_no_ops)(void *context, const struct kmeta_batch *batch, struct ahead *ahead,
	                       struct no_op_limit limit);
	/* the image that the records change; may be NULL */
	const struct kmeta_image *image;
	void *context;
};

/* One file: what to check, and what was found. */
struct check_file {
	const char *path;
	bool is_checkpoint;              /* according to its name, or to its first record */
	bool is_nameless;                /* only its records tell what it is */
	bool is_joined;                  /* it is a checkpoint with a log after it */
	bool is_member;                  /* found in a directory: do not read a pipe or device */
	bool follows_omitted;            /* the segment before it exists, but is not checked */
	const struct kmeta_point *until; /* where the check ends; NULL: at the end */
	unsigned checks;
	bool checksum_only;    /* check only the checksums of batches */
	int64_t records_from;  /* the same, with their order, for batches that end before it */
	bool alone;            /* do not start a thread for reading ahead */
	bool drops_torn_batch; /* an incomplete last batch is no finding */
	const char *dialect;
	const struct check_observer *observer; /* NULL: none */
	void (*progress)(void *context, int64_t bytes);
	void *progress_context;

	struct findings findings, meaning; /* from checking the file, and from replaying it */
	struct unknown_tally unknown;      /* not among the findings yet */
	char *index_paths[2];              /* findings borrow them */
	int64_t batches, records, bytes;
	struct loss lost;
	int64_t first_offset, last_offset; /* as stored, and so as Kafka takes them; -1: no batch */
	struct kmeta_range offsets;        /* the same without contradicted batches */
	/* The first batch that is not believed, and the offset that was due there. -1: none. */
	int64_t doubt_position, doubt_offset;
	int64_t first_time, last_time;
	int64_t contained_time; /* lastContainedLogTimestamp of a checkpoint; -1: unknown */
	int64_t end_time;       /* of the last batch */
	int32_t end_epoch;      /* of the last batch, even if an earlier one has a higher one */
	int64_t cut_offset;     /* where Kafka truncates it; -1: nowhere */
	int64_t back_offset;    /* the offset in whose place an earlier one comes; -1: none */
	/* Damage after the last batch may hold the offsets below this. -1: no such damage. */
	int64_t lost_until;
	struct kmeta_dialect learned; /* from its records */
	struct check_epochs epochs;
	bool damaged;    /* part of it could not be read */
	bool has_jump;   /* a batch does not begin where the one before it ends */
	bool lost_start; /* there is damage before the first sound batch */
	/* reading failed, for the reason "why" */
	bool failed;
	struct kmeta_finding why;
};

/* FAILED: the file could not be read. "why" has the reason, and so has one of the findings. */
KMETA_CHECKED enum kmeta_status check_file(struct check_file *f);

/* True if part of the file may be after the point where the check ends. */
bool check_file_ends_early(const struct check_file *f);

/* The offset at which errors begin, if the first one is at a batch that is not believed. Otherwise -1. */
int64_t check_file_doubted_damage(const struct check_file *f);
void check_file_release(struct check_file *f);

#endif
