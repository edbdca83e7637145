/* SPDX-License-Identifier: Apache-2.0 */
/* stat.c: counts what fills a log, by type, topic, broker and time, in one pass. */
#include "cluster/stat/stat.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "cluster/stat/stat_state.h"
#include "cluster/stat/stat_times.h"
#include "cluster/state/partial.h"
#include "cluster/state/partition_record.h"
#include "cluster/state/record_needs.h"
#include "cluster/state/steps.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/map.h"
#include "core/base/options.h"
#include "core/base/path.h"
#include "core/base/search.h"
#include "core/log/extent.h"
#include "core/log/logdir.h"
#include "core/log/spool.h"
#include "core/print/scalar.h"
#include "core/print/text_strings.h"
#include "core/record/batch.h"
#include "core/record/decode.h"
#include "core/record/dialect.h"
#include "core/record/kind.h"
#include "core/select/topics.h"

/* Kafka's longest name of a topic has 249 bytes. Much longer ones come from damaged records. */
enum { LONGEST_NAME = 1000 };

enum { RECENT_BROKERS = 256, WAITING_LEADERS = 256 };

/* What the public struct has no room for. */
struct whole_stats {
	struct kmeta_stats stats;
	struct space space;
	bool knows_nodes, knows_level;
};

struct topic_counter {
	struct share share;
	struct kmeta_topic_count count; /* its "name" belongs to this struct */
	int32_t *leaders;               /* by partition; NO_LEADER also if it is unknown */
	size_t room, elections;         /* the records that named a leader justify the room */
};

struct new_leader {
	struct topic_counter *topic;
	uint32_t partition;
	int32_t leader;
	bool is_wanted;
};

struct counter {
	struct kmeta_stat_options options;
	struct kmeta_stats *stats;
	struct space *space;
	struct share *last_share; /* of the last record's type */
	int64_t batch_bytes;      /* of the current batch */
	struct stat_choice choice;
	bool is_wanted; /* the current record counts; the others only tell names and leaders */
	struct kmeta_batch
		wanted; /* the current batch, with the offsets and the count of wanted records */
	bool has_begun, has_start; /* a batch has come; the log has offset 0 */
	bool has_metadata;         /* a batch other than a control batch */
	struct log_mark after;     /* the current batch */
	bool has_doubted_range;    /* no counted batch has had a believed offset */
	bool has_damage;
	struct new_leader waiting[WAITING_LEADERS];
	size_t waiting_count;
	struct steps steps;
	const struct kmeta_fields *fields; /* of the current record */
	struct kmeta_fields trial;
	struct partition_layout layouts[2];
	struct table topics;
	struct pool pool; /* of their values */
	struct map brokers;
	struct kmeta_broker_count *recent[RECENT_BROKERS]; /* by the low bits of the id */
	struct stat_state state;
	struct kmeta_seam seam;
	struct release_support releases; /* that support the records from "replayed" on */
	int64_t replayed;                /* the end offset of the state that a load starts with */
	bool has_whole_base;             /* that state comes from a snapshot, and is complete */
	bool has_level;                  /* these set a metadata.version */
	struct stat_times times;
	size_t types_capacity, last_type; /* the index of the last record's type */
	struct kmeta_finding *why;
};

/* ---- types ---- */

static void note_level(struct counter *c, const struct kmeta_schema *schema)
{
	const int64_t level = schema->control ? 0 : record_level(schema->type, schema->version);

	if (level <= c->stats->lowest_level)
		return;
	c->stats->lowest_level = level;
	/* The part of a log that does not set the level shows it by its records. */
	if (!c->has_level)
		c->releases.unstable &= RELEASES_FROM(dialect_release_of_level(level));
}

static void keep_supporting(struct counter *c, struct release_support support)
{
	c->releases.unstable &= support.unstable;
	c->releases.stable &= support.stable;
}

static void note_feature(struct counter *c, const struct kmeta_fields *fields)
{
	struct feature_level feature;

	if (!record_sets_feature(fields, &feature))
		return;
	keep_supporting(c, releases_of_feature(feature.name, feature.level));
	c->has_level |= bytes_are(feature.name, "metadata.version");
}

/* Keeps the releases that can replay a record. False: out of memory. */
static bool note_release(struct counter *c, const struct ahead_record *r)
{
	note_feature(c, r->fields);
	return record_keep_readers(&c->releases.unstable, r, &c->trial);
}

