/* SPDX-License-Identifier: Apache-2.0 */
/*
 * shortcut.h: saves a rewind from undoing what the replay after it would apply again.
 *
 * Most records change only a leader or an ISR, and only the last values before the point matter. So
 * the rewind's scan writes those changes straight into the snapshot, whose epochs count them already,
 * and the replay skips them. To keep the order, any other record about a partition closes the
 * shortcut for that partition. The state is that of a plain rewind only once it has reached the point.
 */
#ifndef KMETA_STATE_SHORTCUT_H
#define KMETA_STATE_SHORTCUT_H

#include "cluster/state/ahead.h"
#include "cluster/state/rules.h"
#include "core/base/offset_set.h"

/* Set "point", and the rest to 0. */
struct shortcut {
	struct kmeta_point point;
	struct kmeta_image *snapshot; /* NULL until the shortcut has begun to modify it */
	struct offset_set applied;    /* the records that the replay must skip */
	bool is_open;                 /* the scan is before the point */
};

/* Call it at the first batch of the scan. The shortcut does not begin if it cannot help. */
void shortcut_begin(struct shortcut *s, struct kmeta_image *snapshot,
                    const struct kmeta_batch *first);

/* True if the replay will apply all of the batch. */
bool shortcut_precedes_point(const struct shortcut *s, const struct kmeta_batch *batch);

/*
 * Call it while the shortcut is open, outside of transactions. The record's topic is the snapshot's.
 * END: the record must take the ordinary way. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status shortcut_apply(struct shortcut *s, const struct ahead_record *r,
                                               struct kmeta_finding *why);

/*
 * Call it before the scan applies a record in the ordinary way. False: the record creates or deletes a
 * partition that the shortcut has changed, which Kafka never does. Only a plain rewind is exact then.
 */
KMETA_CHECKED bool shortcut_pass(struct shortcut *s, const struct replay *r);

/* Keeps the rewind from forgetting the applied values, which "written" may have as overwritten. */
void shortcut_finish(const struct shortcut *s, struct kmeta_image *written);

void shortcut_release(struct shortcut *s);

#endif
