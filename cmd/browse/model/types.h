/* SPDX-License-Identifier: Apache-2.0 */
/* types.h: short names for the types of records, for narrow columns. */
#ifndef BROWSE_MODEL_TYPES_H
#define BROWSE_MODEL_TYPES_H

#include <kmeta.h>

enum { SHORT_TYPE = 13 };

/* Returns the name if it fits, or if it has no short form. */
struct kmeta_bytes types_fit(struct kmeta_bytes name, size_t width);

/*
 * People type what they see. Copies the terms of a filter with whole names for short ones, or a
 * regular expression so that it finds both. The caller frees it. NULL: out of memory.
 */
char *types_spell_out(const char *text, bool is_expression);

#endif
