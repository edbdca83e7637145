/* SPDX-License-Identifier: Apache-2.0 */
/*
 * replicas.h: holds the folders of partitions against a state: which topic each belongs to, and which
 * of them should be in use.
 */
#ifndef KMETA_NODE_REPLICAS_H
#define KMETA_NODE_REPLICAS_H

#include "base/byte_set.h"
#include "node/disk.h"
#include "state/image.h"

/* What the metadata says about the topic of a folder. */
enum topic_fate {
	TOPIC_KNOWN,   /* the state has it */
	TOPIC_DELETED, /* a log has its removal */
	TOPIC_UNKNOWN, /* neither, but the logs lack their beginning, so it may have been deleted */
	TOPIC_LOST     /* the logs are complete, and never had it */
};

struct replica {
	const struct disk *disk;
	const struct folder *folder;
	uint8_t topic_id
		[IMAGE_ID]; /* the right one, also if the folder's file is damaged or missing */
	enum topic_fate fate;
	bool is_wanted;    /* its topic should exist */
	bool is_used;      /* it should be its node's copy of the partition */
	bool is_displaced; /* it has the name that such a copy needs */
};

enum state_trust {
	STATE_EXACT,   /* only what the state has should exist */
	STATE_CURRENT, /* and what the logs have certainly lost */
	STATE_DOUBTED  /* and all that they do not show as deleted */
};

/* Begin with { 0 }. */
struct replicas {
	struct replica *at; /* by topic name, partition and node */
	size_t count;
	struct disk_list disks; /* borrowed */

	struct byte_set named;   /* names of topics that are wanted even if they were deleted */
	struct byte_set removed; /* ids of topics that a log removes */
	bool has_read_removals, has_all_history;
};

/* Lists the folders of disks that have DISK_FOLDERS. False: out of memory. */
KMETA_CHECKED bool replicas_list(struct replicas *r, struct disk_list disks);

/*
 * Decides on each folder. The disks need DISK_ENDS. Reads "logs" once more if a topic is not in the
 * state. False: out of memory.
 */
KMETA_CHECKED bool replicas_judge(struct replicas *r, const struct kmeta_image *image,
                                  enum state_trust trust, struct disk_list logs);

/* Return the end of the folders with the topic name, or with the partition, of folder "first". */
size_t replicas_of_topic(const struct replicas *r, size_t first);
size_t replicas_of_partition(const struct replicas *r, size_t first);

/* True if the folder's partition.metadata does not have the id of its topic. */
bool replica_lacks_id(const struct replica *replica);

/* True if the given disks show all partitions of a broker. Disks without any are copies of a log. */
bool replicas_show_broker(const struct replicas *r, const struct kmeta_image *image, int32_t id);

/* True if an array of brokers has this one. */
bool partition_lists(const struct partition *partition, enum partition_array array, int32_t id);

/* Sets "directory" to the id of the log directory of a broker's replica, or NULL. False: it has none. */
bool partition_finds_replica(const struct partition *partition, int32_t id,
                             struct partition_room *room, const uint8_t **directory);

/* False for NULL, and for ids below 100, which are reserved (DirectoryId.reserved()). */
bool directory_is_real(const uint8_t *id);

void replicas_release(struct replicas *r);

#endif
