/* SPDX-License-Identifier: Apache-2.0 */
/* actions.c: the keys that work in every part of the screen. Views add their own. */
#include <stdlib.h>

#include "../../common/memory_limit.h"
#include "../views/named.h"
#include "../views/table_view.h"
#include "browser.h"

/* ---- opening and following ---- */

/* The view below the help keeps its content. */
static void hide_under_help(struct screen *s)
{
	s->kind_before_help = s->kind;
	s->below_help = (struct hidden_view){ s->focus, s->zoomed, task_awaited(s->model),
		                              screen_moment(s) };
}

static void return_from_help(struct screen *s)
{
	const struct hidden_view *below = &s->below_help;

	s->kind = s->kind_before_help;
	s->focus = below->focus;
	s->zoomed = below->zoomed;
	if (below->task)
		below->task->is_parked = false;
	s->model->moved |= !moment_is_same(below->moment, screen_moment(s));
}

/* The task of a hidden view goes on, until another view needs it. These views never do. */
enum {
	VIEWS_WITHOUT_TASK = 1 << VIEW_LOG | 1 << VIEW_RECORD | 1 << VIEW_EVENTS |
	                     1 << VIEW_FINDINGS | 1 << VIEW_HELP
};

static void park_tasks(struct screen *s)
{
	struct model *m = s->model;

	if (!m->task.is_parked)
		s->parked = (struct parked_view){ m->moved ? VIEWS : s->kind, screen_moment(s),
			                          model_stamp(m) };
	m->task.is_parked = m->events.is_parked = true;
}

/* True if the parked task loads what the view is asked to show. */
static bool is_parked_view(const struct screen *s)
{
	const struct wish *w = &s->wish;

	return job_is_running(&s->model->task.job) && s->kind == s->parked.kind &&
	       moment_is_same(s->parked.moment, screen_moment(s)) &&
	       model_has_stamp(s->model, s->parked.stamp) && !w->path && !w->to && !w->input &&
	       (s->kind != VIEW_TABLE ||
	        (w->table == table_of(s)->kind && !(w->terms && *w->terms)));
}

void browser_show(struct browser *b, enum view_kind kind)
{
	struct screen *s = &b->screen;

	if (kind == VIEW_HELP && s->kind != VIEW_HELP)
		hide_under_help(s);
	park_tasks(s);
	s->search_waits &= s->search_in_log;
	s->kind = kind;
	s->blanked &= ~(1u << kind);
	s->zoomed = s->wish.zoomed;
	s->focus = kind == VIEW_LOG ? FOCUS_LOG : FOCUS_VIEW;
	if (is_parked_view(s))
		b->model.task.is_parked = false;
	else if (!(VIEWS_WITHOUT_TASK & 1 << kind))
		task_stop(&b->model);
	if (b->model.task.is_parked && screen_view(s)->open)
		screen_view(s)->open(s);
	wish_release(&s->wish);
}

/* A finished task may ask for a view, too. */
static void open_wanted(struct browser *b)
{
	const enum view_kind kind = b->screen.wanted;

	b->screen.wanted = VIEWS;
	if (kind != VIEWS)
		browser_show(b, kind);
}

static void go_back(struct screen *s)
{
	struct crumb crumb;

	if (!way_pop(s, &crumb)) {
		model_say(s->model, "no previous position");
		return;
	}
	task_stop(s->model);
	if (crumb.there)
		cursor_go_spot(s->model, &crumb.spot);
	wish_release(&s->wish);
	s->wish = crumb.wish;
	browser_show(browser_of(s), crumb.kind);
	s->focus = crumb.focus;
	s->zoomed = crumb.zoomed;
	free(crumb.name);
}

static void forget_files(struct browser *b)
{
	for (size_t i = 0; i < VIEWS; i++)
		if (b->screen.views[i]->forget)
			b->screen.views[i]->forget(&b->screen);
	b->model.replaced = false;
	b->screen.below_help.moment = moment_of_offset(-1);
}

static void reopen_view(struct screen *s)
{
	s->blanked &= ~(1u << s->kind);
	if (screen_view(s)->keep)
		screen_view(s)->keep(s, &s->wish);
	/* Without a path, the view keeps its cursor. */
	if (!way_hide_token(s, s->wish.path))
		string_replace(&s->wish.path, NULL);
	screen_view(s)->open(s);
	wish_release(&s->wish);
}

