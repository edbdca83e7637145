/* SPDX-License-Identifier: Apache-2.0 */
/*
 * left_behind.h: finds settings that Kafka kept although it deleted the topic. This happens if one
 * delta creates, configures and deletes a topic (MetadataDelta). A node that starts or catches up
 * replays many records in one delta.
 */
#ifndef KMETA_CHECK_LEFT_BEHIND_H
#define KMETA_CHECK_LEFT_BEHIND_H

#include "kmeta/state.h"

/* Settings that are in a checkpoint, but not in the replayed state. */
struct left_behind {
	struct kmeta_image *settings; /* the settings to look for; NULL: none */
	struct kmeta_image *set;      /* the last value that the log has set for each */
};

/* True if an entity may be such a setting. */
bool left_behind_may_be(const struct kmeta_entity *entity);

/* Adds a setting to look for. False: out of memory. */
KMETA_CHECKED bool left_behind_add(struct left_behind *l, const struct kmeta_image *checkpoint,
                                   const struct kmeta_entity *entity);

/*
 * Searches the log of a directory, between two offsets, for records that set the added settings.
 * FAILED: the log cannot be read.
 */
KMETA_CHECKED enum kmeta_status left_behind_look(struct left_behind *l, const char *directory,
                                                 struct kmeta_range offsets, const char *dialect,
                                                 struct kmeta_finding *why);

/*
 * True if the log has set the setting to this value. It is not in the replayed state, so it was
 * deleted with its topic.
 */
bool left_behind_is(const struct left_behind *l, const struct kmeta_entity *entity);

void left_behind_release(struct left_behind *l);

#endif
