/* SPDX-License-Identifier: Apache-2.0 */
/*
 * start_replay.h: replays a directory as a server does when it starts: the newest checkpoint, whole
 * or not, and then every batch after it, across gaps and repetitions.
 */
#ifndef KMETA_CHECK_START_REPLAY_H
#define KMETA_CHECK_START_REPLAY_H

#include "cluster/state/ahead.h"
#include "core/log/logdir.h"
#include "diagnose/check/start_rules.h"

struct start_replay {
	struct kmeta_image *image;
	struct start_stops *stops;
	struct start_rules rules;
	/* Another check of the same image gets each record and violation too. */
	struct image_watcher other;
	kmeta_report *report;
	void *context;
	struct kmeta_fields trial;
	struct kmeta_buffer rewritten;
	bool in_checkpoint;
	int64_t checkpoint_end; /* 0: the replay began with the log */
	bool has_format; /* the image has only the format options of the checkpoint at offset 0 */
	int64_t copy_budget; /* in entities: see try_transaction() */
};

/* Begins to watch an empty image, which it borrows. "s" must not move. */
void start_replay_begin(struct start_replay *s, struct kmeta_image *image,
                        struct start_stops *stops);

/*
 * Shares the replay with the check that has just made itself the image's watcher, and whose "report"
 * gets the violations. NULL: with none.
 */
void start_replay_share(struct start_replay *s, kmeta_report *report, void *context);

/* Judges a record and applies it. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status start_replay_record(struct start_replay *s,
                                                    const struct kmeta_batch *batch,
                                                    const struct ahead_record *r,
                                                    struct kmeta_finding *why);

/* Does so for all records of a checkpoint. A file that cannot be read leaves a doubt. */
KMETA_CHECKED enum kmeta_status start_replay_checkpoint(struct start_replay *s, const char *path,
                                                        struct kmeta_dialect *dialect);

/* The same for the batches of a log that have some of these offsets. */
KMETA_CHECKED enum kmeta_status start_replay_log(struct start_replay *s,
                                                 const struct logdir_files *segments,
                                                 struct kmeta_range offsets,
                                                 struct kmeta_dialect *dialect);

/* Judges the state that the newest checkpoint gave. */
void start_replay_judge_checkpoint(struct start_replay *s, const struct logdir_file *checkpoint);

/* True if no leader has written a record of the cluster yet. */
bool start_replay_is_new(const struct start_replay *s);

/* What other checks need of the final state. */
struct start_state {
	bool is_known;
	int kraft_version;
	size_t voters;
};

/* Judges the final state. "directory" is for the findings. FAILED: out of memory. */
KMETA_CHECKED enum kmeta_status start_replay_end(struct start_replay *s, const char *directory,
                                                 struct start_state *state);

/* Gives the image its earlier watcher back. */
void start_replay_release(struct start_replay *s);

#endif
