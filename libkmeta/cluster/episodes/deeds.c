/* SPDX-License-Identifier: Apache-2.0 */
/* deeds.c: groups equal changes to different entities, and finds those that a later one undoes. */
#include <sys/param.h>

#include "cluster/episodes/draft.h"
#include "core/base/buffer.h"

/* ---- one change ---- */

/* What the detail of an event is to its group. */
enum detail_use {
	DETAIL_DIVIDES,  /* it follows the words, and is the same for all members */
	DETAIL_REPLACES, /* the same, but it says more than the words */
	DETAIL_OF_ONE, /* it differs between entities, and replaces the words if there is only one */
	DETAIL_UNUSED
};

/* Without a noun, the subject is a number of partitions, if any. Without words, the cause's meaning. */
static const struct deed {
	const char *noun, *words;
	enum detail_use detail;
} deeds[KMETA_CAUSE_COUNT] = {
	[KMETA_CAUSE_CONTROLLER_REGISTERED] = { "controller", "started", DETAIL_DIVIDES },
	[KMETA_CAUSE_CONTROLLER_UNREGISTERED] = { "controller", "unregistered", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_REGISTERED] = { "broker", "registered", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_REGISTERED_AGAIN] = { "broker", "registered again", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_UNFENCED] = { "broker", "unfenced", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_SILENT] = { "broker", "heartbeats timed out", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_UNREGISTERED] = { "broker", "unregistered", DETAIL_DIVIDES },
	[KMETA_CAUSE_BROKER_CHANGED] = { "broker", "registration changed", DETAIL_REPLACES },
	[KMETA_CAUSE_DIRECTORIES_CHANGED] = { "broker", "log directories reported",
	                                      DETAIL_DIVIDES },
	[KMETA_CAUSE_UNCLEAN_ELECTION] = { NULL, "out-of-sync replica elected leader",
	                                   DETAIL_REPLACES },
	[KMETA_CAUSE_LEADERS_LOST] = { NULL, "leader lost", DETAIL_DIVIDES },
	[KMETA_CAUSE_LEADERS_MOVED] = { NULL, "leader changed", DETAIL_DIVIDES },
	[KMETA_CAUSE_LEADERS_PREFERRED] = { NULL, "preferred leader elected", DETAIL_DIVIDES },
	[KMETA_CAUSE_REPLICAS_REORDERED] = { NULL, "replicas reordered", DETAIL_DIVIDES },
	[KMETA_CAUSE_TOPIC_MADE] = { "topic", "created", DETAIL_UNUSED },
	[KMETA_CAUSE_TOPIC_MADE_AGAIN] = { "topic", "recreated", DETAIL_UNUSED },
	[KMETA_CAUSE_TOPIC_GROWN] = { "topic", "partitions added", DETAIL_OF_ONE },
	[KMETA_CAUSE_TOPIC_DELETED] = { "topic", "deleted", DETAIL_UNUSED },
	[KMETA_CAUSE_QUOTA] = { "quota", NULL, DETAIL_UNUSED },
	[KMETA_CAUSE_ACL_ADDED] = { "principal", "added", DETAIL_UNUSED },
	[KMETA_CAUSE_ACL_REMOVED] = { "principal", "removed", DETAIL_UNUSED },
	[KMETA_CAUSE_SCRAM_SET] = { "user", NULL, DETAIL_UNUSED },
	[KMETA_CAUSE_SCRAM_REMOVED] = { "user", "SCRAM credential removed", DETAIL_UNUSED },
	[KMETA_CAUSE_TOKEN_SET] = { "delegation token", "issued or renewed", DETAIL_UNUSED },
	[KMETA_CAUSE_TOKEN_REMOVED] = { "delegation token", "removed", DETAIL_UNUSED },
	[KMETA_CAUSE_FEATURE] = { "feature", "changed", DETAIL_REPLACES },
};

