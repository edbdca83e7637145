/* SPDX-License-Identifier: Apache-2.0 */
/* named.c: the entities that a record names. */
#include "named.h"

#include <string.h>

#include "core/base/buffer.h"
#include "core/base/wire.h"

/* ---- brokers ---- */

static bool one_broker(int64_t id, struct wish *wish)
{
	/* "none" is no broker. */
	if (id < 0)
		return false;
	wish->path = string_format("%s/%lld", kmeta_entity_kind_group(KMETA_BROKER), (long long)id);
	return wish->path != NULL;
}

/* A list of brokers opens as a table. */
static bool named_brokers(const struct kmeta_field *field, struct wish *wish, enum view_kind *view)
{
	const bool is_array = field->schema->flags & KMETA_FIELD_ARRAY;
	const size_t count = is_array ? field->value.bytes.size / 4 : 1;
	struct kmeta_buffer terms = { 0 };

	if (field->flags & KMETA_VALUE_NULL || !count)
		return false;
	if (count == 1)
		return one_broker(
			is_array ? wire_at32(field->value.bytes, 0) : field->value.integer, wish);
	for (size_t i = 0; i < count; i++)
		kmeta_buffer_format(&terms, "%s%d",
		                    i ? "," : "broker=", wire_at32(field->value.bytes, i));
	wish->table = KMETA_BROKER;
	wish->terms = buffer_detach(&terms);
	*view = VIEW_TABLE;
	return wish->terms != NULL;
}

/* ---- topics and partitions ---- */

static const struct kmeta_field *named_role(const struct kmeta_fields *fields, enum kmeta_role role)
{
	for (size_t i = 0; i < fields->count; i++)
		if (fields->at[i].schema->role == role && !(fields->at[i].flags & KMETA_VALUE_NULL))
			return &fields->at[i];
	return NULL;
}

/* Makes the path from the name of the topic, since many types of records name one. */
static bool named_topic(const struct kmeta_fields *fields, bool with_partition,
                        struct kmeta_timeline *timeline, unsigned flags, struct wish *wish)
{
	static const struct kmeta_fields none;
	const struct kmeta_field *id = named_role(fields, KMETA_ROLE_TOPIC_ID);
	const struct kmeta_field *name = named_role(fields, KMETA_ROLE_TOPIC_NAME);
	const bool is_partition = with_partition && named_role(fields, KMETA_ROLE_PARTITION);
	struct kmeta_entity entity = { .kind = is_partition ? KMETA_PARTITION : KMETA_TOPIC,
		                       .fields = is_partition ? fields : &none };
	const struct kmeta_topics *topics = kmeta_timeline_lock_topics(timeline);
	struct kmeta_buffer path = { 0 };

	if (name)
		entity.topic_name = name->value.bytes;
	else if (id)
		entity.topic_name = kmeta_topics_name(topics, id->value.bytes.data);
	if (entity.topic_name.data)
		kmeta_entity_path(&path, &entity, flags);
	kmeta_timeline_unlock_topics(timeline);
	if (!path.size)
		return false;
	wish->path = buffer_detach(&path);
	return wish->path != NULL;
}

void named_topic_at_cursor(struct model *m, struct wish *wish)
{
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding ignored; /* the log shows why a line cannot be decoded */
	struct line line;

	if (cursor_line(m, &line) && rows_decode(&line, &fields, &ignored))
		named_topic(&fields, false, m->index->timeline, m->flags, wish);
	kmeta_fields_release(&fields);
}

/* ---- all of them ---- */

/* Finds the entity of a record by its type. */
static bool named_subject(const struct kmeta_fields *fields, struct kmeta_timeline *timeline,
                          unsigned flags, struct wish *wish)
{
	const char *type = fields->schema ? fields->schema->name : "";
	const struct kmeta_entity entity = { .kind = kmeta_entity_kind_find(type, strlen(type)),
		                             .fields = fields };
	const struct kmeta_field *broker;
	struct kmeta_buffer path = { 0 };

	switch (entity.kind) {
	case KMETA_TOPIC:
	case KMETA_PARTITION:
		return named_topic(fields, entity.kind == KMETA_PARTITION, timeline, flags, wish);
	case KMETA_BROKER:
		broker = named_role(fields, KMETA_ROLE_BROKER);
		return broker && one_broker(broker->value.integer, wish);
	case KMETA_ENTITY_KINDS:
		return false;
	default:
		kmeta_entity_path(&path, &entity, flags);
		wish->path = buffer_detach(&path);
		return wish->path != NULL;
	}
}

bool named_find(const struct kmeta_fields *fields, const struct kmeta_field *field,
                struct kmeta_timeline *timeline, unsigned flags, struct wish *wish,
                enum view_kind *view)
{
	const enum kmeta_role role = field ? field->schema->role : KMETA_ROLE_NONE;
	bool found = false;

	*wish = (struct wish){ .table = KMETA_ENTITY_KINDS, .unfolded = true };
	*view = VIEW_STATE;
	if (role == KMETA_ROLE_BROKER)
		found = named_brokers(field, wish, view);
	else if (role == KMETA_ROLE_TOPIC_ID || role == KMETA_ROLE_TOPIC_NAME ||
	         role == KMETA_ROLE_PARTITION)
		found = named_topic(fields, role == KMETA_ROLE_PARTITION, timeline, flags, wish);
	return found || named_subject(fields, timeline, flags, wish);
}
