/* SPDX-License-Identifier: Apache-2.0 */
/*
 * placement.c: learns in which spans of offsets each partition is on a chosen broker. Only a record with
 * "replicas" moves a partition, so what any record or snapshot between two of them proves holds for all.
 */
#include "core/select/placement.h"

#include <stdlib.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/map.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/base/search.h"
#include "core/base/wire.h"
#include "core/log/log_walk.h"
#include "core/log/logdir.h"
#include "core/log/source.h"
#include "core/record/decode.h"
#include "core/record/scan.h"
#include "core/select/filter.h"
#include "core/select/topics.h"

enum { WHOLE_TOPIC = -1, NEAR_PARTITIONS = 128 };

struct placed_key {
	uint8_t topic_id[TOPIC_ID_SIZE];
	int32_t partition;
};

/* A partition, or a whole topic. Where the log is complete, only those on a chosen broker have one. */
struct placed_entry {
	struct kmeta_range *at; /* ascending; the last may end at INT64_MAX */
	int64_t known_from;
	size_t count, capacity;
	bool exists, is_open; /* open: the last span has no end */
};

/* The first partitions are kept with their topic, since a table of all would miss the cache for each record. */
struct placed_topic {
	uint8_t id[TOPIC_ID_SIZE];
	/* A bit for each near entry that has spans, or is known from the start. Most answers need no more. */
	uint8_t spanned[NEAR_PARTITIONS / 8], proven[NEAR_PARTITIONS / 8];
	struct placed_entry whole, *near;
	size_t near_count;
	int64_t open; /* how many partitions are on a chosen broker now */
};

/* What a record says about a partition. A list without "data" is absent. */
struct placed_record {
	struct placed_key key;
	int64_t offset;
	bool is_change, names_broker;
	struct kmeta_bytes replicas, adding;
};

/* The fields of a layout, as bits of struct scanned. */
struct placed_plan {
	struct scan_plan scan;
	int32_t frame, version;
	bool is_made;
	uint64_t brokers, replicas, adding;
};

struct placement {
	struct kmeta_finding failure; /* of a walk; KMETA_SOUND: none */
	const struct ranges *brokers;
	struct table topics;
	struct pool topic_pool;
	struct map entries; /* of the further partitions */
	int64_t known_from; /* the first offset with a complete state; INT64_MAX: none yet */
	int64_t end;        /* of the records that were learned; -1: none */
	int64_t sure_until; /* the end before records that are missing; INT64_MAX: none are */
	bool has_unplaced; /* a record before a complete state has not told where its partition is */
	bool is_in_snapshot, failed;

	/* The moves of an open transaction, which an abort takes back. */
	struct {
		struct placed_key *at;
		size_t count, capacity;
	} moved;
	bool is_in_transaction;

	struct kmeta_dialect dialect;
	struct placed_plan plans[2]; /* of PARTITION_RECORD and PARTITION_CHANGE_RECORD */
	struct kmeta_fields fields;
};

struct placement *placement_new(const struct ranges *brokers, const char *release)
{
	struct placement *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	*p = (struct placement){
		.brokers = brokers, .known_from = INT64_MAX, .end = -1, .sure_until = INT64_MAX
	};
	if (kmeta_dialect_init(&p->dialect, release))
		return p;
	free(p);
	return NULL;
}

void placement_free(struct placement *p)
{
	if (!p)
		return;
	FOR_EACH_VALUE (struct placed_entry, entry, &p->entries.table)
		free(entry->at);
	FOR_EACH_VALUE (struct placed_topic, topic, &p->topics) {
		for (size_t i = 0; i < topic->near_count; i++)
			free(topic->near[i].at);
		free(topic->near);
		free(topic->whole.at);
	}
	table_release(&p->topics);
	pool_release(&p->topic_pool);
	map_release(&p->entries);
	free(p->moved.at);
	kmeta_fields_release(&p->fields);
	free(p);
}

/* ---- spans ---- */

static struct placed_key placed_key_of(const uint8_t *topic_id, int64_t partition)
{
	struct placed_key key = { .partition = (int32_t)partition };

	memcpy(key.topic_id, topic_id, sizeof(key.topic_id));
	return key;
}

static bool is_placed_now(const struct placed_entry *entry)
{
	return entry && entry->is_open;
}

