/* SPDX-License-Identifier: Apache-2.0 */
/*
 * clearance.c: holds a stopped node's disks against the state of the running quorum. The node's own log
 * is outdated, so that state alone says which replicas the node has.
 */
#include "diagnose/quorum/clearance.h"

#include <stdio.h>
#include <stdlib.h>

#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "diagnose/node/guard.h"

#define REASON(why, ...) finding_set(why, KMETA_NOT_CHECKED, __VA_ARGS__)

/* ---- which node, and which cluster ---- */

static const struct config *config_of(const struct quorum *q)
{
	return configs_of_address(q->asked->configs, q->at[0]->address);
}

static int32_t stopped_node(const struct quorum *q)
{
	FOR_EACH_DISK (disk, q->disks)
		if (disk->node.id >= 0)
			return disk->node.id;
	return config_of(q) ? config_of(q)->node : -1;
}

const char *clearance_cluster(const struct quorum *q)
{
	FOR_EACH_DISK (disk, q->disks)
		if (*disk->node.cluster_id)
			return disk->node.cluster_id;
	return NULL;
}

/* Takes HOST:PORT from a list in which ID@ may come first. */
static struct kmeta_bytes next_address(struct kmeta_bytes *list)
{
	struct kmeta_bytes address = config_part(list, ',');
	const struct kmeta_bytes first = config_part(&address, '@');

	return address.size ? address : first;
}

static bool lists_address(struct kmeta_bytes list, struct kmeta_bytes address)
{
	while (list.size)
		if (config_is_word(next_address(&list), address))
			return true;
	return false;
}

/* Without a cluster ID, only the config says which quorum the node will join. */
static bool is_configured_quorum(const struct config *config, struct kmeta_bytes addresses)
{
	const struct kmeta_bytes own = config_value(
		&config->text, config->lacks_voters ? "controller.quorum.bootstrap.servers"
						    : "controller.quorum.voters");

	while (addresses.size)
		if (!lists_address(own, next_address(&addresses)))
			return false;
	return true;
}

bool clearance_is_possible(const struct quorum *q, const char *addresses, struct kmeta_finding *why)
{
	const struct folder *incomplete = quorum_find_lost_segments(q, NULL);

	if (quorum_is_only_voter(q))
		REASON(why,
		       "this node takes itself for the only voter, so it would not join that quorum");
	else if (incomplete)
		REASON(why, "%s lacks segments before its end, which no leader sends again",
		       incomplete->name);
	else if (stopped_node(q) < 0 ||
	         (!clearance_cluster(q) &&
	          !(config_of(q) && is_configured_quorum(config_of(q), bytes_of(addresses)))))
		REASON(why,
		       "the node and its cluster are unknown. Format it first, or pass a config "
		       "that has its node.id and these controllers");
	else
		return true;
	return false;
}

/* ---- the partitions ---- */

struct dependents {
	size_t count;
	struct kmeta_bytes topic; /* of the first */
	int32_t partition;
};

static void add_dependent(struct dependents *d, struct kmeta_bytes topic, int32_t partition)
{
	if (!d->count++)
		*d = (struct dependents){ 1, topic, partition };
}

/* "if_unknown" is the answer for a registration that cannot be decoded. */
static bool is_unfenced(const struct kmeta_image *live, int32_t broker, bool if_unknown)
{
	const struct item *item = image_node(live, KMETA_BROKER, broker);
	struct kmeta_finding ignored;
	struct kmeta_fields fields = { 0 };
	const bool is = item && (item_decode(item, &fields, &ignored) == KMETA_OK
	                                 ? !fields_integer(&fields, "fenced", 1)
	                                 : if_unknown);

	kmeta_fields_release(&fields);
	return is;
}

static bool has_other_leader(const struct kmeta_image *live, const struct partition *p,
                             int32_t node)
{
	return p->leader != node && is_unfenced(live, p->leader, false);
}

/* No other disk can have the unflushed records of an only replica. */
static bool may_lack_records(const struct quorum *q, const struct partition *p, int32_t node)
{
	const struct objection own = guard_look(&q->replicas, q->disks, p, node);

	return !own.folder ||
	       (folders_show_loss(&own.disk->folders, own.folder) &&
	        (p->counts[PARTITION_REPLICAS] > 1 || !folder_has_all_flushed(own.folder)));
}

/* False: out of memory. */
static bool find_lacking(const struct quorum *q, const struct kmeta_image *live, int32_t node,
                         struct dependents *d)
{
	size_t count;
	const struct topic **topics = walk_topics(live, &count);

	if (!topics)
		return false;
	for (size_t n = 0; n < count; n++)
		FOR_EACH_PARTITION (p, topics[n])
			if (partition_lists(p, PARTITION_REPLICAS, node) &&
			    may_lack_records(q, p, node) && !has_other_leader(live, p, node))
				add_dependent(d, topic_name(p->topic), p->id);
	free(topics);
	return true;
}

