/* SPDX-License-Identifier: Apache-2.0 */
/* check_replay.h: replays records during the checks, and compares checkpoints with the state. */
#ifndef KMETA_CHECK_CHECK_REPLAY_H
#define KMETA_CHECK_CHECK_REPLAY_H

#include "diagnose/check/check_file.h"
#include "diagnose/check/check_meaning.h"
#include "diagnose/check/check_quorum.h"
#include "diagnose/check/rejoin.h"
#include "diagnose/check/start_replay.h"

struct replay_check {
	struct kmeta_image *image;    /* NULL: do not replay */
	struct findings *findings;    /* of the current file */
	bool compares;                /* compare checkpoints with the state */
	struct findings *comparisons; /* findings of these comparisons */
	size_t next_checkpoint;
	bool violations;  /* report violations */
	bool starts;      /* report checkpoints that end inside a batch */
	bool stopped;     /* the state is unknown from here on */
	bool has_skipped; /* records that are lost, or of an unknown type */
	int64_t from;     /* the end offset of the first state */
	struct rejoin rejoin;
	struct quorum_check quorum;
	struct meaning_check meaning;
	struct start_replay *start; /* it applies the records; may be NULL */
	/* It has a later checkpoint in an image of its own, and gets the records after that; may be NULL. */
	struct start_replay *beside;
	const char *dialect;
};

/* Returns an observer for check_file() that replays records. */
struct check_observer replay_check_observer(struct replay_check *m);

/* Begins with an empty state, or with that of a checkpoint. */
KMETA_CHECKED enum kmeta_status replay_check_begin(struct replay_check *m,
                                                   const struct logdir_file *base);

/* Begins with the state of "start" instead, which then sees the same records. The image stays its own. */
KMETA_CHECKED enum kmeta_status replay_check_share(struct replay_check *m,
                                                   struct start_replay *start);

/* Reports that the state is unknown because the log begins late. */
void replay_check_give_up(struct replay_check *m, const char *file, int64_t start);

/* Says that the segment before this one exists, but is not read. */
void replay_check_omit(struct replay_check *m, const char *file, int64_t start);

/* Makes the checks at the end of the log: a checkpoint there, and an open transaction. */
void replay_check_end(struct replay_check *m, const char *file);

void replay_check_release(struct replay_check *m);

#endif
