/* SPDX-License-Identifier: Apache-2.0 */
/* clock_step.c: finds out whether a log passes a time twice. */
#include "core/log/clock_step.h"

#include "core/log/log_walk.h"
#include "core/log/source.h"

/* A time index has the highest time so far, so no step of the clock misleads it. */
static struct log_mark find_batch_after(struct extent *log, int64_t time)
{
	const struct kmeta_range later = { time + 1, INT64_MAX };
	struct log_walk w = { .path = log->path,
		              .window = { .times = &later, .flags = SOURCE_BY_INDEX } };
	const struct log_mark mark =
		log_walk_batch(&w) ? log_mark_before(&w.batch) : LOG_MARK_UNKNOWN;

	extent_close_walk(log, &w);
	return mark;
}

/* A step may be corrected at once, so every later batch counts. */
static void find_steps_back(struct clock_step *step, struct extent *log, struct kmeta_range times)
{
	const struct kmeta_range rest = { step->passed, INT64_MAX };
	struct log_walk w = { .path = log->path, .window.offsets = &rest };
	struct clock_trace trace = {};

	while (log_walk_batch(&w)) {
		clock_trace_pass(&trace, &w.batch);
		if (w.batch.max_timestamp > times.last) {
			trace.due += (int64_t)source_take_no_ops(w.source, nullptr);
		} else if (w.batch.max_timestamp > 0) {
			step->back = step->back < 0 ? w.batch.base_offset : step->back;
			step->again = trace.due;
			step->has_changes = trace.changed > times.first;
		}
	}
	extent_close_walk(log, &w);
}

bool clock_step_find(struct clock_step *step, struct extent *log, struct kmeta_range times)
{
	if (times.first <= 0 || times.first == INT64_MAX || !extent_read_start(log) ||
	    log->has_snapshot_first)
		return false;
	*step = (struct clock_step){ .passed = find_batch_after(log, times.first).offset,
		                     .back = -1 };
	if (step->passed >= 0)
		find_steps_back(step, log, times);
	return step->back >= 0;
}
