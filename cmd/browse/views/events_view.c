/* SPDX-License-Identifier: Apache-2.0 */
/* events_view.c: what happened in the log: a chart over time, and the events below it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../common/output/progress.h"
#include "../model/events.h"
#include "cluster/events/events.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "view.h"
#include "way.h"

enum {
	NAME_COLUMNS = 16, /* of a lane, left of it */
	MOST_COLUMNS = 9,  /* of its highest amount, right of it */
	LEAST_COLUMNS = 10,
	LEAST_LIST = 4,   /* rows */
	OPENED_SHARE = 5, /* beside an open line, the chart gets 1/OPENED_SHARE of the rows */
	KEY_SIZE = 48,
	QUICK = 300 /* milliseconds */
};

/* The columns of the chart, and their time. */
struct chart {
	int64_t from, end; /* milliseconds; the log or a part of it */
	int columns;       /* as drawn last */
};

struct events_state {
	struct outline outline;
	struct events *events; /* NULL: not read */
	struct events *opened; /* those of the open line, or NULL */
	struct events *coming; /* the task's own: the same for a line that is being opened */
	struct {
		int64_t begun, took, end_offset; /* milliseconds; the cursor's end offset then */
	} reading;
	struct chart chart;
	int direction;      /* of the jump that waits for the events; 0: none */
	struct stamp stamp; /* of the log when it was read */
	struct task *task;  /* that reads it, or has read it last */
	bool is_whole;      /* the reading was not stopped */
	bool is_broken;     /* the log has errors; the first is: */
	struct kmeta_finding damage;
};

static struct events_state *events_of(const struct screen *s)
{
	return s->states[VIEW_EVENTS];
}

static void events_drop(struct screen *s)
{
	events_free(events_of(s)->events);
	events_of(s)->events = NULL;
	events_of(s)->is_whole = false;
}

static void events_close(struct screen *s)
{
	events_free(events_of(s)->opened);
	events_free(events_of(s)->coming);
	events_drop(s);
}

/* ---- the task ---- */

/* Keeps the first error of the log, without the name of its file. */
static bool events_report(void *context, const struct kmeta_finding *finding)
{
	struct screen *s = context;
	struct events_state *e = events_of(s);

	if (!e->is_whole && !e->is_broken && kmeta_code_severity(finding->code) == KMETA_ERROR) {
		e->is_broken = true;
		e->damage = *finding;
	}
	return true;
}

static bool events_progress(void *context, int64_t done, int64_t total)
{
	return job_goes_on(&events_of(context)->task->job, done, total);
}

static void events_work(struct job *job, void *context)
{
	struct screen *s = context;
	struct events_state *e = events_of(s);
	struct kmeta_finding *why = &e->task->why;
	const struct kmeta_story_options options = { .size = sizeof(options),
		                                     .dialect = s->model->dialect,
		                                     .flags = e->stamp.flags,
		                                     .report = events_report,
		                                     .progress = events_progress,
		                                     .context = s,
		                                     .load_flags = KMETA_LOAD_REWIND };
	struct kmeta_story *story = NULL;
	struct kmeta_story_event event;
	enum kmeta_status status =
		kmeta_story_open(&story, s->model->index->address, &options, why);

	(void)job;
	if (status == KMETA_OK && s->model->files->count &&
	    !story_take_files(story, s->model->files))
		status = finding_memory(why);
	while (status == KMETA_OK && (status = kmeta_story_next(story, &event, why)) == KMETA_OK)
		events_add(e->is_whole ? e->coming : e->events, &event);
	e->task->failed = status == KMETA_FAILED;
	kmeta_story_close(story);
}

/* ---- the list ---- */

/* Sets "text" to an event; returns the size of the word that it begins with. */
static size_t text_of_event(const struct events *events, size_t number, struct kmeta_buffer *text)
{
	const char *end;

	text->size = 0;
	events_text(events, number, text);
	end = text->size ? memchr(text->at, ' ', text->size) : NULL;
	return end ? (size_t)(end - text->at) : text->size;
}

