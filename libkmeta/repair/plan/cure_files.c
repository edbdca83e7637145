/* SPDX-License-Identifier: Apache-2.0 */
/* cure_files.c: writes the steps that cure the small files and the folders of log directories. */
#include <stdio.h>
#include <stdlib.h>

#include "core/base/path.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/print/scalar.h"
#include "diagnose/check/check_broker.h"
#include "diagnose/check/check_config.h"
#include "diagnose/node/identity.h"
#include "diagnose/node/properties.h"
#include "diagnose/node/rotated.h"
#include "diagnose/node/small_files.h"
#include "repair/plan/advice.h"
#include "repair/plan/cure_faults.h"

static bool is_curable(const struct quorum *q, size_t n)
{
	return !q->standings[n].is_stranger && q->disks.at[n]->home;
}

/* ---- the file system ---- */

static void cure_full_disk(struct plan *p, const struct disk *disk)
{
	plan_add(p, DO_MAKE_ROOM, disk->node.id, CURE_MAKE_ROOM);
	buffer_text(plan_command(p), "df -h ");
	plan_put_address(&plan_last(p)->command, disk);
	plan_join_last(p);
}

static void cure_owner(struct plan *p, const struct disk *disk)
{
	plan_add(p, DO_CHANGE_OWNER, disk->node.id,
	         "if Kafka runs as user %u, chown the files to that user",
	         (unsigned)disk->owner.user);
	buffer_format(plan_command(p), "chown -R -H %u:%u ", (unsigned)disk->owner.user,
	              (unsigned)disk->owner.group);
	if (disk->home)
		plan_put_place(&plan_last(p)->command, plan_on_disk(disk));
	else
		plan_put_address(&plan_last(p)->command, disk);
	plan_join_last(p);
}

/* ---- meta.properties ---- */

/* True if no other node can have a copy of the log. */
static bool is_only_node(const struct quorum *q, const struct kmeta_info *log, int32_t id)
{
	const struct kmeta_info_voters *voters = q->recorded ? q->recorded : q->voters;

	return voters && voters->count == 1 && voters->at->id == id &&
	       log->brokers <= kmeta_info_node_is(log, id, KMETA_NODE_BROKER);
}

static void take_voter_ids(struct kmeta_node *node, const struct kmeta_info *info)
{
	const struct kmeta_info_voters *voters = &info->log_voters;
	const struct kmeta_info_voter *found = NULL;

	FOR_EACH_IN (const struct kmeta_info_voter, v, voters)
		if (!strcmp(v->directory, info->directory_id) || (!found && v->id == node->id))
			found = v;
	if (!found)
		return;
	node->id = found->id;
	node->has_directory_id = kmeta_uuid_parse(found->directory, node->directory_id);
}

/* Without meta.properties, only the paths in a config say whose the directory is. */
static int32_t configured_node(const struct quorum *q, const struct disk *disk)
{
	const struct config *config = quorum_config(q, disk);

	for (size_t n = 0; !config && q->asked->configs && n < q->asked->configs->count; n++)
		if (config_find_disk(&q->asked->configs->at[n], disk))
			config = &q->asked->configs->at[n];
	return config ? config->node : -1;
}

/* What the log knows comes before what is left of the file. */
static struct kmeta_node known_node(const struct quorum *q, const struct disk *disk)
{
	const struct kmeta_info *info = &disk->info;
	struct kmeta_node node = disk->in_state.node;

	if (node.id < 0)
		node.id = info->node_id;
	if (node.id < 0)
		node.id = configured_node(q, disk);
	if (node.id < 0 && info->has_state && q->voters && q->voters->count &&
	    is_only_node(q, info, q->voters->at->id))
		node.id = q->voters->at->id;
	if (!node.has_directory_id)
		node.has_directory_id = kmeta_uuid_parse(info->directory_id, node.directory_id);
	take_voter_ids(&node, info);
	return node;
}

/* True if another disk has this directory ID, or has partitions and may be of the same node. */
static bool has_rival_disk(const struct quorum *q, const struct disk *disk, int32_t id,
                           const uint8_t *directory)
{
	FOR_EACH_DISK (other, q->disks) {
		const struct kmeta_node node = known_node(q, other);

		if (other == disk)
			continue;
		if (node.has_directory_id && !memcmp(node.directory_id, directory, IMAGE_ID))
			return true;
		if (other->folders.count && (node.id < 0 || node.id == id || other->node.id == id))
			return true;
	}
	return false;
}

