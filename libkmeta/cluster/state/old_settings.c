/* SPDX-License-Identifier: Apache-2.0 */
/* old_settings.c: finds the configs and users that a node gets wrong when it replays many records in one step. */
#include "cluster/state/old_settings.h"

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/log_walk.h"
#include "core/log/source.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/kind.h"

enum {
	/* Kafka writes a checkpoint before a log has deleted so many. */
	MOST_OLD_SETTINGS = 200000,
	/* More than an idle log has in the seven days for which Kafka keeps it. */
	RECORDS_LOOKED_BACK = 1500000
};

static bool keep_in(struct kmeta_image **set, enum kmeta_entity_kind kind, struct kmeta_bytes key,
                    struct kmeta_bytes value)
{
	if (!*set || (*set)->counts[kind] >= MOST_OLD_SETTINGS) {
		kmeta_image_free(*set);
		*set = kmeta_image_new();
	}
	return *set && image_put_item(*set, kind, key, value);
}

static bool keep_setting_in(struct kmeta_image **set, const struct item *item)
{
	return keep_in(set, KMETA_CONFIG, key_of_item(item), value_of_item(item));
}

/* "all" may be NULL. */
static bool keep_settings_in(struct kmeta_image **set, const struct resource *all)
{
	for (const struct item *item = all ? all->first : NULL; item; item = item->next)
		if (!keep_setting_in(set, item))
			return false;
	return true;
}

static void drop_setting_from(struct kmeta_image *set, struct kmeta_bytes key)
{
	image_drop_item(set, set ? image_item(set, KMETA_CONFIG, key) : NULL);
}

static struct kmeta_bytes key_of_config(struct kmeta_image *image,
                                        const struct kmeta_fields *config)
{
	image->scratch.size = 0;
	image_key(&image->scratch, KMETA_CONFIG, config);
	return kmeta_buffer_bytes(&image->scratch);
}

bool old_settings_note(struct kmeta_image *image, struct kmeta_bytes topic)
{
	const struct resource *all = image->past.notes_old_settings
	                                     ? image_resource(image, RESOURCE_TOPIC, topic)
	                                     : NULL;

	return !all || all->delta < image->past.first_delta ||
	       keep_settings_in(&image->old_settings, all);
}

static bool removes_config(const struct kmeta_fields *config)
{
	const struct kmeta_field *value = kmeta_fields_find(config, "value");

	return !value || value->flags & KMETA_VALUE_NULL;
}

static bool names_class_or_file(struct stored_setting s)
{
	return s.type == RESOURCE_BROKER && s.value.size &&
	       (bytes_are(s.name, "metric.reporters") || bytes_find(s.name, ".class") ||
	        bytes_find(s.name, "store.location"));
}

bool old_settings_note_config(struct kmeta_image *image, const struct kmeta_fields *config)
{
	const struct item *item;

	if (image->old_settings)
		drop_setting_from(image->old_settings, key_of_config(image, config));
	if (!image->past.notes_old_settings || !image->past.has_base || !removes_config(config))
		return !image->scratch.failed;
	item = image_item(image, KMETA_CONFIG, key_of_config(image, config));
	if (item && item->resource->delta < image->past.first_delta &&
	    names_class_or_file(item_setting(item)))
		return keep_setting_in(&image->old_settings, item);
	return !image->scratch.failed;
}

/* "before" is the state before the record. NULL: it has no users. */
static bool keep_user_in(struct kmeta_image **set, const struct kmeta_image *before,
                         struct kmeta_buffer *scratch, const struct kmeta_fields *user)
{
	const struct kmeta_bytes name = fields_bytes(user, "name");
	struct changed_user changed = { .mechanism =
		                                (uint8_t)fields_integer(user, "mechanism", 0) };
	size_t size;

	scratch->size = 0;
	if (!image_key(scratch, KMETA_SCRAM, user) ||
	    (*set && image_item(*set, KMETA_SCRAM, kmeta_buffer_bytes(scratch))))
		return !scratch->failed;
	changed.is_in_checkpoint =
		before && image_item(before, KMETA_SCRAM, kmeta_buffer_bytes(scratch));
	size = scratch->size;
	buffer_add(scratch, &changed, sizeof(changed));
	buffer_add(scratch, name.data, name.size);
	return !scratch->failed &&
	       keep_in(set, KMETA_SCRAM, (struct kmeta_bytes){ (uint8_t *)scratch->at, size },
	               (struct kmeta_bytes){ (uint8_t *)scratch->at + size, scratch->size - size });
}

