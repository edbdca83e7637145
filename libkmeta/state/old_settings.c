/* SPDX-License-Identifier: Apache-2.0 */
/* old_settings.c: finds the settings of deleted topics that a node may give to new ones. */
#include "state/old_settings.h"

#include "base/buffer.h"
#include "base/byte_set.h"
#include "record/decode.h"
#include "record/kind.h"

enum {
	/* Kafka writes a checkpoint before a log has deleted so many. */
	MOST_OLD_SETTINGS = 200000,
	/* More than an idle log has in the seven days for which Kafka keeps it. */
	RECORDS_LOOKED_BACK = 1500000
};

static bool keep_setting_in(struct kmeta_image **set, const struct item *item)
{
	if (!*set || (*set)->counts[KMETA_CONFIG] >= MOST_OLD_SETTINGS) {
		kmeta_image_free(*set);
		*set = kmeta_image_new();
	}
	return *set && image_put_item(*set, KMETA_CONFIG, key_of_item(item),
	                              (struct kmeta_bytes){ item->value, item->value_size });
}

static void drop_setting_from(struct kmeta_image *set, struct kmeta_bytes key)
{
	struct item *item = set ? image_item(set, KMETA_CONFIG, key) : NULL;

	if (item)
		image_drop_item(set, item);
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
	const struct resource *all =
		image->notes_old_settings ? image_resource(image, RESOURCE_TOPIC, topic) : NULL;

	if (!all || all->delta < image->first_delta)
		return true;
	for (const struct item *item = all->first; item; item = item->next)
		if (!keep_setting_in(&image->old_settings, item))
			return false;
	return true;
}

bool old_settings_forget(struct kmeta_image *image, const struct kmeta_fields *config)
{
	if (image->old_settings)
		drop_setting_from(image->old_settings, key_of_config(image, config));
	return !image->scratch.failed;
}

/* ---- in the checkpoint: a setting is old if its last record is older than its topic ---- */

struct look_back {
	struct kmeta_image *image;
	struct kmeta_image *recorded; /* the settings of the image whose record was seen */
	/* The keys of those since the last deletion. Release 3.3 writes a topic after its settings. */
	struct byte_set fresh;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
};

static bool look_back_at_config(struct look_back *k)
{
	const struct kmeta_bytes key = key_of_config(k->image, &k->fields);
	const struct item *item = image_item(k->image, KMETA_CONFIG, key);

	if (!item)
		return !k->image->scratch.failed;
	drop_setting_from(k->image->old_settings, key);
	drop_setting_from(k->recorded, key);
	byte_set_add(&k->fresh, key);
	return kmeta_bytes_compare(item_setting(item).value, fields_bytes(&k->fields, "value")) ||
	       keep_setting_in(&k->recorded, item);
}

static bool look_back_at_topic(struct look_back *k)
{
	const struct kmeta_bytes name = fields_bytes(&k->fields, "name");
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

static bool look_back_at_record(struct look_back *k, const struct kmeta_record *r)
{
	struct kmeta_finding ignored; /* the checks of the log report damage */

	if (r->type == KMETA_REMOVE_TOPIC_RECORD) {
		byte_set_release(&k->fresh);
		k->fresh = (struct byte_set){ .seed = k->image->seed };
	}
	if ((r->type != KMETA_CONFIG_RECORD && r->type != KMETA_TOPIC_RECORD) ||
	    kmeta_decode(&k->dialect, r, &k->fields, &ignored) != KMETA_OK)
		return true;
	return r->type == KMETA_TOPIC_RECORD ? look_back_at_topic(k)
	                                     : look_back_at_config(k) && !k->fresh.failed;
}

static bool look_back_at_batch(struct look_back *k, const struct kmeta_batch *batch)
{
	struct kmeta_finding ignored;
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record r;

	while (kmeta_batch_next(batch, &cursor, &r, &ignored) == KMETA_OK)
		if (!r.control && r.offset < k->image->moment.end_offset &&
		    !look_back_at_record(k, &r))
			return false;
	return true;
}

static bool has_topic_settings(const struct kmeta_image *image)
{
	for (size_t i = 0; i < image->resources.capacity; i++) {
		const struct resource *all = image->resources.slots[i].value;

		if (all && all->delta < image->first_delta &&
		    item_setting(all->first).type == RESOURCE_TOPIC)
			return true;
	}
	return false;
}

bool old_settings_look_back(struct kmeta_image *image, const char *directory, const char *dialect)
{
	const int64_t base = image->base.end_offset;
	const struct kmeta_range offsets = { base > RECORDS_LOOKED_BACK ? base - RECORDS_LOOKED_BACK
		                                                        : 0,
		                             image->moment.end_offset };
	const struct kmeta_source_options window = { .size = sizeof(window), .offsets = &offsets };
	struct look_back k = { .image = image, .fresh.seed = image->seed };
	struct kmeta_source *source = NULL;
	struct kmeta_finding why;
	struct kmeta_batch batch;
	enum kmeta_status status;
	bool room = true;

	if (!has_topic_settings(image) || !kmeta_dialect_init(&k.dialect, dialect))
		return true;
	status = kmeta_source_open(&source, directory, &window, &why);
	while (room && status != KMETA_FAILED &&
	       (status = kmeta_source_next(source, &batch, &why)) != KMETA_END)
		if (status == KMETA_OK)
			room = look_back_at_batch(&k, &batch);
	kmeta_source_close(source);
	kmeta_fields_release(&k.fields);
	kmeta_image_free(k.recorded);
	byte_set_release(&k.fresh);
	return room && (status != KMETA_FAILED || why.code != KMETA_OUT_OF_MEMORY);
}
