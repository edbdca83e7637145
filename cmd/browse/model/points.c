/* SPDX-License-Identifier: Apache-2.0 */
/* points.c: goes to a point, and pins the state that the commands have there. */
#include "cluster/timeline/timeline.h"
#include "core/log/log_walk.h"
#include "core/log/logdir.h"
#include "core/log/source.h"
#include "core/record/batch.h"
#include "core/select/timestamp.h"
#include "model.h"

enum pin cursor_pin_at(const struct model *m, int64_t end_offset)
{
	const int64_t snapshot = source_newest_snapshot(m->index->address, end_offset);

	return snapshot >= 0 && snapshot == end_offset ? PIN_SNAPSHOT : PIN_OFFSET;
}

static int64_t first_state(const struct model *m)
{
	struct kmeta_finding ignored; /* the findings say what cannot be read */
	struct logdir dir;
	const int64_t end_offset = log_walk_list(&dir, m->index->address, &ignored) == KMETA_OK
	                                   ? logdir_first_state(&dir)
	                                   : 0;

	logdir_release(&dir);
	return end_offset;
}

static enum found pin_state(struct model *m, int64_t end_offset, int64_t time)
{
	return cursor_pin(m, cursor_pin_at(m, end_offset), end_offset, time);
}

static enum found reach_last_state(struct model *m, const struct aim *aim)
{
	(void)aim;
	return index_is_coming(m->index)
	               ? ROW_UNKNOWN
	               : pin_state(m, offset_after(index_last_offset(m->index)), -1);
}

static enum found reach_point_offset(struct model *m, const struct aim *aim)
{
	return pin_state(m, aim->value, -1);
}

/* The user may have typed only a time of day, so the messages show which day was used. */
static bool says_log_starts_later(struct model *m, int64_t time)
{
	struct kmeta_stretch first;

	if (!kmeta_timeline_stretch(m->index->timeline, 0, &first) || first.time <= time)
		return false;
	model_say(m, "the log starts after %s: showing its first record",
	          time_text_in(time, m->flags & KMETA_SHOW_UTC).at);
	return true;
}

static enum found reach_time(struct model *m, const struct aim *aim)
{
	const struct time_text asked = time_text_in(aim->value, m->flags & KMETA_SHOW_UTC);
	const bool coming = index_is_coming(m->index);
	struct kmeta_timeline *timeline = m->index->timeline;
	struct kmeta_stretch edge;
	struct kmeta_finding why;
	int64_t end_offset;

	switch (timeline_offset_of_time(timeline, m->pages, aim->value, &end_offset, &why)) {
	case KMETA_OK:
		return pin_state(m, end_offset,
		                 says_log_starts_later(m, aim->value) ? -1 : aim->value);
	case KMETA_END:
		if (coming)
			return ROW_UNKNOWN;
		if (kmeta_timeline_stretch(timeline, kmeta_timeline_count(timeline) - 1, &edge) &&
		    edge.latest < aim->value)
			model_say(m, "the log ends before %s: showing its last record", asked.at);
		return reach_last_state(m, aim);
	default:
		model_complain(m, "%s", why.message);
		return ROW_NONE;
	}
}

void cursor_go_point(struct model *m, struct kmeta_point point)
{
	struct aim aim = { .reach = reach_point_offset,
		           .what = "seeking to offset",
		           .value = point.value };

	if (point.kind == KMETA_POINT_START)
		aim.value = first_state(m);
	else if (point.kind == KMETA_POINT_TIME)
		aim = (struct aim){ .reach = reach_time,
			            .what = "seeking to time",
			            .value = point.value };
	else if (point.kind == KMETA_POINT_END)
		aim = (struct aim){ .reach = reach_last_state, .what = "going to the end" };
	if (point.kind == KMETA_POINT_END && !m->filter.terms)
		cursor_move(m, TO_END, 1);
	else
		cursor_jump(m, aim);
}

static enum found reach_first_from_time(struct model *m, const struct aim *aim)
{
	const bool coming = index_is_coming(m->index);
	struct kmeta_finding ignored; /* the log shows what cannot be read */
	enum found found;
	int64_t offset;

	if (timeline_offset_of_time(m->index->timeline, m->pages, aim->value - 1, &offset,
	                            &ignored) != KMETA_OK)
		return coming ? ROW_UNKNOWN : ROW_NONE;
	found = cursor_reach(m, offset);
	/* A fold may have begun days before. */
	if (found == ROW_FOUND && m->cursor.offset < offset && offset < m->cursor.end_offset)
		return cursor_pin(m, PIN_OFFSET, offset + 1, aim->value);
	return found;
}

void cursor_go_time(struct model *m, int64_t time)
{
	cursor_jump(m, (struct aim){ .reach = reach_first_from_time,
	                             .what = "seeking to time",
	                             .value = time });
}

static enum found reach_asked_time(struct model *m, const struct aim *aim)
{
	const enum found found = reach_first_from_time(m, aim);

	if (found == ROW_FOUND)
		says_log_starts_later(m, aim->value);
	return found == ROW_NONE ? reach_time(m, aim) : found;
}

void cursor_ask_time(struct model *m, int64_t time)
{
	cursor_jump(m, (struct aim){ .reach = reach_asked_time,
	                             .what = "seeking to time",
	                             .value = time });
}

int64_t cursor_time(const struct model *m)
{
	const struct cursor *cursor = &m->cursor;

	if (cursor->aim.reach == reach_time || cursor->aim.reach == reach_asked_time)
		return cursor->aim.value;
	if (cursor->pin && cursor->pinned_time >= 0)
		return cursor->pinned_time;
	return cursor->there ? cursor->timestamp : -1;
}
