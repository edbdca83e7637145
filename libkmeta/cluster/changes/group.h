/* SPDX-License-Identifier: Apache-2.0 */
/*
 * group.h: sums up similar changes in one line, and decides which changes are risky. The summaries
 * of the diff and of the report both get their answer from here.
 *
 * Changes have the same shape if they have the same result, such as one value of a config. The
 * shapes of one config, quota or kind of ACL are a family. Each shape has its own line, unless its
 * family would then take more than FAMILY_LINES.
 */
#ifndef KMETA_CHANGES_GROUP_H
#define KMETA_CHANGES_GROUP_H

#include "core/base/table.h"
#include "core/print/acl_text.h"

enum { GROUP_NAMED = 3, FAMILY_LINES = 12 };

/* ---- risk ---- */

enum change_risk {
	RISK_NONE,
	RISK_SOME,    /* it may delete records, or widens access */
	RISK_SWEEPING /* an ACL that denies, or is for all users, all topics or the cluster */
};

/* Tells whether the new value of a topic config may delete records. */
typedef bool config_may_delete(struct kmeta_bytes name, struct kmeta_bytes before,
                               struct kmeta_bytes after);

/* For the fields of a config or quota. One side may be NULL. */
enum change_risk risk_of_value(config_may_delete *may_delete, const struct kmeta_fields *before,
                               const struct kmeta_fields *after);
enum change_risk risk_of_acl(const struct acl_entry *acl, bool is_added);

/* ---- groups ---- */

/* One change. Its texts are ready to print. */
struct group_change {
	const char *name;   /* of the entity; the principal of an ACL */
	const char *value;  /* what it became; empty: it was removed */
	const char *former; /* empty: there was none, or it is unknown */
	enum change_risk risk;
	int64_t partitions;          /* that were deleted */
	const struct acl_entry *acl; /* NULL: it is about something else */
	unsigned operations;
};

struct group_member;

/* Begin with { 0 }. Groups that may be merged need the same seed. */
struct change_group {
	uint64_t seed;
	size_t changes, entities;
	size_t with_risk[RISK_SWEEPING + 1];
	bool is_varied; /* the values differ */
	bool has_removal, has_words, has_unnamed;
	char *value, *former;   /* of the first change; "former" is empty unless all share it */
	char *lowest, *highest; /* of the values that are numbers; may be NULL */
	struct table seen;      /* the hashes of the names */
	struct group_member **named; /* in the order in which they are named */
	size_t count, capacity;
	bool failed; /* out of memory */
};

void group_add(struct change_group *group, const struct group_change *change);

/* Adds a group of later changes, which can then only be released. */
void group_merge(struct change_group *group, struct change_group *later);

/* Frees the memory that only further changes would need. */
void group_seal(struct change_group *group);
void group_release(struct change_group *group);

/* Appends "KEY 5 -> 7", "KEY removed" or "KEY set to values from 5 to 9". */
void group_put_values(struct kmeta_buffer *out, const struct change_group *group, const char *key);

/* Appends some members, the risky ones first, and returns their number. */
size_t group_put_members(struct kmeta_buffer *out, const struct change_group *group);

/* Uses a table as a set of hashes. Returns true for a new one. */
bool hashes_add(struct table *hashes, uint64_t hash, bool *failed);

#endif
