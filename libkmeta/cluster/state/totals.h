/* SPDX-License-Identifier: Apache-2.0 */
/* totals.h: counts what a state has. In a partial state, a count may be only a lower bound. */
#ifndef KMETA_STATE_TOTALS_H
#define KMETA_STATE_TOTALS_H

#include "core/print/count.h"
#include "kmeta/state.h"

struct topic;

enum state_total {
	TOTAL_TOPICS,
	TOTAL_PARTITIONS,
	TOTAL_LEADERLESS,
	TOTAL_UNDER_REPLICATED,
	TOTAL_REASSIGNING,
	TOTAL_BROKERS,
	TOTAL_FENCED,
	TOTAL_OFFLINE, /* partitions whose leader is offline */
	TOTAL_UNDER_MIN_ISR,
	STATE_TOTALS
};

struct totals {
	struct count of[STATE_TOTALS];
};

struct totals totals_of_state(const struct kmeta_image *image);

/* Counts only the partitions of a topic. */
struct totals totals_of_topic(const struct kmeta_image *image, const struct topic *topic);

/* The partitions that clients cannot use, which the tables call leaderless. */
static inline struct count totals_unavailable(const struct totals *totals)
{
	return (struct count){ totals->of[TOTAL_LEADERLESS].least + totals->of[TOTAL_OFFLINE].least,
		               totals->of[TOTAL_LEADERLESS].may_be_more };
}

/* Counts the entities of a kind, except partitions. */
struct count totals_of_kind(const struct kmeta_image *image, enum kmeta_entity_kind kind);

#endif
