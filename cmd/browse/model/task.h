/* SPDX-License-Identifier: Apache-2.0 */
/* task.h: the long work that the user waits for. */
#ifndef BROWSE_MODEL_TASK_H
#define BROWSE_MODEL_TASK_H

#include <kmeta.h>

#include "job.h"

struct model;

/* Receives the result of a task that was not stopped, in the thread with the terminal. */
typedef void task_done(void *context);

struct task {
	struct job job;
	task_done *done;
	void *context;  /* for "done" */
	bool is_parked; /* its view is hidden: it goes on, and its result waits */
	bool failed;
	int64_t begun, ended;      /* the last work, in ms */
	struct kmeta_finding why;  /* why it failed */
	struct kmeta_pages *pages; /* the task's own pages */
};

/*
 * Stops what a task is doing, and begins other work. "work" gets the context; it may use the task, and
 * data that no other thread uses. A short task is done when the call returns.
 */
void task_run(struct model *m, struct task *task, const char *what, job_work *work, task_done *done,
              void *context);

/* Stops a task. Returns true if it was running. */
bool task_end(struct task *task);

/* Do the same with the task of the open view. */
void task_begin(struct model *m, const char *what, job_work *work, task_done *done, void *context);
bool task_stop(struct model *m);

/*
 * Returns for how many more milliseconds a task should rest before its work is repeated unasked, so
 * that this takes at most a tenth of the time.
 */
int64_t task_rest(const struct task *task);

/* The same for work that few new records affect, which may take a hundredth of the time. */
int64_t task_long_rest(int64_t begun, int64_t ended);

/* Returns the task that the user waits for, or NULL. */
struct task *task_awaited(struct model *m);

/* Shows a message if the user waits for a task, and returns false otherwise. */
bool task_says_busy(struct model *m);

/* Takes the result if that task has ended. With "wait" it waits for the end. */
void task_tick(struct model *m, bool wait);

#endif
