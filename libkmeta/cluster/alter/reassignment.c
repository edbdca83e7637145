/* SPDX-License-Identifier: Apache-2.0 */
/* reassignment.c: chooses the partitions whose replicas can be moved, and says why others cannot. */
#include "cluster/alter/reassignment.h"

#include <stdlib.h>

#include "cluster/changes/certain.h"
#include "cluster/changes/diff.h"
#include "cluster/state/health.h"
#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/log/log_walk.h"
#include "core/print/json_writer.h"
#include "core/print/text_strings.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* A controller writes at most so many records for one request, and skips the other partitions. */
enum { MOST_REASSIGNED = 10000 };

#define REFUSAL "no reassignment was written: "

enum omission { OMIT_MISSING, OMIT_RECREATED, OMIT_MOVING };

struct omitted {
	const struct partition *partition; /* of the target */
	enum omission reason;
};

/* What the log says about the last move of a partition. */
struct move_start {
	bool is_adding, is_removing;
	int64_t offset; /* 0: the log lacks it */
};

struct planner {
	const struct reassignment_request *request;
	struct reassignment *result;
	struct kmeta_buffer entries; /* of the file */
	size_t moved;
	struct omitted *omitted;
	size_t omitted_count, omitted_capacity;
	struct map starts; /* by the address of a partition that is moving in the target */
	enum kmeta_status status;
	struct kmeta_finding *why;
};

static struct move_start *start_of_move(const struct planner *p, const struct partition *target)
{
	const uintptr_t address = (uintptr_t)target;

	return map_find(&p->starts, MAP_KEY(address));
}

static bool have_same_replicas(const struct reassignment_request *r, const struct partition *a,
                               const struct partition *b)
{
	static const enum partition_array arrays[] = { PARTITION_REPLICAS, PARTITION_ADDING,
		                                       PARTITION_REMOVING };

	for (size_t i = 0; i < COUNT(arrays); i++) {
		const unsigned bit = 1U << arrays[i];

		if ((a->unknown ^ b->unknown) & bit ||
		    (a->unknown & bit && !partial_share_unknown(r->from, r->to)) ||
		    !bytes_equal(partition_numbers(a, arrays[i]), partition_numbers(b, arrays[i])))
			return false;
	}
	return true;
}

/* ---- the file ---- */

static enum kmeta_status refuse_unknown(const struct planner *p, const struct kmeta_entity *entity,
                                        const char *state)
{
	return finding_refuse(
		p->why, KMETA_MISSING_RECORDS, nullptr,
		REFUSAL
		"the replicas of %.*s/%lld are unknown in the %s state; use a point from the "
		"oldest snapshot on, or select other topics with --topic",
		BYTES_ARGS(entity->topic_name),
		(long long)fields_integer(entity->fields, "partitionId", -1), state);
}

static enum kmeta_status add_to_file(struct planner *p, struct kmeta_bytes topic,
                                     const struct partition *target)
{
	const struct kmeta_bytes replicas = partition_numbers(target, PARTITION_REPLICAS);
	struct kmeta_buffer *out = &p->entries;

	FOR_EACH_BROKER (id, replicas) {
		if (!image_has_node(p->request->from, KMETA_BROKER, id))
			return finding_refuse(
				p->why, KMETA_BAD_ARGUMENT, nullptr,
				REFUSAL
				"%.*s/%d needs broker %d, which is not registered in the first "
				"state; start that broker, or leave the topic out with --not-topic",
				BYTES_ARGS(topic), target->id, id);
		if (health_is_fenced(image_node(p->request->from, KMETA_BROKER, id)))
			node_set_insert(&p->result->fenced, id);
	}
	if (++p->moved > MOST_REASSIGNED)
		return KMETA_OK;
	IN_OBJECT (out, nullptr) {
		member_bytes(out, "topic", topic);
		member_number(out, "partition", target->id);
		IN_ARRAY (out, "replicas")
			FOR_EACH_BROKER (id, replicas)
				member_number(out, nullptr, id);
	}
	return KMETA_OK;
}

