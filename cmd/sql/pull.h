/* SPDX-License-Identifier: Apache-2.0 */
/*
 * pull.h: turns a call that reports by a callback into rows. The call runs in its own thread, but
 * only while the other thread waits for rows: the two never run at the same time.
 */
#ifndef SQL_PULL_H
#define SQL_PULL_H

#include <pthread.h>

#include "core/base/threads.h"
#include "sql.h"

/* Makes the call and adds its rows. Returns false if it failed. */
typedef bool pull_run(void *context, struct kmeta_finding *why);

struct pull {
	pull_run *run;
	void *context;
	struct thread thread;
	pthread_mutex_t lock;
	pthread_cond_t turned;
	bool is_started, is_making, is_done, is_stopped, has_failed;
	struct kmeta_buffer rows; /* rows that were not read yet */
	size_t at;                /* the position of the next row */
	struct kmeta_finding why;
	struct kmeta_buffer file; /* a copy of the finding's file name */
};

/* The types of values. */
enum pull_type { PULL_NULL, PULL_NUMBER, PULL_TEXT, PULL_JSON };

struct pull_value {
	enum pull_type type;
	int64_t number;
	struct kmeta_bytes text;
};

void pull_begin(struct pull *pull, pull_run *run, void *context);

/* Stops the call, waits for its thread, and frees the memory. { 0 } is fine. */
void pull_end(struct pull *pull);

/* Sets "values" to the next row, which is valid until the next call. END: there are no more. */
enum kmeta_status pull_next(struct pull *pull, struct pull_value *values, size_t count,
                            struct kmeta_finding *why);

/* ---- for the call ---- */

void pull_put_null(struct pull *pull);
void pull_put_number(struct pull *pull, int64_t number);
void pull_put_known(struct pull *pull, int64_t number); /* null if it is negative */
void pull_put_bytes(struct pull *pull, enum pull_type type, struct kmeta_bytes bytes);
void pull_put_text(struct pull *pull, const char *text); /* NULL: null */

/* Ends a row. False: stop. */
bool pull_end_row(struct pull *pull);

#endif
