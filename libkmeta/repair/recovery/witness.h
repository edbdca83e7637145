/* SPDX-License-Identifier: Apache-2.0 */
/*
 * witness.h: finds proof of the topic configs that a cluster had last. The only proof is the end of
 * the stopped nodes' own logs, merged. A backup or a snapshot may be of any age.
 */
#ifndef KMETA_RECOVERY_WITNESS_H
#define KMETA_RECOVERY_WITNESS_H

#include "repair/merge/merge_disks.h"

/* Why there is no witness. */
enum witness_lack {
	WITNESS_FOUND,
	WITNESS_NO_LOG,
	WITNESS_RUNNING,
	WITNESS_COPY,
	WITNESS_INCOMPLETE,
	WITNESS_LOST_END,
	WITNESS_BEHIND_INPUT,
	WITNESS_BEHIND_PARTITIONS,
	WITNESS_MINORITY
};

struct witness {
	enum witness_lack lack;
	bool is_for_restart; /* so it had to be final */

	/* Topics and their configs. With a lack, they prove nothing, and may be NULL. */
	struct kmeta_image *configs;
};

/* All members are borrowed. */
struct witness_inputs {
	struct disk_list disks;
	const struct kmeta_merge *merge; /* of all these; NULL: they were not merged */
	struct kmeta_image *end;         /* their last state; NULL: unknown */
	const struct kmeta_load_options *load;
	bool wants_configs; /* and not only the lack. Needed for "voters" */

	/* Of the cluster that the result restarts. NULL: it restarts none. */
	const struct node_set *voters, *brokers;
};

/* Reads the partition directories if the logs leave no doubt. The caller frees "configs". */
KMETA_CHECKED enum kmeta_status witness_find(struct witness *w, const struct witness_inputs *in,
                                             struct kmeta_finding *why);

/* Returns a clause that can follow "because". There must be a lack. */
const char *witness_lack_text(const struct witness *w);

#endif
