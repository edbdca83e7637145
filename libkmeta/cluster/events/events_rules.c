/* SPDX-License-Identifier: Apache-2.0 */
/* events_rules.c: finds the cause of an event from its first record, and describes the event. */
#include "cluster/events/events_rules.h"

#include <string.h>

#include "cluster/changes/difference.h"
#include "cluster/state/javamap.h"
#include "cluster/state/record_loss.h"
#include "core/base/buffer.h"
#include "core/base/levels.h"
#include "core/print/entity.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

int32_t event_broker(const struct kmeta_fields *fields)
{
	return (int32_t)fields_integer(fields, "brokerId", fields_integer(fields, "id", -1));
}

struct kmeta_bytes event_topic_name(const struct event_record *r)
{
	if (r->topic)
		return topic_name(r->topic);
	if (event_is_of_type(r, KMETA_TOPIC_RECORD))
		return fields_bytes(r->fields, "name");
	if (event_is_of_type(r, KMETA_CONFIG_RECORD) &&
	    fields_integer(r->fields, "resourceType", 0) == RESOURCE_TOPIC)
		return fields_bytes(r->fields, "resourceName");
	return (struct kmeta_bytes){ 0 };
}

const uint8_t *event_topic_id(const struct kmeta_fields *fields)
{
	const struct kmeta_field *id = kmeta_fields_find(fields, "topicId");

	return id && id->value.bytes.size == IMAGE_ID ? id->value.bytes.data : NULL;
}

/* ---- conditions ---- */

static bool is_same_field(const struct event_record *r, const char *name)
{
	const struct kmeta_field *was = kmeta_fields_find(r->known, name),
				 *is = kmeta_fields_find(r->fields, name);

	return was && is && !((was->flags ^ is->flags) & KMETA_VALUE_NULL) &&
	       bytes_equal(was->value.bytes, is->value.bytes);
}

static bool is_registered(const struct event_record *r)
{
	return r->known;
}

static bool was_unknown(const struct event_record *r, const char *field)
{
	return r->unknown && r->unknown & kind_field_bit(KMETA_BROKER, field);
}

/* A new process gets a new epoch. */
static bool is_same_process(const struct event_record *r)
{
	if (was_unknown(r, "incarnationId"))
		return fields_integer(r->known, "brokerEpoch", -1) ==
		       fields_integer(r->fields, "brokerEpoch", 0);
	return r->known && is_same_field(r, "incarnationId");
}

/* A broker that was fenced or shut down has left the ISRs already, and leads nothing. */
bool event_is_crash(const struct event_record *r, const struct kmeta_effects *effects)
{
	if (r->record->type != KMETA_REGISTER_BROKER_RECORD || is_same_process(r) ||
	    !fields_integer(r->fields, "fenced", 1) ||
	    fields_integer(r->known, "inControlledShutdown", 0))
		return false;
	if (!was_unknown(r, "fenced"))
		return !fields_integer(r->known, "fenced", 1);
	return !effects->unclean && (effects->shrunk || effects->moved || effects->lost);
}

static bool is_unfencing(const struct event_record *r)
{
	return fields_integer(r->fields, "fenced", 0) < 0;
}

static bool is_fencing(const struct event_record *r)
{
	return fields_integer(r->fields, "fenced", 0) > 0;
}

/*
 * True if a stopped broker is fenced again: the controller does so some seconds later, when the
 * heartbeats end.
 */
static bool is_stopped_already(const struct event_record *r)
{
	return is_fencing(r) && fields_integer(r->known, "fenced", 0) && !r->is_starting;
}

static bool is_end_of_shutdown(const struct event_record *r)
{
	return is_fencing(r) &&
	       (r->was_stopped || fields_integer(r->known, "inControlledShutdown", 0));
}

/*
 * True if a starting broker is fenced again: the controller does so if the start takes long. This
 * changes nothing.
 */
static bool is_fenced_at_start(const struct event_record *r)
{
	return r->is_starting && is_fencing(r) && fields_integer(r->known, "fenced", 0);
}

/* Without effects, it may as well end a shutdown, or repeat a fencing, from before the log. */
static bool is_fenced_unseen(const struct event_record *r)
{
	return is_fencing(r) && r->left_no_isr && was_unknown(r, "fenced");
}