/*
 * Under a new directory ID, the broker's partitions have no leader for minutes. A disk without
 * partitions may be a replacement or a separate metadata.log.dir, and must not pass for the old one.
 */
static void take_registered_directory(struct kmeta_node *node, const struct quorum *q,
                                      const struct disk *disk)
{
	struct kmeta_fields fields = { 0 };
	const struct kmeta_bytes ids = broker_find_directories(q->state, node->id, &fields);

	node->has_directory_id = ids.size == IMAGE_ID && directory_is_real(ids.data) &&
	                         disk->folders.count &&
	                         !has_rival_disk(q, disk, node->id, ids.data);
	if (node->has_directory_id)
		memcpy(node->directory_id, ids.data, IMAGE_ID);
	kmeta_fields_release(&fields);
}

static struct kmeta_node rightful_node(const struct quorum *q, const struct disk *disk)
{
	struct kmeta_node node = known_node(q, disk);

	if (!node.has_directory_id && node.id >= 0 && q->state)
		take_registered_directory(&node, q, disk);
	return node;
}

/* No record of the log has the cluster id. False: it is lost, and "to" has a new one. */
static bool find_cluster_id(const struct quorum *q, const struct disk *disk, char *to, size_t room)
{
	const char *found = disk->node.id >= 0 ? disk->node.cluster_id : cure_cluster_id(q);
	const int64_t seed = quorum_newest_log(q) ? quorum_newest_log(q)->last_time : q->asked->now;
	uint8_t id[IMAGE_ID];

	if (!found && kmeta_uuid_parse(disk->info.cluster_id, id))
		found = disk->info.cluster_id;
	if (found) {
		snprintf(to, room, "%s", found);
		return true;
	}
	for (size_t i = 0; i < IMAGE_ID; i++)
		id[i] = (uint8_t)table_hash(i, &seed, sizeof(seed));
	/* Kafka's own ids never begin with a dash. */
	id[0] &= 0x7f;
	*uuid_print(to, id) = '\0';
	return false;
}

/* Two nodes with one id take it from each other. Settings for the new id show that it is meant. */
static bool may_be_clone(const struct quorum *q, const struct disk *disk, int32_t rightful)
{
	return disk->node.id >= 0 && rightful >= 0 && rightful != disk->node.id &&
	       !(quorum_newest_log(q) && is_only_node(q, quorum_newest_log(q), rightful) &&
	         !disk_list_find(q->disks, rightful) && !disk->configured);
}

/* Either wording takes two rows, since a third would displace a fault from the first screen. */
static void ask_for_properties(struct plan *p, const struct quorum *q, const struct disk *disk)
{
	if (!q->asked->is_before_start && disk->metadata &&
	    identity_has_only_metadata(disk->info.address))
		plan_add(p, DO_NAME_MORE, -1,
		         LOCATE_PROPERTIES ". To check only the log, pass the %.*s subdirectory",
		         BYTES_ARGS(path_last_component(disk->metadata)));
	else
		plan_add(p, DO_NAME_MORE, -1, CURE_FIND_PROPERTIES);
}

