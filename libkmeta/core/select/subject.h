/* SPDX-License-Identifier: Apache-2.0 */
/* subject.h: what a record or an entity is about. Every filter judges this, and nothing else of its fields. */
#ifndef KMETA_SELECT_SUBJECT_H
#define KMETA_SELECT_SUBJECT_H

#include "kmeta/select.h"

enum subject_reach {
	REACH_NO_TOPIC,
	REACH_ONE_TOPIC, /* the topic itself, a partition, a config, or an ACL with its very name */
	REACH_ALL_TOPICS, /* a CLEAR_ELR record without a name */
	REACH_PREFIX /* an ACL for the topics that begin with "name"; that of "*" has an empty one */
};

struct subject {
	enum subject_reach reach;
	struct kmeta_bytes name;           /* "data" NULL: it is unknown */
	const uint8_t *id;                 /* NULL: it has only a name */
	int64_t partition;                 /* -1: none */
	const struct kmeta_fields *fields; /* for its brokers; NULL: it has none */
	const struct kmeta_record *record; /* that changes it; NULL: unknown */
};

/* The names that ids have at some moment. "data" of a result is NULL if there is no such topic. */
struct topic_names {
	struct kmeta_bytes (*of_id)(const void *context,
	                            const uint8_t *id); /* NULL: none is known */
	const void *context;
};

/* "topics" may be NULL. */
struct topic_names topic_names_learned(const struct kmeta_topics *topics);

struct subject subject_of_record(const struct kmeta_fields *fields, struct topic_names names);
struct subject subject_of_entity(const struct kmeta_entity *entity);

static inline struct subject subject_of_topic(struct kmeta_bytes name, const uint8_t *id)
{
	return (struct subject){
		.reach = REACH_ONE_TOPIC, .name = name, .id = id, .partition = -1
	};
}

/* Returns the first field with this role that has a single value, or NULL. */
const struct kmeta_field *subject_field(const struct kmeta_fields *fields, enum kmeta_role role);

/*
 * Gets the topic to print beside a record, which may be the pattern of an ACL. False: there is none.
 * "data" of the text is NULL if "topics", which may be NULL, lack the name.
 */
bool subject_topic(const struct kmeta_fields *fields, const struct kmeta_topics *topics,
                   struct kmeta_bytes *text);

/* Gets the broker of a config, whose record has the id as text. False: it is no config of one broker. */
bool subject_broker_of_config(const struct kmeta_fields *fields, int64_t *broker);

#endif
