/* SPDX-License-Identifier: Apache-2.0 */
/* job.h: work in the background. */
#ifndef BROWSE_JOB_H
#define BROWSE_JOB_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "core/base/threads.h"

struct job;

/* The work of a job, in a thread of its own, until it is done or asked to stop. */
typedef void job_work(struct job *job, void *context);

/* How many milliseconds to wait for new work before the screen is drawn without its result. */
enum { JOB_AT_ONCE = 40 };

/* Initialize it with { 0 }. */
struct job {
	const char *what; /* "searching", for the status line */
	job_work *work;
	void *context;
	struct thread thread;
	bool started; /* and not joined yet */
	atomic_bool stop, finished;
	atomic_llong done, total; /* progress; total 0: unknown */
	int wake;                 /* a descriptor that gets a byte at the end; -1: none */
};

/*
 * Starts a job that is not running, which writes a byte to "wake" (-1: nowhere) when it is done.
 * Returns false if there is no thread.
 */
bool job_start(struct job *job, const char *what, job_work *work, void *context, int wake);

/*
 * Waits up to this many milliseconds (-1: for ever) for the end of a job, and joins its thread.
 * Returns false if the job still runs.
 */
bool job_wait(struct job *job, int milliseconds);

/*
 * Lets other threads go first; Linux has a priority for each. Only for work that shares no lock and no
 * result with a view: beside busy processes it hardly advances, and a user cannot raise it again.
 */
void job_give_way(void);

/* A kmeta_progress for a job. */
bool job_goes_on(void *job, int64_t done, int64_t total);

/* Asks a job to stop, and waits until it has. */
void job_stop(struct job *job);

/* True from the start to the call that joined the thread. */
static inline bool job_is_running(const struct job *job)
{
	return job->started;
}

static inline bool job_is_working(const struct job *job)
{
	return job->started && !atomic_load(&job->finished);
}

static inline bool job_should_stop(const struct job *job)
{
	return atomic_load_explicit(&job->stop, memory_order_relaxed);
}

static inline void job_progress(struct job *job, int64_t done, int64_t total)
{
	atomic_store_explicit(&job->done, done, memory_order_relaxed);
	atomic_store_explicit(&job->total, total, memory_order_relaxed);
}

/* The progress in percent; -1: unknown. */
int job_percent(const struct job *job);

#endif
