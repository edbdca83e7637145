/* SPDX-License-Identifier: Apache-2.0 */
/* check_quorum.h: checks the control records for leaders, kraft.version and voters. */
#ifndef KMETA_CHECK_CHECK_QUORUM_H
#define KMETA_CHECK_CHECK_QUORUM_H

#include "core/base/findings.h"
#include "kmeta/state.h"

/* What earlier records have set. Begin with { 0 }, and release it. */
struct quorum_check {
	bool has_leader; /* there was a LEADER_CHANGE, with this epoch */
	int32_t epoch;
	bool has_voters; /* a record has set the voters since the checkpoint at offset 0 */
	bool has_voters_record;
	struct kmeta_buffer named; /* the ids of voters in the last LEADER_CHANGE, as int32_t */
};

/* The quorum at the end of a log, to compare other files with. */
struct quorum_end {
	bool is_known;
	int32_t leader, leader_epoch;
	struct kmeta_buffer voters; /* now and at the last election, as int32_t */
	char voter_directory[32];   /* of this node as voter; "": none, or unknown */
	int32_t only_voter;         /* the only voter, if its directory is known */
	char only_directory[32];    /* its directory; "": there is no such voter */
	bool has_voters;            /* the log has a record of voters */
	int32_t observer;           /* this node, if the log's voters lack it; otherwise -1 */
};

/* "image" is the state before the record. */
void quorum_check_record(struct quorum_check *q, const struct kmeta_image *image,
                         struct findings *findings, const struct kmeta_batch *batch,
                         const struct kmeta_record *record, const struct kmeta_fields *fields);

/*
 * Fills in "end" at the end of the log. "node_id" is that of the directory, or -1. False: out of
 * memory.
 */
KMETA_CHECKED bool quorum_check_end(struct quorum_check *q, const struct kmeta_image *image,
                                    int32_t node_id, struct quorum_end *end);
void quorum_check_release(struct quorum_check *q);

/* True if a list of ids, as int32_t, has this one. */
bool has_voter_id(const struct kmeta_buffer *numbers, int64_t number);

/* True if the node is a voter, or if no voters are known. */
bool quorum_end_is_voter(const struct quorum_end *end, int64_t id);
void quorum_end_release(struct quorum_end *end);

#endif
