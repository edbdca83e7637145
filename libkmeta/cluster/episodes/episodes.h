/* SPDX-License-Identifier: Apache-2.0 */
/*
 * episodes.h: sums up the events of a story. An episode is one cause with all its effects, or one
 * deliberate change to any number of entities. Routine is only counted, and harm is never routine.
 * Each event is in exactly one episode. kmeta-report(1) has the rules, under SUMMARY.
 */
#ifndef KMETA_EPISODES_EPISODES_H
#define KMETA_EPISODES_EPISODES_H

#include "cluster/episodes/event_lines.h"

struct episode {
	const char *kind; /* "restart", "routine" and so on */
	enum kmeta_severity severity;
	int64_t first_offset, last_offset, first_time, last_time;
	int64_t duration; /* milliseconds until the last replica was in sync again */
	bool is_ongoing, is_routine;
	int64_t events[KMETA_CAUSE_COUNT]; /* the chosen ones */
	struct kmeta_buffer text;
	struct event_lines lines; /* these events, if they were asked for */
};

struct episodes;

/* The story is borrowed. Each episode lists its events in up to "most_lines". NULL: out of memory. */
struct episodes *episodes_new(const struct kmeta_story *story, size_t most_lines);
void episodes_free(struct episodes *s);

/*
 * Takes each event of the story, before the next one is read. An event that is not chosen is not
 * counted, but still tells the cause and the cost of those that are. False: out of memory.
 */
KMETA_CHECKED bool episodes_add(struct episodes *s, const struct kmeta_story_event *event,
                                bool is_chosen);

/* Call this after the last event. The story is then no longer needed. False: out of memory. */
KMETA_CHECKED bool episodes_finish(struct episodes *s);

/* The episodes with a chosen event, in the order of the log, and then the routine. NULL: no more. */
const struct episode *episodes_at(const struct episodes *s, size_t number);

/* Returns "ongoing", "2h1m", or nothing for less than a second. */
struct form_text episode_duration(const struct episode *episode);

/* Appends an object without a newline. */
void episode_put_json(struct kmeta_buffer *out, const struct episode *episode);

#endif
