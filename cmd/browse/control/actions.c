/* SPDX-License-Identifier: Apache-2.0 */
/* actions.c: the keys that work in every part of the screen. Views add their own. */
#include <stdlib.h>

#include "browser.h"
#include "past.h"

/* ---- opening and following ---- */

void browser_show(struct browser *b, enum view_kind kind)
{
	struct screen *s = &b->screen;

	task_stop(&b->model);
	s->search_waits &= s->search_in_log;
	if (kind == VIEW_HELP && s->kind != VIEW_HELP)
		s->kind_before_help = s->kind;
	s->kind = kind;
	s->zoomed = s->wish.zoomed;
	s->focus = kind == VIEW_LOG ? FOCUS_LOG : FOCUS_VIEW;
	if (screen_view(s)->open)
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
}

/* A view that follows the cursor may move the cursor again. */
void browser_settle(struct browser *b)
{
	struct screen *s = &b->screen;

	if (b->model.is_lost)
		b->quit = true;
	if (b->model.replaced)
		forget_files(b);
	open_wanted(b);
	while (b->model.moved) {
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

#define MOVE(name, motion)                 \
	static void name(struct screen *s) \
	{                                  \
		browser_move(s, motion);   \
	}

MOVE(move_down, LINE_DOWN)
MOVE(move_up, LINE_UP)
MOVE(move_half_down, HALF_DOWN)
MOVE(move_half_up, HALF_UP)
MOVE(move_page_down, PAGE_DOWN)
MOVE(move_page_up, PAGE_UP)
MOVE(move_to_start, TO_START)
MOVE(move_to_end, TO_END)
MOVE(move_left, TO_LEFT)
MOVE(move_right, TO_RIGHT)

static void step_by(struct screen *s, bool backwards)
{
	if (screen_view(s)->step)
		screen_view(s)->step(s, backwards);
	else
		model_say(s->model, "select an entity in the state view (s) to see its changes");
}

static void step_backwards(struct screen *s)
{
	step_by(s, true);
}

static void step_forwards(struct screen *s)
{
	step_by(s, false);
}

/* ---- parts of the screen ---- */

static void close_view(struct screen *s)
{
	s->wanted = s->kind == VIEW_HELP ? s->kind_before_help : VIEW_LOG;
	if (s->wanted == VIEW_LOG)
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

#define SHOW_VIEW(name, kind)              \
	static void name(struct screen *s) \
	{                                  \
		way_open(s, kind);         \
	}

SHOW_VIEW(show_state, VIEW_STATE)
SHOW_VIEW(show_diff, VIEW_DIFF)
SHOW_VIEW(show_statistics, VIEW_STATISTICS)
SHOW_VIEW(show_nodes, VIEW_NODES)
SHOW_VIEW(show_events, VIEW_EVENTS)
SHOW_VIEW(show_snapshots, VIEW_SNAPSHOTS)
SHOW_VIEW(show_findings, VIEW_FINDINGS)

#define SHOW_TABLE(name, kind)               \
	static void name(struct screen *s)   \
	{                                    \
		way_open_table(s, kind, ""); \
	}

SHOW_TABLE(show_topics, KMETA_TOPIC)
SHOW_TABLE(show_partition_table, KMETA_PARTITION)
SHOW_TABLE(show_brokers, KMETA_BROKER)
SHOW_TABLE(show_controllers, KMETA_CONTROLLER)
SHOW_TABLE(show_configs, KMETA_CONFIG)
SHOW_TABLE(show_acls, KMETA_ACL)
SHOW_TABLE(show_quotas, KMETA_QUOTA)
SHOW_TABLE(show_features, KMETA_FEATURE)

/* ---- the rest ---- */

static void leave_filter(struct model *m)
{
	filter_clear(m);
	cursor_refresh(m);
	model_say(m, "filter cleared: press & and Up to restore it");
}

/* Returns false if there was no work to stop. */
static bool stop_work(struct screen *s)
{
	struct model *m = s->model;

	s->search_waits = false;
	if (search_stop(m) || task_stop(m) || cursor_give_up(m)) {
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
		terminal_redraw(browser_of(s)->terminal);
}

static void toggle_wrap(struct screen *s)
{
	s->wraps = !s->wraps;
	s->model->cursor.shift = 0;
	model_say(s->model, s->wraps ? "long lines are wrapped" : "long lines are truncated");
}

static void toggle_secrets(struct screen *s)
{
	model_toggle_secrets(s->model);
}

static void toggle_following(struct screen *s)
{
	model_toggle_following(s->model);
}

static const struct binding browser_keys[] = {
	{ 'R', "R", "log records", show_log, "log" },
	{ 'E', "E", "event timeline, with a chart", show_events, "events" },
	{ 'T', "T P B C", "topics, partitions, brokers, controllers as tables", show_topics,
	  "topics" },
	{ 'P', NULL, NULL, show_partition_table, "partitions" },
	{ 'B', NULL, NULL, show_brokers, "brokers" },
	{ 'C', NULL, NULL, show_controllers, "controllers" },
	{ 'S', "S A U L", "configs, ACLs, quotas, features as tables", show_configs, "configs" },
	{ 'A', NULL, NULL, show_acls, "acls" },
	{ 'U', NULL, NULL, show_quotas, "quotas" },
	{ 'L', NULL, NULL, show_features, "features" },
	{ 's', "s", "state at the cursor", show_state, "state" },
	{ 'd', "d", "changes since the mark or the snapshot", show_diff, "diff" },
	{ 'O', "O", "list snapshots", show_snapshots, "snapshots" },
	{ '!', "!", "kmeta verify findings", show_findings, "findings" },
	{ 't', "t", "records by type and time", show_statistics, "statistics" },
	{ '=', "=", "compare nodes", show_nodes, "nodes" },
	{ PRESS_NONE, NULL, NULL, NULL, NULL },
	{ 'j', "j k, arrows", "move down or up; accepts a count prefix", move_down, "down" },
	{ PRESS_DOWN, NULL, NULL, move_down, NULL },
	{ 'k', NULL, NULL, move_up, "up" },
	{ PRESS_UP, NULL, NULL, move_up, NULL },
	{ CONTROL('d'), "^D ^U", "half a page down or up", move_half_down, "half-down" },
	{ CONTROL('u'), NULL, NULL, move_half_up, "half-up" },
	{ ' ', "Space b, PageDown PageUp", "page down or up", move_page_down, "page-down" },
	{ PRESS_PAGE_DOWN, NULL, NULL, move_page_down, NULL },
	{ CONTROL('f'), NULL, NULL, move_page_down, NULL },
	{ 'b', NULL, NULL, move_page_up, "page-up" },
	{ PRESS_PAGE_UP, NULL, NULL, move_page_up, NULL },
	{ CONTROL('b'), NULL, NULL, move_page_up, NULL },
	{ 'g', "g G, Home End", "go to the start or end", move_to_start, "start" },
	{ PRESS_HOME, NULL, NULL, move_to_start, NULL },
	{ 'G', NULL, NULL, move_to_end, "end" },
	{ PRESS_END, NULL, NULL, move_to_end, NULL },
	{ 'h', "h l, Left Right", "scroll left or right", move_left, "left" },
	{ PRESS_LEFT, NULL, NULL, move_left, NULL },
	{ 'l', NULL, NULL, move_right, "right" },
	{ PRESS_RIGHT, NULL, NULL, move_right, NULL },
	{ '\t', "Tab", "next pane: log, view, bytes", next_part, "next-part" },
	{ PRESS_BACK_TAB, NULL, NULL, previous_part, "previous-part" },
	{ 'z', "z", "maximize or restore this pane", toggle_zoom, "zoom" },
	{ '.', ". ,", "next or previous problem", events_next_trouble, "next-trouble" },
	{ ',', NULL, NULL, events_previous_trouble, "previous-trouble" },
	{ PRESS_BACKSPACE, "Backspace", "go back to the previous position or view", go_back,
	  "back" },
	{ '[', "[ ]", "previous or next change of the selected entity", step_backwards,
	  "previous-change" },
	{ ']', NULL, NULL, step_forwards, "next-change" },
	{ '/', "/ \\", "search forwards or backwards (regular expression)", ask_search, "search" },
	{ '\\', NULL, NULL, ask_search_backwards, "search-backwards" },
	{ 'n', "n N", "next or previous match", search_again, "next-match" },
	{ 'N', NULL, NULL, search_back, "previous-match" },
	{ '&', "&", "filter lines: type=PARTITION_CHANGE topic=orders; empty clears the filter",
	  ask_filter, "filter" },
	{ ':', ":", ":OFFSET, :@POINT, :PERCENT%, :topics and other tables, :session, :w FILE, :q",
	  ask_command, "command" },
	{ 'F', "F", "toggle follow mode; moving pauses, G resumes", toggle_following, "follow" },
	{ 'v', "v", "select lines (or drag the mouse); Esc cancels", select_lines, "select" },
	{ 'y', "y", "copy the selection, or the record as JSON, to the clipboard", copy_record,
	  "copy-record" },
	{ 'Y', "Y", "write the selection, or the record as JSON, to a file", ask_file_of_record,
	  "write-record" },
	{ 'w', "w", "toggle line wrapping", toggle_wrap, "wrap" },
	{ 'W', "W", "save the screen to a file", ask_file_of_screen, "write-screen" },
	{ 'X', "X", "show or hide secrets", toggle_secrets, "secrets" },
	{ '?', "?, F1", "this help", show_help, "help" },
	{ PRESS_F1, NULL, NULL, show_help, NULL },
	{ 'q', "q", "close the view, or quit; asks if marks or work would be lost", close_or_quit,
	  "close" },
	{ 'Q', "Q", "quit immediately", quit_at_once, "quit-at-once" },
	{ PRESS_ESCAPE, "Esc",
	  "cancel the selection or task, go back one view, or clear the filter", take_back,
	  "stop-or-close" },
	{ CONTROL('c'), "^C", "cancel the current task", interrupt, "stop" },
	{ CONTROL('l'), "^L", "redraw the screen", redraw_screen, "redraw" },
	{ CONTROL('z'), "^Z", "suspend; fg resumes", suspend_browser, "suspend" },
	{ PRESS_CLICK, NULL, NULL, mouse_click, NULL },
	{ PRESS_DRAG, NULL, NULL, mouse_drag, NULL },
	{ PRESS_WHEEL_UP, NULL, NULL, mouse_wheel_up, NULL },
	{ PRESS_WHEEL_DOWN, NULL, NULL, mouse_wheel_down, NULL },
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
	if (!action) {
		if (take_count(s, key))
			return;
		action = browser_key(s, key);
	}
	if (action)
		action(s);
	else
		model_say(&b->model, "%s is not bound here: press ? for help",
		          press_name(key, name, sizeof(name)));
	s->count = -1;
}

void browser_press(struct browser *b, int key)
{
	if (key == PRESS_RESIZE)
		return;
	b->seeks_damage = false;
	b->screen.key = key;
	b->screen.wanted = VIEWS;
	if (b->prompt.active && key == CONTROL('l'))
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
