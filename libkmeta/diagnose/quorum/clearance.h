/* SPDX-License-Identifier: Apache-2.0 */
/* clearance.h: decides whether the running quorum shows that nothing depends on one stopped node. */
#ifndef KMETA_QUORUM_CLEARANCE_H
#define KMETA_QUORUM_CLEARANCE_H

#include "diagnose/quorum/quorum.h"

enum clearance_answer {
	CLEARANCE_UNASKED,
	CLEARANCE_NO_LEADER, /* none has answered */
	CLEARANCE_UNREAD,    /* one has, but its state is unknown */
	CLEARANCE_REFUSED,
	CLEARANCE_ONLY_REPLICAS, /* the node has lost some, so waiting is of no use */
	CLEARANCE_NOT_YET,
	CLEARANCE_GIVEN
};

/* The scope of an objection that only waiting ends. */
#define NO_CODE UINT64_MAX

struct clearance {
	/* Set these first, and leave the rest zero. */
	const char *codes; /* of --accept-start; may be NULL */
	int64_t now;       /* milliseconds since 1970 */
	bool shows_loss;   /* the disks do: see readiness_is_open() */

	bool is_needed; /* for that reason, or since the quorum has shown that they are an old copy */
	enum clearance_answer answer;
	struct kmeta_finding why; /* its message says why it is not given; may be empty */
	uint64_t scope;           /* of the code that accepts this and the objections before it */
	bool is_accepted;         /* a code has answered for an objection, or for the disks */
};

/* True if any directory has one, so that Kafka may take the broker's replicas for complete. */
bool quorum_has_clean_shutdown_file(const struct quorum *q);

/* Returns the ID that the quorum must have. NULL: no disk is formatted. */
const char *clearance_cluster(const struct quorum *q);

/* Call this first. True: ask the quorum. "addresses" are those of its controllers, or NULL. */
bool clearance_begin(struct clearance *c, const struct quorum *q, const char *addresses);

/* Takes what kmeta-fetch has just copied from the quorum. */
void clearance_judge(struct clearance *c, const struct quorum *q, const char *copy);

/* Takes the failure to get a copy, whose reason is in "why". */
void clearance_miss(struct clearance *c, const struct quorum *q, bool has_leader);

/* False: the node starts if no leader answers, so it should not wait long for one. */
static inline bool clearance_needs_leader(const struct clearance *c)
{
	return c->is_needed && !c->is_accepted;
}

/* True if a later state may give it. A copy that is being written may be unreadable for a moment. */
static inline bool clearance_may_come(const struct clearance *c)
{
	return c->is_needed && (c->answer == CLEARANCE_NOT_YET || c->answer == CLEARANCE_UNREAD);
}

static inline bool clearance_allows_start(const struct clearance *c)
{
	return !c->is_needed || c->answer == CLEARANCE_GIVEN ||
	       (c->answer <= CLEARANCE_NO_LEADER && c->is_accepted);
}

#endif