static bool is_near_partition(struct placed_key key)
{
	return key.partition >= 0 && key.partition < NEAR_PARTITIONS;
}

static bool has_near_bit(const uint8_t *bits, struct placed_key key)
{
	return bits[key.partition / 8] >> key.partition % 8 & 1;
}

static void set_near_bit(uint8_t *bits, struct placed_key key)
{
	if (is_near_partition(key))
		bits[key.partition / 8] |= (uint8_t)(1u << key.partition % 8);
}

static uint64_t placed_hash(const struct placement *p, const uint8_t *id)
{
	return table_hash((uintptr_t)p, id, TOPIC_ID_SIZE);
}

static bool has_placed_id(const void *topic, const void *id)
{
	return !memcmp(((const struct placed_topic *)topic)->id, id, TOPIC_ID_SIZE);
}

static struct placed_topic *find_placed_topic(const struct placement *p, const uint8_t *id)
{
	return table_find(&p->topics, placed_hash(p, id), has_placed_id, id);
}

void placement_expect(const struct placement *p, const struct expected_topics *ids)
{
	uint64_t hashes[EXPECTED_RECORDS];

	for (size_t i = 0; i < ids->count; i++)
		table_fetch(&p->topics, hashes[i] = placed_hash(p, ids->at[i]));
	for (size_t i = 0; i < ids->count; i++)
		__builtin_prefetch(table_likely(&p->topics, hashes[i]));
}

/* NULL: out of memory. */
static struct placed_topic *placed_topic_of(struct placement *p, const uint8_t *id)
{
	struct placed_topic *topic = find_placed_topic(p, id);

	if (topic)
		return topic;
	topic = pool_get(&p->topic_pool, sizeof(*topic));
	if (!topic)
		return NULL;
	*topic = (struct placed_topic){ 0 };
	memcpy(topic->id, id, TOPIC_ID_SIZE);
	return table_add(&p->topics, placed_hash(p, id), topic) ? topic : NULL;
}

static struct placed_entry *find_placed_entry(const struct placement *p, struct placed_key key)
{
	struct placed_topic *topic;
	struct placed_entry *entry;

	if (key.partition < WHOLE_TOPIC || key.partition >= NEAR_PARTITIONS)
		return map_find(&p->entries, MAP_KEY(key));
	topic = find_placed_topic(p, key.topic_id);
	if (!topic || key.partition >= (int64_t)topic->near_count)
		return NULL;
	entry = key.partition == WHOLE_TOPIC ? &topic->whole : &topic->near[key.partition];
	return entry->exists ? entry : NULL;
}

/* NULL: out of memory. */
static struct placed_entry *add_placed_entry(struct placement *p, struct placed_key key)
{
	struct placed_topic *topic = placed_topic_of(p, key.topic_id);
	const size_t count = (size_t)key.partition + 1;
	struct placed_entry *near;

	if (!topic)
		return NULL;
	if (key.partition == WHOLE_TOPIC)
		return &topic->whole;
	if (!is_near_partition(key))
		return map_get(&p->entries, MAP_KEY(key), sizeof(*near));
	if (count > topic->near_count) {
		near = realloc(topic->near, count * sizeof(*near));
		if (!near)
			return NULL;
		memset(near + topic->near_count, 0, (count - topic->near_count) * sizeof(*near));
		topic->near = near;
		topic->near_count = count;
	}
	return &topic->near[key.partition];
}

/* NULL: out of memory. A new entry may move the others of its topic. */
static struct placed_entry *placed_entry_of(struct placement *p, struct placed_key key)
{
	struct placed_entry *entry = add_placed_entry(p, key);

	if (entry && !entry->exists)
		*entry = (struct placed_entry){ .known_from = INT64_MAX, .exists = true };
	p->failed |= !entry;
	return entry;
}

/* Most partitions have one span, so the room grows from that. */
static bool add_placed_span(struct placement *p, struct placed_entry *entry,
                            struct kmeta_range span)
{
	if (entry->count == entry->capacity) {
		const size_t capacity = 2 * entry->capacity + 1;
		struct kmeta_range *at = realloc(entry->at, capacity * sizeof(*at));

		p->failed |= !at;
		if (!at)
			return false;
		entry->at = at;
		entry->capacity = capacity;
	}
	entry->at[entry->count++] = span;
	return true;
}