static bool was_stopped(const struct event_record *r)
{
	return r->was_stopped;
}

static bool is_shutting_down(const struct event_record *r)
{
	return fields_integer(r->fields, "inControlledShutdown", 0) > 0;
}

static size_t directories(const struct kmeta_fields *fields)
{
	return fields_bytes(fields, "logDirs").size / IMAGE_ID;
}

/* Kafka puts the directories in this record only when one has failed. */
static bool is_directory_lost(const struct event_record *r)
{
	return directories(r->fields) &&
	       (was_unknown(r, "logDirs") || directories(r->fields) < directories(r->known));
}

bool event_repeats_cordoned(const struct event_record *r)
{
	const struct kmeta_field *was = r->known ? kmeta_fields_find(r->known, "cordonedLogDirs")
	                                         : NULL,
				 *is = kmeta_fields_find(r->fields, "cordonedLogDirs");

	return is && !(is->flags & KMETA_VALUE_NULL) && !is_fencing(r) &&
	       !was_unknown(r, "cordonedLogDirs") &&
	       is->value.bytes.size == (was ? was->value.bytes.size : 0) &&
	       (!is->value.bytes.size || is_same_field(r, "cordonedLogDirs"));
}

static bool has_directories(const struct event_record *r)
{
	return directories(r->fields);
}

static bool is_of_known_topic(const struct event_record *r)
{
	return r->topic;
}

/* Compares the name, since release 2.8 wrote LEADER_CHANGE with the number of another record. */
static bool is_leader_change(const struct event_record *r)
{
	return !strcmp(r->fields->schema->name, "LEADER_CHANGE");
}

/* ---- the table ---- */

#define METADATA(name) .type = KMETA_##name##_RECORD
#define CONTROL(name)  .control = true, .type = KMETA_CONTROL_##name
#define BROKER_CHANGE  METADATA(BROKER_REGISTRATION_CHANGE), .about = ABOUT_BROKER
#define CAUSE(name)    .cause = KMETA_CAUSE_##name

/*
 * The first matching row applies. PARTITION_CHANGE_RECORD is missing here: transition_of() finds
 * its cause.
 */
