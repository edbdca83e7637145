/* SPDX-License-Identifier: Apache-2.0 */
/* cure_volumes.c: the steps for nodes that have their data, but no directory for the metadata log. */
#include "core/base/quote.h"
#include "repair/plan/advice.h"

void cure_find_log_volumes(struct plan *p, const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++) {
		const struct absent_volume *volume = &q->disks.at[n]->log_volume;

		if (q->standings[n].lacks_volume && !volume->path)
			plan_add(p, DO_NAME_MORE, q->at[n]->node_id,
			         "keep node %d stopped, and rerun kmeta with the directory for its "
			         "metadata log included, or with --config=FILE",
			         q->at[n]->node_id);
		else if (q->standings[n].lacks_volume)
			plan_add(
				p, volume->is_unformatted ? DO_KEEP_STOPPED : DO_NAME_MORE,
				q->at[n]->node_id,
				volume->is_unformatted
					? "keep node %d stopped, and check that the right volume is mounted at %s"
					: "keep node %d stopped, and rerun kmeta with its directory %s included",
				q->at[n]->node_id, quoted_name(volume->path).at);
	}
}

/* Without a leader, formatted voters can elect each other. */
void cure_format_log_volumes(struct plan *p, const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++) {
		const int32_t id = q->at[n]->node_id;

		if (!q->standings[n].lacks_volume)
			continue;
		plan_add(p, DO_FORMAT, id,
		         "if node %d's metadata disk is lost, and %s, format the new disk as the "
		         "Kafka user. Do not start the node yet",
		         id,
		         quorum_has_voters_to_compare(q) ? "a majority of the voters has the log"
		                                         : "the other nodes have a quorum leader");
		plan_format_node(p, q->disks.at[n]->node.cluster_id,
		                 q->is_dynamic || config_is_for_dynamic_quorum(
							  configs_of_node(q->asked->configs, id)));
	}
}
