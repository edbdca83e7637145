/* SPDX-License-Identifier: Apache-2.0 */
/* asks.c: prompts on the last line: for a search, a filter, a command, the name of a file. */
#include <errno.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "../../common/options/tables.h"
#include "../model/spellings.h"
#include "browser.h"
#include "core/base/buffer.h"
#include "core/select/timestamp.h"
#include "session_file.h"

static void ask(struct screen *s, char lead, const char *title, prompt_enter *enter)
{
	prompt_ask(&browser_of(s)->prompt, lead, title, enter, browser_of(s));
}

/* ---- searching ---- */

static void search_view(struct screen *s)
{
	const struct view *view = screen_view(s);

	if (view->search)
		view->search(s, s->search_back);
	else
		search_say(
			s->model, s->model->search.pattern,
			outline_search(screen_outline(s), s->model->search.pattern, s->search_back),
			false);
}

void search_when_ready(struct screen *s)
{
	const bool busy = s->search_in_log ? s->model->cursor.aim.reach != NULL
	                                   : task_awaited(s->model) != NULL;

	if (!s->search_waits || busy)
		return;
	s->search_waits = false;
	if (s->search_in_log)
		search_log(s->model, s->search_back);
	else
		search_view(s);
}

static void search_on(struct browser *b, bool backwards)
{
	struct screen *s = &b->screen;
	const struct search *search = &b->model.search;

	if (!search->pattern) {
		model_say(&b->model, "no previous search: press / to search");
		return;
	}
	s->search_back = backwards != search->backwards;
	s->search_in_log = s->focus == FOCUS_LOG || s->kind == VIEW_LOG;
	s->search_waits = true;
	search_when_ready(s);
}

void search_again(struct screen *s)
{
	search_on(browser_of(s), s->argument == BACKWARD);
}

/* As in vi and less, an empty text repeats the last search. */
static void enter_search(void *browser, const char *text)
{
	struct browser *b = browser;

	if ((*text || !b->model.search.pattern) && !search_set(&b->model, text))
		return;
	b->model.search.backwards = b->prompt.lead == '?';
	search_on(b, false);
}

void ask_search(struct screen *s)
{
	if (s->argument == FORWARD)
		ask(s, '/', "", enter_search);
	else
		ask(s, '?', "backwards ", enter_search);
}

/* ---- filtering ---- */

static void enter_filter(void *browser, const char *text)
{
	struct browser *b = browser;

	search_stop(&b->model);
	filter_enter(&b->model, text);
}

void ask_filter(struct screen *s)
{
	ask(s, '&', "", enter_filter);
	if (!s->model->filter.text)
		model_say(
			s->model,
			"WORD, !WORD, or a filter or field with = != < > ~, as in topic=orders offset>100");
}

/* ---- going ---- */

static bool is_snapshot_word(const char *text)
{
	return !strcasecmp(text, "snapshot") ||
	       !strncasecmp(text, "snapshot-", strlen("snapshot-"));
}

static void go_to_point(struct browser *b, const char *text)
{
	struct window window = WINDOW_WHOLE;
	struct kmeta_finding why;
	struct extent extent;
	bool is_of_since;

	window.ends_at_point = true;
	if (window_resolve(&window, model_extent(&b->model, &extent), NULL, text, clock_now(),
	                   &is_of_since, &why) != KMETA_OK) {
		model_complain(&b->model, "%s", why.message);
		return;
	}
	/* A time after the end gets a message, since its day may not be the intended one. */
	if (window.until.kind == KMETA_POINT_OFFSET)
		window_settle(&window, &extent);
	way_push(&b->screen);
	cursor_go_point(&b->model, window.until);
}

/* A time leads to its first record, as with --since. Anything else is a point. */
static void go_to_time(struct browser *b, const char *text)
{
	struct window window = WINDOW_WHOLE;
	struct kmeta_finding ignored; /* go_to_point() reports the same */
	struct extent extent;
	bool is_of_since;

	if (window_resolve(&window, model_extent(&b->model, &extent), text, NULL, clock_now(),
	                   &is_of_since, &ignored) != KMETA_OK ||
	    window.since.kind != KMETA_POINT_TIME) {
		go_to_point(b, text);
		return;
	}
	way_push(&b->screen);
	cursor_ask_time(&b->model, window.since.value);
}

/* At the end of a quiet log, the cursor stands for the last time of its fold. -1: unknown. */
static int64_t time_to_count_from(struct model *m)
{
	struct line line;

	return !m->cursor.pin && !m->cursor.aim.reach && cursor_is_last(m) &&
	                       cursor_line(m, &line) && line.no_ops > 1
	               ? rows_last_time(m->rows, &line)
	               : cursor_time(m);
}

/* Returns false unless the text is as +10m, and the cursor has a time. */
static bool go_later(struct browser *b, const char *text)
{
	const int64_t time = time_to_count_from(&b->model);
	struct kmeta_finding ignored; /* then it is another command */
	struct kmeta_point earlier;
	char span[MESSAGE_LIMIT];
	int64_t later;

	/* Points have spans only into the past. */
	snprintf(span, sizeof(span), "-%s", text + 1);
	if (*text != '+' || time < 0 ||
	    kmeta_point_parse(span, (struct kmeta_clock){ time, time }, false, &earlier,
	                      &ignored) != KMETA_OK ||
	    earlier.kind != KMETA_POINT_TIME || ckd_add(&later, time, time - earlier.value))
		return false;
	way_push(&b->screen);
	cursor_ask_time(&b->model, later);
	return true;
}