/* A narrow screen has no room for what the axis of the chart shows: the zone, and a single date. */
static void put_time_of_event(const struct screen *s, struct kmeta_buffer *out, int64_t time)
{
	enum {
		DAY = 86400000,
		DATE = sizeof("2026-11-24T") - 1,
		CLOCK = sizeof("14:05:00.000") - 1
	};
	const struct chart *chart = &events_of(s)->chart;
	const size_t skipped = kmeta_time_span(chart->from, chart->end) < DAY ? DATE : 0;
	struct kmeta_buffer text = { 0 };

	kmeta_print_time(&text, time, s->model->flags & KMETA_SHOW_UTC);
	if (s->grid.width < CRAMPED && text.size > DATE + CLOCK && text.at[DATE - 1] == 'T')
		kmeta_buffer_add(out, text.at + skipped, DATE + CLOCK - skipped);
	else
		kmeta_buffer_add(out, text.at, text.size);
	kmeta_buffer_release(&text);
}

/* Aligns the texts of all lines after the longest first word. */
static void put_event(struct screen *s, struct content *content, const struct events *events,
                      size_t number, size_t column)
{
	const struct events_line at = events_at(events, number);
	const int depth = events == events_of(s)->opened;
	struct kmeta_buffer text = { 0 };
	struct outline_line *line;
	char key[KEY_SIZE];
	size_t word;

	snprintf(key, sizeof(key), "%zu/%lld/%d", number, (long long)at.first_offset, depth);
	line = content_begin(content, depth, bytes_of(key));
	if (!line)
		return;
	line->style = style_of_severity(at.severity);
	line->foldable = at.count > 1;
	line->open = !depth && events_are_of_line(events_of(s)->opened, events, number);
	line->from = at.first_offset;
	line->size = at.first_time;
	put_time_of_event(s, &content->bytes, at.first_time);
	word = text_of_event(events, number, &text);
	kmeta_buffer_format(&content->bytes, "  %-*.*s", (int)column, (int)word,
	                    text.at ? text.at : "");
	while (word < text.size && text.at[word] == ' ')
		word++;
	if (word < text.size)
		kmeta_buffer_format(&content->bytes, "  %.*s", (int)(text.size - word),
		                    text.at + word);
	kmeta_buffer_release(&text);
	content_end(content);
}

/* True if the event overlaps the time of the chart. */
static bool event_is_listed(const struct events_state *e, size_t number)
{
	const struct events_line at = events_at(e->events, number);

	return at.first_time < e->chart.end && at.last_time >= e->chart.from;
}

static size_t longest_word(const struct events_state *e)
{
	struct kmeta_buffer text = { 0 };
	size_t longest = 0;

	for (size_t i = 0; i < events_count(e->events); i++) {
		const size_t size = event_is_listed(e, i) ? text_of_event(e->events, i, &text) : 0;

		longest = size > longest ? size : longest;
	}
	kmeta_buffer_release(&text);
	return longest;
}

static void put_opened(struct screen *s, struct content *content)
{
	const struct events *opened = events_of(s)->opened;

	for (size_t i = 0; i < events_count(opened); i++)
		put_event(s, content, opened, i, 0);
	if (events_left_out(opened))
		content_line(content, 1, "", "and %lld more", (long long)events_left_out(opened));
}

static void list_events(struct screen *s)
{
	struct events_state *e = events_of(s);
	const size_t column = longest_word(e);
	struct content content = { 0 };

	for (size_t i = 0; i < events_count(e->events); i++) {
		if (!event_is_listed(e, i))
			continue;
		put_event(s, &content, e->events, i, column);
		if (events_are_of_line(e->opened, e->events, i))
			put_opened(s, &content);
	}
	if (!content.count)
		content_line(&content, 0, "", "no events %s",
		             events_count(e->events) ? "in this period: press - to zoom out"
		                                     : "here");
	if (events_left_out(e->events))
		content_line(&content, 0, "left-out",
		             "too many events: the %lld least severe are not shown",
		             (long long)events_left_out(e->events));
	if (e->is_broken)
		content_line(&content, 0, "corrupt",
		             "log errors may hide some events. %s: %s (offset %lld, byte %lld)",
		             kmeta_code_name(e->damage.code), e->damage.message,
		             (long long)e->damage.offset, (long long)e->damage.position);
	outline_take(&e->outline, &content);
}

