/* SPDX-License-Identifier: Apache-2.0 */
/* summary.c: assigns each change to an entry, and sorts the entries into sections. */
#include <stdlib.h>

#include "cluster/changes/summary_parts.h"
#include "core/base/finding.h"
#include "core/print/entity.h"
#include "core/record/decode.h"

/* Longer names do not widen the column for all others. */
enum { WIDEST_NAME = 26 };

static bool differs_only_in_unknown(struct summary *s, const struct kmeta_change *change)
{
	struct field_pair pairs[CHANGE_FIELDS];

	return kmeta_change_kind(change) == KMETA_CHANGED &&
	       (change->after->unknown || change->before->unknown) &&
	       !change_known_fields(change, s->ignored, pairs, &s->text.failed);
}

/* The configs of a resource share an entry, as do the quotas of a client. */
static struct summary_entry *add_by_path(struct summary *s, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const enum summary_sign sign = (enum summary_sign)kmeta_change_kind(change);
	struct summary_entry *entry;

	if (entity->kind == KMETA_CONFIG || entity->kind == KMETA_QUOTA)
		entity_owner_path(&s->text, entity, s->flags);
	else
		kmeta_entity_path(&s->text, entity, s->flags);
	entry = summary_entry(s, entity->kind, sign);
	if (!entry)
		return NULL;
	if (entry->sign != sign)
		entry->sign = SIGN_CHANGED;
	summary_add_fields(s, entry, change);
	return entry;
}

static struct summary_entry *assign_change(struct summary *s, const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);

	if (differs_only_in_unknown(s, change))
		return summary_counter(s, COUNT_UNKNOWN);
	if (entity->kind == KMETA_PARTITION)
		return summary_add_partition(s, change);
	if (entity->kind == KMETA_TOPIC || summary_is_of_topic(s, change))
		return summary_add_topic(s, change);
	if (entity->kind == KMETA_ACL && !entity->unknown &&
	    !(change->before && change->before->unknown))
		return summary_add_acl(s, change);
	if (entity->kind == KMETA_PRODUCER_IDS)
		return summary_counter(s, COUNT_PRODUCER_IDS);
	return add_by_path(s, change);
}

/* The partitions of a new or deleted topic are changes themselves. */
static bool is_new_minimum(const struct summary_entry *entry, const struct kmeta_entity *entity)
{
	return entity->kind == KMETA_CONFIG &&
	       (entry->kind == KMETA_CONFIG || entry->sign == SIGN_CHANGED) &&
	       bytes_are(fields_bytes(entity->fields, "name"), MIN_ISR_SETTING);
}

bool summary_add(struct summary *s, const struct kmeta_change *change)
{
	struct summary_entry *entry = s->text.failed ? NULL : assign_change(s, change);

	if (entry) {
		entry->changes++;
		s->has_partitions |= kmeta_change_entity(change)->kind == KMETA_PARTITION;
		s->has_new_minimum |= is_new_minimum(entry, kmeta_change_entity(change));
		summary_relate(s, entry, change);
	}
	return !s->text.failed;
}

/* The health of partitions comes first, and the counts last. */
static int section_of_entry(const struct summary_entry *entry)
{
	if (entry->sign == SIGN_COUNTED)
		return KMETA_ENTITY_KINDS;
	return entry->kind == KMETA_PARTITION ? -1 : (int)entry->kind;
}

static int summary_order(const void *a, const void *b)
{
	const struct summary_entry *x = *(struct summary_entry *const *)a,
				   *y = *(struct summary_entry *const *)b;
	const int section = section_of_entry(x);

	if (section != section_of_entry(y))
		return section - section_of_entry(y);
	if (!x->members.count != !y->members.count)
		return x->members.count ? 1 : -1;
	if (section == KMETA_TOPIC || section == KMETA_ACL)
		return strcmp(x->key, y->key);
	return (x->number > y->number) - (x->number < y->number);
}

static bool is_silent_entry(const struct summary_entry *entry)
{
	for (const struct summary_item *c = entry->clauses.first; c; c = c->next)
		if (*c->text)
			return false;
	return (entry->sign == SIGN_CHANGED && !entry->acl) || entry->sign == SIGN_DEGRADED;
}

/* Such an entry differs only in IDs, in what was not selected, or in what a partial state does not know. */
static void drop_silent_entries(struct summary *s)
{
	size_t kept = 0, changes = 0;

	for (size_t i = 0; i < s->count; i++)
		if (is_silent_entry(s->entries[i]))
			changes += s->entries[i]->changes;
		else
			s->entries[kept++] = s->entries[i];
	s->count = kept;
	if (changes && (s->images[0]->is_partial || s->images[1]->is_partial) &&
	    summary_counter(s, COUNT_UNKNOWN))
		s->counts[COUNT_UNKNOWN]->changes += changes;
}

enum kmeta_status summary_finish(struct summary *s, struct kmeta_finding *why)
{
	summary_close_topic(s);
	summary_finish_health(s);
	summary_add_leaders(s);
	drop_silent_entries(s);
	for (size_t i = 0; i < s->count; i++) {
		if (s->entries[i]->acl)
			summary_finish_acls(s, s->entries[i]);
		s->with_sign[s->entries[i]->sign]++;
	}
	if (s->may_delete)
		summary_form_groups(s);
	for (size_t i = 0; i < s->count; i++) {
		const size_t width = strlen(s->entries[i]->name);

		if (s->entries[i]->sign != SIGN_COUNTED && width > s->name_width &&
		    width <= WIDEST_NAME)
			s->name_width = width;
	}
	array_sort(s->entries, s->count, sizeof(struct summary_entry *), summary_order);
	return s->text.failed || s->values[0].failed || s->values[1].failed ? finding_memory(why)
	                                                                    : KMETA_OK;
}

const char *summary_heading(const struct summary *s, size_t index)
{
	const struct summary_entry *entry = s->entries[index];

	if (index && section_of_entry(entry) == section_of_entry(s->entries[index - 1]))
		return NULL;
	return entry->sign == SIGN_COUNTED ? "not listed" : kmeta_entity_kind_noun(entry->kind, 2);
}

void summary_release(struct summary *s)
{
	for (size_t side = 0; side < 2; side++) {
		kmeta_buffer_release(&s->values[side]);
		lag_release(&s->lags[side]);
		for (size_t i = 0; i < SUMMARY_MOVES; i++) {
			node_set_release(&s->topic.moves[i].brokers[side]);
			node_set_release(&s->moves[i].brokers[side]);
		}
	}
	for (size_t i = 0; i < SUMMARY_HEALTHS; i++) {
		node_set_release(&s->health[i].brokers);
		node_set_release(&s->health[i].blamed);
		node_set_release(&s->health[i].leaders);
		roll_release(&s->health[i].roll);
	}
	kmeta_buffer_release(&s->text);
	kmeta_buffer_release(&s->data);
	table_release(&s->by_key);
	map_release(&s->acls);
	pool_release(&s->pool);
	free(s->entries);
}
