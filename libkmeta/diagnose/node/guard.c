/* SPDX-License-Identifier: Apache-2.0 */
/* guard.c: holds each replica that may lead against what any folder has acknowledged. */
#include "diagnose/node/guard.h"
#include "cluster/state/health.h"

#include <sys/param.h>

struct guarding {
	const struct replicas *given;
	struct disk_list disks;
	guard_tell *tell;
	void *context;
	size_t first, end; /* the folders with the current name */
	struct topic_storage storage;
	size_t count;
};

/* ---- what was acknowledged ---- */

int64_t guard_acknowledged(const struct replica *replica)
{
	const struct folder *folder = replica->folder;
	const struct offsets *all = &replica->disk->folders.watermarks;
	const int64_t watermark = all->is_whole
	                                  ? offsets_of(all, folder->parts.topic, replica->partition)
	                                  : INT64_MAX;
	const int64_t end = MIN(MAX(watermark, replica->other_watermark), folder->end.offset);

	if (replica->is_deleted || folder->parts.suffix != KMETA_STRAY_NONE)
		return 0;
	return end > folder->end.start && folder_has_records(folder) ? end : 0;
}

/*
 * Returns the folder of the topic that has most; with "lacking", of those that have what it lacks
 * before its end. NULL: none has any.
 */
static const struct replica *find_witness(const struct guarding *g, const uint8_t *topic_id,
                                          bool only_stopped, const struct folder *lacking)
{
	const struct replica *best = NULL;

	for (const struct replica *at = g->given->at + g->first; at < g->given->at + g->end; at++)
		if (!memcmp(at->topic_id, topic_id, IMAGE_ID) &&
		    !(only_stopped && disk_may_move_on(at->disk)) &&
		    guard_acknowledged(at) > (best ? guard_acknowledged(best) : 0) &&
		    (!lacking || (at->folder != lacking &&
		                  folder_lacks_records_of(lacking, at->folder,
		                                          guard_acknowledged(at), g->storage))))
			best = at;
	return best;
}

/* ---- what a replica has ---- */

/* A folder that cannot be read may have any id. */
static const struct folder *find_own_folder(const struct disk *disk, const struct partition *p)
{
	const struct folder *folder = folders_in_use(&disk->folders, topic_name(p->topic), p->id);

	return folder && (folder->error ||
	                  (folder->has_id && !memcmp(folder->topic_id, p->topic->id, IMAGE_ID)))
	               ? folder
	               : NULL;
}

/* Nobody knows which of two log directories stays, but a copy of one does not start. */
static bool replaces_folder(const struct objection *o, const struct disk *disk,
                            const struct folder *folder)
{
	return !o->folder ||
	       (folder->end.offset < o->folder->end.offset) == disk_is_beside(disk, o->disk);
}

struct objection guard_look(const struct replicas *given, struct disk_list disks,
                            const struct partition *partition, int32_t broker)
{
	struct objection o = { .partition = partition, .node = broker };
	bool is_shown = node_set_has(&given->shown, broker);

	FOR_EACH_DISK (disk, disks) {
		const struct folder *folder;
		bool is_here;

		if (disk->node.id != broker || !disk->home)
			continue;
		folder = find_own_folder(disk, partition);
		is_here = partition_is_on(partition, disk, false) && !disk_is_log_alone(disk);
		is_shown |= is_here;
		if (folder ? replaces_folder(&o, disk, folder)
		           : !o.folder && (is_here || !o.disk)) {
			o.disk = disk;
			o.folder = folder;
		}
	}
	o.is_unseen = o.folder ? o.folder->error || o.folder->end.offset < 0 : !is_shown;
	return o;
}

/* ---- the rule ---- */

static void object_to_start(struct guarding *g, const struct objection *o)
{
	g->count += !o->is_unseen && !o->is_best;
	if (g->tell)
		g->tell(g->context, o);
}

static bool is_best_replica(const struct guarding *g, const struct folder *folder)
{
	for (const struct replica *at = g->given->at + g->first; at < g->given->at + g->end; at++)
		if (at->is_used && folder_order(at->folder, folder, g->storage) > 0)
			return false;
	return true;
}

/* Running brokers are read one after the other, so one of them proves nothing against another. */
static void guard_replica(struct guarding *g, const struct partition *partition, int32_t broker)
{
	struct objection o = guard_look(g->given, g->disks, partition, broker);
	const bool is_running = o.disk && disk_may_move_on(o.disk);

	o.witness = find_witness(g, partition->topic->id, is_running, NULL);
	if (o.witness && o.folder && o.folder->end.offset >= guard_acknowledged(o.witness)) {
		o.lack = folder_lack(o.folder, g->storage);
		o.witness = range_is_empty(o.lack)
		                    ? NULL
		                    : find_witness(g, partition->topic->id, is_running, o.folder);
		o.is_best = o.witness && is_best_replica(g, o.folder);
	}
	if (o.witness)
		object_to_start(g, &o);
}

static void guard_partition(struct guarding *g, const struct kmeta_image *state,
                            const struct replica *witness)
{
	const struct partition *partition = replica_partition(state, witness);

	if (!partition) {
		object_to_start(g, &(struct objection){ .witness = witness });
		return;
	}
	FOR_EACH_BROKER (broker, partition_numbers(partition, PARTITION_REPLICAS))
		if (replica_may_lead(partition, broker))
			guard_replica(g, partition, broker);
}

size_t guard_check(const struct replicas *given, struct disk_list disks,
                   const struct kmeta_image *state, guard_tell *tell, void *context)
{
	struct guarding g = { .given = given, .disks = disks, .tell = tell, .context = context };

	for (; g.first < given->count; g.first = g.end) {
		g.end = replicas_of_partition(given, g.first);
		g.storage = replicas_storage(state, given->at + g.first, given->at + g.end);
		for (const struct replica *at = given->at + g.first; at < given->at + g.end; at++)
			if (guard_acknowledged(at) &&
			    at == find_witness(&g, at->topic_id, false, NULL))
				guard_partition(&g, state, at);
	}
	return g.count;
}
