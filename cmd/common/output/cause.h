/* SPDX-License-Identifier: Apache-2.0 */
/* cause.h: prints the cause of problems, for every command that shows it. */
#ifndef COMMON_CAUSE_H
#define COMMON_CAUSE_H

#include <kmeta.h>

#include "cluster/problems/causes.h"

/* Appends "broker 11 is down since TIME: 204 partitions have no leader". "flags" are for the time. */
void cause_put(struct kmeta_buffer *out, const struct kmeta_problem_cause *cause, unsigned flags);

/* Appends ,"problems":{...} for counts by code. */
void cause_put_counts_json(struct kmeta_buffer *out, const size_t *counts);

/* Appends from when the log was watched, and ,"causes":[...] */
void causes_put_json(struct kmeta_buffer *out, const struct kmeta_causes *causes);

#endif