/* A view that follows the cursor may move the cursor again. */
void browser_settle(struct browser *b)
{
	struct screen *s = &b->screen;

	if (b->model.is_lost || memory_limit_is_reached())
		b->quit = true;
	if (b->model.replaced)
		forget_files(b);
	open_wanted(b);
	if (s->blanked & 1u << s->kind)
		reopen_view(s);
	while (b->model.moved && !b->is_behind) {
		b->model.moved = false;
		if (screen_view(s)->follow)
			screen_view(s)->follow(s);
	}
	search_when_ready(s);
}

bool browser_is_busy(struct browser *b)
{
	return model_is_busy(&b->model) || b->screen.search_waits ||
	       (b->screen.kind == VIEW_FINDINGS && b->model.judge.coming);
}

/* ---- moving ---- */

static void move_focused(struct screen *s)
{
	browser_move(s, (enum motion)s->argument);
}

static void step_by(struct screen *s)
{
	if (screen_view(s)->step)
		screen_view(s)->step(s, s->argument == BACKWARD);
	else
		model_say(s->model, "select an entity in the state view (s) to see its changes");
}

/* ---- parts of the screen ---- */

static void close_view(struct screen *s)
{
	if (s->kind == VIEW_HELP) {
		return_from_help(s);
		return;
	}
	s->wanted = VIEW_LOG;
	way_leave_views(s);
}

/* The work or marks that quitting would lose, or NULL. */
static const char *loss_at_end(const struct model *m)
{
	if (job_is_running(&m->search.finding.job))
		return "a search is running";
	if (m->filter.terms && job_is_running(&m->filter.job))
		return "the filter is still running";
	for (size_t i = 0; i < MARKS; i++)
		if (m->marks.at[i].set && !m->marks.are_kept)
			return "marks will be lost (use :session save NAME to keep them)";
	return NULL;
}

static void close_or_quit(struct screen *s)
{
	const char *loss = loss_at_end(s->model);

	if (s->kind != VIEW_LOG) {
		close_view(s);
	} else if (loss && !s->asked_to_end) {
		s->asked_to_end = true;
		model_say(s->model, "%s: press q again to quit", loss);
	} else {
		browser_of(s)->quit = true;
	}
}

static void quit_at_once(struct screen *s)
{
	browser_of(s)->quit = true;
}

static void next_part(struct screen *s)
{
	if (s->focus == FOCUS_LOG && s->kind != VIEW_LOG)
		s->focus = FOCUS_VIEW;
	else if (s->focus == FOCUS_VIEW && s->kind == VIEW_RECORD)
		s->focus = FOCUS_BYTES;
	else
		s->focus = FOCUS_LOG;
	if (s->kind == VIEW_LOG)
		model_say(s->model,
		          "only one pane is open: press Enter for the record, or s for the state");
}

static void previous_part(struct screen *s)
{
	next_part(s);
	if (s->kind == VIEW_RECORD)
		next_part(s);
}

static void toggle_zoom(struct screen *s)
{
	s->zoomed = !s->zoomed && s->kind != VIEW_LOG;
}

static void show_help(struct screen *s)
{
	s->wanted = VIEW_HELP;
}

static void show_log(struct screen *s)
{
	s->wanted = VIEW_LOG;
	way_leave_views(s);
}

static void show_view(struct screen *s)
{
	way_open(s, (enum view_kind)s->argument);
	way_replace_view(s);
}

static void show_table(struct screen *s)
{
	way_open_table(s, (enum kmeta_entity_kind)s->argument, "");
	if (s->argument == KMETA_TOPIC && search_take_match(s->model) && s->focus == FOCUS_LOG)
		named_topic_at_cursor(s->model, &s->wish);
	way_replace_view(s);
}

/* ---- the rest ---- */

static void leave_filter(struct model *m)
{
	filter_clear(m);
	cursor_refresh(m);
	model_say(m, "filter cleared: press & then Up to restore it");
}

/* Returns false if there was no work to stop. */
static bool stop_work(struct screen *s)
{
	struct model *m = s->model;
	struct task *task = task_awaited(m);

	s->search_waits = false;
	if (search_stop(m) || (task && task_end(task)) || cursor_give_up(m)) {
		model_say(m, "stopped");
		return true;
	}
	if (!m->filter.terms || !job_is_running(&m->filter.job))
		return false;
	leave_filter(m);
	return true;
}