static const struct event_rule rules[] = {
	/* The most frequent records come first, to be found fast. */
	{ CAUSE(NO_OP), METADATA(NO_OP) },
	{ CAUSE(TOPIC_GROWN), METADATA(PARTITION), .about = ABOUT_TOPIC,
	  .when = is_of_known_topic },

	{ CAUSE(CONTROLLER_ELECTED), CONTROL(LEADER_CHANGE), .about = ABOUT_CONTROLLER },
	{ CAUSE(CONTROLLER_ELECTED), CONTROL(SNAPSHOT_HEADER), .about = ABOUT_CONTROLLER,
	  .when = is_leader_change },
	{ CAUSE(VOTERS_CHANGED), CONTROL(KRAFT_VOTERS) },
	{ CAUSE(KRAFT_VERSION), CONTROL(KRAFT_VERSION) },

	{ CAUSE(BROKER_REGISTERED_AGAIN), METADATA(REGISTER_BROKER), .about = ABOUT_BROKER,
	  .when = is_same_process, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_RESTARTED), METADATA(REGISTER_BROKER), .about = ABOUT_BROKER,
	  .when = is_registered, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_REGISTERED), METADATA(REGISTER_BROKER), .about = ABOUT_BROKER,
	  .before = EFFECT_LOSS },
	{ CAUSE(BROKER_UNREGISTERED), METADATA(UNREGISTER_BROKER), .about = ABOUT_BROKER,
	  .before = EFFECT_LOSS },
	{ CAUSE(BROKER_SILENT), BROKER_CHANGE, .when = is_stopped_already, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_STOPPED), BROKER_CHANGE, .when = is_end_of_shutdown, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_CHANGED), BROKER_CHANGE, .when = is_fenced_at_start },
	{ CAUSE(BROKER_CHANGED), BROKER_CHANGE, .when = is_fenced_unseen, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_FENCED), BROKER_CHANGE, .when = is_fencing, .before = EFFECT_LOSS },
	{ CAUSE(BROKER_UNFENCED), BROKER_CHANGE, .when = is_unfencing, .after = EFFECT_FOUND },
	{ CAUSE(BROKER_SHUTTING_DOWN), BROKER_CHANGE, .when = is_shutting_down,
	  .after = EFFECT_LOSS },
	{ CAUSE(DIRECTORY_LOST), BROKER_CHANGE, .when = is_directory_lost, .before = EFFECT_LOSS,
	  .after = EFFECT_LOSS },
	{ CAUSE(DIRECTORIES_CHANGED), BROKER_CHANGE, .when = has_directories },
	{ CAUSE(BROKER_CHANGED), BROKER_CHANGE },
	{ CAUSE(BROKER_STOPPED), METADATA(FENCE_BROKER), .about = ABOUT_BROKER, .when = was_stopped,
	  .before = EFFECT_LOSS },
	{ CAUSE(BROKER_FENCED), METADATA(FENCE_BROKER), .about = ABOUT_BROKER,
	  .before = EFFECT_LOSS },
	{ CAUSE(BROKER_UNFENCED), METADATA(UNFENCE_BROKER), .about = ABOUT_BROKER,
	  .after = EFFECT_FOUND },

	{ CAUSE(CONTROLLER_REGISTERED), METADATA(REGISTER_CONTROLLER), .about = ABOUT_CONTROLLER },
	{ CAUSE(CONTROLLER_UNREGISTERED), METADATA(UNREGISTER_CONTROLLER),
	  .about = ABOUT_CONTROLLER },

	{ CAUSE(TOPIC_MADE), METADATA(TOPIC), .about = ABOUT_TOPIC },
	{ CAUSE(TOPIC_DELETED), METADATA(REMOVE_TOPIC), .about = ABOUT_TOPIC },
	{ CAUSE(ELR_CLEARED), METADATA(CLEAR_ELR), .about = ABOUT_TOPIC },

	{ CAUSE(SETTING), METADATA(CONFIG), .about = ABOUT_ENTITY },
	{ CAUSE(QUOTA), METADATA(CLIENT_QUOTA), .about = ABOUT_ENTITY },
	{ CAUSE(ACL_ADDED), METADATA(ACCESS_CONTROL_ENTRY), .about = ABOUT_ENTITY },
	{ CAUSE(ACL_REMOVED), METADATA(REMOVE_ACCESS_CONTROL_ENTRY), .about = ABOUT_ENTITY },
	{ CAUSE(SCRAM_SET), METADATA(USER_SCRAM_CREDENTIAL), .about = ABOUT_ENTITY },
	{ CAUSE(SCRAM_REMOVED), METADATA(REMOVE_USER_SCRAM_CREDENTIAL), .about = ABOUT_ENTITY },
	{ CAUSE(TOKEN_SET), METADATA(DELEGATION_TOKEN), .about = ABOUT_ENTITY },
	{ CAUSE(TOKEN_REMOVED), METADATA(REMOVE_DELEGATION_TOKEN), .about = ABOUT_ENTITY },
	{ CAUSE(FEATURE), METADATA(FEATURE_LEVEL), .about = ABOUT_ENTITY },
	{ CAUSE(FEATURE), METADATA(REMOVE_FEATURE_LEVEL), .about = ABOUT_ENTITY },
	{ CAUSE(MIGRATION), METADATA(ZK_MIGRATION_STATE) },
	{ CAUSE(TRANSACTION), METADATA(BEGIN_TRANSACTION) },
	{ CAUSE(PRODUCER_IDS), METADATA(PRODUCER_IDS), .about = ABOUT_BROKER },
};

static const struct event_rule other = { CAUSE(OTHER) };
static const struct event_rule without_row = { CAUSE(OTHER), .about = ABOUT_ENTITY };

const struct event_rule *event_rule_of(const struct event_record *r)
{
	if (!r->fields || event_is_change(r))
		return &other;
	for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++) {
		const struct event_rule *rule = &rules[i];

		if (rule->type == r->record->type && rule->control == r->record->control &&
		    (!rule->when || rule->when(r)))
			return rule;
	}
	return &without_row;
}

