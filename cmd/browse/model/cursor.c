/* SPDX-License-Identifier: Apache-2.0 */
/* cursor.c: the place of the user in the log, and moves from there. */
#include "cursor.h"

#include <sys/param.h>

#include "core/record/batch.h"
#include "model.h"

enum { SCREENS_LIMIT = 1000, BATCHES_LIMIT = 10000 };

bool cursor_line(struct model *m, struct line *line)
{
	return m->cursor.there && rows_at(m->rows, m->cursor.place, line) == ROW_FOUND;
}

bool cursor_selects(const struct cursor *cursor, struct kmeta_place place)
{
	const int from = place_compare(place, cursor->selected.from);
	const int to = place_compare(place, cursor->place);

	return cursor->selected.is_on && (from >= 0 ? to <= 0 : to >= 0);
}

/* ---- the cursor ---- */

/* Returns the end offset of the state after a line. Damage does not change the state. */
static int64_t end_of_line(const struct line *line)
{
	if (line->damage && line->damage->offset >= 0)
		return line->damage->offset;
	if (line->damage && line->last_offset < 0)
		return -1;
	return offset_after(line->last_offset);
}

void cursor_take(struct model *m, const struct line *line)
{
	struct cursor *log = &m->cursor;

	log->there = true;
	log->waiting = false;
	log->place = line->place;
	log->is_damage = line->damage != NULL;
	log->offset = line->damage ? line->damage->offset : line->row->record.offset;
	log->end_offset = log->pin ? log->end_offset : end_of_line(line);
	log->timestamp = line->damage ? -1 : line->row->record.timestamp;
	log->batch = rows_last_batch(m->rows, line);
}

bool cursor_is_inside_batch(const struct model *m)
{
	const struct cursor *cursor = &m->cursor;

	return cursor->there && !m->is_checkpoint && cursor->batch.first < cursor->end_offset &&
	       cursor->end_offset <= cursor->batch.last;
}

int64_t cursor_batch_end(const struct model *m)
{
	return cursor_is_inside_batch(m) && !m->cursor.pin ? m->cursor.batch.last + 1
	                                                   : m->cursor.end_offset;
}

static void cursor_find(struct model *m, enum found found, const struct line *line)
{
	if (found == ROW_FOUND) {
		cursor_take(m, line);
	} else {
		m->cursor.there = false;
		m->cursor.waiting = found == ROW_UNKNOWN;
	}
}

void cursor_refresh(struct model *m)
{
	const struct cursor before = m->cursor, *now = &m->cursor;
	struct line line;

	cursor_find(m,
	            now->pin ? rows_at_offset(m->rows, now->end_offset - 1, &line)
	                     : rows_at(m->rows, now->place, &line),
	            &line);
	m->moved |= now->there != before.there || now->is_damage != before.is_damage ||
	            now->offset != before.offset || now->end_offset != before.end_offset ||
	            place_compare(now->place, before.place) != 0;
}

/* An offset outside of the log leads to its first or last record. */
static void keep_offset(struct model *m, int64_t offset)
{
	const int64_t last = index_is_coming(m->index) ? INT64_MAX : index_last_offset(m->index);

	rows_keep(m->rows, (struct kept){ .by = KEPT_OFFSET, .offset = MAX(MIN(offset, last), 0) });
}

static void keep_place(struct model *m, struct kmeta_place place)
{
	rows_keep(m->rows, (struct kept){ .by = KEPT_PLACE, .place = place });
}

static void keep_nothing(struct model *m)
{
	rows_keep(m->rows, (struct kept){ .by = KEPT_NONE });
}

void cursor_meet_filter(struct model *m)
{
	m->cursor.chosen = m->cursor.place;
	if (!m->cursor.pin)
		keep_nothing(m);
	cursor_refresh(m);
}

