/* SPDX-License-Identifier: Apache-2.0 */
/*
 * trial.h: tries a plan on a model of the disks, and judges the result with the code that judged them
 * before. In every order of starting that its steps allow:
 *
 * - no log that lacks committed records can win, and there are no two majorities;
 * - no partition loses records that a given replica has;
 * - the fault is gone.
 */
#ifndef KMETA_PLAN_TRIAL_H
#define KMETA_PLAN_TRIAL_H

#include "plan/plan.h"
#include "quorum/quorum.h"

/* What a plan does besides its changes of files. Begin with { 0 }. */
struct trial_facts {
	bool only_prepares;        /* the cures of the log follow when the person asks again */
	const struct disk *mended; /* its log is whole again; may be NULL */
	const struct kmeta_image *state; /* of that log, if it is the merged one; may be NULL */
};

/*
 * If the nodes may then start only in one order, it appends that to "order", which may be NULL. A lack
 * of memory fails the plan: see plan_has_failed().
 */
bool trial_passes(struct plan *p, const struct quorum *q, struct trial_facts facts,
                  struct kmeta_buffer *order);

#endif