/* Selects the last event that began at or before the log's cursor. */
static void select_event(struct screen *s)
{
	struct outline *o = &events_of(s)->outline;

	for (size_t i = 0; i < o->content.count; i++)
		if (o->content.lines[i].key_size && o->content.lines[i].size &&
		    o->content.lines[i].from <= s->model->cursor.offset)
			o->cursor = i;
}

static void show_all_time(struct events_state *e)
{
	if (!events_span(e->events, &e->chart.from, &e->chart.end))
		e->chart.from = e->chart.end = 0;
}

static void go_to_trouble(struct screen *s, bool down)
{
	const struct events *events = events_of(s)->events;
	const int64_t here = s->model->cursor.offset;
	struct kmeta_buffer text = { 0 };

	for (size_t i = 0; i < events_count(events); i++) {
		const size_t number = down ? i : events_count(events) - 1 - i;
		const struct events_line line = events_at(events, number);

		if (!line.went_wrong ||
		    (down ? line.first_offset <= here : line.first_offset >= here))
			continue;
		way_push(s);
		cursor_go_offset(s->model, line.first_offset);
		events_text(events, number, &text);
		model_say(s->model, "%.*s", (int)text.size, text.at);
		kmeta_buffer_release(&text);
		return;
	}
	model_say(s->model, "no more problems %s this point%s", down ? "after" : "before",
	          events_of(s)->is_broken ? "; press ( or ) to jump to the corruption" : "");
}

static void events_done(void *context)
{
	struct screen *s = context;
	struct events_state *e = events_of(s);
	struct content content = { 0 };

	e->reading.took = clock_steady() - e->reading.begun;
	if (e->task->failed || events_have_failed(e->events)) {
		content_line(&content, 0, "", "cannot load events: %s",
		             e->task->failed ? e->task->why.message : "out of memory");
		outline_take(&e->outline, &content);
		events_drop(s);
		if (e->direction)
			model_complain(s->model, "cannot load events: press E for details");
		return;
	}
	e->is_whole = true;
	show_all_time(e);
	list_events(s);
	if (e->direction)
		go_to_trouble(s, e->direction > 0);
	select_event(s);
}

/* Reads the whole log, as it is now. */
static void read_events(struct screen *s)
{
	struct events_state *e = events_of(s);

	task_stop(s->model);
	events_drop(s);
	e->is_broken = false;
	e->stamp = model_stamp(s->model);
	e->reading.begun = clock_steady();
	e->reading.end_offset = s->model->cursor.end_offset;
	e->events = events_new();
	e->task = &s->model->events;
	if (e->events)
		task_run(s->model, e->task, "loading events", events_work, events_done, s);
	else
		model_complain(s->model, "out of memory");
}

/* True if the events are there. Otherwise they are read, or their reading is awaited again. */
static bool need_events(struct screen *s, int direction)
{
	struct events_state *e = events_of(s);

	e->direction = direction;
	if (job_is_running(&s->model->events.job))
		s->model->events.is_parked = false;
	else if (e->is_whole && model_has_stamp(s->model, e->stamp))
		return true;
	else
		read_events(s);
	return false;
}

static void open_events(struct screen *s)
{
	if (need_events(s, 0))
		select_event(s);
}

void events_seek_trouble(struct screen *s)
{
	if (!task_says_busy(s->model) && need_events(s, s->argument))
		go_to_trouble(s, s->argument == FORWARD);
}

