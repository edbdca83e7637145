/* SPDX-License-Identifier: Apache-2.0 */
/* lag.c: decides whether followers are out of sync by their own fault, or by their leader's. */
#include "cluster/state/lag.h"

#include "cluster/state/health.h"
#include "cluster/state/record_loss.h"
#include "cluster/state/walk.h"
#include "core/record/decode.h"

struct lag_broker {
	int32_t id;
	bool is_running;
	struct kmeta_bytes directories;       /* borrowed from the image */
	bool is_in_sync, leads, is_preferred; /* for any partition */

	/* As a follower. */
	size_t lagging_replicas, leaders_ahead;
	const struct lag_link *last_link;
	bool keeps_up; /* with some leader, in all its partitions */

	/* As a leader. "lost_running" leaves out the followers that are restarting. */
	size_t lost_followers, lost_running, lost_healthy, lost_replicas;
	bool keeps_follower; /* some follower keeps up with it */
};

/* The replicas of one follower that lag behind one leader. */
struct lag_link {
	struct lag_drop drop;
	struct lag_broker *leader, *follower;
	size_t replicas;
};

/* ---- brokers and links. NULL: there is none, or memory ran out ---- */

static struct lag_broker *find_lag_broker(const struct lag *lag, int32_t id)
{
	return map_find(&lag->brokers, MAP_KEY(id));
}

static struct lag_link *find_lag_link(const struct lag *lag, struct lag_drop drop)
{
	return map_find(&lag->links, MAP_KEY(drop));
}

static struct lag_broker *get_lag_broker(struct lag *lag, int32_t id)
{
	struct lag_broker *broker = map_get(&lag->brokers, MAP_KEY(id), sizeof(*broker));

	if (broker)
		broker->id = id;
	lag->failed |= !broker;
	return broker;
}

bool lag_add(struct lag *lag, struct lag_drop drop)
{
	struct lag_link *link = find_lag_link(lag, drop);
	const bool is_new = !link;

	if (is_new) {
		struct lag_broker *leader = get_lag_broker(lag, drop.leader),
				  *follower = get_lag_broker(lag, drop.follower);

		link = leader && follower ? map_get(&lag->links, MAP_KEY(drop), sizeof(*link))
		                          : NULL;
		lag->failed |= !link;
		if (!link)
			return false;
		link->drop = drop;
		link->leader = leader;
		link->follower = follower;
		leader->lost_followers++;
		follower->leaders_ahead++;
		follower->last_link = link;
	}
	link->replicas++;
	link->leader->lost_replicas++;
	link->follower->lagging_replicas++;
	return is_new;
}

/* ---- the rule ---- */

static bool is_main_lag(const struct lag_link *link)
{
	return 3 * link->replicas >= 2 * link->follower->lagging_replicas;
}

/* A broker gets its leaderships back only some minutes after it has caught up, or never. */
static bool is_restarting(const struct lag_link *link)
{
	const struct lag_broker *follower = link->follower;

	return follower->is_preferred && !follower->leads &&
	       !(follower->keeps_up && is_main_lag(link));
}

static bool does_well_elsewhere(const struct lag_link *link)
{
	return link->follower->is_in_sync && !is_restarting(link) &&
	       (link->follower->leaders_ahead < link->leader->lost_running || is_main_lag(link));
}

static bool blames_leader(const struct lag_link *link)
{
	return link && link->leader->lost_healthy > 1 && does_well_elsewhere(link);
}

/* Returns how many brokers were not known to be in sync before. */
static size_t note_in_sync(struct lag *lag, const struct partition *p)
{
	size_t found = 0;

	FOR_EACH_BROKER (id, partition_numbers(p, PARTITION_ISR)) {
		struct lag_broker *broker = find_lag_broker(lag, id);

		if (!broker)
			continue;
		found += broker->leaders_ahead && !broker->is_in_sync;
		broker->is_in_sync = true;
	}
	return found;
}

void lag_observe(struct lag *lag, const struct kmeta_image *image)
{
	size_t wanted = 0;
	bool has_suspect = false;

	FOR_EACH_VALUE (const struct lag_broker, broker, &lag->brokers.table) {
		wanted += broker->leaders_ahead && !broker->is_in_sync;
		has_suspect |= broker->lost_followers > 1;
	}
	FOR_EACH_VALUE (const struct topic, topic, &image->topics) {
		if (!has_suspect || !wanted)
			break;
		FOR_EACH_PARTITION (p, topic)
			wanted -= note_in_sync(lag, p);
	}
}

void lag_judge(struct lag *lag)
{
	FOR_EACH_VALUE (struct lag_broker, broker, &lag->brokers.table)
		broker->lost_running = broker->lost_healthy = 0;
	FOR_EACH_VALUE (const struct lag_link, link, &lag->links.table)
		link->leader->lost_running += !is_restarting(link);
	FOR_EACH_VALUE (const struct lag_link, link, &lag->links.table)
		link->leader->lost_healthy += does_well_elsewhere(link);
}

/* ---- a state ---- */

/* An unknown leader is stored as none, and unknown replicas as empty. */
static bool lacks_followers(const struct partition *p)
{
	return p->leader != NO_LEADER && p->counts[PARTITION_ISR] < p->counts[PARTITION_REPLICAS] &&
	       !(p->unknown & (1 << PARTITION_ISR | 1 << PARTITION_ADDING));
}

