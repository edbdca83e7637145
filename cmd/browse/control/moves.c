/* SPDX-License-Identifier: Apache-2.0 */
/* moves.c: moves the part of the screen that has the focus. */
#include "browser.h"

void browser_move(struct screen *s, enum motion motion)
{
	const int64_t count = s->count > 0 ? s->count : 1;

	s->model->follow.is_paused |=
		s->kind != VIEW_HELP && motion != TO_LEFT && motion != TO_RIGHT;
	if (s->focus == FOCUS_LOG)
		log_view.move(s, motion, count);
	else if (screen_view(s)->move)
		screen_view(s)->move(s, motion, count);
	else
		outline_move(screen_outline(s), motion, count);
}
