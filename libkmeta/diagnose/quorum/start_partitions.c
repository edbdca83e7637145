/* SPDX-License-Identifier: Apache-2.0 */
/*
 * start_partitions.c: revises the verdicts on the partitions of one node that is about to start. One
 * node's disks prove little, so its log decides whether another replica can supply what it lacks.
 */
#include <stdlib.h>

#include "cluster/state/health.h"
#include "cluster/state/walk.h"
#include "diagnose/node/guard.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/small_files.h"
#include "diagnose/quorum/quorum.h"

/* True if the broker can be elected, and has other replicas, none of which is in the ISR. */
static bool is_last_in_sync(const struct partition *partition, int32_t broker)
{
	const size_t in_sync = partition_numbers(partition, PARTITION_ISR).size / sizeof(int32_t);

	return partition_numbers(partition, PARTITION_REPLICAS).size > sizeof(int32_t) &&
	       in_sync == partition_lists(partition, PARTITION_ISR, broker) &&
	       replica_may_lead(partition, broker);
}

/* ---- partitions without a folder ---- */

/* Before release 3.7 the log names no directory, and only a disk without anything shows a replacement. */
static bool is_directory_gone(struct disk_list disks, const uint8_t *directory)
{
	bool is_given = false, has_blank = false;

	FOR_EACH_DISK (disk, disks) {
		is_given |= directory && disk->node.has_directory_id &&
		            !memcmp(disk->node.directory_id, directory, IMAGE_ID);
		has_blank |= !disk->folders.count && !disk_has_records(disk);
	}
	return directory_is_real(directory)
	               ? !is_given
	               : has_blank || !health_has_directory((struct kmeta_bytes){ 0 }, directory);
}

/* False: out of memory. */
static bool find_lost_folder(struct quorum *q, const struct partition *partition, int32_t broker)
{
	const struct objection seen = guard_look(&q->replicas, q->disks, partition, broker);
	struct partition_room room;
	const uint8_t *directory;
	struct replica *lost;
	int64_t watermark;

	if (seen.folder || !seen.disk ||
	    !partition_finds_replica(partition, broker, &room, &directory))
		return true;
	watermark = offsets_of(&seen.disk->folders.watermarks, topic_name(partition->topic),
	                       partition->id);
	if (watermark <= 0 && !is_directory_gone(q->disks, directory))
		return true;
	lost = replicas_add_missing(&q->replicas, seen.disk, partition);
	if (lost && lost->verdict == FOLDER_ABSENT) {
		replica_set_verdict(lost, watermark > 0 ? FOLDER_GONE : FOLDER_DISK_GONE);
		lost->watermark = watermark;
	}
	return lost;
}

static bool find_lost_folders(struct quorum *q, int32_t broker)
{
	size_t count;
	const struct topic **topics = walk_topics(q->state, &count);
	bool room = topics;

	for (size_t n = 0; room && n < count; n++)
		FOR_EACH_PARTITION (partition, topics[n])
			room = room && (!is_last_in_sync(partition, broker) ||
			                find_lost_folder(q, partition, broker));
	free(topics);
	return room;
}

/* ---- the verdicts ---- */

/* Kafka acknowledges a record before it is on the disk, so any reset of the host may cut a replica there. */
static bool lacks_only_unflushed(const struct replica *replica)
{
	return replica->verdict == FOLDER_SHORTENED && !replica->witness &&
	       !replica->folder->tail.has_no_segment &&
	       replica->folder->tail.offset >= replica->folder->recovery_point;
}

/* A broker that has caught up from a snapshot never gets the record that deleted a topic. */
static bool may_be_of_deleted_topic(const struct quorum *q, const struct replica *replica)
{
	const struct kmeta_info *log = quorum_newest_log(q);

	return replica->verdict == FOLDER_TOPIC_LOST && replica->fate == TOPIC_UNKNOWN &&
	       !q->is_decisive && !log->damage[0] && log->start_offset > 0 &&
	       replica->folder->tail.time >= 0 && replica->folder->tail.time <= log->last_time;
}

static void revise_verdict(const struct quorum *q, struct replica *replica)
{
	const struct topic *topic = image_topic(q->state, replica->topic_id);
	const struct partition *partition =
		topic ? image_partition(q->state, topic, replica->partition) : NULL;

	replica->is_last_in_sync = replica->code == KMETA_MISSING_PARTITION && partition &&
	                           is_last_in_sync(partition, replica->disk->node.id);
	if (!replica_has_error(replica) || replica->is_last_in_sync)
		return;
	if (lacks_only_unflushed(replica))
		replica_set_verdict(replica, FOLDER_UNFLUSHED);
	else if (may_be_of_deleted_topic(q, replica))
		replica_set_verdict(replica, FOLDER_TOPIC_UNKNOWN);
}

/* A broker writes that file into each of its log directories, so no broker has run from such a copy. */
static bool is_copy_of_log(const struct quorum *q)
{
	const struct disk *disk = q->disks.at[0];

	return q->count == 1 && disk_is_log_alone(disk) && disk->in_state.is_registered &&
	       !identity_has(disk->home, WATERMARKS_FILE);
}

bool quorum_revise_for_start(struct quorum *q)
{
	const struct replicas *r = &q->replicas;

	if (!is_copy_of_log(q) && !find_lost_folders(q, quorum_newest_log(q)->node_id))
		return false;
	for (size_t n = 0; n < r->count + r->missing_count; n++)
		revise_verdict(q, replica_at(r, n));
	return true;
}
