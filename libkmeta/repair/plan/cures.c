/* SPDX-License-Identifier: Apache-2.0 */
/* cures.c: writes the steps that cure a directory. */
#include <limits.h>
#include <stdio.h>

#include "core/print/scalar.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/small_files.h"
#include "repair/plan/advice.h"
#include "repair/plan/cure_faults.h"

/* ---- files ---- */

bool cure_move_log_aside(struct plan *p, const struct disk *disk)
{
	if (!disk->home || !disk->metadata_name)
		return false;
	plan_change(p, plan_on_disk(disk), PLAN_ASIDE, disk->metadata_name, NULL);
	return true;
}

void cure_say_static_voters(struct plan *p, const struct quorum *q, size_t n)
{
	if (!q->is_assumed || !q->recorded || q->recorded->count < 2 || !q->standings[n].is_voter)
		return;
	buffer_text(&plan_last(p)->text,
	            ". On this node, controller.quorum.voters must still list ");
	info_put_voter_ids(&plan_last(p)->text, q->recorded);
	info_put_voter_ids(plan_detail(p, "voters"), q->recorded);
}

bool cure_merge_keeps_state(const struct kmeta_merge *merge)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(merge);

	/* A snapshot is named after the offset that follows its last record. */
	return m->last >= 0 && m->last >= m->newest_checkpoint - 1 && !m->lacks_start &&
	       !m->doubts_count &&
	       (!m->gaps_count || m->gaps[m->gaps_count - 1].last < m->newest_checkpoint);
}

/* False if the voters are unknown. The nodes of these disks have no complete log. */
static bool have_others_a_majority(struct disk_list disks)
{
	const struct kmeta_info_voters *voters = NULL;
	struct kmeta_finding ignored; /* the next disk may name them */
	size_t others = 0;

	for (size_t n = 0; !voters && n < disks.count; n++)
		if (disk_read(disks.at[n], DISK_LOG, NULL, NULL, &ignored) == KMETA_OK)
			voters = info_named_voters(&disks.at[n]->info);
	for (size_t v = 0; voters && v < voters->count; v++)
		others += !disk_list_find(disks, voters->at[v].id);
	return voters && quorum_is_majority(others, voters->count);
}

/* Kafka deletes the partitions that a log does not know, and applies the retention that it has. */
static bool needs_recovery(struct disk_list disks, struct salvage_loss loss)
{
	return loss.restores_backup || (loss.has_holes && disk_list_has_partitions(disks)) ||
	       (loss.misses_end && !have_others_a_majority(disks));
}

static void recover_instead(struct plan *p, struct disk_list disks, struct salvage_loss loss)
{
	bool has_rotated = false;

	plan_add(p, DO_KEEP_STOPPED, -1,
	         "do not start a node with this log: brokers would drop any partitions whose "
	         "metadata records were lost, and apply outdated retention configs");
	plan_add(p, DO_RECOVER_IF_LOST, -1,
	         "if no leader has the complete log, rebuild the log from the partitions. "
	         "Include every broker's log directories in the command");
	p->recovers = true;
	buffer_text(plan_command(p), "kmeta recover --out=recovered --past-holes");
	for (size_t n = 0; n < disks.count; n++)
		plan_put_operand(&plan_last(p)->command, disks.at[n]);
	for (size_t n = 0; n < disks.count && (loss.has_holes || loss.misses_end); n++)
		has_rotated |= cure_put_rotated_segments(p, disks, disks.at[n]);
	buffer_text(&plan_last(p)->text, has_rotated ? LEAVE_OUT_FOREIGN : "");
}

void cure_by_salvaged_log(struct plan *p, struct disk_list disks, const char *source,
                          struct salvage_loss loss)
{
	const struct disk *disk = disks.at[0];
	const int32_t id = disk->node.id;
	const struct plan_place place = { disk->home ? disk : NULL, id, NULL };

	*p = (struct plan){ .source = source, .cluster_id = disk->node.cluster_id };
	plan_choose_aside(p, disks, 1);
	if (needs_recovery(disks, loss)) {
		recover_instead(p, disks, loss);
		return;
	}
	if (id < 0) {
		plan_add(p, DO_BY_HAND, -1,
		         "add a meta.properties file, because the first input has none");
		return;
	}
	plan_add(p, DO_STOP, id, "stop node %d", id);
	plan_add(p, DO_CHANGE_FILES, id, "move the old log aside, and install the new log");
	plan_change(p, place, PLAN_ASIDE,
	            disk->metadata_name ? disk->metadata_name : METADATA_DIRECTORY, NULL);
	plan_change(p, place, PLAN_INSTALL, METADATA_DIRECTORY, METADATA_DIRECTORY);
	plan_add(p, DO_ASK_AGAIN, id,
	         "run kmeta on every node's log directory to see which nodes are safe to start");
}

const char *cure_cluster_id(const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (!q->standings[n].is_stranger && *q->disks.at[n]->node.cluster_id)
			return q->disks.at[n]->node.cluster_id;
	return NULL;
}

void cure_write_properties(struct plan *p, const struct disk *disk, const struct kmeta_node *node)
{
	struct kmeta_buffer lines = { 0 };

	properties_put(&lines, node);
	if (identity_has(disk->home, PROPERTIES_FILE))
		plan_change(p, plan_on_disk(disk), PLAN_ASIDE, PROPERTIES_FILE, NULL);
	plan_change(p, plan_on_disk(disk), PLAN_WRITE, PROPERTIES_FILE, buffer_string(&lines));
	p->failed |= !buffer_close(&lines);
}