static bool count_type(struct counter *c, const struct kmeta_schema *schema,
                       const struct kmeta_record *record)
{
	struct kmeta_stats *stats = c->stats;
	size_t i = c->last_type;

	if (!c->is_wanted) {
		if (schema)
			note_level(c, schema);
		return true;
	}
	if (i >= stats->types_count || stats->types[i].schema != schema)
		for (i = 0; i < stats->types_count && stats->types[i].schema != schema;)
			i++;
	c->last_type = i;
	if (i == stats->types_count) {
		if (!ARRAY_APPEND(stats->types, stats->types_count, c->types_capacity,
		                  (struct kmeta_type_count){ .schema = schema }))
			return false;
		if (schema)
			note_level(c, schema);
	}
	stats->types[i].count.records++;
	stats->types[i].count.bytes += (int64_t)record->value.size;
	c->last_share = space_count_type(c->space, schema, record);
	return true;
}

/* ---- topics ---- */

static bool is_topic(const void *value, const void *id)
{
	const struct topic_counter *topic = value;

	return !memcmp(topic->count.id, id, sizeof(topic->count.id));
}

static uint64_t hash_of_topic(const struct counter *c, const uint8_t *id)
{
	return table_hash(ahead_seed(c->steps.reader), id, IMAGE_ID);
}

static struct topic_counter *counter_of_topic(struct counter *c, const uint8_t *id, uint64_t hash)
{
	struct topic_counter *topic = table_likely(&c->topics, hash);

	if (topic && !is_topic(topic, id))
		topic = table_find(&c->topics, hash, is_topic, id);
	if (topic)
		return topic;
	topic = pool_get(&c->pool, sizeof(*topic));
	if (!topic)
		return NULL;
	*topic = (struct topic_counter){ 0 };
	memcpy(topic->count.id, id, sizeof(topic->count.id));
	return table_add(&c->topics, hash, topic) ? topic : NULL;
}

static bool name_counted_topic(struct topic_counter *topic, struct kmeta_bytes name)
{
	uint8_t *copy;

	if (name.size > LONGEST_NAME)
		return true;
	copy = malloc(name.size + 1);
	if (!copy)
		return false;
	memcpy(copy, name.data, name.size);
	free((void *)(uintptr_t)topic->count.name.data);
	topic->count.name = (struct kmeta_bytes){ copy, name.size };
	return true;
}

/* NULL: out of memory. */
static struct topic_counter *count_topic_record(struct counter *c, const uint8_t *id,
                                                const struct kmeta_record *record)
{
	const struct ahead_record *r = &c->steps.record;
	struct topic_counter *topic = counter_of_topic(
		c, id, r->partition ? r->expected->topic_hash : hash_of_topic(c, id));

	if (topic && c->is_wanted) {
		topic->count.count.records++;
		topic->count.count.bytes += (int64_t)record->value.size;
		space_count_topic(c->space, &topic->share, record);
	}
	return topic;
}

/* A config has only the name of its topic. */
static bool count_config(struct counter *c, const struct kmeta_record *record)
{
	const struct kmeta_topic_count topic = { .name = fields_bytes(c->fields, "resourceName") };
	struct share *share;

	if (!c->is_wanted || fields_integer(c->fields, "resourceType", 0) != RESOURCE_TOPIC ||
	    !topic.name.size || topic.name.size > LONGEST_NAME)
		return true;
	share = space_of_topic(c->space, &topic);
	if (share)
		space_count_topic(c->space, share, record);
	return share;
}

static bool count_topic(struct counter *c, const struct kmeta_record *record)
{
	const struct kmeta_field *id = kmeta_fields_find(c->fields, "topicId");
	struct topic_counter *topic;

	if (!id)
		return record->type != KMETA_CONFIG_RECORD || count_config(c, record);
	topic = count_topic_record(c, id->value.bytes.data, record);
	return topic &&
	       (record->type != KMETA_TOPIC_RECORD ||
	        name_counted_topic(topic, fields_must_have(c->fields, "name")->value.bytes));
}

/* ---- brokers ---- */

/* Returns the field with the broker that the record is about, or NULL. */
static const struct kmeta_field *broker_field(const struct counter *c,
                                              const struct kmeta_record *record)
{
	const struct record_kind *kind = record_kind(record->control, record->type);

	if (!kind || !kind->has_entity || kind->entity != KMETA_BROKER)
		return NULL;
	return kmeta_fields_find(c->fields,
	                         kind->number ? kind->number : kinds[KMETA_BROKER].keys[0].field);
}

