/* SPDX-License-Identifier: Apache-2.0 */
/*
 * kinds.h: the kinds of episodes, each with its own file. A function that returns a draft finds or
 * begins the one for the current event, which the caller then adds. NULL: it is of another kind, or
 * memory ran out.
 */
#ifndef KMETA_EPISODES_KINDS_H
#define KMETA_EPISODES_KINDS_H

#include "cluster/episodes/draft.h"

/* ---- absence.c: what restarts, outages and pauses share ---- */

/* How much earlier the current event's broker may have failed, in a gap of the log. 0: it did not. */
int64_t absence_lead(struct episodes *s);

/* True if the latest brokers of a series have just left, so that the current one leaves with them. */
bool absence_joins(const struct episodes *s, const struct series *series);

/* Notes what the current event says about its broker. */
void absence_note(struct episodes *s, struct draft *d, struct ledger_broker *broker);

/* Appends how the brokers came back. */
void absence_put_details(struct kmeta_buffer *out, const struct draft *d);

/* The same for a line whose subject does not say who restarted or crashed. */
void absence_put_restarts(struct kmeta_buffer *out, const struct draft *d);

/* The restarts without a controlled shutdown that such a line names. */
int64_t absence_unclean_restarts(const struct draft *d);

/* ---- routine.c and rest.c ---- */

/* Counts so many more. */
struct draft *routine_count(struct episodes *s, enum routine routine, int64_t count);
struct draft *routine_count_topic(struct episodes *s, const char *name);

/* False: the current event is no routine by itself. */
bool routine_takes(struct episodes *s);

struct draft *rest_draft(struct episodes *s);

/* ---- restart.c, outage.c, directory.c and elections.c ---- */

struct draft *restart_draft(struct episodes *s);
struct draft *outage_draft(struct episodes *s);
void outage_close(struct episodes *s);
struct draft *directory_draft(struct episodes *s, struct ledger_broker *broker);
struct draft *elections_draft(struct episodes *s);
void elections_close(struct episodes *s);

/* ---- pause.c ---- */

/* Remembers any gap. True: it is a pause, or the restart of a cluster, and needs pause_draft(). */
bool pause_note_gap(struct episodes *s, const struct turn *turn);
void pause_reach(struct draft *d, const struct turn *turn);
struct draft *pause_draft(struct episodes *s, const struct turn *turn);
void pause_close(struct episodes *s);

/* After the last event, makes the tallies of each such line agree with what it says of its brokers. */
void pause_count_brokers(struct episodes *s);

/* These return the last pause, if the current event belongs to its end. */
struct draft *pause_of_election(struct episodes *s);
struct draft *pause_of_unclean_election(struct episodes *s);

/* After a short gap, a controller's start joins the election, and a failure gives the gap a line. */
struct draft *pause_of_start(struct episodes *s);
struct draft *pause_of_departure(struct episodes *s, const struct ledger_broker *broker);

/* ---- loops.c ---- */

/* Call this after the last event. */
void loops_fold(struct episodes *s);

/* ---- lags.c ---- */

/* True if the current event shows a running follower that left an ISR. */
bool lags_have_drop(struct episodes *s);
struct draft *lags_draft_of_shrink(struct episodes *s);

/* Returns "owner", which has the first replica that returns, and may be of any kind. */
struct draft *lags_draft_of_growth(struct episodes *s, struct draft *owner);

/* Returns a lag with unknown replicas if it is more recent than "other", and otherwise that. */
struct draft *lags_draft_of_unsure_growth(struct episodes *s, struct draft *other);

/* Judges the lags that no event can join any more. */
void lags_close_idle(struct episodes *s);
void lags_close_all(struct episodes *s);

/* Adds the brokers that are to blame for a judged lag, and releases it. */
void lags_blame(struct roster *nodes, struct lag *lag);

/* ---- rebalance.c ---- */

struct draft *rebalance_draft(struct episodes *s);

/* For a move or throttle that was found open. */
struct draft *rebalance_of_earlier(struct episodes *s, const struct turn *found);

/* ---- earlier.c ---- */

/* Call this while the story has a state whose intervals will be found open. */
void earlier_prepare(struct episodes *s, const char *when);
struct draft *earlier_draft(struct episodes *s, const struct turn *found);

/* ---- incidents.c: chooses among the kinds above ---- */

/* False: the current event belongs to no incident. */
bool incidents_take(struct episodes *s);
void incidents_close(struct episodes *s);

/* ---- change.c, families.c and deeds.c: deliberate changes, and any other event ---- */

struct change {
	struct draft draft;
	enum kmeta_cause cause, family_cause;
	bool is_removal; /* of a topic, an ACL or the like, but not of a value */

	/* The first change. All texts are in one block. */
	char *texts;
	const char *family, *shape, *item; /* keys: see group.h */
	const char *noun, *key;            /* "topic" and "retention.ms"; both may be empty */
	const char *detail;                /* replaces the value if this is the only change */
	struct group_change first;
	struct acl_entry acl;

	struct change_group group;
	int64_t partitions;
	struct change *next_waiting;
	bool is_undone;
};

/* Describes the current event, but does not take it. NULL: out of memory. */
struct change *change_new(struct episodes *s);

/* Gives a change its own line, or adds it to that of similar ones, which frees it. */
void families_add(struct episodes *s, struct change *c);
void families_keep_apart(struct episodes *s, struct change *c);

/* Makes room for incidents, at the expense of the latest changes. */
void families_make_room(struct episodes *s);
void families_close(struct episodes *s);

void deeds_take(struct episodes *s);
void deeds_close(struct episodes *s);

#endif
