/* SPDX-License-Identifier: Apache-2.0 */
/* byte_set.c: a set of byte strings. */
#include "core/base/byte_set.h"

struct member {
	size_t size;
	uint8_t data[];
};

static struct kmeta_bytes member_bytes(const struct member *member)
{
	return (struct kmeta_bytes){ member->data, member->size };
}

static bool member_equals(const void *member, const void *bytes)
{
	return !kmeta_bytes_compare(member_bytes(member), *(const struct kmeta_bytes *)bytes);
}

static uint64_t member_hash(const struct byte_set *set, struct kmeta_bytes bytes)
{
	return table_hash(set->seed, bytes.data, bytes.size);
}

bool byte_set_has(const struct byte_set *set, struct kmeta_bytes bytes)
{
	return table_find(&set->table, member_hash(set, bytes), member_equals, &bytes);
}

void byte_set_add(struct byte_set *set, struct kmeta_bytes bytes)
{
	struct member *member;

	if (byte_set_has(set, bytes))
		return;
	member = pool_get(&set->pool, sizeof(*member) + bytes.size);
	if (member) {
		member->size = bytes.size;
		memcpy(member->data, bytes.data, bytes.size);
	}
	set->failed |= !member || !table_add(&set->table, member_hash(set, bytes), member);
}

void byte_set_add_all(struct byte_set *set, const struct byte_set *other)
{
	FOR_EACH_VALUE (const struct member, member, &other->table)
		byte_set_add(set, member_bytes(member));
}

bool byte_set_remove(struct byte_set *set, struct kmeta_bytes bytes)
{
	const uint64_t hash = member_hash(set, bytes);
	struct member *member = table_find(&set->table, hash, member_equals, &bytes);

	if (!member)
		return false;
	table_drop(&set->table, hash, member);
	pool_put(&set->pool, member, sizeof(*member) + member->size);
	return true;
}

void byte_set_release(struct byte_set *set)
{
	table_release(&set->table);
	pool_release(&set->pool);
}