/* Begins or ends a span at an offset, unless the partition is already so placed. */
static void place_partition(struct placement *p, struct placed_key key, bool is_there,
                            int64_t offset)
{
	struct placed_topic *topic;
	struct placed_entry *entry;

	if (is_placed_now(find_placed_entry(p, key)) == is_there)
		return;
	entry = placed_entry_of(p, key);
	if (!entry)
		return;
	if (entry->count && offset < entry->at[entry->count - 1].first)
		offset = entry->at[entry->count - 1].first;
	if (!is_there)
		entry->at[entry->count - 1].last = offset;
	else if (entry->count && offset <= entry->at[entry->count - 1].last)
		entry->at[entry->count - 1].last = INT64_MAX;
	else if (!add_placed_span(p, entry, (struct kmeta_range){ offset, INT64_MAX }))
		return;
	entry->is_open = is_there;
	topic = find_placed_topic(p, key.topic_id);
	topic->open += is_there ? 1 : -1;
	set_near_bit(topic->spanned, key);
	if (p->is_in_transaction)
		p->failed |= !ARRAY_APPEND(p->moved.at, p->moved.count, p->moved.capacity, key);
}

/* Takes what holds since the partition last moved, or since the records that are missing. */
static void prove_placed(struct placement *p, struct placed_key key, bool is_there)
{
	struct placed_entry *entry = p->known_from == INT64_MAX ? placed_entry_of(p, key) : NULL;

	if (entry && entry->known_from == INT64_MAX) {
		entry->known_from = INT64_MIN;
		set_near_bit(find_placed_topic(p, key.topic_id)->proven, key);
		place_partition(p, key, is_there, INT64_MIN);
	} else if (!entry || entry->is_open != is_there) {
		place_partition(p, key, is_there, p->sure_until < p->end ? p->sure_until : p->end);
	}
}

/* ---- records ---- */

/* True if a chosen broker is among the replicas without being added. */
static bool keeps_chosen_replica(const struct placement *p, const struct placed_record *r)
{
	for (size_t at = 0; at + sizeof(int32_t) <= r->replicas.size; at += sizeof(int32_t))
		if (filter_has_number(p->brokers,
		                      bytes_at(r->replicas.data + at, sizeof(int32_t))) &&
		    !wire_has(r->adding, r->replicas.data + at, sizeof(int32_t)))
			return true;
	return false;
}

/* The record that begins a reassignment lists the former replicas too. That which ends one does not. */
static void learn_first_move(struct placement *p, const struct placed_record *r)
{
	struct placed_entry *entry = placed_entry_of(p, r->key);

	if (!entry || entry->known_from != INT64_MAX)
		return;
	if (r->is_change && (r->adding.size || keeps_chosen_replica(p, r)))
		prove_placed(p, r->key, keeps_chosen_replica(p, r));
	else
		entry->known_from = r->offset + r->is_change;
}

static void learn_placed_record(struct placement *p, const struct placed_record *r)
{
	const bool is_there = filter_has_number(p->brokers, r->replicas);

	if (p->is_in_snapshot) {
		/* A partition elsewhere needs an entry only for records before the snapshot. */
		if (is_there || (p->has_unplaced && p->known_from == INT64_MAX) ||
		    find_placed_entry(p, r->key))
			prove_placed(p, r->key, is_there);
	} else if (r->replicas.data) {
		if (p->known_from == INT64_MAX)
			learn_first_move(p, r);
		place_partition(p, r->key, is_there, r->offset);
	} else if (r->names_broker && (p->known_from == INT64_MAX || p->sure_until < INT64_MAX)) {
		prove_placed(p, r->key, true);
	} else if (p->known_from == INT64_MAX) {
		p->has_unplaced = true;
	}
}

static const struct placed_plan *placed_plan_of(struct placement *p,
                                                const struct kmeta_record *record)
{
	struct placed_plan *plan = &p->plans[record->type == KMETA_PARTITION_CHANGE_RECORD];

	if (plan->is_made && plan->frame == record->frame && plan->version == record->version &&
	    !memcmp(&plan->scan.dialect, &p->dialect, sizeof(p->dialect)))
		return plan;
	*plan = (struct placed_plan){ .frame = record->frame,
		                      .version = record->version,
		                      .is_made = true };
	scan_plan_make(&plan->scan, &p->dialect, record);
	for (size_t i = 0; plan->scan.schema && i < plan->scan.count; i++) {
		const struct kmeta_schema_field *field = &plan->scan.schema->fields[i];

		plan->brokers |= (uint64_t)(field->role == KMETA_ROLE_BROKER) << i;
		plan->replicas |= (uint64_t)!strcmp(field->name, "replicas") << i;
		plan->adding |= (uint64_t)!strcmp(field->name, "addingReplicas") << i;
	}
	return plan;
}

