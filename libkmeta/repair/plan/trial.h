/* SPDX-License-Identifier: Apache-2.0 */
/*
 * trial.h: tries a plan on a model of the disks. It passes if:
 *
 * - a voter keeps the committed records of each log that it moves aside, or a leader that it awaits does;
 * - the guard does not object to the disks as it leaves them, and they fit the state.
 *
 * What cannot be judged fails. Who may start is no part of it, since kmeta is asked again.
 */
#ifndef KMETA_PLAN_TRIAL_H
#define KMETA_PLAN_TRIAL_H

#include "diagnose/quorum/quorum.h"
#include "repair/plan/plan.h"

/*
 * Returns the disks with the folders that a plan leaves them. They borrow the rest, and go to
 * trial_release(). A lack of memory fails the plan: see plan_has_failed().
 */
struct disk_list trial_apply(struct plan *p, struct disk_list disks);
void trial_release(struct disk_list after);

/* "salvaged" is the state of the log that a command of the plan writes; may be NULL. */
bool trial_passes(struct plan *p, const struct quorum *q, const struct kmeta_image *salvaged);

#endif
