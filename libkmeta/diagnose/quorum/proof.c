/* SPDX-License-Identifier: Apache-2.0 */
/* proof.c: says whether the given disks are all that count, and whether they are of one moment. */
#include "cluster/state/health.h"
#include "diagnose/quorum/quorum.h"

static void note_absent_brokers(struct quorum *q, const struct partition *partition,
                                const struct node_set *given)
{
	FOR_EACH_BROKER (broker, partition_numbers(partition, PARTITION_REPLICAS))
		if (!node_set_has(given, broker)) {
			node_set_add(&q->unseen, broker);
			q->proof.lacks_brokers = true;
		}
}

void proof_find_absent(struct quorum *q)
{
	struct node_set given = { 0 };

	for (size_t n = 0; n < q->count; n++)
		if (!disk_is_log_alone(q->disks.at[n]))
			node_set_add(&given, q->disks.at[n]->node.id);
	node_set_sort(&given);
	if (q->state)
		FOR_EACH_VALUE (const struct topic, topic, &q->state->topics)
			FOR_EACH_PARTITION (partition, topic)
				note_absent_brokers(q, partition, &given);
	q->unseen.ids.failed |= given.ids.failed;
	node_set_release(&given);
}

/* A running node has a log, and no mark of a clean stop. A copy has no lock. */
static bool may_be_copy_of_running(const struct quorum *q, const struct disk *disk)
{
	const struct disk *log = disk_list_find(q->disks, disk->node.id);

	return !disk->folders.was_shut_down && !disk->is_running && log && disk_has_records(log);
}

/* An earlier copy has fewer new records, but it has its old ones, and some partitions. */
static bool may_be_of_other_moment(const struct quorum *q, const struct replica *replica)
{
	switch (replica->verdict) {
	case FOLDER_SHORTENED:
	case FOLDER_GONE:
	case FOLDER_TOPIC_LOST:
	case FOLDER_PARTITION_LOST:
	case FOLDER_NEWER_EPOCH:
	case FOLDER_NEWER_PRODUCER:
		return may_be_copy_of_running(q, replica->disk) && replica->disk->folders.count &&
		       range_is_empty(replica->lack);
	default:
		return false;
	}
}

/* A follower fetches only what comes after its end. */
static bool is_cured_by_leader(const struct quorum *q, const struct replica *replica)
{
	return q->proof.lacks_brokers && replica->code == KMETA_MISSING_PARTITION &&
	       !replica->is_rotated && range_is_empty(replica->lack) &&
	       range_is_empty(replica->lost) && !replica_has_led(replica);
}

static bool explains_partitions(const struct quorum *q,
                                bool (*explains)(const struct quorum *, const struct replica *))
{
	bool has_error = false;

	FOR_EACH_REPLICA (at, &q->replicas) {
		if (replica_has_error(at) && !explains(q, at))
			return false;
		has_error |= replica_has_error(at);
	}
	return has_error;
}

static bool is_lost_only_replica(const struct quorum *q, const struct replica *replica)
{
	(void)q;
	return replica->verdict == FOLDER_DISK_GONE && replica->is_only_replica;
}

bool proof_has_lost_only_replicas(const struct quorum *q)
{
	return explains_partitions(q, is_lost_only_replica);
}

void proof_judge_trouble(struct quorum *q)
{
	if (q->trouble == TROUBLE_PARTITIONS) {
		q->proof.may_follow = explains_partitions(q, is_cured_by_leader) &&
		                      !proof_has_lost_only_replicas(q);
		q->proof.may_be_copies = explains_partitions(q, may_be_of_other_moment);
	} else if (q->trouble == TROUBLE_ORDER || q->trouble == TROUBLE_NO_SAFE_ORDER) {
		q->proof.may_be_copies = q->loss > LOSS_UNCOMMITTED;
		for (size_t n = 0; n < q->count; n++)
			q->proof.may_be_copies &= !q->standings[n].is_voter ||
			                          may_be_copy_of_running(q, q->disks.at[n]);
	}
}