void cursor_return(struct model *m, bool is_exact)
{
	m->cursor.place = m->cursor.chosen;
	if (is_exact && !m->cursor.pin)
		keep_place(m, m->cursor.chosen);
	cursor_refresh(m);
	m->moved = true;
}

/* ---- jumps ---- */

void cursor_jump(struct model *m, struct aim aim)
{
	const enum pin before = m->cursor.pin;
	const int64_t line = m->cursor.there && !m->cursor.is_damage ? m->cursor.offset : -1;
	enum found found;

	m->cursor.aim = (struct aim){ 0 };
	m->cursor.pin = PIN_NONE;
	found = aim.reach(m, &aim);
	if (found != ROW_FOUND)
		m->cursor.pin = before;
	else
		m->cursor.chosen = m->cursor.place;
	if (found != ROW_NONE || aim.follows)
		m->follow.is_paused = !aim.follows;
	m->cursor.has_jumped |= found == ROW_FOUND;
	if (found == ROW_UNKNOWN)
		m->cursor.aim = aim;
	else if (found == ROW_FOUND || !m->cursor.there)
		m->moved |= !aim.is_by_growth || line < 0 || line != m->cursor.offset;
}

void cursor_tick(struct model *m)
{
	if (m->cursor.aim.reach)
		cursor_jump(m, m->cursor.aim);
}

bool cursor_give_up(struct model *m)
{
	const bool waited = m->cursor.aim.reach != NULL;

	m->cursor.aim = (struct aim){ 0 };
	return waited;
}

/* The cursor does not move until the jump is possible. */
static enum found land(struct model *m, enum found found, const struct line *line)
{
	if (found != ROW_UNKNOWN)
		cursor_find(m, found, line);
	return found;
}

static enum found reach_start(struct model *m, const struct aim *aim)
{
	struct line line;

	(void)aim;
	keep_nothing(m);
	return land(m, rows_first(m->rows, &line), &line);
}

static enum found reach_end(struct model *m, const struct aim *aim)
{
	struct line line;

	(void)aim;
	keep_nothing(m);
	return land(m, rows_last(m->rows, &line), &line);
}

static enum found reach_place(struct model *m, const struct aim *aim)
{
	struct line line;

	return land(m, rows_at(m->rows, aim->spot.place, &line), &line);
}

/* Says so if the log does not have this offset, since the cursor is then at the nearest record. */
static void say_other_offset(struct model *m, int64_t offset)
{
	const struct cursor *cursor = &m->cursor;
	struct line line;

	if (cursor->offset < 0)
		return;
	if (offset >= cursor->end_offset)
		model_say(m, "record %lld not found: showing the previous one", (long long)offset);
	else if (offset < cursor->offset)
		model_say(m, "record %lld not found: showing the next one", (long long)offset);
	else if (offset > cursor->offset && !cursor->is_damage)
		model_say(m, "record %lld is a folded no-op: press f to unfold", (long long)offset);
	else if (cursor_line(m, &line) && line.rank == REJECTED)
		model_say(m, "record %lld does not match the filter", (long long)offset);
}

enum found cursor_reach(struct model *m, int64_t offset)
{
	struct line line;
	enum found found;

	keep_offset(m, offset);
	found = rows_at_offset(m->rows, offset, &line);
	if (found == ROW_FOUND)
		cursor_take(m, &line);
	else if (found == ROW_NONE)
		model_say(m, "no record selected");
	return found;
}

enum found cursor_pin(struct model *m, enum pin pin, int64_t end_offset, int64_t time)
{
	const enum found found = cursor_reach(m, end_offset - 1);

	if (found == ROW_FOUND) {
		m->cursor.pin = pin;
		m->cursor.end_offset = end_offset;
		m->cursor.pinned_time = time;
	}
	return found;
}

static enum found reach_record(struct model *m, const struct aim *aim)
{
	return cursor_reach(m, aim->value);
}

static enum found reach_asked_record(struct model *m, const struct aim *aim)
{
	const enum found found = reach_record(m, aim);

