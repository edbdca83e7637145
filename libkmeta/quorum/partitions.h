/* SPDX-License-Identifier: Apache-2.0 */
/* partitions.h: holds the folders of partitions against the newest state of the given disks. */
#ifndef KMETA_QUORUM_PARTITIONS_H
#define KMETA_QUORUM_PARTITIONS_H

#include "base/findings.h"
#include "node/replicas.h"

/* The findings about what was not looked at begin with these words. */
#define PARTITIONS_UNSEEN "partitions were not checked"

/* Gets the findings about disk "n", and whether it has records of partitions that no log has. */
typedef void partitions_tell(void *context, size_t n, const struct findings *findings,
                             bool has_lost_topics);

struct partitions_check {
	struct disk_list disks; /* which a verifier has checked */
	const char *dialect;
	size_t findings_limit;
	partitions_tell *tell;
	void *context;
};

/*
 * Reports what the next start does to the folders, and what it cannot know. If some do not fit, it
 * loads the state again and fills "replicas", which the caller releases. FAILED: out of memory.
 */
KMETA_CHECKED enum kmeta_status partitions_check(const struct partitions_check *check,
                                                 struct replicas *replicas,
                                                 struct kmeta_finding *why);

#endif