/* The checkpoint at offset 0 has only what the first leader writes into the log. */
bool old_settings_note_user(struct kmeta_image *image, const struct kmeta_fields *user)
{
	return !image->past.notes_old_settings ||
	       keep_user_in(&image->changed_users,
	                    image->past.has_base && image->past.base.end_offset > 0 ? image : NULL,
	                    &image->scratch, user);
}

/* ---- in the checkpoint: a setting is old if its last record is older than its topic ---- */

struct look_back {
	struct kmeta_image *image;
	struct kmeta_image *recorded; /* the settings of the image whose record was seen */
	/* The keys of those since the last deletion. Release 3.3 writes a topic after its settings. */
	struct byte_set fresh;
	struct kmeta_image *seen; /* the topics, their settings and the fenced brokers so far */
	struct kmeta_image
		*missed; /* the settings of topics that were deleted while one was fenced */
	struct kmeta_image *users; /* as "changed_users", for a broker without a checkpoint */
	bool misses_user;          /* one was deleted in such a time too */
	const struct kmeta_fields *fields; /* of the current record */
};

static bool look_back_at_config(struct look_back *k)
{
	const struct kmeta_bytes key = key_of_config(k->image, k->fields);
	const struct item *item = image_item(k->image, KMETA_CONFIG, key);

	if (!item)
		return !k->image->scratch.failed;
	drop_setting_from(k->image->old_settings, key);
	drop_setting_from(k->recorded, key);
	byte_set_add(&k->fresh, key);
	return kmeta_bytes_compare(item_setting(item).value, fields_bytes(k->fields, "value")) ||
	       keep_setting_in(&k->recorded, item);
}

static bool look_back_at_topic(struct look_back *k)
{
	const struct kmeta_bytes name = fields_bytes(k->fields, "name");
	const struct resource *all =
		k->recorded ? image_resource(k->recorded, RESOURCE_TOPIC, name) : NULL;

	for (struct item *item = all ? all->first : NULL, *next; item; item = next) {
		next = item->next;
		if (!byte_set_has(&k->fresh, key_of_item(item)) &&
		    !keep_setting_in(&k->image->old_settings, item))
			return false;
		image_drop_item(k->recorded, item);
	}
	return true;
}

/* ---- on a broker that was away: its checkpoint is not known, so it may be of any age ---- */

static bool see_config(struct look_back *k)
{
	struct kmeta_buffer *scratch = &k->image->scratch;
	const size_t size = key_of_config(k->image, k->fields).size;

	drop_setting_from(k->missed, kmeta_buffer_bytes(scratch));
	drop_setting_from(k->seen, kmeta_buffer_bytes(scratch));
	if (fields_integer(k->fields, "resourceType", 0) != RESOURCE_TOPIC ||
	    removes_config(k->fields))
		return true;
	encode_fields(scratch, kind_newest_schema(KMETA_CONFIG), k->fields);
	return !scratch->failed &&
	       image_put_item(
		       k->seen, KMETA_CONFIG, (struct kmeta_bytes){ (uint8_t *)scratch->at, size },
		       (struct kmeta_bytes){ (uint8_t *)scratch->at + size, scratch->size - size });
}

static bool see_creation(struct look_back *k)
{
	const uint8_t *id = fields_bytes(k->fields, "topicId").data;

	return image_topic(k->seen, id) ||
	       image_add_topic(k->seen, id, fields_bytes(k->fields, "name"));
}

static bool see_deletion(struct look_back *k)
{
	struct topic *topic = image_topic(k->seen, fields_bytes(k->fields, "topicId").data);

	byte_set_release(&k->fresh);
	k->fresh = (struct byte_set){ 0 };
	if (topic && k->seen->counts[KMETA_BROKER] &&
	    !keep_settings_in(&k->missed,
	                      image_resource(k->seen, RESOURCE_TOPIC, topic_name(topic))))
		return false;
	if (topic)
		image_drop_topic(k->seen, topic);
	return true;
}

/* "fenced" is 1, -1 for the opposite, or 0 for no change. */
static bool see_fencing(struct look_back *k, const char *field, int64_t fenced)
{
	const int64_t id = fields_integer(k->fields, field, -1);
	const struct kmeta_bytes key = bytes_at(&id, sizeof(id));

	if (fenced < 0)
		image_drop_item(k->seen, image_item(k->seen, KMETA_BROKER, key));
	return fenced <= 0 || image_put_item(k->seen, KMETA_BROKER, key, key);
}

