/* SPDX-License-Identifier: Apache-2.0 */
/*
 * settings.c: writes the calls of kafka-configs, for settings and quotas. Kafka checks the
 * settings of a resource together, and refuses a call as a whole.
 */
#include <math.h>
#include <stdlib.h>

#include "cluster/alter/parts.h"
#include "cluster/state/settings.h"
#include "cluster/state/snapshot.h"
#include "core/base/chars.h"
#include "core/base/entity_path.h"
#include "core/base/typed.h"
#include "core/print/scalar.h"
#include "core/print/secret.h"
#include "core/record/kind.h"

/*
 * Values of their own come before the defaults change, and go after that. So no topic inherits, in
 * between, a value that it has in neither state.
 */
enum stage { OWN_OF_TOPICS, OWN_OF_BROKERS, DEFAULTS, BROKERS_INHERIT, TOPICS_INHERIT, OTHERS };

/* The settings of a resource that share a call, since one may need another. */
enum part { PART_HARMLESS, PART_GUARDED, PART_LOGIN };

struct edit {
	enum stage stage;
	enum part part;
	size_t number;                          /* in the order of the walks */
	struct kmeta_bytes entity;              /* the options that name it, for the shell */
	struct kmeta_bytes listing;             /* where kafka-configs shows it, for the shell */
	struct kmeta_bytes words;               /* of "setting" in alter.sh */
	struct kmeta_bytes comment, path, call; /* for the reader */
	const char *risk, *obstacle;            /* NULL: none */
};

struct edits {
	struct edit *at;
	size_t count, capacity;
};

static void add_edit(struct alter *a, struct edits *edits, struct edit edit)
{
	edit.number = edits->count;
	a->failed |= !ARRAY_APPEND(edits->at, edits->count, edits->capacity, edit);
}

static struct kmeta_bytes keep_scratch(struct alter *a)
{
	const struct kmeta_bytes kept = alter_keep(a, kmeta_buffer_bytes(&a->scratch));

	a->scratch.size = 0;
	return kept;
}

/* Kafka describes a URL with a credential, but never a sensitive config. */
static bool is_hidden_value(const struct alter *a, struct kmeta_bytes name,
                            struct kmeta_bytes value)
{
	return a->options->shows_secrets ? secret_is_setting(name) : secret_is_value(name, value);
}