unsigned event_effects_of(const struct transition *change)
{
	switch (change->cause) {
	case KMETA_CAUSE_ISR_CHANGED:
	case KMETA_CAUSE_ISR_SHRUNK:
	case KMETA_CAUSE_LEADERS_MOVED:
	case KMETA_CAUSE_LEADERS_LOST:
	case KMETA_CAUSE_ELR_CHANGED:
	case KMETA_CAUSE_EPOCHS_RAISED:
	case KMETA_CAUSE_LEADERS_PREFERRED:
		/* The previous leader is unknown: there may have been none. */
		if (change->is_open)
			return EFFECT_LOSS | (change->moved || change->found ? EFFECT_FOUND : 0);
		return (change->found ? EFFECT_FOUND : 0) | (change->broker >= 0 ? EFFECT_LOSS : 0);
	case KMETA_CAUSE_UNCLEAN_ELECTION:
		return change->moved && change->broker >= 0 ? EFFECT_LOSS : 0;
	default:
		return 0;
	}
}

/* ---- descriptions ---- */

static void put_field(struct kmeta_buffer *out, const struct event_record *r, const char *name)
{
	const struct kmeta_field *field = kmeta_fields_find(r->fields, name);

	if (field)
		kmeta_field_text(out, r->fields, field, r->flags);
}

/* Appends the path of the topic: by the name in the record or in the state, or else by the id. */
static void about_topic(struct kmeta_buffer *out, const struct event_record *r)
{
	const struct kmeta_field *name =
		event_is_change(r) ? NULL : kmeta_fields_find(r->fields, "name");

	if (!name && !event_is_change(r))
		name = kmeta_fields_find(r->fields, "topicName");
	buffer_text(out, "topics");
	if (name && !name->value.bytes.size)
		return; /* the record is about all topics */
	buffer_text(out, "/");
	if (name)
		text_string(out, name->value.bytes);
	else if (r->topic && r->topic->has_simple_name)
		buffer_add(out, r->topic->name, r->topic->name_size);
	else if (r->topic)
		text_string(out, topic_name(r->topic));
	else
		put_field(out, r, "topicId");
}

/* The name of a setting, quota or mechanism is in the detail of the event. */
static void put_entity(struct kmeta_buffer *out, const struct event_record *r)
{
	const struct record_kind *kind = record_kind(r->record->control, r->record->type);
	struct kmeta_entity entity = { .fields = r->fields };
	struct kmeta_fields ordered = { 0 };

	if (!kind || !kind->has_entity)
		return;
	entity.kind = kind->entity;
	/* The state has the parts of a quota's entity in an order of its own. */
	if (entity.kind == KMETA_QUOTA && fields_copy(&ordered, r->fields) &&
	    javamap_order(&ordered, "entity", JAVAMAP_GROWN))
		entity.fields = &ordered;
	entity_owner_path(out, &entity, r->flags);
	kmeta_fields_release(&ordered);
}

void event_about(struct kmeta_buffer *out, const struct event_rule *rule,
                 const struct event_record *r)
{
	switch (rule->about) {
	case ABOUT_BROKER:
		buffer_format(out, "brokers/%d", event_broker(r->fields));
		break;
	case ABOUT_CONTROLLER:
		buffer_format(
			out, "controllers/%lld",
			(long long)fields_integer(
				r->fields, r->record->control ? "leaderId" : "controllerId", -1));
		break;
	case ABOUT_TOPIC:
		about_topic(out, r);
		break;
	case ABOUT_ENTITY:
		put_entity(out, r);
		break;
	default:
		break;
	}
}

/* Appends " NAME=VALUE" for each field in "names". */
static void put_event_fields(struct kmeta_buffer *out, const struct kmeta_fields *fields,
                             const char *const *names, unsigned flags)
{
	for (size_t i = 0; fields && names[i]; i++) {
		const struct kmeta_field *field = kmeta_fields_find(fields, names[i]);

		if (!field)
			continue;
		buffer_format(out, "%s%s=", out->size ? " " : "", names[i]);
		kmeta_field_text(out, fields, field, flags);
	}
}

/* Kafka's maps have no fixed order. */
static bool has_other_entries(const struct event_record *r, const char *name, bool *failed)
{
	const struct field_pair lists = { .before = r->known ? kmeta_fields_find(r->known, name)
		                                             : NULL,
		                          .after = kmeta_fields_find(r->fields, name) };

	if (!lists.before || !lists.after)
		return false;
	return lists.after->schema->flags & KMETA_FIELD_ARRAY
	               ? !lists_have_same_members(r->known, r->fields, &lists, failed)
	               : !is_same_field(r, name);
}

