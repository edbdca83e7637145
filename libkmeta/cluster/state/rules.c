/* SPDX-License-Identifier: Apache-2.0 */
/* rules.c: helpers for the rules of replay, and the rules that add or remove a whole entity. */
#include "cluster/state/rules.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "cluster/state/javamap.h"
#include "cluster/state/masked.h"
#include "cluster/state/old_settings.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* ---- helpers ---- */

enum kmeta_status rule_object(struct replay *r, enum kmeta_code code, const char *format, ...)
{
	char message[sizeof(r->why->message)];
	va_list arguments;

	if (partial_excuses(r->image, code))
		return KMETA_OK;
	va_start(arguments, format);
	vsnprintf(message, sizeof(message), format, arguments);
	va_end(arguments);
	finding_set(r->why, code, "%s: %s", r->schema->name, message);
	finding_locate(r->why, r->batch ? r->batch->file : NULL, r->record->position,
	               r->record->offset);
	return !r->report || r->report(r->context, r->why) ? KMETA_OK : KMETA_FAILED;
}

/* ---- adding and removing whole entities ---- */

enum kmeta_status rule_put_fields(struct replay *r, enum kmeta_entity_kind kind,
                                  const struct kmeta_fields *fields)
{
	/* The other records of a broker set single fields. */
	const bool sets_all =
		kind != KMETA_BROKER || r->record->type == KMETA_REGISTER_BROKER_RECORD;
	struct item *item = image_put_fields(r->image, kind, fields);

	if (!item && !r->image->scratch.failed)
		return rule_object(r, KMETA_BAD_VALUE, "unknown entity type");
	if (!item || (r->image->is_partial && sets_all && !partial_learn(r->image, item)))
		return finding_memory(r->why);
	item->masked_by = masked_by_record(r->record, fields);
	return KMETA_OK;
}

enum kmeta_status rule_put(struct replay *r)
{
	return rule_put_fields(r, r->kind, r->fields);
}

struct item *rule_named_item(struct replay *r, enum kmeta_entity_kind kind)
{
	struct kmeta_buffer *key = &r->image->scratch;

	key->size = 0;
	return image_key(key, kind, r->fields) ? image_item(r->image, kind, kmeta_buffer_bytes(key))
	                                       : NULL;
}

enum kmeta_status rule_drop(struct replay *r)
{
	struct item *item = rule_named_item(r, r->kind);

	if (item) {
		partial_set_certain(r->image, r->kind, key_of_item(item));
		image_drop_item(r->image, item);
	} else if (r->rule->missing != KMETA_SOUND) {
		return rule_object(r, r->rule->missing, "no such %s",
		                   kmeta_entity_kind_noun(r->kind, 1));
	}
	return KMETA_OK;
}

bool rule_copy_known_values(struct replay *r)
{
	struct kmeta_fields *own = &r->image->fields;

	if (!fields_copy(&r->image->fields, r->fields))
		return false;
	for (size_t i = 0; i < own->count; i += own->at[i].span)
		if (own->at[i].schema->kind == KMETA_INT8)
			own->at[i].value.integer = kind_known_value(
				r->kind, own->at[i].schema->name, own->at[i].value.integer);
	return true;
}

enum kmeta_status rule_put_enumerated(struct replay *r)
{
	if (!rule_copy_known_values(r))
		return finding_memory(r->why);
	return rule_put_fields(r, r->kind, &r->image->fields);
}

enum kmeta_status rule_change_user(struct replay *r)
{
	if (!old_settings_note_user(r->image, r->fields))
		return finding_memory(r->why);
	return r->record->type == KMETA_USER_SCRAM_CREDENTIAL_RECORD ? rule_put_enumerated(r)
	                                                             : rule_drop(r);
}

/* ---- configs, quotas, features ---- */

/* Drops the setting that the copied fields name, if their resource were of this type. */
static void drop_config(struct replay *r, int64_t type)
{
	struct kmeta_fields *own = &r->image->fields;
	struct kmeta_field *field = &own->at[fields_must_have(own, "resourceType") - own->at];
	struct kmeta_buffer *key = &r->image->scratch;
	const int64_t before = field->value.integer;

	key->size = 0;
	field->value.integer = type;
	if (image_key(key, KMETA_CONFIG, own)) {
		partial_set_certain(r->image, KMETA_CONFIG, kmeta_buffer_bytes(key));
		image_drop_item(r->image,
		                image_item(r->image, KMETA_CONFIG, kmeta_buffer_bytes(key)));
	}
	field->value.integer = before;
}

/*
 * A null value removes a config. Release 3.9 and older know no groups: their settings and those of a resource
 * of type 0 are the same there, and one replaces the other.
 */
