/* SPDX-License-Identifier: Apache-2.0 */
/* start_advice.c: the steps for a node that may not start. */
#include "repair/plan/start_advice.h"

static const struct {
	enum plan_kind kind;
	const char *text;
} unready_steps[READY] = {
	[UNREADY_UNREAD] = { DO_MAKE_READABLE,
	                     "make sure that each directory exists, and run kmeta as the Kafka user" },
	[UNREADY_FOREIGN] = { DO_NAME_MORE,
	                      "pass the directories in log.dirs and metadata.log.dir" },
	[UNREADY_SEVERAL_NODES] = { DO_INVESTIGATE,
	                            "check that each volume belongs to this node. To compare several nodes, omit --before-start" },
	[UNREADY_READ_ONLY] = { DO_BY_HAND,
	                        "mount the volume read-write, and make its files writable for the Kafka user. If the kernel has remounted it read-only, check the disk first" },
	[UNREADY_LOST_DIRECTORY] = { DO_BY_HAND,
	                             "check that the right volume is mounted. If the disk was replaced, format it with kafka-storage.sh format --ignore-formatted" },
	[UNREADY_NO_PROPERTIES] = { DO_NAME_MORE, CURE_FIND_PROPERTIES },
	[UNREADY_NO_LOG] = { DO_NAME_MORE,
	                     "pass all of the node's directories, including metadata.log.dir. If the log is lost, run kmeta on all nodes' log directories" },
	[UNREADY_UNKNOWN_WRITER] = { DO_BY_HAND,
	                             "upgrade kmeta, or add --accept-unknown if this node runs the software that wrote the log" },
	[UNREADY_TOO_OLD] = { DO_CHECK, "run kmeta verify without --before-start" },
	[UNREADY_UNSTABLE] = { DO_CORRECT_CONFIG,
	                       "set unstable.feature.versions.enable=true, and pass --config or --unstable" },
	[UNREADY_NO_RELEASE] = { DO_BY_HAND, "pass the node's roles with --role or --config" },
};

void plan_advise_before_start(struct plan *p, struct quorum *q, enum readiness readiness)
{
	if (readiness == UNREADY_FAULT)
		plan_advise(p, q);
	else if (readiness != READY)
		plan_add(p, unready_steps[readiness].kind, -1, "%s", unready_steps[readiness].text);
	/* Such a start changes no file beforehand, so the check would refuse it again. */
	for (size_t n = 0; n < p->count && !p->changes_count; n++)
		if (p->steps[n].kind == DO_START_IF_LED)
			plan_add(
				p, DO_NOTE, -1,
				"if you start the node without changing its files, disable this check for that start");
}
