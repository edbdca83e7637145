/* SPDX-License-Identifier: Apache-2.0 */
/* points.c: goes to a point, and pins the state that the commands have there. */
#include "cluster/timeline/timeline.h"
#include "core/log/logdir.h"
#include "core/record/batch.h"
#include "core/select/timestamp.h"
#include "model.h"

/* Lists the files of the input, or none if it is not a directory. The caller releases them. */
static struct logdir files_of(const struct model *m)
{
	struct kmeta_finding ignored; /* the findings say what cannot be read */
	struct logdir dir = { 0 };

	if (path_is_directory(m->index->address) &&
	    logdir_open(&dir, m->index->address, false, &ignored) != KMETA_OK)
		dir = (struct logdir){ 0 };
	return dir;
}

static bool has_snapshot_at(const struct model *m, int64_t end_offset)
{
	struct logdir dir = files_of(m);
	bool found = false;

	for (size_t i = 0; i < dir.checkpoints.count; i++)
		found |= dir.checkpoints.at[i].offset == end_offset;
	logdir_release(&dir);
	return found;
}

static int64_t first_state(const struct model *m)
{
	struct logdir dir = files_of(m);
	const int64_t end_offset = logdir_first_state(&dir);

	logdir_release(&dir);
	return end_offset;
}

static enum found pin_state(struct model *m, int64_t end_offset, int64_t time)
{
	struct line line;
	const enum found found = rows_at_offset(m->rows, end_offset - 1, &line);

	if (found == ROW_NONE)
		model_say(m, "no record selected");
	if (found != ROW_FOUND)
		return found;
	cursor_take(m, &line);
	m->cursor.pin = has_snapshot_at(m, end_offset) ? PIN_SNAPSHOT : PIN_OFFSET;
	m->cursor.end_offset = end_offset;
	m->cursor.pinned_time = time;
	return ROW_FOUND;
}

static enum found reach_point_offset(struct model *m, const struct aim *aim)
{
	return pin_state(m, aim->value, -1);
}

/* The user may have typed only a time of day, so the messages show which day was used. */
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
		if (!kmeta_timeline_stretch(timeline, 0, &edge) || edge.time <= aim->value)
			return pin_state(m, end_offset, aim->value);
		model_say(m, "the log starts after %s: showing its first record", asked.at);
		return pin_state(m, end_offset, -1);
	case KMETA_END:
		if (coming)
			return ROW_UNKNOWN;
		if (kmeta_timeline_stretch(timeline, kmeta_timeline_count(timeline) - 1, &edge) &&
		    edge.latest < aim->value)
			model_say(m, "the log ends before %s: showing its last record", asked.at);
		return pin_state(m, offset_after(index_last_offset(m->index)), -1);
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
	if (point.kind == KMETA_POINT_END)
		cursor_move(m, TO_END, 1);
	else
		cursor_jump(m, aim);
}

int64_t cursor_time(const struct model *m)
{
	const struct cursor *cursor = &m->cursor;

	if (cursor->aim.reach == reach_time)
		return cursor->aim.value;
	if (cursor->pin && cursor->pinned_time >= 0)
		return cursor->pinned_time;
	return cursor->there ? cursor->timestamp : -1;
}

static enum found reach_first_from_time(struct model *m, const struct aim *aim)
{
	const bool coming = index_is_coming(m->index);
	struct kmeta_finding ignored; /* the log shows what cannot be read */
	struct line line;
	enum found found;
	int64_t offset;

	if (timeline_offset_of_time(m->index->timeline, m->pages, aim->value - 1, &offset,
	                            &ignored) != KMETA_OK)
		return coming ? ROW_UNKNOWN : ROW_NONE;
	found = rows_at_offset(m->rows, offset, &line);
	if (found == ROW_FOUND)
		cursor_take(m, &line);
	return found;
}

void cursor_go_time(struct model *m, int64_t time)
{
	cursor_jump(m, (struct aim){ .reach = reach_first_from_time,
	                             .what = "seeking to time",
	                             .value = time });
}