	if (found == ROW_FOUND)
		say_other_offset(m, aim->value);
	return found;
}

void cursor_go(struct model *m, struct kmeta_place place)
{
	cursor_jump(m, (struct aim){
			       .reach = reach_place, .what = "going there", .spot.place = place });
}

void cursor_go_offset(struct model *m, int64_t offset)
{
	cursor_jump(m, (struct aim){ .reach = reach_record,
	                             .what = "seeking to offset",
	                             .value = offset });
}

/* ---- spots ---- */

struct spot cursor_spot(const struct model *m)
{
	const struct cursor *cursor = &m->cursor;

	return (struct spot){ .place = cursor->place,
		              .offset = cursor->offset >= 0 ? cursor->offset : cursor->end_offset,
		              .edition = m->edition,
		              .pin = cursor->pin,
		              .end_offset = cursor->end_offset,
		              .pinned_time = cursor->pinned_time };
}

static bool is_in_place(const struct model *m, const struct spot *spot)
{
	return spot->edition == m->edition || spot->offset < 0;
}

/* Files that were replaced may end before the state of the spot. */
static enum found reach_pinned_spot(struct model *m, const struct spot *spot)
{
	const enum found found = cursor_reach(m, spot->end_offset - 1);

	return found == ROW_FOUND &&
	                       (is_in_place(m, spot) || m->cursor.end_offset >= spot->end_offset)
	               ? cursor_pin(m, spot->pin, spot->end_offset, spot->pinned_time)
	               : found;
}

static enum found reach_spot(struct model *m, const struct aim *aim)
{
	const struct spot *spot = &aim->spot;
	struct line line;
	enum found found;

	if (spot->pin)
		return reach_pinned_spot(m, spot);
	if (!is_in_place(m, spot))
		return cursor_reach(m, spot->offset);
	keep_place(m, spot->place);
	found = rows_at(m->rows, spot->place, &line);
	/* The record may have been folded since. */
	if (found == ROW_FOUND && spot->offset >= 0 && place_compare(line.place, spot->place) != 0)
		return cursor_reach(m, spot->offset);
	return land(m, found, &line);
}

void cursor_go_spot(struct model *m, const struct spot *spot)
{
	cursor_jump(m, (struct aim){ .reach = reach_spot, .what = "going there", .spot = *spot });
}

bool cursor_is_at(const struct model *m, const struct spot *spot)
{
	if ((spot->pin || m->cursor.pin) && spot->end_offset != m->cursor.end_offset)
		return false;
	return is_in_place(m, spot) ? !place_compare(spot->place, m->cursor.place)
	                            : spot->offset == m->cursor.offset;
}

enum found cursor_find_spot(const struct model *m, const struct spot *spot, struct rows *rows,
                            struct line *line)
{
	return is_in_place(m, spot) ? rows_at(rows, spot->place, line)
	                            : rows_at_offset(rows, spot->offset, line);
}

/* ---- asking for a place ---- */

void cursor_ask_offset(struct model *m, int64_t offset)
{
	cursor_jump(m, (struct aim){ .reach = reach_asked_record,
	                             .what = "seeking to offset",
	                             .value = offset });
}

void cursor_go_percent(struct model *m, int64_t percent)
{
	const double total = (double)model_bytes(m);

	if (percent >= 100)
		cursor_move(m, TO_END, 1);
	else
		cursor_go(m, rows_at_extent(m->rows, (int64_t)(total * (double)percent / 100)));
}

enum found cursor_step(struct model *m, bool down, struct line *line)
{
	return down ? rows_next(m->rows, m->cursor.place, line)
	            : rows_previous(m->rows, m->cursor.place, line);
}

bool cursor_is_last(struct model *m)
{
	struct line behind;

	return m->cursor.there && cursor_step(m, true, &behind) == ROW_NONE;
}

