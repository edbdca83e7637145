/* SPDX-License-Identifier: Apache-2.0 */
/*
 * awaited.c: finds the brokers for which partitions of the result wait, and which were not given.
 *
 * Kafka elects such a broker even if it comes back empty, and the given replicas then delete their
 * records. Only the operator knows whether its disks still exist, so the steps have a condition.
 */
#include <stdlib.h>

#include "cluster/state/health.h"
#include "cluster/state/walk.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "diagnose/node/guard.h"
#include "repair/recovery/recovery.h"

/* ---- which brokers ---- */

static bool has_only_empty_disks(const struct recovery *s, int32_t broker)
{
	FOR_EACH_DISK (disk, s->disks)
		if (disk->node.id == broker && (disk->folders.count || disk_has_records(disk)))
			return false;
	return disk_list_find(s->disks, broker);
}

/* Returns the partition of these replicas, if one has records and none may lead. Otherwise NULL. */
static const struct partition *find_waiting_partition(const struct kmeta_image *state,
                                                      const struct replica *first,
                                                      const struct replica *end)
{
	const struct topic *topic = image_topic_named(state, first->topic);
	const struct partition *partition = image_partition(state, topic, first->partition);
	bool has_records = false;

	for (const struct replica *at = first; partition && at < end; at++) {
		if (!at->is_used)
			continue;
		if (replica_may_lead(partition, at->disk->node.id))
			return NULL;
		has_records |= folder_has_records(at->folder);
	}
	return has_records ? partition : NULL;
}

/* --keep-brokers would drop the given replicas of a broker that lacks one disk, so partial.c has that case. */
static bool add_unseen_leaders(struct node_set *unseen, const struct recovery *s,
                               const struct partition *partition)
{
	bool has_any = false;

	FOR_EACH_BROKER (broker, partition_numbers(partition, PARTITION_REPLICAS))
		if (replica_may_lead(partition, broker) &&
		    !disk_list_count(s->disks, broker, false) &&
		    guard_look(&s->replicas, s->disks, partition, broker).is_unseen) {
			node_set_insert(unseen, broker);
			has_any = true;
		}
	return has_any;
}

void recovery_find_awaited_brokers(struct recovery *s)
{
	const struct replicas *all = &s->replicas;

	for (size_t first = 0, end; first < all->count; first = end) {
		const struct partition *partition;

		end = replicas_of_partition(all, first);
		partition = find_waiting_partition(s->state, all->at + first, all->at + end);
		if (partition)
			add_unseen_leaders(&s->result.plan.awaited, s, partition);
	}
	node_set_sort(&s->result.plan.awaited);
	s->result.plan.failed |= s->result.plan.awaited.ids.failed;
}

/* False: out of memory. */
static bool find_unseen_leaders(struct node_set *unseen, struct name_list *partitions,
                                const struct recovery *s)
{
	size_t count;
	const struct topic **topics = walk_topics(s->state, &count);

	if (!topics)
		return false;
	for (size_t n = 0; n < count; n++)
		FOR_EACH_PARTITION (partition, topics[n])
			if (add_unseen_leaders(unseen, s, partition))
				name_list_add(s, partitions, topic_name(topics[n]), partition->id);
	free(topics);
	node_set_sort(unseen);
	return !unseen->ids.failed;
}

/* All brokers stop, so any of them may be the last one in an ISR. */
void recovery_explain_unseen_leaders(struct recovery *s)
{
	struct kmeta_buffer *out = &s->result.text;
	const size_t start = out->size;
	struct name_list partitions = { 0 };
	struct node_set unseen = { 0 };

	if (s->asked->out_kind != OUT_DIRECTORY || s->result.is_other_cluster ||
	    s->asked->left_out_kinds & 1u << KMETA_PARTITION)
		return;
	out->failed |= !find_unseen_leaders(&unseen, &partitions, s);
	if (node_set_count(&unseen)) {
		buffer_text(out, AT_RISK "the partitions of ");
		node_set_put(out, "broker", &unseen);
		name_list_say(
			s,
			" were not given. Add them or, if a broker has lost its disk, list "
			"the remaining brokers with --keep-brokers. Otherwise, its partitions "
			"may stay leaderless, or its empty replicas may become leaders. Affected: ",
			&partitions, "");
	}
	recovery_note_risk(s, start);
	node_set_release(&unseen);
}

