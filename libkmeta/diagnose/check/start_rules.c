/* SPDX-License-Identifier: Apache-2.0 */
/*
 * start_rules.c: the records on which a server fails, by role and release.
 *
 * Every server replays the log into an image. A controller also replays it into its managers, which
 * throw where the image does not. testdata/boots/replays.tsv has what Kafka's own classes answer
 * for each row below in each release.
 */
#include "diagnose/check/start_rules.h"

#include "cluster/state/side_text.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

/* The highest id of a SecurityProtocol, SASL_SSL. */
enum { LAST_PROTOCOL = 3 };

/* The members of a longer ISR are not compared with each other, which takes quadratic time. */
enum { LONGEST_ISR = 64 };

/* ---- the state before the record ---- */

/* Returns the entity that the record names. NULL: there is none. */
static const struct item *entity_before(struct start_rules *s, const struct replay *r,
                                        enum kmeta_entity_kind kind)
{
	s->scratch.size = 0;
	if (!image_key(&s->scratch, kind, r->fields) || s->scratch.failed)
		return NULL;
	return image_item(r->image, kind, kmeta_buffer_bytes(&s->scratch));
}

/* Returns a field of that entity, valid until the next call. NULL: there is none. */
static const struct kmeta_field *field_before(struct start_rules *s, const struct replay *r,
                                              enum kmeta_entity_kind kind, const char *name)
{
	const struct item *item = entity_before(s, r, kind);

	if (!item)
		return NULL;
	s->failed |= item_decode(item, &s->fields, r->why) == KMETA_FAILED;
	return s->failed ? NULL : kmeta_fields_find(&s->fields, name);
}

/* ---- rules: each returns what is wrong, or NULL ---- */

static const char *topic_name_is_free(struct start_rules *s, const struct replay *r)
{
	(void)s;
	return image_topic_named(r->image, fields_bytes(r->fields, "name"))
	               ? "a topic with this name already exists"
	               : NULL;
}

static struct kmeta_bytes isr_key(struct start_rules *s, const struct replay *r,
                                  const uint8_t *member)
{
	buffer_set(&s->scratch, bytes_at(r->partition->topic_id, IMAGE_ID));
	buffer_add(&s->scratch, &r->partition->id, sizeof(int32_t));
	buffer_add(&s->scratch, member, sizeof(int32_t));
	return s->scratch.failed ? bytes_of("") : kmeta_buffer_bytes(&s->scratch);
}

static bool doubled_member_leaves(struct start_rules *s, const struct replay *r,
                                  struct kmeta_bytes isr)
{
	const struct partition *partition =
		image_partition(r->image, replay_topic(r), r->partition->id);
	const struct kmeta_bytes before =
		partition ? partition_numbers(partition, PARTITION_ISR) : bytes_of("");

	for (size_t at = 0; at < before.size; at += sizeof(int32_t))
		if (!wire_has(isr, before.data + at, sizeof(int32_t)) &&
		    byte_set_has(&s->doubled, isr_key(s, r, before.data + at)))
			return true;
	return false;
}

/* A broker that is in an ISR twice spoils the controller's index, BrokersToIsrs. */
static const char *isr_index_holds(struct start_rules *s, const struct replay *r)
{
	const struct partition_state *state = &r->partition->state;
	const struct kmeta_bytes isr = state->arrays[PARTITION_ISR];

	if (!(state->given & 1u << PARTITION_ISR) || isr.size > LONGEST_ISR * sizeof(int32_t))
		return NULL;
	for (size_t at = sizeof(int32_t); at < isr.size; at += sizeof(int32_t))
		if (wire_has((struct kmeta_bytes){ isr.data, at }, isr.data + at, sizeof(int32_t)))
			byte_set_add(&s->doubled, isr_key(s, r, isr.data + at));
	return byte_set_count(&s->doubled) && doubled_member_leaves(s, r, isr)
	               ? "the change removes a broker that is listed twice in the ISR"
	               : NULL;
}

static const char *producer_ids_rise(struct start_rules *s, const struct replay *r)
{
	const struct kmeta_field *before = field_before(s, r, KMETA_PRODUCER_IDS, "nextProducerId");

	return before && fields_integer(r->fields, "nextProducerId", 0) <= before->value.integer
	               ? "the next producer ID does not increase"
	               : NULL;
}

static const char *broker_is_number(struct start_rules *s, const struct replay *r)
{
	const struct kmeta_bytes name = fields_bytes(r->fields, "resourceName");
	int64_t id;

	(void)s;
	return fields_integer(r->fields, "resourceType", 0) == RESOURCE_BROKER && name.size &&
	                       !config_long(name, INT32_MIN, INT32_MAX, &id)
	               ? "the broker ID in the resource name is not a number"
	               : NULL;
}