/* A value without "data" is not set. */
static void put_setting_value(struct alter *a, struct kmeta_bytes value, bool is_hidden)
{
	if (value.data && !is_hidden)
		alter_word(a, &a->scratch, "=", value);
	else
		buffer_text(&a->scratch, value.data ? " hidden" : " unset");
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

/* "value" without "data" removes the key. */
static struct kmeta_bytes call_of_edit(struct alter *a, const struct edit *edit,
                                       struct kmeta_bytes key, struct kmeta_bytes value)
{
	const bool is_list = value.data && memchr(value.data, ',', value.size);

	buffer_text(&a->scratch, "kafka-configs --alter");
	buffer_add(&a->scratch, edit->entity.data, edit->entity.size);
	alter_word(a, &a->scratch, value.data ? "--add-config=" : "--delete-config=", key);
	if (value.data)
		alter_join(a, &a->scratch, is_list ? "=\\[" : "=", value);
	buffer_text(&a->scratch, is_list ? "\\]" : "");
	return keep_scratch(a);
}

/* ---- settings ---- */

const char *alter_entity_type(int64_t resource)
{
	return resource == RESOURCE_TOPIC            ? "topics"
	       : resource == RESOURCE_BROKER         ? "brokers"
	       : resource == RESOURCE_CLIENT_METRICS ? "client-metrics"
	       : resource == RESOURCE_GROUP          ? "groups"
	                                             : NULL;
}

/* True if an item of the running cluster exists, and its field is not 0. */
static bool has_field_set(const struct alter *a, const struct item *item, const char *field)
{
	struct snapshot view = { .image = a->from, .flags = KMETA_WALK_NEWEST };
	struct kmeta_finding ignored; /* out of memory */
	struct kmeta_entity entity;
	const bool is_set = item && snapshot_item(&view, item, &entity, &ignored) == KMETA_OK &&
	                    alter_number(&entity, field);

	snapshot_release(&view);
	return is_set;
}

/* The tool sends the settings of a broker to that broker. */
static bool is_running_broker(const struct alter *a, struct kmeta_bytes name)
{
	int64_t id;

	return typed_number(name, &id) && id >= 0 && id <= INT32_MAX &&
	       image_has_node(a->from, KMETA_BROKER, (int32_t)id) &&
	       !has_field_set(a, image_node(a->from, KMETA_BROKER, (int32_t)id), "fenced");
}

/* With eligible leader replicas, the cluster must have this setting, and no broker its own. */
static bool is_fixed_min_isr(const struct alter *a, const struct alter_setting *s)
{
	return s->type == RESOURCE_BROKER && bytes_are(s->name, MIN_ISR_SETTING) &&
	       (s->resource.size || !s->after.data) &&
	       has_field_set(a, image_named_item(a->from, KMETA_FEATURE, ELR_FEATURE),
	                     "featureLevel");
}

static bool ends_tiered_storage(const struct alter *a, const struct alter_setting *s)
{
	return s->type == RESOURCE_TOPIC && bytes_are(s->name, TIERED_SETTING) &&
	       setting_is_true(s->before) && !setting_is_true(s->after) &&
	       !setting_is_true(image_setting(a->to, RESOURCE_TOPIC, s->resource,
	                                      "remote.log.delete.on.disable"));
}

/* NULL: a call can make the change. */
static const char *setting_obstacle(struct alter *a, const struct alter_setting *s,
                                    const struct kmeta_entity *after)
{
	if (!alter_entity_type(s->type) || !alter_is_name(s->name) ||
	    (!alter_is_word(s->resource) && (s->resource.size || s->type != RESOURCE_BROKER)))
		return "not supported by kafka-configs";
	if (s->type == RESOURCE_BROKER && s->resource.size && !is_running_broker(a, s->resource))
		return "the broker is not running";
	if (is_fixed_min_isr(a, s))
		return "Kafka rejects this change while eligible leader replicas are enabled";
	if (ends_tiered_storage(a, s))
		return "disabling tiered storage would delete the remote segments";
	if (after && alter_is_obsolete(a, after))
		return "Kafka 4 has no such config";
	if (after && secret_is_config(after->fields) && !a->options->shows_secrets)
		return "the value is hidden; use --show-secrets";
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

/* The script asks the brokers what an unset value inherits, unless it changes that too. */
static const char *order_for_script(const struct alter *a, const struct alter_setting *s,
                                    enum stage stage)
{
	static const char *const names[] = {
		[ORDER_ANY] = "any",          [ORDER_LARGER] = "larger",
		[ORDER_SMALLER] = "smaller",  [ORDER_FALSE] = "false",
		[ORDER_SAME] = "same",        [ORDER_NONE] = "none",
		[ORDER_TOGETHER] = "together"
	};
	const bool is_settled =
		a->options->releases_hold || stage == BROKERS_INHERIT || stage == TOPICS_INHERIT;

	return names[is_settled ? ORDER_NONE : s->class->order];
}

static struct kmeta_bytes setting_words(struct alter *a, const struct alter_setting *s,
                                        const struct edit *edit, const struct kmeta_change *change)
{
	const struct kmeta_entity *e = kmeta_change_entity(change);
	const struct kmeta_bytes path = alter_path(a, e);
	struct kmeta_bytes in_file = { 0 };

	a->scratch.size = 0;
	if (change->after && needs_file(change->after)) {
		put_property_value(&a->scratch, s->after);
		in_file = keep_scratch(a);
	}
	alter_word(a, &a->scratch, "", path);
	put_setting_value(a, s->before, is_hidden_value(a, s->name, s->before));
	put_setting_value(a, s->after, is_hidden_value(a, s->name, s->after));
	if (edit->part != PART_HARMLESS || edit->risk || in_file.data) {
		alter_word(a, &a->scratch, "", bytes_of(edit->risk ? edit->risk : ""));
		buffer_format(&a->scratch, " %s %s", order_for_script(a, s, edit->stage),
		              alter_synonym(s->class) ? alter_synonym(s->class) : "''");
	}
	if (in_file.data)
		alter_word(a, &a->scratch, "", in_file);
	return keep_scratch(a);
}

static struct edit edit_of_setting(struct alter *a, const struct alter_setting *s,
                                   const struct kmeta_change *change)
{
	const enum alter_order order = s->class->order;
	struct edit edit = { .stage = stage_of(a, s),
		             .part = order == ORDER_ANY        ? PART_HARMLESS
		                     : order == ORDER_TOGETHER ? PART_LOGIN
		                                               : PART_GUARDED,
		             .comment = alter_describe(a, change),
		             .obstacle = setting_obstacle(a, s, change->after) };

	if (!alter_is_harmless(s))
		edit.risk = s->class->risk;
	else if (a->options->releases_hold)
		edit.risk = "this change depends on the topic's other configs";
	if (!alter_entity_type(s->type))
		return edit;
	edit.words = setting_words(a, s, &edit, change);
	put_entity_options(a, alter_entity_type(s->type), s->resource);
	edit.entity = keep_scratch(a);
	buffer_format(&a->scratch, " %s", alter_entity_type(s->type));
	alter_word(a, &a->scratch, "", s->resource);
	edit.listing = keep_scratch(a);
	edit.call = call_of_edit(a, &edit, s->name,
	                         change->after && secret_is_config(change->after->fields)
	                                 ? bytes_of(SECRET_HIDDEN)
	                                 : s->after);
	edit.path = alter_path(a, kmeta_change_entity(change));
	return edit;
}

static void see_setting(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_entity *e = kmeta_change_entity(pair);
	struct alter_setting s = { .type = alter_number(e, "resourceType"),
		                   .resource = alter_text(e, "resourceName"),
		                   .name = alter_text(e, "name") };
	struct kmeta_change change = alter_narrow(a, pair);

	if (s.type == RESOURCE_TOPIC)
		narrow_to_topic(a, s.resource, &change);
	if (!alter_differs(&change) ||
	    (s.type != RESOURCE_TOPIC && !alter_has_kind(a, KMETA_CONFIG)))
		return;
	s.before = value_if_set(a, pair->before);
	s.after = value_if_set(a, change.after);
	s.class = alter_class_of(s.type, s.name);
	if (s.type == RESOURCE_TOPIC)
		byte_set_add(&a->touched, s.resource);
	a->changes_min_isr |= bytes_are(s.name, MIN_ISR_SETTING);
	add_edit(a, context, edit_of_setting(a, &s, &change));
}

/* ---- quotas ---- */

/* False: the tool has no options for this entity. */
static bool name_quota_entity(struct alter *a, const struct kmeta_entity *quota, struct edit *edit)
{
	/* In records, in options, and in what the tool prints. */
	static const char *const types[][3] = { { "user", "users", "user-principal" },
		                                { "client-id", "clients", "client-id" },
		                                { "ip", "ips", "ip" } };
	const struct kmeta_field *parts = kmeta_fields_find(quota->fields, "entity");
	struct kmeta_buffer listing = { 0 }, printed = { 0 };
	int64_t named = 0;

	a->scratch.size = 0;
	for (size_t t = 0; t < sizeof(types) / sizeof(types[0]); t++)
		for (const struct kmeta_field *p = parts + 1; p < parts + parts->span;
		     p += p->span) {
			const bool is_default = p[2].flags & KMETA_VALUE_NULL;
			const struct kmeta_bytes name =
				is_default ? bytes_of("") : p[2].value.bytes;

			if (!bytes_are(p[1].value.bytes, types[t][0]) ||
			    (!is_default && !alter_is_word(name)))
				continue;
			put_entity_options(a, types[t][1], name);
			buffer_format(&listing, "%c%s", named ? '+' : ' ', types[t][1]);
			buffer_format(&printed, is_default ? "%sthe default %s" : "%s%s '%.*s'",
			              named++ ? ", " : "", types[t][2], BYTES_ARGS(name));
		}
	edit->entity = keep_scratch(a);
	if (printed.size)
		alter_word(a, &listing, "", kmeta_buffer_bytes(&printed));
	edit->listing = alter_keep(a, kmeta_buffer_bytes(&listing));
	a->failed |= !buffer_close(&listing);
	a->failed |= !buffer_close(&printed);
	return named && named == parts->value.integer;
}

/* Without "data": there is no quota. */
static struct kmeta_bytes quota_value(struct alter *a, const struct kmeta_entity *quota)
{
	double value;

	if (!quota)
		return (struct kmeta_bytes){ 0 };
	value = kmeta_fields_find(quota->fields, "value")->value.real;
	a->scratch.size = 0;
	if (fabs(value) < 1e15 && value == floor(value))
		buffer_integer(&a->scratch, (int64_t)value);
	else
		scalar_double(&a->scratch, value);
	return keep_scratch(a);
}

static void see_quota(struct alter *a, const struct kmeta_change *pair, void *context)
{
	const struct kmeta_change change = alter_narrow(a, pair);
	const struct kmeta_entity *e = kmeta_change_entity(pair);
	struct edit edit = { .stage = OTHERS };
	struct kmeta_bytes before, after;

	if (!alter_differs(&change))
		return;
	edit.comment = alter_describe(a, &change);
	if (!name_quota_entity(a, e, &edit) || !alter_is_name(alter_text(e, "key")))
		edit.obstacle = "not supported by kafka-configs";
	edit.path = alter_path(a, e);
	before = quota_value(a, pair->before);
	after = quota_value(a, change.after);
	alter_word(a, &a->scratch, "", edit.path);
	put_setting_value(a, before, false);
	put_setting_value(a, after, false);
	edit.words = keep_scratch(a);
	edit.call = call_of_edit(a, &edit, alter_text(e, "key"), after);
	add_edit(a, context, edit);
}

/* ---- calls ---- */

static void put_script_line(struct alter *a, const char *command, struct kmeta_bytes words)
{
	buffer_text(&a->calls, command);
	buffer_add(&a->calls, words.data, words.size);
	buffer_char(&a->calls, '\n');
}

static void put_configs_call(struct alter *a, const struct edit *first, const struct edit *end)
{
	const char *shared = NULL;
	size_t count = 0;

	for (const struct edit *e = first; e < end; e++)
		if (e->part == PART_LOGIN && e->obstacle)
			shared = "this change depends on a config that cannot be altered";
	for (const struct edit *e = first; e < end; e++) {
		if (e->obstacle || shared) {
			alter_limit(a, e->comment, "%s", e->obstacle ? e->obstacle : shared);
			continue;
		}
		if (!count++)
			put_script_line(a, "\tsettings_of", e->listing);
		alter_comment(a, e->comment);
		alter_summarize(a, e->path, e->call, NULL);
		put_script_line(a, "\tsetting", e->words);
		a->script->risks += e->risk != NULL;
	}
	if (!count)
		return;
	alter_call(a, ALTER_CONFIGS, "--alter");
	put_script_line(a, "", first->entity);
	buffer_char(&a->calls, '\n');
}

static int call_order(const struct edit *x, const struct edit *y)
{
	const int order = kmeta_bytes_compare(x->entity, y->entity);

	return x->stage != y->stage ? (int)x->stage - (int)y->stage
	       : order              ? order
	                            : (int)x->part - (int)y->part;
}

static int edit_order(const void *left, const void *right)
{
	const struct edit *x = left, *y = right;
	const int order = call_order(x, y);

	return order ? order : (x->number > y->number) - (x->number < y->number);
}

void alter_settings(struct alter *a)
{
	struct edits edits = { 0 };

	alter_pairs(a, KMETA_CONFIG, alter_note_default, NULL);
	alter_pairs(a, KMETA_CONFIG, see_setting, &edits);
	if (alter_has_kind(a, KMETA_QUOTA))
		alter_pairs(a, KMETA_QUOTA, see_quota, &edits);
	array_sort(edits.at, edits.count, sizeof(*edits.at), edit_order);
	for (size_t first = 0, end = 0; first < edits.count; first = end) {
		if (!first || edits.at[first].stage != edits.at[first - 1].stage)
			alter_stage(a);
		while (end < edits.count && !call_order(&edits.at[end], &edits.at[first]))
			end++;
		put_configs_call(a, edits.at + first, edits.at + end);
	}
	free(edits.at);
}