static void interrupt(struct screen *s)
{
	if (!stop_work(s))
		model_say(s->model, "press q to quit");
}

static void leave_view(struct screen *s)
{
	way_drop_jumps(s);
	if (s->way.count && s->way.at[s->way.count - 1].kind != VIEW_LOG)
		go_back(s);
	else
		close_view(s);
}

/* A terminal may split a key into Esc and the rest, so Esc must never lose anything. */
static void take_back(struct screen *s)
{
	if (selection_end(s) || stop_work(s))
		return;
	if (s->kind == VIEW_HELP)
		close_view(s);
	else if (s->kind != VIEW_LOG)
		leave_view(s);
	else if (s->model->filter.terms)
		leave_filter(s->model);
	else if (!s->had_message)
		model_say(s->model, "press q to quit");
}

static void suspend_browser(struct screen *s)
{
	if (browser_of(s)->terminal)
		terminal_suspend(browser_of(s)->terminal);
}

static void redraw_screen(struct screen *s)
{
	if (browser_of(s)->terminal)
		terminal_redraw();
}

static void toggle_wrap(struct screen *s)
{
	s->wraps = !s->wraps;
	s->model->cursor.shift = 0;
	if (s->wraps && s->kind == VIEW_TABLE)
		model_say(s->model, "long lines are wrapped in the log; Right scrolls the table");
	else
		model_say(s->model,
		          s->wraps ? "long lines are wrapped" : "long lines are truncated");
}

/* Loading a view takes time and can be cancelled, so its old text is erased first. */
static void toggle_secrets(struct screen *s)
{
	task_stop(s->model);
	task_end(&s->model->events);
	model_toggle_secrets(s->model);
	s->model->restyled++;
	for (size_t i = 0; i < VIEWS; i++)
		if (s->views[i]->has_outline && s->views[i]->open) {
			outline_blank(screen_outline_of(s, i));
			s->blanked |= 1u << i;
		}
	grid_release(&table_of(s)->picture);
	s->below_help.moment = moment_of_offset(-1);
	state_of(s)->steps.left = true;
	FOR_EACH_IN (struct crumb, crumb, &s->way) {
		way_hide_token(s, crumb->name);
		way_hide_token(s, crumb->wish.path);
	}
}

static void toggle_following(struct screen *s)
{
	model_toggle_following(s->model);
}

