/* SPDX-License-Identifier: Apache-2.0 */
/* group.c: sums up similar changes in one line, and decides which changes are risky. */
#include "cluster/changes/group.h"

#include <ctype.h>
#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* A group of equal, risky changes names as many as fill a screen. */
enum { SCREENFUL = 1200, MOST_RISKY_NAMED = 200 };

/* ---- risk ---- */

enum change_risk risk_of_value(config_may_delete *may_delete, const struct kmeta_fields *before,
                               const struct kmeta_fields *after)
{
	const struct kmeta_fields *any = after ? after : before;
	const bool is_risky = fields_integer(any, "resourceType", 0) == RESOURCE_TOPIC &&
	                      may_delete(fields_bytes(any, "name"), fields_bytes(before, "value"),
	                                 fields_bytes(after, "value"));

	return is_risky ? RISK_SOME : RISK_NONE;
}

/* Ordinary clients often get access to any group or transactional ID. */
enum change_risk risk_of_acl(const struct acl_entry *acl, bool is_added)
{
	if (acl->permission != ACL_ALLOW || bytes_are(acl->principal, ACL_EVERYBODY) ||
	    acl->resource.type == ON_CLUSTER ||
	    (acl->resource.type == ON_TOPIC && bytes_are(acl->resource.name, "*")))
		return RISK_SWEEPING;
	return is_added ? RISK_SOME : RISK_NONE;
}

/* ---- the members to name ---- */

struct group_member {
	uint64_t hash, stem; /* of what identifies it, and of the letters that begin its name */
	enum change_risk risk;
	bool is_first_of_stem;
	double weight;
	const char *name, *value;
	struct acl_entry acl;
	unsigned operations; /* 0: it is no ACL */
	char texts[];
};

/* A unit may follow the number. */
static bool read_leading_number(const char *value, double *number)
{
	char *end;

	*number = strtod(value, &end);
	return isdigit((unsigned char)value[*value == '-']) &&
	       (!*end || text_starts_with(end, " ("));
}

static uint64_t hash_of_rule(uint64_t of_name, const struct acl_entry *acl)
{
	const int numbers[] = { acl->permission, acl->pattern, acl->resource.type };
	const uint64_t hash = table_hash(table_hash(of_name, numbers, sizeof(numbers)),
	                                 acl->host.data, acl->host.size);

	return table_hash(hash, acl->resource.name.data, acl->resource.name.size);
}

/* Copies a text with a final NUL, and moves "at" past it. */
static const void *pack_member_text(char **at, struct kmeta_bytes text)
{
	char *start = *at;

	if (text.size)
		memcpy(start, text.data, text.size);
	start[text.size] = '\0';
	*at += text.size + 1;
	return start;
}

/* The lowest limit and the largest topic put the most records at risk. NULL: out of memory. */
static struct group_member *new_group_member(const struct group_change *c, uint64_t of_name)
{
	enum { TEXTS = 4 };
	const struct acl_entry acl = c->acl ? *c->acl : (struct acl_entry){ 0 };
	struct group_member *m = malloc(sizeof(*m) + strlen(c->name) + strlen(c->value) +
	                                acl.host.size + acl.resource.name.size + TEXTS);
	size_t letters = 0;
	double number;
	char *at;

	if (!m)
		return NULL;
	while (isalpha((unsigned char)c->name[letters]) || c->name[letters] == ':')
		letters++;
	*m = (struct group_member){ .hash = c->acl ? hash_of_rule(of_name, &acl) : of_name,
		                    .stem = table_hash(0, c->name, letters),
		                    .risk = c->risk,
		                    .acl = acl,
		                    .operations = c->acl ? c->operations : 0 };
	m->weight = read_leading_number(c->value, &number) ? -number : (double)c->partitions;
	at = m->texts;
	m->name = pack_member_text(&at, bytes_of(c->name));
	m->value = pack_member_text(&at, bytes_of(c->value));
	m->acl.principal = bytes_of(m->name);
	m->acl.host.data = pack_member_text(&at, acl.host);
	m->acl.resource.name.data = pack_member_text(&at, acl.resource.name);
	return m;
}

