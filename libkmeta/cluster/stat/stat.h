/* SPDX-License-Identifier: Apache-2.0 */
/* stat.h: counts only the records that a filter wants. */
#ifndef KMETA_STAT_STAT_H
#define KMETA_STAT_STAT_H

#include "cluster/stat/stat_space.h"
#include "core/select/learn_names.h"

struct stat_choice {
	struct kmeta_filter *filter; /* NULL: all records count */
	struct names *names;         /* has learned nothing yet; NULL: the call makes its own */
	bool is_read_once;
};

/*
 * Does the work of kmeta_stat(). It looks for no lost end, and goes on after every finding. A batch
 * counts with the part of its bytes that its wanted records have. Releases, levels
 * and the migration are those of the whole log.
 */
KMETA_CHECKED enum kmeta_status stat_chosen(struct kmeta_stats **stats, const char *path,
                                            const struct kmeta_stat_options *options,
                                            struct stat_choice choice, struct kmeta_finding *why);

/* Returns the space that the records of these statistics take in their files. */
const struct space *stat_space(const struct kmeta_stats *stats);

/* False if missing records may have set the metadata.version, or registered nodes for the migration. */
bool stat_knows_level(const struct kmeta_stats *stats);
bool stat_knows_nodes(const struct kmeta_stats *stats);

#endif