/* The path of a config has its type before the name, and that is the noun. */
static void name_entity_of_deed(struct draft *d, const struct kmeta_story_event *e)
{
	struct kmeta_bytes path = bytes_of(e->about);
	struct kmeta_bytes noun = bytes_of(deeds[e->cause].noun ? deeds[e->cause].noun : "");

	bytes_take_until(&path, '/');
	if (e->cause == KMETA_CAUSE_SETTING)
		noun = bytes_take_until(&path, '/');
	buffer_add(&d->key, noun.data, noun.size);
	d->noun_size = noun.size;
	path = noun.size ? path : e->topic;
	buffer_add(&d->name, path.data, path.size);
}

static void describe_assignment(struct draft *d, const struct event_facts *f)
{
	buffer_format(&d->key, "%.*s%s%.*s", (int)f->name.size, f->name.at,
	              f->is_removal ? " removed" : "=", (int)f->value.size,
	              f->value.size ? f->value.at : "");
	if (f->past == PAST_OTHER && f->is_removal)
		buffer_format(&d->detail, "%.*s removed, was %.*s", (int)f->name.size, f->name.at,
		              (int)f->former.size, f->former.at);
	else if (f->past == PAST_OTHER)
		buffer_format(&d->detail, "%.*s %.*s -> %.*s", (int)f->name.size, f->name.at,
		              (int)f->former.size, f->former.at, (int)f->value.size, f->value.at);
}

/* An ACL that opens or closes much must not hide among those of other principals. */
static void describe_acl_deed(struct draft *d, const struct acl_rule *rule)
{
	const struct acl_entry *acl = &rule->entry;

	d->name.size = 0;
	if (!rule->operations) {
		buffer_text(&d->key, " (content unknown)");
		return;
	}
	acl_rule_set(d->rules, acl, rule->operations);
	acl_rule_put(&d->name, rule);
	if (acl->permission != ACL_ALLOW || bytes_are(acl->resource.name, "*") ||
	    bytes_are(acl->principal, "User:*"))
		buffer_add(&d->key, acl->principal.data, acl->principal.size);
}

static const char *words_of_deed(const struct episodes *s)
{
	static const char *const credentials[] = {
		[PAST_ABSENT] = "SCRAM credential created",
		[PAST_UNKNOWN] = "SCRAM credential written (previous value unknown)",
		[PAST_SAME] = "SCRAM credential unchanged",
		[PAST_OTHER] = "SCRAM credential set again"
	};
	const struct kmeta_story_event *e = s->event;

	if (e->cause == KMETA_CAUSE_SCRAM_SET)
		return credentials[s->facts->past];
	if (*e->detail && deeds[e->cause].detail == DETAIL_REPLACES)
		return e->detail;
	return deeds[e->cause].words ? deeds[e->cause].words : kmeta_cause_meaning(e->cause);
}

static void describe_deed(struct draft *d, const struct episodes *s)
{
	const struct kmeta_story_event *e = s->event;

	name_entity_of_deed(d, e);
	if (e->cause == KMETA_CAUSE_SETTING || e->cause == KMETA_CAUSE_QUOTA) {
		describe_assignment(d, s->facts);
		return;
	}
	buffer_text(&d->key, words_of_deed(s));
	if (e->cause == KMETA_CAUSE_ACL_ADDED || e->cause == KMETA_CAUSE_ACL_REMOVED) {
		describe_acl_deed(d, &s->facts->acl);
	} else if (e->cause == KMETA_CAUSE_TOPIC_MADE || e->cause == KMETA_CAUSE_TOPIC_MADE_AGAIN) {
		buffer_format(&d->detail, "%s with ", words_of_deed(s));
		names_put_count(&d->detail, s->facts->partitions, "partition", "partitions");
		buffer_format(&d->detail, ", RF %lld", (long long)s->facts->replicas);
	} else if (e->cause == KMETA_CAUSE_TOPIC_DELETED && *e->detail) {
		buffer_format(&d->detail, "deleted (%s)", e->detail);
	} else if (deeds[e->cause].detail == DETAIL_OF_ONE) {
		buffer_text(&d->detail, e->detail);
	} else if (deeds[e->cause].detail == DETAIL_DIVIDES && *e->detail) {
		buffer_format(&d->key, " (%s)", e->detail);
	}
}