static void put_reassignment_file(struct kmeta_buffer *out, struct kmeta_bytes entries)
{
	IN_JSON_LINE (out) {
		member_number(out, "version", 1);
		IN_ARRAY (out, "partitions")
			member_json(out, nullptr, entries);
	}
}

static enum kmeta_status omit(struct planner *p, const struct partition *target,
                              enum omission reason)
{
	const struct omitted omitted = { target, reason };
	const uintptr_t address = (uintptr_t)target;

	return ARRAY_APPEND(p->omitted, p->omitted_count, p->omitted_capacity, omitted) &&
	                       (reason != OMIT_MOVING ||
	                        map_get(&p->starts, MAP_KEY(address), sizeof(struct move_start)))
	               ? KMETA_OK
	               : finding_memory(p->why);
}

static bool knows_replicas(const struct partition *partition)
{
	return partition && !(partition->unknown & 1 << PARTITION_REPLICAS);
}

/* The change has a partition of the target, which a state without a base may not have met. */
static enum kmeta_status plan_partition(struct planner *p, const struct kmeta_change *change)
{
	const struct reassignment_request *r = p->request;
	const struct kmeta_entity *entity = change->after;
	const struct partition *now = partition_of_fields(r->from, entity->fields),
			       *target = partition_of_fields(r->to, entity->fields);

	if (!change->before) {
		const struct topic *namesake = image_topic_named(r->from, entity->topic_name);

		return omit(p, target,
		            namesake && memcmp(namesake->id, target->topic->id, IMAGE_ID) != 0
		                    ? OMIT_RECREATED
		                    : OMIT_MISSING);
	}
	if (now && target && have_same_replicas(r, now, target))
		return KMETA_OK;
	if (target && partition_is_moving(target))
		return omit(p, target, OMIT_MOVING);
	if (!knows_replicas(target) || health_unknown(r->to, target) & HEALTH_REASSIGNING)
		return refuse_unknown(p, entity, "second");
	if (!knows_replicas(now) || (now->topic->is_unnamed && target->topic->is_unnamed))
		return refuse_unknown(p, entity, "first");
	p->result->replaced += partition_is_moving(now);
	return add_to_file(p, entity->topic_name, target);
}

static bool plan_change(void *context, const struct kmeta_change *change)
{
	struct planner *p = context;
	const struct reassignment_request *r = p->request;

	if (kmeta_change_entity(change)->kind != KMETA_PARTITION ||
	    !((change->before && r->wanted(r->context, change->before)) ||
	      (change->after && r->wanted(r->context, change->after))))
		return true;
	if (change->after)
		p->status = plan_partition(p, change);
	else
		p->result->later++;
	return p->status == KMETA_OK;
}

/* Kafka's tool looks at the whole cluster, whatever the file lists. */
static bool has_any_move(const struct kmeta_image *state)
{
	FOR_EACH_VALUE (const struct topic, topic, &state->topics)
		FOR_EACH_PARTITION (partition, topic)
			if (partition_is_moving(partition))
				return true;
	return false;
}

/* ---- what is left out ---- */

static bool is_set_after(const struct kmeta_fields *change, const char *name, bool was_set)
{
	const struct kmeta_field *list = kmeta_fields_find(change, name);

	return list && !(list->flags & KMETA_VALUE_NULL) ? list->value.bytes.size > 0 : was_set;
}

static void follow_move(struct move_start *start, const struct log_walk *w)
{
	const bool was_moving = start->is_adding || start->is_removing;

	start->is_adding = is_set_after(&w->fields, "addingReplicas", start->is_adding);
	start->is_removing = is_set_after(&w->fields, "removingReplicas", start->is_removing);
	if (!was_moving && (start->is_adding || start->is_removing))
		start->offset = w->record.offset;
}

/* If the target is a snapshot, the log of the first state may have the moves. */
static enum kmeta_status find_move_starts(struct planner *p)
{
	const struct reassignment_request *r = p->request;
	const struct kmeta_range offsets = { 0, r->to->moment.end_offset - 1 };
	struct log_walk w = {
		.path = r->logs[!logdir_checkpoint_name(r->logs[1], nullptr, nullptr)],
		.window.offsets = &offsets,
		.release = r->dialect
	};