/* NULL: out of memory. */
static struct kmeta_broker_count *counter_of_broker(struct counter *c, int32_t id)
{
	struct kmeta_broker_count **recent = &c->recent[(size_t)id % RECENT_BROKERS];

	if (*recent && (*recent)->broker == id)
		return *recent;
	*recent = map_get(&c->brokers, MAP_KEY(id), sizeof(**recent));
	if (*recent)
		(*recent)->broker = id;
	return *recent;
}

static bool count_broker(struct counter *c, const struct kmeta_record *record)
{
	const struct kmeta_field *field = broker_field(c, record);
	struct kmeta_broker_count *broker;

	if (!field || field->value.integer < 0 || !c->is_wanted)
		return true;
	broker = counter_of_broker(c, (int32_t)field->value.integer);
	if (broker && record->type == KMETA_REGISTER_BROKER_RECORD)
		broker->registrations++;
	else if (broker)
		broker->changes++;
	return broker;
}

/* ---- leaderships ---- */

/* Makes room for the leader of a partition, unless the topic has too few records for that number. */
static bool make_leader_room(struct topic_counter *topic, size_t id)
{
	enum { FEW = 64 };
	size_t known = topic->room;

	if (id < known || id >= 2 * topic->elections + FEW)
		return true;
	if (!ARRAY_RESERVE(topic->leaders, topic->room, id + 1))
		return false;
	while (known < topic->room)
		topic->leaders[known++] = NO_LEADER;
	return true;
}

/*
 * Kafka repeats the leader to raise its epoch, which is no election. The earlier leaders are scattered
 * over memory, so many are fetched together. False: out of memory.
 */
static bool count_leaderships(struct counter *c)
{
	const struct new_leader *const end = c->waiting + c->waiting_count;

	c->waiting_count = 0;
	for (const struct new_leader *n = c->waiting; n < end; n++)
		if (n->partition < n->topic->room)
			__builtin_prefetch(&n->topic->leaders[n->partition]);
	for (const struct new_leader *n = c->waiting; n < end; n++) {
		struct kmeta_broker_count *broker =
			n->leader < 0 ? NULL : counter_of_broker(c, n->leader);
		bool is_new = true;

		n->topic->elections++;
		if (!make_leader_room(n->topic, n->partition) || (!broker && n->leader >= 0))
			return false;
		if (n->partition < n->topic->room) {
			is_new = n->topic->leaders[n->partition] != n->leader;
			n->topic->leaders[n->partition] = n->leader;
		}
		if (broker)
			broker->leaderships += is_new && n->is_wanted;
	}
	return true;
}

/* False: out of memory. */
static bool add_leader(struct counter *c, struct new_leader leader)
{
	c->waiting[c->waiting_count] = leader;
	c->waiting_count += leader.leader != NO_LEADER_CHANGE;
	return leader.topic && (c->waiting_count < WAITING_LEADERS || count_leaderships(c));
}

static bool has_counted_leader(const struct topic_counter *topic, uint32_t partition)
{
	return topic && partition < topic->room && topic->leaders[partition] != NO_LEADER;
}

/* Continues with the snapshot after missing records, and its leaders. False: out of memory. */
static bool renew_leaders(struct counter *c)
{
	const bool are_outdated = c->state.has_hole;
	struct kmeta_finding why;
	const enum kmeta_status status =
		count_leaderships(c) ? stat_state_renew(&c->state, &why) : KMETA_FAILED;

	if (status != KMETA_OK)
		return status == KMETA_END;
	FOR_EACH_IN (const struct snapshot_leader, p, &c->state.leaders) {
		const struct new_leader n = { counter_of_topic(c, p->topic_id,
			                                       hash_of_topic(c, p->topic_id)),
			                      (uint32_t)p->partition, p->leader, false };

		if ((are_outdated || !has_counted_leader(n.topic, n.partition)) &&
		    !add_leader(c, n))
			return false;
	}
	return true;
}

/* ---- records and batches ---- */

/* False: out of memory. */
static bool count_partition_record(struct counter *c, const struct kmeta_record *record,
                                   const struct partition_record *partition)
{
	struct topic_counter *topic = count_topic_record(c, partition->topic_id, record);
	const struct new_leader leader = { topic, (uint32_t)partition->id, partition->state.leader,
		                           c->is_wanted };

	return add_leader(c, leader) && count_type(c, partition->schema, record);
}