static const struct binding browser_keys[] = {
	{ 'R', "R", "log records", show_log, 0, "log" },
	{ 'E', "E", "event timeline, with a chart", show_view, VIEW_EVENTS, "events" },
	{ 'T', "T P B C", "topics, partitions, brokers, controllers as tables", show_table,
	  KMETA_TOPIC, "topics" },
	{ 'P', NULL, NULL, show_table, KMETA_PARTITION, "partitions" },
	{ 'B', NULL, NULL, show_table, KMETA_BROKER, "brokers" },
	{ 'C', NULL, NULL, show_table, KMETA_CONTROLLER, "controllers" },
	{ 'S', "S A U L", "configs, ACLs, quotas, features as tables", show_table, KMETA_CONFIG,
	  "configs" },
	{ 'A', NULL, NULL, show_table, KMETA_ACL, "acls" },
	{ 'U', NULL, NULL, show_table, KMETA_QUOTA, "quotas" },
	{ 'L', NULL, NULL, show_table, KMETA_FEATURE, "features" },
	{ 's', "s", "state at the cursor", show_view, VIEW_STATE, "state" },
	{ 'd', "d", "changes since the mark or the snapshot", show_view, VIEW_DIFF, "diff" },
	{ 'O', "O", "list snapshots", show_view, VIEW_SNAPSHOTS, "snapshots" },
	{ '!', "!", "kmeta verify findings", show_view, VIEW_FINDINGS, "findings" },
	{ 't', "t", "records by type and time", show_view, VIEW_STATISTICS, "statistics" },
	{ '=', "=", "compare nodes", show_view, VIEW_NODES, "nodes" },
	{ PRESS_NONE, NULL, NULL, NULL, 0, NULL },
	{ 'j', "j k, arrows", "move down or up; accepts a count prefix", move_focused, LINE_DOWN,
	  "down" },
	{ PRESS_DOWN, NULL, NULL, move_focused, LINE_DOWN, NULL },
	{ 'k', NULL, NULL, move_focused, LINE_UP, "up" },
	{ PRESS_UP, NULL, NULL, move_focused, LINE_UP, NULL },
	{ CONTROL('d'), "^D ^U", "half a page down or up", move_focused, HALF_DOWN, "half-down" },
	{ CONTROL('u'), NULL, NULL, move_focused, HALF_UP, "half-up" },
	{ ' ', "Space b, PageDown PageUp", "page down or up", move_focused, PAGE_DOWN,
	  "page-down" },
	{ PRESS_PAGE_DOWN, NULL, NULL, move_focused, PAGE_DOWN, NULL },
	{ CONTROL('f'), NULL, NULL, move_focused, PAGE_DOWN, NULL },
	{ 'b', NULL, NULL, move_focused, PAGE_UP, "page-up" },
	{ PRESS_PAGE_UP, NULL, NULL, move_focused, PAGE_UP, NULL },
	{ CONTROL('b'), NULL, NULL, move_focused, PAGE_UP, NULL },
	{ 'g', "g G, Home End", "go to the start or end", move_focused, TO_START, "start" },
	{ PRESS_HOME, NULL, NULL, move_focused, TO_START, NULL },
	{ 'G', NULL, NULL, move_focused, TO_END, "end" },
	{ PRESS_END, NULL, NULL, move_focused, TO_END, NULL },
	{ 'h', "h l, Left Right", "scroll left or right", move_focused, TO_LEFT, "left" },
	{ PRESS_LEFT, NULL, NULL, move_focused, TO_LEFT, NULL },
	{ 'l', NULL, NULL, move_focused, TO_RIGHT, "right" },
	{ PRESS_RIGHT, NULL, NULL, move_focused, TO_RIGHT, NULL },
	{ '\t', "Tab", "next pane: log, view, bytes", next_part, 0, "next-part" },
	{ PRESS_BACK_TAB, NULL, NULL, previous_part, 0, "previous-part" },
	{ 'z', "z", "maximize or restore this pane", toggle_zoom, 0, "zoom" },
	{ '.', ". ,", "next or previous problem", events_seek_trouble, FORWARD, "next-trouble" },
	{ ',', NULL, NULL, events_seek_trouble, BACKWARD, "previous-trouble" },
	{ PRESS_BACKSPACE, "Backspace", "go back to the previous position or view", go_back, 0,
	  "back" },
	{ '[', "[ ]", "previous or next change (only in the state or a table)", step_by, BACKWARD,
	  "previous-change" },
	{ ']', NULL, NULL, step_by, FORWARD, "next-change" },
	{ '/', "/ \\", "search forwards or backwards (regular expression)", ask_search, FORWARD,
	  "search" },
	{ '\\', NULL, NULL, ask_search, BACKWARD, "search-backwards" },
	{ 'n', "n N", "next or previous match", search_again, FORWARD, "next-match" },
	{ 'N', NULL, NULL, search_again, BACKWARD, "previous-match" },
	{ '&', "&", "filter lines: topic=orders offset>100 !CONFIG (leave blank to clear)",
	  ask_filter, 0, "filter" },
	{ ':', ":", ":OFFSET, :@POINT, :PERCENT%, :topics and other tables, :session, :w FILE, :q",
	  ask_command, 0, "command" },
	{ 'F', "F", "toggle follow mode (scrolling pauses it, G resumes)", toggle_following, 0,
	  "follow" },
	{ 'v', "v", "select lines (or drag with the mouse); Esc cancels", select_lines, 0,
	  "select" },
	{ 'y', "y", "copy the selection, or the record as JSON, to the clipboard", copy_record, 0,
	  "copy-record" },
	{ 'Y', "Y", "write the selection, or the record as JSON, to a file", ask_file_of_record, 0,
	  "write-record" },
	{ 'w', "w", "toggle line wrapping", toggle_wrap, 0, "wrap" },
	{ 'W', "W", "save the screen to a file, as :w does", ask_file_of_screen, 0,
	  "write-screen" },
	{ 'X', "X", "show or hide secrets", toggle_secrets, 0, "secrets" },
	{ '?', "?, F1", "this help", show_help, 0, "help" },
	{ PRESS_F1, NULL, NULL, show_help, 0, NULL },
	{ 'q', "q", "close the view or quit (prompts if marks or work would be lost)",
	  close_or_quit, 0, "close" },
	{ 'Q', "Q, ^C", "quit immediately", quit_at_once, 0, "quit-at-once" },
	{ PRESS_ESCAPE, "Esc",
	  "cancel the selection or task, go back one view, or clear the filter", take_back, 0,
	  "stop-or-close" },
	{ CONTROL('g'), "^G", "cancel the current task", interrupt, 0, "stop" },
	{ CONTROL('l'), "^L", "redraw the screen", redraw_screen, 0, "redraw" },
	{ CONTROL('z'), "^Z", "suspend; fg resumes", suspend_browser, 0, "suspend" },
	{ PRESS_CLICK, NULL, NULL, mouse_click, 0, NULL },
	{ PRESS_DRAG, NULL, NULL, mouse_drag, 0, NULL },
	{ PRESS_WHEEL_UP, NULL, NULL, mouse_wheel, LINE_UP, NULL },
	{ PRESS_WHEEL_DOWN, NULL, NULL, mouse_wheel, LINE_DOWN, NULL },
};