bool cursor_is_at_end(struct model *m)
{
	if (!m->filter.terms && !m->cursor.pin)
		return cursor_is_last(m);
	return !index_is_coming(m->index) && index_last_offset(m->index) < m->cursor.end_offset;
}

bool cursor_batch_is_at_end(struct model *m)
{
	const struct kmeta_place behind = { m->cursor.place.file, m->cursor.place.position,
		                            INT32_MAX };
	const int64_t end = cursor_batch_end(m);
	struct line line;

	if (end == m->cursor.end_offset)
		return cursor_is_at_end(m);
	/* A fold begins in an earlier batch than it ends in. */
	if (!m->filter.terms && m->cursor.offset >= m->cursor.batch.first)
		return rows_next(m->rows, behind, &line) == ROW_NONE;
	return !index_is_coming(m->index) && index_last_offset(m->index) < end;
}

static void go_to_end(struct model *m, bool is_by_growth)
{
	cursor_jump(m, (struct aim){ .reach = reach_end,
	                             .what = "going to the end",
	                             .is_by_growth = is_by_growth,
	                             .follows = true });
}

void cursor_follow_growth(struct model *m)
{
	go_to_end(m, true);
}

/* With "by_batch", only the steps into another batch count. */
static void move_lines(struct model *m, bool down, int64_t count, bool by_batch)
{
	struct line line;
	enum found found = ROW_FOUND;

	m->follow.is_paused = true;
	m->cursor.pin = PIN_NONE;
	cursor_refresh(m);
	while (count > 0 && found == ROW_FOUND) {
		const struct kmeta_range batch = m->cursor.batch;

		found = cursor_step(m, down, &line);
		if (found == ROW_FOUND)
			cursor_take(m, &line);
		count -= !by_batch || m->cursor.is_damage || m->cursor.batch.first != batch.first ||
		         m->cursor.batch.last != batch.last;
	}
	m->cursor.chosen = m->cursor.place;
	if (found == ROW_UNKNOWN)
		model_say(m, "still filtering");
}

/* Move the screen by as many lines as the cursor, so that the cursor stays in its row. */
static void move_screens(struct model *m, bool down, int64_t lines)
{
	struct line line;

	for (int64_t i = 0; i < lines; i++) {
		const enum found found = down ? rows_next(m->rows, m->cursor.top, &line)
		                              : rows_previous(m->rows, m->cursor.top, &line);

		if (found != ROW_FOUND)
			break;
		m->cursor.top = line.place;
	}
	move_lines(m, down, lines, false);
}

void cursor_move_batches(struct model *m, bool down, int64_t count)
{
	cursor_give_up(m);
	move_lines(m, down, MIN(count, BATCHES_LIMIT), true);
	m->moved = true;
}

void cursor_move(struct model *m, enum motion motion, int64_t count)
{
	const int64_t page = motion_lines(PAGE_DOWN, m->cursor.height);
	const int64_t lines = motion_lines(motion, m->cursor.height);

	/* Limit the count: to go further, jumping to an offset is faster. */
	count = count < SCREENS_LIMIT * page ? count : SCREENS_LIMIT * page;
	if (motion != TO_LEFT && motion != TO_RIGHT)
		cursor_give_up(m);
	switch (motion) {
	case LINE_DOWN:
	case LINE_UP:
		move_lines(m, motion == LINE_DOWN, count, false);
		break;
	case HALF_DOWN:
	case HALF_UP:
	case PAGE_DOWN:
	case PAGE_UP:
		move_screens(m, lines > 0, count * (lines > 0 ? lines : -lines));
		break;
	case TO_START:
		cursor_jump(m, (struct aim){ .reach = reach_start, .what = "going to the start" });
		return;
	case TO_END:
		go_to_end(m, false);
		return;
	case TO_LEFT:
	case TO_RIGHT:
		m->cursor.shift = shift_by(m->cursor.shift, motion, count);
		return;
	}
	m->moved = true;
}