/* Returns false unless the text is a time of day, and the cursor has a date. */
static bool go_within_day(struct browser *b, const char *text)
{
	enum { DATE = sizeof("2026-11-24") - 1 };
	const int64_t time = time_to_count_from(&b->model);
	char dated[MESSAGE_LIMIT];

	if (time < 0 || !common_is_time(text) || !time_is_of_day(text, strlen(text)))
		return false;
	snprintf(dated, sizeof(dated), "%.*sT%s", DATE,
	         time_text_in(time, b->model.flags & KMETA_SHOW_UTC).at, text);
	go_to_time(b, dated);
	return true;
}

/*
 * ":brokers/12" opens the tree of the state at that entity. Returns false if the text is not a
 * path.
 */
static bool open_path(struct browser *b, const char *text)
{
	const size_t size = strcspn(text, "/");
	struct screen *s = &b->screen;
	struct kmeta_buffer path = { 0 };
	struct kmeta_finding why;

	if (!text[size] || kmeta_entity_kind_find(text, size) == KMETA_ENTITY_KINDS ||
	    kmeta_entity_word(&path, text, &why) != KMETA_OK)
		return false;
	way_open_path(s, VIEW_STATE, spellings_path(buffer_string(&path), b->model.index));
	kmeta_buffer_release(&path);
	return true;
}

/* ":partitions leader=none" opens the table of a kind. Returns false if the word is not a kind. */
static bool open_table(struct browser *b, const char *text)
{
	const size_t size = strcspn(text, " ");
	const enum kmeta_entity_kind kind = named_table_kind(text, size);

	if (kind == KMETA_ENTITY_KINDS)
		return false;
	way_open_table(&b->screen, kind, text + size + strspn(text + size, " "));
	b->screen.wish.are_typed = true;
	return true;
}

/* Returns false unless the text is as "access orders". */
static bool open_for_topic(struct screen *s, enum view_kind kind, const char *text)
{
	const size_t size = strcspn(text, " ");
	const char *topic = text + size + strspn(text + size, " ");
	char *name;

	if (!bytes_are(bytes_at(text, size), session_view_names[kind]))
		return false;
	name = spellings_path(topic, s->model->index);
	way_open_topic(s, kind, name ? name : topic);
	free(name);
	if (!*topic)
		model_say(s->model, "specify a topic, as in :%s orders", session_view_names[kind]);
	return true;
}

static void enter_command(void *browser, const char *text)
{
	struct browser *b = browser;
	char *end;
	int64_t number;

	text += strspn(text, " ");
	if (!*text || go_later(b, text) || go_within_day(b, text))
		return;
	if (*text == '@' || is_snapshot_word(text)) {
		go_to_point(b, text + (*text == '@'));
		return;
	}
	if (common_is_time(text) || (*text >= '0' && *text <= '9' && strchr(text, ':'))) {
		go_to_time(b, text);
		return;
	}
	if (!strcmp(text, "q") || !strcmp(text, "q!") || !strcmp(text, "quit")) {
		b->quit = true;
		return;
	}
	if (*text == 'w' && (!text[1] || text[1] == ' ')) {
		take_screen(b, text + 1 + strspn(text + 1, " "));
		return;
	}
	if (!strncmp(text, "session", 7) && (!text[7] || text[7] == ' ')) {
		session_command(b, text + 7 + strspn(text + 7, " "));
		return;
	}
	if (open_path(b, text) || open_table(b, text) ||
	    screen_act(&b->screen, browser_action(&b->screen, text)) ||
	    open_for_topic(&b->screen, VIEW_ACCESS, text) ||
	    open_for_topic(&b->screen, VIEW_SETTINGS, text))
		return;
	errno = 0;
	number = strtoll(text, &end, 10);
	if (end == text || errno || (*end && strcmp(end, "%") != 0) || number < 0) {
		model_complain(&b->model,
		               "unknown command '%s'; try :OFFSET, :@TIME, :N%%, :topics, :w "
		               "FILE, :q",
		               text);
	} else if (*end) {
		way_push(&b->screen);
		cursor_go_percent(&b->model, number);
	} else {
		way_push(&b->screen);
		cursor_ask_offset(&b->model, number);
	}
}

void ask_command(struct screen *s)
{
	ask(s, ':', "", enter_command);
}

/* ---- what views ask for ---- */

static void enter_in_view(void *browser, const char *text)
{
	struct browser *b = browser;
	const struct view *view = screen_view(&b->screen);

	if (view->enter)
		view->enter(&b->screen, b->prompt.lead, text);
}

void ask_for_view(struct screen *s)
{
	const char lead = s->asks;

	s->asks = 0;
	ask(s, lead, lead == '+' ? "column " : "", enter_in_view);
}

/* ---- files ---- */

void ask_file_of_screen(struct screen *s)
{
	ask(s, ' ', "save screen to file:", take_screen);
}

void ask_file_of_record(struct screen *s)
{
	ask(s, ' ', "save record as JSON to file:", take_record);
}