static struct kmeta_bytes scanned_list(const struct scanned *scanned, uint64_t field)
{
	return scanned->present & field ? scanned->values[__builtin_ctzll(field)]
	                                : (struct kmeta_bytes){ 0 };
}

/* Both types begin with the partition and the topic. False: the record must be decoded. */
static bool scan_placed_record(struct placement *p, const struct kmeta_record *record,
                               struct placed_record *r)
{
	const struct placed_plan *plan = placed_plan_of(p, record);
	struct scanned scanned;

	if (!plan->scan.schema || !scan_record(&plan->scan, record, &scanned))
		return false;
	r->key = placed_key_of(scanned.values[1].data, wire_at32(scanned.values[0], 0));
	r->replicas = scanned_list(&scanned, plan->replicas);
	r->adding = scanned_list(&scanned, plan->adding);
	for (uint64_t left = scanned.present & plan->brokers; left && !r->names_broker;
	     left &= left - 1)
		r->names_broker =
			filter_has_number(p->brokers, scanned.values[__builtin_ctzll(left)]);
	return true;
}

static struct placed_key placed_key_of_decoded(const struct placement *p, int64_t partition)
{
	static const uint8_t none[TOPIC_ID_SIZE];
	const uint8_t *id = fields_bytes(&p->fields, "topicId").data;

	return placed_key_of(id ? id : none, partition);
}

static void learn_placed_topic(struct placement *p, const struct kmeta_record *record)
{
	const struct placed_key key = placed_key_of_decoded(p, WHOLE_TOPIC);
	const struct placed_topic *topic = find_placed_topic(p, key.topic_id);
	struct placed_entry *whole;

	if (record->type == KMETA_REMOVE_TOPIC_RECORD && topic && topic->open &&
	    (whole = placed_entry_of(p, key)) != NULL)
		add_placed_span(p, whole, (struct kmeta_range){ record->offset, record->offset });
	if (record->type == KMETA_TOPIC_RECORD && p->known_from == INT64_MAX &&
	    !p->is_in_snapshot && (whole = placed_entry_of(p, key)) != NULL)
		whole->known_from = record->offset;
}

static void learn_placed_transaction(struct placement *p, const struct kmeta_record *record)
{
	p->is_in_transaction = false;
	while (record->type == KMETA_ABORT_TRANSACTION_RECORD && p->moved.count) {
		const struct placed_key key = p->moved.at[--p->moved.count];

		place_partition(p, key, !is_placed_now(find_placed_entry(p, key)), record->offset);
	}
	p->moved.count = 0;
	p->is_in_transaction = record->type == KMETA_BEGIN_TRANSACTION_RECORD;
}

static void learn_placed(struct placement *p, const struct kmeta_record *record)
{
	const bool is_change = record->type == KMETA_PARTITION_CHANGE_RECORD;
	const bool is_of_partition = is_change || record->type == KMETA_PARTITION_RECORD;
	struct placed_record r = { .offset = record->offset, .is_change = is_change };
	struct kmeta_finding ignored; /* whoever prints the record reports it */

	if (is_of_partition && scan_placed_record(p, record, &r)) {
		learn_placed_record(p, &r);
	} else if (TRANSACTION_TYPES >> record->type & 1) {
		learn_placed_transaction(p, record);
	} else if (kmeta_decode(&p->dialect, record, &p->fields, &ignored) != KMETA_OK) {
		return;
	} else if (is_of_partition) {
		r.key = placed_key_of_decoded(p, fields_integer(&p->fields, "partitionId", 0));
		r.replicas = fields_bytes(&p->fields, "replicas");
		r.adding = fields_bytes(&p->fields, "addingReplicas");
		r.names_broker = filter_names_broker(p->brokers, &p->fields);
		learn_placed_record(p, &r);
	} else if (record->type != KMETA_FEATURE_LEVEL_RECORD) {
		learn_placed_topic(p, record);
	}
}

