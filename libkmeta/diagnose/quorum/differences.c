/* SPDX-License-Identifier: Apache-2.0 */
/*
 * differences.c: finds logs and states that Raft takes for the same, and that are not. A follower
 * compares only epochs and offsets with its leader, and then appends whole batches.
 */
#include <stdlib.h>

#include "core/base/finding.h"
#include "core/log/log_walk.h"
#include "diagnose/quorum/check_nodes.h"
#include "diagnose/quorum/quorum.h"

static enum kmeta_status find_end_in_batch(struct quorum *q, size_t n, struct kmeta_finding *why)
{
	const struct kmeta_info *own = q->at[n], *leader = q->at[q->newest];
	const struct kmeta_range last = { own->end_offset - 1, own->end_offset - 1 };
	struct log_walk theirs = { .path = leader->address,
		                   .window.offsets = &last,
		                   .stops_at_damage = true };
	struct standing *s = &q->standings[n];

	s->ends_in_batch = own->end_offset > 0 &&
	                   kmeta_info_common(leader, own) == own->end_offset && leader->segments &&
	                   last.first >= leader->start_offset && log_walk_batch(&theirs) &&
	                   theirs.batch.last_offset >= own->end_offset;
	if (s->ends_in_batch) {
		s->apart_at = own->end_offset;
		s->apart_from = (size_t)q->newest;
	}
	return log_walk_close(&theirs, why);
}

static size_t number_of_disk(const struct quorum *q, const struct disk *disk)
{
	size_t n = 0;

	while (q->disks.at[n] != disk)
		n++;
	return n;
}

/* The node that fewer others differ from is taken to be right, or else the newest voter. */
static void take_difference(void *context, const struct node *a, const struct node *b,
                            const struct kmeta_logs *logs)
{
	struct quorum *q = context;
	size_t right = number_of_disk(q, a->disk), wrong = number_of_disk(q, b->disk);

	if ((int)wrong == q->newest && b->opponents <= a->opponents) {
		wrong = right;
		right = (size_t)q->newest;
	}
	q->standings[wrong].is_outvoted |= b->opponents > a->opponents;
	q->has_branch |= logs && logs->first.epoch != logs->second.epoch;
	if (!logs) {
		q->standings[wrong].has_other_state = true;
		if (q->standings[wrong].apart_at < 0)
			q->standings[wrong].apart_from = right;
	} else if (logs->first.epoch == logs->second.epoch && q->standings[right].apart_at < 0 &&
	           q->standings[wrong].apart_at < 0) {
		q->standings[wrong].apart_at = logs->second.base_offset;
		q->standings[wrong].apart_from = right;
	}
}

static void add_compared(const struct quorum *q, size_t n, struct node *nodes, size_t *count)
{
	if (q->standings[n].is_node && q->at[n]->segments && !q->at[n]->unread.size)
		nodes[(*count)++] = (struct node){ .address = q->at[n]->address,
			                           .disk = q->disks.at[n],
			                           .has_wrong_header = standing_has_wrong_header(
							   &q->standings[n]) };
}

enum kmeta_status quorum_find_differences(struct quorum *q, struct kmeta_finding *why)
{
	const struct nodes_watcher watcher = { .differ = take_difference, .context = q };
	struct node *nodes = calloc(q->count, sizeof(*nodes));
	enum kmeta_status status = KMETA_OK;
	size_t count = 0;

	if (!nodes)
		return finding_memory(why);
	if (q->newest >= 0)
		add_compared(q, (size_t)q->newest, nodes, &count);
	for (size_t n = 0; n < q->count && status == KMETA_OK; n++) {
		if ((int)n == q->newest)
			continue;
		add_compared(q, n, nodes, &count);
		if (q->newest >= 0 && q->standings[n].is_node)
			status = find_end_in_batch(q, n, why);
	}
	if (status == KMETA_OK && !q->are_alike)
		status = compare_nodes(nodes, count, q->asked->verifying.dialect, &watcher, why);
	free(nodes);
	if (status == KMETA_OK || why->code == KMETA_OUT_OF_MEMORY)
		return status;
	/* The standing of a disk says what cannot be read of it, unless only this pass has failed. */
	for (size_t n = 0; n < q->count; n++)
		if (q->at[n]->unread.size || *q->at[n]->damage)
			return KMETA_OK;
	return finding_is_of_system(why) ? KMETA_FAILED : KMETA_OK;
}

bool quorum_is_odd_one_out(const struct quorum *q, size_t n)
{
	size_t agreeing = 0;

	for (const struct standing *s = q->standings; s < q->standings + q->count; s++)
		agreeing += s->is_node && s->has_log && !s->has_other_state && s->apart_at < 0;
	return (q->trouble == TROUBLE_APART || q->trouble == TROUBLE_OTHER_STATE) &&
	       q->standings[n].is_outvoted && quorum_is_majority(agreeing, q->nodes);
}
