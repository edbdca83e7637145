/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_meaning.h: finds values that Kafka would never write, while records are replayed. Replay
 * itself reports records that Kafka's image throws an exception on.
 */
#ifndef KMETA_CHECK_CHECK_MEANING_H
#define KMETA_CHECK_CHECK_MEANING_H

#include "diagnose/check/check_partition.h"
#include "diagnose/check/early_directories.h"

struct meaning_check {
	struct kmeta_image *image;
	bool is_checkpoint;       /* the records are those of a checkpoint */
	bool is_real, is_made_up; /* written by Kafka, or by a test program */
	bool in_migration;        /* topics are being copied from ZooKeeper */
	struct known_nodes known;
	struct early_directories early;
	bool lacks_memory;
	struct partition_check partition;
	kmeta_report *report;
	void *context;
	const struct replay *now;  /* the current record */
	const struct topic *topic; /* the topic of its partition; NULL: none */
	bool is_new;               /* it creates its partition */
};

/*
 * Begins to check the records that the image replays. "image" must not move. Call it again after
 * loading another state into the image. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status meaning_check_begin(struct meaning_check *m,
                                                    struct kmeta_image *image,
                                                    struct kmeta_finding *why);

/* Checks the final state. "file" is for the findings. */
void meaning_check_end(struct meaning_check *m, const char *file);
void meaning_check_release(struct meaning_check *m);

#endif
