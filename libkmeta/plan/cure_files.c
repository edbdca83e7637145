/* SPDX-License-Identifier: Apache-2.0 */
/* cure_files.c: writes the steps that cure the small files and the folders of log directories. */
#include <stdio.h>
#include <stdlib.h>

#include "base/byte_set.h"
#include "base/path.h"
#include "base/port.h"
#include "base/quote.h"
#include "check/check_broker.h"
#include "node/identity.h"
#include "node/small_files.h"
#include "plan/advice.h"
#include "plan/cure_faults.h"
#include "print/scalar.h"

static bool is_curable(const struct quorum *q, size_t n)
{
	return !q->standings[n].is_stranger && q->disks.at[n]->home;
}

/* ---- the file system ---- */

static void cure_full_disk(struct plan *p, const struct disk *disk)
{
	plan_add(p, disk->node.id,
	         "make room, but delete nothing in a metadata directory or a partition");
	buffer_text(plan_command(p), "df -h ");
	plan_put_address(&plan_last(p)->command, disk);
	plan_join_last(p);
}

static void cure_owner(struct plan *p, const struct disk *disk)
{
	plan_add(p, disk->node.id, "if Kafka runs as user %u, give it the files",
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
	return q->voters && q->voters->count == 1 && q->voters->at->id == id &&
	       log->brokers <= kmeta_info_node_is(log, id, KMETA_NODE_BROKER);
}

static void take_voter_ids(struct kmeta_node *node, const struct kmeta_info *info)
{
	const struct kmeta_info_voters *voters = &info->log_voters;
	const struct kmeta_info_voter *found = NULL;

	for (const struct kmeta_info_voter *v = voters->at; v && v < voters->at + voters->count;
	     v++)
		if (!strcmp(v->directory, info->directory_id) || (!found && v->id == node->id))
			found = v;
	if (!found)
		return;
	node->id = found->id;
	node->has_directory_id = kmeta_uuid_parse(found->directory, node->directory_id);
}

/* What the log knows comes before what is left of the file. */
static struct kmeta_node rightful_node(const struct quorum *q, const struct disk *disk)
{
	const struct kmeta_info *info = &disk->info;
	struct kmeta_node node = disk->in_state.node;

	if (node.id < 0)
		node.id = info->node_id;
	if (node.id < 0 && info->has_state && q->voters && q->voters->count &&
	    is_only_node(q, info, q->voters->at->id))
		node.id = q->voters->at->id;
	if (!node.has_directory_id)
		node.has_directory_id = kmeta_uuid_parse(info->directory_id, node.directory_id);
	take_voter_ids(&node, info);
	return node;
}

/* No record of the log has the cluster id. False: it is lost, and "to" has a new one. */
static bool find_cluster_id(const struct quorum *q, const struct disk *disk, char *to, size_t room)
{
	const char *found = disk->node.id >= 0 ? disk->node.cluster_id : cure_cluster_id(q);
	const int64_t seed = quorum_newest_log(q) ? quorum_newest_log(q)->last_time : q->now;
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

static bool cure_properties(struct plan *p, const struct quorum *q, const struct disk *disk)
{
	const struct kmeta_info *log = quorum_newest_log(q);
	struct kmeta_node node = rightful_node(q, disk);
	const bool has_id = find_cluster_id(q, disk, node.cluster_id, sizeof(node.cluster_id));
	const bool is_copy = !disk->info.has_properties && !disk->folders.count;

	if (is_copy)
		plan_add(p, -1, CURE_FIND_PROPERTIES);
	if (!has_id && q->voters && log && !is_only_node(q, log, node.id)) {
		plan_add(p, -1, "%sname the disk of another node too: only that has the cluster id",
		         is_copy ? "if it is lost, " : "");
		plan_join_last(p);
		return false;
	}
	if (!has_id)
		plan_add(
			p, -1,
			"the cluster id is lost, and a new one stands below: put the old one there if CLUSTER_ID, server.log or another node has it");
	if (node.id < 0) {
		plan_add(p, -1, "move " PROPERTIES_FILE " away");
		plan_change(p, plan_on_disk(disk), PLAN_ASIDE, PROPERTIES_FILE, NULL);
		plan_add(p, -1,
		         "as Kafka's user, with its server.properties as CONFIG, write a new one");
		plan_format_node(p, node.cluster_id, q->is_dynamic);
		return false;
	}
	plan_add(p, -1,
	         "%s" PROPERTIES_FILE " for node %d, which must be node.id in its settings too",
	         is_copy ? "if it is lost, write " : "write ", node.id);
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
			p, disk->node.id,
			"the cluster lies one folder deeper, as after a change of the image: check that one, and make it log.dirs");

		buffer_text(&step->command, "kmeta ");
		quote_shell(&step->command, bytes_of(path_for_people(inner)));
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
	plan_add(
		p, -1,
		"move the folders that are no partitions away; at a mount point, log.dirs is better a directory below it");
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

static void cure_needless_files(struct plan *p, const struct quorum *q, const struct disk *replaced)
{
	struct byte_set moved = { 0 };
	const size_t before = p->changes_count;
	bool has_starts = false;

	for (size_t n = 0; n < q->count; n++) {
		const struct findings *faults = &q->standings[n].faults;

		for (size_t i = 0; is_curable(q, n) && i < faults->count; i++) {
			const char *path = faults->at[i].file;

			if (cure_of(&faults->at[i]) != CURE_FILE || is_in_log_of(replaced, path) ||
			    byte_set_has(&moved, bytes_of(path)))
				continue;
			if (!moved.table.count)
				plan_add(p, -1, "%s", "");
			byte_set_add(&moved, bytes_of(path));
			move_file_aside(p, q, n, path);
			has_starts |= !strcmp(port_basename(path), LOG_STARTS_FILE);
		}
	}
	if (moved.table.count)
		buffer_format(&plan_last(p)->text, "%s%s",
		              p->changes_count > before + 1
		                      ? "move these files away: Kafka does not need them"
		                      : "move this file away: Kafka does not need it",
		              has_starts ? "; without " LOG_STARTS_FILE
		                           ", records that were deleted may come back"
		                         : "");
	p->failed |= moved.failed;
	byte_set_release(&moved);
}

/* A voter that forgets its vote may vote twice in one epoch, unless the election is over. */
static void cure_vote(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];
	char *name = disk->metadata_name ? logdir_join(disk->metadata_name, "quorum-state") : NULL;

	plan_add(p, -1, "move quorum-state away: Kafka writes it again");
	cure_say_static_voters(p, q, n);
	if (q->standings[n].is_voter && q->voters->count > 1)
		plan_await_leader(p, disk->node.id);
	if (name)
		plan_change(p, plan_on_disk(disk), PLAN_ASIDE, name, NULL);
	plan_join_last(p);
	free(name);
}

/* ---- partitions in two log directories ---- */

/* A folder with another topic id is older, whatever it has. */
static bool yields_to_twin(const struct quorum *q, const struct disk *disk,
                           const struct folder *own)
{
	const struct disk *other = replicas_find_twin(q->disks, disk, own);
	const struct folder *twin = other ? folders_named(&other->folders, own->name) : NULL;
	const struct disk *log = (const struct disk *)quorum_newest_log(q);
	const int by_id = !twin || !log ? 0
	                                : disk_has_topic(log, own->topic_id) -
	                                          disk_has_topic(log, twin->topic_id);
	const int order = !twin ? 1 : by_id ? by_id : folder_order(own, twin);

	return order ? order < 0 : strcmp(disk->home, other->home) > 0;
}

static void cure_twins(struct plan *p, const struct quorum *q)
{
	const size_t before = p->count;

	for (size_t n = 0; n < q->count; n++) {
		const struct disk *disk = q->disks.at[n];

		for (size_t i = 0; i < disk->folders.count; i++) {
			if (!yields_to_twin(q, disk, &disk->folders.at[i]))
				continue;
			if (p->count == before)
				plan_add(
					p, -1,
					"of two folders of a partition, move away the one that has no more than the other");
			plan_change(p, plan_on_disk(disk), PLAN_ASIDE, disk->folders.at[i].name,
			            NULL);
		}
	}
}

/* ---- partitions that are gone ---- */

static bool has_segments_here(const struct disk *disk)
{
	return disk->home && !disk->is_packed && !identity_has(disk->home, COLLECTED_FILE);
}

/* Returns the replica of another disk that has most. NULL: none has more than what is left here. */
static const struct replica *find_longest_replica(const struct replicas *all,
                                                  const struct replica *own)
{
	const struct replica *best = own->folder ? own : NULL;

	for (const struct replica *at = all->at + replicas_find(all, own);
	     at < all->at + all->count && !replica_order(at, own); at++)
		if (at->is_used && at->fate == TOPIC_KNOWN &&
		    at->folder->parts.suffix == KMETA_STRAY_NONE &&
		    folder_has_records(at->folder) &&
		    (!best || folder_order(at->folder, best->folder) > 0))
			best = at;
	return best == own ? NULL : best;
}

static bool lacks_records(const struct replica *replica, const struct disk *disk)
{
	return replica->disk == disk && replica->code == KMETA_MISSING_PARTITION;
}

/* Returns the replica to copy in place of one that lacks records. NULL: none is at hand. */
static const struct replica *find_source(const struct replicas *all, const struct replica *own)
{
	const struct replica *from = find_longest_replica(all, own);

	return from && has_segments_here(from->disk) && has_segments_here(own->disk) ? from : NULL;
}

static void ask_for_folders(struct plan *p, const struct quorum *q, size_t n)
{
	const struct replicas *all = &q->replicas;
	const int32_t id = q->disks.at[n]->node.id;
	bool has_all = true;

	for (size_t i = 0; i < all->count + all->missing_count; i++)
		has_all &= !lacks_records(replica_at(all, i), q->disks.at[n]) ||
		           find_source(all, replica_at(all, i));
	if (has_all)
		return;
	plan_add(
		p, id,
		is_only_node(q, quorum_newest_log(q), id)
			? "put these folders back if you still have them: otherwise these partitions begin empty"
			: "unless other brokers lead these partitions now, put the folders back, or copy those of the longest other replica");
	plan_join_last(p);
}

/* A copy must not mix with the segments that are left. */
static void copy_replica(struct plan *p, const struct replica *own, const struct replica *from)
{
	char *path = logdir_join(from->disk->home, from->folder->name);

	plan_add(p, -1, "copy the longest replica");
	buffer_text(&plan_last(p)->before, "if no broker that was not given has more");
	if (own->folder)
		plan_change(p, plan_on_disk(own->disk), PLAN_ASIDE, own->folder->name, NULL);
	if (path)
		plan_change(p, plan_on_disk(own->disk), PLAN_COPY, from->folder->name, path);
	plan_join_last(p);
	p->failed |= !path;
	free(path);
}

static void copy_replicas(struct plan *p, const struct quorum *q, size_t n)
{
	const struct replicas *all = &q->replicas;

	for (size_t i = 0; i < all->count + all->missing_count; i++) {
		const struct replica *own = replica_at(all, i);

		if (lacks_records(own, q->disks.at[n]) && find_source(all, own))
			copy_replica(p, own, find_source(all, own));
	}
}

/* After a clean stop Kafka trusts the indexes, but those of a copy may be unfinished. */
static void forget_clean_stop(struct plan *p, const struct quorum *q, size_t n)
{
	const struct disk *disk = q->disks.at[n];

	if (!identity_has(disk->home, CLEAN_STOP_FILE))
		return;
	plan_add(p, disk->node.id, "make Kafka check the folders when it starts");
	plan_change(p, plan_on_disk(disk), PLAN_ASIDE, CLEAN_STOP_FILE, NULL);
	plan_join_last(p);
}

/* ---- all disks: one kind of step after the other, so that none stands twice ---- */

static void cure_each(struct plan *p, const struct quorum *q, enum cure cure,
                      void (*add)(struct plan *p, const struct quorum *q, size_t n))
{
	for (size_t n = 0; n < q->count; n++)
		if (is_curable(q, n) && cure_is_needed(&q->standings[n], cure))
			add(p, q, n);
}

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
	if (!is_complete)
		return false;
	cure_needless_files(p, q, replaced);
	cure_twins(p, q);
	return true;
}

