/* SPDX-License-Identifier: Apache-2.0 */
/* task.h: the long work that the user waits for, one at a time. */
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
	void *context; /* for "done" */
	bool failed;
	struct kmeta_finding why;  /* why it failed */
	struct kmeta_pages *pages; /* the task's own pages */
};

/*
 * Stops the running task and begins another. "work" gets the context; it may use the task, and data
 * that no other thread uses. A short task is done when the call returns.
 */
void task_begin(struct model *m, const char *what, job_work *work, task_done *done, void *context);

/* Shows a message if a task runs, and returns false if none does. */
bool task_says_busy(struct model *m);

/* Stops the task. Returns true if one was running. */
bool task_stop(struct model *m);

/* Takes the result if the task has ended. With "wait" it waits for the end. */
void task_tick(struct model *m, bool wait);

#endif
