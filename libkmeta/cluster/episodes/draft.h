/* SPDX-License-Identifier: Apache-2.0 */
/* draft.h: what all episodes have while they take events. kinds.h has what each kind adds. */
#ifndef KMETA_EPISODES_DRAFT_H
#define KMETA_EPISODES_DRAFT_H

#include <stddef.h>

#include "cluster/episodes/episodes.h"
#include "cluster/episodes/ledger.h"
#include "cluster/episodes/roster.h"
#include "core/base/buffer.h"
#include "core/base/map.h"

enum { SECOND = 1000, MINUTE = 60 * SECOND };

/* The limits of the rules. Times are milliseconds, and only decide what joins an episode. */
enum {
	LONG_WAIT = 30 * MINUTE,  /* in a rolling restart, a rebalance or a broker's flapping */
	SHORT_WAIT = 10 * MINUTE, /* in a lag, a bulk change or a series of elections */
	TUNING_WAIT =
		120 * MINUTE,     /* between the values of one config, or the restarts of a loop */
	PAUSE_LEAD = 5 * MINUTE,  /* from the start of an absence to the pause that owns it */
	PAUSE_EDGE = MINUTE,      /* after a pause or a stall */
	SESSION = 20 * SECOND,    /* a working controller fences a dead broker within this time */
	TOGETHER = 2 * MINUTE,    /* between absences that a pause takes or leaves as one */
	STALL = 5 * SECOND,       /* a gap that is longer than a failover */
	BRIEF = 2 * MINUTE,       /* a harmless lag, or the absence of an ACL, is routine */
	FLAPS = 3,                /* so many brief lags are no routine */
	SHORT_LIFE = 60 * MINUTE, /* of a topic */
	MANY_SHORT_LIVES = 10,    /* so many short-lived topics are routine */
	MOST_LAGS = 16,           /* at the same time */
	MOST_WAITING = 4096,
	MOST_EPISODES = 10000 /* all other events share one */
};

/* What the events of an episode add up to, whether they are chosen or not. */
enum tally {
	TALLY_EMPTIED,
	TALLY_LOSSES, /* partitions that may have lost records without an unclean election */
	TALLY_DOUBTS, /* events for which a loss cannot be ruled out */
	TALLY_UNCLEAN,
	TALLY_LOST_LEADERS,
	TALLY_DIRECTORIES,
	TALLY_CRASHES,
	TALLY_KILLS, /* restarts without a shutdown, in a line with a gap */
	TALLY_FENCINGS,
	TALLY_STALLED, /* fencings right after a stall of the log */
	TALLY_SHUTDOWNS,
	TALLY_RESTARTS,
	TALLY_ELECTIONS,
	TALLY_STORMS,
	TALLY_DROPS,
	TALLY_UNKNOWN_EVENTS,
	TALLIES
};

struct draft;

struct draft_kind {
	const char *name;
	size_t size; /* of its struct, which begins with struct draft */
	/* The text before and after the cost. The second may be NULL, like "release". */
	void (*put_subject)(struct kmeta_buffer *out, const struct draft *d);
	void (*put_details)(struct kmeta_buffer *out, const struct draft *d);
	void (*release)(struct draft *d);
};

struct draft_list {
	struct draft *first; /* the newest */
	size_t count;
};

struct draft {
	struct episode episode; /* first, so that each is the other */
	const struct draft_kind *kind;
	struct account account;
	struct roster nodes;
	int64_t tallies[TALLIES];
	enum record_loss loss;
	bool precedes_hole;  /* so it is closed, as are all older ones */
	int64_t active_time; /* of the last event that was no mere aftermath */
	int64_t head; /* of a pause, from the start of the range to its intervals that were found open */
	size_t brokers;  /* of the cluster, if the line has a gap of the log; otherwise 0 */
	int64_t stall;   /* the longest before a fencing */
	int64_t repeats; /* the similar lines that were folded into this one */
	bool is_dated, is_shown;
	bool is_count_bound; /* unknown values may hide more intervals */
	bool began_earlier;  /* its intervals were found open */
	struct draft_list *list;
	struct draft *next, **link;
};

/*
 * Incidents of one kind that share a line. The latest stays apart until the next one begins, since
 * later events may show that it needs another line. Both may be NULL.
 */
struct series {
	struct draft *past, *latest;
};

/* The last gap of the log. Times are not clipped to the range. */
struct silence {
	int64_t since, until;
	int64_t edge;        /* a broker that fails before this time may have died in the gap */
	int64_t first_since; /* of the gaps that followed each other closely */
	int64_t paused;      /* its length within the range, if no-ops were due */
	struct turn stall;   /* a short gap that gets a line if a broker fails right after it */
	bool has_stall;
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

/* Changes that a later one may turn into routine, by name and by age. */
struct waiting_changes {
	struct table by_name;
	struct change *oldest, *newest;
	size_t count;
};

struct episodes {
	struct kmeta_story *story;
	size_t most_lines;
	bool is_filtered; /* some event was not chosen */
	bool failed;      /* out of memory */

	/* The current event. */
	const struct kmeta_story_event *event;
	const struct event_facts *facts;
	const struct event_harm *harm;
	struct turn_list turns;
	bool is_chosen;