/* Kafka makes an empty folder beside a stray, and resets the watermark that would show the loss. */
static bool is_replaced_by_empty(const struct quorum *q, const struct partition *p, int32_t node)
{
	const struct folder *own = guard_look(&q->replicas, q->disks, p, node).folder;

	return own && !folder_has_records(own);
}

/* A quorum that has forgotten the broker may have lost the topic too, and not deleted it. */
static bool may_drop_only_copy(const struct quorum *q, const struct kmeta_image *live,
                               const struct folder *folder, int32_t node)
{
	const struct topic *topic = folder->has_id ? image_topic(live, folder->topic_id)
	                                           : image_topic_named(live, folder->parts.topic);
	const struct partition *p =
		topic ? image_partition(live, topic, folder->parts.partition) : NULL;
	const bool is_stray = folder->parts.suffix == KMETA_STRAY_MARKED;

	if (!folder_has_records(folder))
		return false;
	if (!p)
		return !is_stray && !image_node(live, KMETA_BROKER, node);
	return !has_other_leader(live, p, node) &&
	       (partition_lists(p, PARTITION_REPLICAS, node) ? is_replaced_by_empty(q, p, node)
	                                                     : !is_stray);
}

static enum clearance judge_partitions(const struct quorum *q, const struct kmeta_image *live,
                                       int32_t node, struct kmeta_finding *why)
{
	struct dependents d = { 0 };
	char more[sizeof(" and 18446744073709551615 more")] = "";

	if (!find_lacking(q, live, node, &d)) {
		finding_memory(why);
		return CLEARANCE_REFUSED;
	}
	FOR_EACH_DISK (disk, q->disks)
		FOR_EACH_IN (const struct folder, folder, &disk->folders)
			if (may_drop_only_copy(q, live, folder, node))
				add_dependent(&d, folder->parts.topic, folder->parts.partition);
	if (!d.count)
		return CLEARANCE_GIVEN;
	if (d.count > 1)
		snprintf(more, sizeof(more), " and %zu more", d.count - 1);
	REASON(why, "no other live broker leads %.*s-%d%s", BYTES_ARGS(d.topic), d.partition, more);
	return CLEARANCE_NOT_YET;
}

/* ---- the quorum ---- */

/* A later leader drops only what was never committed, but the same one has all that it ever sent. */
static bool is_behind_node(const struct quorum *q, const struct kmeta_image *live)
{
	const struct kmeta_info *own = quorum_newest_log(q);
	const struct kmeta_moment end = kmeta_image_moment(live);

	return own && own->end_offset > 0 &&
	       (end.epoch < own->last_epoch ||
	        (end.epoch == own->last_epoch && end.end_offset < own->end_offset));
}

/* Its start script may format it with --standalone. */
static bool may_start_second_quorum(const struct quorum *q, const struct kmeta_image *live)
{
	return kmeta_image_quorum(live).kraft_version > 0 && !quorum_newest_log(q) &&
	       q->asked->verifying.roles != 1u << KMETA_AS_BROKER && quorum_find_empty_directory(q);
}

static enum clearance judge_live_state(const struct quorum *q, const struct kmeta_image *live,
                                       int32_t leader, struct kmeta_finding *why)
{
	const int32_t node = stopped_node(q);

	if (leader < 0 || leader == node) {
		REASON(why, leader < 0 ? "its leader is unknown" : "its leader has this node's ID");
		return CLEARANCE_REFUSED;
	}
	if (may_start_second_quorum(q, live)) {
		REASON(why, "a controller of a dynamic quorum must be formatted before this check");
		return CLEARANCE_REFUSED;
	}
	if (is_behind_node(q, live))
		REASON(why, "its log ends before that of this node");
	else if (is_unfenced(live, node, true))
		REASON(why, "broker %d is not fenced yet", node);
	else
		return judge_partitions(q, live, node, why);
	return CLEARANCE_NOT_YET;
}

enum clearance clearance_judge(const struct quorum *q, const char *copy, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .strict = true,
		                                    .dialect = q->asked->verifying.dialect,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	enum clearance clearance = CLEARANCE_NOT_YET;
	struct kmeta_image *live = NULL;
	struct disk *disk = NULL;

	if (disk_open(&disk, copy, why) == KMETA_OK &&
	    kmeta_image_load(&live, copy, (struct kmeta_point){ .kind = KMETA_POINT_END }, &options,
	                     why) == KMETA_OK)
		clearance = judge_live_state(q, live, disk->backup_leader, why);
	kmeta_image_free(live);
	disk_free(disk);
	return clearance;
}