/* ---- the steps ---- */

static void put_brokers_to_keep(struct kmeta_buffer *out, const struct recovery *s)
{
	const struct node_set *registered = recovery_brokers(s);
	size_t count = 0;

	for (size_t n = 0; n < node_set_count(registered); n++) {
		const int32_t broker = node_set_ids(registered)[n];

		if (!node_set_has(&s->result.plan.awaited, broker) &&
		    !has_only_empty_disks(s, broker))
			buffer_format(out, "%s%d", count++ ? "," : "", broker);
	}
	buffer_text(out, count ? "" : "\"$IDS\"");
}

static void put_next_result(struct kmeta_buffer *out, const char *before, const struct recovery *s)
{
	quote_after(out, before,
	            path_trim_slashes(bytes_of(s->asked->out ? s->asked->out : "new")));
	buffer_text(out, "-kept");
}

static void put_call_without_awaited(struct kmeta_buffer *out, const struct recovery *s)
{
	put_next_result(out, "kmeta recover --out=", s);
	buffer_text(out, s->asked->prints_script ? " -o sh --keep-brokers=" : " --keep-brokers=");
	put_brokers_to_keep(out, s);
	buffer_append(out, &s->asked->other_arguments);
	if (!s->asked->prints_script)
		return;
	put_next_result(out, " >", s);
	buffer_text(out, ".sh");
}

static void put_original_disks(struct kmeta_buffer *out, const struct node_set *brokers)
{
	node_set_put(out, "broker", brokers);
	buffer_format(out, " may start only with %s original disks",
	              node_set_count(brokers) == 1 ? "its" : "their");
}

static void list_registered_disks(struct kmeta_buffer *ids, const struct recovery *s)
{
	const struct node_set *awaited = &s->result.plan.awaited;
	struct kmeta_fields fields = { 0 };

	for (size_t n = 0; n < node_set_count(awaited); n++) {
		const struct kmeta_bytes own =
			broker_find_directories(s->state, node_set_ids(awaited)[n], &fields);

		buffer_add(ids, own.data, own.size);
	}
	kmeta_fields_release(&fields);
}

void recovery_await_brokers(struct recovery *s)
{
	struct plan *p = &s->result.plan;
	struct plan_step *step;

	if (!node_set_count(&p->awaited))
		return;
	step = plan_add(p, DO_KEEP_STOPPED, -1, "%s", "");
	buffer_append(&step->nodes.ids, &p->awaited.ids);
	put_original_disks(&step->text, &p->awaited);
	plan_make_condition(p);
	buffer_text(
		&step->text,
		". Partitions wait for those disks. " EMPTY_LEADER ". "
		"The command below replaces this result and its script. "
		"A broker that is not listed in --keep-brokers loses all its replicas. " UNDO_FIRST);
	buffer_text(&step->cases,
	            "All those disks exist: recover again with them among the inputs\n"
	            "Some exist: add them to its inputs, and their brokers to --keep-brokers\n"
	            "All are permanently lost: run the command as it is");
	put_call_without_awaited(plan_command(p), s);
	list_registered_disks(&p->awaited_disks, s);
	p->failed |= p->awaited_disks.failed;
}

void recovery_repeat_condition(struct plan *p, const struct node_set *nodes)
{
	struct node_set awaited = { 0 };

	for (size_t n = 0; n < node_set_count(nodes); n++)
		if (node_set_has(&p->awaited, node_set_ids(nodes)[n]))
			node_set_add(&awaited, node_set_ids(nodes)[n]);
	if (node_set_count(&awaited)) {
		buffer_text(&plan_last(p)->text, " (");
		put_original_disks(&plan_last(p)->text, &awaited);
		buffer_char(&plan_last(p)->text, ')');
	}
	p->failed |= awaited.ids.failed;
	node_set_release(&awaited);
}