static bool has_events(const struct screen *s)
{
	return events_of(s)->is_whole;
}

/* True if there are new records, and reading the log again takes only a moment. */
static bool events_are_old(const struct screen *s)
{
	const struct events_state *e = events_of(s);
	int64_t first, end;

	return model_follows(s->model) && e->reading.took < QUICK &&
	       s->model->cursor.end_offset != e->reading.end_offset &&
	       events_span(e->events, &first, &end) && e->chart.from == first &&
	       e->chart.end == end;
}

static void events_follow(struct screen *s)
{
	if (has_events(s) && events_are_old(s))
		need_events(s, 0);
	else if (has_events(s) && (s->focus == FOCUS_LOG || s->model->cursor.to_match))
		select_event(s);
}

/* ---- keys ---- */

/* Returns the selected event, or NULL. */
static const struct outline_line *event_at(const struct screen *s)
{
	const struct outline_line *line = outline_at(&events_of(s)->outline);

	return has_events(s) && line && line->size ? line : NULL;
}

static void opening_done(void *context)
{
	struct screen *s = context;
	struct events_state *e = events_of(s);

	if (s->model->task.failed)
		model_complain(s->model, "%s", s->model->task.why.message);
	events_free(e->opened);
	e->opened = e->coming;
	e->coming = NULL;
	list_events(s);
	e->outline.top = e->outline.cursor;
}

/* Lines keep only sums, so the log is read again. The key of a line begins with its number. */
static void toggle_line(struct screen *s, const struct outline_line *line)
{
	struct events_state *e = events_of(s);
	const char *key = (const char *)content_key_of(&e->outline.content, line).data;

	task_stop(s->model);
	if (line->open) {
		events_free(e->opened);
		e->opened = NULL;
		list_events(s);
		return;
	}
	events_free(e->coming);
	e->coming = events_new_of_line(e->events, strtoul(key, NULL, 10));
	e->task = &s->model->task;
	if (e->coming)
		task_begin(s->model, "loading events", events_work, opening_done, s);
}

static void go_to_event(struct screen *s)
{
	const struct outline_line *line = event_at(s);

	if (!line)
		return;
	way_push(s);
	cursor_go_offset(s->model, line->from);
	if (line->foldable)
		toggle_line(s, line);
}

/* Returns the time that zooming keeps in its place: that of the selected event, or the middle. */
static int64_t time_selected(const struct events_state *e)
{
	const struct outline_line *line = outline_at(&e->outline);
	const bool has_time = line && line->size >= e->chart.from && line->size < e->chart.end;

	return has_time ? line->size : e->chart.from + (e->chart.end - e->chart.from) / 2;
}

/* Shows "span" milliseconds around the selection, within the log. */
static void show_span(struct screen *s, int64_t span)
{
	struct events_state *e = events_of(s);
	const int64_t middle = time_selected(e);
	int64_t first, end;

	if (!events_span(e->events, &first, &end))
		return;
	e->chart.from = middle - span / 2 > first ? middle - span / 2 : first;
	e->chart.end = end - e->chart.from > span ? e->chart.from + span : end;
	if (e->chart.end - e->chart.from < span)
		e->chart.from = e->chart.end - first > span ? e->chart.end - span : first;
	list_events(s);
}

static void zoom_in(struct screen *s)
{
	const struct chart *chart = &events_of(s)->chart;

	if (has_events(s) && chart->end - chart->from > LEAST_COLUMNS)
		show_span(s, (chart->end - chart->from) / 2);
}

static void zoom_out(struct screen *s)
{
	const struct chart *chart = &events_of(s)->chart;
	int64_t first, end;

	if (!has_events(s) || !events_span(events_of(s)->events, &first, &end))
		return;
	show_span(s, chart->end - chart->from < (end - first) / 2 ? 2 * (chart->end - chart->from)
	                                                          : end - first);
}