/* Automation numbers its names, so a name unlike the others comes before one more of those. */
static bool is_named_before(const struct group_member *a, const struct group_member *b)
{
	if (a->risk != b->risk || !a->risk)
		return a->risk > b->risk;
	if (a->is_first_of_stem != b->is_first_of_stem)
		return a->is_first_of_stem;
	return a->weight > b->weight;
}

static void drop_group_member(struct change_group *g, size_t index)
{
	free(g->named[index]);
	g->count--;
	memmove(g->named + index, g->named + index + 1,
	        (g->count - index) * sizeof(struct group_member *));
}

/* Drops an earlier change of the same entity. Returns the place that is free for this one. */
static size_t replace_namesake(struct change_group *g, struct group_member *m)
{
	for (size_t i = 0; i < g->count; i++) {
		if (g->named[i]->hash != m->hash)
			continue;
		if (!strcmp(g->named[i]->value, m->value))
			m->operations |= g->named[i]->operations;
		if (g->named[i]->risk > m->risk)
			m->risk = g->named[i]->risk;
		drop_group_member(g, i);
		return i;
	}
	return g->count;
}

/* Takes over the member. */
static void rank_group_member(struct change_group *g, struct group_member *m)
{
	size_t at = replace_namesake(g, m);

	m->is_first_of_stem = true;
	for (size_t i = 0; i < at && m->is_first_of_stem; i++)
		m->is_first_of_stem = g->named[i]->stem != m->stem || g->named[i]->risk != m->risk;
	while (at && is_named_before(m, g->named[at - 1]))
		at--;
	if (!ARRAY_RESERVE(g->named, g->capacity, g->count + 1)) {
		g->failed = true;
		free(m);
		return;
	}
	memmove(g->named + at + 1, g->named + at,
	        (g->count++ - at) * sizeof(struct group_member *));
	g->named[at] = m;
	if (g->count > (g->named[g->count - 1]->risk ? MOST_RISKY_NAMED : GROUP_NAMED)) {
		drop_group_member(g, g->count - 1);
		g->has_unnamed = true;
	}
}

/* ---- values ---- */

static void keep_group_text(struct change_group *g, char **kept, const char *text)
{
	string_replace(kept, strdup(text));
	g->failed |= !*kept;
}

static void widen_value_range(struct change_group *g, const char *value)
{
	double number;

	if (!read_leading_number(value, &number)) {
		*(*value ? &g->has_words : &g->has_removal) = true;
		return;
	}
	if (!g->lowest || number < strtod(g->lowest, NULL))
		keep_group_text(g, &g->lowest, value);
	if (!g->highest || number > strtod(g->highest, NULL))
		keep_group_text(g, &g->highest, value);
}

static void compare_with_first(struct change_group *g, const char *value, const char *former)
{
	if (!g->changes) {
		keep_group_text(g, &g->value, value);
		keep_group_text(g, &g->former, former);
		return;
	}
	g->is_varied |= strcmp(g->value, value) != 0;
	if (strcmp(g->former, former) != 0)
		*g->former = '\0';
}

/* ---- groups ---- */

bool hashes_add(struct table *hashes, uint64_t hash, bool *failed)
{
	if (table_likely(hashes, hash))
		return false;
	*failed |= !table_add(hashes, hash, hashes);
	return true;
}

void group_add(struct change_group *g, const struct group_change *change)
{
	const uint64_t hash = table_hash(g->seed, change->name, strlen(change->name));
	struct group_member *member = g->failed ? NULL : new_group_member(change, hash);

	g->failed = !member;
	if (!member)
		return;
	compare_with_first(g, change->value, change->former);
	widen_value_range(g, change->value);
	rank_group_member(g, member);
	g->entities += hashes_add(&g->seen, hash, &g->failed);
	g->with_risk[change->risk]++;
	g->changes++;
}