/* Sets "is_wanted". False: out of memory. */
static bool apply_choice(struct counter *c, const struct ahead_record *r)
{
	const struct kmeta_filter *filter = c->choice.filter;
	const struct kmeta_fields *fields = r->fields;

	if (c->choice.is_read_once && r->record->offset == c->steps.batch.base_offset &&
	    !filter_learn(filter, &c->steps.batch))
		return false;
	/* The list at the end has deleted topics too. */
	if (fields && r->record->type != KMETA_REMOVE_TOPIC_RECORD &&
	    !kmeta_topics_learn(c->choice.names->topics, r->record, fields))
		return false;
	c->is_wanted = kmeta_filter_record(filter, &c->steps.batch, r->record);
	if (c->is_wanted && kmeta_filter_needs_fields(filter)) {
		if (r->partition && decode_as(r->schema, r->record, &c->trial, c->why) == KMETA_OK)
			fields = &c->trial;
		c->is_wanted = fields && filter_wants_fields(filter, c->choice.names->topics,
		                                             r->record, fields);
	}
	if (!c->is_wanted)
		return true;
	if (!c->wanted.count) {
		c->wanted = c->steps.batch;
		c->wanted.base_offset = r->record->offset;
		c->wanted.count = 0;
	}
	c->wanted.last_offset = r->record->offset;
	c->wanted.count++;
	return true;
}

/* False: out of memory. */
static bool count_record(struct counter *c, const struct ahead_record *r)
{
	const struct kmeta_record *record = r->record;
	const struct kmeta_fields *fields = r->fields;

	if (c->choice.filter && !apply_choice(c, r))
		return false;
	c->stats->records += c->is_wanted;
	if (record->offset >= c->replayed &&
	    (r->fields || c->releases.unstable & ~record_sure_readers(r)) && !note_release(c, r))
		return false;
	if (r->partition)
		return count_partition_record(c, record, r->partition);
	c->fields = fields;
	c->stats->control_records += record->control && c->is_wanted;
	if (!fields) {
		struct kmeta_finding fault = *r->fault;

		if (decode_defined(record, &c->trial, &fault) == KMETA_OK)
			return count_type(c, c->trial.schema, record);
		if (c->options.report)
			c->options.report(c->options.context, &fault);
		return count_type(c, NULL, record);
	}
	if (record_is_about_partition(record)) {
		struct partition_record partition;

		partition_record_take(&partition, c->layouts, fields);
		return count_partition_record(c, record, &partition);
	}
	if (record->control)
		c->stats->leader_changes +=
			c->is_wanted && !strcmp(fields->schema->name, "LEADER_CHANGE");
	else if (c->seam.side != KMETA_SIDE_CONTAINED && !stat_state_apply(&c->state, &c->steps))
		return false;
	return count_type(c, fields->schema, record) &&
	       (record->control || (count_topic(c, record) && count_broker(c, record)));
}

static void count_size(struct kmeta_stats *stats, int64_t size, int64_t batches)
{
	size_t i = 0;

	while (i + 1 < KMETA_STAT_SIZES && size >> (i + 1))
		i++;
	stats->batch_sizes[i] += batches;
	stats->largest_batch = MAX(stats->largest_batch, size);
}

/* With a filter, the batch has only its wanted records, and their part of its size. */
static void count_batch(struct counter *c, const struct kmeta_batch *batch)
{
	struct kmeta_stats *stats = c->stats;

	stats->batches++;
	stats->bytes += batch->size;
	stats->compressed_batches += (batch->attributes & KMETA_BATCH_CODEC) != 0;
	count_size(stats, c->batch_bytes, 1);
	stat_count_time(&c->times, batch);
	if (stats->first_offset < 0)
		stats->first_time = batch->max_timestamp;
	if (stats->first_offset < 0 || (c->has_doubted_range && !c->after.is_doubted)) {
		stats->first_offset = batch->base_offset;
		stats->first_epoch = batch->epoch;
		c->has_doubted_range = c->after.is_doubted;
	}
	if (c->has_doubted_range || !c->after.is_doubted) {
		stats->last_offset = batch->last_offset;
		stats->last_epoch = batch->epoch;
	}
	stats->last_time = MAX(stats->last_time, batch->max_timestamp);
}

