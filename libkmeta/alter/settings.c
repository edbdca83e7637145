/* SPDX-License-Identifier: Apache-2.0 */
/*
 * settings.c: writes the calls of kafka-configs, for settings and quotas. One call changes all
 * of a resource at once, since Kafka checks its settings together.
 */
#include <math.h>
#include <stdlib.h>

#include "base/chars.h"
#include "base/typed.h"
#include "alter/parts.h"
#include "print/scalar.h"
#include "print/secret.h"
#include "record/kind.h"
#include "state/snapshot.h"

/*
 * Values of their own come before the defaults change, and go after that. So no topic inherits, in
 * between, a value that it has in neither state.
 */
enum stage { OWN_OF_TOPICS, OWN_OF_BROKERS, DEFAULTS, BROKERS_INHERIT, TOPICS_INHERIT, OTHERS };

struct edit {
	enum stage stage;
	size_t number;             /* in the order of the walks */
	struct kmeta_bytes entity; /* the options that name it, for the shell */
	struct kmeta_bytes name, value, comment;
	bool is_removed, needs_file;
	const char *risk; /* NULL: none */
};

struct edits {
	struct edit *at;
	size_t count, capacity;
};

static void add_edit(struct alter *a, struct edits *edits, struct edit edit)
{
	struct edit *at = array_room(edits->at, &edits->capacity, edits->count + 1, sizeof(*at));

	a->failed |= !at;
	if (!at)
		return;
	edit.number = edits->count;
	edit.name = alter_keep(a, edit.name);
	edits->at = at;
	at[edits->count++] = edit;
}

/* A name without bytes is the default. */
static void put_entity_options(struct alter *a, const char *type, struct kmeta_bytes name)
{
	buffer_format(&a->scratch, " --entity-type=%s", type);
	if (name.size)
		alter_word(a, &a->scratch, "--entity-name=", name);
	else
		buffer_text(&a->scratch, " --entity-default");
}

/* ---- settings ---- */

static const char *entity_type_of(int64_t resource)
{
	return resource == RESOURCE_TOPIC            ? "topics"
	       : resource == RESOURCE_BROKER         ? "brokers"
	       : resource == RESOURCE_CLIENT_METRICS ? "client-metrics"
	       : resource == RESOURCE_GROUP          ? "groups"
	                                             : NULL;
}

/* True if the running cluster has an entity whose field is not 0. Its key is in "scratch". */
static bool has_field_set(struct alter *a, enum kmeta_entity_kind kind, const char *field)
{
	const struct item *item =
		a->scratch.failed ? NULL
				  : image_item(a->from, kind, kmeta_buffer_bytes(&a->scratch));
	struct snapshot view = { .image = a->from, .flags = KMETA_WALK_NEWEST };
	struct kmeta_finding ignored; /* out of memory */
	struct kmeta_entity entity;
	const bool is_set = item && snapshot_item(&view, item, &entity, &ignored) == KMETA_OK &&
	                    alter_number(&entity, field);

	snapshot_release(&view);
	return is_set;
}

/* The tool sends the settings of a broker to that broker. */
static bool is_running_broker(struct alter *a, struct kmeta_bytes name)
{
	int64_t id;

	if (!typed_number(name, &id) || id < 0 || id > INT32_MAX ||
	    !image_has_node(a->from, KMETA_BROKER, (int32_t)id))
		return false;
	a->scratch.size = 0;
	image_key_number(&a->scratch, id);
	return !has_field_set(a, KMETA_BROKER, "fenced");
}

/* With eligible leader replicas, the cluster must have this setting, and no broker its own. */
static bool is_fixed_min_isr(struct alter *a, const struct alter_setting *s)
{
	if (s->type != RESOURCE_BROKER || !bytes_are(s->name, MIN_ISR_SETTING) ||
	    (!s->resource.size && s->after.data))
		return false;
	a->scratch.size = 0;
	image_key_text(&a->scratch, bytes_of("eligible.leader.replicas.version"));
	return has_field_set(a, KMETA_FEATURE, "featureLevel");
}

