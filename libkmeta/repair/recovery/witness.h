/* SPDX-License-Identifier: Apache-2.0 */
/*
 * witness.h: finds proof of the topic configs that a cluster had last. Only the cleanly stopped disks
 * that hold the records prove them. Any other log may lag, or be a copy of any age.
 */
#ifndef KMETA_RECOVERY_WITNESS_H
#define KMETA_RECOVERY_WITNESS_H

#include "diagnose/node/replicas.h"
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
	WITNESS_BROKER_MISSING,
	WITNESS_BROKER_LOG,
	WITNESS_BROKER_UNCLEAN
};

struct witness {
	enum witness_lack lack;
	int32_t broker; /* that a WITNESS_BROKER_ lack is about */

	/* The lack, if any, is only one of proof. That decides the hold, but no exit status. */
	bool seems_current;

	/* Topics and their configs. With a lack, they prove nothing, and may be NULL. */
	struct kmeta_image *configs;
};

/* All members are borrowed. */
struct witness_inputs {
	struct disk_list disks;
	const struct kmeta_merge *merge; /* of all these; NULL: they were not merged */
	struct kmeta_image *end;         /* their last state; NULL: unknown */
	const struct kmeta_load_options *load;
	bool wants_configs; /* and not only the lack. Needed for the rest */
	bool needs_brokers; /* the result may start beside their records */

	/* Of the cluster that the result restarts, for "seems_current". NULL: it restarts none. */
	const struct node_set *voters, *brokers;
};

/* Reads the partition directories if the logs leave no doubt. The caller frees "configs". */
KMETA_CHECKED enum kmeta_status witness_find(struct witness *w, const struct witness_inputs *in,
                                             struct kmeta_finding *why);

struct witness_clause {
	char at[128];
};

/* Returns a clause that can follow "because". There must be a lack. */
struct witness_clause witness_lack_text(const struct witness *w);

/*
 * True if a given node has lost its log, and all records of the merge are from backups or from
 * copies of that node.
 */
bool witness_restores_backup(struct disk_list disks, const struct kmeta_merge *merge);

/* ---- witness_brokers.c ---- */

/* Sets the lack, unless there is one. "merge", its last "state" and "all" are of the same disks. */
KMETA_CHECKED enum kmeta_status witness_hear_brokers(struct witness *w,
                                                     const struct kmeta_merge *merge,
                                                     const struct kmeta_image *state,
                                                     const struct replicas *all,
                                                     struct kmeta_finding *why);

#endif