unsigned event_registration_changes(const struct event_record *r, bool *failed)
{
	return (has_other_entries(r, "endPoints", failed) ? OTHER_ADDRESS : 0U) |
	       (has_other_entries(r, "features", failed) ? OTHER_FEATURES : 0U) |
	       (r->known && broker_loses_directory(r->known, r->fields) ? OTHER_DIRECTORY : 0U);
}

static void put_registration(struct kmeta_buffer *out, const struct event_record *r)
{
	static const char *const names[] = { "endPoints", "features", "rack", "logDirs" };
	size_t count = 0;

	for (size_t i = 0; i < COUNT(names); i++)
		if (has_other_entries(r, names[i], &out->failed))
			buffer_format(out, "%s%s", count++ ? ", " : "changed: ", names[i]);
}

/* Appends NAME=VALUE. A removed setting has a null value, a removed quota has "remove". */
static void put_assignment(struct kmeta_buffer *out, const struct event_record *r, const char *name)
{
	const struct kmeta_field *value = kmeta_fields_find(r->fields, "value");

	put_field(out, r, name);
	buffer_text(out, "=");
	if (fields_integer(r->fields, "remove", 0) || (value && value->flags & KMETA_VALUE_NULL))
		buffer_text(out, "(removed)");
	else
		put_field(out, r, "value");
}

static void put_levels(struct kmeta_buffer *out, const struct event_record *r)
{
	const struct kmeta_bytes feature = fields_must_have(r->fields, "name")->value.bytes;
	const int64_t level = fields_integer(r->fields, "featureLevel", 0),
		      before = fields_integer(r->known, "featureLevel", -1);

	buffer_text(out, "featureLevel=");
	level_put(out, feature, level);
	if (r->known && level == before) {
		buffer_text(out, ", as before");
	} else if (before >= 0) {
		buffer_text(out, ", before ");
		level_put(out, feature, before);
	}
}

static void put_clause(struct kmeta_buffer *out, const char *text)
{
	buffer_format(out, "%s%s", out->size ? "; " : "", text);
}

/* Appends "voter 7 left;" for those in "all" that are not in "except". */
static void put_other_voters(struct kmeta_buffer *out, const struct node_set *all,
                             const struct node_set *except, const char *verb)
{
	struct node_set others = { 0 };

	for (size_t i = 0; i < node_set_count(all); i++)
		if (!node_set_has(except, node_set_ids(all)[i]))
			node_set_add(&others, node_set_ids(all)[i]);
	if (node_set_count(&others)) {
		buffer_text(out, out->size ? " " : "");
		node_set_put(out, "voter", &others);
		buffer_format(out, " %s;", verb);
	}
	out->failed |= others.ids.failed;
	node_set_release(&others);
}

static void put_changed_voters(struct kmeta_buffer *out, const struct event_record *r)
{
	struct node_set were = { 0 }, are = { 0 };
	struct kmeta_fields voter;

	buffer_append(&were.ids, &r->image->voters);
	for (size_t at = 0; decode_next_voter(r->fields, &at, &voter);)
		node_set_add(&are, (int32_t)fields_integer(&voter, "voterId", -1));
	node_set_sort(&were);
	node_set_sort(&are);
	put_other_voters(out, &were, &are, "left");
	put_other_voters(out, &are, &were, "joined");
	out->failed |= were.ids.failed || are.ids.failed;
	node_set_release(&were);
	node_set_release(&are);
}

/* Several followers that leave an ISR together have no broker to name but their leader. */
static void put_dropping_leader(struct kmeta_buffer *out, const struct event_harm *harm)
{
	size_t count, same = 0, others = 0;
	const struct lag_drop *drops = event_drops(harm, &count);

	for (; same < count && drops[same].leader == drops->leader; same++)
		others += drops[same].follower != drops->follower;
	if (others && same == count && drops->leader != NO_LEADER)
		buffer_format(out, "leader %d dropped several followers", drops->leader);
}