static bool cure_properties(struct plan *p, const struct quorum *q, const struct disk *disk)
{
	const struct kmeta_info *log = quorum_newest_log(q);
	struct kmeta_node node = rightful_node(q, disk);
	const bool has_id = find_cluster_id(q, disk, node.cluster_id, sizeof(node.cluster_id));
	const bool is_copy = !disk->info.has_properties && !disk->folders.count;

	if (disk->info.properties_version > PROPERTIES_VERSION) {
		plan_add(p, DO_NOTE, disk->node.id, "do not change anything: " PROPERTIES_ARE_NEWER,
		         disk->info.properties_version);
		return false;
	}
	if (may_be_clone(q, disk, node.id)) {
		plan_add(p, DO_CORRECT_NODE_ID, disk->node.id,
		         "do not change anything yet. The directory belongs to node %d, or was "
		         "copied from it. A new node needs a new volume. If this is node %d's "
		         "only log directory, correct node.id in " PROPERTIES_FILE,
		         node.id, node.id);
		buffer_format(plan_detail(p, "nodeId"), "%d", node.id);
		plan_join_last(p);
		return false;
	}
	if (is_copy)
		ask_for_properties(p, q, disk);
	if (!has_id && q->voters && log && !is_only_node(q, log, node.id)) {
		plan_add(
			p, DO_NAME_MORE, -1,
			"%srerun kmeta with another node's log directory included. kmeta reads the cluster ID from that directory",
			is_copy ? "if the file is lost, " : "");
		plan_join_last(p);
		return false;
	}
	if (!has_id)
		plan_add(
			p, DO_NOTE, -1,
			"look for the original cluster ID in the CLUSTER_ID environment variable, in server.log or on another node. The command below uses a new ID, so substitute the original if you find it");
	if (node.id < 0) {
		if (!disk->lacks_properties) {
			plan_add(p, DO_CHANGE_FILES, -1, "move " PROPERTIES_FILE " aside");
			plan_change(p, plan_on_disk(disk), PLAN_ASIDE, PROPERTIES_FILE, NULL);
		}
		plan_add(p, DO_FORMAT, -1,
		         "recreate meta.properties as the Kafka user (CONFIG is the node's "
		         "server.properties)");
		plan_format_node(p, node.cluster_id, q->is_dynamic);
		return false;
	}
	plan_add(p, DO_CHANGE_FILES, -1,
	         "%s" PROPERTIES_FILE
	         " with node.id=%d. Check that the node's configuration has the same node.id",
	         is_copy ? "if the file is lost, write " : "write ", node.id);
	cure_write_properties(p, disk, &node);
	/* The other cures depend on which node it is. */
	return node.id == disk->node.id;
}

/* ---- folders that are no partitions ---- */

static bool cure_inner_cluster(struct plan *p, const struct disk *disk, const char *name)
{
	char *inner = logdir_join(disk_log_directory(disk), name);
	const bool is_cluster = inner && check_broker_is_log_directory(disk, name) &&
	                        !disk->folders.count && !disk->info.topics;

	if (is_cluster) {
		struct plan_step *step = plan_add(
			p, DO_CHECK, disk->node.id,
			"the data is in a subdirectory, possibly because the container image "
			"changed. Check that subdirectory, and point log.dirs at it");

		quote_after(&step->command, "kmeta ", bytes_of(path_for_people(inner)));
	}
	p->failed |= !inner;
	free(inner);
	return is_cluster;
}

void cure_foreign_folders(struct plan *p, const struct disk *disk)
{
	const struct kmeta_buffer *names = &disk->folders.foreign;

	if (!names->size)
		return;
	plan_add(p, DO_CHANGE_FILES, -1,
	         "move non-partition directories elsewhere; if the log directory is a mount "
	         "point, set log.dirs to a subdirectory");
	for (size_t at = 0; at < names->size; at += strlen(names->at + at) + 1)
		plan_change(p, plan_on_disk(disk), PLAN_ASIDE, names->at + at, NULL);
	plan_join_last(p);
}

static bool stops_at_folders(const struct quorum *q, size_t n)
{
	const struct disk *with_log = disk_list_main(q->disks, q->disks.at[n]);

	for (size_t k = 0; k < q->count; k++)
		if (q->disks.at[k] == with_log)
			n = k;
	return cure_is_needed(&q->standings[n], CURE_FOLDER) &&
	       (q->standings[n].verdict.refuses[KMETA_AS_BROKER] || !q->standings[n].totals.judged);
}

static bool cure_stray_folders(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];
	const struct kmeta_buffer *names = &disk->folders.foreign;

	for (size_t at = 0; at < names->size; at += strlen(names->at + at) + 1)
		if (cure_inner_cluster(p, disk, names->at + at))
			return false;
	cure_foreign_folders(p, disk);
	return true;
}

/* ---- files that Kafka makes again ---- */

static void move_file_aside(struct plan *p, const struct quorum *q, size_t n, const char *path)
{
	for (size_t k = 0; k < q->count; k++) {
		const struct disk *disk = q->disks.at[k];
		char *name = k == n || disk_list_main(q->disks, disk) == q->disks.at[n]
		                     ? disk_name_of(disk, path)
		                     : NULL;

		if (name)
			plan_change(p, plan_on_disk(disk), PLAN_ASIDE, name, NULL);
		free(name);
	}
}