	/* Each draft is in one list. The first two count towards MOST_EPISODES. */
	struct draft_list incidents, changes, uncounted;
	struct ledger ledger;
	struct silence silence;
	int64_t tail; /* of a pause, from the last record of the range to its end */

	/* The drafts that events can join. Each pointer may be NULL. */
	struct series restarts, outages, elections, pauses;
	struct draft *rebalance, *earlier, *rest, *routines[ROUTINES];
	struct lag_draft *lags[MOST_LAGS];
	size_t lags_count;
	struct table moved; /* hashes of the partitions that the latest rebalance has moved */

	/* Changes. */
	struct map families;
	struct pool items;
	struct waiting_changes topics, acls;
	struct change *short_lives[MANY_SHORT_LIVES];
	size_t short_lives_count;
	struct kmeta_buffer scratch;

	/* The result. */
	struct draft **shown;
	size_t count, capacity;
	struct episodes_outcome outcome;
};

/* ---- draft.c ---- */

/* NULL: out of memory. */
struct draft *draft_new(struct episodes *s, const struct draft_kind *kind, struct draft_list *list);
void draft_move(struct draft *d, struct draft_list *list);

/* It must own no interval, unless the ledger is no longer used. */
void draft_free(struct draft *d);

/* Extends its range to a record. */
void draft_reach(struct draft *d, int64_t offset, int64_t time);

/* Adds the current event, and books its turns. "d" may be NULL if no interval needs it as owner. */
void draft_take(struct episodes *s, struct draft *d);

/* Moves all that kinds share from one draft to another, and frees it. Does nothing if one is NULL. */
void draft_merge(struct draft *into, struct draft *from);

/* Begins the next incident of a series, or of a new one. NULL: out of memory. */
struct draft *series_advance(struct episodes *s, struct series *series,
                             const struct draft_kind *kind, bool goes_on);
void series_close(struct series *series);

/* Merges the latest incident into the past ones, and returns them. May be NULL. */
struct draft *series_fold(struct series *series);

/* Returns the part that is open, or else the one that was active last. May be NULL. */
struct draft *series_current(const struct series *series);

static inline struct draft *draft_of_account(struct account *account)
{
	return account ? (struct draft *)(void *)((char *)account - offsetof(struct draft, account))
	               : NULL;
}

/* True if there is a draft, and its last event is at most so long before the current one. */
static inline bool draft_is_within(const struct episodes *s, const struct draft *d, int64_t wait)
{
	return d && kmeta_time_span(d->active_time, s->event->first_time) <= wait;
}

/* A replica that is out of sync on a broker that is away belongs to that absence. NULL: it does not. */
struct draft *draft_of_absent_replica(struct episodes *s, const struct turn *turn);

/* Returns the owner of the first such interval that the current event ends, or NULL. */
struct draft *draft_of_first_end(struct episodes *s, enum interval_kind kind);

/* True if partitions were unavailable, records may be lost, or something is still open. */
bool draft_has_harm(const struct draft *d);

/* True if most brokers of the cluster restarted in a gap of the log. */
bool draft_is_full_restart(const struct draft *d);

/* True if replicas stayed out of sync for long, beyond the next absence of their broker. */
bool draft_has_lasting_lag(const struct draft *d);

/* True if the current event would give its draft such harm. */
bool draft_event_has_harm(struct episodes *s);

/* ---- phrases.c ---- */

/* These append nothing for less than a second, less than two times, and a count of 0. */
void phrase_span(struct kmeta_buffer *out, const char *before, int64_t milliseconds);
void phrase_times(struct kmeta_buffer *out, int64_t times);

/* Appends "3 partitions of topic orders". The topic is ready to print, and may be empty or NULL. */
void phrase_partitions(struct kmeta_buffer *out, int64_t count, const char *topic);

struct nodes_phrase {
	unsigned roles, without; /* as for roster_count() */
	const char *noun;        /* NULL: broker */
	const char *one, *many;  /* the words after the nodes; "many" NULL: the same */
};

/* Appends nothing if no node matches. "before" separates it from any earlier text. */
void phrase_nodes(struct kmeta_buffer *out, const char *before, const struct roster *nodes,
                  struct nodes_phrase phrase);

/* Appends "leader 1 lost its in-sync followers" and "broker 2 fell out of sync", as far as they apply. */
void phrase_culprits(struct kmeta_buffer *out, const char *before, const struct roster *nodes);

/* Appends "no metadata was written for 2h", or nothing without a pause. */
void phrase_pauses(struct kmeta_buffer *out, const struct spans *pauses);

void phrase_started_controllers(struct kmeta_buffer *out, const struct roster *nodes);

/* Appends "; log writes paused for 3s", for a gap that is too short for a pause. */
void phrase_gap(struct kmeta_buffer *out, int64_t milliseconds, bool is_longest);

/* ---- cost_text.c ---- */

/* Appends a clause for each cost of a closed draft, worst first. "tail" prolongs what is open. */
void cost_put(struct kmeta_buffer *out, const struct draft *d, int64_t tail);

/* ---- verdict.c ---- */

/* Sets "outcome" from the closed drafts. */
void verdict_make(struct episodes *s);

#endif
