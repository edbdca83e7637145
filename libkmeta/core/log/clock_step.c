/* SPDX-License-Identifier: Apache-2.0 */
/* clock_step.c: finds out whether a log passes a time twice. */
#include "core/log/clock_step.h"

#include <sys/param.h>

#include "core/log/log_walk.h"
#include "core/log/source.h"

enum { NEAR_OFFSETS = 7200 }; /* the no-ops of an hour */

/* Returns the first valid batch with one of these offsets and times. */
static struct log_mark find_timed_batch(struct extent *log, struct kmeta_range offsets,
                                        struct kmeta_range times)
{
	struct log_walk w = {
		.path = log->path,
		.window = { .offsets = &offsets, .times = &times, .flags = SOURCE_BY_INDEX }
	};
	const struct log_mark mark =
		log_walk_batch(&w) ? log_mark_before(&w.batch) : LOG_MARK_UNKNOWN;

	extent_close_walk(log, &w);
	return mark;
}

/*
 * A clock that goes back to a time stays behind its highest value for as long as it had run since
 * that time. So batches at growing distances show the step, and the log need not be read.
 */
static bool may_go_back(struct extent *log, struct log_mark from)
{
	const struct kmeta_range any = { 1, INT64_MAX };
	int64_t latest = from.time;

	if (!extent_read_end(log, false) || log->is_end_hidden)
		return true;
	for (int64_t step = NEAR_OFFSETS;
	     step < log->end.offset - from.offset && step < INT64_MAX / 2; step += step / 2) {
		const struct log_mark sample = find_timed_batch(
			log, (struct kmeta_range){ from.offset + step, INT64_MAX }, any);

		if (sample.time < latest)
			return true;
		latest = sample.time;
	}
	return log->end.time < latest;
}

bool clock_step_find(struct clock_step *step, struct extent *log, int64_t time)
{
	enum { LONGEST_PAUSE = 60 * 1000 }; /* of the no-ops of a running cluster */
	struct kmeta_range rest = { 0, INT64_MAX }, later;

	if (time <= 0 || time == INT64_MAX || !extent_read_start(log) || log->has_snapshot_first)
		return false;
	later = (struct kmeta_range){ time + 1, INT64_MAX };
	step->passed = find_timed_batch(log, rest, later);
	if (step->passed.time <= time)
		return false;
	rest.first = step->passed.offset;
	if ((step->passed.time - time < LONGEST_PAUSE || time < log->start.time) &&
	    rest.first < INT64_MAX - NEAR_OFFSETS && !may_go_back(log, step->passed))
		rest.last = rest.first + NEAR_OFFSETS;
	step->back = find_timed_batch(log, rest, (struct kmeta_range){ 1, time });
	if (step->back.offset < 0)
		return false;
	for (struct log_mark back = step->back; back.offset >= rest.first;
	     back = find_timed_batch(log, rest, (struct kmeta_range){ 1, time })) {
		step->again = find_timed_batch(log, (struct kmeta_range){ back.offset, INT64_MAX },
		                               later);
		if (step->again.offset <= back.offset) {
			step->again = extent_read_end(log, true) ? log->end : LOG_MARK_UNKNOWN;
			break;
		}
		/* The clock may go back once more. */
		rest = (struct kmeta_range){ step->again.offset, INT64_MAX };
	}
	return true;
}
