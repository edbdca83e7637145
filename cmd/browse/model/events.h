/* SPDX-License-Identifier: Apache-2.0 */
/* events.h: what happened in the log, as lines and as amounts over time. */
#ifndef BROWSE_MODEL_EVENTS_H
#define BROWSE_MODEL_EVENTS_H

#include <kmeta/events.h>

/* What is counted over time. */
enum events_lane {
	LANE_RECORDS,
	LANE_LEADERLESS,
	LANE_LEADERS,
	LANE_SHRUNK,
	LANE_GROWN,
	LANE_BROKERS,
	LANE_CONTROLLERS,
	LANE_TOPICS,
	LANE_SETTINGS,
	LANE_ACCESS,
	LANE_OTHERS,
	EVENTS_LANES
};

/* A line: events of one kind within a short time. Times are milliseconds since 1970 UTC. */
struct events_line {
	enum kmeta_severity severity;
	int64_t first_offset, first_time, last_time;
	int64_t count;   /* of events */
	bool went_wrong; /* other warnings are for what people did on purpose */
};

struct events;

/* Returns NULL if memory runs out. */
struct events *events_new(void);

/* Does the same for the events that one line of "all" stands for, each in a line of its own. */
struct events *events_new_of_line(const struct events *all, size_t number);

/* True if they were made for this line. */
bool events_are_of_line(const struct events *some, const struct events *all, size_t number);

void events_free(struct events *events);

/* Adds the next event. */
void events_add(struct events *events, const struct kmeta_story_event *event);

/* Returns true if events are missing because memory ran out. */
bool events_have_failed(const struct events *events);

/* Returns how many of the least severe events were left out, because there were too many lines. */
int64_t events_left_out(const struct events *events);

/* The lines, in the order of the log. */
size_t events_count(const struct events *events);
struct events_line events_at(const struct events *events, size_t number);

/* Appends the text of a line, without its time. */
void events_text(const struct events *events, size_t number, struct kmeta_buffer *out);

/*
 * Gets the time of the first event, and the end of the last one. Returns false if there are no
 * events.
 */
bool events_span(const struct events *events, int64_t *first, int64_t *end);

/* Return the name of a lane, and its amount between "from" and "end", without "end". */
const char *events_lane_name(enum events_lane lane);
int64_t events_amount(const struct events *events, enum events_lane lane, int64_t from,
                      int64_t end);

#endif
