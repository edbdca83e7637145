/* SPDX-License-Identifier: Apache-2.0 */
/* load.h: loads states, and continues to a later point. */
#ifndef KMETA_STATE_LOAD_H
#define KMETA_STATE_LOAD_H

#include "cluster/state/image.h"
#include "cluster/state/steps.h"
#include "kmeta/state.h"

/*
 * Applies the records of the segments at "path" to an image, up to a later point. Uses no
 * checkpoint. After a failure, free the image.
 */
KMETA_CHECKED enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                                             struct kmeta_point point,
                                             const struct kmeta_load_options *options,
                                             struct kmeta_finding *why);

/*
 * Replaces a rewound state by its snapshot, once rewind_is_over(). It keeps its watcher and seed. If
 * Kafka has deleted that snapshot, the state stays partial until the next one.
 */
KMETA_CHECKED enum kmeta_status load_complete(struct kmeta_image *image, const char *dialect,
                                              struct kmeta_finding *why);

/* -1: unknown. */
struct checkpoint_survey {
	int64_t time;    /* of the last batch that its state contains */
	int64_t records; /* with header and footer */
};

/*
 * Reads a checkpoint as a load does, but builds no state. OK: it is whole. DAMAGED: a load would pass it
 * over. END: Kafka has deleted it. FAILED: it cannot be read.
 */
KMETA_CHECKED enum kmeta_status load_survey(struct checkpoint_survey *survey, const char *path,
                                            const struct kmeta_load_options *options,
                                            struct kmeta_finding *why);

/* Corruption or a gap. No checksum covers the offset of the batch after it, so that may be too high. */
struct log_hole {
	int64_t first, next;
};

/* What the library may ask of a load, beyond its public options. All members may be NULL. */
struct load_extras {
	/* The partitions to load. It is borrowed as long as the image may change. */
	const struct changes_filter *chosen;
	/* Read with its checkpoints instead of the path. */
	const struct splice *splice;
	/* For the option "since": begins to watch an image, and is false if memory ran out. */
	bool (*watch)(struct kmeta_image *image);
	/* Moves that watcher to another image of the same moment. False: out of memory. */
	bool (*hand_over)(struct kmeta_image *from, struct kmeta_image *to);
	/* With KMETA_LOAD_REWIND, the start is that of the segments, not the oldest snapshot. */
	bool starts_with_log;
	/* The same, and the state may be an early one: see rewind_snapshot(). */
	bool takes_early;
	/* Set by load_after_hole(). */
	const struct log_hole *hole;
	/* Returns the state of a directory from which the replay would start. */
	bool stops_at_base;
	/* The format options count if the log yields no metadata.version. */
	bool is_for_repair;
};

/* Does the work of state_load(), which is in problems/since_load.c. */
KMETA_CHECKED enum kmeta_status load_image(struct kmeta_image **image, const char *path,
                                           struct kmeta_point point,
                                           const struct kmeta_load_options *options,
                                           struct load_extras extras, struct kmeta_finding *why);

/*
 * Loads the state with which a replay of a directory resumes after a hole: the next usable
 * snapshot. With KMETA_LOAD_REWIND it is rewound as far towards the hole as possible,
 * and has the time of its first batch. END: there is no such snapshot. FAILED: out of memory, or stopped.
 */
KMETA_CHECKED enum kmeta_status load_after_hole(struct kmeta_image **image, const char *path,
                                                struct log_hole hole,
                                                struct kmeta_load_options options,
                                                const struct changes_filter *chosen,
                                                struct kmeta_finding *why);

/*
 * Reads the checkpoint at the beginning of a file or stream into an empty image. Call it at the first
 * STEP_BATCH, and steps_follow() after it. END: the file does not begin with a checkpoint. DAMAGED:
 * the checkpoint is loaded, but records are missing after it. FAILED also if the file has the name
 * of a checkpoint but no header, unless "partial" is set.
 */
KMETA_CHECKED enum kmeta_status load_first_checkpoint(struct kmeta_image *image,
                                                      struct steps *steps, const char *path,
                                                      const struct kmeta_load_options *options,
                                                      struct kmeta_finding *why);

#endif