bool cure_has_own_partitions(const struct quorum *q, size_t n)
{
	const struct disk *log = (const struct disk *)quorum_newest_log(q);
	const struct folders *folders = &q->disks.at[n]->folders;

	for (size_t i = 0; log && i < folders->count; i++)
		if (folders->at[i].has_id && disk_has_topic(log, folders->at[i].topic_id))
			return history_has_other_id(q->disks.at[n], log);
	return false;
}

static bool has_partition_records(const struct disk *disk)
{
	for (size_t i = 0; i < disk->folders.count; i++)
		if (disk->folders.at[i].tail.offset)
			return true;
	return false;
}

/* Its meta.properties is corrupt, or it was formatted again, perhaps over its partitions. */
void cure_stranger(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];
	const char *cluster_id = cure_cluster_id(q);
	const bool is_ours = cure_has_own_partitions(q, n);
	struct kmeta_node node = disk->node;

	if (!cluster_id || !quorum_newest_log(q) || !disk->home || node.id < 0)
		return;
	if (!strcmp(cluster_id, node.cluster_id)) {
		plan_add(p, DO_CHANGE_FILES, node.id,
		         "to add node %d to this cluster, move its metadata log aside", node.id);
		cure_move_log_aside(p, disk);
		return;
	}
	if (!is_ours && has_partition_records(disk)) {
		plan_add(p, DO_BY_HAND, node.id,
		         "do not modify this log directory, because it contains partitions. To "
		         "add node %d to this cluster, give it a new volume",
		         node.id);
		p->asks_again = true;
		return;
	}
	plan_add(
		p, DO_CHANGE_FILES, node.id,
		is_ours ? "keep node %d stopped, and restore its original cluster.id to match "
			  "its partitions"
			: "to make node %d join the other nodes, change its cluster.id to theirs. Keep the node stopped while you do this",
		node.id);
	snprintf(node.cluster_id, sizeof(node.cluster_id), "%s", cluster_id);
	cure_write_properties(p, disk, &node);
	if (!is_ours || (!disk->info.topics && disk_has_records(disk)))
		cure_move_log_aside(p, disk);
}

/* ---- partitions ---- */

static void cure_folder(struct plan *p, const struct replica *replica)
{
	const struct folder *folder = replica->folder;
	const struct plan_place place = plan_on_disk(replica->disk);
	char name[NAME_MAX + sizeof("/" TOPIC_ID_FILE)], lines[64] = "version: 0\ntopic_id: ";
	const int size = snprintf(name, sizeof(name), "%.*s-%d", BYTES_ARGS(replica->topic),
	                          replica->partition);

	if (!replica->is_used) {
		snprintf(name, sizeof(name), "%s/" TOPIC_ID_FILE, folder->name);
		plan_change(p, place, PLAN_ASIDE, name, NULL);
		return;
	}
	if (folder->parts.suffix != KMETA_STRAY_NONE)
		plan_change(p, place, PLAN_RENAME, name, folder->name);
	if (!replica_lacks_id(replica))
		return;
	snprintf(name + size, sizeof(name) - (size_t)size, "/" TOPIC_ID_FILE);
	*uuid_print(lines + strlen(lines), replica->topic_id) = '\0';
	if (folder->has_id || folder->id_fault)
		plan_change(p, place, PLAN_ASIDE, name, NULL);
	plan_change(p, place, PLAN_WRITE, name, lines);
}

/* A corrupt id stops the broker, even in a folder that it would not use. */
static bool needs_cure(const struct replica *replica)
{
	if (!replica->is_used)
		return replica->folder->id_fault && !replica->is_displaced;
	return !replica->folder->error &&
	       (replica->folder->parts.suffix != KMETA_STRAY_NONE || replica_lacks_id(replica));
}

void cure_folders(struct plan *p, const struct replicas *replicas)
{
	const struct replica *const end = replicas->at + replicas->count;
	const struct replica *first = replicas->at;

	while (first < end && !needs_cure(first))
		first++;
	if (first == end)
		return;
	plan_add(p, DO_CHANGE_FILES, -1,
	         "restore the directory names and topic IDs of these partitions");
	for (const struct replica *at = replicas->at; at < end; at++)
		if (at->is_displaced && !at->is_used)
			plan_change(p, plan_on_disk(at->disk), PLAN_ASIDE, at->folder->name, NULL);
	for (const struct replica *at = first; at < end; at++)
		if (needs_cure(at))
			cure_folder(p, at);
}

/* Without a quorum a stopped broker stays the leader, which --unavailable-partitions does not show. */
void cure_by_following(struct plan *p, const struct quorum *q, const char *partitions)
{
	struct plan_step *step = plan_add(
		p, DO_START_IF_LED, -1,
		"start the node " IF_OTHERS_LEAD " %s. "
		"You must see another leader for each: no output is not a pass, since an ACL can hide a topic. "
		"Set SERVER to a running broker's HOST:PORT, and list all partitions, then those that no other broker leads",
		partitions);

	for (size_t n = 0; n < q->count; n++)
		if ((n == q->troubled || q->standings[n].is_at_risk) && q->at[n]->node_id >= 0)
			node_set_add(&step->nodes, q->at[n]->node_id);
	node_set_sort(&step->nodes);
	buffer_text(&step->command,
	            SHOW_LEADERS "\n" SHOW_LEADERS " | grep -Ew 'Error|Leader: (none|-1");
	for (size_t n = 0; n < node_set_count(&step->nodes); n++)
		buffer_format(&step->command, "|%d", node_set_ids(&step->nodes)[n]);
	buffer_text(&step->command, ")'");
}
