/* SPDX-License-Identifier: Apache-2.0 */
/* text_values.h: prints the fields of a record as text. */
#ifndef KMETA_PRINT_TEXT_VALUES_H
#define KMETA_PRINT_TEXT_VALUES_H

#include "kmeta/print.h"

/* How to print the records of a schema. The two sets have a bit for each field. */
struct text_plan {
	const struct kmeta_schema *schema;
	const char *lead;  /* the first words, with slots for fields; NULL: none */
	uint64_t left_out; /* fields not to print after the lead */
	uint64_t in_words; /* numbers that may have a word */
	bool names_level;
};

/* A cache of plans. Begin with { 0 }. */
struct text_plans {
	struct text_plan at[16];
};

/* Returns the plan for the records of a schema, valid until the next call. */
const struct text_plan *text_plan_of(struct text_plans *plans, const struct kmeta_schema *schema);

/* Appends the fields of a record, without empty ones: orders/3 leader=1 isr=[1,2]. */
void text_summary(struct kmeta_buffer *out, const struct text_plan *plan,
                  const struct kmeta_line *line, unsigned flags);

/* True if the field is not printed after the lead, mostly because the lead has it. */
bool text_is_left_out(const struct kmeta_schema *schema, const struct kmeta_schema_field *field);

/* True if the field is printed even if it is an empty array. */
bool text_is_always(const struct kmeta_schema_field *field);

/* True if the value is worth printing. Empty arrays and strings are not. */
bool text_is_telling(const struct kmeta_field *field);

/* True if the field has milliseconds since 1970, which text shows as a time. */
bool text_is_time(const struct kmeta_schema_field *field);

#endif