/* ---- batches ---- */

static bool has_whole_placement(const struct placement *p)
{
	return p->known_from < INT64_MAX && p->sure_until == INT64_MAX;
}

static void end_placed_snapshot(struct placement *p)
{
	if (p->known_from == INT64_MAX)
		p->known_from = p->end < 0 ? 0 : p->end;
	p->sure_until = INT64_MAX;
	p->is_in_snapshot = false;
}

static bool begins_placed_snapshot(const struct kmeta_batch *batch)
{
	struct kmeta_seam seam = { 0 };

	return !batch->base_offset && kmeta_seam_take(&seam, batch) == KMETA_SIDE_CHECKPOINT;
}

/* False: the batch of the log was learned before. */
static bool begin_placed_batch(struct placement *p, const struct kmeta_batch *batch)
{
	if (batch->last_offset < p->end)
		return false;
	if (p->end < 0 && batch_is_start(batch))
		p->known_from = 0;
	if (p->end >= 0 && batch->base_offset > p->end && p->sure_until == INT64_MAX)
		p->sure_until = p->end;
	p->end = batch->base_offset;
	return true;
}

/* Reads several records before it learns any, to prefetch their topics. False: the batch has ended. */
static bool learn_next_placed(struct placement *p, const struct kmeta_batch *batch,
                              struct kmeta_cursor *cursor)
{
	/* A feature level tells the dialect. */
	const uint64_t types = TYPE_BIT(PARTITION) | TYPE_BIT(PARTITION_CHANGE) | TYPE_BIT(TOPIC) |
	                       TYPE_BIT(REMOVE_TOPIC) | TYPE_BIT(FEATURE_LEVEL) | TRANSACTION_TYPES;
	struct kmeta_finding ignored; /* whoever prints the batch reports it */
	struct kmeta_record records[EXPECTED_RECORDS], *r = records;
	struct expected_topics ids;

	ids.count = 0;
	while (r < records + EXPECTED_RECORDS &&
	       kmeta_batch_next(batch, cursor, r, &ignored) == KMETA_OK) {
		if (r->control || (uint32_t)r->type >= 64 || !(types >> r->type & 1))
			continue;
		if (r->type == KMETA_PARTITION_CHANGE_RECORD &&
		    r->value.size >= r->body + sizeof(int32_t) + TOPIC_ID_SIZE)
			ids.at[ids.count++] = r->value.data + r->body + sizeof(int32_t);
		r++;
	}
	if (ids.count > 1 && !has_whole_placement(p))
		placement_expect(p, &ids);
	for (const struct kmeta_record *each = records; each < r; each++)
		learn_placed(p, each);
	return r == records + EXPECTED_RECORDS;
}

bool placement_learn(struct placement *p, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };

	p->is_in_snapshot |= begins_placed_snapshot(batch);
	if (!p->is_in_snapshot && !begin_placed_batch(p, batch))
		return true;
	while (learn_next_placed(p, batch, &cursor))
		continue;
	if (!p->is_in_snapshot)
		p->end = offset_after(batch->last_offset);
	else if (kmeta_batch_is_footer(batch))
		end_placed_snapshot(p);
	return !p->failed;
}

int64_t placement_end(const struct placement *p)
{
	return p->end;
}

void placement_skip(struct placement *p, int64_t end_offset)
{
	if (p->end >= 0 && end_offset > p->end)
		p->end = end_offset;
}

/* ---- files ---- */

/* False: it cannot be read whole. What it has told stays true. */
static bool read_placed_snapshot(struct placement *p, const struct logdir_file *snapshot)
{
	struct log_walk w = { .path = snapshot->path, .stops_at_damage = true };
	const int64_t end = p->end;
	bool is_whole = false;

	p->end = snapshot->offset;
	while (log_walk_batch(&w) && placement_learn(p, &w.batch))
		is_whole = kmeta_batch_is_footer(&w.batch);
	p->failed |= log_walk_close(&w, &p->failure) != KMETA_OK;
	p->is_in_snapshot = false;
	p->end = is_whole && p->end > end ? p->end : end;
	return is_whole;
}

