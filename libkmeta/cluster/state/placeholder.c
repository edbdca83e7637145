/* SPDX-License-Identifier: Apache-2.0 */
/* placeholder.c: decides what the first record about an item says of the time before it. */
#include "cluster/state/placeholder.h"

#include "cluster/state/javamap.h"
#include "cluster/state/partial.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

struct placing {
	struct kmeta_image *placeholders;
	const struct kmeta_image *written;
	struct kmeta_buffer *key;
};

static bool place_voters(const struct placing *w, const struct kmeta_fields *record)
{
	struct kmeta_fields voter;

	for (size_t at = 0; !w->written->voters.size && decode_next_voter(record, &at, &voter);) {
		w->key->size = 0;
		if (!image_key(w->key, KMETA_VOTER, &voter) || w->key->failed ||
		    !partial_set_uncertain(w->placeholders, KMETA_VOTER,
		                           kmeta_buffer_bytes(w->key)))
			return false;
	}
	return true;
}

static bool is_config_of_new_topic(const struct placing *w, const struct kmeta_fields *config)
{
	const struct topic *topic =
		image_topic_named(w->written, fields_bytes(config, "resourceName"));

	return fields_integer(config, "resourceType", 0) == RESOURCE_TOPIC && topic &&
	       !topic->is_incomplete;
}

/* Kafka writes the removal of a broker's config even if that is not set. */
static bool proves_config(const struct kmeta_fields *config)
{
	const struct kmeta_field *value = kmeta_fields_find(config, "value");

	return (!value || value->flags & KMETA_VALUE_NULL) &&
	       fields_integer(config, "resourceType", 0) != RESOURCE_BROKER;
}

/* The state orders the parts of the entity, and has no removed quota. */
static bool place_quota(struct kmeta_image *placeholders, const struct kmeta_fields *record)
{
	struct kmeta_fields *quota = &placeholders->fields;

	if (!fields_copy(quota, record) || !javamap_order(quota, "entity", JAVAMAP_GROWN))
		return false;
	partial_strip(quota, KMETA_QUOTA, kind_field_bit(KMETA_QUOTA, "remove"));
	return partial_put(placeholders, KMETA_QUOTA, quota, partial_values(KMETA_QUOTA));
}

static bool place_item(const struct placing *w, const struct replay *r, enum kmeta_entity_kind kind,
                       struct kmeta_bytes key)
{
	const struct item *written = image_item(w->written, kind, key);

	/* Every image has a migration state, also before a record sets it. */
	if ((written && !written->unknown && kind != KMETA_ZK_MIGRATION) ||
	    image_item(w->placeholders, kind, key) ||
	    partial_is_uncertain(w->placeholders, kind, key))
		return true;
	switch (r->record->type) {
	case KMETA_ACCESS_CONTROL_ENTRY_RECORD:       /* each ACL gets a new ID */
	case KMETA_BROKER_REGISTRATION_CHANGE_RECORD: /* see undo_item() */
	case KMETA_FENCE_BROKER_RECORD:
	case KMETA_UNFENCE_BROKER_RECORD:
		return true;
	case KMETA_UNREGISTER_BROKER_RECORD:
		return partial_put(w->placeholders, kind, r->fields, partial_registration());
	case KMETA_CLIENT_QUOTA_RECORD:
		return place_quota(w->placeholders, r->fields) &&
		       (fields_integer(r->fields, "remove", 0) ||
		        partial_set_uncertain(w->placeholders, kind, key));
	case KMETA_CONFIG_RECORD:
		return is_config_of_new_topic(w, r->fields) ||
		       (partial_put(w->placeholders, kind, r->fields, partial_values(kind)) &&
		        (proves_config(r->fields) ||
		         partial_set_uncertain(w->placeholders, kind, key)));
	case KMETA_FEATURE_LEVEL_RECORD: /* Kafka also writes the level 0 of a disabled feature */
		return partial_put(w->placeholders, kind, r->fields, partial_values(kind)) &&
		       (fields_integer(r->fields, "featureLevel", 1) ||
		        partial_set_uncertain(w->placeholders, kind, key));
	case KMETA_PRODUCER_IDS_RECORD:
	case KMETA_ZK_MIGRATION_STATE_RECORD:
		return partial_put(w->placeholders, kind, r->fields, partial_values(kind));
	default:
		/* Only a removal proves that the item existed. */
		if (r->record->type != kinds[kind].type)
			return partial_put(w->placeholders, kind, r->fields, partial_values(kind));
		return written ? partial_put_item(w->placeholders, written, partial_registration())
		               : partial_set_uncertain(w->placeholders, kind, key);
	}
}

bool placeholder_add(struct kmeta_image *placeholders, const struct kmeta_image *written,
                     const struct replay *r, struct kmeta_buffer *key)
{
	const struct placing w = { placeholders, written, key };
	enum kmeta_entity_kind kind;

	if (r->record->control)
		return r->record->type != KMETA_CONTROL_KRAFT_VOTERS || place_voters(&w, r->fields);
	key->size = 0;
	return !image_key_of_record(key, r->record, r->fields, &kind) ||
	       (!key->failed && place_item(&w, r, kind, kmeta_buffer_bytes(key)));
}
