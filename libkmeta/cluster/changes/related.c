/* SPDX-License-Identifier: Apache-2.0 */
/* related.c: tells whether two states have a common history. */
#include "cluster/changes/related.h"

#include "cluster/changes/logs.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/map.h"
#include "core/base/path.h"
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

/* Returns the folder of a file in a log. Elsewhere, snapshots of two clusters may lie side by side. */
static struct kmeta_bytes log_of_path(const char *path)
{
	static const char folder[] = "__cluster_metadata-0/";
	const size_t size = (size_t)(port_basename(path) - path);

	return size >= strlen(folder) && text_starts_with(path + size - strlen(folder), folder)
	               ? bytes_at(path, size - 1)
	               : bytes_of(path);
}

/* The logs of one cluster can diverge only with a new epoch. */
static bool have_common_past(const char *first, const char *second)
{
	struct kmeta_finding ignored; /* a snapshot has no batches, and the loads report damage */
	struct kmeta_logs logs;

	return !path_is_read_once(first) && !path_is_read_once(second) &&
	       logs_compare_paths(first, second, NULL, NULL, NULL, &logs, &ignored) == KMETA_OK &&
	       logs.last_common >= 0 && !(logs.differ && logs.first.epoch == logs.second.epoch);
}

static enum kmeta_status are_of_one_log(const char *const paths[2], bool *is_one,
                                        struct kmeta_finding *why)
{
	struct kmeta_buffer logs[2] = {};
	const char *names[2];
	bool failed = false;

	for (size_t i = 0; i < 2; i++) {
		buffer_set(&logs[i], log_of_path(paths[i]));
		names[i] = buffer_string(&logs[i]);
	}
	*is_one = !strcmp(names[0], names[1]) || have_common_past(names[0], names[1]);
	for (size_t i = 0; i < 2; i++)
		failed |= !buffer_close(&logs[i]);
	return failed ? finding_memory(why) : KMETA_OK;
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
	status = meet_random_ids(&ids, images[0], NULL, why);
	if (status == KMETA_OK)
		status = meet_random_ids(&ids, images[1], &is_shared, why);
	byte_set_release(&ids);
	if (status == KMETA_OK && !is_shared)
		status = are_of_one_log(paths, &is_shared, why);
	*are_unrelated = !is_shared;
	return status;
}