static bool is_in_log_of(const struct disk *disk, const char *path)
{
	char *name = disk && disk->metadata_name ? disk_name_of(disk, path) : NULL;
	const size_t size = name ? strlen(disk->metadata_name) : 0;
	const bool is_in = name && !strncmp(name, disk->metadata_name, size) && name[size] == '/';

	free(name);
	return is_in;
}

/* A recovery reads such a file where it is, and every cure of a log moves the whole directory. */
static bool is_for_cure_of_log(const struct plan *p, const struct disk *disk, bool is_bad,
                               const char *path)
{
	return (is_bad || p->recovers) && is_in_log_of(disk, path) &&
	       rotated_is_segment(path, &disk->files.segments);
}

static const char *words_for_moved_files(bool are_several, bool have_records)
{
	if (have_records)
		return are_several
		               ? "move the following files aside, and keep them: some have records"
		               : "move the following file aside, and keep it: it has records";
	return are_several ? "move the following files aside (Kafka does not need them)"
	                   : "move the following file aside (Kafka does not need it)";
}

static void cure_needless_files(struct plan *p, const struct quorum *q, const struct disk *replaced)
{
	struct byte_set moved = { 0 };
	const size_t before = p->changes_count;
	bool has_starts = false, has_records = false;

	for (size_t n = 0; n < q->count; n++) {
		const struct findings *faults = &q->standings[n].faults;
		const bool is_bad = cure_log_is_bad(&q->standings[n]);

		for (size_t i = 0; is_curable(q, n) && i < faults->count; i++) {
			const char *path = faults->at[i].file;

			if (cure_of(&q->standings[n], &faults->at[i]) != CURE_FILE ||
			    is_in_log_of(replaced, path) || byte_set_has(&moved, bytes_of(path)) ||
			    is_for_cure_of_log(p, q->disks.at[n], is_bad, path))
				continue;
			if (!byte_set_count(&moved))
				plan_add(p, DO_CHANGE_FILES, -1, "%s", "");
			byte_set_add(&moved, bytes_of(path));
			move_file_aside(p, q, n, path);
			has_starts |= !strcmp(port_basename(path), LOG_STARTS_FILE);
			has_records = has_records || rotated_has_batch(path);
		}
	}
	if (byte_set_count(&moved))
		buffer_format(&plan_last(p)->text, "%s%s",
		              words_for_moved_files(p->changes_count > before + 1, has_records),
		              has_starts ? "; without " LOG_STARTS_FILE
		                           ", deleted records may reappear"
		                         : "");
	p->failed |= moved.failed;
	byte_set_release(&moved);
}

/* A voter that forgets its vote may vote twice in one epoch, unless the election is over. */
static void cure_vote(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];
	char *name = disk->metadata_name ? logdir_join(disk->metadata_name, "quorum-state") : NULL;

	plan_add(p, DO_CHANGE_FILES, -1, "move quorum-state aside: Kafka will recreate it");
	cure_say_static_voters(p, q, n);
	if (q->standings[n].is_voter && q->voters->count > 1)
		plan_await_leader(p, disk->node.id);
	if (name)
		plan_change(p, plan_on_disk(disk), PLAN_ASIDE, name, NULL);
	plan_join_last(p);
	free(name);
}

/* ---- partitions in two log directories ---- */

/* An old disk that is in no log.dirs looks like one that is. True if there are none. */
static bool ask_about_twins(struct plan *p, const struct quorum *q)
{
	for (size_t n = 0; n < q->count; n++)
		if (is_curable(q, n) && cure_is_needed(&q->standings[n], CURE_TWIN)) {
			plan_add(
				p, DO_COMPARE, q->at[n]->node_id,
				"do not change anything yet. Rerun kmeta without those of node %d's directories "
				"that are in neither its log.dirs nor its metadata.log.dir. If both directories are "
				"listed there, move the partition copy with fewer records out of its log directory",
				q->at[n]->node_id);
			return false;
		}
	return true;
}

/* ---- all disks: one kind of step after the other, so that none stands twice ---- */

