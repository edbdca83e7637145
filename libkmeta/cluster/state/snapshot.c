/* SPDX-License-Identifier: Apache-2.0 */
/* snapshot.c: turns the entities of an image into the records of a snapshot. */
#include "cluster/state/snapshot.h"

#include <assert.h>
#include <string.h>

#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

/* ---- versions ---- */

/*
 * Returns the metadata.version. If no record has set it, this is the lowest one, or the highest if
 * the record may be missing or a distribution has its own.
 */
static int64_t level_of(const struct snapshot *s)
{
	return s->image->moment.level                              ? s->image->moment.level
	       : s->image->is_partial || s->image->has_other_level ? INT16_MAX
	                                                           : 1;
}

/* No downgrade drops a field, so a run before a hole has none that the next snapshot lacks. */
static const struct kmeta_schema *schema_of(const struct snapshot *s, enum kmeta_entity_kind kind)
{
	const struct kmeta_image *image = s->image;
	const int64_t later = image->rewound.is_empty_run ? image->rewound.complete.level : 0;

	return s->flags & KMETA_WALK_NEWEST
	               ? kind_newest_schema(kind)
	               : kind_schema_at(kind, !image->moment.level && later ? later : level_of(s));
}

/* Returns the lowest metadata.version whose snapshots have this kind. */
static int64_t lowest_level(enum kmeta_entity_kind kind)
{
	return record_level(kinds[kind].type, 0);
}

static bool is_of_4(const struct snapshot *s)
{
	return s->image->past_zookeeper || level_of(s) > LAST_ZOOKEEPER;
}

/*
 * Releases up to 3.9 always write the state of the ZooKeeper migration; later ones ignore it. With
 * KMETA_WALK_NEWEST it is included only if a migration began.
 */
static bool migration_is_written(const struct snapshot *s, const struct item *item)
{
	if (is_of_4(s))
		return false;
	if (s->flags & KMETA_WALK_NEWEST)
		return item->value[IMAGE_FRAME] != 0 || item->unknown;
	return level_of(s) >= lowest_level(KMETA_ZK_MIGRATION);
}

int32_t snapshot_migration(const struct kmeta_image *image)
{
	const struct snapshot s = { .image = image, .flags = KMETA_WALK_NEWEST };
	const struct item *item = image_item(image, KMETA_ZK_MIGRATION, bytes_of(""));

	return item && !item->unknown && migration_is_written(&s, item) ? image_migration(image)
	                                                                : 0;
}

/* Kafka leaves out kinds that the metadata.version does not have. */
bool snapshot_is_written(const struct snapshot *s, const struct item *item)
{
	if (item->kind == KMETA_ZK_MIGRATION)
		return migration_is_written(s, item);
	return s->flags & (KMETA_WALK_NEWEST | KMETA_WALK_ALL) ||
	       level_of(s) >= lowest_level(item->kind);
}

/* ---- entities as fields ---- */

static struct kmeta_field *snapshot_field(struct kmeta_fields *fields,
                                          const struct kmeta_schema_field *schema)
{
	struct kmeta_field *field = &fields->at[fields->count++];

	*field = (struct kmeta_field){ .schema = schema, .span = 1 };
	return field;
}

/* A partition without directories gets an unknown directory for each replica. */
static bool pad_directories(struct snapshot *s, struct partition_state *state)
{
	const size_t size = state->arrays[PARTITION_REPLICAS].size / 4 * IMAGE_ID;

	if (state->arrays[PARTITION_DIRECTORIES].size || !size)
		return true;
	s->value.size = 0;
	buffer_fill(&s->value, 0, size);
	state->arrays[PARTITION_DIRECTORIES] = kmeta_buffer_bytes(&s->value);
	return s->value.size == size;
}

static void use_schema(struct snapshot *s, const struct kmeta_schema *schema)
{
	if (s->partition_schema == schema)
		return;
	assert(schema->count <= SNAPSHOT_FIELDS);
	/* As Kafka's ImageWriterOptions.isEligibleLeaderReplicasEnabled(). */
	s->with_elr = s->flags & KMETA_WALK_NEWEST ||
	              image_named_item(s->image, KMETA_FEATURE, ELR_FEATURE);
	s->partition_schema = schema;
	s->is_arranged = false;
	s->tagged = 0;
	for (size_t i = 0; i < schema->count; i++) {
		s->attributes[i] = partition_attribute_of(schema->fields[i].name);
		if (schema->fields[i].flags & KMETA_FIELD_TAGGED)
			s->tagged |= 1u << s->attributes[i];
	}
	for (size_t i = 0; i < PARTITION_FIELDS; i++)
		s->bits[i] = kind_field_bit(KMETA_PARTITION, partition_fields[i].name);
}

