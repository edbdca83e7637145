/* SPDX-License-Identifier: Apache-2.0 */
/* snapshot.h: turns the entities of an image into the records of a snapshot. */
#ifndef KMETA_STATE_SNAPSHOT_H
#define KMETA_STATE_SNAPSHOT_H

#include "cluster/state/partition_record.h"

/* No layout of a partition's record has more fields. */
enum { SNAPSHOT_FIELDS = 24 };

/* Initialize with the image and the flags. An entity is valid until the next call. */
struct snapshot {
	const struct kmeta_image *image;
	unsigned flags; /* KMETA_WALK_ */
	struct kmeta_buffer key, value;
	struct kmeta_fields fields, newest;
	struct partition_room room;
	const struct kmeta_schema *partition_schema; /* for the next members; NULL: not set yet */
	bool with_elr, is_arranged;
	/* attributes of partitions as bits: tagged fields, and fields to leave out */
	unsigned tagged, silent;
	uint8_t attributes[SNAPSHOT_FIELDS];  /* of each field of the schema */
	uint64_t bits[PARTITION_FIELDS];      /* kind_field_bit() of each of partition_fields */
	uint8_t places[PARTITION_ATTRIBUTES]; /* the index of the field for each attribute */
	/*
	 * the fields of the last partition; the last one is for attributes that the layout does not
	 * have
	 */
	struct kmeta_field partition[SNAPSHOT_FIELDS + 1];
	struct kmeta_fields partition_fields;
};

/* The public struct of an entity has no room for this, so a partition has it in "irregular". */
enum { SNAPSHOT_STORAGE_SHIFT = 24 };

static inline enum record_storage snapshot_storage_of(const struct kmeta_entity *partition)
{
	return (enum record_storage)(partition->fields->irregular >> SNAPSHOT_STORAGE_SHIFT);
}

/* True if a snapshot of this state has the item. */
bool snapshot_is_written(const struct snapshot *s, const struct item *item);

/* False: out of memory. */
KMETA_CHECKED bool snapshot_topic(struct snapshot *s, const struct topic *topic,
                                  struct kmeta_entity *entity);
KMETA_CHECKED bool snapshot_partition(struct snapshot *s, const struct partition *p,
                                      struct kmeta_entity *entity);
/* For another state of the same partition as "like", whose key and name it uses. */
KMETA_CHECKED bool snapshot_partition_like(struct snapshot *s, const struct partition *p,
                                           const struct kmeta_entity *like,
                                           struct kmeta_entity *entity);
KMETA_CHECKED enum kmeta_status snapshot_item(struct snapshot *s, const struct item *item,
                                              struct kmeta_entity *entity,
                                              struct kmeta_finding *why);
void snapshot_release(struct snapshot *s);

/* The state of the migration from ZooKeeper that a walk shows. 0: none, or an unknown one. */
int32_t snapshot_migration(const struct kmeta_image *image);

#endif