/* ---- both ---- */

static bool look_back_at_fields(struct look_back *k, int type)
{
	switch (type) {
	case KMETA_CONFIG_RECORD:
		return look_back_at_config(k) && !k->fresh.failed && see_config(k);
	case KMETA_TOPIC_RECORD:
		return look_back_at_topic(k) && see_creation(k);
	case KMETA_REMOVE_TOPIC_RECORD:
		return see_deletion(k);
	case KMETA_FENCE_BROKER_RECORD:
	case KMETA_UNFENCE_BROKER_RECORD:
		return see_fencing(k, "id", type == KMETA_FENCE_BROKER_RECORD ? 1 : -1);
	case KMETA_BROKER_REGISTRATION_CHANGE_RECORD:
		return see_fencing(k, "brokerId", fields_integer(k->fields, "fenced", 0));
	case KMETA_UNREGISTER_BROKER_RECORD:
		return see_fencing(k, "brokerId", -1);
	default:
		k->misses_user |= type == KMETA_REMOVE_USER_SCRAM_CREDENTIAL_RECORD &&
		                  k->seen->counts[KMETA_BROKER];
		return keep_user_in(&k->users, NULL, &k->image->scratch, k->fields);
	}
}

static const uint64_t looked_back_types =
	TYPE_BIT(CONFIG) | TYPE_BIT(TOPIC) | TYPE_BIT(REMOVE_TOPIC) | TYPE_BIT(FENCE_BROKER) |
	TYPE_BIT(UNFENCE_BROKER) | TYPE_BIT(BROKER_REGISTRATION_CHANGE) |
	TYPE_BIT(UNREGISTER_BROKER) | TYPE_BIT(USER_SCRAM_CREDENTIAL) |
	TYPE_BIT(REMOVE_USER_SCRAM_CREDENTIAL);

static bool take_what_was_missed(struct look_back *k)
{
	struct kmeta_image *own = k->image->changed_users;
	bool room = true;

	for (size_t i = 0; room && k->missed && i < k->missed->resources.capacity; i++)
		room = keep_settings_in(&k->image->old_settings,
		                        k->missed->resources.slots[i].value);
	if (k->misses_user) {
		k->image->changed_users = k->users;
		k->users = own;
	}
	return room;
}

static bool has_topic_settings(const struct kmeta_image *image)
{
	FOR_EACH_VALUE (const struct resource, all, &image->resources)
		if (all->delta < image->past.first_delta &&
		    item_setting(all->first).type == RESOURCE_TOPIC)
			return true;
	return false;
}

/* No topic is created while the only broker is away. */
static bool has_fenced_broker(const struct kmeta_image *image)
{
	if (image->counts[KMETA_BROKER] > 1)
		FOR_EACH_VALUE (const struct item, item, &image->items)
			if (item->kind == KMETA_BROKER && item->is_fenced)
				return true;
	return false;
}

enum kmeta_status old_settings_look_back(struct kmeta_image *image, const char *directory,
                                         const char *dialect, struct kmeta_finding *why)
{
	const int64_t base = image->past.base.end_offset;
	const struct kmeta_range offsets = { base > RECORDS_LOOKED_BACK ? base - RECORDS_LOOKED_BACK
		                                                        : 0,
		                             image->moment.end_offset };
	struct log_walk w = { .path = directory, .window.offsets = &offsets, .release = dialect };
	struct look_back k = { .image = image, .fields = &w.fields };
	enum kmeta_status status;
	bool room;

	if (!has_topic_settings(image) && !(image->past.has_base && has_fenced_broker(image)))
		return KMETA_OK;
	k.seen = kmeta_image_new();
	room = k.seen;
	while (room && log_walk_next(&w, looked_back_types))
		if (w.record.offset < image->moment.end_offset &&
		    source_belief(w.source) < CONTRADICTED)
			room = look_back_at_fields(&k, w.record.type);
	status = log_walk_close(&w, why);
	if (status == KMETA_OK && !(room && take_what_was_missed(&k)))
		status = finding_memory(why);
	kmeta_image_free(k.seen);
	kmeta_image_free(k.missed);
	kmeta_image_free(k.users);
	kmeta_image_free(k.recorded);
	byte_set_release(&k.fresh);
	return status;
}