/* NULL: a call can make the change. */
static const char *setting_obstacle(struct alter *a, const struct alter_setting *s,
                                    const struct kmeta_entity *after)
{
	if (!entity_type_of(s->type) || !alter_is_name(s->name) ||
	    (!alter_is_word(s->resource) && (s->resource.size || s->type != RESOURCE_BROKER)))
		return "kafka-configs does not take it";
	if (s->type == RESOURCE_BROKER && s->resource.size && !is_running_broker(a, s->resource))
		return "no such broker is running";
	if (is_fixed_min_isr(a, s))
		return "Kafka refuses this while it keeps eligible leader replicas";
	if (after && alter_is_obsolete(a, after))
		return "Kafka 4 has no such setting";
	if (after && secret_is_config(after->fields) && !a->options->shows_secrets)
		return "its value is hidden without --show-secrets";
	return NULL;
}

/* --add-config drops brackets and blanks at the ends, and every process can read it. */
static bool needs_file(const struct kmeta_entity *setting)
{
	const struct kmeta_bytes value = alter_text(setting, "value");

	return secret_is_config(setting->fields) ||
	       (value.size && (!scalar_is_simple(value) || memchr(value.data, '[', value.size) ||
	                       memchr(value.data, ']', value.size)));
}

static enum stage stage_of(struct alter *a, const struct alter_setting *s)
{
	const bool waits = alter_waits_for_default(a, s);

	if (s->type == RESOURCE_TOPIC)
		return waits ? TOPICS_INHERIT : OWN_OF_TOPICS;
	if (s->type == RESOURCE_BROKER)
		return !s->resource.size ? DEFAULTS : waits ? BROKERS_INHERIT : OWN_OF_BROKERS;
	return OTHERS;
}

/* Takes out of a change of a topic's setting what is not for kafka-configs. */
static void narrow_to_topic(struct alter *a, struct kmeta_bytes topic, struct kmeta_change *change)
{
	const enum alter_fate fate = alter_fate(a, topic);

	if (fate == FATE_CHANGED && alter_has_kind(a, KMETA_CONFIG))
		return;
	change->before = NULL;
	if (fate != FATE_CREATED || (change->after && alter_is_given_at_creation(a, change->after)))
		change->after = NULL;
}

static struct kmeta_bytes value_if_set(struct alter *a, const struct kmeta_entity *setting)
{
	return setting ? alter_keep(a, alter_text(setting, "value")) : (struct kmeta_bytes){ 0 };
}

static void see_setting(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_entity *e = kmeta_change_entity(pair);
	struct alter_setting s = { .type = alter_number(e, "resourceType"),
		                   .resource = alter_text(e, "resourceName"),
		                   .name = alter_text(e, "name") };
	struct kmeta_change change = alter_narrow(a, pair);
	struct edit edit = { .name = s.name };
	const char *obstacle;

	if (s.type == RESOURCE_TOPIC)
		narrow_to_topic(a, s.resource, &change);
	if (!alter_differs(&change) ||
	    (s.type != RESOURCE_TOPIC && !alter_has_kind(a, KMETA_CONFIG)))
		return;
	s.before = value_if_set(a, pair->before);
	s.after = edit.value = value_if_set(a, change.after);
	edit.comment = alter_describe(a, &change);
	obstacle = setting_obstacle(a, &s, change.after);
	if (obstacle) {
		alter_limit(a, edit.comment, "%s", obstacle);
		return;
	}
	if (s.type == RESOURCE_TOPIC)
		byte_set_add(&a->touched, s.resource);
	edit.stage = stage_of(a, &s);
	edit.risk = alter_risk(a, &s);
	edit.is_removed = !change.after;
	edit.needs_file = change.after && needs_file(change.after);
	a->scratch.size = 0;
	put_entity_options(a, entity_type_of(s.type), s.resource);
	edit.entity = alter_keep(a, kmeta_buffer_bytes(&a->scratch));
	add_edit(a, context, edit);
}

