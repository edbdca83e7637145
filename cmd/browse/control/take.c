/* SPDX-License-Identifier: Apache-2.0 */
/* take.c: writes the screen, or the record under the cursor, to a file or the clipboard. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../term/user_files.h"
#include "browser.h"
#include "core/log/spool.h"

/* Returns false after a message. Never overwrites a file, so that a typing error cannot destroy one. */
static bool save(struct browser *b, const char *path, const struct kmeta_buffer *text)
{
	char *typed = *path ? user_file_typed(path) : NULL;
	const mode_t mode = b->model.flags & KMETA_SHOW_SECRETS ? 0600 : 0666;
	int file, reason;
	bool written;

	restart_rule_out(&b->common);
	file = typed ? open(typed, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode) : -1;
	reason = errno;
	free(typed);
	if (file < 0) {
		model_complain(&b->model, "%s: %s", *path ? path : "no file",
		               *path ? strerror(reason) : "a file name is required");
		return false;
	}
	written = !text->failed && spool_write(file, text->at, text->size, 0);
	written &= close(file) == 0;
	if (!written)
		model_complain(&b->model, "%s: %s", path, strerror(errno));
	return written;
}

/* Takes the part of the screen that has the focus. */
void take_screen(void *browser, const char *path)
{
	struct browser *b = browser;
	const struct area *area =
		b->screen.focus == FOCUS_LOG ? &b->screen.log_area : &b->screen.view_area;
	struct kmeta_buffer text = { 0 };

	browser_draw(b);
	grid_print(&b->screen.grid, area->y, area->y + area->height, &text);
	if (!text.size)
		model_complain(&b->model, "nothing to save: the screen is too small");
	else if (save(b, path, &text))
		model_say(&b->model, "screen written to %s%s", path,
		          selection_can_take_all(&b->screen) ? "; for all lines, press g v G Y"
		                                             : "");
	kmeta_buffer_release(&text);
}

/*
 * Appends the selection, or else the record under the cursor. Returns false, after a message, if
 * there is nothing.
 */
static bool put_chosen(struct browser *b, struct kmeta_buffer *out)
{
	struct kmeta_finding why;
	struct line line;
	const enum kmeta_status status = selection_print(&b->screen, out, &why);

	if (status == KMETA_OK)
		return true;
	if (status == KMETA_FAILED) {
		model_complain(&b->model, "%s", why.message);
		return false;
	}
	if (!cursor_line(&b->model, &line)) {
		model_say(&b->model, "no record selected");
		return false;
	}
	selection_print_line(&b->model, &line, out);
	return true;
}

/* True if the cursor is on a row of a view, but put_chosen() takes the log's line, which may be hidden. */
static bool passes_over_row(struct screen *s)
{
	return s->focus == FOCUS_VIEW && !selection_is_on(s) &&
	       (s->kind == VIEW_TABLE || s->kind == VIEW_ACCESS || s->kind == VIEW_SETTINGS);
}

static void say_line_of_log(struct model *m, const char *done, const char *path)
{
	static const char advice[] = "to take this row, press v first";

	if (m->cursor.is_damage)
		model_say(m, "the log's finding %s%s; %s", done, path, advice);
	else
		model_say(m, "record %lld %s%s; %s", (long long)m->cursor.offset, done, path,
		          advice);
}

void take_record(void *browser, const char *path)
{
	struct browser *b = browser;
	struct kmeta_buffer text = { 0 };

	if (put_chosen(b, &text) && save(b, path, &text)) {
		if (passes_over_row(&b->screen))
			say_line_of_log(&b->model, "written to ", path);
		else
			model_say(&b->model, "written to %s", path);
	}
	kmeta_buffer_release(&text);
}

void copy_record(struct screen *s)
{
	struct browser *b = browser_of(s);
	const bool selected = selection_is_on(s);
	struct kmeta_buffer text = { 0 };

	if (!put_chosen(b, &text)) {
		kmeta_buffer_release(&text);
		return;
	}
	if (!b->terminal) {
		model_say(&b->model, "the terminal has no clipboard: press Y to save to a file");
	} else if (text.failed || !terminal_copy(b->terminal, kmeta_buffer_bytes(&text))) {
		model_complain(&b->model,
		               "%zu KiB is too large for the clipboard: press Y to save to a file",
		               text.size >> 10);
	} else if (passes_over_row(s)) {
		say_line_of_log(&b->model, "copied to the clipboard", "");
	} else {
		selection_end(s);
		model_say(&b->model,
		          selected ? "copied the selection to the terminal's clipboard"
		                   : "copied the record as JSON to the terminal's clipboard");
	}
	kmeta_buffer_release(&text);
}
