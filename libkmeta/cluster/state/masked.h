/* SPDX-License-Identifier: Apache-2.0 */
/* masked.h: a secret that a text dump has replaced by a mark is an unknown value in a comparison. */
#ifndef KMETA_STATE_MASKED_H
#define KMETA_STATE_MASKED_H

#include "cluster/state/partial.h"

/* For a record without a time, which cannot be told from that of another text. */
enum { MASKED_BY_ANY = 1 };

/* True if neither item has a masked secret, or both have the same. */
static inline bool masked_alike(const struct item *a, const struct item *b)
{
	return a->masked_by == b->masked_by && a->masked_by != MASKED_BY_ANY;
}

/* Returns the value for item->masked_by: two states have the same secret if they got it from one record. */
uint64_t masked_by_record(const struct kmeta_record *record, const struct kmeta_fields *fields);

/* Returns the bits of the fields in which "text" has the mark, and "other" a value that may be behind it. */
uint64_t masked_fields(const struct kmeta_entity *text, const struct kmeta_entity *other);

/* True if tokens cannot be compared, since their IDs are secrets. */
bool masked_tokens(const struct kmeta_image *a, const struct kmeta_image *b);

#endif
