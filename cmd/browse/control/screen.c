/* SPDX-License-Identifier: Apache-2.0 */
/* screen.c: draws the log, a view below it, a status line and a line for messages. */
#include <string.h>

#include "../../common/columns.h"
#include "../term/wrap.h"
#include "../views/nodes_view.h"
#include "base/path.h"
#include "browser.h"

enum {
	SMALLEST_HEIGHT = 4,
	SMALLEST_WIDTH = 20,
	SMALLEST_ADDRESS = 12,
	SMALLEST_LOG = 2,
	HINTS = 3,
	BESIDE_WIDTH = 220, /* width for the log and a view side by side */
	LOG_SHARE_BESIDE = 55,
	LOG_SHARE = 40, /* height of the log above a view; both in percent */
	TITLE_INDENT = 3
};

/* Views of one record or entity are next to the log if the screen is wide enough. */
static bool is_beside(const struct screen *s)
{
	return s->views[s->kind]->is_beside && !s->zoomed && s->grid.width >= BESIDE_WIDTH;
}

static void divide(struct screen *s)
{
	const int height = s->grid.height - 2, width = s->grid.width;
	const int left = width * LOG_SHARE_BESIDE / 100, share = s->views[s->kind]->log_share;
	int log = height;

	if (is_beside(s)) {
		s->log_area = (struct area){ 0, 0, height, left };
		s->view_area = (struct area){ 1, left + 1, height - 1, width - left - 1 };
		return;
	}
	if (s->kind != VIEW_LOG)
		log = s->zoomed && s->focus != FOCUS_LOG ? 0
		      : s->zoomed                        ? height
		                  : height * (share ? share : LOG_SHARE) / 100;
	/* Do not show a head without lines. */
	if (s->kind != VIEW_LOG && log < SMALLEST_LOG)
		log = s->focus == FOCUS_LOG ? height : 0;
	s->log_area = (struct area){ 0, 0, log, width };
	/* The line between them is the title of the lower one. */
	s->view_area = (struct area){ log + 1, 0, height - log - 1, width };
}

static bool shows_a_moment(const struct screen *s)
{
	return (s->kind == VIEW_STATE || s->kind == VIEW_TABLE) && s->model->cursor.there &&
	       !s->model->is_checkpoint;
}

static bool shows_the_past(const struct screen *s)
{
	return shows_a_moment(s) && !cursor_is_at_end(s->model);
}

/*
 * Draws the titles of the views that led here, cut at the beginning, or only the title of the view.
 */
static void draw_title(struct browser *b, struct area area)
{
	const struct area inside = { area.y, area.x + TITLE_INDENT, 1, area.width - TITLE_INDENT };
	struct kmeta_buffer text = { 0 };
	int width = 0, cut;

	way_print(&b->screen, &text);
	if (shows_a_moment(&b->screen))
		kmeta_buffer_format(&text, " ─ @%lld, %s", (long long)b->model.cursor.end_offset,
		                    shows_the_past(&b->screen) ? "IN THE PAST" : "the end");
	for (struct kmeta_bytes left = kmeta_buffer_bytes(&text); left.size;)
		width += wcwidth(columns_next_character(&left)) == 2 ? 2 : 1;
	cut = width > inside.width - 2 ? width - (inside.width - 2) : 0;
	for (int i = 0; i < area.width; i++)
		if (i < TITLE_INDENT - 1 || i > TITLE_INDENT + width - cut)
			grid_format(&b->screen.grid, (struct area){ area.y, area.x + i, 1, 1 }, 0,
			            0, "─");
	grid_put(&b->screen.grid, inside, 0, cut, kmeta_buffer_bytes(&text), 0);
	if (cut)
		grid_format(&b->screen.grid, inside, 0, 0, "…");
	kmeta_buffer_release(&text);
}

static void draw_view(struct browser *b)
{
	struct screen *s = &b->screen;
	const struct view *view = screen_view(s);
	const struct area title = { s->view_area.y - 1, s->view_area.x, 1, s->view_area.width };

	if (view == &log_view || s->view_area.height <= 0)
		return;
	draw_title(b, title);
	grid_mark_row(&s->grid, title, 0,
	              s->focus == FOCUS_LOG
	                      ? STYLE_DIM
	                      : STYLE_BOLD | (unsigned)(shows_the_past(s) ? YELLOW : CYAN));
	for (int y = 0; s->view_area.x > 0 && y <= s->view_area.height; y++)
		grid_format(&s->grid, (struct area){ y, s->view_area.x - 1, 1, 1 }, 0, STYLE_DIM,
		            "│");
	if (view->outline)
		view->outline(s)->wraps = s->wraps;
	view->draw(s, s->view_area);
}

