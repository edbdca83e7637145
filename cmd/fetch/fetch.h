/* SPDX-License-Identifier: Apache-2.0 */
/* fetch.h: the options and the state of kmeta-fetch. */
#ifndef FETCH_H
#define FETCH_H

#include "../common.h"
#include "core/log/fetch_note.h"
#include "core/log/logdir.h"
#include "live/backup/disk.h"

enum fetch_format { FETCH_TEXT, FETCH_JSON };

struct fetch {
	struct common common;

	/* Options. Times are in milliseconds. */
	const char *out, *properties, *cluster_id;
	bool latest, over_gap, follow, checkpoints, show_status;
	enum fetch_format format;
	int64_t segment_bytes, sync_every, timeout, most_per_second;
	int64_t retain_time, retain_bytes; /* 0: no limit */
	bool to_stdout, has_reader;
	struct {
		char *scratch;   /* its directory, which messages leave out */
		bool is_waiting; /* for the copy to catch up */
		bool is_quiet;
		bool is_guard;   /* see HOST_FOR_GUARD */
		bool has_leader; /* and it was told so */
	} reader;

	struct kmeta_quorum *quorum;
	struct copy copy;
	struct gaps gaps;
	char cluster[64]; /* of the copy; empty: unknown */
	int stop;         /* becomes readable after a signal to stop */

	/* The state of this run. */
	bool is_new;                    /* the copy began in this run */
	struct kmeta_checkpoint_id due; /* to fetch once the log is there; 0: none */
	int64_t gap_from;     /* the first missing offset before the next batch; -1: none is */
	bool has_exceeded;    /* --retain, which was said */
	int64_t first_offset; /* -1: no batch came */
	int64_t batches, bytes, began;
	int64_t flushed, synced, noted, looked; /* times of clock_steady() */
};

/* ---- stop.c ---- */

/* Returns a descriptor that becomes readable at the first SIGINT, SIGTERM or SIGHUP. -1: failed. */
int stop_on_signals(void);

/* ---- reader.c ---- */

void reader_begin(struct fetch *f);

/* Tells the reader that the leader has deleted records before they were copied. */
enum kmeta_status reader_ask_again(struct kmeta_finding *why);

/* Tells a guard once that a leader has answered. Call it whenever one may have. */
void reader_note_leader(struct fetch *f);

/* Tells a guard why there is no copy, and which controllers answer. */
void reader_tell_failure(struct fetch *f, const struct kmeta_finding *why);

/* Tells the reader that the copy has caught up, and bounds its size from then on. */
enum kmeta_status reader_wake(struct fetch *f, struct kmeta_finding *why);

/* ---- about.c: fetch.json ---- */

/* Reads the id of the cluster and the gaps. END: there is no fetch.json. */
enum kmeta_status about_read(struct fetch *f, struct kmeta_finding *why);
enum kmeta_status about_write(struct fetch *f, struct kmeta_finding *why);

/* ---- checkpoints.c ---- */

/* Fetches a checkpoint to the copy or to standard output. END: the leader does not have it. */
enum kmeta_status checkpoint_fetch(struct fetch *f, struct kmeta_checkpoint_id id,
                                   struct kmeta_finding *why);

/* Fetches the leader's newest checkpoint, if it is newer than those of the copy. */
enum kmeta_status checkpoint_fetch_newest(struct fetch *f, struct kmeta_finding *why);

/*
 * Writes the state of the copy at an offset as a checkpoint. END: it is inside the transaction that
 * begins at "transaction". DAMAGED: the state is not fully known.
 */
enum kmeta_status checkpoint_make(struct fetch *f, int64_t offset, int64_t *transaction,
                                  struct kmeta_finding *why);

/* ---- retain.c ---- */

/* Deletes what is too old or too much for --retain, and checkpoints that are not needed. */
enum kmeta_status retain_run(struct fetch *f, struct kmeta_finding *why);

/* Only makes room for another segment, and sets the size of that. */
enum kmeta_status retain_size(struct fetch *f, struct kmeta_finding *why);

/* ---- copy.c and status.c: what the command does ---- */

enum kmeta_status copy_run(struct fetch *f, struct kmeta_finding *why);
enum kmeta_status status_run(struct fetch *f, struct kmeta_finding *why);

#endif