/* ---- quotas ---- */

/* Leaves the options in "scratch". False: the tool has none for this entity. */
static bool put_quota_options(struct alter *a, const struct kmeta_entity *quota)
{
	static const char *const types[][2] = { { "user", "users" },
		                                { "client-id", "clients" },
		                                { "ip", "ips" } };
	const struct kmeta_field *parts = kmeta_fields_find(quota->fields, "entity");
	int64_t named = 0;

	a->scratch.size = 0;
	for (size_t t = 0; t < sizeof(types) / sizeof(types[0]); t++)
		for (const struct kmeta_field *p = parts + 1; p < parts + parts->span;
		     p += p->span) {
			const struct kmeta_field *type = p + 1, *name = p + 2;
			const bool is_default = name->flags & KMETA_VALUE_NULL;

			if (!bytes_are(type->value.bytes, types[t][0]) ||
			    (!is_default && !alter_is_word(name->value.bytes)))
				continue;
			put_entity_options(a, types[t][1],
			                   is_default ? bytes_of("") : name->value.bytes);
			named++;
		}
	return named && named == parts->value.integer;
}

static struct kmeta_bytes quota_value(struct alter *a, const struct kmeta_entity *quota)
{
	const double value = kmeta_fields_find(quota->fields, "value")->value.real;

	a->scratch.size = 0;
	if (fabs(value) < 1e15 && value == floor(value))
		buffer_integer(&a->scratch, (int64_t)value);
	else
		scalar_double(&a->scratch, value);
	return alter_keep(a, kmeta_buffer_bytes(&a->scratch));
}

static void see_quota(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_change change = alter_narrow(a, pair);
	const struct kmeta_entity *e = kmeta_change_entity(pair);
	struct edit edit = { .stage = OTHERS,
		             .name = alter_text(e, "key"),
		             .is_removed = !change.after };

	if (!alter_differs(&change))
		return;
	edit.comment = alter_describe(a, &change);
	if (change.after)
		edit.value = quota_value(a, change.after);
	if (!put_quota_options(a, e) || !alter_is_name(edit.name)) {
		alter_limit(a, edit.comment, "kafka-configs does not take it");
		return;
	}
	edit.entity = alter_keep(a, kmeta_buffer_bytes(&a->scratch));
	add_edit(a, context, edit);
}

/* ---- calls ---- */

/* The edits of one call. */
struct edit_range {
	const struct edit *first, *end;
	bool with_risks;
};

static bool is_in_call(const struct edit_range *r, const struct edit *e, bool is_removed)
{
	return e->is_removed == is_removed && (r->with_risks || !e->risk);
}

/* As Java's Properties reads it, in ASCII. */
static void put_property_value(struct kmeta_buffer *out, struct kmeta_bytes value)
{
	for (bool is_first = true; value.size; is_first = false) {
		const int32_t taken = utf8_take(&value), c = taken < 0 ? 0xfffd : taken;

		if (c > 0xffff)
			buffer_format(out, "\\u%04x\\u%04x", (unsigned)(0xd7c0 + (c >> 10)),
			              (unsigned)(0xdc00 + (c & 0x3ff)));
		else if (c < ' ' || c > '~' || c == '\\' || (c == ' ' && is_first))
			buffer_format(out, "\\u%04x", (unsigned)c);
		else
			buffer_char(out, (char)c);
	}
}

static void put_values_file(struct alter *a, const struct edit_range *r, const char *indent)
{
	buffer_format(&a->calls, "%s\tvalues", indent);
	for (const struct edit *e = r->first; e < r->end; e++) {
		if (!is_in_call(r, e, false))
			continue;
		a->scratch.size = 0;
		put_property_value(&a->scratch, e->value);
		alter_word(a, &a->calls, "", e->name);
		alter_join(a, &a->calls, "=", kmeta_buffer_bytes(&a->scratch));
	}
	buffer_char(&a->calls, '\n');
}

