/* SPDX-License-Identifier: Apache-2.0 */
/* event_lines.h: lists events, with those of one kind that are close together on one line. */
#ifndef KMETA_EPISODES_EVENT_LINES_H
#define KMETA_EPISODES_EVENT_LINES_H

#include "cluster/events/events.h"
#include "core/print/forms.h"

enum { LINE_BROKERS = 32, LINE_OTHERS = 2, LINE_GAP = 5000 /* milliseconds */ };

struct event_line {
	struct kmeta_story_event event;                 /* the first event, with the sums of all */
	int64_t count;                                  /* of events */
	int64_t most_leaderless, most_under_replicated; /* the highest numbers of partitions */
	int64_t back; /* milliseconds until it was over; -1: it is not over */
	int64_t lead; /* the first fencing may be so long after the failure, because of a gap */
	int32_t brokers[LINE_BROKERS];
	size_t brokers_count;
	int64_t absences, away; /* absences of brokers, and how many still go on */
	uint32_t absent,
		unregistered; /* a bit for each of "brokers"; both are of its last absence */
	char *about, *detail;
	char *others[LINE_OTHERS]; /* the next entities after "about"; NULL: no more */
	struct acl_rule acl;       /* of all its events, if it has operations */
	bool is_of_several;        /* it is about several entities */
	bool precedes_hole;        /* which may hide the end of its absences */
	bool has_unnamed;          /* some event is about an entity that has no place above */
	bool has_unlisted;         /* some event is not about one of "brokers" */
};

/* Set the first two members, and zero the rest. */
struct event_lines {
	size_t most; /* beyond that, the least severe lines are dropped */
	bool unfolded;

	struct event_line *at;
	size_t count, capacity;
	size_t latest[KMETA_CAUSE_COUNT]; /* the index of the last line with the cause, plus 1 */
	int64_t dropped;                  /* events in dropped lines */
	bool failed;                      /* out of memory */
};

/*
 * True if the event begins the shutdown of a broker. If it leads no partition, the only event is
 * the end of the shutdown.
 */
static inline bool event_is_shutdown(const struct kmeta_story_event *e)
{
	return e->cause == KMETA_CAUSE_BROKER_SHUTTING_DOWN ||
	       (e->cause == KMETA_CAUSE_BROKER_STOPPED && e->effects.shrunk);
}

/* ---- event_lines.c ---- */

/* "lead" is that of struct time_doubt. */
void lines_add(struct event_lines *lines, const struct kmeta_story_event *event,
               const struct event_facts *facts, int64_t lead);

/* Call this for events that are not shown: they may still end the absence of a broker in a line. */
void lines_pass_over(struct event_lines *lines, const struct kmeta_story_event *event);

/* Call this when the story resumes after a hole. */
void lines_note_hole(struct event_lines *lines);

/* Frees the first lines, which the caller has printed. */
void lines_drop_first(struct event_lines *lines, size_t count);

/* Appends all lines of "from", which is then empty. */
void lines_move(struct event_lines *to, struct event_lines *from);
void lines_release(struct event_lines *lines);

/* ---- event_sentence.c. With SHOW_FORMS in "flags", both use the forms and words of a summary ---- */

/* Appends a line without its time: "broker-fenced  broker 11: ...; back after 127 s". */
void line_put(struct kmeta_buffer *out, const struct event_line *line, unsigned flags);

/* Returns a rounded duration. */
struct form_text duration_text(int64_t milliseconds, unsigned flags);

/* Appends such a duration, with "at least" or "up to" if it is in doubt. */
void duration_put(struct kmeta_buffer *out, int64_t milliseconds, struct time_doubt doubt,
                  unsigned flags);

#endif