void event_harm_detail(struct kmeta_buffer *out, const struct event_harm *harm)
{
	const enum record_loss loss = harm->loss;

	put_dropping_leader(out, harm);
	if (harm->is_crash)
		put_clause(out, "crashed and restarted before it was fenced");
	if (loss == RECORDS_UNKNOWN) {
		put_clause(out,
		           "data loss cannot be ruled out, since the previous state is unknown");
	} else if (record_loss_is_return(loss)) {
		put_clause(out,
		           "the last leader restarted after an unclean shutdown (as detected by "
		           "Kafka)");
	} else if (loss == RECORDS_OF_DOUBTED_LEADER) {
		put_clause(out, "the last leader restarted with a log directory missing, so its "
		                "replica may be empty and records may be lost");
	} else if (loss == RECORDS_OF_STALE_ISR) {
		put_clause(out, "the ISR was reset to an out-of-sync replica: records may be lost");
	} else if (loss == RECORDS_OF_EMPTY_BROKER) {
		put_clause(
			out,
			"a log directory of the last in-sync replica is gone: records may be lost in ");
		names_put_count(out, harm->emptied, "partition", "partitions");
	}
}

void event_detail(struct kmeta_buffer *out, const struct event_rule *rule,
                  const struct event_record *r)
{
	static const char *const acl[] = { "principal",    "permissionType",
		                           "operation",    "resourceType",
		                           "resourceName", "patternType",
		                           "host",         NULL };
	static const char *const cordoned[] = { "cordonedLogDirs", NULL };
	/* The causes whose detail is a list of fields. */
	static const char *const listed[KMETA_CAUSE_COUNT][2] = {
		[KMETA_CAUSE_VOTERS_CHANGED] = { "voters" },
		[KMETA_CAUSE_KRAFT_VERSION] = { "kRaftVersion" },
		[KMETA_CAUSE_SCRAM_SET] = { "mechanism" },
		[KMETA_CAUSE_SCRAM_REMOVED] = { "mechanism" },
		[KMETA_CAUSE_MIGRATION] = { "zkMigrationState" },
		[KMETA_CAUSE_TRANSACTION] = { "name" },
		[KMETA_CAUSE_PRODUCER_IDS] = { "nextProducerId" },
	};

	switch (rule->cause) {
	case KMETA_CAUSE_BROKER_RESTARTED:
	case KMETA_CAUSE_BROKER_REGISTERED_AGAIN:
		put_registration(out, r);
		break;
	case KMETA_CAUSE_BROKER_FENCED:
		if (r->led_nothing)
			buffer_format(out, "%s, so it may have been stopped on purpose",
			              r->has_no_replica        ? "had no replicas"
			              : r->may_have_no_replica ? "had no known replicas"
			                                       : "led no partitions");
		break;
	case KMETA_CAUSE_BROKER_CHANGED:
		if (is_fenced_at_start(r))
			buffer_text(out, "fenced again during startup");
		else if (is_fenced_unseen(r))
			buffer_text(out, "fenced; whether it was in service is unknown");
		else if (event_repeats_cordoned(r))
			buffer_text(out, "no change; each start repeats the cordoned directories");
		else
			put_event_fields(out, r->fields, cordoned, r->flags);
		break;
	case KMETA_CAUSE_TOPIC_DELETED:
		if (r->topic && r->topic->is_incomplete)
			buffer_text(out, r->topic->is_unnamed ? "name and partition count unknown"
			                                      : "partition count unknown");
		else if (r->topic)
			names_put_count(out, (int64_t)r->topic->partitions, "partition",
			                "partitions");
		break;
	case KMETA_CAUSE_SETTING:
		put_assignment(out, r, "name");
		break;
	case KMETA_CAUSE_QUOTA:
		put_assignment(out, r, "key");
		break;
	case KMETA_CAUSE_ACL_ADDED:
		put_event_fields(out, r->fields, acl, r->flags);
		break;
	case KMETA_CAUSE_ACL_REMOVED:
		put_event_fields(out, r->known, acl, r->flags);
		break;
	case KMETA_CAUSE_FEATURE:
		put_levels(out, r);
		break;
	case KMETA_CAUSE_VOTERS_CHANGED:
		if (r->image->voters.size)
			put_changed_voters(out, r);
		put_event_fields(out, r->fields, listed[rule->cause], r->flags);
		break;
	default:
		put_event_fields(out, r->fields, listed[rule->cause], r->flags);
	}
}
