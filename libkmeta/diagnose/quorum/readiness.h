/* SPDX-License-Identifier: Apache-2.0 */
/* readiness.h: decides whether a node may start unattended from its log directories. */
#ifndef KMETA_QUORUM_READINESS_H
#define KMETA_QUORUM_READINESS_H

#include "diagnose/quorum/clearance.h"

/* The first that applies to any of the directories counts. */
enum readiness {
	UNREADY_UNREAD,
	UNREADY_FOREIGN, /* it has files, but none of Kafka's */
	UNREADY_SEVERAL_NODES,
	UNREADY_READ_ONLY,
	UNREADY_NOT_WRITABLE,
	UNREADY_FULL, /* a directory without the metadata log; UNREADY_FAULT has that with it */
	UNREADY_LOST_DIRECTORY,
	UNREADY_FAULT, /* the quorum's verdict and steps apply */
	UNREADY_NO_PROPERTIES,
	UNREADY_NO_LOG,
	UNREADY_UNKNOWN_WRITER,
	UNREADY_TOO_OLD,
	UNREADY_UNSTABLE,
	UNREADY_NO_RELEASE,

	/* Kafka starts, but one node's files do not show what that costs. */
	UNREADY_SECOND_QUORUM,
	UNREADY_EMPTY,
	UNREADY_LOST_RECORDS,
	UNREADY_DELETES,
	UNREADY_OLD_COPY, /* only the quorum shows it */
	READY
};

static inline bool readiness_is_unchecked(enum readiness readiness)
{
	return readiness <= UNREADY_FOREIGN;
}

/*
 * Reads the node as Kafka has it after it has dropped a torn last batch, which "torn_batch" then has.
 * The question must have "is_before_start". FAILED: out of memory. Release "q" in any case.
 */
KMETA_CHECKED enum kmeta_status readiness_read_disks(struct quorum *q, struct kmeta_finding *why);

/* Call it after that. Sets the headline, and "troubled" if there is a disk. */
enum readiness readiness_judge(struct quorum *q, bool accepts_unknown);

/* True if only a loss keeps the node from starting, which the quorum or a person can answer for. */
bool readiness_is_open(const struct quorum *q, bool accepts_unknown);

/* Revises the readiness and the headline of such a node, or of a ready one, by what they have answered. */
enum readiness readiness_revise(struct quorum *q, enum readiness readiness,
                                const struct clearance *c);

/* True if a finding of this standing forbids the start. */
bool readiness_is_blocked_by(const struct standing *s, const struct kmeta_finding *finding);

#endif
