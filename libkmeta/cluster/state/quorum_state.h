/* SPDX-License-Identifier: Apache-2.0 */
/* quorum_state.h: parses quorum-state (Kafka's FileQuorumStateStore and QuorumStateData). */
#ifndef KMETA_STATE_QUORUM_STATE_H
#define KMETA_STATE_QUORUM_STATE_H

#include "cluster/state/side_text.h"

/* The steps that restore static voters after a recovery give the file this name. */
#define FORMER_QUORUM_STATE "quorum-state.before"

/* Numbers that the file lacks are -1. */
struct quorum_state {
	bool is_object;
	char fault[64]; /* why Kafka cannot read it; empty: it can */
	int32_t version, leader, epoch, voted;
	char voted_directory[24];
	bool lists_voters;
	struct kmeta_buffer voters; /* int32_t, in the order of the file */
};

/* Takes what it can also from a file with a fault. False: out of memory. Release it in any case. */
KMETA_CHECKED bool quorum_state_parse(struct quorum_state *state, const struct side_text *text);

void quorum_state_release(struct quorum_state *state);

#endif
