/* SPDX-License-Identifier: Apache-2.0 */
/* loader.h: what the parts of a load share. */
#ifndef KMETA_STATE_LOADER_H
#define KMETA_STATE_LOADER_H

#include "cluster/state/load.h"
#include "cluster/state/shortcut.h"
#include "core/base/finding.h"
#include "core/log/logdir.h"
#include "core/select/timestamp.h"

struct loader {
	struct kmeta_load_options options;
	struct kmeta_point point;
	struct kmeta_image *image;
	struct load_extras extras;
	struct steps *steps;
	struct shortcut shortcut; /* between a rewind and the end of its replay */
	struct kmeta_finding *why;
	struct kmeta_image *previous; /* the state that the new one replaces; may be NULL */
	struct kmeta_finding
		obstacle;       /* the hole that makes the state partial; KMETA_SOUND: none */
	bool has_lost_state;    /* a hole has ended a complete state */
	bool is_outdated;       /* see LOAD_OUTDATED */
	bool completes;         /* see loader_complete() */
	bool lacks_only_no_ops; /* see text_lacks_only_no_ops() */
	bool stopped;           /* the report asked to stop */
	bool is_stale;          /* Kafka has deleted a checkpoint since it was listed */
	bool keeps_format;      /* see image_forget_format() */
	/* About the checkpoint that is being read. */
	const char *snapshot; /* its path in a directory */
	bool is_excerpt;      /* of a text, with the option "partial": records may be missing */
	struct kmeta_seam seam;
	bool has_migration; /* it has a ZK_MIGRATION_STATE_RECORD */
	int64_t next;       /* its next offset; checkpoints count from 0 on */
};

/* ---- load_snapshot.c ---- */

enum kmeta_status loader_begin(struct loader *l, const struct kmeta_load_options *options);

/* Reports the finding in "why". False: the load must stop. */
bool loader_report(struct loader *l);

enum kmeta_status loader_apply_record(struct loader *l);

/* DAMAGED: the batches so far are not those of one complete snapshot. */
enum kmeta_status loader_check_whole(const struct loader *l);

/* DAMAGED: the offset does not follow the last batch, so records are missing or repeated. */
enum kmeta_status loader_apply_checkpoint_batch(struct loader *l);

/*
 * Reads a checkpoint. "is_alone": nothing may follow it in the file. DAMAGED: the checkpoint is not
 * complete. END: its header is past the point.
 */
enum kmeta_status loader_read_checkpoint(struct loader *l, bool is_alone);

/*
 * True if records after the point matter: they show whether Kafka writes the state of the migration
 * from ZooKeeper, and in which form. With KMETA_WALK_NEWEST this matters only if a migration has
 * begun.
 */
bool loader_depends_on_rest(const struct loader *l);

void loader_place_at_checkpoint(struct loader *l, int64_t end_offset, int32_t epoch);

enum kmeta_status loader_start_over(struct loader *l);

/* Loads a checkpoint. END: it is past the point, deleted, or unusable, which was reported. */
enum kmeta_status loader_try_checkpoint(struct loader *l, const struct logdir_file *checkpoint);

/* ---- load_run.c ---- */

/* Loads the first usable snapshot that ends at or after an offset. END: there is none. */
enum kmeta_status loader_next_snapshot(struct loader *l, const struct logdir *dir, int64_t offset);

/*
 * Lets "previous" lend the topic names of the newest usable snapshot between two offsets. A hole may
 * hide the creation of a topic that no later snapshot has.
 */
enum kmeta_status loader_borrow_lost_names(struct loader *l, const struct logdir *dir, int64_t from,
                                           int64_t offset);

/*
 * Makes the state with which a run of valid records begins at an offset: the next snapshot, rewound
 * if the run reaches it, or else an empty state that borrows the topic names of that snapshot and of
 * "previous". Sets "obstacle".
 */
enum kmeta_status loader_begin_run(struct loader *l, const struct logdir *dir, const char *path,
                                   int64_t offset);

/*
 * Replaces a rewound state by its snapshot, once the replay is there. It keeps its watcher and seed. If
 * Kafka has deleted that snapshot, the state stays partial until the next one.
 */
enum kmeta_status loader_complete(struct kmeta_image *image, const char *dialect,
                                  struct kmeta_finding *why);

/* ---- load_segments.c ---- */

bool loader_is_reached(const struct loader *l);

/*
 * Reports damage. The end of the known state has no offset if the name of the checkpoint has none.
 */
enum kmeta_status loader_fail_at_damage(struct loader *l);

/* "path" is NULL if the log has no snapshots beside it. */
enum kmeta_status loader_read_segments(struct loader *l, const char *path);

/* Begins with an empty state at the offset if that is allowed, and fails otherwise. */
enum kmeta_status loader_start_late(struct loader *l, int64_t offset);

enum kmeta_status loader_replay_path(struct loader *l, const char *path);

/* Returns an offset or a time as it stands after the @ of an address. */
struct time_text loader_point_text(struct kmeta_point like, int64_t value);

/* ---- load_directory.c ---- */

/* A splice loads like a directory with one segment. */
enum kmeta_status loader_read_splice(struct loader *l, const char *path);

enum kmeta_status loader_read_directory(struct loader *l, const char *path);

/* ---- load_file.c ---- */

enum kmeta_status loader_read_file(struct loader *l, const char *path);

#endif
