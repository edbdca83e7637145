/* SPDX-License-Identifier: Apache-2.0 */
/*
 * partial.c: finds the brokers that were given with only some of their data directories.
 *
 * The leaders of the other directories' partitions are then chosen blindly, whether those disks are
 * healthy or lost. Only the operator knows why they are missing, so the first step lists the cases.
 */
#include "repair/recovery/recovery.h"

static size_t count_given_directories(const struct recovery *s, int32_t broker)
{
	size_t count = 0;

	for (size_t n = 0; n < s->disks.count; n++)
		count += s->disks.at[n]->node.id == broker && replicas_have_disk(&s->replicas, n);
	return count;
}

static size_t count_registered_directories(const struct recovery *s, int32_t broker)
{
	struct kmeta_fields fields = { 0 };
	const size_t size = broker_find_directories(s->state, broker, &fields).size;

	kmeta_fields_release(&fields);
	return size / IMAGE_ID;
}

/* A separate metadata.log.dir has no partitions, so it may be missing. */
static bool lacks_data_directory(const struct recovery *s, const struct disk *disk)
{
	const int32_t broker = disk->node.id;
	const size_t given = count_given_directories(s, broker);
	bool lacks_metadata_volume;

	if (!disk->configured)
		return !node_set_has(&s->replicas.shown, broker) ||
		       given < count_registered_directories(s, broker);
	lacks_metadata_volume = configs_of_node(s->asked->configs, broker)->may_keep_log_apart &&
	                        !recovery_place_of(s, broker).disk;
	return given + lacks_metadata_volume < disk->configured;
}

/* A copy of the log from a data directory has a registered ID, and is not meant to give the broker. */
static bool is_metadata_volume(const struct disk *disk)
{
	return disk_is_log_alone(disk) && disk->in_state.directories &&
	       !disk->in_state.is_registered;
}

void recovery_find_partial_brokers(struct recovery *s)
{
	struct plan *p = &s->result.plan;

	FOR_EACH_DISK (disk, s->disks) {
		const int32_t broker = disk->node.id;

		if (broker < 0 || !disk->home || !recovery_keeps_broker(s, broker) ||
		    node_set_has(&p->awaited, broker))
			continue;
		if ((disk->folders.count || is_metadata_volume(disk)) &&
		    lacks_data_directory(s, disk))
			node_set_add(&p->partial, broker);
	}
	node_set_sort(&p->partial);
	p->failed |= p->partial.ids.failed;
}

void recovery_ask_for_disks(struct recovery *s)
{
	struct plan *p = &s->result.plan;
	struct plan_step *step;

	if (!node_set_count(&p->partial))
		return;
	step = plan_add(p, DO_NAME_MORE, -1, "do not install this result: it lacks a disk of ");
	buffer_append(&step->nodes.ids, &p->partial.ids);
	node_set_put(&step->text, "broker", &p->partial);
	plan_make_condition(p);
	buffer_text(&step->text, ". " EMPTY_LEADER ". " UNDO_FIRST ". "
	                         "Discard this result, and recover again as follows");
	buffer_text(&step->cases,
	            "The disk exists: add it to the inputs\n"
	            "It was retired or replaced: pass the current config as --config=FILE. "
	            "A file with only node.id and log.dirs is enough\n"
	            "It is lost: format only its replacement, as the Kafka user, and add that");
	plan_format_node(p, s->result.node.cluster_id, s->was_dynamic);
}
