/* SPDX-License-Identifier: Apache-2.0 */
/* summary_groups.c: gives a change that many entities share one line. group.h has the rules. */
#include "cluster/changes/summary_parts.h"

enum { NAMED_BROKERS = 12 };

/* So many entities with the same change keep their own lines. */
static size_t most_apart(const struct summary_item *clause)
{
	return clause->risk ? FAMILY_LINES : GROUP_NAMED;
}

/* An entity that came or went is one change, whatever it consists of. */
static void unite_clauses(struct summary *s, struct summary_entry *entry)
{
	struct summary_item *clause;

	summary_put_clauses(&s->text, entry);
	entry->clauses = (struct summary_items){ 0 };
	if (!(clause = summary_append(s, &entry->clauses)))
		return;
	if (entry->acl) {
		clause->risk = risk_of_acl(entry->acl, entry->sign == SIGN_ADDED);
		clause->family = "ACLs";
	} else if (entry->kind == KMETA_TOPIC && entry->sign == SIGN_ADDED) {
		clause->family = entry->is_unnamed ? NULL : "created";
	} else if (entry->kind == KMETA_TOPIC) {
		clause->risk = RISK_SOME;
		clause->shape = entry->sign == SIGN_REMOVED ? "deleted" : "deleted and recreated";
	}
}

/* ---- shapes and families are entries, whose "changes" count clauses and lines ---- */

static struct summary_entry *family_of_clause(struct summary *s, const struct summary_entry *entry,
                                              const struct summary_item *clause)
{
	if (!clause->family)
		return NULL;
	buffer_format(&s->text, "groups/%d/%d/all/%s", entry->kind, entry->sign, clause->family);
	return summary_entry(s, entry->kind, entry->sign);
}

static size_t lines_of_shape(const struct summary_item *clause)
{
	return clause->entry->changes > most_apart(clause) ? 1 : clause->entry->changes;
}

static void count_clause(struct summary *s, const struct summary_entry *entry,
                         struct summary_item *clause)
{
	struct summary_entry *family = family_of_clause(s, entry, clause);
	size_t lines;

	buffer_format(&s->text, "groups/%d/%d/%d/%s", entry->kind, entry->sign, clause->risk,
	              clause->shape ? clause->shape : clause->text);
	clause->entry = summary_entry(s, entry->kind, entry->sign);
	/* Several fields of an entity may have the same words. */
	if (!clause->entry || clause->entry->related == entry->number + 1)
		return;
	clause->entry->related = entry->number + 1;
	lines = lines_of_shape(clause);
	clause->entry->changes++;
	if (family)
		family->changes = family->changes - lines + lines_of_shape(clause);
}

static void count_clauses_of(struct summary *s, struct summary_entry *entry)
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
			count_clause(s, entry, c);
}

/* ---- groups ---- */

/* NULL: the clause stays on the line of its entity. */
static struct summary_entry *group_of_clause(struct summary *s, const struct summary_entry *entry,
                                             const struct summary_item *clause)
{
	struct summary_entry *family = family_of_clause(s, entry, clause);

	if (family && family->changes > FAMILY_LINES)
		return family;
	return clause->entry->changes > most_apart(clause) ? clause->entry : NULL;
}

/* The clause of a group is a copy of its first member's, and has no text if theirs differ. */
static void join_group_of(struct summary *s, struct summary_entry *group,
                          struct summary_entry *entry, const struct summary_item *clause)
{
	struct summary_item *model = group->clauses.first, *member;

	if (!model && (model = summary_append(s, &group->clauses))) {
		*model = *clause;
		model->next = NULL;
	}
	if (!model || (group->members.count && group->members.last->entry == entry))
		return;
	if (strcmp(model->text, clause->text) != 0)
		model->text = "";
	buffer_format(&s->text, "%s  %s", entry->name, clause->text);
	if (!(member = summary_append(s, &group->members)))
		return;
	member->entry = entry;
	member->risk = clause->risk;
	member->value = clause->value;
	member->former = clause->former;
}

