/* SPDX-License-Identifier: Apache-2.0 */
/* totals.h: says which totals of a partial state are only lower bounds. */
#ifndef KMETA_STATE_TOTALS_H
#define KMETA_STATE_TOTALS_H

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
	TOTAL_OFFLINE, /* see kmeta_image_offline() */
	STATE_TOTALS
};

/* Return a bit for each total that unknown values may raise. */
unsigned totals_unknown(const struct kmeta_image *image);
unsigned totals_unknown_of_topic(const struct kmeta_image *image, const struct topic *topic);

struct total_text {
	char at[24];
};

/* Returns "12" if the total is known, and otherwise "12+", or "?" instead of "0+". */
struct total_text total_text(int64_t count, unsigned unknown, enum state_total total);

#endif
