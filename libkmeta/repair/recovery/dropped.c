/* SPDX-License-Identifier: Apache-2.0 */
/* dropped.c: finds the given brokers that --keep-brokers drops with records that no kept one has. */
#include "core/base/search.h"
#include "diagnose/node/guard.h"
#include "repair/recovery/recovery.h"

/*
 * High watermarks are written late, so the records above one count too. A tail that a later leader
 * has replaced does not.
 */
static bool has_records_of(const struct folder *kept, const struct replica *dropped,
                           struct topic_storage storage)
{
	const struct folder *own = dropped->folder;
	const bool is_behind = own->end.offset > kept->end.start &&
	                       order_by(kept->end.epoch, own->end.epoch,
	                                order_by(kept->end.offset, own->end.offset, 0)) < 0;

	return !is_behind && kept->end.offset >= guard_acknowledged(dropped) &&
	       !folder_lacks_records_of(kept, own, own->end.offset, storage);
}

static const struct folder *find_best_kept(const struct recovery *s, const struct replica *first,
                                           const struct replica *end, struct topic_storage storage)
{
	const struct folder *best = NULL;

	for (const struct replica *at = first; at < end; at++)
		if (at->is_used && recovery_keeps_broker(s, at->disk->node.id) &&
		    (!best || folder_order(at->folder, best, storage) > 0))
			best = at->folder;
	return best;
}

/* Takes the replicas of one partition. True if it loses records. */
static bool add_dropped_brokers(struct recovery *s, const struct replica *first,
                                const struct replica *end)
{
	const struct topic_storage storage = replicas_storage(s->state, first, end);
	const struct folder *best = find_best_kept(s, first, end, storage);
	bool loses = false;

	for (const struct replica *at = first; at < end; at++) {
		if (!at->is_used || recovery_keeps_broker(s, at->disk->node.id) ||
		    !folder_has_records(at->folder) || (best && has_records_of(best, at, storage)))
			continue;
		node_set_insert(&s->result.plan.dropped, at->disk->node.id);
		loses = true;
	}
	return loses;
}

void recovery_explain_dropped_brokers(struct recovery *s)
{
	const struct replicas *all = &s->replicas;
	struct node_set *dropped = &s->result.plan.dropped;
	const size_t start = s->result.text.size;
	struct name_list partitions = { 0 };

	if (!node_set_count(&s->asked->kept))
		return;
	for (size_t first = 0, end; first < all->count; first = end) {
		end = replicas_of_partition(all, first);
		if (add_dropped_brokers(s, all->at + first, all->at + end))
			name_list_add(s, &partitions, all->at[first].topic,
			              all->at[first].partition);
	}
	if (!partitions.count)
		return;
	node_set_sort(dropped);
	s->result.plan.failed |= dropped->ids.failed;
	buffer_text(&s->result.text, "lost: --keep-brokers drops ");
	node_set_put(&s->result.text, "broker", dropped);
	name_list_say(s, ", with records that no kept broker among the inputs has, in ",
	              &partitions, ". To keep these records, list every broker that has its disks");
	recovery_note_risk(s, start);
}
