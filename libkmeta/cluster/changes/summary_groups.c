/* SPDX-License-Identifier: Apache-2.0 */
/* summary_groups.c: gives a change that many entities share one line. */
#include "cluster/changes/summary_parts.h"
#include "core/record/acl.h"

/* So many entities keep their own lines; and a risky group names as many as fill a screen. */
enum { MOST_APART = 3, MOST_RISKY_APART = 12, SCREENFUL = 1200 };

/* The first clause of a group is a copy of its first member's. */
static bool is_shared(const struct summary_entry *group)
{
	return group && group->members.count >
	                        (group->clauses.first->is_risky ? MOST_RISKY_APART : MOST_APART);
}

/* An entity that came or went is one change, whatever it consists of. */
static void unite_clauses(struct summary *s, struct summary_entry *entry)
{
	struct summary_item *clause;

	summary_put_clauses(&s->text, entry);
	entry->clauses = (struct summary_items){ 0 };
	if (!(clause = summary_append(s, &entry->clauses)))
		return;
	if (entry->acl)
		clause->is_risky =
			(entry->acl->permission == ACL_ALLOW) == (entry->sign == SIGN_ADDED);
	else if (entry->kind == KMETA_TOPIC && entry->sign != SIGN_ADDED)
		clause->is_risky = true;
	if (entry->kind == KMETA_TOPIC && entry->sign == SIGN_REMOVED)
		clause->shape = "deleted";
}

static void join_group_of(struct summary *s, struct summary_entry *entry,
                          struct summary_item *clause)
{
	struct summary_entry *group;
	struct summary_item *model;

	buffer_format(&s->text, "groups/%d/%d/%d/%s", entry->kind, entry->sign, clause->is_risky,
	              clause->shape ? clause->shape : clause->text);
	group = summary_entry(s, entry->kind, entry->sign);
	if (!group || (!group->clauses.count && !summary_append(s, &group->clauses)))
		return;
	model = group->clauses.first;
	if (!group->members.count)
		*model = (struct summary_item){ .text = clause->text,
			                        .sum = clause->sum,
			                        .is_risky = clause->is_risky };
	else if (clause->shape && strcmp(model->text, clause->text) != 0)
		model->text = clause->shape;
	clause->entry = group;
	if (group->members.count && group->members.last->entry == entry)
		return;
	buffer_format(&s->text, "%s  %s", entry->name, clause->text);
	if (summary_append(s, &group->members))
		group->members.last->entry = entry;
}

static void join_equal_entries(struct summary *s, struct summary_entry *entry)
{
	/* These are groups already, and the levels of two features have nothing in common. */
	if (entry->sign == SIGN_COUNTED || entry->kind == KMETA_PARTITION ||
	    entry->kind == KMETA_FEATURE)
		return;
	if (entry->sign != SIGN_CHANGED && entry->kind != KMETA_CONFIG &&
	    entry->kind != KMETA_QUOTA)
		unite_clauses(s, entry);
	for (struct summary_item *c = entry->clauses.first; c; c = c->next)
		if (*c->text)
			join_group_of(s, entry, c);
}

/* Drops the shared clauses. False: the entry needs no line of its own any more. */
static bool keep_own_clauses(struct summary_entry *entry)
{
	const struct summary_entry *group = NULL;
	bool has_own = false;

	for (struct summary_item *c = entry->clauses.first; c; c = c->next) {
		if (is_shared(c->entry)) {
			group = group ? group : c->entry;
			c->text = "";
		}
		has_own |= *c->text != '\0';
	}
	entry->group = has_own ? NULL : group;
	return !entry->group;
}

static void describe_group(struct summary *s, struct summary_entry *group)
{
	static const char *const owners[KMETA_ENTITY_KINDS] = {
		[KMETA_CONFIG] = "resources", [KMETA_QUOTA] = "clients", [KMETA_ACL] = "principals"
	};
	struct summary_item *clause = group->clauses.first;
	const struct summary_item *m = group->members.first;

	buffer_format(&s->text, "%zu %s", group->members.count,
	              owners[group->kind] ? owners[group->kind]
	                                  : kmeta_entity_kind_noun(group->kind, 2));
	group->name = summary_keep(s, &s->text);
	if (clause->sum)
		summary_put_moves(s, clause->sum);
	else
		buffer_text(&s->text, clause->text);
	for (size_t i = 0; m && (i < MOST_APART || (clause->is_risky && s->text.size < SCREENFUL));
	     i++, m = m->next)
		buffer_format(&s->text, "%s%s", i ? ", " : ": ", m->entry->name);
	buffer_text(&s->text, m ? ", ..." : "");
	clause->text = summary_keep(s, &s->text);
}

void summary_form_groups(struct summary *s)
{
	const size_t entities = s->count;
	size_t kept = 0;

	for (size_t i = 0; i < entities; i++)
		join_equal_entries(s, s->entries[i]);
	if (s->text.failed)
		return;
	for (size_t i = 0; i < s->count; i++) {
		if (i < entities ? !keep_own_clauses(s->entries[i]) : !is_shared(s->entries[i]))
			continue;
		if (i >= entities)
			describe_group(s, s->entries[i]);
		s->entries[kept++] = s->entries[i];
	}
	s->count = kept;
}
