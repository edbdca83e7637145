/* SPDX-License-Identifier: Apache-2.0 */
/* related.c: tells whether two states have a common history. */
#include "cluster/changes/related.h"

#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/map.h"
#include "core/base/port.h"
#include "core/record/decode.h"

static const struct {
	enum kmeta_entity_kind kind;
	const char *field;
} random_ids[] = { { KMETA_BROKER, "incarnationId" },
	           { KMETA_BROKER, "logDirs" },
	           { KMETA_CONTROLLER, "incarnationId" },
	           { KMETA_ACL, "id" } };

/* Kafka reserves the lowest IDs for words such as "unassigned". */
static bool is_random_id(const uint8_t *id)
{
	static const uint8_t zeros[IMAGE_ID - 1];

	return memcmp(id, zeros, sizeof(zeros)) != 0;
}

/* Adds the IDs of a state to the set or, with "is_shared", looks them up. */
static enum kmeta_status meet_random_ids(struct byte_set *set, const struct kmeta_image *image,
                                         bool *is_shared, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	for (size_t i = 0; i < COUNT(random_ids) && status == KMETA_OK; i++)
		FOR_EACH_ENTITY (entity, image, random_ids[i].kind, &status, why) {
			const struct kmeta_bytes ids =
				fields_bytes(entity.fields, random_ids[i].field);

			for (size_t at = 0; at + IMAGE_ID <= ids.size; at += IMAGE_ID)
				if (is_shared)
					*is_shared |= byte_set_has(
						set, bytes_at(ids.data + at, IMAGE_ID));
				else if (is_random_id(ids.data + at))
					byte_set_add(set, bytes_at(ids.data + at, IMAGE_ID));
		}
	return set->failed ? finding_memory(why) : status;
}

/* Elsewhere, snapshots of two clusters may have been copied side by side. */
static bool are_of_one_log(const char *const paths[2])
{
	static const char folder[] = "__cluster_metadata-0/";
	const size_t size = (size_t)(port_basename(paths[0]) - paths[0]);

	return !strcmp(paths[0], paths[1]) ||
	       (size >= strlen(folder) &&
	        text_starts_with(paths[0] + size - strlen(folder), folder) &&
	        !strncmp(paths[0], paths[1], size));
}

enum kmeta_status states_are_unrelated(const struct kmeta_image *const images[2],
                                       const char *const paths[2], bool *are_unrelated,
                                       struct kmeta_finding *why)
{
	struct byte_set ids = { 0 };
	bool is_shared = false;
	enum kmeta_status status;

	*are_unrelated = false;
	for (size_t i = 0; i < 2; i++)
		if (images[i]->is_partial || !images[i]->topics.count)
			return KMETA_OK;
	FOR_EACH_VALUE (const struct topic, topic, &images[0]->topics)
		if (image_topic(images[1], topic->id))
			return KMETA_OK;
	if (are_of_one_log(paths))
		return KMETA_OK;
	status = meet_random_ids(&ids, images[0], NULL, why);
	if (status == KMETA_OK)
		status = meet_random_ids(&ids, images[1], &is_shared, why);
	byte_set_release(&ids);
	*are_unrelated = !is_shared;
	return status;
}