static void report_counted_damage(struct counter *c, const struct kmeta_finding *why)
{
	c->has_damage |= kmeta_code_severity(why->code) == KMETA_ERROR;
	if (c->options.report)
		c->options.report(c->options.context, why);
}

/* No checksum covers an offset or an epoch, and the reader reports only a leap forward. */
static void check_counted_order(struct counter *c, const struct kmeta_batch *batch)
{
	const struct log_mark before = c->after;
	struct kmeta_finding why;

	c->after = log_mark_after(batch, ahead_belief(c->steps.reader) != BELIEVED);
	/* A log may follow a snapshot, and has other offsets. */
	if (kmeta_batch_is_footer(batch))
		c->after.offset = -1;
	if (c->has_damage || !c->has_begun)
		return;
	if (batch->base_offset < before.offset && before.is_doubted != c->after.is_doubted)
		finding_set(&why, KMETA_OFFSET_OVERLAP, "the offset falls from %lld to %lld",
		            (long long)before.offset - 1, (long long)batch->base_offset);
	else if (batch->base_offset == before.offset && batch->epoch < before.epoch)
		finding_set(&why, KMETA_EPOCH_BACK, "the epoch falls from %d to %d", before.epoch,
		            batch->epoch);
	else
		return;
	finding_locate(&why, batch->file, batch->position, batch->base_offset);
	report_counted_damage(c, &why);
}

static void end_counted_batch(struct counter *c)
{
	c->wanted.size = space_end_batch(c->space, c->batch_bytes);
	if (c->wanted.count)
		count_batch(c, &c->wanted);
	c->wanted.count = 0;
}

/* False: out of memory. */
static bool begin_counted_batch(struct counter *c, const struct kmeta_batch *batch)
{
	const enum kmeta_side before = c->seam.side;

	end_counted_batch(c);
	check_counted_order(c, batch);
	/* After a checkpoint, the log has other offsets. */
	if (kmeta_seam_take(&c->seam, batch) != before && before == KMETA_SIDE_CHECKPOINT)
		c->stats->first_offset = -1;
	if (c->seam.side == KMETA_SIDE_LOG && before != KMETA_SIDE_LOG && c->has_begun)
		c->state.next = MAX(c->seam.end_offset, 0);
	names_enter(c->choice.names, batch);
	c->has_begun = true;
	c->batch_bytes = batch->size;
	c->has_start |= !batch->base_offset;
	c->has_metadata |= !(batch->attributes & KMETA_BATCH_CONTROL);
	if (!c->choice.filter)
		count_batch(c, batch);
	if (c->seam.side != KMETA_SIDE_CONTAINED && !stat_state_enter(&c->state, batch))
		return false;
	return !c->state.renewal || batch->base_offset < c->state.renewal || renew_leaders(c);
}

/* Counts the no-ops that repeat the last batch within its time bucket. */
static void count_no_op_run(struct counter *c)
{
	struct kmeta_batch run = c->steps.batch;
	const struct kmeta_point end = { .kind = KMETA_POINT_TIME,
		                         .value = stat_bucket_end(&c->times, run.max_timestamp) };

	run.count = (int32_t)steps_skip_no_ops(&c->steps, end, NULL);
	if (!run.count)
		return;
	run.size *= run.count;
	c->after.offset += run.count;
	c->choice.names->due += run.count;
	c->state.next += run.count;
	c->stats->records += run.count;
	c->stats->batches += run.count;
	c->stats->bytes += run.size;
	c->stats->types[c->last_type].count.records += run.count;
	c->stats->types[c->last_type].count.bytes +=
		run.count * (int64_t)c->steps.record.record->value.size;
	c->last_share->count.records += run.count;
	c->last_share->count.bytes += run.size;
	count_size(c->stats, NO_OP_BATCH, run.count);
	stat_count_time(&c->times, &run);
}

/* Reports damage and counts the records around it. */
static enum kmeta_status count_log(struct counter *c)
{
	enum log_step step;

