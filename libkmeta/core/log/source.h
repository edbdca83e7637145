/* SPDX-License-Identifier: Apache-2.0 */
/* source.h: sources that also tell which of the asked records are missing. */
#ifndef KMETA_LOG_SOURCE_H
#define KMETA_LOG_SOURCE_H

#include "core/log/sequence.h"
#include "core/record/no_ops.h"

/*
 * Does the same as kmeta_source_open(). In either direction, kmeta_source_next() then also returns
 * DAMAGED for a gap within the ranges of "asked", and for a checkpoint without its footer. The ranges
 * of "options" may be wider. "asked" NULL: it tells neither.
 */
KMETA_CHECKED enum kmeta_status source_open_asking(struct kmeta_source **source,
                                                   const char *address,
                                                   const struct kmeta_source_options *options,
                                                   const struct kmeta_source_options *asked,
                                                   struct kmeta_finding *why);

/* Has kmeta_source_next() report this before the end. */
void source_end_with(struct kmeta_source *source, const struct kmeta_finding *loss);

/*
 * Call it after kmeta_source_next() has returned OK. If that batch is a no-op, consumes some of the
 * valid no-op batches that follow it, and returns their number; see no_ops_scan(). The batch stays
 * valid. Backwards, "run" must be NULL, and the oldest batch of a run is never consumed.
 */
size_t source_take_no_ops(struct kmeta_source *source, struct no_op *run);

/* What such a source has seen so far. */
const struct sequence *source_sequence(const struct kmeta_source *source);

/* True if the finding is such a gap, after which the records go on. */
static inline bool source_is_gap(const struct kmeta_finding *finding)
{
	return finding->code == KMETA_OFFSET_GAP || finding->code == KMETA_RECORDED_GAP;
}

#endif
