/* SPDX-License-Identifier: Apache-2.0 */
/* model.h: the open log, the place of the user in it, and the work on it. It draws nothing. */
#ifndef BROWSE_MODEL_MODEL_H
#define BROWSE_MODEL_MODEL_H

#include <kmeta.h>

#include "apart.h"
#include "cursor.h"
#include "filter.h"
#include "index.h"
#include "marks.h"
#include "message.h"
#include "rows.h"
#include "search.h"
#include "task.h"

enum { MESSAGE_LIMIT = 512 };

/* Another log to compare with, up to a point. */
struct other {
	const char *address; /* as the user gave it */
	char *path;
	struct kmeta_point point;
};

struct model {
	const char *address, *dialect;
	const char *without; /* the state and its tables are as if these left; may be NULL */
	const struct configs *files; /* of the servers; borrowed */
	struct other *others;        /* borrowed */
	size_t others_count;
	unsigned flags;      /* KMETA_SHOW_ */
	bool raw_cells;      /* copied cells get no guard against formulas */
	bool is_interactive; /* false with --print: each key waits for all work */
	int wake[2];         /* a pipe; jobs write to it when they end */

	struct apart apart; /* if the input is a checkpoint with its log */
	struct kmeta_pages *pages;
	int edition; /* grows when the files are replaced */
	struct index *index;
	struct rows *rows;
	bool is_checkpoint; /* all lines have the same state */

	struct cursor cursor;
	struct marks marks;
	struct filter filter;
	struct search search;
	struct task task;

	bool following;
	int64_t refreshed; /* when the files were checked last, in ms */
	bool moved;        /* the cursor moved: views should follow */
	bool replaced;     /* the files were replaced: views should drop their content */
	bool is_lost;      /* memory ran out */
	char message[MESSAGE_LIMIT];
	bool is_error;
};

/* Opens the address. FAILED: "why" says what is wrong. Close the model in any case. */
enum kmeta_status model_open(struct model *m, struct kmeta_finding *why);
void model_close(struct model *m);

/* True if a job or a task runs. */
bool model_is_busy(struct model *m);

/*
 * Handles finished jobs and changes of files. With "wait" it waits for all jobs. Returns true if
 * something is new.
 */
bool model_tick(struct model *m, bool wait);

/* Begins or ends following: the cursor stays at the end of the log as it grows. */
void model_toggle_following(struct model *m);

/* Shows secrets, or hides them. */
void model_toggle_secrets(struct model *m);

/* Folds runs of no-op records, or shows each record. */
void model_toggle_fold(struct model *m);

#endif