bool cure_files(struct plan *p, const struct quorum *q, const struct disk *replaced)
{
	bool is_complete = true;

	for (size_t n = 0; n < q->count; n++)
		if (!q->standings[n].is_stranger && cure_is_needed(&q->standings[n], CURE_ROOM))
			cure_full_disk(p, q->disks.at[n]);
	for (size_t n = 0; n < q->count; n++)
		if (!q->standings[n].is_stranger && cure_is_needed(&q->standings[n], CURE_OWNER) &&
		    q->disks.at[n]->owner.user)
			cure_owner(p, q->disks.at[n]);
	for (size_t n = 0; n < q->count; n++)
		if (is_curable(q, n) && cure_is_needed(&q->standings[n], CURE_PROPERTIES))
			is_complete &= cure_properties(p, q, q->disks.at[n]);
	for (size_t n = 0; is_complete && n < q->count; n++)
		if (is_curable(q, n) && stops_at_folders(q, n))
			is_complete = cure_stray_folders(p, q, n);
	if (!is_complete || !ask_about_twins(p, q))
		return false;
	cure_needless_files(p, q, replaced);
	return true;
}

static const char *how_to_restore(const struct quorum *q)
{
	FOR_EACH_IN (const struct replica, at, &q->replicas)
		if (replica_is_last_copy(&q->replicas, q->state, at))
			return "back up the -delete directories before you start any broker, because "
			       "the start deletes them. Restore the partition directories from "
			       "those copies, or from a backup";
	if (node_set_count(&q->unseen))
		return "restore these directories if you can, or rerun kmeta and include the log "
		       "directories of other brokers that have the records. Otherwise, this broker "
		       "may serve incomplete partitions";
	return "restore the partition directories if you can. Otherwise, the missing records are "
	       "lost, because none of the given directories has them";
}

bool cure_lost_segments(struct plan *p, const struct quorum *q, const struct disk *disk)
{
	const struct folder *folder = quorum_find_lost_segments(q, disk);

	if (!folder)
		return false;
	plan_add(p, DO_RESTORE_PARTITIONS, (disk ? disk : q->disks.at[0])->node.id,
	         "restore the missing segments if you can. Otherwise, if "
	         "another broker leads the partition and has those records, move this replica's "
	         "directory out of the log directory, so that Kafka fetches all of it again. If no "
	         "broker has them, they are lost");
	if (!range_is_empty(folder->tail.lost))
		buffer_text(&plan_last(p)->text,
		            "; to accept that, delete the leftover index files");
	if (folder->gaps.count)
		buffer_text(
			&plan_last(p)->text,
			". If server.properties makes the topic compacted, pass it with --config. "
			"Otherwise a gap is reported until retention or "
			"kafka-delete-records.sh has removed the records before it");
	/* No finding names it then. */
	if (!q->state)
		buffer_format(&plan_last(p)->text, ". One such partition is %s",
		              quoted_name(folder->name).at);
	return true;
}

static bool lacks_only_segments(const struct replicas *r, const struct disk *disk)
{
	FOR_EACH_REPLICA (at, r)
		if (at->disk == disk && replica_lacks_newest(at))
			return false;
	return true;
}

static void cure_by_restoring(struct plan *p, const struct quorum *q, size_t n)
{
	if (cure_lost_segments(p, q, q->disks.at[n])) {
		plan_join_last(p);
		p->asks_again = true;
		if (lacks_only_segments(&q->replicas, q->disks.at[n]))
			return;
	}
	plan_add(p, DO_RESTORE_PARTITIONS, q->at[n]->node_id, "%s", how_to_restore(q));
	plan_join_last(p);
}

void cure_votes_and_replicas(struct plan *p, const struct quorum *q, const struct disk *replaced)
{
	for (size_t n = 0; n < q->count; n++)
		if (is_curable(q, n) && q->disks.at[n] != replaced &&
		    cure_is_needed(&q->standings[n], CURE_VOTE))
			cure_vote(p, q, n);
	if (q->has_no_whole_replica)
		plan_add(p, DO_RESTORE_SEGMENTS, -1,
		         "no replica has all of the records. Restore the deleted segments if you "
		         "can. Otherwise, move the other replicas of these partitions out of "
		         "their log directories and keep them safe, because they hold the only "
		         "copy of the older records");
	for (size_t n = 0; !node_set_count(&q->held_back) && n < q->count; n++)
		if (is_curable(q, n) && cure_is_needed(&q->standings[n], CURE_REPLICA))
			cure_by_restoring(p, q, n);
}
