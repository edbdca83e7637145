/* SPDX-License-Identifier: Apache-2.0 */
/*
 * transition.h: says what happened to a partition between two of its states. Reports and the diff
 * summary get their answer from here. No conclusion rests on an unknown field.
 */
#ifndef KMETA_STATE_TRANSITION_H
#define KMETA_STATE_TRANSITION_H

#include "cluster/state/record_loss.h"
#include "kmeta/events.h"

/* The cause and the effects of a change. */
struct transition {
	enum kmeta_cause cause; /* if no other record explains it */
	/* Of the replicas. OTHER: none changed. REASSIGNMENT_CHANGED also if their past is unknown. */
	enum kmeta_cause move;
	bool found, moved, lost; /* a leader */
	bool shrunk, grown;
	enum record_loss loss;
	bool has_other_directories;
	int32_t broker; /* that left or joined; -1: none, or several */
	int32_t leader;
	/*
	 * is_open: the previous leader or ISR is unknown, and so is the broker, unless another
	 * record tells the cause. sets_isr: the record sets an ISR whose previous value is unknown.
	 */
	bool is_open, sets_isr;
	const struct partition *before, *after; /* borrowed; NULL: the partition is new, or gone */
};

enum {
	/* The record is from an early release, which writes the leader even if that does not change. */
	GIVES_ANY_LEADER = UNKNOWN_ALL + 1,
	/* Any number of records may lie between the states. */
	GIVES_MANY_RECORDS = 2 * GIVES_ANY_LEADER
};

/* "given" has bits for the arrays to compare, and those above. Either state may be NULL. */
void transition_of(struct transition *change, const struct partition *before,
                   const struct partition *after, unsigned given);

/* True if a replica left a log directory that its broker still has in "image", for another one. */
bool transition_moves_on_disk(const struct transition *change, const struct kmeta_image *image);

/* True if the change may mean that this broker left the ISR or lost its leadership. */
bool transition_may_drop(const struct transition *change, int32_t broker);

/* True if the broker is known to be in the ISR after the change. */
bool transition_isr_has(const struct transition *change, int32_t broker);

#endif