static void merge_group_values(struct change_group *g, const struct change_group *later)
{
	compare_with_first(g, later->value, later->former);
	if (later->lowest) {
		widen_value_range(g, later->lowest);
		widen_value_range(g, later->highest);
	}
	g->is_varied |= later->is_varied;
	g->has_removal |= later->has_removal;
	g->has_words |= later->has_words;
}

static void merge_group_members(struct change_group *g, struct change_group *later)
{
	/* The later group may have a newer value for a member that it does not name. */
	for (size_t i = later->has_unnamed ? g->count : 0; i-- > 0;)
		if (table_likely(&later->seen, g->named[i]->hash))
			drop_group_member(g, i);
	for (size_t i = 0; i < later->count; i++)
		rank_group_member(g, later->named[i]);
	later->count = 0;
	g->has_unnamed |= later->has_unnamed;
	for (size_t i = 0; i < later->seen.capacity; i++)
		if (later->seen.slots[i].value)
			g->entities += hashes_add(&g->seen, later->seen.slots[i].hash, &g->failed);
}

void group_merge(struct change_group *g, struct change_group *later)
{
	g->failed |= later->failed;
	if (g->failed)
		return;
	merge_group_values(g, later);
	merge_group_members(g, later);
	for (size_t risk = 0; risk < COUNT(g->with_risk); risk++)
		g->with_risk[risk] += later->with_risk[risk];
	g->changes += later->changes;
}

void group_seal(struct change_group *g)
{
	table_release(&g->seen);
}

void group_release(struct change_group *g)
{
	group_seal(g);
	for (size_t i = 0; i < g->count; i++)
		free(g->named[i]);
	free(g->named);
	free(g->value);
	free(g->former);
	free(g->lowest);
	free(g->highest);
}

/* ---- text ---- */

static void put_varied_values(struct kmeta_buffer *out, const struct change_group *g)
{
	if (g->has_words)
		buffer_text(out, " set to various values");
	else if (!strcmp(g->lowest, g->highest))
		buffer_format(out, " set to %s", g->lowest);
	else
		buffer_format(out, " set to values from %s to %s", g->lowest, g->highest);
	buffer_text(out, g->has_removal ? " or removed" : "");
}

void group_put_values(struct kmeta_buffer *out, const struct change_group *g, const char *key)
{
	out->failed |= g->failed;
	if (g->failed)
		return;
	buffer_text(out, key);
	if (g->is_varied)
		put_varied_values(out, g);
	else if (!*g->value)
		buffer_text(out, " removed");
	else if (*g->former && strcmp(g->former, g->value) != 0)
		buffer_format(out, " %s -> %s", g->former, g->value);
	else
		buffer_format(out, "=%s", g->value);
	if (*g->former && (g->is_varied || !*g->value))
		buffer_format(out, ", was %s", g->former);
}

/* Members that differ take more room, so more of them are named only if they stand out. */
static bool is_worth_naming(const struct change_group *g, size_t index)
{
	const struct group_member *m = g->named[index];

	if (!g->is_varied && !m->operations)
		return m->risk;
	return m->risk && index < FAMILY_LINES && 2 * g->with_risk[m->risk] <= g->changes;
}

size_t group_put_members(struct kmeta_buffer *out, const struct change_group *g)
{
	size_t i = 0;

	out->failed |= g->failed;
	for (;
	     i < g->count && (i < GROUP_NAMED || (out->size < SCREENFUL && is_worth_naming(g, i)));
	     i++) {
		const struct group_member *m = g->named[i];

		buffer_format(out, "%s%s", !i ? "" : m->operations ? "; " : ", ", m->name);
		if (m->operations) {
			buffer_char(out, ' ');
			acl_put_rule(out, &m->acl, m->operations);
		}
		if (g->is_varied)
			buffer_format(out, " now %s", *m->value ? m->value : "unset");
	}
	return i;
}
