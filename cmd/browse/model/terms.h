/* SPDX-License-Identifier: Apache-2.0 */
/*
 * terms.h: what the filters and searches of the log and the tables share: NAME=VALUE and NAME!=VALUE
 * for a filter of kmeta-dump, or for a record's field.
 */
#ifndef BROWSE_MODEL_TERMS_H
#define BROWSE_MODEL_TERMS_H

#include <kmeta.h>

#include "core/select/window.h"

enum { TERMS_LIMIT = 16, TERM_VALUE_LIMIT = 512 };

/* It has either a filter or a field. Several threads may use it at once. */
struct term {
	bool is_negated;
	struct kmeta_filter *filter;
	char *field, *values;
};

/* Each returns false with the reason in "why". Release the term in any case. */
bool term_take_filter(struct term *term, const char *name, const char *values,
                      const struct window_clock *clock, struct kmeta_finding *why);
bool term_take_field(struct term *term, enum kmeta_entity_kind kind, const char *name,
                     const char *values, struct kmeta_finding *why);
void term_release(struct term *term);

/* Takes the next of the comma-separated values. "rest" is NULL after the last. */
void term_next_value(const char **rest, char value[TERM_VALUE_LIMIT]);

/* Judges by the field. Whatever lacks it matches neither = nor !=. */
bool term_matches_field(const struct term *term, const struct kmeta_fields *fields, unsigned flags,
                        struct kmeta_buffer *scratch);

#endif
