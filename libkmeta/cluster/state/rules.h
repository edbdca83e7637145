/* SPDX-License-Identifier: Apache-2.0 */
/* rules.h: the rules of replay, and helpers for them. */
#ifndef KMETA_STATE_RULES_H
#define KMETA_STATE_RULES_H

#include "cluster/state/image.h"
#include "cluster/state/partition_record.h"

struct rule;

/* One record being replayed. */
struct replay {
	struct kmeta_image *image;
	const struct kmeta_batch *batch;
	const struct kmeta_record *record;
	const struct kmeta_schema *schema;
	const struct kmeta_fields *fields;        /* NULL: see "partition" */
	const struct partition_record *partition; /* only for records of partitions */
	struct topic *topic;                      /* its topic, if the caller knows it */
	const struct rule *rule;                  /* of the record's type */
	enum kmeta_entity_kind kind;              /* the kind that the record is about */
	kmeta_report *report;
	void *context;
	struct kmeta_finding *why;
};

/* Returns the topic of the partition before the record is applied. NULL: there is none. */
static inline struct topic *replay_topic(const struct replay *r)
{
	return r->topic ? r->topic : image_topic(r->image, r->partition->topic_id);
}

/* What a type of record does to the state. */
struct rule {
	enum kmeta_status (*apply)(struct replay *r);
	enum kmeta_code missing; /* the finding if the entity does not exist; KMETA_SOUND: none */
};

/*
 * Does the same as kmeta_image_apply() for a record of a partition that was not decoded. The caller
 * sets all members except fields, rule and kind.
 */
KMETA_CHECKED enum kmeta_status replay_partition(struct replay *r);

/* ---- rules ---- */

enum kmeta_status rule_put(struct replay *r);
enum kmeta_status rule_drop(struct replay *r);
enum kmeta_status rule_put_config(struct replay *r);
enum kmeta_status rule_put_quota(struct replay *r);
enum kmeta_status rule_put_enumerated(struct replay *r);
enum kmeta_status rule_change_user(struct replay *r);
enum kmeta_status rule_put_feature(struct replay *r);
enum kmeta_status rule_put_migration(struct replay *r);
enum kmeta_status rule_put_producer_ids(struct replay *r);
enum kmeta_status rule_put_registration(struct replay *r);
enum kmeta_status rule_drop_broker(struct replay *r);
enum kmeta_status rule_set_fenced(struct replay *r);
enum kmeta_status rule_change_broker(struct replay *r);
enum kmeta_status rule_put_topic(struct replay *r);
enum kmeta_status rule_drop_topic(struct replay *r);
enum kmeta_status rule_put_partition(struct replay *r);
enum kmeta_status rule_change_partition(struct replay *r);
enum kmeta_status rule_clear_elr(struct replay *r);
enum kmeta_status rule_control(struct replay *r);
enum kmeta_status rule_unsupported(struct replay *r);
enum kmeta_status rule_nothing(struct replay *r);

/* ---- helpers ---- */

/*
 * Reports that Kafka would reject the record. Replay goes on unless the caller's function returns
 * false.
 */
__attribute__((format(printf, 3, 4))) enum kmeta_status rule_object(struct replay *r,
                                                                    enum kmeta_code code,
                                                                    const char *format, ...);

/* Does the same, but unknown values of enumerations become 0 (UNKNOWN), as in Kafka. */
KMETA_CHECKED bool rule_copy_known_values(struct replay *r);

/* Returns the item of this kind with the key in the record, or NULL. */
struct item *rule_named_item(struct replay *r, enum kmeta_entity_kind kind);

/* Adds or replaces an item with these fields, which may belong to the record or to the image. */
enum kmeta_status rule_put_fields(struct replay *r, enum kmeta_entity_kind kind,
                                  const struct kmeta_fields *fields);

/* Stores the leader and the voters of a LEADER_CHANGE record. The log has no other list of static voters. */
enum kmeta_status rule_take_election(struct kmeta_image *image, const struct kmeta_fields *fields,
                                     int32_t epoch, struct kmeta_finding *why);

#endif
