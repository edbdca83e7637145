/* SPDX-License-Identifier: Apache-2.0 */
/* events_turns.c: finds where the intervals of replicas, brokers, moves and throttles begin and end. */
#include "cluster/events/events_turns.h"

#include "cluster/state/health.h"
#include "cluster/state/settings.h"
#include "core/base/buffer.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

struct turn *turns_add(struct turns *t, enum interval_kind kind, enum turn_way way, int64_t time)
{
	if (!t->is_wanted)
		return NULL;
	if (!ARRAY_RESERVE(t->at, t->capacity, t->count + 1)) {
		t->failed = true;
		return NULL;
	}
	way = way == TURN_BEGIN && t->is_scanning ? TURN_FOUND : way;
	t->at[t->count] = (struct turn){ .time = time, .kind = (uint8_t)kind, .way = (uint8_t)way };
	return &t->at[t->count++];
}

void turns_drop_complete(struct turns *t)
{
	t->count -= t->complete;
	if (t->count)
		memmove(t->at, t->at + t->complete, t->count * sizeof(*t->at));
	t->complete = 0;
}

/* ---- partitions ---- */

enum { SYNC_ARRAYS = 1 << PARTITION_REPLICAS | 1 << PARTITION_ISR | 1 << PARTITION_ADDING };

struct turn *turns_add_partition(struct turns *t, enum interval_kind kind, bool begins,
                                 const struct partition *p, int64_t time)
{
	struct turn *turn = turns_add(t, kind, begins ? TURN_BEGIN : TURN_END, time);

	if (turn) {
		memcpy(turn->key.topic, p->topic->id, IMAGE_ID);
		turn->key.partition = p->id;
		turn->leader = p->leader;
	}
	return turn;
}

/* Nearly every record of a long log comes here. */
__attribute__((flatten)) static inline void add_replica_turn(struct turns *t,
                                                             const struct transition *change,
                                                             bool begins, int32_t broker,
                                                             int64_t time)
{
	struct turn *turn = turns_add_partition(t, INTERVAL_BEHIND, begins,
	                                        begins ? change->after : change->before, time);

	if (turn) {
		turn->key.broker = broker;
		turn->is_late = change->before && change->before->unknown & SYNC_ARRAYS;
	}
}

/* Returns the replicas of a partition if some may be known to be out of sync. */
static struct kmeta_bytes replicas_to_judge(const struct partition *p)
{
	if (!p || p->unknown & SYNC_ARRAYS || p->counts[PARTITION_REPLICAS] > JUDGED_REPLICAS ||
	    p->counts[PARTITION_ISR] >= p->counts[PARTITION_REPLICAS])
		return (struct kmeta_bytes){ 0 };
	return partition_numbers(p, PARTITION_REPLICAS);
}

static void compare_replicas(struct turns *t, const struct transition *change, bool begins,
                             int64_t time)
{
	const struct partition *p = begins ? change->after : change->before,
			       *other = begins ? change->before : change->after;
	const struct kmeta_bytes replicas = replicas_to_judge(p);

	FOR_EACH_BROKER (id, replicas) {
		if (partition_misses(p, id) &&
		    !(other && wire_has32(replicas_to_judge(other), id) &&
		      partition_misses(other, id)))
			add_replica_turn(t, change, begins, id, time);
	}
}

static bool has_running_move(const struct partition *p)
{
	return p && partition_is_moving(p);
}

/* A move that only removes replicas, or whose targets are in sync, ends without having begun. */
static void compare_moves(struct turns *t, const struct transition *change, int64_t time)
{
	const bool was = has_running_move(change->before), is = has_running_move(change->after);
	const bool has_moved =
		change->move != KMETA_CAUSE_OTHER && change->move != KMETA_CAUSE_REPLICAS_REORDERED;
	const struct partition *p = change->after ? change->after : change->before;
	struct turn *turn = p && (was != is || (has_moved && !is))
	                            ? turns_add_partition(t, INTERVAL_MOVE, is, p, time)
	                            : NULL;

	if (turn)
		turn->outcome = (uint8_t)change->move;
}

/* True for most records of a long log: the change itself tells which replica left or joined, if any. */
static bool is_plain_change(const struct transition *change)
{
	return change->before && change->after && change->move == KMETA_CAUSE_OTHER &&
	       !(change->before->unknown & SYNC_ARRAYS) &&
	       !change->before->counts[PARTITION_ADDING] &&
	       change->shrunk + change->grown <= (change->broker >= 0);
}

void turns_note_partition(struct turns *t, const struct transition *change, int64_t time)
{
	if (!t->is_wanted)
		return;
	if (!is_plain_change(change)) {
		compare_moves(t, change, time);
		compare_replicas(t, change, false, time);
		compare_replicas(t, change, true, time);
	} else if (change->shrunk || change->grown) {
		add_replica_turn(t, change, change->shrunk, change->broker, time);
	}
}

/* ---- brokers ---- */

