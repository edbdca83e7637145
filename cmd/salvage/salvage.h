/* SPDX-License-Identifier: Apache-2.0 */
/* salvage.h: the options and the state of kmeta-salvage. */
#ifndef SALVAGE_SALVAGE_H
#define SALVAGE_SALVAGE_H

#include "../common.h"
#include "../common/place.h"

enum salvage_format { SALVAGE_TEXT, SALVAGE_JSON };

/* ---- the command ---- */

/* A part of the log, and the input that it came from. */
struct stretch {
	size_t input;
	int64_t first, last, batches, bytes;
};

struct salvage {
	struct common common;

	/* what was asked for */
	const char *out, *mode_text;
	enum salvage_format format;
	mode_t mode;
	bool past_holes, dry_run, no_verify;

	/* the inputs */
	char **paths;
	struct kmeta_merge *merge;
	const struct kmeta_merged *merged;

	/* the result */
	struct place place;
	struct place_file segment;
	struct kmeta_buffer buffer;
	bool has_segment;
	int64_t *segments; /* the offsets in the names of the new segments */
	size_t segments_count;
	int64_t segment_bytes, bytes;
	int64_t begin, end; /* the extent of the new log; -1: none */
	int32_t epoch;
	int64_t time;
	struct stretch stretch;
	bool has_log;
	bool is_lost; /* something was lost */
	size_t checkpoints_count;
	int64_t newest_checkpoint; /* the highest end offset of those that were copied */
	char state_name[48];       /* the checkpoint of past_holes.c; "": none */
};

/* ---- checkpoints.c ---- */

/* Returns the end offset of the newest checkpoint that fits the log, or 0. */
int64_t checkpoints_newest(const struct salvage *s);

/* Copies the useful checkpoints. */
enum kmeta_status checkpoints_write(struct salvage *s, struct kmeta_finding *why);

/* Writes the name that Kafka gives to a checkpoint. */
void checkpoints_name(char name[48], int64_t end_offset, int32_t epoch);

/* ---- log.c ---- */

/* Appends a batch to the log. */
enum kmeta_status log_append(struct salvage *s, const struct kmeta_merge_step *step,
                             struct kmeta_finding *why);
enum kmeta_status log_end_segment(struct salvage *s, struct kmeta_finding *why);

/* Deletes the new log, to begin again. */
enum kmeta_status log_drop(struct salvage *s, struct kmeta_finding *why);

/* ---- past_holes.c: the state in spite of missing records ---- */

/* Loads the state before the hole, and reads the rest of the merge. */
enum kmeta_status past_holes_make_state(struct salvage *s, struct kmeta_range hole,
                                        struct kmeta_finding *why);

/* ---- report.c ---- */

void report_batch(struct salvage *s, const struct kmeta_merge_step *step);
void report_end_stretch(struct salvage *s);

/* Reports offsets that no input has, and what this means. "after" is the next batch, or NULL. */
void report_hole(struct salvage *s, struct kmeta_range hole, const struct kmeta_batch *after,
                 const char *meaning);

/* Reports the branches and checkpoints that the merge has dropped, and its doubts. */
void report_choices(struct salvage *s);
void report_made(struct salvage *s);

/* Prints a line about a loss or a decision. In JSON it is an object with "what". */
__attribute__((format(printf, 3, 4))) void report_line(struct salvage *s, const char *what,
                                                       const char *format, ...);

#endif
