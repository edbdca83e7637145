/* SPDX-License-Identifier: Apache-2.0 */
/* start_advice.h: the steps for a node that may not start. */
#ifndef KMETA_PLAN_START_ADVICE_H
#define KMETA_PLAN_START_ADVICE_H

#include "diagnose/quorum/readiness.h"
#include "repair/plan/advice.h"

/* Adds no step if the node is ready. */
void plan_advise_before_start(struct plan *p, struct quorum *q, enum readiness readiness,
                              const struct clearance *c);

#endif