/* Returns the attributes whose tagged fields are left out, as bits. Most have their defaults. */
static unsigned silent_attributes(const struct snapshot *s, const struct partition_state *state)
{
	unsigned silent = 1u << ATTRIBUTE_OTHER;

	if (!state->recovery_state)
		silent |= 1u << ATTRIBUTE_RECOVERY_STATE;
	for (size_t i = 0; i < PARTITION_ARRAYS; i++)
		silent |= state->arrays[i].size ? 0 : 1u << (ATTRIBUTE_ARRAYS + i);
	if (!s->with_elr)
		silent |= 1u << (ATTRIBUTE_ARRAYS + (int)PARTITION_ELR) |
		          1u << (ATTRIBUTE_ARRAYS + (int)PARTITION_LAST_KNOWN_ELR);
	return silent & s->tagged;
}

/*
 * Prepares the array of fields, without those that are left out. Most consecutive partitions can
 * use the same array. An unknown field, from a later release, keeps its default.
 */
static void arrange_fields(struct snapshot *s, unsigned silent)
{
	const struct kmeta_schema *schema = s->partition_schema;
	size_t count = 0;

	memset(s->places, SNAPSHOT_FIELDS, sizeof(s->places));
	for (size_t i = 0; i < schema->count; i++) {
		const uint8_t attribute = s->attributes[i];

		if (silent >> attribute & 1 &&
		    (attribute != ATTRIBUTE_OTHER || schema->fields[i].flags & KMETA_FIELD_TAGGED))
			continue;
		if (attribute != ATTRIBUTE_OTHER)
			s->places[attribute] = (uint8_t)count;
		s->partition[count++] =
			(struct kmeta_field){ .schema = &schema->fields[i], .span = 1 };
	}
	s->partition_fields =
		(struct kmeta_fields){ .schema = schema, .at = s->partition, .count = count };
	s->silent = silent;
	s->is_arranged = true;
}

static void take_values(struct snapshot *s, const struct partition *p,
                        const struct partition_state *state)
{
	struct kmeta_field *const fields = s->partition;
	const uint8_t *const places = s->places;

	fields[places[ATTRIBUTE_ID]].value.integer = p->id;
	fields[places[ATTRIBUTE_TOPIC]].value.bytes =
		(struct kmeta_bytes){ p->topic->id, IMAGE_ID };
	fields[places[ATTRIBUTE_LEADER]].value.integer = state->leader;
	fields[places[ATTRIBUTE_LEADER_EPOCH]].value.integer = state->leader_epoch;
	fields[places[ATTRIBUTE_EPOCH]].value.integer = state->partition_epoch;
	fields[places[ATTRIBUTE_RECOVERY_STATE]].value.integer = state->recovery_state;
	for (size_t i = 0; i < PARTITION_ARRAYS; i++)
		fields[places[ATTRIBUTE_ARRAYS + i]].value.bytes = state->arrays[i];
}

/* The newest schema does not depend on the state, so it is looked up only once. */
static const struct kmeta_schema *partition_schema(const struct snapshot *s)
{
	return s->partition_schema && s->flags & KMETA_WALK_NEWEST ? s->partition_schema
	                                                           : schema_of(s, KMETA_PARTITION);
}

/* Returns the unknown attributes as bits, and sets those of their fields. */
static unsigned unknown_attributes(const struct snapshot *s, const struct partition *p,
                                   uint64_t *fields)
{
	unsigned unknown = p->unknown, attributes = 0;

	/* Unassigned directories are not stored, but derived from the number of replicas. */
	if (unknown & 1u << PARTITION_REPLICAS && !p->counts[PARTITION_DIRECTORIES])
		unknown |= 1u << PARTITION_DIRECTORIES;
	*fields = 0;
	for (size_t i = 0; unknown && i < PARTITION_FIELDS; i++)
		if (unknown & partition_fields[i].bit) {
			attributes |= 1u << partition_fields[i].attribute;
			*fields |= s->bits[i];
		}
	return attributes;
}

static bool fill_partition(struct snapshot *s, const struct partition *p, uint64_t *unknown)
{
	struct partition_state state;
	unsigned silent;

	partition_unpack(&state, p, &s->room);
	use_schema(s, partition_schema(s));
	if (!pad_directories(s, &state))
		return false;
	silent = silent_attributes(s, &state) | unknown_attributes(s, p, unknown);
	if (!s->is_arranged || silent != s->silent)
		arrange_fields(s, silent);
	take_values(s, p, &state);
	s->partition_fields.irregular = (unsigned)p->topic->storage << SNAPSHOT_STORAGE_SHIFT;
	return true;
}

/*
 * Kafka replaces unknown types by 0. Releases up to 3.9 do not know the operation TWO_PHASE_COMMIT
 * of ACLs, nor settings of groups.
 */
