/* SPDX-License-Identifier: Apache-2.0 */
/* compare_checkpoint.h: compares a checkpoint with the replayed state at its end offset. */
#ifndef KMETA_CHECK_COMPARE_CHECKPOINT_H
#define KMETA_CHECK_COMPARE_CHECKPOINT_H

#include "core/base/findings.h"
#include "core/log/logdir.h"
#include "kmeta/state.h"

struct checkpoint_comparison {
	const struct logdir *dir;
	const struct logdir_file *checkpoint;
	const struct kmeta_image *log; /* the replayed state */
	int64_t from;                  /* the offset from which records were replayed */
	const char *dialect;
	struct findings *findings; /* gets the differences, or why nothing was compared */
};

void compare_checkpoint(const struct checkpoint_comparison *c);

/* True for a setting that some release drops when it replays this state (KAFKA-19851). */
bool setting_may_be_dropped(const struct kmeta_image *image, const struct kmeta_entity *entity);

/* A read error or a lack of memory keeps its code. Any other failure becomes KMETA_NOT_CHECKED. */
enum kmeta_code code_of_unchecked_snapshot(const struct kmeta_finding *why);

#endif
