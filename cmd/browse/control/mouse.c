/* SPDX-License-Identifier: Apache-2.0 */
/* mouse.c: clicks, the wheel, and selecting lines by dragging. */
#include "browser.h"

/* How many lines a step of the wheel scrolls. */
enum { WHEEL_LINES = 3 };

static bool is_inside(const struct area *area, int y, int x)
{
	return y >= area->y && y < area->y + area->height && x >= area->x &&
	       x < area->x + area->width;
}

/* ---- the wheel ---- */

/* Scrolls the part under the pointer, and keeps the focus. */
void mouse_wheel(struct screen *s)
{
	const struct browser *b = browser_of(s);
	const enum focus before = s->focus;
	int y, x;

	if (b->terminal) {
		terminal_click(b->terminal, &y, &x);
		if (is_inside(&s->log_area, y, x))
			s->focus = FOCUS_LOG;
		else if (s->kind != VIEW_LOG && s->focus == FOCUS_LOG &&
		         is_inside(&s->view_area, y, x))
			s->focus = FOCUS_VIEW;
	}
	s->count = WHEEL_LINES;
	browser_move(s, (enum motion)s->argument);
	s->focus = before;
}

/* ---- the button ---- */

static void go_to_line(struct screen *s, int y, int x)
{
	if (s->focus == FOCUS_LOG)
		log_view.click(s, y, x);
	else if (screen_view(s)->click)
		screen_view(s)->click(s, y, x);
	/* A step of 0 tells the view that its cursor has moved. */
	else if (outline_click(screen_outline(s), y) && screen_view(s)->move)
		screen_view(s)->move(s, LINE_DOWN, 0);
}

void mouse_click(struct screen *s)
{
	int y, x;

	if (!browser_of(s)->terminal)
		return;
	terminal_click(browser_of(s)->terminal, &y, &x);
	if (y == TABS_ROW && screen_has_top(s))
		tabs_click(s, x);
	/* The first row of the log's area is its heading. */
	if (is_inside(&s->log_area, y, x) && y > s->log_area.y)
		s->focus = FOCUS_LOG;
	else if (s->kind != VIEW_LOG && is_inside(&s->view_area, y, x))
		s->focus = FOCUS_VIEW;
	else
		return;
	selection_end(s);
	go_to_line(s, y, x);
}

/*
 * Selects from the line where the button was pressed to the pointer. Beyond the edge of the part,
 * the part scrolls.
 */
void mouse_drag(struct screen *s)
{
	const struct area *area = s->focus == FOCUS_LOG ? &s->log_area : &s->view_area;
	const int first = area->y + (s->focus == FOCUS_LOG);
	int y, x;

	if (!browser_of(s)->terminal || s->focus == FOCUS_BYTES)
		return;
	terminal_click(browser_of(s)->terminal, &y, &x);
	if (!selection_is_on(s))
		select_lines(s);
	if (y < first || y >= area->y + area->height)
		browser_move(s, y < first ? LINE_UP : LINE_DOWN);
	else
		go_to_line(s, y, area->x);
}
