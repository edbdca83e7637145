/* SPDX-License-Identifier: Apache-2.0 */
/*
 * lag.h: decides whether running followers are out of sync by their own fault, or by their
 * leader's. Every command gets its answer from here.
 *
 * A follower is to blame, unless its leader has lost several followers that do well elsewhere: each
 * is in sync in some partition, and either lags behind fewer leaders than this leader has lost
 * followers, or has two thirds of its lagging replicas under this leader.
 *
 * A broker that leads none of its preferred partitions has restarted, and does well only once it has
 * caught up with some other leader. The fault is unclear if a follower lags behind only one leader,
 * with which no follower keeps up.
 */
#ifndef KMETA_STATE_LAG_H
#define KMETA_STATE_LAG_H

#include "cluster/state/image.h"
#include "core/base/map.h"
#include "core/print/names.h"

/* A running follower that is missing from the ISR of one of a leader's partitions. */
struct lag_drop {
	int32_t leader, follower; /* NO_LEADER: the leader is unknown */
};

/* Begin with { 0 }. Its size depends only on the number of brokers. */
struct lag {
	struct map brokers, links;
	bool failed; /* out of memory */
};

/*
 * Add drops that belong together in time, and then judge them. After drops for which lag_add()
 * returns true, call lag_observe() with the state of that time, which shows who is in sync.
 */
bool lag_add(struct lag *lag, struct lag_drop drop);
void lag_observe(struct lag *lag, const struct kmeta_image *image);
void lag_judge(struct lag *lag);

/*
 * Does all this for all partitions of a state. Leaves out the replicas that are being added, and those
 * whose broker is fenced, shutting down or without their log directory.
 */
void lag_judge_state(struct lag *lag, const struct kmeta_image *image);

/* True if a partition of the judged state lacks a follower by the fault of its leader. */
bool lag_is_due_to_leader(const struct lag *lag, const struct partition *partition);

/* True if the broker lags behind a leader, or has lost a follower. */
bool lag_involves(const struct lag *lag, int32_t id);

/* Returns the leader that may be at fault instead of a follower of the judged state, or NO_LEADER. */
int32_t lag_other_suspect(const struct lag *lag, int32_t follower);

/*
 * Adds the brokers that are to blame to the sets, and sorts these. Drops by unknown leaders count
 * only against a follower that has most of them.
 */
void lag_list_culprits(const struct lag *lag, struct node_set *leaders, struct node_set *followers);

/* Leaves it empty, and ready for more drops. */
void lag_release(struct lag *lag);

#endif
