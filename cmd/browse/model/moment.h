/* SPDX-License-Identifier: Apache-2.0 */
/* moment.h: says where a state comes from, and loads it. */
#ifndef BROWSE_MODEL_MOMENT_H
#define BROWSE_MODEL_MOMENT_H

#include <kmeta.h>

struct model;

struct moment {
	const char *path; /* to load it from, as kmeta-image does; NULL: replay the open log */
	struct kmeta_point point;
};

/* Returns the end offset of the newest snapshot. -1: there is none. */
int64_t moment_newest_snapshot(const struct model *m);

/* True if the cursor is on a line, or if the log is empty and a snapshot has its state. */
bool moment_exists(const struct model *m);

/* Return the moments of the cursor, of an end offset in the log, and of the snapshot there. */
struct moment moment_of_cursor(const struct model *m);
struct moment moment_of_offset(int64_t end_offset);
struct moment moment_of_snapshot(const struct model *m, int64_t end_offset);

/* Returns the moment at the end of the cursor's batch, which Kafka applies whole. A point stays exact. */
struct moment moment_of_batch(const struct model *m);

/*
 * Returns the offset of the record whose changes lead to the cursor's state. INT64_MAX: the cursor is
 * not on that record, as on a run of no-ops.
 */
int64_t moment_watched(const struct model *m);

bool moment_is_same(struct moment a, struct moment b);

/* As kmeta_timeline_state(). Any thread may call it, with pages of its own. */
enum kmeta_status moment_load(const struct model *m, struct kmeta_pages *pages,
                              struct moment moment, struct kmeta_image **image,
                              struct kmeta_reach_options options, struct kmeta_finding *why);

/* Applies --config and --without to a state. After a failure, it is freed and NULL. */
enum kmeta_status moment_suppose(const struct model *m, struct kmeta_image **image,
                                 struct kmeta_finding *why);

#endif
