/* SPDX-License-Identifier: Apache-2.0 */
/* partitions.c: finds the partitions that a start puts aside, that one has put aside, and that are gone. */
#include "quorum/partitions.h"

#include <limits.h>
#include <stdio.h>

#include "base/finding.h"
#include "check/check_broker.h"
#include "node/evidence.h"
#include "node/small_files.h"
#include "quorum/quorum.h"
#include "record/decode.h"

#define PUTS_ASIDE "a start puts it aside, or deletes it"

/* What the folders are held against. */
struct basis {
	const struct partitions_check *check;
	struct replicas *replicas;
	const struct disk *log;     /* the newest; NULL: no disk has one */
	struct kmeta_image *state;  /* what Kafka keeps of it; NULL: unknown, or not needed */
	struct kmeta_finding doubt; /* why the state is unknown */
	int64_t next_producer_id;
	bool is_decisive; /* no other voter can have a newer log */
};

/* ---- the state ---- */

static bool needs_state(struct disk_list disks)
{
	bool has_folders = false, has_log = false, all_fit = true;

	for (size_t n = 0; n < disks.count; n++) {
		/* A broker of ZooKeeper needs no metadata log. */
		has_folders |=
			disks.at[n]->folders.count && disks.at[n]->info.properties_version != 0;
		if (!disk_has_records(disks.at[n]))
			continue;
		has_log = true;
		all_fit &= disks.at[n]->fits_folders;
	}
	return has_folders && (!has_log || !all_fit);
}

static bool has_majority_given(struct disk_list disks, const struct disk *log)
{
	const struct kmeta_info_voters *voters = info_named_voters(&log->info);
	size_t given = 0;

	for (size_t v = 0; voters && v < voters->count; v++) {
		const struct disk *voter = disk_list_find(disks, voters->at[v].id);

		given += voter && (voters->count == 1 ||
		                   (disk_has_records(voter) && !voter->info.damage[0]));
	}
	return voters && given > voters->count / 2;
}

static int64_t find_next_producer_id(const struct kmeta_image *state)
{
	struct kmeta_finding why;
	struct kmeta_walk *walk = NULL;
	struct kmeta_entity ids;
	enum kmeta_status status = kmeta_walk_open_kind(&walk, state, KMETA_PRODUCER_IDS, NULL,
	                                                KMETA_WALK_NEWEST, &why);
	int64_t next = INT64_MAX;

	if (status == KMETA_OK)
		status = kmeta_walk_next(walk, &ids, &why);
	if (status == KMETA_OK)
		next = fields_must_have(ids.fields, "nextProducerId")->value.integer;
	else if (status == KMETA_END)
		next = 0;
	kmeta_walk_close(walk);
	return next;
}

static void load_state_after_start(struct basis *b)
{
	const struct kmeta_info *log = &b->log->info;
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = b->check->dialect };
	const struct kmeta_point end = { .kind = log->damage[0] ? KMETA_POINT_OFFSET
		                                                : KMETA_POINT_END,
		                         .value = log->damage[0] ? log->end_offset : 0 };

	b->is_decisive = has_majority_given(b->check->disks, b->log);
	if (kmeta_image_load(&b->state, log->address, end, &options, &b->doubt) != KMETA_OK)
		return;
	b->doubt.code = KMETA_SOUND;
	b->next_producer_id = find_next_producer_id(b->state);
}

static enum kmeta_status find_newest_history(struct basis *b, struct kmeta_finding *why)
{
	const struct disk_list disks = b->check->disks;
	struct histories histories = { 0 };
	enum kmeta_status status = KMETA_OK;

	for (size_t n = 0; n < disks.count && status == KMETA_OK; n++)
		status = disk_read(disks.at[n], DISK_LOG | DISK_ENDS, NULL, NULL, why);
	if (status == KMETA_OK)
		status = histories_find(&histories, disks, why);
	if (status == KMETA_OK && histories.count > 1)
		status =
			finding_set(why, KMETA_OTHER_CLUSTER, "the logs have no history in common");
	else if (status == KMETA_OK && histories.count && histories.at->logs)
		b->log = disks.at[histories.at->newest];
	histories_release(&histories);
	return status;
}

