/* SPDX-License-Identifier: Apache-2.0 */
/* salvage.h: the options and the state of kmeta-salvage. A file calls only those before it here. */
#ifndef SALVAGE_SALVAGE_H
#define SALVAGE_SALVAGE_H

#include "../common.h"
#include "../common/open_place.h"
#include "../common/output/plan_output.h"
#include "repair/plan/advice.h"
#include "repair/recovery/witness.h"
#include "repair/store/new_log.h"

/* A part of the log, and the input that it came from. */
struct stretch {
	size_t input;
	int64_t first, last, batches, bytes;
};

struct salvage {
	struct common common;

	/* what was asked for */
	const char *out, *mode_text;
	enum plan_format format;
	bool past_holes, dry_run, no_verify;

	/* the inputs */
	struct disk_list disks;
	struct histories histories;
	struct kmeta_merge *merge;
	const struct kmeta_merged *merged;
	struct witness witness;
	struct kmeta_merge_step step; /* the current batch */
	struct kmeta_batch before;    /* the header of the one before it */
	struct stretch stretch;
	size_t holes_reported;
	int64_t bytes_read;

	/* the result */
	struct place place;
	struct new_log log;
	struct plan plan;
	struct kmeta_buffer report; /* its lines, until they go into a script */
	bool is_lost;               /* something was lost */
	bool omits_end;             /* the directory of the named files has later records */
	size_t checkpoints_count;
	int64_t newest_copied; /* the end offset of the newest of these */
	char state_name[48];   /* the checkpoint of past_holes.c */
};

/* ---- report.c ---- */

/* Prints a line about a loss or a decision. In JSON it is an object with "what". */
__attribute__((format(printf, 3, 4))) void report_line(struct salvage *s, const char *what,
                                                       const char *format, ...);

/* Reports the holes before the current batch, and its input. */
void report_batch(struct salvage *s);

/* Reports the remaining holes, all that the merge has dropped, and its doubts. */
void report_losses(struct salvage *s);
void report_made(struct salvage *s);

/* ---- log.c ---- */

/* Writes the usable part of the log, and the checkpoints that go with it. */
enum kmeta_status log_write(struct salvage *s, struct kmeta_finding *why);

/* ---- past_holes.c ---- */

/* Replays all sound records, and writes the state as a checkpoint. */
enum kmeta_status past_holes_write(struct salvage *s, struct kmeta_finding *why);

#endif
