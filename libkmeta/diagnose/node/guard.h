/* SPDX-License-Identifier: Apache-2.0 */
/*
 * guard.h: finds the acknowledged records that a start can lose. The first screen, the trial of its
 * plans and a recovery all ask it.
 *
 * What any folder has below its own high watermark was acknowledged, unless its topic was deleted.
 * If its disk has no whole file of watermarks, or it is ahead of its stopped leader, all counts.
 * A state must have that partition, and each replica that may lead it must have those records.
 * No order of starting helps: after a crash, Kafka waits for the last replica, even an empty one.
 */
#ifndef KMETA_NODE_GUARD_H
#define KMETA_NODE_GUARD_H

#include "cluster/state/record_loss.h"
#include "diagnose/node/replicas.h"

struct objection {
	const struct replica *witness;     /* it has the records */
	const struct partition *partition; /* NULL: the state lacks it, and the rest is not set */
	int32_t node;                      /* that may lead without them */
	const struct disk *disk;           /* where they should be; NULL: it was not given */
	const struct folder *folder;       /* NULL: the node has none of this topic */
	bool is_unseen;                    /* only a doubt: the disks do not show what it has */
	struct offset_range lack;          /* of its folder, if the records are before its end */
	bool is_best; /* it lacks these, but no replica would be a better leader */
};

typedef void guard_tell(void *context, const struct objection *objection);

/* Returns the end of the acknowledged records that a folder has. 0: it has none. */
int64_t guard_acknowledged(const struct replica *replica);

/* Returns what the disks show of a broker's replica, without a witness. */
struct objection guard_look(const struct replicas *given, struct disk_list disks,
                            const struct partition *partition, int32_t broker);

/*
 * Holds a state, and the disks that start with it, against what the judged folders "given" have.
 * "tell" may be NULL. Returns the number of objections that another state can meet: not the
 * doubts, nor those against the best replica.
 */
size_t guard_check(const struct replicas *given, struct disk_list disks,
                   const struct kmeta_image *state, guard_tell *tell, void *context);

#endif