static void put_job(struct kmeta_buffer *out, const struct job *job)
{
	const int percent = job_percent(job);

	if (!job_is_running(job))
		return;
	kmeta_buffer_format(out, "  %s", job->what);
	if (percent >= 0)
		kmeta_buffer_format(out, " %d%%", percent);
}

/*
 * The path gets the rest of the line. It is cut at its beginning, since the ends of paths differ.
 */
static void put_address(struct kmeta_buffer *out, const char *address, int width)
{
	const size_t size = strlen(address);
	const size_t room =
		(size_t)width > out->size + SMALLEST_ADDRESS ? (size_t)width - out->size - 3 : 0;
	const char *at = address;

	if (!room)
		return;
	if (size > room) {
		at += size - room + 1;
		while ((*at & 0xc0) == 0x80)
			at++;
	}
	kmeta_buffer_format(out, "  %s%s", at > address ? "…" : "", at);
}

/* Returns false if only the other log, side by side with this one, has a record at the cursor. */
static bool put_cursor_offset(const struct screen *s, struct kmeta_buffer *out)
{
	const struct cursor *cursor = &s->model->cursor;
	const struct nodes_state *nodes = nodes_of(s);

	if (s->kind == VIEW_NODES && nodes->nodes && nodes->at > cursor->end_offset) {
		kmeta_buffer_format(out, " offset %lld, which this log does not have",
		                    (long long)nodes->at);
		return false;
	}
	if (cursor->there && cursor->offset >= 0)
		kmeta_buffer_format(out, " offset %lld", (long long)cursor->offset);
	return cursor->there;
}

/* Put the work that the user waits for first, since the line may be cut. */
static void put_work(const struct browser *b, struct kmeta_buffer *out)
{
	const struct model *m = &b->model;

	put_job(out, &m->filter.job);
	put_job(out, &m->task.job);
	put_job(out, &m->search.job);
	if (m->cursor.aim.reach)
		kmeta_buffer_format(out, "  %s", m->cursor.aim.what);
	if (m->cursor.aim.reach || job_is_running(&m->task.job) || job_is_running(&m->search.job) ||
	    job_is_running(&m->filter.job))
		kmeta_buffer_format(out, " (Esc stops)");
	put_job(out, &m->index->job);
}

/* The progress of long work may replace the time, which the line of the log has too. */
static void put_status(struct browser *b, bool has_room, struct kmeta_buffer *text)
{
	const struct cursor *cursor = &b->model.cursor;
	int64_t done, total;
	bool has_record;

	text->size = 0;
	rows_extent(b->model.rows, cursor->place, &done, &total);
	if (cursor_is_last(&b->model))
		done = total;
	has_record = put_cursor_offset(&b->screen, text);
	if (has_record && has_room && cursor->timestamp >= 0) {
		kmeta_buffer_format(text, "  ");
		kmeta_print_time(text, cursor->timestamp, b->model.flags);
	}
	if (cursor->there && total)
		kmeta_buffer_format(text, "  %d%%",
		                    done >= total ? 100
		                                  : (int)((double)done * 100 / (double)total));
	if (b->model.filter.text)
		kmeta_buffer_format(text, "  & %s", b->model.filter.text);
	if (b->screen.count >= 0)
		kmeta_buffer_format(text, "  typed %lld", (long long)b->screen.count);
	if (selection_is_on(&b->screen))
		kmeta_buffer_format(text, "  selecting");
	if (b->model.following)
		kmeta_buffer_format(text, "  following");
	if (b->model.marks.last >= 0)
		kmeta_buffer_format(text, "  mark %c", 'a' + b->model.marks.last);
	put_work(b, text);
}