	ahead_prefetch_in(c->steps.reader, &c->topics);
	while ((step = steps_next(&c->steps, c->why)) != STEP_END && step != STEP_FAILED) {
		if (step == STEP_RECORD)
			space_weigh(c->space, c->steps.record.record);
		if (step == STEP_RECORD && !steps_is_past(&c->steps) &&
		    !count_record(c, &c->steps.record))
			return finding_memory(c->why);
		if (step == STEP_BATCH && !begin_counted_batch(c, &c->steps.batch))
			return finding_memory(c->why);
		if (step == STEP_BATCH_END)
			c->state.next = offset_after(c->steps.batch.last_offset);
		if (step == STEP_BATCH_END && c->steps.batch.size == NO_OP_BATCH &&
		    !c->choice.filter && c->seam.side == KMETA_SIDE_LOG)
			count_no_op_run(c);
		if (step == STEP_DAMAGE)
			report_counted_damage(c, c->why);
	}
	end_counted_batch(c);
	if (!count_leaderships(c))
		return finding_memory(c->why);
	return step == STEP_END ? KMETA_OK : KMETA_FAILED;
}

/* ---- lists ---- */

static int by_type_bytes(const void *a, const void *b)
{
	const struct kmeta_type_count *x = a, *y = b;
	int order;

	if (x->count.bytes != y->count.bytes)
		return x->count.bytes < y->count.bytes ? 1 : -1;
	if (!x->schema || !y->schema)
		return !x->schema - !y->schema;
	order = strcmp(x->schema->name, y->schema->name);
	return order ? order : x->schema->version - y->schema->version;
}

static int by_topic_bytes(const void *a, const void *b)
{
	const struct kmeta_topic_count *x = a, *y = b;

	return space_order_topics(x->count.bytes, x, y->count.bytes, y);
}

static int64_t broker_records(const struct kmeta_broker_count *b)
{
	return b->registrations + b->changes + b->leaderships;
}

static int by_broker_records(const void *a, const void *b)
{
	const struct kmeta_broker_count *x = a, *y = b;

	return order_by(broker_records(y), broker_records(x), order_by(x->broker, y->broker, 0));
}

/* Moves the topics with their names to the result. */
static bool list_topics(struct counter *c, const struct kmeta_topics *names)
{
	struct kmeta_stats *stats = c->stats;

	stats->topics = calloc(c->topics.count + 1, sizeof(*stats->topics));
	if (!stats->topics)
		return false;
	FOR_EACH_VALUE (struct topic_counter, topic, &c->topics) {
		struct kmeta_bytes name = { 0 };
		struct share *share;

		if (!topic->count.count.records)
			continue;
		if (!topic->count.name.data)
			name = kmeta_topics_name(names, topic->count.id);
		if (name.data && !name_counted_topic(topic, name))
			return false;
		share = space_of_topic(c->space, &topic->count);
		if (!share)
			return false;
		share->count.records += topic->share.count.records;
		share->count.bytes += topic->share.count.bytes;
		stats->topics[stats->topics_count++] = topic->count;
		topic->count.name.data = NULL;
	}
	qsort(stats->topics, stats->topics_count, sizeof(*stats->topics), by_topic_bytes);
	return true;
}

static bool list_brokers(struct counter *c)
{
	struct kmeta_stats *stats = c->stats;

	stats->brokers = calloc(c->brokers.table.count + 1, sizeof(*stats->brokers));
	if (!stats->brokers)
		return false;
	FOR_EACH_VALUE (const struct kmeta_broker_count, broker, &c->brokers.table)
		if (broker_records(broker))
			stats->brokers[stats->brokers_count++] = *broker;
	qsort(stats->brokers, stats->brokers_count, sizeof(*stats->brokers), by_broker_records);
	return true;
}

/*
 * Takes the features of the state from which a load of the range's end would start. kmeta_verify()
 * reports a snapshot that cannot be read. False: out of memory.
 */
static bool note_base_state(struct counter *c, bool starts_late)
{
	struct kmeta_finding why;
	enum kmeta_status status = stat_state_load_base(&c->state, starts_late, &why);
	struct kmeta_image *base = c->state.base;

	if (status != KMETA_OK)
		return status == KMETA_END;
	FOR_EACH_ENTITY (feature, base, KMETA_FEATURE, &status, &why)
		if (!feature.unknown)
			note_feature(c, feature.fields);
	c->replayed = base->moment.end_offset;
	c->has_whole_base = c->replayed && !base->is_partial;
	/* This saves a second rewind. */
	if (partial_is_rewound(base)) {
		image_swap(c->state.image, base);
		c->state.next = c->replayed;
	}
	if (!starts_late || !c->has_whole_base || !base->past.has_base)
		stat_state_drop_base(&c->state);
	return status == KMETA_OK;
}

