/* SPDX-License-Identifier: Apache-2.0 */
/* fetch.h: the options and the state of kmeta-fetch. */
#ifndef FETCH_H
#define FETCH_H

#include "../common.h"
#include "disk.h"

enum fetch_format { FETCH_TEXT, FETCH_JSON };

struct fetch {
	struct common common;

	/* Options. Times are in milliseconds. */
	const char *out, *properties, *cluster_id;
	bool latest, over_gap, follow, checkpoints, show_status;
	enum fetch_format format;
	int64_t segment_bytes, sync_every, timeout, most_per_second;
	int64_t retain_time, retain_bytes; /* 0: no limit */
	bool to_stdout;

	struct kmeta_quorum *quorum;
	struct copy copy;
	char cluster[64]; /* of the copy; empty: unknown */
	int stop;         /* becomes readable after a signal to stop */

	/* The state of this run. */
	bool is_new;                       /* the copy began in this run */
	struct kmeta_checkpoint_id due;    /* to fetch once the log is there; 0: none */
	bool is_gap;                       /* records are missing before the next batch */
	struct kmeta_checkpoint_id newest; /* the newest checkpoint in the copy */
	int64_t first_offset;              /* -1: no batch came */
	int64_t batches, bytes, began;
	int64_t flushed, synced, noted, looked; /* times of common_steady() */
};

/* ---- amounts.c ---- */

/* Parse "30s", "500ms" or "7d" as milliseconds, and "10GiB" or "64K" as bytes. -1: invalid. */
int64_t amount_time(const char *text);
int64_t amount_bytes(const char *text);

/* ---- stop.c ---- */

/* Returns a descriptor that becomes readable at the first SIGINT, SIGTERM or SIGHUP. -1: failed. */
int stop_on_signals(void);

/* ---- about.c: fetch.json ---- */

/* Reads the id of the cluster that the copy is of. END: there is no fetch.json. */
enum kmeta_status about_read(struct fetch *f, struct kmeta_finding *why);
enum kmeta_status about_write(struct fetch *f, struct kmeta_finding *why);

/* ---- checkpoints.c ---- */

/* Fetches a checkpoint to the copy or to standard output. END: the leader does not have it. */
enum kmeta_status checkpoint_fetch(struct fetch *f, struct kmeta_checkpoint_id id,
                                   struct kmeta_finding *why);

/* Fetches the newest checkpoint, unless the copy has it. */
enum kmeta_status checkpoint_fetch_newest(struct fetch *f, struct kmeta_finding *why);

/* ---- retain.c ---- */

/* Deletes segments by --retain. */
enum kmeta_status retain_run(struct fetch *f, struct kmeta_finding *why);

/* ---- copy.c and status.c: what the command does ---- */

enum kmeta_status copy_run(struct fetch *f, struct kmeta_finding *why);
enum kmeta_status status_run(struct fetch *f, struct kmeta_finding *why);

#endif
