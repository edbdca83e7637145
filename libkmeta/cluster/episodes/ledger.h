/* SPDX-License-Identifier: Apache-2.0 */
/* ledger.h: keeps the open intervals, each with one owner, and sums up what they cost. */
#ifndef KMETA_EPISODES_LEDGER_H
#define KMETA_EPISODES_LEDGER_H

#include "cluster/events/events_downtime.h"

/* The durations of some intervals, in milliseconds. */
struct spans {
	int64_t count, sum, shortest, longest;
	int64_t utmost; /* the longest of those that have a lead, with it; 0: none has */
};

/* The intervals of one kind and owner. */
struct cost {
	int64_t open, peak;
	int64_t unproven;            /* of those that began, so many may be of an earlier cause */
	int64_t open_unproven;       /* at most so many of them are open */
	int64_t joint_peak;          /* together with the account "beside" */
	struct spans ended, lasting; /* ledger_close() measures the open ones as "lasting" */
};

/*
 * The replicas of a broker mostly leave and return together. They share one interval, which lasts
 * until the last is back, and only those with another owner need their own.
 */
struct interval {
	struct interval_key key;
	enum interval_kind kind; /* INTERVAL_KINDS: it only remembers the owner */
	int64_t since, count;
	int64_t lead;          /* it may have begun so much earlier, in a gap of the log */
	struct account *owner; /* NULL: it is not open */
	struct interval *next, **link;
};

/* How long the replicas of a broker were out of sync. */
struct catch_up {
	int32_t broker;
	struct spans time;
	int64_t own; /* without the wait for the leader of a partition */
};

/* What an episode owns. Begin with { 0 }. */
struct account {
	struct cost of[INTERVAL_KINDS];
	struct interval *first;
	const struct account *beside; /* the one that it will be merged into; may be NULL */
	struct catch_up slowest;
	int64_t outside;      /* the length of its pauses outside the range */
	int64_t left_time;    /* when its last absence began */
	int64_t end_time;     /* of the last interval that ended, except for throttles */
	bool refuses_writes;  /* a partition with a leader fell below its minimum ISR */
	bool is_time_bound;   /* the log does not show where some interval began or ended */
	bool has_failure;     /* a broker left without a shutdown, some time before the record */
	bool has_left_behind; /* a broker left again before its replicas had caught up */
	bool has_many_behind; /* the replicas out of sync are not all on "behind_broker" */
	int32_t behind_broker;
};

struct ledger_broker {
	struct interval away, fenced, behind, last_episode;
	int64_t behind_apart; /* replicas with an interval of their own */
	int64_t return_time;  /* of its last unfencing */
	bool has_failed;      /* it is away, and was not shut down */
};

/* Begin with { 0 }. */
struct ledger {
	struct table intervals, brokers;
	struct pool pool;
	struct ledger_broker *recent;
	int64_t lead; /* for the intervals that begin now */
	struct {
		int64_t since, until;
	} leaderless; /* the last such interval that ended */
	bool failed;  /* out of memory */
};

/* The slow part of ledger_broker(). */
struct ledger_broker *ledger_look_up_broker(struct ledger *l, int32_t id);

/* Finds or adds a broker, which is mostly that of the previous turn. NULL: out of memory. */
static inline struct ledger_broker *ledger_broker(struct ledger *l, int32_t id)
{
	return l->recent && l->recent->away.key.broker == id ? l->recent
	                                                     : ledger_look_up_broker(l, id);
}

/* Returns the owner of the interval that a turn is about. NULL: it is not open. */
struct account *ledger_owner(struct ledger *l, const struct turn *turn);

/* These do nothing for an interval that is open already, or is not open. */
void ledger_begin(struct ledger *l, struct account *owner, const struct turn *turn);
void ledger_end(struct ledger *l, const struct turn *turn);

void ledger_add_pause(struct account *owner, const struct turn *pause);
void ledger_set_last_episode(struct ledger_broker *broker, struct account *owner);

/* Ends all intervals where records are missing, and forgets the brokers. */
void ledger_cut(struct ledger *l, int64_t time);

/* Measures the intervals that are open at the end of the range. */
void ledger_close(struct account *account, int64_t time);
void ledger_release(struct ledger *l);

/* The peaks stay exact if "from" began beside "into" or after its end, or if nothing has ended. */
void account_merge(struct account *into, struct account *from);

/* True if an interval other than a throttle is open. */
bool account_is_open(const struct account *account);

#endif
