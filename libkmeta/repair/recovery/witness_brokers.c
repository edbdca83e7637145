/* SPDX-License-Identifier: Apache-2.0 */
/*
 * witness_brokers.c: checks that the inputs are the cleanly stopped disks of all brokers. A broker acts
 * only on its own log, and only a clean shutdown tells its last log from a copy of an earlier one.
 */
#include <stdlib.h>

#include "cluster/state/health.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "repair/recovery/witness.h"

/* Kafka leaves no marker of a clean shutdown in a separate metadata.log.dir. */
static enum witness_lack lack_of_broker(const struct kmeta_merge *merge, struct disk_list disks,
                                        int32_t broker, struct kmeta_bytes registered)
{
	bool has_intact_log = false, has_marker = false, lacks_marker = false;

	if (!disk_list_find(disks, broker) || !disk_list_has_directories(disks, broker, registered))
		return WITNESS_BROKER_MISSING;
	for (size_t n = 0; n < disks.count; n++) {
		const struct disk *disk = disks.at[n];
		const bool is_for_partitions =
			disk->folders.count || !disk->metadata ||
			wire_has(registered, disk->node.directory_id, IMAGE_ID);

		if (disk->node.id != broker)
			continue;
		has_intact_log |= merge_copy_is_intact(merge, n);
		has_marker |= disk->folders.was_shut_down;
		lacks_marker |= is_for_partitions && !disk->folders.was_shut_down;
	}
	if (!has_intact_log)
		return WITNESS_BROKER_LOG;
	return has_marker && !lacks_marker ? WITNESS_FOUND : WITNESS_BROKER_UNCLEAN;
}

static bool has_folder_of_replica(const struct replicas *all, const struct partition *partition,
                                  int32_t broker)
{
	const struct replica wanted = { .topic = topic_name(partition->topic),
		                        .partition = partition->id };

	FOR_EACH_OF_PARTITION (at, all, &wanted)
		if (at->is_used && at->disk->node.id == broker)
			return true;
	return false;
}

/* Before release 3.7, only a missing replica shows that a broker has another log directory. */
static void look_for_replicas(struct witness *w, const struct replicas *all,
                              const struct topic *topic)
{
	FOR_EACH_PARTITION (partition, topic)
		FOR_EACH_BROKER (broker, partition_numbers(partition, PARTITION_REPLICAS))
			if (!has_folder_of_replica(all, partition, broker)) {
				w->lack = WITNESS_BROKER_MISSING;
				w->broker = broker;
				return;
			}
}

static void hear_broker(struct witness *w, const struct kmeta_merge *merge, struct disk_list disks,
                        int32_t broker, struct kmeta_bytes registered)
{
	if (w->lack != WITNESS_FOUND)
		return;
	w->lack = lack_of_broker(merge, disks, broker, registered);
	w->broker = broker;
}

enum kmeta_status witness_hear_brokers(struct witness *w, const struct kmeta_merge *merge,
                                       const struct kmeta_image *state, const struct replicas *all,
                                       struct kmeta_finding *why)
{
	enum kmeta_status status;
	size_t count;
	const struct topic **topics = walk_topics(state, &count);

	if (!topics)
		return finding_memory(why);
	FOR_EACH_ENTITY (broker, state, KMETA_BROKER, &status, why)
		hear_broker(w, merge, all->disks,
		            (int32_t)fields_integer(broker.fields, "brokerId", -1),
		            fields_bytes(broker.fields, "logDirs"));
	/* A broker keeps its replicas when it is unregistered. */
	FOR_EACH_DISK (disk, all->disks)
		if (disk->folders.count)
			hear_broker(w, merge, all->disks, disk->node.id, (struct kmeta_bytes){ 0 });
	for (size_t n = 0; n < count && w->lack == WITNESS_FOUND; n++)
		look_for_replicas(w, all, topics[n]);
	free(topics);
	return status;
}
