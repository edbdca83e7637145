/* SPDX-License-Identifier: Apache-2.0 */
/* series.c: compares each state with the next, holding two at a time. A pair is a series of two. */
#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "../common/output/absent.h"
#include "core/base/search.h"
#include "diff.h"

struct series_member {
	struct input *input;
	int64_t offset, time; /* negative: unknown */
};

static int by_series_position(const void *a, const void *b)
{
	const struct series_member *x = a, *y = b;

	return order_by(x->offset, y->offset,
	                order_by(x->time, y->time, order_by(x->input - y->input, 0, 0)));
}

static int by_series_time(const void *a, const void *b)
{
	const struct series_member *x = a, *y = b;

	return order_by(x->time, y->time, by_series_position(a, b));
}

static struct series_member series_member_of(struct input *in)
{
	const struct kmeta_point until = in->window.until;
	struct series_member member = { in, -1, -1 };

	if (until.kind == KMETA_POINT_TIME) {
		member.time = until.value;
	} else if (until.kind != KMETA_POINT_END) {
		member.offset = until.kind == KMETA_POINT_OFFSET ? until.value : 0;
	} else {
		const struct log_mark end = input_latest(in);

		member.offset = end.offset;
		member.time = end.time;
	}
	return member;
}

/* Looks a time up in the member's own log, or for a snapshot in the first directory of the series. */
static int64_t offset_at_time_of(struct common *c, const struct series_member *member)
{
	struct extent *log = &member->input->extent;
	int64_t offset;

	for (size_t i = 0; i < c->inputs_count && log->is_snapshot; i++)
		if (c->inputs[i].extent.is_directory)
			log = &c->inputs[i].extent;
	if (member->time < 0 || member->time == INT64_MAX || log->is_snapshot)
		return -1;
	if (extent_find_time(log, member->time + 1, &offset) && offset < 0)
		return 0;
	return offset < 0 ? -1 : offset;
}

/* Returns the first member of a sorted series whose time is before an earlier member's, or NULL. */
static const struct input *find_time_going_back(const struct series_member *members, size_t count)
{
	int64_t latest = 0;

	for (size_t i = 0; i < count; i++) {
		if (members[i].time > 0 && members[i].time < latest)
			return members[i].input;
		if (members[i].time > latest)
			latest = members[i].time;
	}
	return NULL;
}

/* Offsets begin again in a cluster that was formatted again, and clocks go back, so neither is trusted alone. */
static void sort_by_position(struct common *c, struct series_member *members)
{
	const struct input *older;

	qsort(members, c->inputs_count, sizeof(*members), by_series_position);
	older = find_time_going_back(members, c->inputs_count);
	if (!older)
		return;
	common_note(c,
	            "comparing the inputs in the given order, because their offsets and times "
	            "disagree: %s is older than an input with a lower offset",
	            older->name);
	for (size_t i = 0; i < c->inputs_count; i++)
		members[i].input = &c->inputs[i];
}

/*
 * Offsets decide if all points have one, and else times, as for renamed snapshots. In a mix, each
 * time gets its offset. If even that fails, the order of the operands stays.
 */
static void sort_series(struct common *c, struct series_member *members)
{
	size_t offsets = 0, times = 0, placed = 0;

	for (size_t i = 0; i < c->inputs_count; i++) {
		members[i] = series_member_of(&c->inputs[i]);
		offsets += members[i].offset >= 0;
		times += members[i].time >= 0;
	}
	for (size_t i = 0; i < c->inputs_count && offsets; i++) {
		if (members[i].offset < 0)
			members[i].offset = offset_at_time_of(c, &members[i]);
		placed += members[i].offset >= 0;
	}
	if (offsets < c->inputs_count && times == c->inputs_count)
		qsort(members, c->inputs_count, sizeof(*members), by_series_time);
	else if (placed == c->inputs_count)
		sort_by_position(c, members);
}

/* Keeps the later state for the next pair, or the earlier one if the later could not be loaded. */
static void drop_compared_state(struct diff *d)
{
	if (d->images[0] && !d->images[1])
		return;
	kmeta_image_free(d->images[0]);
	d->images[0] = d->images[1];
	d->images[1] = NULL;
	d->sides[0] = d->sides[1];
}

/* Retention has deleted the start of most logs, and a dump of such a log lacks its snapshot. */
static void suggest_snapshot_dump(struct diff *d)
{
	for (size_t i = 0; i < 2; i++)
		if (d->sides[i]->origin == ORIGIN_TEXT && input_start(d->sides[i]) &&
		    input_start(d->sides[i])->offset > 1) {
			common_note(
				&d->common,
				"to compare states, dump a snapshot instead: kmeta dump --checkpoint --json DIR");
			return;
		}
}

/* A pair that cannot be compared is reported and skipped, so that the others still are. */
static bool compare_with_next(struct diff *d, struct input *next)
{
	struct common *c = &d->common;
	const bool had_trouble = c->trouble;
	struct kmeta_finding why;
	enum kmeta_status status;

	c->trouble = false;
	d->sides[1] = next;
	status = diff_pair(d, &why);
	if (status != KMETA_OK && !c->out.closed) {
		common_say(c, &why);
		suggest_snapshot_dump(d);
		c->trouble = true;
	}
	c->trouble |= had_trouble;
	return status == KMETA_OK;
}

/* A third operand that does not exist is more likely a topic than a snapshot. */
static void require_series_inputs(const struct common *c)
{
	for (const struct input *in = c->inputs; in < c->inputs + c->inputs_count; in++)
		if (strcmp(in->path, "-") != 0 && access(in->path, F_OK) != 0 && errno == ENOENT)
			common_usage(c, "%s: no such input; use --topic to select a topic",
			             in->path);
}

enum kmeta_status diff_series(struct diff *d, struct kmeta_finding *why)
{
	struct common *c = &d->common;
	const size_t count = c->inputs_count > 2 ? c->inputs_count : 2;
	struct series_member *members;
	bool has_compared = false;

	if (count > 2)
		require_series_inputs(c);
	members = array_new(count, sizeof(*members));
	if (!members)
		return finding_memory(why);
	members[0].input = d->sides[0];
	members[1].input = d->sides[1];
	if (count > 2)
		sort_series(c, members);
	d->accepts_tags = c->accepts_unknown;
	c->accepts_unknown |= diff_compares_unknown(d);
	d->sides[0] = members[0].input;
	for (size_t i = 1; i < count && output_drain(&c->out); i++) {
		if (i > 1)
			drop_compared_state(d);
		has_compared |= compare_with_next(d, members[i].input);
	}
	/* The states that were loaded are held against their logs already. */
	for (size_t i = 0; i < count; i++)
		members[i].input->is_held = true;
	free(members);
	if (has_compared)
		diff_say_unmatched(d);
	/* With a prefix, the topics have other names in the logs. */
	if (has_compared && !d->prefix)
		absent_say_terms(c);
	return KMETA_OK;
}
