/* SPDX-License-Identifier: Apache-2.0 */
/* change.c: describes a deliberate change, or any other event that is neither incident nor routine. */
#include <stdlib.h>

#include "cluster/episodes/kinds.h"
#include "core/print/text_strings.h"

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
	[KMETA_CAUSE_VOTERS_CHANGED] = { NULL, "the voters were set", DETAIL_DIVIDES },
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

/* Causes that are in the family of another one, since they change the same items. */
static const struct kinship {
	enum kmeta_cause cause, family;
	bool is_removal;
} kinships[] = {
	{ KMETA_CAUSE_CONTROLLER_UNREGISTERED, KMETA_CAUSE_CONTROLLER_REGISTERED, true },
	{ KMETA_CAUSE_BROKER_UNREGISTERED, KMETA_CAUSE_BROKER_REGISTERED, true },
	{ KMETA_CAUSE_TOPIC_MADE_AGAIN, KMETA_CAUSE_TOPIC_MADE, false },
	{ KMETA_CAUSE_TOPIC_DELETED, KMETA_CAUSE_TOPIC_MADE, true },
	{ KMETA_CAUSE_ACL_REMOVED, KMETA_CAUSE_ACL_ADDED, true },
	{ KMETA_CAUSE_SCRAM_REMOVED, KMETA_CAUSE_SCRAM_SET, true },
	{ KMETA_CAUSE_TOKEN_REMOVED, KMETA_CAUSE_TOKEN_SET, true },
};

static struct kinship kinship_of(enum kmeta_cause cause)
{
	for (size_t i = 0; i < COUNT(kinships); i++)
		if (kinships[i].cause == cause)
			return kinships[i];
	return (struct kinship){ cause, cause, false };
}

/* ---- the line ---- */

static void put_acls(struct kmeta_buffer *out, const struct change *c)
{
	const struct change_group *g = &c->group;
	const bool are_many = g->has_unnamed || g->count > GROUP_NAMED;

	names_put_count(out, (int64_t)g->changes, "ACL", "ACLs");
	buffer_format(out, " %s", g->is_varied ? "added or removed" : g->value);
	if (!c->first.acl) {
		buffer_text(out, " (content unknown)");
		return;
	}
	if (are_many && g->entities > 1)
		buffer_format(out, " for %zu principals", g->entities);
	buffer_text(out, ": ");
	if (group_put_members(out, g) < g->count || g->has_unnamed)
		buffer_text(out, "; ...");
}

/* The names of many follow the change, which a narrow screen would otherwise cut off. */
static bool has_names_last(const struct change *c)
{
	return *c->noun && (c->group.entities > GROUP_NAMED || c->group.is_varied);
}

static void put_changed_entities(struct kmeta_buffer *out, const struct change *c)
{
	const size_t count = c->group.entities;

	if (has_names_last(c))
		buffer_format(out, "%zu ", count);
	buffer_format(out, "%s%s", c->noun, count > 1 && !text_ends_with(c->noun, "s") ? "s" : "");
	if (has_names_last(c))
		return;
	buffer_char(out, ' ');
	group_put_members(out, &c->group);
}

/* Several events about one topic may have changed the same partition. */
static void put_changed_partitions(struct kmeta_buffer *out, const struct change *c)
{
	buffer_text(out, c->group.changes > c->group.entities ? "up to " : "");
	phrase_partitions(out, c->partitions, c->group.entities == 1 ? c->first.name : NULL);
}

static void put_what_changed(struct kmeta_buffer *out, const struct change *c)
{
	const struct change_group *g = &c->group;
	const int64_t life = kmeta_time_span(c->draft.episode.first_time, c->draft.active_time);

	if (*c->key)
		group_put_values(out, g, c->key);
	else if (g->is_varied)
		buffer_text(out, *c->noun ? "changed repeatedly" : kmeta_cause_meaning(c->cause));
	else
		buffer_text(out, g->changes == 1 && *c->detail ? c->detail : g->value);
	if (c->is_undone && life < SECOND)
		buffer_text(out, "; deleted at once");
	else if (c->is_undone)
		phrase_span(out, "; deleted after ", life);
	if (g->changes > g->entities && (*c->noun || !c->partitions))
		buffer_format(out, " (%zu times in all)", g->changes);
}

