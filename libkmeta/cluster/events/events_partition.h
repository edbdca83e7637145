/* SPDX-License-Identifier: Apache-2.0 */
/* events_partition.h: finds the cause and the effects of a change of a partition. */
#ifndef KMETA_EVENTS_EVENTS_PARTITION_H
#define KMETA_EVENTS_EVENTS_PARTITION_H

#include "cluster/state/partial.h"
#include "cluster/state/record_loss.h"
#include "kmeta/events.h"

struct event_partition {
	const struct partition *at; /* NULL: it does not exist, or is unknown */
	unsigned unknown;
};

static inline struct event_partition event_partition(const struct kmeta_image *image,
                                                     const struct partition *partition)
{
	const unsigned if_absent = partial_lacks_base(image) ? UNKNOWN_ALL : 0;

	return (struct event_partition){ partition, partition ? partition->unknown : if_absent };
}

/* The cause and the effects of a change. */
struct event_change {
	enum kmeta_cause cause;  /* if no other record explains it */
	bool found, moved, lost; /* a leader */
	bool shrunk, grown;
	enum record_loss loss;
	bool moved_on_disk; /* replicas moved to other log directories */
	int32_t broker;     /* that left or joined; -1: none, or several */
	int32_t leader;
	/*
	 * is_open: the previous leader or ISR is unknown, and so is the broker, unless another
	 * record tells the cause. sets_isr: the record sets an ISR whose previous value is unknown.
	 */
	bool is_open, sets_isr;
	const struct partition *after; /* borrowed */
};

/* The record is from an early release, which writes the leader even if that does not change. */
enum { GIVES_ANY_LEADER = UNKNOWN_ALL + 1 };

/* Compares a partition before and after a record. "given" has bits for the arrays in the record. */
void event_change_of(struct event_change *change, struct event_partition before,
                     struct event_partition after, unsigned given);

/* True if the change may mean that this broker left the ISR or lost its leadership. */
bool event_may_be_loss(const struct event_change *change, int32_t broker);

/* True if the broker is in the ISR after the change. */
bool event_isr_has(const struct event_change *change, int32_t broker);

void event_count_effects(struct kmeta_effects *effects, const struct event_change *change);

#endif
