/* SPDX-License-Identifier: Apache-2.0 */
/* events.h: calls for stories that only the commands need. */
#ifndef KMETA_EVENTS_EVENTS_H
#define KMETA_EVENTS_EVENTS_H

#include "cluster/events/events_downtime.h"
#include "cluster/events/events_facts.h"
#include "cluster/events/events_harm.h"
#include "cluster/state/server_files.h"
#include "cluster/state/totals.h"
#include "core/log/splice.h"
#include "kmeta/events.h"

/* Both members may be NULL. */
struct story_source {
	const struct splice *splice; /* read instead of the path */
	struct kmeta_image *first;   /* the state to begin with, which the story takes over */
};

/* Does the work of kmeta_story_open(). It looks for no lost end, and needs no "report" to go on. */
KMETA_CHECKED enum kmeta_status story_open(struct kmeta_story **story, const char *path,
                                           struct story_source source,
                                           const struct kmeta_story_options *options,
                                           struct kmeta_finding *why);

/* Lets the topics of a filter decide "touches_topic", in place of the option "topic". It is borrowed. */
void story_choose_topics(struct kmeta_story *story, const struct kmeta_filter *filter);

/* Does the same as image_take_files(), before the first event. False: out of memory. */
KMETA_CHECKED bool story_take_files(struct kmeta_story *story, const struct configs *files);

/*
 * Call this before the first event. If the story passes over all that problems_of_input() would replay,
 * its state is then watched, which spares that replay. False: out of memory.
 */
KMETA_CHECKED bool story_watch_problems(struct kmeta_story *story);

/* Returns that state, after the last event. NULL: it was not watched, or began without a snapshot. */
struct kmeta_image *story_watched_state(struct kmeta_story *story);

/* Of the event that kmeta_story_next() returned last, and valid as long as its texts. */
const struct event_harm *story_event_harm(const struct kmeta_story *story);
const struct event_facts *story_event_facts(const struct kmeta_story *story);

/* Call this before the first event, to get turns. */
KMETA_CHECKED enum kmeta_status story_list_turns(struct kmeta_story *story,
                                                 struct kmeta_finding *why);

/* The turns up to the end of the last event, or the remaining ones after the end of the story. */
struct turn_list story_turns(const struct kmeta_story *story);

struct downtimes *story_downtimes(struct kmeta_story *story);

/* Of the state before the first record. Only that record shows whether a log begins late. */
struct totals story_first_totals(const struct kmeta_story *story);

/* How often the story has resumed with another state after a hole. */
int64_t story_leaps(const struct kmeta_story *story);

/* What was down at a hole that no snapshot has followed so far. */
struct open_outage {
	int64_t offset; /* of the hole */
	struct count partitions, brokers;
};

struct open_outage story_open_outage(const struct kmeta_story *story);

/* The start of a hole in which the range of the story ends. 0: none. */
int64_t story_stop_offset(const struct kmeta_story *story);

/* The latest time so far, up to which open intervals count. */
int64_t story_time(const struct kmeta_story *story);

#endif
