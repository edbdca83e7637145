/* SPDX-License-Identifier: Apache-2.0 */
/* roster.c: the nodes of an episode, and the roles that they had in it. */
#include "cluster/episodes/roster.h"

#include "core/base/buffer.h"
#include "core/base/search.h"

/* Only a hostile log has more nodes, and each insertion moves the later ones. */
enum { MOST_NODES = 4096 };

static size_t place_in_roster(const struct roster *r, int32_t id)
{
	return count_before(&id, r->at, r->count, sizeof(*r->at), numbers_order);
}

void roster_add(struct roster *r, int32_t id, unsigned roles)
{
	const size_t at = place_in_roster(r, id);

	if (at < r->count && r->at[at].id == id) {
		r->at[at].roles |= roles;
		return;
	}
	if (id < 0 || r->count == MOST_NODES)
		return;
	if (!ARRAY_RESERVE(r->at, r->capacity, r->count + 1)) {
		r->failed = true;
		return;
	}
	memmove(r->at + at + 1, r->at + at, (r->count++ - at) * sizeof(*r->at));
	r->at[at] = (struct roster_node){ id, roles };
}

void roster_add_set(struct roster *r, const struct node_set *set, unsigned roles)
{
	for (size_t i = 0; i < node_set_count(set); i++)
		roster_add(r, node_set_ids(set)[i], roles);
	r->failed |= set->ids.failed;
}

void roster_merge(struct roster *r, const struct roster *more)
{
	FOR_EACH_IN (const struct roster_node, node, more)
		roster_add(r, node->id, node->roles);
	r->failed |= more->failed;
}

unsigned roster_roles(const struct roster *r, int32_t id)
{
	const size_t at = place_in_roster(r, id);

	return at < r->count && r->at[at].id == id ? r->at[at].roles : 0;
}

size_t roster_count(const struct roster *r, unsigned roles, unsigned without)
{
	size_t count = 0;

	FOR_EACH_IN (const struct roster_node, node, r)
		count += (node->roles & (roles | without)) == roles;
	return count;
}

void roster_put(struct kmeta_buffer *out, const char *noun, const struct roster *r, unsigned roles,
                unsigned without)
{
	struct node_set set = { 0 };
	const int32_t *ids;

	FOR_EACH_IN (const struct roster_node, node, r)
		if ((node->roles & (roles | without)) == roles)
			node_set_add(&set, node->id);
	ids = node_set_ids(&set);
	if (node_set_count(&set) <= ROSTER_LISTED)
		node_set_put(out, noun, &set);
	else
		buffer_format(out, "%zu %ss (%d, %d, %d, ...)", node_set_count(&set), noun, ids[0],
		              ids[1], ids[2]);
	out->failed |= set.ids.failed || r->failed;
	node_set_release(&set);
}
