/* SPDX-License-Identifier: Apache-2.0 */
/*
 * episodes.h: sums up the events of a story. An episode is one cause with all its effects, or one
 * deliberate change to any number of entities. Routine is only counted, and harm is never routine.
 * Each event is in exactly one episode, and so is each interval of events_turns.h.
 * kmeta-report(1) has the rules, under SUMMARY.
 */
#ifndef KMETA_EPISODES_EPISODES_H
#define KMETA_EPISODES_EPISODES_H

#include "cluster/episodes/event_lines.h"

/* The intervals of one of the first kinds: their summed time, and how many are open at the end. */
enum { EPISODE_FIGURES = INTERVAL_PAUSE + 1 };

struct episode_figure {
	int64_t milliseconds, still;
	bool is_bound; /* the time is a lower bound */
};

struct episode {
	const char *kind; /* "restart", "routine" and so on */
	enum kmeta_severity severity;
	int64_t first_offset, last_offset, first_time, last_time;
	int64_t duration; /* milliseconds until its last interval ended */
	bool is_ongoing, is_routine, is_incident;
	bool is_left_out; /* see episodes_limit() */
	struct episode_figure figures[EPISODE_FIGURES];
	int64_t events[KMETA_CAUSE_COUNT]; /* the chosen ones */
	struct kmeta_buffer text;
	struct event_lines lines; /* these events, if they were asked for */
};

/* Of all episodes, whether they have a chosen event or not. */
struct episodes_outcome {
	struct kmeta_buffer
		failures; /* "2 elections were unclean, 1 broker crashed"; may be empty */
	bool has_loss;    /* records may be lost */
	struct episode_figure figures[EPISODE_FIGURES];
};

struct episodes;

/* The story is borrowed. Each episode lists its events in up to "most_lines". NULL: see "why". */
struct episodes *episodes_new(struct kmeta_story *story, size_t most_lines,
                              struct kmeta_finding *why);
void episodes_free(struct episodes *s);

/*
 * Takes each event of the story, before the next one is read. An event that is not chosen is not
 * counted, but still tells the cause and the cost of those that are. False: out of memory.
 */
KMETA_CHECKED bool episodes_add(struct episodes *s, const struct kmeta_story_event *event,
                                bool is_chosen);

/* How much earlier the broker of that event may have failed, in a gap of the log. */
int64_t episodes_lead(const struct episodes *s);

/* Call this after the last event. Only episodes_doubt() then needs the story. False: out of memory. */
KMETA_CHECKED bool episodes_finish(struct episodes *s);

/* The episodes with a chosen event, in the order of the log, and then the routine. NULL: no more. */
const struct episode *episodes_at(const struct episodes *s, size_t number);

const struct episodes_outcome *episodes_outcome(const struct episodes *s);

/* Says why a total of kmeta_story_downtime() may be too short, or one of its rows, if that is not NULL. */
struct time_doubt episodes_doubt(const struct episodes *s, enum kmeta_downtime_kind kind,
                                 const struct kmeta_downtime_row *row);

/* Marks all but "most" lines as left out, changes and mild ones first. Returns their number. */
size_t episodes_limit(struct episodes *s, size_t most);

/* Returns "ongoing", "2h1m", or nothing for less than a second. */
struct form_text episode_duration(const struct episode *episode);

/* Appends a member of an object. */
void episode_put_figure(struct kmeta_buffer *out, enum interval_kind kind,
                        struct episode_figure figure);

/* Appends an object without a newline. */
void episode_put_json(struct kmeta_buffer *out, const struct episode *episode);

#endif