/* Their sizes are listed, and the newest one tells the releases. */
static void report_cut_checkpoints(const struct counter *c, const struct logdir *dir)
{
	const struct logdir_files *checkpoints = &dir->checkpoints;
	struct kmeta_finding cut;

	if (c->options.report && logdir_denies_snapshot(dir, &cut)) {
		cut.code = KMETA_UNUSABLE_CHECKPOINT;
		c->options.report(c->options.context, &cut);
	}
	for (size_t i = 0; c->options.report && i < checkpoints->count; i++) {
		if (!extent_is_cut_snapshot(checkpoints->at[i].path))
			continue;
		finding_set(&cut, KMETA_UNUSABLE_CHECKPOINT,
		            "the snapshot is incomplete, or cannot be read");
		cut.file = checkpoints->at[i].path;
		c->options.report(c->options.context, &cut);
	}
}

static enum kmeta_status list_checkpoints(struct counter *c, const char *path,
                                          struct kmeta_finding *why)
{
	struct kmeta_stats *stats = c->stats;
	struct logdir dir;
	struct stat st;
	enum kmeta_status status;

	if (!path_is_directory(path)) {
		stats->files = 1;
		return KMETA_OK;
	}
	status = logdir_open(&dir, path, false, why);
	if (status != KMETA_OK)
		return status;
	stats->files = (int64_t)dir.segments.count;
	stats->checkpoints = calloc(dir.checkpoints.count + 1, sizeof(*stats->checkpoints));
	for (size_t i = 0; stats->checkpoints && i < dir.checkpoints.count; i++)
		stats->checkpoints[stats->checkpoints_count++] = (struct kmeta_checkpoint_file){
			dir.checkpoints.at[i].offset, dir.checkpoints.at[i].epoch,
			stat(dir.checkpoints.at[i].path, &st) == 0 ? st.st_size : 0
		};
	report_cut_checkpoints(c, &dir);
	if (!stats->checkpoints ||
	    (dir.checkpoints.count && !note_base_state(c, !logdir_has_start(&dir))))
		status = finding_memory(why);
	logdir_release(&dir);
	return status;
}

void kmeta_topic_text(struct kmeta_buffer *out, const struct kmeta_topic_count *topic)
{
	char *at;

	if (topic->name.data) {
		text_string(out, topic->name);
		return;
	}
	at = buffer_room(out, UUID_TEXT);
	if (at)
		buffer_wrote(out, uuid_print(at, topic->id));
}

void kmeta_topic_json(struct kmeta_buffer *out, const struct kmeta_topic_count *topic)
{
	if (topic->name.data) {
		scalar_string(out, topic->name);
		return;
	}
	buffer_char(out, '"');
	kmeta_topic_text(out, topic);
	buffer_char(out, '"');
}

/* ---- the whole log ---- */

static void release_counter(struct counter *c)
{
	FOR_EACH_VALUE (struct topic_counter, topic, &c->topics) {
		free((void *)(uintptr_t)topic->count.name.data);
		free(topic->leaders);
	}
	pool_release(&c->pool);
	table_release(&c->topics);
	map_release(&c->brokers);
	kmeta_fields_release(&c->trial);
}

const struct space *stat_space(const struct kmeta_stats *stats)
{
	return &((const struct whole_stats *)stats)->space;
}

bool stat_knows_level(const struct kmeta_stats *stats)
{
	return ((const struct whole_stats *)stats)->knows_level;
}

bool stat_knows_nodes(const struct kmeta_stats *stats)
{
	return ((const struct whole_stats *)stats)->knows_nodes;
}

void kmeta_stats_free(struct kmeta_stats *stats)
{
	if (!stats)
		return;
	for (size_t i = 0; i < stats->topics_count; i++)
		free((void *)(uintptr_t)stats->topics[i].name.data);
	free(stats->types);
	free(stats->topics);
	free(stats->brokers);
	free(stats->migrating_brokers);
	free(stats->unready_controllers);
	free(stats->checkpoints);
	space_release(&((struct whole_stats *)stats)->space);
	free(stats);
}

/* True if a whole log has metadata, but no metadata.version. */
static bool is_without_level(const struct counter *c)
{
	return !c->has_level && (c->has_whole_base || (c->has_start && c->has_metadata));
}