static bool any_lacks_followers(const struct kmeta_image *image)
{
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic)
			if (lacks_followers(p))
				return true;
	return false;
}

static void note_registered(struct lag *lag, const struct kmeta_fields *fields)
{
	struct lag_broker *broker =
		get_lag_broker(lag, (int32_t)fields_integer(fields, "brokerId", -1));

	if (!broker)
		return;
	broker->is_running = !fields_integer(fields, "fenced", 1) &&
	                     !fields_integer(fields, "inControlledShutdown", 0);
	broker->directories = fields_bytes(fields, "logDirs");
}

static void note_leaders(struct lag *lag, const struct partition *p)
{
	const struct kmeta_bytes replicas = partition_numbers(p, PARTITION_REPLICAS);
	struct lag_broker *leader = find_lag_broker(lag, p->leader),
			  *first = replicas.size && p->leader != NO_LEADER
	                                   ? find_lag_broker(lag, wire_at32(replicas, 0))
	                                   : NULL;

	if (leader)
		leader->leads = true;
	if (first)
		first->is_preferred = true;
}

static void note_keeping_up(struct lag *lag, const struct partition *p)
{
	const struct kmeta_bytes isr = partition_numbers(p, PARTITION_ISR);
	struct lag_broker *leader = find_lag_broker(lag, p->leader);

	if (!leader)
		return;
	FOR_EACH_BROKER (id, isr) {
		struct lag_broker *follower = find_lag_broker(lag, id);

		if (follower && follower != leader &&
		    !(follower->keeps_up && leader->keeps_follower) &&
		    !find_lag_link(lag, (struct lag_drop){ leader->id, follower->id }))
			follower->keeps_up = leader->keeps_follower = true;
	}
}

/* It takes a pass over all partitions, which a clear case does not need. */
static bool needs_to_know_who_keeps_up(const struct lag *lag)
{
	FOR_EACH_VALUE (const struct lag_link, link, &lag->links.table)
		if (is_main_lag(link) && !blames_leader(link))
			return true;
	return false;
}

static void add_missing_followers(struct lag *lag, const struct partition *p)
{
	struct partition_state state;
	struct partition_room room;

	partition_unpack(&state, p, &room);
	FOR_EACH_BROKER (id, brokers_to_judge(partition_numbers(p, PARTITION_REPLICAS))) {
		const struct lag_broker *broker =
			partition_misses(p, id) ? find_lag_broker(lag, id) : NULL;

		if (broker && broker->is_running &&
		    health_has_directory(broker->directories,
		                         directory_of_replica(&state, id).data))
			lag_add(lag, (struct lag_drop){ p->leader, id });
	}
}

void lag_judge_state(struct lag *lag, const struct kmeta_image *image)
{
	struct kmeta_finding ignored; /* out of memory */
	enum kmeta_status status;

	if (!any_lacks_followers(image))
		return;
	FOR_EACH_ENTITY (broker, image, KMETA_BROKER, &status, &ignored)
		note_registered(lag, broker.fields);
	lag->failed |= status != KMETA_OK;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic) {
			note_leaders(lag, p);
			if (lacks_followers(p))
				add_missing_followers(lag, p);
		}
	lag_observe(lag, image);
	lag_judge(lag);
	if (!needs_to_know_who_keeps_up(lag))
		return;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic)
			note_keeping_up(lag, p);
	lag_judge(lag);
}

/* ---- answers ---- */

bool lag_is_due_to_leader(const struct lag *lag, const struct partition *p)
{
	if (!lacks_followers(p))
		return false;
	FOR_EACH_BROKER (id, brokers_to_judge(partition_numbers(p, PARTITION_REPLICAS))) {
		const struct lag_drop drop = { p->leader, id };

		if (partition_misses(p, drop.follower) && blames_leader(find_lag_link(lag, drop)))
			return true;
	}
	return false;
}

bool lag_involves(const struct lag *lag, int32_t id)
{
	const struct lag_broker *broker = find_lag_broker(lag, id);

	return broker && (broker->leaders_ahead || broker->lost_followers);
}

int32_t lag_other_suspect(const struct lag *lag, int32_t follower)
{
	const struct lag_broker *broker = find_lag_broker(lag, follower);
	const struct lag_link *link =
		broker && broker->leaders_ahead == 1 ? broker->last_link : NULL;

	if (!link || blames_leader(link) || link->leader->keeps_follower ||
	    (link->leader->lost_followers == 1 && is_restarting(link)))
		return NO_LEADER;
	return link->drop.leader;
}

void lag_list_culprits(const struct lag *lag, struct node_set *leaders, struct node_set *followers)
{
	FOR_EACH_VALUE (const struct lag_link, link, &lag->links.table)
		if (link->drop.leader != NO_LEADER && blames_leader(link))
			node_set_add(leaders, link->drop.leader);
		else if (link->drop.leader != NO_LEADER ||
		         2 * link->replicas > link->leader->lost_replicas)
			node_set_add(followers, link->drop.follower);
	leaders->ids.failed |= lag->failed;
	node_set_sort(leaders);
	node_set_sort(followers);
}

void lag_release(struct lag *lag)
{
	map_release(&lag->brokers);
	map_release(&lag->links);
	*lag = (struct lag){ 0 };
}