static const char *directories_are_own(struct start_rules *s, const struct replay *r)
{
	const struct kmeta_bytes after = fields_bytes(r->fields, "logDirs");
	const struct kmeta_field *before;

	if (r->record->type == KMETA_BROKER_REGISTRATION_CHANGE_RECORD && !after.size)
		return NULL;
	before = field_before(s, r, KMETA_BROKER, "logDirs");
	for (size_t at = 0; before && at < before->value.bytes.size; at += IMAGE_ID)
		if (!byte_set_remove(
			    &s->directories,
			    (struct kmeta_bytes){ before->value.bytes.data + at, IMAGE_ID }))
			return "the broker's previous registration lists a log directory twice";
	for (size_t at = 0; at < after.size; at += IMAGE_ID)
		if (byte_set_has(&s->directories,
		                 (struct kmeta_bytes){ after.data + at, IMAGE_ID }))
			return "another broker has a log directory with the same ID";
	for (size_t at = 0; at < after.size; at += IMAGE_ID)
		byte_set_add(&s->directories, (struct kmeta_bytes){ after.data + at, IMAGE_ID });
	return NULL;
}

static const char *protocols_are_known(struct start_rules *s, const struct replay *r)
{
	(void)s;
	FOR_EACH_IN (const struct kmeta_field, f, r->fields)
		if (!strcmp(f->schema->name, "securityProtocol") &&
		    (f->value.integer < 0 || f->value.integer > LAST_PROTOCOL))
			return "a listener has an unknown security protocol";
	return NULL;
}

static const char *listeners_have_names(struct start_rules *s, const struct replay *r)
{
	const struct kmeta_field *array = fields_must_have(r->fields, "endPoints");

	(void)s;
	FOR_EACH_ELEMENT (f, array)
		if (!f[1].value.bytes.size)
			return "a listener has no name";
	return NULL;
}

/* Every string of a token but its id is a principal. */
static const char *principals_have_types(struct start_rules *s, const struct replay *r)
{
	(void)s;
	FOR_EACH_IN (const struct kmeta_field, f, r->fields) {
		const bool is_array =
			f->schema->flags & KMETA_FIELD_ARRAY && !(f->flags & KMETA_VALUE_ELEMENT);

		if (f->schema->kind == KMETA_STRING && !is_array &&
		    strcmp(f->schema->name, "tokenId") != 0 &&
		    !memchr(f->value.bytes.data, ':', f->value.bytes.size))
			return "a principal does not have the form TYPE:NAME";
	}
	return NULL;
}

static struct kmeta_bytes acl_without_id(const void *value, size_t size)
{
	return bytes_at(value + IMAGE_FRAME + IMAGE_ID, size - IMAGE_FRAME - IMAGE_ID);
}

/* The controller has one entry for all equal ACLs, which the first removal takes away. */
static const char *acl_is_added(struct start_rules *s, const struct replay *r)
{
	struct replay copy = *r;

	copy.kind = KMETA_ACL;
	s->scratch.size = 0;
	if (rule_copy_known_values(&copy))
		encode_fields(&s->scratch, kind_newest_schema(KMETA_ACL), &r->image->fields);
	else
		s->failed = true;
	if (!s->failed && !s->scratch.failed)
		byte_set_add(&s->acls, acl_without_id(s->scratch.at, s->scratch.size));
	return NULL;
}

static const char *acl_is_left(struct start_rules *s, const struct replay *r)
{
	const struct item *acl = entity_before(s, r, KMETA_ACL);

	return acl && !byte_set_remove(&s->acls, acl_without_id(acl->value, acl->value_size))
	               ? "an identical ACL with a different ID was removed earlier"
	               : NULL;
}

enum { RULES_OF_A_TYPE = 3 };