/* The caller releases the fields. False: out of memory. */
static bool decode_known(struct turns *t, const struct item *item, struct kmeta_fields *fields)
{
	struct kmeta_finding ignored;
	const bool is_decoded = item_decode(item, fields, &ignored) == KMETA_OK;

	if (is_decoded)
		partial_strip(fields, item->kind, item->unknown);
	t->failed |= !is_decoded;
	return is_decoded;
}

static enum broker_service service_in(const struct kmeta_fields *broker)
{
	const int64_t fenced = fields_integer(broker, "fenced", -1);

	if (fenced > 0)
		return SERVICE_FENCED;
	if (fields_integer(broker, "inControlledShutdown", 0))
		return SERVICE_STOPPING;
	return fenced ? SERVICE_UNKNOWN : SERVICE_RUNNING;
}

enum broker_service turns_service_of(struct turns *t, const struct kmeta_image *image, int32_t id)
{
	const struct item *item = image_node(image, KMETA_BROKER, id);
	struct kmeta_fields fields = { 0 };
	const enum broker_service service =
		item && decode_known(t, item, &fields) ? service_in(&fields) : SERVICE_NONE;

	kmeta_fields_release(&fields);
	return service;
}

bool turns_is_new_broker(const struct kmeta_image *image, int32_t id, bool is_first_registration)
{
	const struct item *item = image_node(image, KMETA_BROKER, id);
	const bool has_whole_past =
		!image->past.has_base && !image->is_partial && !image->rewound.snapshot;

	return (is_first_registration ||
	        (has_whole_past && item && !item->past.fenced_time && !item->past.was_unfenced)) &&
	       !image_has_replica(image, id);
}

/* A broker is fenced from its first registration on, but has not been in service yet. */
void turns_note_broker(struct turns *t, int32_t id, enum broker_service before,
                       enum broker_service after, int64_t time)
{
	static const struct {
		enum interval_kind kind;
		enum broker_service from;
	} rows[] = { { INTERVAL_AWAY, SERVICE_STOPPING }, { INTERVAL_FENCED, SERVICE_FENCED } };

	for (size_t i = 0; before != SERVICE_NONE && i < COUNT(rows); i++) {
		const bool was = before >= rows[i].from, is = after >= rows[i].from;
		struct turn *turn =
			was != is ? turns_add(t, rows[i].kind, is ? TURN_BEGIN : TURN_END, time)
				  : NULL;

		if (turn) {
			turn->key.broker = id;
			turn->is_late = before == SERVICE_UNKNOWN;
		}
	}
}

/* ---- throttles ---- */

static void add_throttle_turn(struct turns *t, struct kmeta_bytes resource, struct kmeta_bytes name,
                              bool begins, int64_t time)
{
	const uint64_t hashes[] = { table_hash((uintptr_t)t, resource.data, resource.size),
		                    table_hash((uintptr_t)t, name.data, name.size) };
	struct turn *turn = turns_add(t, INTERVAL_THROTTLE, begins ? TURN_BEGIN : TURN_END, time);

	if (turn)
		memcpy(turn->key.topic, hashes, sizeof(hashes));
}

void turns_note_config(struct turns *t, const struct kmeta_fields *config, int64_t time)
{
	const struct kmeta_bytes name = fields_bytes(config, "name");

	if (config_is_throttle(name))
		add_throttle_turn(t, fields_bytes(config, "resourceName"), name,
		                  fields_bytes(config, "value").size, time);
}

void turns_note_deletion(struct turns *t, const struct kmeta_image *image,
                         const struct topic *topic, int64_t time)
{
	static const char *const names[] = { "leader." THROTTLED "replicas",
		                             "follower." THROTTLED "replicas" };

	for (size_t i = 0; i < COUNT(names); i++)
		if (image_config(image, RESOURCE_TOPIC, topic_name(topic), names[i]))
			add_throttle_turn(t, topic_name(topic), bytes_of(names[i]), false, time);
}

/* ---- a state ---- */

static void scan_broker_service(struct turns *t, const struct kmeta_image *image,
                                const struct kmeta_fields *fields, int64_t time)
{
	const enum broker_service service = service_in(fields);
	const int32_t id = (int32_t)fields_integer(fields, "brokerId", -1);
	const bool is_new = service == SERVICE_FENCED && turns_is_new_broker(image, id, false);

	turns_note_broker(t, id, is_new ? SERVICE_NONE : SERVICE_RUNNING, service, time);
}

void turns_scan(struct turns *t, const struct kmeta_image *image, int64_t time)
{
	struct kmeta_fields fields = { 0 };

	FOR_EACH_VALUE (const struct item, item, &image->items) {
		if (item->kind == KMETA_BROKER && decode_known(t, item, &fields))
			scan_broker_service(t, image, &fields, time);
		else if (item->kind == KMETA_CONFIG && !item->unknown &&
		         config_is_throttle(item_setting(item).name) &&
		         decode_known(t, item, &fields) && fields_bytes(&fields, "value").size)
			turns_note_config(t, &fields, time);
	}
	kmeta_fields_release(&fields);
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		FOR_EACH_PARTITION (p, topic)
			if (replicas_to_judge(p).size || has_running_move(p))
				turns_note_partition(
					t,
					&(struct transition){ .move = KMETA_CAUSE_OTHER,
				                              .after = p },
					time);
}
