/* SPDX-License-Identifier: Apache-2.0 */
/*
 * clearance.c: holds a stopped node's disks against the state of the running quorum. The node's own log
 * is outdated, so that state alone says which replicas the node has.
 */
#include "diagnose/quorum/clearance.h"

#include <stdio.h>
#include <stdlib.h>

#include "cluster/state/health.h"
#include "cluster/state/settings.h"
#include "cluster/state/walk.h"
#include "core/base/finding.h"
#include "core/record/decode.h"
#include "diagnose/node/guard.h"
#include "diagnose/quorum/acceptance.h"

#define REASON(why, ...) finding_set(why, KMETA_NOT_CHECKED, __VA_ARGS__)

/* ---- which node, and which cluster ---- */

bool quorum_has_clean_shutdown_file(const struct quorum *q)
{
	FOR_EACH_DISK (disk, q->disks)
		if (disk->folders.was_shut_down)
			return true;
	return false;
}

static int32_t stopped_node(const struct quorum *q)
{
	const struct config *config = quorum_config(q, q->disks.at[0]);

	FOR_EACH_DISK (disk, q->disks)
		if (disk->node.id >= 0)
			return disk->node.id;
	return config ? config->node : -1;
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

static bool can_be_cleared(const struct quorum *q, const char *addresses, struct kmeta_finding *why)
{
	const struct config *config = quorum_config(q, q->disks.at[0]);
	const struct folder *incomplete = quorum_find_lost_segments(q, NULL);

	if (quorum_is_only_voter(q))
		REASON(why,
		       "this node takes itself for the only voter, so it would not join that quorum");
	else if (incomplete)
		REASON(why, "%s lacks segments before its end, which no leader sends again",
		       incomplete->name);
	else if (stopped_node(q) < 0 ||
	         (!clearance_cluster(q) &&
	          !(config && is_configured_quorum(config, bytes_of(addresses)))))
		REASON(why,
		       "the node and its cluster are unknown. Format it first, or pass a config "
		       "that has its node.id and these controllers");
	else
		return true;
	return false;
}

/* The only voter has no quorum to ask, and a controller has no replicas to lose. */
static bool can_be_compared(const struct quorum *q, struct kmeta_finding *why)
{
	if (quorum_is_only_voter(q) || q->asked->verifying.roles == 1u << KMETA_AS_CONTROLLER)
		return false;
	if (!q->state)
		REASON(why, "this node has no metadata log");
	return q->state;
}

/* An unformatted volume has no cluster ID, so no leader proves that its cluster exists. */
bool clearance_begin(struct clearance *c, const struct quorum *q, const char *addresses)
{
	c->is_needed = c->shows_loss;
	c->is_accepted = c->is_needed && acceptance_is_among(q, 0, c->codes, c->now);
	if (!addresses || (c->is_accepted && !clearance_cluster(q)))
		return false;
	return c->is_needed ? can_be_cleared(q, addresses, &c->why) : can_be_compared(q, &c->why);
}

/* ---- brokers ---- */

struct registration {
	int64_t epoch; /* -1: there is none, or it cannot be decoded */
	bool is_fenced, is_shutting_down;
	bool has_directory; /* the one that was asked for is online */
};

/* "state" and "directory" may be NULL. One that cannot be decoded is not fenced, and has no directory. */
static struct registration registration_of(const struct kmeta_image *state, int32_t broker,
                                           const uint8_t *directory)
{
	const struct item *item = state ? image_node(state, KMETA_BROKER, broker) : NULL;
	struct registration r = { .epoch = -1, .is_fenced = !item };
	struct kmeta_finding ignored;
	struct kmeta_fields fields = { 0 };

	if (item && item_decode(item, &fields, &ignored) == KMETA_OK)
		r = (struct registration){ fields_integer(&fields, "brokerEpoch", -1),
			                   fields_integer(&fields, "fenced", 1),
			                   fields_integer(&fields, "inControlledShutdown", 0),
			                   health_has_directory(fields_bytes(&fields, "logDirs"),
			                                        directory) };
	kmeta_fields_release(&fields);
	return r;
}

/* One look at the quorum's state. */
struct comparison {
	const struct quorum *q;
	const struct kmeta_image *live;
	int32_t node;
	struct registration own, current; /* in the node's log, and in the quorum's */
	bool was_shut_down;
	struct byte_set accepted; /* the partitions that a code for the disks alone covers */
};

/* ---- old copies ---- */

static bool has_registered_since(const struct comparison *m)
{
	return m->q->state && m->current.epoch > m->own.epoch;
}

/* Only a broker that has caught up with its registration can enter a controlled shutdown. */
static bool has_missed_shutdown(const struct comparison *m)
{
	return m->current.is_shutting_down &&
	       (has_registered_since(m) || (m->current.epoch == m->own.epoch &&
	                                    !m->own.is_shutting_down && !m->was_shut_down));
}

/*
 * A broker that dies in its start leaves a later registration too. Its fencing raises a leader epoch
 * once, whereas a run as leader takes an election and another fencing.
 */
static bool may_be_outdated(const struct comparison *m, const struct partition *p)
{
	const struct partition *known;

	if (has_missed_shutdown(m))
		return true;
	if (!has_registered_since(m) || !replica_may_lead(p, m->node))
		return false;
	known = image_partition(m->q->state, image_topic(m->q->state, p->topic->id), p->id);
	return (int64_t)p->leader_epoch - (known ? known->leader_epoch : -1) >= 2;
}

/* ---- who leads ---- */

static bool has_other_leader(const struct comparison *m, const struct partition *p)
{
	const struct registration leader = registration_of(m->live, p->leader, NULL);

	return p->leader != m->node && leader.epoch >= 0 && !leader.is_fenced;
}

/* True if an unclean election would take this replica. */
static bool is_live_replica(const struct comparison *m, const struct partition *p, int32_t broker)
{
	struct partition_room room;
	const uint8_t *directory;
	struct registration r;

	if (!partition_finds_replica(p, broker, &room, &directory))
		return false;
	r = registration_of(m->live, broker, directory);
	return !r.is_fenced && !r.is_shutting_down && r.has_directory;
}

/*
 * Kafka drops a broker from the ELR when it registers after an unclean stop, and elects the last known
 * leader once the ELR is empty. The controller's server.properties may allow unclean elections, which
 * no log shows: only a live replica that does not lead proves that they are off.
 */
static bool cannot_be_elected(const struct comparison *m, const struct partition *p)
{
	bool has_live = false, awaits_other = false;

	if (partition_lists(p, PARTITION_ISR, m->node) ||
	    partition_lists(p, PARTITION_LAST_KNOWN_ELR, m->node) ||
	    (m->was_shut_down && partition_lists(p, PARTITION_ELR, m->node)) ||
	    topic_elects_unclean(m->live, m->q->asked->configs, topic_name(p->topic)))
		return false;
	FOR_EACH_BROKER (broker, partition_numbers(p, PARTITION_REPLICAS)) {
		has_live |= broker != m->node && is_live_replica(m, p, broker);
		awaits_other |= broker != m->node && replica_may_lead(p, broker);
	}
	return has_live && awaits_other;
}

/* ---- the partitions ---- */

struct dependents {
	size_t count;
	struct kmeta_bytes topic; /* of the first */
	int32_t partition;
	uint64_t hash;
	bool has_unaccepted;
};

static uint64_t hash_partition(struct kmeta_bytes topic, int32_t partition)
{
	return table_hash(table_hash(0, &partition, sizeof(partition)), topic.data, topic.size);
}

static void add_dependent(const struct comparison *m, struct dependents *d,
                          struct kmeta_bytes topic, int32_t partition)
{
	const uint64_t hash = hash_partition(topic, partition);

	if (!d->count++) {
		d->topic = topic;
		d->partition = partition;
	}
	d->hash += hash;
	d->has_unaccepted |= !byte_set_has(&m->accepted, bytes_at(&hash, sizeof(hash)));
}

/* A refusal without the quorum names these in its findings. An empty node has none. */
static void accept_named_partitions(struct comparison *m)
{
	FOR_EACH_REPLICA (at, &m->q->replicas) {
		const uint64_t hash = hash_partition(at->topic, at->partition);

		if (at->code != KMETA_SOUND)
			byte_set_add(&m->accepted, bytes_at(&hash, sizeof(hash)));
	}
}

/* No other disk can have the unflushed records of an only replica. */
static bool may_lack_records(const struct comparison *m, const struct partition *p)
{
	const struct objection own = guard_look(&m->q->replicas, m->q->disks, p, m->node);

	return !own.folder ||
	       (folders_show_loss(&own.disk->folders, own.folder) &&
	        (p->counts[PARTITION_REPLICAS] > 1 || !folder_has_all_flushed(own.folder)));
}

/* Kafka makes an empty folder beside a stray, and resets the watermark that would show the loss. */
static bool is_replaced_by_empty(const struct comparison *m, const struct partition *p)
{
	const struct folder *own = guard_look(&m->q->replicas, m->q->disks, p, m->node).folder;

	return own && !folder_has_records(own);
}

/* A quorum that has forgotten the broker may have lost the topic too, and not deleted it. */
static bool may_drop_only_copy(const struct comparison *m, const struct folder *folder)
{
	const struct topic *topic = folder->has_id
	                                    ? image_topic(m->live, folder->topic_id)
	                                    : image_topic_named(m->live, folder->parts.topic);
	const struct partition *p = image_partition(m->live, topic, folder->parts.partition);
	const bool is_stray = folder->parts.suffix == KMETA_STRAY_MARKED;

	if (!folder_has_records(folder))
		return false;
	if (!p)
		return !is_stray && !image_node(m->live, KMETA_BROKER, m->node);
	return !has_other_leader(m, p) &&
	       (partition_lists(p, PARTITION_REPLICAS, m->node) ? is_replaced_by_empty(m, p)
	                                                        : !is_stray);
}

/* False: out of memory. */
static bool find_dependents(const struct comparison *m, bool shows_loss, struct dependents *only,
                            struct dependents *others)
{
	size_t count;
	const struct topic **topics = walk_topics(m->live, &count);

	if (!topics)
		return false;
	for (size_t n = 0; n < count; n++)
		FOR_EACH_PARTITION (p, topics[n])
			if (partition_lists(p, PARTITION_REPLICAS, m->node) &&
			    ((shows_loss && may_lack_records(m, p)) || may_be_outdated(m, p)) &&
			    !has_other_leader(m, p) && !cannot_be_elected(m, p))
				add_dependent(m, p->counts[PARTITION_REPLICAS] > 1 ? others : only,
				              topic_name(p->topic), p->id);
	free(topics);
	FOR_EACH_DISK (disk, m->q->disks)
		FOR_EACH_IN (const struct folder, folder, &disk->folders)
			if (shows_loss && may_drop_only_copy(m, folder))
				add_dependent(m, others, folder->parts.topic,
				              folder->parts.partition);
	return true;
}

/* ---- the quorum ---- */

/* A later leader drops only what was never committed, but the same one has all that it ever sent. */
static bool is_behind_node(const struct comparison *m)
{
	const struct kmeta_info *own = quorum_newest_log(m->q);
	const struct kmeta_moment end = kmeta_image_moment(m->live);

	return own && own->end_offset > 0 &&
	       (end.epoch < own->last_epoch ||
	        (end.epoch == own->last_epoch && end.end_offset < own->end_offset));
}

/* Its start script may format it with --standalone. */
static bool may_start_second_quorum(const struct comparison *m)
{
	return kmeta_image_quorum(m->live).kraft_version > 0 && !quorum_newest_log(m->q) &&
	       m->q->asked->verifying.roles != 1u << KMETA_AS_BROKER &&
	       quorum_find_empty_directory(m->q);
}

/* ---- objections, and the codes for them ---- */

/*
 * A refusal names the first objection that stands. Its code covers that one and those before it, so one
 * code is always enough, and any later objection is left to the quorum.
 */
static void raise_objection(struct clearance *c, const struct quorum *q, uint64_t *scope,
                            uint64_t hash, enum clearance_answer answer, const char *reason)
{
	*scope = table_hash(*scope + answer, &hash, sizeof(hash));
	if (acceptance_is_among(q, *scope, c->codes, c->now)) {
		c->answer = CLEARANCE_GIVEN;
		c->is_accepted = true;
	} else if (c->answer == CLEARANCE_GIVEN && reason) {
		c->answer = answer;
		c->scope = *scope;
		REASON(&c->why, "%s", reason);
	}
}

static void object_to_quorum(struct clearance *c, const struct comparison *m, uint64_t *scope,
                             int32_t leader)
{
	const char *const reason =
		leader < 0          ? "its leader is unknown"
		: leader == m->node ? "its leader has this node's ID"
		: may_start_second_quorum(m)
			? "a controller of a dynamic quorum must be formatted before this check"
			: NULL;

	if (reason)
		raise_objection(c, m->q, scope, hash_partition(bytes_of(reason), 0),
		                CLEARANCE_REFUSED, reason);
	else if (is_behind_node(m))
		raise_objection(c, m->q, scope, 0, CLEARANCE_NOT_YET,
		                "its log ends before that of this node");
}

static void object_to_partitions(struct clearance *c, const struct quorum *q, uint64_t *scope,
                                 const struct dependents *d, enum clearance_answer answer)
{
	char more[sizeof(" and 18446744073709551615 more")] = "", reason[sizeof(c->why.message)];

	if (!d->count)
		return;
	if (d->count > 1)
		snprintf(more, sizeof(more), " and %zu more", d->count - 1);
	snprintf(reason, sizeof(reason), "%s %.*s-%d%s",
	         answer == CLEARANCE_ONLY_REPLICAS ? "this broker had the only replica of"
	                                           : "no other live broker leads",
	         BYTES_ARGS(d->topic), d->partition, more);
	c->is_accepted |= !d->has_unaccepted;
	raise_objection(c, q, scope, d->hash, answer, d->has_unaccepted ? reason : NULL);
}

/* Until the broker is fenced, the state does not show who will lead in its place. */
static void judge_live_state(struct clearance *c, const struct comparison *m, int32_t leader)
{
	struct dependents only = { 0 }, others = { 0 };
	uint64_t scope = 0;

	if (m->accepted.failed || !find_dependents(m, c->shows_loss, &only, &others)) {
		finding_memory(&c->why);
		clearance_miss(c, m->q, true);
		return;
	}
	c->answer = CLEARANCE_GIVEN;
	c->is_accepted = false;
	c->is_needed |=
		only.count || others.count || (has_registered_since(m) && !m->current.is_fenced);
	if (!c->is_needed)
		return;
	object_to_quorum(c, m, &scope, leader);
	object_to_partitions(c, m->q, &scope, &only, CLEARANCE_ONLY_REPLICAS);
	if (m->current.is_fenced) {
		object_to_partitions(c, m->q, &scope, &others, CLEARANCE_NOT_YET);
	} else if (c->answer == CLEARANCE_GIVEN) {
		c->answer = CLEARANCE_NOT_YET;
		c->scope = NO_CODE;
		REASON(&c->why, "broker %d is not fenced yet", m->node);
	}
}

static void compare_with(struct clearance *c, const struct quorum *q,
                         const struct kmeta_image *live, int32_t leader)
{
	const int32_t node = stopped_node(q);
	struct comparison m = { .q = q,
		                .live = live,
		                .node = node,
		                .own = registration_of(q->state, node, NULL),
		                .current = registration_of(live, node, NULL),
		                .was_shut_down = quorum_has_clean_shutdown_file(q) };

	if (c->shows_loss && acceptance_is_among(q, 0, c->codes, c->now))
		accept_named_partitions(&m);
	judge_live_state(c, &m, leader);
	byte_set_release(&m.accepted);
}

/* A leader proves that the cluster is not new, so the code for the disks alone does not stand in for its state. */
void clearance_miss(struct clearance *c, const struct quorum *q, bool has_leader)
{
	c->answer = has_leader ? CLEARANCE_UNREAD : CLEARANCE_NO_LEADER;
	if (!has_leader)
		return;
	c->scope = CLEARANCE_UNREAD;
	c->is_accepted = c->is_needed && acceptance_is_among(q, c->scope, c->codes, c->now);
	if (c->is_accepted)
		c->answer = CLEARANCE_GIVEN;
}

void clearance_judge(struct clearance *c, const struct quorum *q, const char *copy)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .strict = true,
		                                    .dialect = q->asked->verifying.dialect,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	struct kmeta_image *live = NULL;
	struct disk *disk = NULL;

	if (disk_open(&disk, copy, &c->why) == KMETA_OK &&
	    kmeta_image_load(&live, copy, (struct kmeta_point){ .kind = KMETA_POINT_END }, &options,
	                     &c->why) == KMETA_OK)
		compare_with(c, q, live, disk->backup_leader);
	else
		clearance_miss(c, q, true);
	kmeta_image_free(live);
	disk_free(disk);
}
