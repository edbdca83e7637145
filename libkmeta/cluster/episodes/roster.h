/* SPDX-License-Identifier: Apache-2.0 */
/* roster.h: the nodes of an episode, and the roles that they had in it. */
#ifndef KMETA_EPISODES_ROSTER_H
#define KMETA_EPISODES_ROSTER_H

#include "core/print/names.h"

enum {
	ROLE_AWAY = 1 << 0,
	ROLE_SHUT_DOWN = 1 << 1,
	ROLE_FENCED = 1 << 2,
	ROLE_RESTARTED = 1 << 3,
	ROLE_KILLED = 1 << 4, /* it restarted without a controlled shutdown */
	ROLE_NEW_ADDRESS = 1 << 5,
	ROLE_NEW_FEATURES = 1 << 6,
	ROLE_RETURNED = 1 << 7,
	ROLE_UNREGISTERED = 1 << 8,
	ROLE_STILL_DOWN = 1 << 9,

	/* Those that are to blame for replicas out of sync. */
	ROLE_LEADER = 1 << 10,
	ROLE_FOLLOWER = 1 << 11,

	/* Of new moves, and of completed ones. */
	ROLE_TARGET = 1 << 12,
	ROLE_GAINER = 1 << 13,
	ROLE_LOSER = 1 << 14,

	ROLE_ELECTED = 1 << 15,
	ROLE_STARTED_CONTROLLER = 1 << 16,

	ROLE_LOST_DIRECTORY = 1 << 17, /* it registered without a log directory that it had */
	ROLE_UNSURE = 1 << 18          /* it may have been out of service before its fencing */
};

/* Begin with { 0 }, and free "at". */
struct roster {
	struct roster_node {
		int32_t id;
		unsigned roles;
	} *at; /* by ID */
	size_t count, capacity;
	bool failed; /* out of memory */
};

/* Ignores a negative ID. */
void roster_add(struct roster *r, int32_t id, unsigned roles);
void roster_add_set(struct roster *r, const struct node_set *set, unsigned roles);
void roster_merge(struct roster *r, const struct roster *more);
unsigned roster_roles(const struct roster *r, int32_t id);

/* Both take the nodes that have all of "roles", and none of "without". */
size_t roster_count(const struct roster *r, unsigned roles, unsigned without);

/* Appends "brokers 1 and 2", or "12 brokers (1, 2, 3, ...)" for more than ROSTER_LISTED. */
enum { ROSTER_LISTED = 6 };
void roster_put(struct kmeta_buffer *out, const char *noun, const struct roster *r, unsigned roles,
                unsigned without);

#endif
