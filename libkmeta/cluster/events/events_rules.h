/* SPDX-License-Identifier: Apache-2.0 */
/* events_rules.h: finds the cause of an event from its first record, and describes the event. */
#ifndef KMETA_EVENTS_EVENTS_RULES_H
#define KMETA_EVENTS_EVENTS_RULES_H

#include "cluster/events/events_downtime.h"
#include "cluster/events/events_harm.h"
#include "cluster/state/transition.h"
#include "kmeta/types.h"

/* A record, with the entities in the state that it refers to. */
struct event_record {
	const struct kmeta_image *image; /* the state before the record */
	const struct kmeta_batch *batch;
	const struct kmeta_record *record;
	int64_t last_time;                 /* the latest time of earlier records; -1: unknown */
	const struct kmeta_fields *fields; /* NULL: not decoded */
	const struct kmeta_fields *known;  /* the entity before the record, or NULL */
	uint64_t unknown;                  /* its unknown fields, also if it may not exist */
	struct transition change;          /* of the partition */
	const uint8_t *topic_id;           /* the topic in the record; NULL: none */
	struct topic *topic;               /* NULL: unknown */
	int32_t partition;                 /* the partition in the record; -1: none */
	/* For a broker that is fenced. "is_starting": it was never unfenced since it registered. */
	bool led_nothing, left_no_isr, has_no_replica, may_have_no_replica, was_stopped,
		is_starting;
	int32_t emptied; /* partitions that lose their records by a registration */
	bool may_empty;  /* more may, if unknown fields were known */
	unsigned flags;
};

/* True for a decoded metadata record of this type. */
static inline bool event_is_of_type(const struct event_record *r, int type)
{
	return r->fields && !r->record->control && r->record->type == type;
}

/* True for a PARTITION_CHANGE_RECORD, whose cause transition_of() finds. */
static inline bool event_is_change(const struct event_record *r)
{
	return event_is_of_type(r, KMETA_PARTITION_CHANGE_RECORD);
}

/* Changes of partitions that may be the effect of another record, as bits. */
enum {
	EFFECT_LOSS = 1, /* the broker leaves ISR or ELR, or loses its leadership */
	EFFECT_FOUND = 2 /* a partition without leader gets one */
};

/* What the event is about. */
enum event_about { ABOUT_NOTHING, ABOUT_BROKER, ABOUT_CONTROLLER, ABOUT_TOPIC, ABOUT_ENTITY };

struct event_rule {
	enum kmeta_cause cause;
	bool control;
	int16_t type;
	enum event_about about;
	bool (*when)(const struct event_record *r); /* NULL: always */
	unsigned before, after; /* EFFECT_ bits: effects that come before or after the record */
};

/* Returns the rule for a record. Never NULL. */
const struct event_rule *event_rule_of(const struct event_record *r);

/* Returns EFFECT_ bits for a change of the partition. */
unsigned event_effects_of(const struct transition *change);

/* Returns the id of the broker in a record. Early releases have another name for the field. */
int32_t event_broker(const struct kmeta_fields *fields);

/* Returns the id of the topic in a record, or NULL. */
const uint8_t *event_topic_id(const struct kmeta_fields *fields);

/* Returns the name of the topic that a record is about. Null: unknown, or none. */
struct kmeta_bytes event_topic_name(const struct event_record *r);

/*
 * True if a new process registers while the one before it was still in service. "effects" are those
 * of the records that it explains.
 */
bool event_is_crash(const struct event_record *r, const struct kmeta_effects *effects);

/* True if a record only repeats the cordoned directories. A broker sends them at each start. */
bool event_repeats_cordoned(const struct event_record *r);

/* Returns OTHER_ bits for a registration. Sets "failed" if memory runs out. */
unsigned event_registration_changes(const struct event_record *r, bool *failed);

/* Appends what the harm is, unless the cause of the event says it. */
void event_harm_detail(struct kmeta_buffer *out, const struct event_harm *harm);

/* Returns the severity of a cause. */
enum kmeta_severity event_severity(enum kmeta_cause cause);

/*
 * Append the path of the entity that the record is about, and a description. Without a final NUL.
 */
void event_about(struct kmeta_buffer *out, const struct event_rule *rule,
                 const struct event_record *r);
void event_detail(struct kmeta_buffer *out, const struct event_rule *rule,
                  const struct event_record *r);

#endif
