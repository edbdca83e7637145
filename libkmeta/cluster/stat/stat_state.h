/* SPDX-License-Identifier: Apache-2.0 */
/*
 * stat_state.h: replays the features, the nodes and the migration beside the count, since a pipe can
 * be read only once. Wherever records are missing, the state comes from the loader.
 */
#ifndef KMETA_STAT_STAT_STATE_H
#define KMETA_STAT_STAT_STATE_H

#include "cluster/state/load.h"
#include "cluster/state/steps.h"
#include "kmeta/stat.h"

/* Set the first group, and the rest to 0. */
struct stat_state {
	struct kmeta_stats *stats; /* lists the snapshots, and gets the results */
	const char *path;
	const struct kmeta_stat_options *options;

	struct kmeta_image *image;
	int64_t next;    /* the offset after the last batch that was read to its end */
	int64_t renewal; /* the snapshot that follows missing records; 0: none is awaited */
	bool has_hole;   /* records are missing after the first one */
	bool lacks_only_no_ops;
	int64_t migration;               /* the state in the record at stats->migration_offset */
	struct kmeta_image *base;        /* without partitions; NULL: none */
	struct snapshot_leaders leaders; /* of its snapshot */
};

/*
 * Sets "base" to the state from which a load of the point would start. END: unknown. With its leaders,
 * a renewal at that snapshot needs no second load.
 */
[[nodiscard]] enum kmeta_status stat_state_load_base(struct stat_state *s, bool with_leaders,
                                                     struct kmeta_finding *why);

void stat_state_drop_base(struct stat_state *s);

/* Call it for each batch. False: out of memory. */
[[nodiscard]] bool stat_state_enter(struct stat_state *s, const struct kmeta_batch *batch);

/* Call it for each decoded record that is not about a partition. False: out of memory. */
[[nodiscard]] bool stat_state_apply(struct stat_state *s, const struct steps *steps);

/* Takes the awaited snapshot, and sets "leaders". END: it is unusable, and the next one is awaited. */
[[nodiscard]] enum kmeta_status stat_state_renew(struct stat_state *s, struct kmeta_finding *why);

/* Sets the results. "knows_nodes": their lists of nodes are complete. FAILED: out of memory. */
[[nodiscard]] enum kmeta_status stat_state_tell(struct stat_state *s, bool *knows_nodes,
                                                struct kmeta_finding *why);

#endif
