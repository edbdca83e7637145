/* SPDX-License-Identifier: Apache-2.0 */
/* loss.h: measures how many bytes and which offsets are lost by damage. */
#ifndef KMETA_CHECK_LOSS_H
#define KMETA_CHECK_LOSS_H

#include "core/base/findings.h"
#include "kmeta/check.h"

/* An end of damage. */
struct loss_edge {
	int64_t offset;  /* -1: unknown */
	bool is_doubted; /* a batch that is not believed lies between the damage and this offset */
};

/* Damage whose end is not known yet. */
struct hole {
	bool open;
	struct loss_edge first; /* the first missing offset */
	/* the offset after the damaged batch, according to its header; -1: unknown */
	int64_t next;
	size_t finding; /* the index of its finding */
};

/* The losses of a file. Initialize "first" and "last" to -1. */
struct loss {
	int64_t bytes, gaps;
	int64_t first, last; /* missing offsets; first -1: none; last -1: up to the end */
	struct hole hole;
	bool awaits_offset; /* no batch has been believed since the last hole */
};

/* Call this at the beginning of damage, before keeping its finding. */
void loss_begin(struct loss *loss, const struct findings *findings, struct loss_edge first,
                int64_t next);

/*
 * Call this at the end of damage, with the next offset, or -1 at the end of the file. Adds the lost
 * bytes to the finding, and the missing offsets unless an edge is doubted.
 */
void loss_end(struct loss *loss, struct findings *findings, int64_t bytes, struct loss_edge next);

/* Call this while "awaits_offset" is set: with the next believed offset, or -1 at the end of the file. */
void loss_resume(struct loss *loss, int64_t next);

/* Ends a loss at the end of a segment where the next segment begins. */
void loss_bound(struct loss *loss, int64_t begin);

#endif
