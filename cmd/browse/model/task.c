/* SPDX-License-Identifier: Apache-2.0 */
/* task.c: the long work that the user waits for. */
#include "../../common.h"
#include "../../common/memory_limit.h"
#include "model.h"

static void task_finish(struct task *task)
{
	kmeta_pages_close(task->pages);
	task->pages = NULL;
	task->ended = clock_steady();
	if (task->failed)
		memory_limit_take_message(task->why.message);
	if (!job_should_stop(&task->job))
		task->done(task->context);
}

int64_t task_rest(const struct task *task)
{
	return task->begun + 10 * (task->ended - task->begun) - clock_steady();
}

int64_t task_long_rest(int64_t begun, int64_t ended)
{
	enum { LEAST_PAUSE = 2000, PAUSE_FACTOR = 100 };

	return ended + LEAST_PAUSE + PAUSE_FACTOR * (ended - begun) - clock_steady();
}

struct task *task_awaited(struct model *m)
{
	if (job_is_running(&m->task.job) && !m->task.is_parked)
		return &m->task;
	return job_is_running(&m->events.job) && !m->events.is_parked ? &m->events : NULL;
}

bool task_says_busy(struct model *m)
{
	const struct task *task = task_awaited(m);

	if (task)
		model_say(m, "still %s: press Esc to cancel", task->job.what);
	return task;
}

bool task_end(struct task *task)
{
	if (!job_is_running(&task->job))
		return false;
	job_stop(&task->job);
	task_finish(task);
	return true;
}

bool task_stop(struct model *m)
{
	return task_end(&m->task);
}

void task_tick(struct model *m, bool wait)
{
	struct task *task = task_awaited(m);

	if (task && job_wait(&task->job, wait ? -1 : 0))
		task_finish(task);
}

void task_run(struct model *m, struct task *task, const char *what, job_work *work, task_done *done,
              void *context)
{
	task_end(task);
	task->begun = clock_steady();
	task->done = done;
	task->context = context;
	task->failed = task->is_parked = false;
	task->pages = kmeta_pages_copy(m->pages);
	if (!task->pages || !job_start(&task->job, what, work, context, m->wake[1])) {
		kmeta_pages_close(task->pages);
		task->pages = NULL;
		model_complain(m, "out of memory while %s", what);
		return;
	}
	if (job_wait(&task->job, m->is_interactive ? JOB_AT_ONCE : -1))
		task_finish(task);
}

void task_begin(struct model *m, const char *what, job_work *work, task_done *done, void *context)
{
	task_run(m, &m->task, what, work, done, context);
}
