/* SPDX-License-Identifier: Apache-2.0 */
/* loss.h: measures how many bytes and which offsets are lost by damage. */
#ifndef KMETA_CHECK_LOSS_H
#define KMETA_CHECK_LOSS_H

#include "core/base/findings.h"
#include "kmeta/check.h"

/* Damage whose end is not known yet. */
struct hole {
	bool open;
	int64_t first; /* the first missing offset; -1: unknown */
	/* the offset after the damaged batch, according to its header; -1: unknown */
	int64_t next;
	size_t finding; /* the index of its finding */
};

/* The losses of a file. Initialize "first" and "last" to -1. */
struct loss {
	int64_t bytes, gaps;
	int64_t first, last; /* missing offsets; first -1: none; last -1: up to the end */
	struct hole hole;
};

/* Call this at the beginning of damage, before keeping its finding. */
void loss_begin(struct loss *loss, const struct findings *findings, int64_t first, int64_t next);

/*
 * Call this at the end of damage, with the next offset, or -1 at the end of the file. Adds the
 * missing offsets to the finding.
 */
void loss_end(struct loss *loss, struct findings *findings, int64_t bytes, int64_t next);

/* Ends a loss at the end of a segment where the next segment begins. */
void loss_bound(struct loss *loss, int64_t begin);

#endif