static void put_deed(struct kmeta_buffer *out, const struct draft *d)
{
	const struct change *c = (const struct change *)d;
	size_t named;

	if (c->family_cause == KMETA_CAUSE_ACL_ADDED) {
		put_acls(out, c);
		return;
	}
	if (*c->noun)
		put_changed_entities(out, c);
	else if (c->partitions)
		put_changed_partitions(out, c);
	buffer_text(out, out->size ? ": " : "");
	put_what_changed(out, c);
	if (!has_names_last(c))
		return;
	buffer_text(out, "; ");
	named = group_put_members(out, &c->group);
	if (named < c->group.entities)
		buffer_format(out, " and %zu more", c->group.entities - named);
}

static void release_change(struct draft *d)
{
	free(((struct change *)d)->texts);
	group_release(&((struct change *)d)->group);
}

static const struct draft_kind change_kind = { "change", sizeof(struct change), put_deed, NULL,
	                                       release_change };

/* ---- the texts of the current event ---- */

/* The path of a config has its type before the name, and that is the noun. */
static struct kmeta_bytes split_about(const struct kmeta_story_event *e, struct kmeta_bytes *name)
{
	*name = bytes_of(e->about);
	bytes_take_until(name, '/');
	if (e->cause == KMETA_CAUSE_SETTING)
		return bytes_take_until(name, '/');
	return bytes_of(deeds[e->cause].noun ? deeds[e->cause].noun : "");
}

static void write_deed_noun(struct kmeta_buffer *out, const struct episodes *s)
{
	struct kmeta_bytes name;
	const struct kmeta_bytes noun = split_about(s->event, &name);

	buffer_add(out, noun.data, noun.size);
}

static void write_deed_name(struct kmeta_buffer *out, const struct episodes *s)
{
	struct kmeta_bytes name;

	if (s->facts->acl.operations)
		text_string(out, s->facts->acl.entry.principal);
	else if (split_about(s->event, &name).size)
		buffer_add(out, name.data, name.size);
	else if (s->event->topic.size)
		text_string(out, s->event->topic);
}

static void write_deed_item(struct kmeta_buffer *out, const struct episodes *s)
{
	if (s->facts->acl.operations)
		acl_rule_put(out, &s->facts->acl);
	else
		write_deed_name(out, s);
}

static void write_deed_key(struct kmeta_buffer *out, const struct episodes *s)
{
	buffer_append(out, &s->facts->name);
}

static void write_deed_former(struct kmeta_buffer *out, const struct episodes *s)
{
	buffer_append(out, &s->facts->former);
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
	/* The cost says that records may be lost. */
	if (e->cause == KMETA_CAUSE_UNCLEAN_ELECTION && s->harm->loss == RECORDS_OF_DOUBTED_LEADER)
		return "the last leader restarted with a log directory missing, so its replica may be empty";
	if (*e->detail && deeds[e->cause].detail == DETAIL_REPLACES)
		return e->detail;
	return deeds[e->cause].words ? deeds[e->cause].words : kmeta_cause_meaning(e->cause);
}

static void write_deed_value(struct kmeta_buffer *out, const struct episodes *s)
{
	if (s->facts->name.size) {
		buffer_append(out, &s->facts->value);
		return;
	}
	buffer_text(out, words_of_deed(s));
	if (deeds[s->event->cause].detail == DETAIL_DIVIDES && *s->event->detail)
		buffer_format(out, " (%s)", s->event->detail);
}

