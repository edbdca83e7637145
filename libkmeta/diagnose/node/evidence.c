/* SPDX-License-Identifier: Apache-2.0 */
/* evidence.c: finds out from a state whose a log directory is. */
#include "diagnose/node/evidence.h"

#include "cluster/state/walk.h"
#include "core/record/decode.h"
#include "diagnose/node/replicas.h"

/* ---- partitions ---- */

/* Returns the partition that a folder has by its name and its topic id, or NULL. */
static const struct partition *evidence_partition(const struct kmeta_image *image,
                                                  const struct folder *folder)
{
	const struct topic *topic = folder->has_id ? image_topic(image, folder->topic_id) : NULL;

	if (!topic || kmeta_bytes_compare(topic_name(topic), folder->parts.topic) != 0)
		return NULL;
	return image_partition(image, topic, folder->parts.partition);
}

/* ---- whose the directory is ---- */

static void take_directory_id(struct kmeta_node *node, const uint8_t *id)
{
	node->has_directory_id = directory_is_real(id);
	if (node->has_directory_id)
		memcpy(node->directory_id, id, IMAGE_ID);
}

/* Counts the partitions of the disk that have a replica on this node, in this directory if named. */
static size_t count_own_replicas(const struct disk *disk, const struct kmeta_image *image,
                                 const struct kmeta_node *node)
{
	struct partition_room room;
	const uint8_t *directory;
	size_t count = 0;

	for (size_t i = 0; i < disk->folders.count; i++) {
		const struct partition *partition = evidence_partition(image, &disk->folders.at[i]);

		count += partition &&
		         partition_finds_replica(partition, node->id, &room, &directory) &&
		         (!node->has_directory_id ||
		          (directory && !memcmp(directory, node->directory_id, IMAGE_ID)));
	}
	return count;
}

/* Two directories of a node have different ids. Without ids, only the node's log tells nodes apart. */
static bool is_other_disk(const struct kmeta_node *node, const struct disk *disk,
                          struct disk_list given)
{
	for (size_t n = 0; n < given.count; n++) {
		const struct kmeta_node *other = &given.at[n]->node;

		if (given.at[n] != disk && other->id == node->id &&
		    (node->has_directory_id && other->has_directory_id
		             ? !memcmp(other->directory_id, node->directory_id, IMAGE_ID)
		             : disk->metadata && given.at[n]->metadata))
			return true;
	}
	return false;
}

/* Of the replicas of the first partition, the one that most others have too. "only" may be -1. */
static struct kmeta_node find_by_partitions(const struct disk *disk,
                                            const struct kmeta_image *image, struct disk_list given,
                                            int32_t only)
{
	enum { MOST_CANDIDATES = 16 };
	const struct partition *first = NULL;
	struct kmeta_node best = { .id = -1 };
	struct kmeta_bytes replicas = { 0 };
	size_t most = 0;

	for (size_t i = 0; !first && i < disk->folders.count; i++)
		first = evidence_partition(image, &disk->folders.at[i]);
	if (first)
		replicas = partition_numbers(first, PARTITION_REPLICAS);
	for (size_t r = 0; r < replicas.size / sizeof(int32_t) && r < MOST_CANDIDATES; r++) {
		struct kmeta_node node = { .id = (int32_t)wire_get32(replicas.data + r * 4) };
		struct partition_room room;
		const uint8_t *directory;
		size_t count;

		if (partition_finds_replica(first, node.id, &room, &directory))
			take_directory_id(&node, directory);
		if ((only >= 0 && node.id != only) || is_other_disk(&node, disk, given))
			continue;
		count = count_own_replicas(disk, image, &node);
		if (count >= most)
			best = count > most ? node : (struct kmeta_node){ .id = -1 };
		most = count > most ? count : most;
	}
	return best;
}

static void take_registration(struct disk *disk, const struct kmeta_fields *broker,
                              struct disk_in_state *found)
{
	const int32_t id = (int32_t)fields_must_have(broker, "brokerId")->value.integer;
	const struct kmeta_bytes directories = fields_bytes(broker, "logDirs");

	if (id == disk->info.node_id) {
		found->is_broker = true;
		found->directories = directories.size / IMAGE_ID;
	}
	if (!disk->node.has_directory_id ||
	    !wire_has(directories, disk->node.directory_id, IMAGE_ID) ||
	    (found->is_registered && id != disk->info.node_id))
		return;
	found->is_registered = true;
	found->node.id = id;
	take_directory_id(&found->node, disk->node.directory_id);
}

static bool take_registrations(struct disk *disk, const struct kmeta_image *image,
                               struct disk_in_state *found)
{
	struct kmeta_finding why;
	enum kmeta_status status;

	FOR_EACH_ENTITY (broker, image, KMETA_BROKER, &status, &why)
		take_registration(disk, broker.fields, found);
	return status == KMETA_OK || why.code != KMETA_OUT_OF_MEMORY;
}

bool evidence_take(struct disk *disk, const struct kmeta_image *image, bool is_own,
                   struct disk_list given)
{
	struct disk_in_state found = { .node.id = -1 };

	if (!disk->home || (!is_own && disk->in_state.node.id >= 0))
		return true;
	if (!take_registrations(disk, image, &found))
		return false;
	found.is_copy = found.is_broker && !disk->folders.count &&
	                image_has_replica(image, disk->info.node_id);
	if (!found.is_registered)
		found.node = find_by_partitions(disk, image, given,
		                                found.is_broker ? disk->info.node_id : -1);
	if (found.node.id >= 0 || (is_own && disk->in_state.node.id < 0))
		disk->in_state = found;
	return true;
}
