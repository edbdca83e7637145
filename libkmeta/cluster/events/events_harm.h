/* SPDX-License-Identifier: Apache-2.0 */
/* events_harm.h: what went wrong that the public causes and effects of events do not tell. */
#ifndef KMETA_EVENTS_EVENTS_HARM_H
#define KMETA_EVENTS_EVENTS_HARM_H

#include "cluster/state/lag.h"
#include "cluster/state/record_loss.h"
#include "kmeta/events.h"

/* Of one event. */
struct event_harm {
	enum record_loss loss;     /* the worst. RECORDS_UNKNOWN: a loss cannot be ruled out */
	int64_t emptied;           /* partitions that lost their records with a log directory */
	int64_t stale;             /* partitions whose ISR was reset to an out-of-sync replica */
	bool is_crash;             /* the broker was back before it was fenced */
	bool is_storm;             /* the election is one of many */
	struct kmeta_buffer drops; /* see event_drops() */
};

/* Returns the running followers that leaders dropped in an event with the cause ISR_SHRUNK. */
static inline const struct lag_drop *event_drops(const struct event_harm *harm, size_t *count)
{
	*count = harm->drops.size / sizeof(struct lag_drop);
	return (const struct lag_drop *)(const void *)harm->drops.at;
}

/* Of a story. */
struct story_harm {
	int64_t crashes;
	int64_t losses; /* partitions that may have lost records without an unclean election */
	int64_t doubts; /* events for which a loss cannot be ruled out */
	int64_t drops;
	bool has_storm;
	struct node_set leaders, followers; /* that are to blame for replicas out of sync */
	int32_t candidate; /* has at least "lead" of the "votes": the drops in spells of one follower */
	int64_t lead, votes;

	/* The drops that are not judged yet. Only those that are close in time share a cause. */
	struct lag spell;
	int64_t spell_start, spell_end, spell_drops;
	int32_t spell_follower; /* -1: there are several */
};

void harm_add(struct story_harm *sum, const struct kmeta_story_event *event,
              const struct event_harm *harm, const struct kmeta_image *image);

/* Judges the drops so far. */
void harm_end_spell(struct story_harm *sum, const struct kmeta_image *image);

/* Returns the follower that has most of the drops. -1: none is known to. */
int32_t harm_main_follower(const struct story_harm *sum);

/* True if memory ran out. */
bool harm_failed(const struct story_harm *sum);
void harm_release(struct story_harm *sum);

#endif
