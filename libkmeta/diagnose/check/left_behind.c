/* SPDX-License-Identifier: Apache-2.0 */
/* left_behind.c: finds settings that Kafka kept although it deleted the topic. */
#include "diagnose/check/left_behind.h"

#include "cluster/state/image.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/log/log_walk.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

bool left_behind_may_be(const struct kmeta_entity *entity)
{
	return entity->kind == KMETA_CONFIG &&
	       fields_must_have(entity->fields, "resourceType")->value.integer == RESOURCE_TOPIC;
}

bool left_behind_add(struct left_behind *l, const struct kmeta_image *checkpoint,
                     const struct kmeta_entity *entity)
{
	const struct item *item = image_item(checkpoint, entity->kind, entity->key);

	if (!l->settings)
		l->settings = kmeta_image_new();
	return l->settings && item &&
	       image_put_item(l->settings, KMETA_CONFIG, entity->key, value_of_item(item));
}

static enum kmeta_status note_setting(struct left_behind *l, const struct kmeta_batch *batch,
                                      const struct kmeta_record *record,
                                      const struct kmeta_fields *fields, struct kmeta_buffer *key,
                                      struct kmeta_finding *why)
{
	key->size = 0;
	if (!image_key(key, KMETA_CONFIG, fields))
		return KMETA_OK;
	if (key->failed)
		return finding_memory(why);
	if (!image_item(l->settings, KMETA_CONFIG, kmeta_buffer_bytes(key)))
		return KMETA_OK;
	return kmeta_image_apply(l->set, batch, record, fields, NULL, NULL, why);
}

/* Ignores damage, which the check of the log has reported. */
enum kmeta_status left_behind_look(struct left_behind *l, const char *directory,
                                   struct kmeta_range offsets, const char *dialect,
                                   struct kmeta_finding *why)
{
	struct log_walk w = { .path = directory, .window.offsets = &offsets, .release = dialect };
	struct kmeta_buffer key = { 0 };
	enum kmeta_status status = KMETA_OK;

	l->set = kmeta_image_new();
	if (!l->set)
		return finding_memory(why);
	while (status != KMETA_FAILED && log_walk_next(&w, TYPE_BIT(CONFIG)))
		if (w.record.offset >= offsets.first && w.record.offset <= offsets.last)
			status = note_setting(l, &w.batch, &w.record, &w.fields, &key, why);
	if (w.status == KMETA_FAILED) {
		*why = w.why;
		finding_detach(why, directory);
	}
	if (log_walk_close(&w, why) != KMETA_OK)
		status = KMETA_FAILED;
	kmeta_buffer_release(&key);
	return status == KMETA_FAILED || w.status == KMETA_FAILED ? KMETA_FAILED : KMETA_OK;
}

bool left_behind_is(const struct left_behind *l, const struct kmeta_entity *entity)
{
	const struct item *is = image_item(l->settings, entity->kind, entity->key);
	const struct item *was = l->set ? image_item(l->set, entity->kind, entity->key) : NULL;

	return is && was && bytes_equal(value_of_item(is), value_of_item(was));
}

void left_behind_release(struct left_behind *l)
{
	kmeta_image_free(l->settings);
	kmeta_image_free(l->set);
	*l = (struct left_behind){ 0 };
}
