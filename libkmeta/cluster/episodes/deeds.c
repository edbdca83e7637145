/* SPDX-License-Identifier: Apache-2.0 */
/*
 * deeds.c: finds the changes that a later one undoes: short-lived topics, and recreated ACLs. All
 * changes of topics and ACLs wait for that, so that they stay in order.
 */
#include "cluster/episodes/kinds.h"

static bool has_same_item(const void *change, const void *item)
{
	return !strcmp(((const struct change *)change)->item, item);
}

static uint64_t hash_of_item(const struct waiting_changes *w, const struct change *c)
{
	return table_hash((uintptr_t)w, c->item, strlen(c->item));
}

/* Returns the change of the same item that can still be undone, or NULL. */
static struct change *find_waiting(const struct waiting_changes *w, const struct change *c)
{
	return table_find(&w->by_name, hash_of_item(w, c), has_same_item, c->item);
}

/* The first ones keep their own lines, unless many follow. */
static void take_short_life(struct episodes *s, struct change *c)
{
	s->short_lives[s->short_lives_count++] = c;
	if (s->short_lives_count < MANY_SHORT_LIVES && !s->routines[ROUTINE_TOPICS])
		return;
	for (size_t i = 0; i < s->short_lives_count; i++)
		draft_merge(routine_count_topic(s, s->short_lives[i]->item),
		            &s->short_lives[i]->draft);
	s->short_lives_count = 0;
}

static void release_oldest(struct episodes *s, struct waiting_changes *w)
{
	struct change *c = w->oldest;

	w->oldest = c->next_waiting;
	w->count--;
	if (find_waiting(w, c) == c)
		table_drop(&w->by_name, hash_of_item(w, c), c);
	if (!c->is_undone)
		families_add(s, c);
	else if (w == &s->topics)
		take_short_life(s, c);
	else
		draft_merge(routine_count(s, ROUTINE_ACLS, 1), &c->draft);
}

static bool may_become_routine(const struct change *c)
{
	return c->draft.is_shown && !draft_has_harm(&c->draft);
}

/* "may_be_undone": it creates a topic or removes an ACL, and the opposite change may follow. */
static void let_change_wait(struct episodes *s, struct waiting_changes *w, struct change *c,
                            int64_t wait, bool may_be_undone)
{
	struct change *first;

	while (w->oldest &&
	       (w->count >= MOST_WAITING || !draft_is_within(s, &w->oldest->draft, wait)))
		release_oldest(s, w);
	first = find_waiting(w, c);
	if (first)
		table_drop(&w->by_name, hash_of_item(w, c), first);
	if (first && !may_be_undone && draft_is_within(s, &first->draft, wait) &&
	    may_become_routine(first) && may_become_routine(c)) {
		first->is_undone = true;
		draft_merge(&first->draft, &c->draft);
		return;
	}
	if (may_be_undone)
		s->failed |= !table_add(&w->by_name, hash_of_item(w, c), c);
	*(w->oldest ? &w->newest->next_waiting : &w->oldest) = c;
	w->newest = c;
	w->count++;
}

/* What follows from the start of a new broker belongs to the line of its registration. */
static void note_new_broker(struct episodes *s, struct change *c)
{
	struct ledger_broker *broker = ledger_broker(&s->ledger, s->event->broker);

	if (broker)
		ledger_set_last_episode(broker, &c->draft.account);
}

/* A change that is not chosen matters only if the verdict needs it. */
void deeds_take(struct episodes *s)
{
	const enum kmeta_cause cause = s->event->cause;
	const bool matters = s->is_chosen || cause == KMETA_CAUSE_OTHER || draft_event_has_harm(s);
	struct change *c = matters ? change_new(s) : NULL;

	draft_take(s, (struct draft *)c);
	if (!c)
		return;
	if (cause == KMETA_CAUSE_BROKER_REGISTERED || cause == KMETA_CAUSE_BROKER_UNFENCED)
		note_new_broker(s, c);
	if (c->family_cause == KMETA_CAUSE_TOPIC_MADE)
		let_change_wait(s, &s->topics, c, SHORT_LIFE, !c->is_removal);
	else if (c->first.acl)
		let_change_wait(s, &s->acls, c, BRIEF, c->is_removal);
	else
		families_add(s, c);
}

void deeds_close(struct episodes *s)
{
	while (s->topics.oldest)
		release_oldest(s, &s->topics);
	while (s->acls.oldest)
		release_oldest(s, &s->acls);
	while (s->short_lives_count)
		families_keep_apart(s, s->short_lives[--s->short_lives_count]);
	families_make_room(s);
	families_close(s);
}