/* Goes to the next event in another column. */
static void move_column(struct screen *s)
{
	const bool later = s->argument == FORWARD;
	struct outline *o = &events_of(s)->outline;
	const struct chart *chart = &events_of(s)->chart;
	const int64_t step = chart->columns > 0 ? (chart->end - chart->from) / chart->columns : 0;
	const struct outline_line *at = outline_at(o);
	const int64_t from = at ? at->size : 0;

	if (!has_events(s))
		return;
	while (at && (later ? at->size <= from + step : at->size >= from - step)) {
		const size_t before = o->cursor;

		outline_move(o, later ? LINE_DOWN : LINE_UP, 1);
		at = o->cursor == before ? NULL : outline_at(o);
	}
	at = event_at(s);
	if (at)
		cursor_go_offset(s->model, at->from);
}

/* ---- the chart ---- */

static const unsigned lane_styles[EVENTS_LANES] = {
	[LANE_RECORDS] = STYLE_DIM,
	[LANE_LEADERLESS] = STYLE_BOLD | (unsigned)RED,
	[LANE_LEADERS] = CYAN,
	[LANE_SHRUNK] = YELLOW,
	[LANE_GROWN] = GREEN,
	[LANE_BROKERS] = STYLE_BOLD,
	[LANE_CONTROLLERS] = MAGENTA,
	[LANE_TOPICS] = CYAN,
	[LANE_SETTINGS] = 0,
	[LANE_ACCESS] = 0,
	[LANE_OTHERS] = 0,
};

static int64_t time_of_column(const struct chart *chart, int column)
{
	return chart->from + (int64_t)((double)(chart->end - chart->from) * (double)column /
	                               (double)chart->columns);
}

static int64_t amount_in_column(const struct events_state *e, enum events_lane lane, int column)
{
	const int64_t from = time_of_column(&e->chart, column);
	const int64_t end = time_of_column(&e->chart, column + 1);

	return events_amount(e->events, lane, from, end > from ? end : from + 1);
}

static int64_t most_of_lane(const struct events_state *e, enum events_lane lane)
{
	int64_t most = 0;

	for (int column = 0; column < e->chart.columns; column++) {
		const int64_t amount = amount_in_column(e, lane, column);

		most = amount > most ? amount : most;
	}
	return most;
}

static void draw_lane(struct screen *s, struct area row, enum events_lane lane, int64_t most)
{
	const struct events_state *e = events_of(s);

	grid_format(&s->grid, row, 0, 0, "  %s", events_lane_name(lane));
	for (int column = 0; column < e->chart.columns; column++) {
		const int64_t amount = amount_in_column(e, lane, column);
		const struct area cell = { row.y, row.x + NAME_COLUMNS + column, 1, 1 };
		const int level =
			amount ? 1 + (int)((double)amount * (GRID_BARS - 1) / (double)most) : 0;

		grid_format(&s->grid, cell, 0, lane_styles[lane], "%s", grid_bar(level));
	}
	grid_format(
		&s->grid,
		(struct area){ row.y, row.x + NAME_COLUMNS + e->chart.columns, 1, MOST_COLUMNS }, 0,
		STYLE_DIM, " %lld", (long long)most);
}

/* Draws the times at both ends of the chart, and marks the selection in the lanes above. */
static void draw_axis(struct screen *s, struct area area, int rows)
{
	const struct events_state *e = events_of(s);
	const int64_t at = time_selected(e);
	const int column = (int)((double)(at - e->chart.from) * (double)e->chart.columns /
	                         (double)(e->chart.end - e->chart.from));
	struct kmeta_buffer text = { 0 };

	kmeta_buffer_format(&text, "  %-*s", NAME_COLUMNS - 2, "+ - < >");
	kmeta_print_time(&text, e->chart.from, s->model->flags & KMETA_SHOW_UTC);
	kmeta_buffer_format(&text, " to ");
	kmeta_print_time(&text, e->chart.end - 1, s->model->flags & KMETA_SHOW_UTC);
	grid_put(&s->grid, area, rows, 0, kmeta_buffer_bytes(&text), STYLE_UNDERLINE);
	/* Reverse video would turn the highest bar into an empty cell. */
	for (int row = 0; row < rows; row++)
		grid_mark(&s->grid, area, row, NAME_COLUMNS + column, 1, STYLE_SELECTED);
	grid_mark(&s->grid, area, rows, NAME_COLUMNS + column, 1, STYLE_REVERSE);
	kmeta_buffer_release(&text);
}