/* False: out of memory. */
static bool find_basis(struct basis *b)
{
	const struct disk_list disks = b->check->disks;

	if (find_newest_history(b, &b->doubt) == KMETA_OK) {
		b->doubt.code = KMETA_SOUND;
		if (b->log && disk_has_records(b->log))
			load_state_after_start(b);
		else
			b->log = NULL;
	}
	return b->doubt.code != KMETA_OUT_OF_MEMORY && replicas_list(b->replicas, disks) &&
	       (!b->state || replicas_judge(b->replicas, b->state, STATE_CURRENT, disks));
}

/* ---- one folder ---- */

/* A copy of the small files does not tell. */
static bool may_have_records(const struct folder *folder)
{
	return !folder->error &&
	       (folder->end.offset < 0 ? folder->has_id : folder_has_records(folder));
}

/* A broker drops a topic as soon as its own log removes it, so one that this log lacks too is lost. */
static bool is_lost_by_log(const struct basis *b, const struct replica *replica)
{
	const struct disk *own = disk_list_find(b->check->disks, replica->disk->node.id);
	const struct topic *topic = image_topic(b->state, replica->topic_id);

	if (replica->fate == TOPIC_KNOWN)
		return !image_partition(b->state, topic, replica->folder->parts.partition);
	return replica->is_used ||
	       (replica->fate == TOPIC_UNKNOWN && !disk_has_topic(own, replica->topic_id));
}

static void judge_folder_in_use(const struct basis *b, const struct replica *replica,
                                struct findings *f)
{
	const struct folder *folder = replica->folder;
	const struct partition *partition = evidence_partition(b->state, folder);

	if (is_lost_by_log(b, replica)) {
		if (b->is_decisive || !b->log->info.damage[0])
			check_broker_add(f, KMETA_STRAY_PARTITION, replica->disk, folder->name,
			                 "the metadata log lacks this partition: " PUTS_ASIDE);
	} else if (!replica->is_used) {
		check_broker_add(f, KMETA_UNUSED_PARTITION, replica->disk, folder->name,
		                 "%s: " PUTS_ASIDE,
		                 replica->is_wanted ? "it has no replica here any more"
		                                    : "its topic was deleted");
	} else if (replica_lacks_id(replica) && !folder->id_fault) {
		check_broker_add(f, KMETA_STRAY_PARTITION, replica->disk, folder->name,
		                 "its " TOPIC_ID_FILE " %s: " PUTS_ASIDE,
		                 folder->has_id ? "has a wrong topic id" : "is missing");
	} else if (b->is_decisive && partition && evidence_is_ahead(folder, partition)) {
		check_broker_add(
			f, KMETA_MISSING_RECORDS, replica->disk, folder->name,
			"it has leader epoch %d, and the metadata log only %d: that log lacks its end",
			folder->listed_epoch, partition->leader_epoch);
	} else if (b->is_decisive && folder->end.producer_id >= b->next_producer_id) {
		check_broker_add(
			f, KMETA_MISSING_RECORDS, replica->disk, folder->name,
			"the metadata log would give out its producer id %lld again, and new records would be dropped as duplicates",
			(long long)folder->end.producer_id);
	}
}

static void judge_one_folder(const struct basis *b, const struct replica *replica,
                             struct findings *f)
{
	const struct folder *folder = replica->folder;
	const enum kmeta_stray suffix = folder->parts.suffix;

	if (b->log && !may_have_records(folder))
		return;
	if (!b->log && suffix == KMETA_STRAY_NONE)
		check_broker_add(f, KMETA_STRAY_PARTITION, replica->disk, folder->name,
		                 "no given disk has a metadata log: without one, " PUTS_ASIDE);
	else if (b->state && suffix == KMETA_STRAY_NONE)
		judge_folder_in_use(b, replica, f);
	else if (replica->is_used || (!b->log && suffix == KMETA_STRAY_MARKED))
		check_broker_add(f, KMETA_PUT_ASIDE, replica->disk, folder->name,
		                 "a broker has put it aside, and does not serve its records");
	else if (b->state && suffix == KMETA_STRAY_MARKED)
		check_broker_add(f, KMETA_UNUSED_PARTITION, replica->disk, folder->name,
		                 "a broker has put it aside, and the state does not ask for it");
}

/* ---- one disk ---- */

