/* SPDX-License-Identifier: Apache-2.0 */
/* hole.h: decides which batches after corruption or a gap belong to the log. */
#ifndef KMETA_STATE_HOLE_H
#define KMETA_STATE_HOLE_H

#include <limits.h>

#include "core/log/belief.h"

/* The offsets in one file that come after higher ones. Finding them takes a pass over the file. */
struct late_offsets {
	uint64_t file; /* the hash of its name */
	struct kmeta_range range;
};

/* What a reader has met since its last batch. Zeros: nothing. */
struct hole {
	bool is_open;
	bool is_told;                /* "damage" was returned already */
	struct kmeta_finding damage; /* the first */
	int64_t position;            /* of the first damage in "file" */
	int64_t refused_end;         /* after the last batch that was refused */
	bool is_foreign;             /* that batch belongs elsewhere, as do all that continue it */
	struct late_offsets late;    /* of the last file with a gap */
	char file[PATH_MAX], first_file[PATH_MAX];
};

void hole_add_damage(struct hole *hole, const struct kmeta_finding *damage);

/* Returns the first damage, whose file is valid until the next hole. */
void hole_tell(struct hole *hole, struct kmeta_finding *why);

static inline void hole_close(struct hole *hole)
{
	hole->is_open = hole->is_told = hole->is_foreign = false;
}

/*
 * Judges a batch that does not begin at the expected offset. DAMAGED: its offset is wrong, and it is now
 * a part of the damage. "can_reread": its file can be read again.
 */
KMETA_CHECKED enum kmeta_status hole_ends_with(struct hole *hole, const struct kmeta_batch *batch,
                                               int64_t expected, enum belief belief,
                                               bool can_reread, struct kmeta_finding *why);

#endif