/* A click on the chart goes to the first event at or after that time. */
static void events_click(struct screen *s, int y, int x)
{
	struct events_state *e = events_of(s);
	struct outline *o = &e->outline;
	const int column = x - s->view_area.x - NAME_COLUMNS;
	const struct outline_line *line;

	if (outline_click(o, y) || !has_events(s) || column < 0 || column >= e->chart.columns)
		return;
	for (size_t i = 0; i < o->content.count; i++) {
		line = &o->content.lines[i];
		if (!line->size)
			continue;
		o->cursor = i;
		if (line->size >= time_of_column(&e->chart, column))
			break;
	}
	line = event_at(s);
	if (line)
		cursor_go_offset(s->model, line->from);
}

/* Returns the number of rows of the chart. Empty lanes are left out. */
static int draw_chart(struct screen *s, struct area area)
{
	struct events_state *e = events_of(s);
	const int room = e->opened ? area.height / OPENED_SHARE : area.height - LEAST_LIST - 1;
	int rows = 0;

	e->chart.columns = area.width - NAME_COLUMNS - MOST_COLUMNS;
	if (!has_events(s) || e->chart.end <= e->chart.from || e->chart.columns < LEAST_COLUMNS)
		return 0;
	for (size_t i = 1; i <= EVENTS_LANES && rows < room; i++) {
		/* The lane of records is last, since it is the least important. */
		const enum events_lane lane = (enum events_lane)(i % EVENTS_LANES);
		const int64_t most = most_of_lane(e, lane);

		if (most)
			draw_lane(s, (struct area){ area.y + rows++, area.x, 1, area.width }, lane,
			          most);
	}
	if (!rows)
		return 0;
	draw_axis(s, area, rows);
	return rows + 1;
}

static void events_draw(struct screen *s, struct area area)
{
	const int rows = draw_chart(s, area);

	area.y += rows;
	area.height -= rows;
	events_of(s)->outline.unfurls = s->grid.width < CRAMPED;
	screen_draw_outline(s, area);
}

/* ---- the view ---- */

/*
 * A line may combine many events and name only one. If no line matches, search the log, and the
 * view follows.
 */
static void events_search(struct screen *s, bool backwards)
{
	const struct pattern *pattern = s->model->search.pattern;

	if (outline_search(&events_of(s)->outline, pattern, backwards))
		search_say(s->model, pattern, true, false);
	else
		search_log(s->model, backwards);
}

static const struct binding events_keys[] = {
	{ '\n', "Enter", "go to the event's first record, or expand or fold a group", go_to_event,
	  0, "open" },
	{ '>', "< >", "jump to the previous or next chart column", move_column, FORWARD, "later" },
	{ '<', NULL, NULL, move_column, BACKWARD, "earlier" },
	{ '+', "+ -", "zoom in or out on the event", zoom_in, 0, "zoom-in" },
	{ '-', NULL, NULL, zoom_out, 0, "zoom-out" },
};

const struct view events_view = {
	.title = "events",
	.hint = "Enter jump/expand  + - zoom  < > move in chart  z full  q close",
	STATE_WITH_OUTLINE(struct events_state),
	.log_share = 25,
	.bindings = { events_keys, sizeof(events_keys) / sizeof(events_keys[0]) },
	.open = open_events,
	.follow = events_follow,
	.draw = events_draw,
	.click = events_click,
	.search = events_search,
	.close = events_close,
};
