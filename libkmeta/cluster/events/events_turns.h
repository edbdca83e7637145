/* SPDX-License-Identifier: Apache-2.0 */
/* events_turns.h: lists where intervals begin and end, so that a summary can account for each. */
#ifndef KMETA_EVENTS_EVENTS_TURNS_H
#define KMETA_EVENTS_EVENTS_TURNS_H

#include "cluster/events/events_pulse.h"
#include "cluster/state/transition.h"

enum interval_kind {
	INTERVAL_LEADERLESS = KMETA_DOWNTIME_LEADERLESS,
	INTERVAL_UNDER_MIN_ISR = KMETA_DOWNTIME_UNDER_MIN_ISR,
	INTERVAL_FENCED, /* a broker that had been unfenced */
	INTERVAL_PAUSE,
	INTERVAL_AWAY,   /* a broker that is fenced or in controlled shutdown */
	INTERVAL_BEHIND, /* a replica that is out of sync, and is not being added */
	INTERVAL_MOVE,
	INTERVAL_THROTTLE,
	INTERVAL_KINDS
};

enum turn_way {
	TURN_END, /* the interval need not have begun */
	TURN_BEGIN,
	/* No event causes the following ones. */
	TURN_FOUND, /* a state has it, and its beginning was not seen */
	TURN_PAUSE, /* a whole pause or a shorter gap, clipped to the range */
	TURN_GAP    /* records are missing, which ends all intervals */
};

/* What an interval is about. Unused members are zero. */
struct interval_key {
	uint8_t topic[IMAGE_ID]; /* for a throttle, a hash of its resource and name */
	int32_t partition, broker;
};

struct turn {
	union {
		struct interval_key key;
		struct {
			int64_t offset; /* of the record before it */
			int64_t since;
			int64_t whole; /* its length with the parts outside the range */
		} gap;
	};
	int64_t time;
	int32_t leader; /* of the partition */
	uint8_t kind, way;
	uint8_t outcome;  /* the enum kmeta_cause that ends a move, or an enum gap_kind */
	bool is_late;     /* the previous value is unknown, so it may have begun earlier */
	bool is_too_late; /* the loss of one replica does not explain that it is below its minimum */
	bool is_first,
		is_last; /* the record before a gap, or that after it, is outside the range */
};

struct turn_list {
	const struct turn *at;
	size_t count;
};

/* Begin with { 0 }. Nothing is listed until "is_wanted" is set. */
struct turns {
	struct turn *at;
	size_t count, capacity;
	size_t complete; /* so many belong to the last complete event, or precede it */
	bool is_wanted;
	bool is_scanning; /* what begins is TURN_FOUND */
	bool failed;      /* out of memory */
};

/* Returns the new turn, for the caller to complete. NULL: it is not listed. */
struct turn *turns_add(struct turns *t, enum interval_kind kind, enum turn_way way, int64_t time);
struct turn *turns_add_partition(struct turns *t, enum interval_kind kind, bool begins,
                                 const struct partition *p, int64_t time);

/* Lists the replicas that left or joined the ISR, and a move. Either state may be NULL. */
void turns_note_partition(struct turns *t, const struct transition *change, int64_t time);

enum broker_service {
	SERVICE_NONE, /* not registered */
	SERVICE_UNKNOWN,
	SERVICE_RUNNING,
	SERVICE_STOPPING,
	SERVICE_FENCED
};

enum broker_service turns_service_of(struct turns *t, const struct kmeta_image *image, int32_t id);
void turns_note_broker(struct turns *t, int32_t id, enum broker_service before,
                       enum broker_service after, int64_t time);

/*
 * True if a fenced broker has never been in service, and so is not down: it has no replica, and the log
 * has its first registration. That is either the current record, or in the past of the state.
 */
bool turns_is_new_broker(const struct kmeta_image *image, int32_t id, bool is_first_registration);

/* Call these for each CONFIG_RECORD, and before a topic is deleted. */
void turns_note_config(struct turns *t, const struct kmeta_fields *config, int64_t time);
void turns_note_deletion(struct turns *t, const struct kmeta_image *image,
                         const struct topic *topic, int64_t time);

/* Lists what is open in a state, except for downtimes. */
void turns_scan(struct turns *t, const struct kmeta_image *image, int64_t time);

void turns_drop_complete(struct turns *t);

#endif
