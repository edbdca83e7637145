/* SPDX-License-Identifier: Apache-2.0 */
/* load.h: loads states, and continues to a later point. */
#ifndef KMETA_STATE_LOAD_H
#define KMETA_STATE_LOAD_H

#include "cluster/state/image.h"
#include "cluster/state/steps.h"
#include "kmeta/state.h"

/*
 * Applies the records of the segments at "path" to an image, up to a later point. Uses no
 * checkpoint, and so fails at a hole. After a failure, free the image.
 */
KMETA_CHECKED enum kmeta_status load_advance(struct kmeta_image *image, const char *path,
                                             struct kmeta_point point,
                                             const struct kmeta_load_options *options,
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

/* A private KMETA_LOAD_ bit: as the option "partial", but an unreadable snapshot is still an error. */
enum { LOAD_PARTIAL = 1 << 16 };

/*
 * Another: with "partial", the state of an excerpt keeps its entities at a gap that no snapshot follows.
 * They may be outdated, so this is for listing them, and not for drawing conclusions.
 */
enum { LOAD_OUTDATED = 1 << 17 };

struct snapshot_leader {
	uint8_t topic_id[IMAGE_ID];
	int32_t partition, leader;
};

struct snapshot_leaders {
	struct snapshot_leader *at; /* the caller frees it */
	size_t count, capacity;
};

/* What the library may ask of a load, beyond its public options. All members may be NULL. */
struct load_extras {
	/* The partitions to load. It is borrowed as long as the image may change. */
	const struct changes_filter *chosen;
	/* Gets the leaders of all partitions in the last snapshot that was read, chosen or not. */
	struct snapshot_leaders *leaders;
	/* Read with its checkpoints instead of the path. */
	const struct splice *splice;
	/* For the option "since": begins to watch an image, and is false if memory ran out. */
	bool (*watch)(struct kmeta_image *image);
	/* Moves that watcher to another image, of the same moment or after a hole. False: out of memory. */
	bool (*hand_over)(struct kmeta_image *from, struct kmeta_image *to);
	/* With KMETA_LOAD_REWIND, the start is that of the segments, not the oldest snapshot. */
	bool starts_with_log;
	/* A replay begins at the point, or after a hole that has it. Other holes are not reported. */
	bool begins_replay;
	/* Returns the state of a directory from which the replay would start. */
	bool stops_at_base;
	/* The format options count if the log yields no metadata.version. */
	bool is_for_repair;
};

/* For "chosen", if only the other entities are wanted. */
extern const struct changes_filter no_partitions;

/* Does the work of state_load(), which is in problems/since_load.c. */
KMETA_CHECKED enum kmeta_status load_image(struct kmeta_image **image, const char *path,
                                           struct kmeta_point point,
                                           const struct kmeta_load_options *options,
                                           struct load_extras extras, struct kmeta_finding *why);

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
