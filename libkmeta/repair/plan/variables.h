/* SPDX-License-Identifier: Apache-2.0 */
/* variables.h: sets CONFIG and DIR before the commands that use them, where settings tell. */
#ifndef KMETA_PLAN_VARIABLES_H
#define KMETA_PLAN_VARIABLES_H

#include "diagnose/node/config.h"
#include "repair/plan/plan.h"

/* Call it once, for a complete plan. Steps for several nodes stay as they are. */
void plan_set_variables(struct plan *p, const struct configs *configs);

#endif