/* ---- groups ---- */

static bool has_same_key(const void *draft, const void *key)
{
	return bytes_equal(kmeta_buffer_bytes(&((const struct draft *)draft)->key),
	                   kmeta_buffer_bytes(key));
}

static bool has_same_name(const void *draft, const void *name)
{
	return bytes_equal(kmeta_buffer_bytes(&((const struct draft *)draft)->name),
	                   kmeta_buffer_bytes(name));
}

static uint64_t hash_of_text(const struct episodes *s, const struct kmeta_buffer *text)
{
	return table_hash((uintptr_t)s, text->at, text->size);
}

static void add_rule(struct draft *group, const struct acl_rule *rule)
{
	size_t i = 0;

	while (i < NAMED && group->rules[i].operations && !acl_rule_join(&group->rules[i], rule))
		i++;
	group->has_more_rules |= i == NAMED;
	if (i < NAMED && !group->rules[i].operations)
		acl_rule_set(&group->rules[i], &rule->entry, rule->operations);
}

/* Adds the entity of "one", which may be the group itself. */
static void add_member(struct draft *group, const struct draft *one)
{
	const struct kmeta_bytes name = one->rules->operations ? one->rules->entry.principal
	                                                       : kmeta_buffer_bytes(&one->name);
	const size_t before = group->names.table.count;

	byte_set_add(&group->names, name);
	if (group->names.table.count > before && before < NAMED) {
		buffer_text(&group->shown, before ? ", " : "");
		buffer_add(&group->shown, name.data, name.size);
	}
	if (one->rules->operations)
		add_rule(group, one->rules);
	if (one != group)
		group->detail.size = 0;
	group->count++;
}

/* Returns the group of a draft, which is the draft itself if it begins one. NULL: out of memory. */
static struct draft *find_group(struct episodes *s, struct draft *d, int64_t time)
{
	const uint64_t hash = hash_of_text(s, &d->key);
	struct draft *group = table_find(&s->groups, hash, has_same_key, &d->key);

	if (group && kmeta_time_span(group->end_time, time) <= SHORT_PAUSE) {
		add_member(group, d);
		return group;
	}
	if (!draft_keep(s, d))
		return NULL;
	if (group)
		table_replace(&s->groups, hash, group, d);
	else
		s->failed |= !table_add(&s->groups, hash, d);
	add_member(d, d);
	return d;
}

/* ---- changes that a later one may undo ---- */

static struct draft *find_waiting(const struct episodes *s, const struct kmeta_buffer *name)
{
	return table_find(&s->waiting, hash_of_text(s, name), has_same_name, name);
}

static void stop_waiting(struct episodes *s, const struct draft *d)
{
	if (d && find_waiting(s, &d->name) == d)
		table_drop(&s->waiting, hash_of_text(s, &d->name), d);
}

static void count_short_life(struct episodes *s, struct draft *d)
{
	struct draft *routine = draft_of_routine(s, ROUTINE_TOPICS);
	size_t common = 0;

	if (routine && !routine->count++)
		buffer_add(&routine->name, d->name.at, d->name.size);
	while (routine && common < MIN(routine->name.size, d->name.size) &&
	       routine->name.at[common] == d->name.at[common])
		common++;
	if (routine)
		routine->name.size = common;
	draft_merge(s, routine, d);
}

