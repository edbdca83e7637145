/* SPDX-License-Identifier: Apache-2.0 */
/* summary_fields.c: describes the changed fields of an entity in a few words. */
#include "cluster/changes/summary_parts.h"
#include "cluster/state/settings.h"
#include "core/base/levels.h"
#include "core/print/entity.h"
#include "core/print/forms.h"
#include "core/print/scalar.h"
#include "core/print/text_strings.h"
#include "core/print/text_values.h"
#include "core/print/text_words.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* Fields whose values say less than the reason why they change. */
static const struct phrase {
	const char *field, *text, *when_false;
} phrases[] = {
	{ "incarnationId", "restarted", NULL },
	{ "brokerEpoch", "registered again", NULL },
	{ "features", "supported features changed", NULL },
	{ "fenced", "fenced", "unfenced" },
	{ "inControlledShutdown", "in controlled shutdown", "no longer in controlled shutdown" },
	{ "salt", "set again with a new salt", NULL },
	{ "storedKey", "password changed", NULL },
	{ "serverKey", "password changed", NULL },
};

/* A throttle lists every replica of a topic, and a long list says no more than its length. */
static void count_throttled(struct kmeta_buffer *value)
{
	enum { MOST_LISTED = 20 };
	size_t count = 0;

	for (struct kmeta_bytes list = kmeta_buffer_bytes(value); list.size;)
		count += bytes_take_until(&list, ',').size > 0;
	if (count <= MOST_LISTED)
		return;
	value->size = 0;
	buffer_format(value, "(%zu replicas)", count);
}

/* Writes one side of a field to s->values, and appends its JSON to s->data. */
static void describe_side(struct summary *s, size_t side, const struct kmeta_entity *entity,
                          const struct kmeta_field *field, struct kmeta_bytes name)
{
	struct kmeta_buffer *value = &s->values[side];
	int64_t whole;

	value->size = 0;
	if (!entity || !field) {
		buffer_text(&s->data, entity && entity->unknown ? UNKNOWN_JSON : "null");
		return;
	}
	kmeta_field_text(value, entity->fields, field, s->flags);
	s->text.failed |= value->failed;
	if (field->schema->kind == KMETA_STRUCT ||
	    text_words(entity->fields->schema->name, field->schema->name))
		scalar_string(&s->data, kmeta_buffer_bytes(value));
	else if (entity->kind == KMETA_QUOTA && filter_decimal(value->at, value->size, &whole))
		buffer_integer(&s->data, whole);
	else
		kmeta_field_json(&s->data, entity->fields, field, s->flags);
	if (entity->kind == KMETA_FEATURE)
		level_put_name(value, fields_bytes(entity->fields, "name"), field->value.integer);
	else if (entity->kind == KMETA_CONFIG && config_lists_throttled(name))
		count_throttled(value);
	else
		form_add_unit(value, 0, name);
}

/* "is_member": the value can be removed while its owner remains. */
static void put_changed_value(struct summary *s, bool is_member, struct kmeta_bytes name)
{
	const struct kmeta_bytes was = kmeta_buffer_bytes(&s->values[0]),
				 is = kmeta_buffer_bytes(&s->values[1]);

	text_string(&s->text, name);
	if (!was.size)
		buffer_format(&s->text, "=%.*s", (int)is.size, is.data);
	else if (!is.size)
		buffer_format(&s->text, is_member ? " removed, was %.*s" : "=%.*s", (int)was.size,
		              was.data);
	else if (!kmeta_bytes_compare(was, is))
		buffer_text(&s->text, " changed");
	else
		buffer_format(&s->text, " %.*s -> %.*s", (int)was.size, was.data, (int)is.size,
		              is.data);
}

static const struct phrase *phrase_of_field(const char *name)
{
	for (size_t i = 0; i < COUNT(phrases); i++)
		if (!strcmp(phrases[i].field, name))
			return &phrases[i];
	return NULL;
}

/* The keys depend on the salt and the iterations too, so only with equal ones they show a new password. */
static const struct phrase *phrase_of_credential(const struct kmeta_change *change,
                                                 const struct phrase *of_field)
{
	static const struct phrase unknown = { "",
		                               "set; the user may be new (previous state unknown)",
		                               NULL },
				   again = { "", "set again", NULL };
	const struct kmeta_fields *was = change->before->fields, *is = change->after->fields;

	if (change->before->unknown)
		return &unknown;
	if (!bytes_equal(fields_bytes(was, "salt"), fields_bytes(is, "salt")))
		return phrase_of_field("salt");
	return fields_integer(was, "iterations", 0) == fields_integer(is, "iterations", 0)
	               ? of_field
	               : &again;
}

/* A new epoch is that of a restart, unless the incarnation is known to be the same. */
static bool is_restart(const struct kmeta_change *change, const struct field_pair *previous)
{
	static const char field[] = "incarnationId";

	return (previous && !strcmp(previous->schema->name, field)) ||
	       kmeta_entity_is_unknown(change->before, field) ||
	       kmeta_entity_is_unknown(change->after, field);
}