/* Moves the shared clauses to their groups. Without others, the entry needs no line of its own. */
static void share_clauses(struct summary *s, struct summary_entry *entry)
{
	const struct summary_entry *first = NULL;
	bool has_own = false;

	for (struct summary_item *c = entry->clauses.first; c; c = c->next) {
		struct summary_entry *group = c->entry ? group_of_clause(s, entry, c) : NULL;

		if (group) {
			join_group_of(s, group, entry, c);
			first = first ? first : group;
			c->text = "";
		}
		has_own |= *c->text != '\0';
	}
	entry->group = has_own ? NULL : first;
}

static void sum_up_members(struct change_group *sum, const struct summary_entry *group)
{
	const bool are_equal = *group->clauses.first->text;

	for (const struct summary_item *m = group->members.first; m; m = m->next)
		group_add(sum, &(struct group_change){ .name = m->entry->name,
		                                       .value = m->value ? m->value : "",
		                                       .former = m->former ? m->former : "",
		                                       .risk = m->risk,
		                                       .partitions = m->entry->partitions,
		                                       .acl = are_equal ? NULL : m->entry->acl,
		                                       .operations = m->entry->operations });
}

static void put_shared_change(struct summary *s, const struct summary_entry *group,
                              const struct change_group *sum)
{
	const struct summary_item *model = group->clauses.first;

	if (model->sum)
		summary_put_moves(s, model->sum);
	else if (*model->text)
		buffer_text(&s->text, model->text);
	else if (model->value)
		group_put_values(&s->text, sum, model->family);
	else if (group->kind == KMETA_ACL)
		buffer_format(&s->text, "%zu rules", sum->changes);
	else
		buffer_text(&s->text, model->shape ? model->shape : model->family);
}

static void put_all_members(struct summary *s, const struct summary_entry *group)
{
	for (const struct summary_item *m = group->members.first; m; m = m->next)
		buffer_format(&s->text, "%s%s", m->entry->name, m->next ? ", " : "");
}

static void describe_group(struct summary *s, struct summary_entry *group)
{
	static const char *const owners[KMETA_ENTITY_KINDS] = { [KMETA_CONFIG] = "resources",
		                                                [KMETA_QUOTA] = "clients" };
	struct change_group sum = { .seed = (uintptr_t)s };

	sum_up_members(&sum, group);
	/* Of an ACL from before the oldest snapshot, only the ID is known. */
	if (group->kind == KMETA_ACL && !group->members.first->entry->acl)
		names_put_count(&s->text, (int64_t)sum.entities, "ACL", "ACLs");
	else if (group->kind == KMETA_ACL)
		names_put_count(&s->text, (int64_t)sum.entities, "principal", "principals");
	else
		buffer_format(&s->text, "%zu %s", sum.changes,
		              owners[group->kind] ? owners[group->kind]
		                                  : kmeta_entity_kind_noun(group->kind, 2));
	group->name = summary_keep(s, &s->text);
	put_shared_change(s, group, &sum);
	buffer_text(&s->text, ": ");
	if (group->kind == KMETA_BROKER && sum.changes <= NAMED_BROKERS)
		put_all_members(s, group);
	else if (group_put_members(&s->text, &sum) < sum.changes)
		buffer_text(&s->text, ", ...");
	group->clauses.first->text = summary_keep(s, &s->text);
	group->changes = group->related = 0;
	group_release(&sum);
}

void summary_form_groups(struct summary *s)
{
	const size_t entities = s->count;
	size_t kept = 0;

	for (size_t i = 0; i < entities; i++)
		count_clauses_of(s, s->entries[i]);
	for (size_t i = 0; i < entities && !s->text.failed; i++)
		share_clauses(s, s->entries[i]);
	if (s->text.failed)
		return;
	for (size_t i = 0; i < s->count; i++) {
		if (i < entities ? s->entries[i]->group != NULL : !s->entries[i]->members.count)
			continue;
		if (i >= entities)
			describe_group(s, s->entries[i]);
		s->entries[kept++] = s->entries[i];
	}
	s->count = kept;
}