	if (!p->starts.table.count || path_is_read_once(w.path))
		return KMETA_OK;
	while (log_walk_next(&w, TYPE_BIT(PARTITION_CHANGE))) {
		const struct partition *target = partition_of_fields(r->to, &w.fields);
		struct move_start *start = start_of_move(p, target);

		if (start && w.record.offset <= offsets.last)
			follow_move(start, &w);
	}
	return log_walk_close(&w, p->why);
}

static void put_omission_reason(const struct planner *p, const struct omitted *omitted)
{
	static const char *const reasons[] = {
		[OMIT_MISSING] = "not in the first state",
		[OMIT_RECREATED] = "the topic has another ID in the first state",
		[OMIT_MOVING] = "the second state is inside a reassignment"
	};
	const struct move_start *start = start_of_move(p, omitted->partition);
	struct kmeta_buffer *out = &p->result->left_out;

	buffer_format(out, ": %s", reasons[omitted->reason]);
	if (start)
		buffer_text(out, ", which has lost the order of the old replicas; use ");
	if (start && start->offset)
		buffer_format(out, "@%lld, before it began", (long long)start->offset);
	else if (start)
		buffer_text(out, "a point before it began, which is not in this log");
	buffer_char(out, '\n');
}

/* The partitions of a topic share a line, unless each has a point of its own. */
static void put_omissions(const struct planner *p)
{
	struct kmeta_buffer *out = &p->result->left_out;
	bool is_open = false;

	for (size_t i = 0; i < p->omitted_count; i++) {
		const struct omitted *o = &p->omitted[i];

		buffer_text(out, is_open ? ", " : "left out ");
		text_string(out, topic_name(o->partition->topic));
		buffer_format(out, "/%d", o->partition->id);
		is_open = i + 1 < p->omitted_count && o->reason != OMIT_MOVING &&
		          o[1].reason == o->reason && o[1].partition->topic == o->partition->topic;
		if (!is_open)
			put_omission_reason(p, o);
	}
}

/* ---- the calls ---- */

static enum kmeta_status plan_all(struct planner *p)
{
	const struct reassignment_request *r = p->request;
	const struct diff_scope scope = { .logs = { r->logs[0], r->logs[1] }, .filter = r->filter };

	if (diff_may_miss_entities(r->from, r->to, scope))
		return finding_refuse(p->why, KMETA_MISSING_RECORDS, nullptr,
		                      REFUSAL "replicas are unknown without the start of the log; "
		                              "select topics that were created later with --topic");
	if (diff_states(r->from, r->to, plan_change, p, p->why) != KMETA_OK ||
	    p->status != KMETA_OK)
		return KMETA_FAILED;
	if (p->moved > MOST_REASSIGNED)
		return finding_refuse(p->why, KMETA_BAD_ARGUMENT, nullptr,
		                      REFUSAL
		                      "%zu partitions differ, but a controller applies at most "
		                      "%d at once; divide them with --topic",
		                      p->moved, MOST_REASSIGNED);
	return find_move_starts(p);
}

enum kmeta_status reassignment_write(struct reassignment *result,
                                     const struct reassignment_request *request,
                                     struct kmeta_finding *why)
{
	struct planner p = { .request = request, .result = result, .status = KMETA_OK, .why = why };
	const enum kmeta_status status = plan_all(&p);

	put_omissions(&p);
	if (p.moved && !p.entries.failed)
		put_reassignment_file(&result->file, kmeta_buffer_bytes(&p.entries));
	result->file.failed |= !buffer_close(&p.entries);
	result->needs_additional = p.moved && has_any_move(request->from);
	free(p.omitted);
	map_release(&p.starts);
	node_set_sort(&result->fenced);
	return result->file.failed || result->left_out.failed || result->fenced.ids.failed
	               ? finding_memory(why)
	               : status;
}

void reassignment_release(struct reassignment *result)
{
	kmeta_buffer_release(&result->file);
	kmeta_buffer_release(&result->left_out);
	node_set_release(&result->fenced);
}
