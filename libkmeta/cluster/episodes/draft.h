/* SPDX-License-Identifier: Apache-2.0 */
/* draft.h: episodes while they take events. A file calls only those before it here. */
#ifndef KMETA_EPISODES_DRAFT_H
#define KMETA_EPISODES_DRAFT_H

#include "cluster/episodes/episodes.h"
#include "core/base/byte_set.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND };

/* The limits of the rules. Times are milliseconds. */
enum {
	LONG_PAUSE =
		30 * MINUTE, /* that ends a rolling restart, a rebalance or a broker's flapping */
	SHORT_PAUSE = 10 * MINUTE, /* that ends a lag, a bulk change or a series of elections */
	BRIEF = 2 * MINUTE,        /* a harmless lag, or the absence of an ACL, is routine */
	FLAPS = 3,                 /* so many brief lags are no routine */
	SHORT_LIFE = 60 * MINUTE,  /* of a topic */
	MANY_SHORT_LIVES = 10,     /* so many short-lived topics are routine */
	NAMED = 3,                 /* entities in a line */
	MOST_LAGS = 16,            /* at the same time */
	MOST_WAITING = 4096,
	MOST_EPISODES = 10000 /* all later events share one */
};

enum draft_kind {
	DRAFT_RESTART,
	DRAFT_OUTAGE,
	DRAFT_DIRECTORY,
	DRAFT_LAG,
	DRAFT_REBALANCE,
	DRAFT_ELECTIONS,
	DRAFT_CHANGE,
	DRAFT_REST,
	DRAFT_ROUTINE
};

enum routine {
	ROUTINE_TOPICS,
	ROUTINE_UNCHANGED,
	ROUTINE_ACLS,
	ROUTINE_LAGS,
	ROUTINE_PARTITIONS,
	ROUTINE_PRODUCER_IDS,
	ROUTINE_NO_OPS,
	ROUTINES
};

/* The partitions that an episode has put into a bad state. */
enum { GAUGE_OFFLINE, GAUGE_BELOW_MINIMUM, GAUGE_UNDER_REPLICATED, GAUGES };

struct gauge {
	int64_t now, peak;
	int64_t since, milliseconds; /* during which there was any */
};

struct draft {
	struct episode episode; /* first, so that each is the other */
	enum draft_kind kind;
	enum routine routine;
	enum kmeta_cause cause; /* of its first event */
	int64_t all_events, chosen_events;
	int64_t count;    /* of what its line counts: restarts, fencings, lags, moves, routine */
	int64_t end_time; /* of the last event that was no mere aftermath */

	/* The cost. */
	struct gauge gauges[GAUGES];
	int64_t partitions, lost_leaders, unclean, emptied, crashes;
	enum record_loss loss;
	bool is_bound;              /* unknown values may hide more */
	struct draft *next_harming; /* see struct episodes */

	/* Those that were away, lagged or gained replicas; and the leaders, or those that lost replicas. */
	struct node_set brokers, others;

	/* Restarts, outages and elections. */
	int64_t down, most_down, longest_absence, slowest;
	int32_t slowest_broker;
	bool is_whole_rack; /* "name" has the rack, if all brokers share one */

	/* Lags and rebalances. */
	int64_t open; /* replicas that are still out of sync or being moved */
	int64_t spell_start, cancelled;
	int32_t leader, follower; /* the only one so far; NO_LEADER: several, or unknown */
	bool has_grown, has_unknown;
	struct lag lag;

	/* Changes: what the entities share, and the same in more detail if there is only one. */
	struct kmeta_buffer key, detail;
	size_t noun_size;         /* "key" begins with the noun for the entities */
	struct kmeta_buffer name; /* of the first one; of the only topic of partitions */
	struct kmeta_buffer shown;
	struct byte_set names; /* in a rebalance, the throttles that are set */
	struct acl_rule rules[NAMED];
	bool has_more_rules, is_undone;
	struct draft *next_waiting;
};

/* A broker that has been away or out of sync. */
struct absentee {
	int32_t id;
	struct draft *draft; /* the last one that took it out; may be NULL */
	int64_t since;
	bool is_down;
};

struct episodes {
	const struct kmeta_story *story;
	size_t most_lines;
	bool failed; /* out of memory */

	/* The current event. */
	const struct kmeta_story_event *event;
	const struct event_facts *facts;
	const struct event_harm *harm;
	bool is_chosen;
	int64_t last_time;
	int64_t levels[GAUGES], rises[GAUGES]; /* in the cluster after it, and by it */

	struct draft **kept; /* all drafts but the lags and the waiting ones below */
	size_t count, capacity;
	struct draft *harming; /* a list of those with a gauge above zero */
	struct draft *routines[ROUTINES], *rest;

	/* Incidents. Each pointer may be NULL. */
	struct draft *restart, *outage, *rebalance, *elections;
	struct draft *lags[MOST_LAGS];
	size_t lags_count;
	struct absentee absentees[MOST_BROKERS];
	size_t absentees_count;

	/* Changes by their key; and those that a later event may turn into routine, by name and by age. */
	struct table groups, waiting;
	struct draft *oldest_waiting, *newest_waiting;
	struct draft *short_lives[MANY_SHORT_LIVES];
	size_t waiting_count, short_lives_count;
};

/* ---- draft.c. NULL: out of memory ---- */

/* The caller keeps, merges or frees a new draft. */
struct draft *draft_new(struct episodes *s, enum draft_kind kind);
KMETA_CHECKED bool draft_keep(struct episodes *s, struct draft *d);
struct draft *draft_open(struct episodes *s, enum draft_kind kind); /* does both */
void draft_free(struct draft *d);

/* Adds the current event, with its harm. */
void draft_take(struct episodes *s, struct draft *d);

/* Adds the events of a draft without harm to another one, unless that is NULL, and frees it. */
void draft_merge(struct episodes *s, struct draft *into, struct draft *from);

struct draft *draft_of_routine(struct episodes *s, enum routine routine);

/* True if there is a draft, and its last event is at most so long before the current one. */
static inline bool draft_is_within(const struct episodes *s, const struct draft *d, int64_t pause)
{
	return d && kmeta_time_span(d->end_time, s->event->first_time) <= pause;
}

/* True if partitions were unavailable or records may be lost, by a draft or by the current event. */
bool draft_has_harm(const struct draft *d);
bool draft_event_has_harm(const struct episodes *s);

/* True if some of its partitions are still in a bad state. */
bool draft_is_harming(const struct draft *d);

/* Another episode may repair the partitions of one, so no gauge stays above the cluster's level. */
void draft_settle_gauges(struct episodes *s, int64_t time);

/* ---- draft_text.c ---- */

void draft_describe(struct episodes *s, struct draft *d);

/* ---- incidents.c: brokers, replicas and controllers ---- */

/* False: the current event belongs to none. */
bool incidents_take(struct episodes *s);

/* The broker of the current event has started, and what follows from that belongs to this draft. */
void incidents_note_start(struct episodes *s, struct draft *d);
void incidents_finish(struct episodes *s);

/* ---- deeds.c: deliberate changes, and any other event ---- */

/* Returns the draft that took the current event, if it cannot become routine. Otherwise NULL. */
struct draft *deeds_take(struct episodes *s);
void deeds_finish(struct episodes *s);
void deeds_release(struct episodes *s);

#endif
