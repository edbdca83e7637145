/* SPDX-License-Identifier: Apache-2.0 */
/* events_run.h: groups records into events, and finds the earlier event that an event ends. */
#ifndef KMETA_EVENTS_EVENTS_RUN_H
#define KMETA_EVENTS_EVENTS_RUN_H

#include "cluster/events/events.h"
#include "cluster/events/events_rules.h"

enum {
	/* How many deleted topics, and how many brokers, to remember. */
	DELETED = 256,
	AWAY = 1024,
};

/* An event that may get more records. */
struct open_event {
	bool is_open;
	struct kmeta_story_event event;
	const struct event_rule *rule; /* NULL: changes of partitions without another cause */
	struct kmeta_buffer about, detail, topic;
	uint8_t topic_id[IMAGE_ID];
	int64_t batch_records; /* records of the event in its last batch */
	int64_t batch_offset;  /* of that batch */
	bool is_unclear;       /* no record has shown yet which broker the changes are about */
	int64_t isrs;          /* how many ISRs changed whose previous value is unknown */
	int64_t repeats;       /* how many of the lost leaders may have been lost before */
	struct event_harm harm;
	struct event_facts facts;
	bool is_harmless, may_be_harmless; /* of a fencing */
};

/* A broker that is out of service. */
struct away {
	int32_t broker;
	int64_t offset, time;
};

struct broker_list {
	int32_t at[AWAY];
	size_t count;
};

/* The open event, the last completed one, and what to remember of earlier ones. */
struct event_runs {
	const struct kmeta_image *image;
	const struct downtimes *downtimes;
	struct turns *turns;
	const struct kmeta_filter
		*filter; /* its topics decide "touches_topic"; NULL: all events do */
	struct open_event events[2];
	bool is_cut;    /* records are missing after the open event */
	size_t current; /* the index of the open event; the other one is complete */
	uint64_t deleted[DELETED];
	size_t deleted_count;
	struct away away[AWAY];
	size_t away_count;
	struct broker_list starting; /* they have registered, and are still fenced */
	struct broker_list returned; /* they were unfenced */
	struct broker_list unregistered;
};

/*
 * Adds the record to the open event, or begins a new event with it. False: the previous event is
 * complete.
 */
bool runs_take(struct event_runs *runs, const struct event_record *r);

/* True if the open event has changes in this batch that a fencing of the broker may explain. */
bool runs_may_explain(const struct event_runs *runs, int32_t broker,
                      const struct kmeta_batch *batch);

/* True if the open event has only partitions that may have had no leader before it. */
bool runs_may_repeat_losses(const struct event_runs *runs);

/* True if the open event is that this broker loses its leaderships. */
bool runs_lead_away(const struct event_runs *runs, int32_t broker);

/*
 * True if the broker was shutting down, in a log whose metadata.version has no records for that: it
 * lost its leaderships in an earlier batch.
 */
bool runs_was_shut_down(struct event_runs *runs, int32_t broker, const struct kmeta_batch *batch);

/* True if the broker has registered and was never unfenced since. */
bool runs_is_starting(const struct event_runs *runs, int32_t broker);

bool runs_saw_unregistration(const struct event_runs *runs, int32_t broker);

/*
 * If the previous ISR is unknown because the log begins late: an ISR with a broker that was
 * unfenced since then must have grown.
 */
void runs_find_growth(const struct event_runs *runs, struct transition *change);

/* Forgets which brokers are away or starting, after records that are missing. */
void runs_forget_brokers(struct event_runs *runs);

/* Completes the open event. False: there is none. */
bool runs_end(struct event_runs *runs);

/* True if memory ran out. */
bool runs_failed(const struct event_runs *runs);

/* Returns the last completed event. Its texts are valid until the next one is complete. */
void runs_ended(const struct event_runs *runs, struct kmeta_story_event *event);

void runs_release(struct event_runs *runs);

#endif