static void write_deed_detail(struct kmeta_buffer *out, const struct episodes *s)
{
	const struct kmeta_story_event *e = s->event;

	if (e->cause == KMETA_CAUSE_TOPIC_MADE || e->cause == KMETA_CAUSE_TOPIC_MADE_AGAIN)
		buffer_format(out, "%s with %s, RF %lld", words_of_deed(s),
		              form_count(s->facts->partitions, "partition").at,
		              (long long)s->facts->replicas);
	else if (e->cause == KMETA_CAUSE_TOPIC_DELETED && *e->detail)
		buffer_format(out, "deleted (%s)", e->detail);
	else if (deeds[e->cause].detail == DETAIL_OF_ONE)
		buffer_text(out, e->detail);
}

/* The levels of two features have nothing in common. */
static void write_deed_family(struct kmeta_buffer *out, const struct episodes *s)
{
	buffer_text(out, kmeta_cause_name(kinship_of(s->event->cause).family));
	buffer_text(out, s->is_chosen ? "/" : "/not chosen/");
	buffer_text(out, s->facts->acl.operations ? "known/" : "");
	write_deed_noun(out, s);
	write_deed_key(out, s);
	if (s->event->cause == KMETA_CAUSE_FEATURE)
		write_deed_name(out, s);
}

/* An ACL that opens or closes much must not hide among those of other principals. */
static void write_deed_shape(struct kmeta_buffer *out, const struct episodes *s)
{
	buffer_integer(out, s->facts->risk);
	write_deed_value(out, s);
	if (s->facts->risk == RISK_SWEEPING)
		write_deed_name(out, s);
}

/* Copies all texts to one block, which begins with those of the ACL. False: out of memory. */
static bool keep_deed_texts(struct episodes *s, struct change *c)
{
	struct {
		const char **text;
		void (*write)(struct kmeta_buffer *out, const struct episodes *s);
		size_t at;
	} parts[] = {
		{ &c->family, write_deed_family, 0 },
		{ &c->shape, write_deed_shape, 0 },
		{ &c->item, write_deed_item, 0 },
		{ &c->noun, write_deed_noun, 0 },
		{ &c->key, write_deed_key, 0 },
		{ &c->detail, write_deed_detail, 0 },
		{ &c->first.name, write_deed_name, 0 },
		{ &c->first.value, write_deed_value, 0 },
		{ &c->first.former, write_deed_former, 0 },
	};
	struct kmeta_buffer *out = &s->scratch;

	buffer_set(out, c->acl.host);
	buffer_add(out, c->acl.resource.name.data, c->acl.resource.name.size);
	for (size_t i = 0; i < COUNT(parts); i++) {
		parts[i].at = out->size;
		parts[i].write(out, s);
		buffer_char(out, '\0');
	}
	if (out->failed || !(c->texts = malloc(out->size)))
		return false;
	memcpy(c->texts, out->at, out->size);
	for (size_t i = 0; i < COUNT(parts); i++)
		*parts[i].text = c->texts + parts[i].at;
	c->acl.principal = bytes_of(c->first.name);
	c->acl.host.data = (const uint8_t *)c->texts;
	c->acl.resource.name.data = c->acl.host.data + c->acl.host.size;
	return true;
}

struct change *change_new(struct episodes *s)
{
	const struct kinship kinship = kinship_of(s->event->cause);
	struct change *c = (struct change *)draft_new(s, &change_kind, &s->uncounted);

	if (!c)
		return NULL;
	c->draft.episode.lines.unfolded = true;
	c->group.seed = (uintptr_t)s;
	c->cause = kinship.cause;
	c->family_cause = kinship.family;
	c->is_removal = kinship.is_removal;
	c->partitions = c->first.partitions = s->event->effects.partitions;
	c->first.risk = s->facts->risk;
	c->first.operations = s->facts->acl.operations;
	if (c->first.operations) {
		c->acl = s->facts->acl.entry;
		c->first.acl = &c->acl;
	}
	s->failed |= !keep_deed_texts(s, c);
	return s->failed ? NULL : c;
}
