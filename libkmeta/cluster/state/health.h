/* SPDX-License-Identifier: Apache-2.0 */
/*
 * health.h: says when a partition is leaderless, under-replicated, under its minimum ISR or
 * reassigning. Every command gets its answer from here.
 */
#ifndef KMETA_STATE_HEALTH_H
#define KMETA_STATE_HEALTH_H

#include "cluster/state/partial.h"
#include "core/base/wire.h"

/* What may be wrong with a partition, as bits. */
enum {
	HEALTH_LEADERLESS = 1,
	HEALTH_UNDER_REPLICATED = 2,
	HEALTH_REASSIGNING = 4,
	HEALTH_UNDER_MIN_ISR = 8
};

/* As Kafka's Partition.isUnderReplicated(): replicas that a reassignment adds do not count. */
static inline bool health_is_under_replicated(size_t isr, size_t replicas, size_t adding)
{
	return isr < (replicas > adding ? replicas - adding : replicas);
}

/* As Kafka's Partition.effectiveMinIsr(): the minimum is never above the number of replicas. */
static inline size_t health_min_isr(size_t setting, size_t replicas)
{
	return setting < replicas ? setting : replicas;
}

/* The highest min.insync.replicas among brokers; "common" for those without their own. */
size_t health_setting_of_brokers(const struct kmeta_image *image, struct kmeta_bytes ids,
                                 size_t common);

/*
 * min.insync.replicas of a partition. Each change of one needs it, so the image caches what
 * setting_in_effect() would look up. If its brokers differ the highest counts, since each may lead.
 */
static inline size_t health_setting(const struct kmeta_image *image, const struct partition *p)
{
	const size_t of_files = image->files_min_isr ? image->files_min_isr : 1;
	const size_t common = image->min_isr ? image->min_isr : of_files;

	if (p && p->topic->min_isr)
		return p->topic->min_isr;
	if (p && image->has_broker_min_isr)
		return health_setting_of_brokers(image, partition_numbers(p, PARTITION_REPLICAS),
		                                 common);
	return common;
}

/* Judges a partition as if all its fields were known. */
static inline unsigned health_if_known(const struct kmeta_image *image, const struct partition *p)
{
	const size_t isr = p->counts[PARTITION_ISR], replicas = p->counts[PARTITION_REPLICAS];
	const size_t adding = p->counts[PARTITION_ADDING];
	const size_t min_isr = health_min_isr(health_setting(image, p), replicas);
	unsigned health = p->leader == NO_LEADER ? HEALTH_LEADERLESS : 0;

	health |= health_is_under_replicated(isr, replicas, adding) ? HEALTH_UNDER_REPLICATED : 0;
	health |= adding | p->counts[PARTITION_REMOVING] ? HEALTH_REASSIGNING : 0;
	health |= isr < min_isr ? HEALTH_UNDER_MIN_ISR : 0;
	return health;
}

/* Of a partition. Only a hostile log has more, and each costs a search in another list. */
enum { JUDGED_REPLICAS = 64 };

static inline struct kmeta_bytes brokers_to_judge(struct kmeta_bytes ids)
{
	const size_t most = JUDGED_REPLICAS * sizeof(int32_t);

	return (struct kmeta_bytes){ ids.data, ids.size < most ? ids.size : most };
}

static inline bool brokers_next(struct kmeta_bytes ids, size_t *number, int32_t *id)
{
	if (*number >= ids.size / sizeof(*id))
		return false;
	*id = wire_at32(ids, (*number)++);
	return true;
}

/* Runs through a list of a partition, such as its ISR. "ids" is evaluated for each broker. */
#define FOR_EACH_BROKER(name, ids)                                                    \
	for (size_t name##_number = 0, name##_once = 1; name##_once; name##_once = 0) \
		for (int32_t name; brokers_next(ids, &name##_number, &(name));)

/* True if a replica is out of sync, and is not being added. */
static inline bool partition_misses(const struct partition *p, int32_t replica)
{
	return !wire_has32(partition_numbers(p, PARTITION_ISR), replica) &&
	       !wire_has32(partition_numbers(p, PARTITION_ADDING), replica);
}

static inline bool partition_is_moving(const struct partition *p)
{
	return p->counts[PARTITION_ADDING] || p->counts[PARTITION_REMOVING];
}

/* Returns the partition that a record or an entity is about. NULL: the state lacks it. */
const struct partition *partition_of_fields(const struct kmeta_image *image,
                                            const struct kmeta_fields *fields);

/* True if a broker is known to be fenced. */
bool health_is_fenced(const struct item *broker);

/*
 * True for a leader that is known to be fenced or not registered, as after a crash and a quick
 * restart. Clients see no leader then.
 */
bool health_is_offline(const struct kmeta_image *image, int32_t leader);

/* Returns the bits that unknown values of a partial state leave open. */
unsigned health_unknown(const struct kmeta_image *image, const struct partition *p);

/*
 * True if a partition with so many replicas in sync may be below a minimum that is unknown. One missing
 * replica raises no doubt, since no cluster that can be restarted needs all of them.
 */
bool health_doubts_minimum(const struct kmeta_image *image, const struct partition *p,
                           size_t in_sync);

/* As health_unknown() for its entity, in any state: a minimum in server.properties is not in the log. */
unsigned health_unknown_of_entity(const struct kmeta_image *image,
                                  const struct kmeta_entity *entity);

/* Kafka's DirectoryId reserves 0 for MIGRATING, 1 for UNASSIGNED and 2 for LOST. */
enum { DIRECTORY_LOST = 2 };

static inline bool health_is_reserved_directory(const uint8_t *id)
{
	return !wire_get64(id) && wire_get64(id + 8) <= DIRECTORY_LOST;
}

/*
 * As Kafka's DirectoryId.isOnline(). A broker without directories has an older release, which did
 * not register them. "id" NULL: the partition names none.
 */
static inline bool health_has_directory(struct kmeta_bytes online, const uint8_t *id)
{
	if (id && health_is_reserved_directory(id))
		return wire_get64(id + 8) != DIRECTORY_LOST;
	return !id || !online.size || wire_has(online, id, IMAGE_ID);
}

/* Returns what is known to be wrong with a partition of the image. */
static inline unsigned health_of_partition(const struct kmeta_image *image,
                                           const struct partition *p)
{
	const unsigned health = health_if_known(image, p);

	/* An unknown config, which is slow to look up, can only leave the minimum open. */
	if (!image->is_partial || !(p->unknown ? health : health & HEALTH_UNDER_MIN_ISR))
		return health;
	return health & ~health_unknown(image, p);
}

/*
 * The same for its entity, which is also leaderless if its leader is offline. Looks only at the
 * fields that the "wanted" bits need.
 */
unsigned health_of_entity(const struct kmeta_image *image, const struct kmeta_entity *entity,
                          unsigned wanted);

/*
 * As kafka-topics lists partitions (TopicCommand.PartitionDescription). Unlike a broker, it counts
 * those without a leader as under the minimum, and does not lower that to the number of replicas.
 */
enum health_listing : uint8_t { HEALTH_UNLISTED, HEALTH_LISTED, HEALTH_LISTING_UNKNOWN };

enum health_listing health_lists_under_min_isr(const struct kmeta_image *image,
                                               const struct kmeta_entity *entity);
enum health_listing health_lists_at_min_isr(const struct kmeta_image *image,
                                            const struct kmeta_entity *entity);

#endif