static void name_releases(struct counter *c)
{
	release_set stable;
	struct release_range range;

	if (is_without_level(c))
		keep_supporting(c, releases_of_level(0));
	stable = c->releases.stable & c->releases.unstable;
	range = releases_range(stable ? stable : c->releases.unstable);
	c->stats->needs_unstable = !stable && c->releases.unstable;
	c->stats->lowest_release = range.last < 0 ? KAFKA_RELEASES : (size_t)range.first;
	c->stats->highest_release = range.last < 0 ? KAFKA_NEWEST : (size_t)range.last;
}

static struct kmeta_range up_to_last(const struct ranges *ranges)
{
	return (struct kmeta_range){ INT64_MIN,
		                     ranges && ranges->count ? ranges->hull.last : INT64_MAX };
}

enum kmeta_status stat_chosen(struct kmeta_stats **stats, const char *path,
                              const struct kmeta_stat_options *options, struct stat_choice choice,
                              struct kmeta_finding *why)
{
	struct counter c = { .choice = choice,
		             .is_wanted = true,
		             .releases = { RELEASES_ALL, RELEASES_ALL },
		             .why = why };
	const struct kmeta_source_options window = { .until = &c.options.until };
	/* Records before the range tell names and leaders, but those after it are not needed. */
	const struct kmeta_range offsets =
		up_to_last(choice.filter ? &choice.filter->offsets : NULL);
	const struct kmeta_range times = up_to_last(choice.filter ? &choice.filter->times : NULL);
	const struct kmeta_source_options asked = { .until = &c.options.until,
		                                    .offsets = &offsets,
		                                    .times = &times };
	struct names own = { 0 };
	struct kmeta_dialect dialect;
	struct whole_stats *whole;
	enum kmeta_status status = OPTIONS_TAKE(c.options, options, why);

	if (status != KMETA_OK)
		return status;
	whole = calloc(1, sizeof(*whole));
	if (!whole)
		return finding_memory(why);
	c.stats = &whole->stats;
	c.space = &whole->space;
	*c.stats = (struct kmeta_stats){ .first_offset = -1,
		                         .last_offset = -1,
		                         .first_time = -1,
		                         .last_time = -1,
		                         .first_epoch = -1,
		                         .last_epoch = -1,
		                         .migration_offset = -1,
		                         .migration_time = -1 };
	c.steps = (struct steps){ .progress = c.options.progress,
		                  .context = c.options.context,
		                  .until = c.options.until,
		                  .filter = choice.filter,
		                  .asked = &asked };
	c.state = (struct stat_state){ .stats = c.stats,
		                       .path = path,
		                       .options = &c.options,
		                       .image = kmeta_image_new(),
		                       .lacks_only_no_ops =
		                               text_lacks_only_no_ops(spool_text_facts(path)) };
	if (!choice.names) {
		own = (struct names){ .address = path,
			              .topics = kmeta_topics_new(),
			              .dialect = &dialect };
		c.choice.names = &own;
	}
	status = c.state.image && c.choice.names->topics
	                 ? steps_begin(&c.steps, c.options.dialect, why)
	                 : finding_memory(why);
	dialect = c.steps.dialect;
	if (status == KMETA_OK)
		status = list_checkpoints(&c, path, why);
	if (status == KMETA_OK)
		status = steps_open(&c.steps, path, NULL, window, NULL, why);
	if (status == KMETA_OK)
		status = count_log(&c);
	if (status == KMETA_OK)
		status = stat_state_tell(&c.state, &whole->knows_nodes, why);
	if (status == KMETA_OK)
		whole->knows_level = c.stats->metadata_version || !c.state.image->is_partial;
	image_discard(&c.state.image);
	stat_state_drop_base(&c.state);
	if (status == KMETA_OK && (!list_topics(&c, c.choice.names->topics) || !list_brokers(&c)))
		status = finding_memory(why);
	names_close(&own);
	kmeta_topics_free(own.topics);
	if (status == KMETA_OK) {
		stat_tell_times(&c.times, c.stats);
		name_releases(&c);
		space_finish(c.space);
		array_sort(c.stats->types, c.stats->types_count, sizeof(*c.stats->types),
		           by_type_bytes);
		*stats = c.stats;
	} else {
		finding_detach(why, path);
		kmeta_stats_free(c.stats);
	}
	steps_close(&c.steps);
	release_counter(&c);
	return status;
}