static void hide_unknown_operation(struct snapshot *s)
{
	const struct kmeta_field *field = kmeta_fields_find(&s->fields, "operation");

	if (field->value.integer == ACL_TWO_PHASE_COMMIT && !is_of_4(s))
		s->fields.at[field - s->fields.at].value.integer = 0;
}

static void hide_unknown_resource(struct snapshot *s)
{
	const struct kmeta_field *field = kmeta_fields_find(&s->fields, "resourceType");
	const int64_t type = field->value.integer;

	if (type != RESOURCE_TOPIC && type != RESOURCE_BROKER && type != RESOURCE_BROKER_LOGGER &&
	    type != RESOURCE_CLIENT_METRICS && !(type == RESOURCE_GROUP && is_of_4(s)))
		s->fields.at[field - s->fields.at].value.integer = 0;
}

/* Items are kept in the newest version. For an older one, encode and decode the record. */
static enum kmeta_status fill_item(struct snapshot *s, const struct item *item,
                                   struct kmeta_finding *why)
{
	const struct kmeta_schema *schema = schema_of(s, item->kind);
	enum kmeta_status status;

	if (schema == kind_newest_schema(item->kind))
		return item_decode(item, &s->fields, why);
	status = item_decode(item, &s->newest, why);
	if (status != KMETA_OK)
		return status;
	s->value.size = 0;
	encode_fields(&s->value, schema, &s->newest);
	if (s->value.failed)
		return finding_memory(why);
	return encode_reread(schema, kmeta_buffer_bytes(&s->value), &s->fields, why);
}

/* ---- entities ---- */

bool snapshot_topic(struct snapshot *s, const struct topic *topic, struct kmeta_entity *entity)
{
	const struct kmeta_schema *schema = schema_of(s, KMETA_TOPIC);
	const struct kmeta_bytes name = { topic->name, topic->name_size };
	struct kmeta_fields *fields = &s->fields;

	if (!ARRAY_RESERVE(fields->at, fields->capacity, schema->count))
		return false;
	fields->schema = schema;
	fields->count = fields->unknown_count = fields->irregular = 0;
	snapshot_field(fields, &schema->fields[0])->value.bytes = name;
	snapshot_field(fields, &schema->fields[1])->value.bytes =
		(struct kmeta_bytes){ topic->id, IMAGE_ID };
	s->key.size = 0;
	image_key_text(&s->key, name);
	buffer_add(&s->key, topic->id, IMAGE_ID);
	*entity =
		(struct kmeta_entity){ KMETA_TOPIC, kmeta_buffer_bytes(&s->key), name, fields, 0 };
	if (topic->is_unnamed)
		partial_hide(entity, fields, kind_field_bit(KMETA_TOPIC, "name"));
	return !s->key.failed;
}

/*
 * The key is the topic's key and the partition's number, which sorts partitions after their topic.
 */
bool snapshot_partition(struct snapshot *s, const struct partition *p, struct kmeta_entity *entity)
{
	const struct kmeta_bytes name = { p->topic->name, p->topic->name_size };

	s->key.size = 0;
	image_key_text(&s->key, name);
	buffer_add(&s->key, p->topic->id, IMAGE_ID);
	image_key_number(&s->key, p->id);
	*entity = (struct kmeta_entity){ KMETA_PARTITION, kmeta_buffer_bytes(&s->key), name,
		                         &s->partition_fields, 0 };
	return !s->key.failed && fill_partition(s, p, &entity->unknown);
}

bool snapshot_partition_like(struct snapshot *s, const struct partition *p,
                             const struct kmeta_entity *like, struct kmeta_entity *entity)
{
	*entity = *like;
	entity->fields = &s->partition_fields;
	return fill_partition(s, p, &entity->unknown);
}

enum kmeta_status snapshot_item(struct snapshot *s, const struct item *item,
                                struct kmeta_entity *entity, struct kmeta_finding *why)
{
	const enum kmeta_status status = fill_item(s, item, why);

	if (status != KMETA_OK)
		return status;
	if (item->kind == KMETA_CONFIG && !(s->flags & KMETA_WALK_NEWEST))
		hide_unknown_resource(s);
	if (item->kind == KMETA_ACL && !(s->flags & KMETA_WALK_NEWEST))
		hide_unknown_operation(s);
	*entity = (struct kmeta_entity){ .kind = item->kind,
		                         .key = { item->key, item->key_size },
		                         .fields = &s->fields };
	partial_hide(entity, &s->fields, item->unknown);
	return KMETA_OK;
}

void snapshot_release(struct snapshot *s)
{
	kmeta_buffer_release(&s->key);
	kmeta_buffer_release(&s->value);
	kmeta_fields_release(&s->fields);
	kmeta_fields_release(&s->newest);
}
