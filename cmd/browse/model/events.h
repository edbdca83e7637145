/* SPDX-License-Identifier: Apache-2.0 */
/* events.h: what happened in the log, as lines and as amounts over time. */
#ifndef BROWSE_MODEL_EVENTS_H
#define BROWSE_MODEL_EVENTS_H

#include "cluster/episodes/episodes.h"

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

struct events;

/* Reads the rest of a story. The caller frees "events". */
KMETA_CHECKED enum kmeta_status events_read(struct events **events, struct kmeta_story *story,
                                            struct kmeta_finding *why);
void events_free(struct events *events);

/* The lines of the summary, each with its events. NULL: there are no more. */
const struct episode *events_episode(const struct events *events, size_t number);

/* Returns the offset of the first event at or after a time, or else of the last event. */
int64_t events_offset_at(const struct events *events, int64_t time);

/* Returns the nearest failure after or before an offset, or NULL. What people did on purpose is none. */
const struct event_line *events_next_trouble(const struct events *events, int64_t offset,
                                             bool is_later);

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