static void draw_status(struct browser *b, struct area area)
{
	struct kmeta_buffer text = { 0 };

	put_status(b, true, &text);
	if (text.size > (size_t)area.width && model_is_busy(&b->model))
		put_status(b, false, &text);
	if (b->model.without)
		kmeta_buffer_format(&text, "  as if without %s", b->model.without);
	put_address(&text, path_for_people(b->model.address), area.width);
	grid_format(&b->screen.grid, area, 0, 0, "%*s", area.width, "");
	grid_put(&b->screen.grid, area, 0, 0, kmeta_buffer_bytes(&text), 0);
	grid_mark_row(&b->screen.grid, area, 0, STYLE_REVERSE | (unsigned)BLUE);
	kmeta_buffer_release(&text);
}

static struct wrapped message_line(const struct model *m)
{
	const struct kmeta_bytes text = { (const uint8_t *)m->message, strlen(m->message) };

	return (struct wrapped){ .text = text,
		                 .plain = text,
		                 .style = m->is_error ? STYLE_BOLD | (unsigned)RED : 0 };
}

/* A message has as many rows as it needs, and covers those of the view. */
static int message_height(const struct browser *b)
{
	const struct wrapped line = message_line(&b->model);
	const int most = b->screen.grid.height / 3;
	int height;

	if (!b->model.message[0])
		return 0;
	height = wrap_height(&line, b->screen.grid.width);
	return height < most ? height : most;
}

/* A hint, which has one row, is replaced by a message. A prompt is below the message. */
static int last_height(const struct browser *b)
{
	const int height = message_height(b);

	return height && !b->prompt.active ? height : height + 1;
}

static void draw_last_lines(struct browser *b, struct area area)
{
	const struct view *view = screen_view(&b->screen);
	const struct wrapped line = message_line(&b->model);
	const struct area typed = { area.y + area.height - 1, area.x, 1, area.width };

	for (int i = 0; i < area.height; i++)
		grid_format(&b->screen.grid, area, i, 0, "%*s", area.width, "");
	if (b->prompt.active)
		prompt_draw(&b->prompt, &b->screen.grid, typed);
	area.height -= b->prompt.active;
	/* If a long message has only one row, it ends in a mark. */
	if (b->model.message[0] && area.height == 1)
		grid_put(&b->screen.grid, area, 0, 0, line.text, line.style);
	else if (b->model.message[0])
		wrap_draw(&line, &b->screen.grid, area, 0);
	else if (!b->prompt.active)
		grid_format(&b->screen.grid, area, 0, STYLE_DIM, "%s",
		            b->screen.focus == FOCUS_LOG ? log_view.hint : view->hint);
}

/* Draws the hints over the lines of the log that are far from the cursor, as far as there is room. */
static void draw_hints(struct browser *b)
{
	static const char *const hints[HINTS] = {
		"j k and arrows move; Enter: record, s: state, E: events; , . what went wrong",
		"/ searches, & filters records; T, P, B: topics, partitions, brokers as tables",
		"? lists all keys, q closes; the next key hides these hints for good",
	};
	const int first = cursor_is_last(&b->model) ? 1 : b->screen.log_area.height - HINTS;

	for (int i = 0; i < HINTS && b->screen.log_area.height > 2 * HINTS; i++) {
		const struct area row = { b->screen.log_area.y + first + i, 0, 1,
			                  b->screen.grid.width };

		grid_format(&b->screen.grid, row, 0, 0, "%*s", row.width, "");
		grid_format(&b->screen.grid, row, 0, 0, "  %s", hints[i]);
		grid_mark_row(&b->screen.grid, row, 0, STYLE_REVERSE | (unsigned)CYAN);
	}
}

void browser_draw(struct browser *b)
{
	const int height = b->screen.grid.height, width = b->screen.grid.width;
	const int rows = last_height(b);
	const struct area last = { height - rows, 0, rows, width };
	const struct area status = { height - rows - 1, 0, 1, width };

	grid_clear(&b->screen.grid);
	if (height < SMALLEST_HEIGHT || width < SMALLEST_WIDTH) {
		/* The old areas of a larger screen may be outside this one. */
		b->screen.log_area = b->screen.view_area = (struct area){ 0 };
		grid_format(&b->screen.grid, last, 0, 0, "too small");
		return;
	}
	divide(&b->screen);
	if (b->screen.log_area.height > 0)
		log_view.draw(&b->screen, b->screen.log_area);
	draw_view(b);
	if (b->shows_hints)
		draw_hints(b);
	draw_status(b, status);
	draw_last_lines(b, last);
}