static void put_edit_list(struct alter *a, const struct edit_range *r, bool is_removed)
{
	a->scratch.size = 0;
	for (const struct edit *e = r->first; e < r->end; e++) {
		const bool is_plain = alter_is_name(e->value);

		if (!is_in_call(r, e, is_removed))
			continue;
		buffer_text(&a->scratch, a->scratch.size ? "," : "");
		buffer_add(&a->scratch, e->name.data, e->name.size);
		if (!is_removed)
			buffer_format(&a->scratch, "=%s%.*s%s", is_plain ? "" : "[",
			              (int)e->value.size, (const char *)e->value.data,
			              is_plain ? "" : "]");
	}
	if (a->scratch.size)
		alter_word(a, &a->calls, is_removed ? "--delete-config=" : "--add-config=",
		           kmeta_buffer_bytes(&a->scratch));
}

static void put_configs_call(struct alter *a, const struct edit_range *r, const char *indent)
{
	bool has_file = false;

	for (const struct edit *e = r->first; e < r->end; e++)
		has_file |= is_in_call(r, e, false) && e->needs_file;
	if (has_file)
		put_values_file(a, r, indent);
	buffer_text(&a->calls, indent);
	alter_call(a, ALTER_CONFIGS, "--alter");
	buffer_add(&a->calls, r->first->entity.data, r->first->entity.size);
	if (has_file)
		buffer_text(&a->calls, " --add-config-file=\"$work/values\"");
	else
		put_edit_list(a, r, false);
	put_edit_list(a, r, true);
	buffer_char(&a->calls, '\n');
}

static void put_guarded_calls(struct alter *a, struct edit_range r, bool has_others)
{
	buffer_text(&a->calls, "\tif may_delete");
	for (const struct edit *e = r.first; e < r.end; e++)
		if (e->risk)
			alter_word(a, &a->calls, "", e->comment);
	buffer_text(&a->calls, "; then\n");
	put_configs_call(a, &r, "\t");
	if (has_others) {
		r.with_risks = false;
		buffer_text(&a->calls, "\telse\n");
		put_configs_call(a, &r, "\t");
	}
	buffer_text(&a->calls, "\tfi\n");
}

static void put_entity_edits(struct alter *a, const struct edit *first, const struct edit *end)
{
	const struct edit_range all = { first, end, true };
	size_t risks = 0;

	for (const struct edit *e = first; e < end; e++) {
		alter_comment(a, e->comment, e->risk);
		risks += e->risk != NULL;
	}
	if (risks)
		put_guarded_calls(a, all, risks < (size_t)(end - first));
	else
		put_configs_call(a, &all, "");
	buffer_char(&a->calls, '\n');
	a->script->risks += risks;
	a->script->calls++;
}

static int edit_order(const void *left, const void *right)
{
	const struct edit *x = left, *y = right;

	if (x->stage != y->stage)
		return x->stage < y->stage ? -1 : 1;
	return (x->number > y->number) - (x->number < y->number);
}

void alter_settings(struct alter *a)
{
	struct edits edits = { 0 };

	alter_pairs(a, KMETA_CONFIG, alter_note_default, NULL);
	alter_pairs(a, KMETA_CONFIG, see_setting, &edits);
	if (alter_has_kind(a, KMETA_QUOTA))
		alter_pairs(a, KMETA_QUOTA, see_quota, &edits);
	if (edits.count)
		qsort(edits.at, edits.count, sizeof(*edits.at), edit_order);
	for (size_t first = 0, end = 0; first < edits.count; first = end) {
		while (end < edits.count && edits.at[end].stage == edits.at[first].stage &&
		       !kmeta_bytes_compare(edits.at[end].entity, edits.at[first].entity))
			end++;
		put_entity_edits(a, edits.at + first, edits.at + end);
	}
	free(edits.at);
}
