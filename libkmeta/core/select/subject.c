/* SPDX-License-Identifier: Apache-2.0 */
/* subject.c: finds the topic, partition and broker that a record or an entity is about. */
#include "core/select/subject.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/typed.h"
#include "core/record/acl.h"
#include "core/record/decode.h"
#include "core/record/kind.h"
#include "core/select/topics.h"

const struct kmeta_field *subject_field(const struct kmeta_fields *fields, enum kmeta_role role)
{
	for (size_t i = 0; i < fields->count; i++)
		if (fields->at[i].schema->role == role &&
		    !(fields->at[i].schema->flags & KMETA_FIELD_ARRAY) &&
		    !(fields->at[i].flags & KMETA_VALUE_NULL))
			return &fields->at[i];
	return NULL;
}

/* The name of the resource in a config or ACL, if the resource has this type. */
static struct kmeta_bytes resource_of(const struct kmeta_fields *fields, int64_t type)
{
	return fields_integer(fields, "resourceType", -1) == type
	               ? fields_bytes(fields, "resourceName")
	               : (struct kmeta_bytes){ 0 };
}

bool subject_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                   struct kmeta_bytes *text)
{
	const struct kmeta_field *id = subject_field(fields, KMETA_ROLE_TOPIC_ID);
	const struct kmeta_field *name = subject_field(fields, KMETA_ROLE_TOPIC_NAME);
	struct kmeta_fields acl = { 0 };

	*text = (struct kmeta_bytes){ 0 };
	if (name)
		*text = name->value.bytes;
	else if (id && topics)
		*text = kmeta_topics_name(topics, id->value.bytes.data);
	else if (!id)
		*text = resource_of(topics_removed_acl(topics, fields, &acl) ? &acl : fields,
		                    RESOURCE_TOPIC);
	kmeta_fields_release(&acl);
	return text->data || id;
}

static struct kmeta_bytes learned_name(const void *topics, const uint8_t *id)
{
	return kmeta_topics_name(topics, id);
}

struct topic_names topic_names_learned(const struct kmeta_topics *topics)
{
	return (struct topic_names){ topics ? learned_name : NULL, topics };
}

static void take_resource(struct subject *s)
{
	const struct kmeta_field *pattern = kmeta_fields_find(s->fields, "patternType");

	s->name = resource_of(s->fields, RESOURCE_TOPIC);
	if (!s->name.data)
		return;
	s->reach =
		pattern && pattern->value.integer == ACL_PREFIXED ? REACH_PREFIX : REACH_ONE_TOPIC;
	if (pattern && s->reach == REACH_ONE_TOPIC && bytes_are(s->name, "*")) {
		s->reach = REACH_PREFIX;
		s->name.size = 0;
	}
}

struct subject subject_of_record(const struct kmeta_fields *fields, struct topic_names names)
{
	const struct kmeta_field *id = subject_field(fields, KMETA_ROLE_TOPIC_ID);
	const struct kmeta_field *name = subject_field(fields, KMETA_ROLE_TOPIC_NAME);
	struct subject s = { .id = id ? id->value.bytes.data : NULL,
		             .partition = -1,
		             .fields = fields };

	kmeta_fields_partition(fields, &s.partition);
	if (name)
		s.name = name->value.bytes;
	else if (id && names.of_id)
		s.name = names.of_id(names.context, s.id);
	if (id || name)
		s.reach = id || s.name.size ? REACH_ONE_TOPIC : REACH_ALL_TOPICS;
	else
		take_resource(&s);
	return s;
}

struct subject subject_of_entity(const struct kmeta_entity *entity)
{
	struct subject s = subject_of_record(entity->fields, (struct topic_names){ 0 });

	if (s.id)
		s.name = entity->topic_name.size ? entity->topic_name : (struct kmeta_bytes){ 0 };
	return s;
}

bool kmeta_fields_partition(const struct kmeta_fields *fields, int64_t *partition)
{
	const struct kmeta_field *field = subject_field(fields, KMETA_ROLE_PARTITION);

	if (field)
		*partition = field->value.integer;
	return field != NULL;
}

bool subject_broker_of_config(const struct kmeta_fields *fields, int64_t *broker)
{
	struct kmeta_bytes name = { 0 };

	/* ACLs number the types of resources differently. */
	if (fields->schema && !strcmp(fields->schema->name, "CONFIG_RECORD"))
		name = resource_of(fields, RESOURCE_BROKER);
	return name.size <= 10 && typed_digits(name, INT64_MAX, broker);
}

bool kmeta_fields_broker(const struct kmeta_fields *fields, int64_t *broker)
{
	const struct kmeta_field *field = subject_field(fields, KMETA_ROLE_BROKER);

	/* The leader is -1 if there is none, and missing or -2 if it stays the same. */
	if (!field || field->value.integer < 0)
		return subject_broker_of_config(fields, broker);
	*broker = field->value.integer;
	return true;
}
