/* SPDX-License-Identifier: Apache-2.0 */
/* kept_states.h: keeps compressed copies of the state at some offsets, to begin a replay with. */
#ifndef KMETA_TIMELINE_KEPT_STATES_H
#define KMETA_TIMELINE_KEPT_STATES_H

#include "kmeta/state.h"

/*
 * Decompressing a copy takes about as long as replaying this many records, or one record for each
 * entity.
 */
enum { WORTH_THAWING = 8 << 10 };

/* How many records must be saved so that using a copy is faster than replaying them. */
int64_t kept_states_worth(const struct kmeta_image *image);

/* Any number of threads may use one object. */
struct kept_states;

/* "memory": see kept_states_put_near(). NULL: out of memory. */
KMETA_CHECKED struct kept_states *kept_states_new(size_t memory);
void kept_states_free(struct kept_states *kept);
void kept_states_clear(struct kept_states *kept);

/*
 * Keeps a copy from shortly before the current state of the user, who may step back from it. The
 * copies of the two places before stay too, as far as "memory" allows.
 */
void kept_states_put_near(struct kept_states *kept, const struct kmeta_image *image);

/* Keeps the earliest state that a rewind has made, so that later ones need none. */
void kept_states_put_rewound(struct kept_states *kept, const struct kmeta_image *image);

/*
 * Replaces *image, which may be NULL, by the last copy at or before "end_offset", if that saves
 * time. *image is NULL afterwards if there is no state at or before the offset.
 */
void kept_states_take(struct kept_states *kept, int64_t end_offset, struct kmeta_image **image);

/* The bytes of all copies. */
size_t kept_states_memory(struct kept_states *kept);

#endif
