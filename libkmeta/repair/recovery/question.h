/* SPDX-License-Identifier: Apache-2.0 */
/* question.h: the options of a recovery, which it never changes. recovery.h has the answer. */
#ifndef KMETA_RECOVERY_QUESTION_H
#define KMETA_RECOVERY_QUESTION_H

#include "core/print/names.h"
#include "diagnose/node/config.h"
#include "kmeta/merge.h"

enum out_kind { OUT_DIRECTORY, OUT_FILE, OUT_STREAM };

struct recovery_question {
	const char *out; /* may be NULL */
	enum out_kind out_kind;
	struct kmeta_point point;
	int32_t epoch, node_id; /* -1: not given */
	const char *cluster_id, *directory_id;
	unsigned left_out_kinds;            /* bits */
	struct kmeta_buffer left_out_paths; /* each with a NUL */
	int64_t level;                      /* 0: that of the state */
	struct node_set kept;               /* brokers; empty: all */
	const char *bootstrap; /* the new node that gets users, ACLs and quotas; may be NULL */
	const char *log_of;    /* the disk whose log counts, if there is a choice; may be NULL */
	const char *topics;    /* NAME[:PARTITIONS],... that must exist, or ids; may be NULL */
	const char *tiered,
		*not_tiered;  /* NAME,... that are so, whatever the disks show; may be NULL */
	const char *users_of; /* the first records of a spare directory; may be NULL */
	bool force, keep_log, exact, no_hold, past_holes, skips_checksums, verbose;
	const struct configs *configs;  /* of the servers; may be NULL. Borrowed */
	unsigned flags;                 /* KMETA_SHOW_ */
	struct kmeta_load_options load; /* its "report" gets the faults of the state */
	struct kmeta_merge_options merging;
	/* The inputs and options to repeat in a call with --keep-brokers, each quoted after a blank. */
	struct kmeta_buffer other_arguments;
	bool prints_script;
	/* Gets a sentence before work that takes long, with the context of "load". May be NULL. */
	void (*announce)(void *context, const char *sentence);
};

#endif
