/* SPDX-License-Identifier: Apache-2.0 */
/* events_harm.h: what went wrong that the public causes and effects of events do not tell. */
#ifndef KMETA_EVENTS_EVENTS_HARM_H
#define KMETA_EVENTS_EVENTS_HARM_H

#include "cluster/state/lag.h"
#include "cluster/state/record_loss.h"
#include "kmeta/events.h"

/* What differs from the previous registration of a broker, as bits. */
enum { OTHER_ADDRESS = 1, OTHER_FEATURES = 2, OTHER_DIRECTORY = 4 /* a former one is gone */ };

/* Of one event. */
struct event_harm {
	enum record_loss loss;     /* the worst. RECORDS_UNKNOWN: a loss cannot be ruled out */
	int64_t emptied;           /* partitions that may have lost records with a log directory */
	int64_t stale;             /* partitions whose ISR was reset to an out-of-sync replica */
	int64_t stall;             /* for how long nothing was written just before it; or 0 */
	bool is_crash;             /* the broker was back before it was fenced */
	bool is_storm;             /* the election is one of many */
	bool may_be_stop;          /* a fenced broker may have been stopped on purpose */
	bool may_be_down_already;  /* it is unknown whether that broker was in service */
	unsigned registration;     /* OTHER_ bits */
	struct kmeta_buffer drops; /* see event_drops() */
};

/* Returns the running followers that leaders dropped in an event with the cause ISR_SHRUNK. */
static inline const struct lag_drop *event_drops(const struct event_harm *harm, size_t *count)
{
	*count = harm->drops.size / sizeof(struct lag_drop);
	return (const struct lag_drop *)(const void *)harm->drops.at;
}

#endif