/* Reads the next snapshots up to an offset, as long as the state is incomplete. */
static void catch_up_with_snapshots(struct placement *p, const struct logdir *dir, size_t *next,
                                    int64_t offset)
{
	for (; *next < dir->checkpoints.count && dir->checkpoints.at[*next].offset <= offset;
	     ++*next)
		if (dir->checkpoints.at[*next].offset >= p->end && !has_whole_placement(p))
			read_placed_snapshot(p, &dir->checkpoints.at[*next]);
}

static void read_placed_log(struct placement *p, const char *path, const struct logdir *dir,
                            int64_t until)
{
	const struct kmeta_range rest = { p->end, INT64_MAX };
	struct log_walk w = { .path = path, .window.offsets = p->end > 0 ? &rest : NULL };
	size_t next = 0;

	while (!p->failed && !(has_whole_placement(p) && p->end >= until) && log_walk_batch(&w)) {
		if (p->end >= 0 && w.batch.base_offset > p->end && p->sure_until == INT64_MAX)
			p->sure_until = p->end;
		catch_up_with_snapshots(p, dir, &next, w.batch.base_offset);
		if (placement_learn(p, &w.batch)) {
			const int64_t end = p->end + (int64_t)source_take_no_ops(w.source, NULL);

			catch_up_with_snapshots(p, dir, &next, end);
			placement_skip(p, end);
		}
	}
	p->failed |= log_walk_close(&w, &p->failure) != KMETA_OK;
	/* A snapshot after missing records does not tell about those before them. */
	catch_up_with_snapshots(p, dir, &next, p->end);
}

bool placement_read(struct placement *p, const char *path, struct kmeta_range offsets)
{
	const char *name = port_basename(path);
	struct logdir dir;
	int64_t start = offsets.first;
	char *folder = NULL;

	if (path_is_read_once(path))
		return true;
	if (!path_is_directory(path) && logdir_segment_name(name, &start)) {
		folder = string_format("%.*s.", (int)(name - path), path);
		p->failed |= !folder;
		path = folder ? folder : path;
	}
	p->failed |= log_walk_list(&dir, path, &p->failure) != KMETA_OK;
	start = start > offsets.first ? start : offsets.first;
	for (size_t i = dir.checkpoints.count; p->end < 0 && i-- > 0;)
		if (dir.checkpoints.at[i].offset <= start)
			read_placed_snapshot(p, &dir.checkpoints.at[i]);
	read_placed_log(p, path, &dir, offsets.last);
	logdir_release(&dir);
	free(folder);
	return !p->failed;
}

enum kmeta_status placement_failure(const struct placement *p, struct kmeta_finding *why)
{
	if (!p || p->failure.code == KMETA_SOUND)
		return finding_memory(why);
	*why = p->failure;
	return KMETA_FAILED;
}

/* ---- answers ---- */

static int by_end_of_span(const void *span, const void *offset)
{
	return order_by(((const struct kmeta_range *)span)->last, *(const int64_t *)offset, 0);
}

static enum placed place_by_spans(const struct placement *p, const struct kmeta_record *record,
                                  struct placed_key key)
{
	const struct placed_entry *entry = find_placed_entry(p, key);
	const size_t count = entry ? entry->count : 0;
	const size_t i = count ? count_before(&record->offset, entry->at, count, sizeof(*entry->at),
	                                      by_end_of_span)
	                       : 0;

	/* A PARTITION_RECORD lists the new replicas itself, and in a snapshot its offset is none of the log. */
	if (record->type == KMETA_PARTITION_RECORD)
		return i < count && entry->at[i].last == record->offset ? PLACED_THERE
		                                                        : PLACED_ELSEWHERE;
	if (i < count && entry->at[i].first <= record->offset)
		return PLACED_THERE;
	return record->offset < p->known_from && (!entry || record->offset < entry->known_from)
	               ? PLACED_UNKNOWN
	               : PLACED_ELSEWHERE;
}

enum placed placement_at(const struct placement *p, const struct kmeta_record *record,
                         const uint8_t *topic_id, int64_t partition)
{
	const struct placed_key key = placed_key_of(topic_id, partition);
	const struct placed_topic *topic =
		is_near_partition(key) ? find_placed_topic(p, topic_id) : NULL;

	if (topic && !has_near_bit(topic->spanned, key) &&
	    (record->offset >= p->known_from || has_near_bit(topic->proven, key)))
		return PLACED_ELSEWHERE;
	return place_by_spans(p, record, key);
}

int64_t placement_known_from(const struct placement *p)
{
	return p->known_from;
}