enum kmeta_status rule_put_config(struct replay *r)
{
	const struct kmeta_field *value = kmeta_fields_find(r->fields, "value");
	const bool is_of_4 = r->image->past_zookeeper || r->image->moment.level > LAST_ZOOKEEPER;
	int64_t type;

	if (!rule_copy_known_values(r) || !old_settings_note_config(r->image, r->fields))
		return finding_memory(r->why);
	type = fields_must_have(&r->image->fields, "resourceType")->value.integer;
	if (!is_of_4 && (type == 0 || type == RESOURCE_GROUP))
		drop_config(r, type ? 0 : RESOURCE_GROUP);
	if (value && !(value->flags & KMETA_VALUE_NULL))
		return rule_put_fields(r, r->kind, &r->image->fields);
	drop_config(r, type);
	return KMETA_OK;
}

/* Kafka keeps the entity as a map, so the order of its parts does not depend on the record. */
enum kmeta_status rule_put_quota(struct replay *r)
{
	if (fields_integer(r->fields, "remove", 0))
		return rule_drop(r);
	if (!fields_copy(&r->image->fields, r->fields) ||
	    !javamap_order(&r->image->fields, "entity", JAVAMAP_GROWN))
		return finding_memory(r->why);
	return rule_put_fields(r, r->kind, &r->image->fields);
}

/* Such as confluent.metadata.version. */
static bool is_other_level(struct kmeta_bytes feature)
{
	static const char end[] = ".metadata.version";

	return feature.size > strlen(end) &&
	       !memcmp(feature.data + feature.size - strlen(end), end, strlen(end));
}

enum kmeta_status rule_put_feature(struct replay *r)
{
	const int64_t level = fields_integer(r->fields, "featureLevel",
	                                     fields_integer(r->fields, "maxFeatureLevel", 0));

	r->image->has_other_level |= is_other_level(fields_bytes(r->fields, "name"));
	/* Release 4.0.0 writes this record, but only the quorum sets the level (KAFKA-18979). */
	if (bytes_are(fields_bytes(r->fields, "name"), "kraft.version"))
		return KMETA_OK;
	if (bytes_are(fields_bytes(r->fields, "name"), "metadata.version")) {
		r->image->moment.level = level;
		/* Only release 4.0 and later support this level. */
		r->image->past_zookeeper |= level > LAST_ZOOKEEPER;
	} else if (!level) {
		return rule_drop(r);
	}
	return rule_put(r);
}

enum kmeta_status rule_put_migration(struct replay *r)
{
	const int64_t state = fields_integer(r->fields, "zkMigrationState", 0);

	if (state < 0 || state > 4)
		return rule_object(r, KMETA_BAD_VALUE, "invalid zkMigrationState %lld",
		                   (long long)state);
	return rule_put(r);
}

static enum kmeta_status put_taken_by_nobody(struct replay *r, const struct kmeta_schema *schema,
                                             int64_t next)
{
	struct kmeta_fields *kept = &r->image->fields;

	kept->schema = schema;
	kept->count = kept->unknown_count = 0;
	for (size_t i = 0; i < schema->count; i++) {
		struct kmeta_field *field = decode_append(kept, &schema->fields[i]);

		if (!field)
			return finding_memory(r->why);
		field->value.integer = strcmp(schema->fields[i].name, "nextProducerId") ? -1 : next;
	}
	return rule_put_fields(r, KMETA_PRODUCER_IDS, kept);
}

/* Kafka's image keeps only the next id, not the broker and its epoch. */
enum kmeta_status rule_put_producer_ids(struct replay *r)
{
	struct kmeta_fields *kept = &r->image->fields;
	const struct kmeta_schema *schema = kind_newest_schema(r->kind);
	struct item *before = rule_named_item(r, r->kind);
	int64_t next = fields_integer(r->fields, "nextProducerId",
	                              fields_integer(r->fields, "producerIdsEnd", 0));
	enum kmeta_status status = KMETA_OK;

	if (before) {
		status = item_decode(before, kept, r->why);
		if (status == KMETA_OK &&
		    fields_must_have(kept, "nextProducerId")->value.integer > next)
			status = rule_object(
				r, KMETA_PRODUCER_IDS_BACK,
				"next producer ID %lld is lower than the current %lld",
				(long long)next,
				(long long)fields_must_have(kept, "nextProducerId")->value.integer);
		if (status != KMETA_OK)
			return status;
	}
	/* In Kafka's image, a negative id means that there is none. */
	if (next < 0) {
		image_drop_item(r->image, before);
		return KMETA_OK;
	}
	/* Store the record without a broker. */
	return put_taken_by_nobody(r, schema, next);
}

enum kmeta_status rule_unsupported(struct replay *r)
{
	return rule_object(r, KMETA_UNSUPPORTED, "no Kafka release can replay this record");
}

enum kmeta_status rule_nothing(struct replay *r)
{
	(void)r;
	return KMETA_OK;
}
