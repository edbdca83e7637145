/* SPDX-License-Identifier: Apache-2.0 */
/* plan_output.h: what the commands that print a plan share. */
#ifndef COMMON_PLAN_OUTPUT_H
#define COMMON_PLAN_OUTPUT_H

#include "../command.h"
#include "repair/plan/plan.h"
#include "repair/store/place.h"

enum plan_format { PLAN_AS_TEXT, PLAN_AS_JSON, PLAN_AS_SCRIPT };

/* The words of --output. */
#define PLAN_FORMATS(json)                                                                 \
	{                                                                                  \
		[PLAN_AS_TEXT] = { "text", "default" }, [PLAN_AS_JSON] = { "json", json }, \
		[PLAN_AS_SCRIPT] = { "sh", "a script that runs the steps" },               \
		{                                                                          \
			"", NULL                                                           \
		}                                                                          \
	}

/*
 * Gives the plan the call of the same command that prints its script. "out" is that of a writer, which
 * writes over nothing, and so gets another; or NULL.
 */
void common_offer_script(const struct common *c, struct plan *p, const char *out);

/* Prints one step. */
void output_step(struct output *out, const struct plan *p, size_t number, bool is_whole);

/* Appends an array of strings. */
void output_lines_as_json(struct kmeta_buffer *out, const char *key, struct kmeta_bytes lines);

/*
 * Prints the script. People redirect it to a file, so "report" also goes to standard error.
 * The directory "result", unless it is NULL, gets a copy, since a repeated command overwrites that file.
 */
void common_print_script(struct common *c, const struct plan *p, struct kmeta_bytes report,
                         const struct place *result);

/* The same for a writer that refuses, and prints its choices: a script must not seem to be there. */
void common_print_choices(struct common *c, enum plan_format format, const struct plan *p,
                          struct kmeta_buffer *report);

#endif