const struct bindings browser_bindings = { browser_keys,
	                                   sizeof(browser_keys) / sizeof(browser_keys[0]) };

/* ---- keys ---- */

static bool take_count(struct screen *s, int key)
{
	if (key < '0' || key > '9' || (key == '0' && s->count < 0))
		return false;
	s->count = (s->count < 0 ? 0 : s->count) * 10 + key - '0';
	if (s->count > INT32_MAX)
		s->count = INT32_MAX;
	return true;
}

static void press_prompt(struct browser *b, int key)
{
	const size_t kept = b->prompt.past_count;
	const enum prompt_end end = prompt_press(&b->prompt, key);

	if (end != PROMPT_GOES_ON)
		model_hush(&b->model);
	if (b->prompt.past_count > kept && b->terminal)
		past_keep(&b->prompt);
	if (end == PROMPT_ENTERED)
		prompt_finish(&b->prompt);
}

static void act(struct browser *b, int key)
{
	struct screen *s = &b->screen;
	screen_action *action = s->letter;
	char name[16];

	s->had_message = b->model.message[0] != '\0';
	s->asked_to_end = s->asked_to_end && key == 'q';
	model_hush(&b->model);
	s->letter = NULL;
	if (key == PRESS_ESCAPE && (action || s->count >= 0)) {
		s->count = -1;
		return;
	}
	if (action)
		action(s);
	else if (take_count(s, key))
		return;
	else if (!screen_act(s, browser_key(s, key)))
		model_say(&b->model, "%s is not bound here: press ? for help",
		          press_name(key, name, sizeof(name)));
	s->count = -1;
}

bool browser_can_skip_view(const struct browser *b, int key)
{
	const struct screen *s = &b->screen;
	const struct binding *binding = browser_key(s, key);
	screen_action *action = binding ? binding->act : NULL;

	if (b->prompt.active || s->letter)
		return key == CONTROL('c');
	return key == CONTROL('c') || (key >= '1' && key <= '9') || action == log_step ||
	       action == quit_at_once || (action == move_focused && s->focus == FOCUS_LOG);
}

void browser_catch_up(struct browser *b)
{
	if (!b->is_behind || b->quit)
		return;
	b->is_behind = false;
	browser_settle(b);
}

/* A held key would start a slow load again and again, so the view then waits for a pause. */
static void fall_behind(struct browser *b)
{
	enum { PAUSE = 150 };
	const int64_t now = clock_steady();

	if (task_awaited(&b->model) || now < b->behind_until)
		b->behind_until = now + PAUSE;
	b->is_behind = true;
}

void browser_press(struct browser *b, int key)
{
	if (key == PRESS_RESIZE)
		return;
	if (browser_can_skip_view(b, key))
		fall_behind(b);
	else
		browser_catch_up(b);
	b->seeks_damage = false;
	b->screen.key = key;
	b->screen.wanted = VIEWS;
	if (key == CONTROL('c'))
		quit_at_once(&b->screen);
	else if (b->prompt.active && key == CONTROL('l'))
		redraw_screen(&b->screen);
	else if (b->prompt.active)
		press_prompt(b, key);
	else
		act(b, key);
	open_wanted(b);
	if (b->screen.asks)
		ask_for_view(&b->screen);
	browser_settle(b);
}