void cure_votes_and_replicas(struct plan *p, const struct quorum *q, const struct disk *replaced)
{
	for (size_t n = 0; n < q->count; n++)
		if (is_curable(q, n) && q->disks.at[n] != replaced &&
		    cure_is_needed(&q->standings[n], CURE_VOTE))
			cure_vote(p, q, n);
	if (!quorum_newest_log(q))
		return;
	cure_each(p, q, CURE_REPLICA, ask_for_folders);
	cure_each(p, q, CURE_REPLICA, copy_replicas);
	cure_each(p, q, CURE_REPLICA, forget_clean_stop);
}

/* ---- settings ---- */

void cure_settings(struct plan *p, const struct disk *disk)
{
	const struct kmeta_buffer *list = &disk->better_settings;

	if (list->size)
		plan_add(
			p, -1,
			"before you start such a release, change the value while the old one runs");
	for (const char *topic = list->at; topic && topic < list->at + list->size;) {
		const char *setting = topic + strlen(topic) + 1;
		struct kmeta_buffer *command = plan_command(p);

		buffer_text(command,
		            "kafka-configs.sh --bootstrap-server HOST:PORT --alter --topic=");
		quote_shell(command, bytes_of(topic));
		buffer_format(command, " --add-config %s", setting);
		topic = setting + strlen(setting) + 1;
	}
}