/* The first ones keep their own lines, unless many follow. */
static void take_short_life(struct episodes *s, struct draft *d)
{
	s->short_lives[s->short_lives_count++] = d;
	if (s->short_lives_count < MANY_SHORT_LIVES && !s->routines[ROUTINE_TOPICS])
		return;
	for (size_t i = 0; i < s->short_lives_count; i++)
		count_short_life(s, s->short_lives[i]);
	s->short_lives_count = 0;
}

static void release_oldest(struct episodes *s)
{
	struct draft *d = s->oldest_waiting, *into;

	s->oldest_waiting = d->next_waiting;
	s->waiting_count--;
	stop_waiting(s, d);
	if (d->is_undone && d->cause != KMETA_CAUSE_ACL_REMOVED) {
		take_short_life(s, d);
		return;
	}
	into = d->is_undone ? draft_of_routine(s, ROUTINE_ACLS)
	                    : find_group(s, d, d->episode.first_time);
	if (into && d->is_undone)
		into->count++;
	if (into != d)
		draft_merge(s, into, d);
}

static void begin_waiting(struct episodes *s, struct draft *d)
{
	stop_waiting(s, find_waiting(s, &d->name));
	s->failed |= !table_add(&s->waiting, hash_of_text(s, &d->name), d);
	*(s->oldest_waiting ? &s->newest_waiting->next_waiting : &s->oldest_waiting) = d;
	s->newest_waiting = d;
	s->waiting_count++;
	draft_take(s, d);
}

/* True if the current event, which "d" describes, deletes a new topic or restores a removed ACL. */
static bool undoes_waiting(struct episodes *s, const struct draft *d)
{
	const bool is_acl = s->event->cause == KMETA_CAUSE_ACL_ADDED;
	struct draft *first = is_acl || s->event->cause == KMETA_CAUSE_TOPIC_DELETED
	                              ? find_waiting(s, &d->name)
	                              : NULL;

	if (!draft_is_within(s, first, is_acl ? BRIEF : SHORT_LIFE) ||
	    is_acl != (first->cause == KMETA_CAUSE_ACL_REMOVED))
		return false;
	stop_waiting(s, first);
	first->is_undone = true;
	draft_take(s, first);
	return true;
}

/* ---- all changes ---- */

struct draft *deeds_take(struct episodes *s)
{
	const enum kmeta_cause cause = s->event->cause;
	struct draft *d = draft_new(s, DRAFT_CHANGE), *group = NULL;
	bool may_be_routine;

	while (s->oldest_waiting && (s->waiting_count >= MOST_WAITING ||
	                             !draft_is_within(s, s->oldest_waiting, SHORT_LIFE)))
		release_oldest(s);
	if (!d)
		return NULL;
	describe_deed(d, s);
	may_be_routine = d->name.size && !draft_event_has_harm(s);
	if (may_be_routine &&
	    (cause == KMETA_CAUSE_TOPIC_MADE || cause == KMETA_CAUSE_TOPIC_MADE_AGAIN ||
	     cause == KMETA_CAUSE_ACL_REMOVED)) {
		begin_waiting(s, d);
		return NULL;
	}
	if (!may_be_routine || !undoes_waiting(s, d)) {
		group = find_group(s, d, s->event->first_time);
		draft_take(s, group);
	}
	if (group != d)
		draft_merge(s, NULL, d);
	return group;
}

void deeds_finish(struct episodes *s)
{
	while (s->oldest_waiting)
		release_oldest(s);
	while (s->short_lives_count) {
		struct draft *d = s->short_lives[--s->short_lives_count];

		add_member(d, d);
		if (!draft_keep(s, d))
			draft_free(d);
	}
}

void deeds_release(struct episodes *s)
{
	for (struct draft *d; (d = s->oldest_waiting); draft_free(d))
		s->oldest_waiting = d->next_waiting;
	for (size_t i = 0; i < s->short_lives_count; i++)
		draft_free(s->short_lives[i]);
	table_release(&s->groups);
	table_release(&s->waiting);
}
