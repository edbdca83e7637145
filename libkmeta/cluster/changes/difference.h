/* SPDX-License-Identifier: Apache-2.0 */
/* difference.h: tells which changes matter to the person who asks. */
#ifndef KMETA_CHANGES_DIFFERENCE_H
#define KMETA_CHANGES_DIFFERENCE_H

#include "core/select/filter.h"
#include "kmeta/changes.h"

/*
 * Private bits for "irregular" in the fields of an entity with unknown values, since the public struct of
 * a change has no room for them: it is known to be added, may not have existed, has a masked secret, or
 * may differ in a value that neither side knows.
 */
enum {
	CHANGE_IS_ADDITION = 1 << 16,
	CHANGE_IS_UNPROVEN = 1 << 17,
	CHANGE_IS_MASKED = 1 << 18,
	CHANGE_MAY_HIDE_MORE = 1 << 19
};

/* True if the only side is a config, quota or feature that may not have been set. */
static inline bool change_is_unproven(const struct kmeta_change *change)
{
	return kmeta_change_entity(change)->fields->irregular & CHANGE_IS_UNPROVEN;
}

/* True if kmeta_diff() could not compare a secret, because a text dump hides it. */
static inline bool change_is_masked(const struct kmeta_change *change)
{
	return change->before && change->before->fields->irregular & CHANGE_IS_MASKED;
}

/* True if the sides differ only in unknown values. */
bool change_is_unsure(const struct kmeta_change *change, const char *ignored);

/* True if it depends on unknown values whether anything differs but what change_is_minor() allows. */
bool change_is_open(const struct kmeta_change *change, const char *ignored);

/* True for a config, quota or feature that both sides have, and of which one knows the value. */
bool change_sets_value(const struct kmeta_change *change);

/* Further JSON members for the key and the fields of a change. Either may be empty. */
struct change_extras {
	struct kmeta_bytes key, fields;
};

/* Does the work of kmeta_change_json(). */
void change_put_json(struct kmeta_buffer *out, const struct kmeta_change *change,
                     const char *ignored, unsigned flags, struct change_extras extras);

/* True if the filter wants the entity before or after the change. */
bool change_is_wanted(const struct kmeta_change *change, const struct kmeta_filter *filter,
                      struct topic_names names);

/*
 * True for a partition of kmeta_diff() in which only epochs or the order of ISR or ELR differ, apart
 * from the ignored fields. A rolling restart does that to nearly all partitions.
 */
bool change_is_minor(const struct kmeta_change *change, const char *ignored);

/* A screen that cuts the value of a config shows at least so many of its characters. */
enum { SHOWN_OF_VALUE = 48 };

/*
 * Returns where the value begins in kmeta_change_text() of a config, without colours, or 0 for other
 * entities. It skips an old value that is short, so that a cut does not hide the new one. If
 * both values are to be shown whole, it returns UINT32_MAX, which is beyond the end of the text.
 */
size_t change_value_at(const struct kmeta_change *change, size_t path_size);

/* A field of an entity before and after. NULL: it is absent and has its default. */
struct field_pair {
	const struct kmeta_schema_field *schema;
	const struct kmeta_field *before, *after;
};

/* True if two lists of structs, strings or UUIDs differ at most in order. Sets `failed` if memory runs out. */
bool lists_have_same_members(const struct kmeta_fields *before, const struct kmeta_fields *after,
                             const struct field_pair *lists, bool *failed);

/* No entity has more fields. */
enum { CHANGE_FIELDS = 32 };

/*
 * Lists the fields that are known to differ, or that an operator has set. Returns their number.
 * Sets `failed` if memory runs out.
 */
size_t change_known_fields(const struct kmeta_change *change, const char *ignored,
                           struct field_pair pairs[CHANGE_FIELDS], bool *failed);

/* The rule of change_is_minor() for one field. */
bool field_pair_is_minor(const struct field_pair *pair);

#endif