static const struct start_rule {
	const char *(*fault)(struct start_rules *s, const struct replay *r);
	struct servers stops;
} rules[][RULES_OF_A_TYPE] = {
	[KMETA_TOPIC_RECORD] = { { topic_name_is_free, CONTROLLERS(RELEASES_FROM(KAFKA_3_6)) } },
	[KMETA_PARTITION_RECORD] = { { isr_index_holds, CONTROLLERS(RELEASES_ALL) } },
	[KMETA_PARTITION_CHANGE_RECORD] = { { isr_index_holds, CONTROLLERS(RELEASES_ALL) } },
	[KMETA_PRODUCER_IDS_RECORD] = { { producer_ids_rise, CONTROLLERS(RELEASES_ALL) } },
	[KMETA_CONFIG_RECORD] = { { broker_is_number, CONTROLLERS(RELEASES_FROM(KAFKA_4_0)) } },
	[KMETA_REGISTER_BROKER_RECORD] = { { directories_are_own,
	                                     CONTROLLERS(RELEASES_FROM(KAFKA_3_7)) },
	                                   { protocols_are_known,
	                                     CONTROLLERS(RELEASES_FROM(KAFKA_3_7)) },
	                                   { listeners_have_names,
	                                     BOTH_ROLES(RELEASES_FROM(KAFKA_4_1)) } },
	[KMETA_BROKER_REGISTRATION_CHANGE_RECORD] = { { directories_are_own,
	                                                CONTROLLERS(RELEASES_FROM(KAFKA_3_7)) } },
	[KMETA_UNREGISTER_BROKER_RECORD] = { { directories_are_own,
	                                       CONTROLLERS(RELEASES_FROM(KAFKA_3_7)) } },
	[KMETA_REGISTER_CONTROLLER_RECORD] = { { protocols_are_known, BOTH_ROLES(RELEASES_ALL) } },
	[KMETA_DELEGATION_TOKEN_RECORD] = { { principals_have_types, BOTH_ROLES(RELEASES_ALL) } },
	[KMETA_ACCESS_CONTROL_ENTRY_RECORD] = { { .fault = acl_is_added } },
	[KMETA_REMOVE_ACCESS_CONTROL_ENTRY_RECORD] = { { acl_is_left, CONTROLLERS(RELEASES_ALL) } },
};

/* An error that the image finds stops all servers, and a warning none, unless it has a row here. */
static const struct {
	int32_t type;
	enum kmeta_code code;
	struct servers stops;
} violations[] = {
	{ KMETA_UNREGISTER_BROKER_RECORD, KMETA_NOTHING_THERE, CONTROLLERS(RELEASES_ALL) },
	{ KMETA_UNREGISTER_BROKER_RECORD, KMETA_OTHER_EPOCH, CONTROLLERS(RELEASES_ALL) },
	{ KMETA_UNREGISTER_CONTROLLER_RECORD, KMETA_NOTHING_THERE, CONTROLLERS(RELEASES_ALL) },
	{ KMETA_REMOVE_USER_SCRAM_CREDENTIAL_RECORD, KMETA_NOTHING_THERE,
	  CONTROLLERS(RELEASES_ALL) },
	{ KMETA_ZK_MIGRATION_STATE_RECORD, KMETA_BAD_VALUE, BOTH_ROLES(RELEASES_UNTIL(KAFKA_3_9)) },
};

/* ---- applying them ---- */

void start_rules_begin(struct start_rules *s, struct start_stops *stops,
                       const struct start_rules *from)
{
	*s = (struct start_rules){ .stops = stops };
	if (!from)
		return;
	byte_set_add_all(&s->directories, &from->directories);
	byte_set_add_all(&s->acls, &from->acls);
	byte_set_add_all(&s->doubled, &from->doubled);
}

static void apply_start_rule(struct start_rules *s, const struct start_rule *rule,
                             const struct replay *r)
{
	const char *fault = rule->fault(s, r);
	struct kmeta_finding why;

	if (!fault)
		return;
	finding_set(&why, rule->stops.brokers ? KMETA_BAD_VALUE : KMETA_CONTROLLER_ENDS, "%s: %s",
	            r->schema->name, fault);
	finding_locate(&why, r->batch->file, r->record->position, r->record->offset);
	start_stops_add(s->stops, rule->stops, &why);
}

enum kmeta_status start_rules_before(void *context, const struct replay *r)
{
	struct start_rules *s = context;

	s->type = r->record->type;
	if (r->record->control || (size_t)s->type >= sizeof(rules) / sizeof(rules[0]))
		return KMETA_OK;
	for (size_t i = 0; i < RULES_OF_A_TYPE && rules[s->type][i].fault; i++)
		apply_start_rule(s, &rules[s->type][i], r);
	if (s->failed || s->scratch.failed || s->directories.failed || s->acls.failed ||
	    s->doubled.failed)
		return finding_memory(r->why);
	return KMETA_OK;
}

bool start_rules_violated(void *context, const struct kmeta_finding *finding)
{
	struct start_rules *s = context;
	struct servers stops =
		BOTH_ROLES(kmeta_code_severity(finding->code) == KMETA_ERROR ? RELEASES_ALL : 0);
	struct kmeta_finding why = *finding;

	for (size_t i = 0; i < sizeof(violations) / sizeof(violations[0]); i++)
		if (violations[i].type == s->type && violations[i].code == finding->code)
			stops = violations[i].stops;
	if (!stops.brokers)
		why.code = KMETA_CONTROLLER_ENDS;
	start_stops_add(s->stops, stops, &why);
	return true;
}

void start_rules_release(struct start_rules *s)
{
	byte_set_release(&s->directories);
	byte_set_release(&s->acls);
	byte_set_release(&s->doubled);
	kmeta_fields_release(&s->fields);
	kmeta_buffer_release(&s->scratch);
}