/* Returns how many of the node's given directories have partitions, or with "all" exist. */
static size_t count_directories(struct disk_list disks, int32_t id, bool all)
{
	size_t count = 0;

	for (size_t n = 0; n < disks.count; n++)
		count += disks.at[n]->node.id == id && (all || disks.at[n]->folders.count);
	return count;
}

static void say_what_is_unseen(const struct basis *b, const struct disk *disk, struct findings *f)
{
	const struct disk_list disks = b->check->disks;
	const size_t given = count_directories(disks, disk->node.id, true);

	if (disk->folders.count && b->doubt.code != KMETA_SOUND)
		check_broker_add(f, KMETA_NOT_CHECKED, disk, "",
		                 PARTITIONS_UNSEEN " against the state: %.150s", b->doubt.message);
	if (!disk->in_state.is_broker || disk != disk_list_find(disks, disk->node.id))
		return;
	if (!count_directories(disks, disk->node.id, false) && disk->in_state.is_copy)
		check_broker_add(f, KMETA_NOT_CHECKED, disk, "",
		                 PARTITIONS_UNSEEN ": none are here");
	else if (given < disk->in_state.directories)
		check_broker_add(f, KMETA_NOT_CHECKED, disk, "",
		                 PARTITIONS_UNSEEN " in %zu of the broker's %zu log directories",
		                 disk->in_state.directories - given, disk->in_state.directories);
}

static bool has_lost_topics(const struct basis *b, const struct disk *disk)
{
	const struct replicas *r = b->replicas;

	for (const struct replica *at = r->at; at && at < r->at + r->count; at++)
		if (at->disk == disk && (!b->log || may_have_records(at->folder)) &&
		    (b->state ? (at->is_used || at->folder->parts.suffix == KMETA_STRAY_NONE) &&
		                        is_lost_by_log(b, at)
		              : !b->log))
			return true;
	return false;
}

struct disk_findings {
	const struct disk *disk;
	struct findings *findings;
};

static void report_missing(void *context, const struct evidence_missing *missing)
{
	const struct disk_findings *to = context;
	const bool is_only =
		partition_numbers(missing->partition, PARTITION_REPLICAS).size == sizeof(int32_t);
	char name[NAME_MAX + sizeof("-2147483648")];

	snprintf(name, sizeof(name), "%.*s-%d", (int)missing->topic.size,
	         (const char *)missing->topic.data, missing->partition->id);
	check_broker_add(to->findings, KMETA_MISSING_PARTITION, to->disk, name,
	                 "it had records up to offset %lld, and its folder is gone: %s",
	                 (long long)missing->offset - 1,
	                 is_only ? "it has no other replica"
	                         : "if it leads with an empty log, the other replicas drop theirs");
}

static void judge_one_disk(const struct basis *b, const struct disk *disk, struct findings *f)
{
	const struct replicas *r = b->replicas;
	const int32_t rightful = disk->in_state.node.id;

	if (disk->node.id >= 0 && rightful >= 0 && rightful != disk->node.id) {
		check_broker_add(
			f, KMETA_OTHER_NODE_ID, disk, PROPERTIES_FILE,
			"it says node %d, but the log has this directory as that of node %d",
			disk->node.id, rightful);
		return;
	}
	for (size_t i = 0; i < r->count && b->doubt.code == KMETA_SOUND; i++)
		if (r->at[i].disk == disk)
			judge_one_folder(b, &r->at[i], f);
	if (b->state && b->doubt.code == KMETA_SOUND)
		evidence_find_missing(disk, b->state, b->check->disks, report_missing,
		                      &(struct disk_findings){ disk, f });
	say_what_is_unseen(b, disk, f);
}

enum kmeta_status partitions_check(const struct partitions_check *check, struct replicas *replicas,
                                   struct kmeta_finding *why)
{
	struct basis b = { .check = check, .replicas = replicas };
	bool room = !needs_state(check->disks) || find_basis(&b);

	for (size_t n = 0; room && n < check->disks.count; n++) {
		struct findings findings = { .limit = check->findings_limit };

		if (check->disks.at[n]->home)
			judge_one_disk(&b, check->disks.at[n], &findings);
		room = !findings.failed;
		check->tell(check->context, n, &findings, has_lost_topics(&b, check->disks.at[n]));
		findings_release(&findings);
	}
	kmeta_image_free(b.state);
	return room ? KMETA_OK : finding_memory(why);
}