static bool differs_between_clusters(const struct kmeta_entity *entity, struct kmeta_bytes field)
{
	return entity->kind == KMETA_SCRAM || bytes_are(field, "incarnationId") ||
	       bytes_are(field, "brokerEpoch");
}

/* A node that was added or removed is described without its IDs, epoch and unset flags. */
static bool is_worth_a_clause(const struct kmeta_field *field, const struct phrase *phrase)
{
	if (field->schema->kind == KMETA_BOOL)
		return field->value.integer;
	return !phrase && field->schema->kind != KMETA_UUID && text_is_telling(field);
}

/*
 * Ends a clause. For a config or quota, which has a "name", the same new value is the same change,
 * whatever the old ones were. Throttles list each topic's own replicas. Without any value, only the
 * same words are the same change.
 */
static void end_clause(struct summary *s, struct summary_entry *entry,
                       const struct kmeta_change *change, struct kmeta_bytes name)
{
	struct summary_item *clause;
	const struct kmeta_fields *was = change->before ? change->before->fields : NULL,
				  *is = change->after ? change->after->fields : NULL;
	const char *key;

	/* Each clause has the mark, since it may join a group without the others. */
	if (entry->lacks_topic)
		buffer_text(&s->text, ", topic unknown");
	clause = summary_append(s, &entry->clauses);
	if (!clause || !*clause->text || !name.size || !s->may_delete)
		return;
	clause->risk = risk_of_value(s->may_delete, was, is);
	if (entry->lacks_topic || (!s->values[0].size && !s->values[1].size))
		return;
	text_string(&s->text, name);
	key = summary_keep(s, &s->text);
	if (strstr(key, "throttled.replicas")) {
		buffer_format(&s->text, "%s %s", key, is ? "set" : "removed");
	} else {
		clause->family = key;
		clause->former = summary_keep(s, &s->values[0]);
		clause->value = summary_keep(s, &s->values[1]);
		buffer_format(&s->text, "%s=%s", key, clause->value);
	}
	clause->shape = summary_keep(s, &s->text);
}

/* For an entity with unknown values that only one state has. */
static void add_unknown_clause(struct summary *s, struct summary_entry *entry,
                               const struct kmeta_change *change, struct kmeta_bytes name,
                               bool is_named)
{
	s->values[0].size = s->values[1].size = 0;
	if (is_named)
		text_string(&s->text, name);
	buffer_text(&s->text, !is_named                    ? "details unknown"
	                      : change->after              ? " may be set, value unknown"
	                      : change_is_unproven(change) ? " possibly removed"
	                                                   : " removed, previous value unknown");
	/* The clause has no fields, so only its text tells a program that values are unknown. */
	if (change_is_unproven(change) && s->is_for_json)
		buffer_text(&s->text, ", previous value unknown");
	end_clause(s, entry, change, name);
}

void summary_add_fields(struct summary *s, struct summary_entry *entry,
                        const struct kmeta_change *change)
{
	const struct kmeta_entity *entity = kmeta_change_entity(change);
	const char *label = entity->kind == KMETA_CONFIG  ? "name"
	                    : entity->kind == KMETA_QUOTA ? "key"
	                                                  : NULL;
	const bool has_both = change->before && change->after;
	struct field_pair pairs[CHANGE_FIELDS];
	const size_t count =
		change_known_fields(change, has_both ? s->ignored : NULL, pairs, &s->text.failed);

	if (!has_both && entity->unknown && !entry->hides_configs)
		add_unknown_clause(s, entry, change,
		                   label ? fields_bytes(entity->fields, label) : bytes_of(""),
		                   label);
	for (const struct field_pair *p = pairs; p < pairs + count; p++) {
		const struct kmeta_bytes name =
			label ? fields_bytes(entity->fields, label) : bytes_of(p->schema->name);
		const struct kmeta_field *field = p->after ? p->after : p->before;
		const struct phrase *phrase = phrase_of_field(p->schema->name);

		if ((s->by_name && phrase && differs_between_clusters(entity, name)) ||
		    !(has_both || label || is_worth_a_clause(field, phrase)))
			continue;
		scalar_string(&s->data, name);
		buffer_text(&s->data, ":[");
		describe_side(s, 0, change->before, p->before, name);
		buffer_char(&s->data, ',');
		describe_side(s, 1, change->after, p->after, name);
		buffer_char(&s->data, ']');
		if (has_both && bytes_are(name, "brokerEpoch") &&
		    is_restart(change, p > pairs ? p - 1 : NULL))
			phrase = phrase_of_field("incarnationId");
		if (phrase && entity->kind == KMETA_SCRAM && has_both)
			phrase = phrase_of_credential(change, phrase);
		if (phrase)
			buffer_text(&s->text, phrase->when_false && !field->value.integer
			                              ? phrase->when_false
			                              : phrase->text);
		else if (!entry->hides_configs && !s->text.failed)
			put_changed_value(s, label || has_both, name);
		if (!phrase && has_both && !p->before && change->before->unknown &&
		    entry->sign == SIGN_CHANGED)
			buffer_text(&s->text, ", previous value unknown");
		end_clause(s, entry, change, label ? name : bytes_of(""));
	}
}
