/* SPDX-License-Identifier: Apache-2.0 */
/* output_advice.h: the verdict on the output of a server, and what to do next. */
#ifndef KMETA_PLAN_OUTPUT_ADVICE_H
#define KMETA_PLAN_OUTPUT_ADVICE_H

#include "diagnose/node/output.h"
#include "repair/plan/plan.h"

/* Appends one sentence, without the end of the line. */
void server_put_verdict(struct kmeta_buffer *out, const struct server_output *o);

/* Returns the name of a fate for JSON. */
const char *server_fate_name(enum server_fate fate);

void plan_advise_on_output(struct plan *p, const struct server_output *o);

#endif
