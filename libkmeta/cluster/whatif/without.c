/* SPDX-License-Identifier: Apache-2.0 */
/*
 * without.c: makes the records that Kafka's controller writes when brokers leave, and replays them.
 * The rules are those of its PartitionChangeBuilder.
 */
#include "cluster/state/health.h"
#include "cluster/state/rules.h"
#include "cluster/state/settings.h"
#include "cluster/whatif/departure.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/wire.h"
#include "core/record/decode.h"
#include "core/record/kind.h"

/* From this metadata.version on, 3.6-IV0, a smaller ISR begins no new leader epoch. */
enum { FIRST_TO_KEEP_EPOCH = 12 };

struct prediction {
	struct kmeta_image *image;
	struct departure departure;
	struct kmeta_batch batch;
	struct kmeta_record record;
	bool has_elr, is_unclean; /* for the current topic */
	struct kmeta_buffer bytes;
	struct kmeta_fields fields;
	struct kmeta_finding *why;
};

/* ---- partitions ---- */

/* A change, with room for its arrays. */
struct predicted {
	struct partition_state state;
	uint8_t arrays[PARTITION_ARRAYS][MOST_REPLICAS * sizeof(int32_t)];
};

static void predict_empty(struct predicted *change, enum partition_array array)
{
	change->state.given |= 1u << array;
	change->state.arrays[array] = (struct kmeta_bytes){ change->arrays[array], 0 };
}

static void predict_member(struct predicted *change, enum partition_array array, int32_t id)
{
	const uint32_t bytes = htobe32((uint32_t)id);

	memcpy(change->arrays[array] + change->state.arrays[array].size, &bytes, sizeof(bytes));
	change->state.arrays[array].size += sizeof(bytes);
}

static int32_t first_replica(const struct partition *partition, uint64_t set)
{
	return set ? wire_at32(partition_numbers(partition, PARTITION_REPLICAS),
	                       (size_t)__builtin_ctzll(set))
	           : NO_LEADER;
}

/* Returns the replica of a set with the lowest id. */
static uint64_t lowest_replica(const struct partition *partition, uint64_t set)
{
	uint64_t lowest = set & -set;

	for (; set; set &= set - 1)
		if (first_replica(partition, set) < first_replica(partition, lowest))
			lowest = set & -set;
	return lowest;
}

/* Without an ELR, the last member stays in the ISR. */
static void predict_isr(const struct prediction *p, struct predicted *change,
                        const struct partition *partition, int32_t leaver)
{
	if (p->image->moment.level < FIRST_TO_KEEP_EPOCH)
		change->state.leader = partition->leader;
	if (!p->has_elr && partition->counts[PARTITION_ISR] == 1)
		return;
	predict_empty(change, PARTITION_ISR);
	FOR_EACH_BROKER (id, partition_numbers(partition, PARTITION_ISR))
		if (id != leaver)
			predict_member(change, PARTITION_ISR, id);
}

/* Kafka keeps the last leader in lastKnownElr while the ISR is empty. */
static void predict_elr(struct predicted *change, const struct partition *partition, uint64_t elr)
{
	predict_empty(change, PARTITION_ELR);
	for (uint64_t next; (next = lowest_replica(partition, elr)) != 0; elr &= ~next)
		predict_member(change, PARTITION_ELR, first_replica(partition, next));
	if (change->state.leader == NO_LEADER_CHANGE)
		return;
	predict_empty(change, PARTITION_LAST_KNOWN_ELR);
	if (!change->state.arrays[PARTITION_ISR].size)
		predict_member(change, PARTITION_LAST_KNOWN_ELR, partition->leader);
}

static void predict_change(const struct prediction *p, struct predicted *change,
                           const struct partition *partition, const struct replicas *r,
                           uint64_t leaver)
{
	const size_t minimum = health_min_isr(health_setting(p->image, partition), r->count);
	const uint64_t leader = replicas_next_leader(r, leaver, p->is_unclean);
	const bool is_unclean = leader && !replicas_electable(r, leaver);

	change->state =
		(struct partition_state){ .leader = NO_LEADER_CHANGE,
		                          .recovery_state = is_unclean ? 1 : NO_STATE_CHANGE };
	predict_isr(p, change, partition, first_replica(partition, leaver));
	if (leader != r->leader)
		change->state.leader = first_replica(partition, leader);
	if (leader & ~r->isr) {
		predict_empty(change, PARTITION_ISR);
		predict_member(change, PARTITION_ISR, first_replica(partition, leader));
	}
	if (p->has_elr)
		predict_elr(change, partition,
		            is_unclean || partition->counts[PARTITION_ISR] > minimum
		                    ? 0
		                    : (r->elr | leaver) & ~leader);
}

static enum kmeta_status replay_predicted(struct prediction *p, const struct partition *partition,
                                          const struct predicted *change)
{
	const struct partition_record record = { .schema = kind_newest_schema(KMETA_PARTITION),
		                                 .topic_id = partition->topic->id,
		                                 .id = partition->id,
		                                 .state = change->state };
	struct replay replay = { .image = p->image,
		                 .batch = &p->batch,
		                 .record = &p->record,
		                 .schema = record.schema,
		                 .partition = &record,
		                 .topic = partition->topic,
		                 .why = p->why };

	return change->state.given || change->state.leader != NO_LEADER_CHANGE
	               ? replay_partition(&replay)
	               : KMETA_OK;
}

static enum kmeta_status predict_partition(struct prediction *p, const struct topic *topic,
                                           int32_t id)
{
	uint64_t gone = 0;
	struct replicas r;

	do {
		const struct partition *partition = image_partition(p->image, topic, id);
		struct predicted change;
		uint64_t leaver;

		if (departure_replicas(&p->departure, partition, &r, p->why) != KMETA_OK)
			return KMETA_FAILED;
		leaver = lowest_replica(partition, r.leaving & ~gone);
		gone |= leaver;
		r.usable &= ~gone;
		if (!(leaver & r.isr))
			continue;
		predict_change(p, &change, partition, &r, leaver);
		if (replay_predicted(p, partition, &change) != KMETA_OK)
			return KMETA_FAILED;
	} while (r.leaving & ~gone);
	return KMETA_OK;
}

static enum kmeta_status predict_topic(struct prediction *p, const struct topic *topic)
{
	p->is_unclean = departure_elects_unclean(&p->departure, p->image, topic);
	FOR_EACH_PARTITION (partition, topic)
		if (predict_partition(p, topic, partition->id) != KMETA_OK)
			return KMETA_FAILED;
	return KMETA_OK;
}

/* ---- brokers ---- */

/* A BROKER_REGISTRATION_CHANGE_RECORD of version 2, with one tagged field. */
static void encode_departure(struct kmeta_buffer *out, const struct departure_broker *b)
{
	enum { TAG_FENCED = 0, TAG_DIRECTORIES = 2 };
	struct kmeta_buffer value = { 0 };

	buffer_varint(&value, b->leaves ? 1 : b->kept.size / IMAGE_ID + 1);
	buffer_add(&value, b->kept.at, b->leaves ? 0 : b->kept.size);
	out->size = 0;
	buffer_big_endian(out, (uint32_t)b->id, sizeof(b->id));
	buffer_big_endian(out, (uint64_t)b->epoch, sizeof(b->epoch));
	buffer_varint(out, 1);
	buffer_varint(out, b->leaves ? TAG_FENCED : TAG_DIRECTORIES);
	buffer_varint(out, value.size);
	buffer_add(out, value.at, value.size);
	out->failed |= !buffer_close(&value);
}

static enum kmeta_status predict_broker(struct prediction *p, const struct departure_broker *b)
{
	struct kmeta_record record = p->record;

	if (b->is_fenced || (!b->leaves && b->kept.size == b->directories.size))
		return KMETA_OK;
	encode_departure(&p->bytes, b);
	record.type = KMETA_BROKER_REGISTRATION_CHANGE_RECORD;
	record.value = kmeta_buffer_bytes(&p->bytes);
	if (decode_as(kmeta_schema_find(false, record.type, record.version), &record, &p->fields,
	              p->why) != KMETA_OK)
		return KMETA_FAILED;
	return kmeta_image_apply(p->image, &p->batch, &record, &p->fields, NULL, NULL, p->why);
}

void kmeta_image_assume_min_isr(struct kmeta_image *image, uint16_t min_isr)
{
	image->files_min_isr = min_isr;
}

enum kmeta_status kmeta_image_without(struct kmeta_image *image, const char *who,
                                      struct kmeta_finding *why)
{
	const struct kmeta_moment now = image->moment;
	const bool in_transaction = image->in_transaction;
	struct prediction p = { .image = image,
		                .batch = { .base_offset = now.end_offset, .epoch = now.epoch },
		                .record = { .offset = now.end_offset,
		                            .timestamp = now.timestamp,
		                            .frame = 1,
		                            .type = KMETA_PARTITION_CHANGE_RECORD,
		                            .version = 2 },
		                .why = why };
	enum kmeta_status status = departure_begin(&p.departure, image, who, why);

	p.has_elr = image_named_item(image, KMETA_FEATURE, ELR_FEATURE);
	image->is_predicted = true;
	/* An open transaction would hold the records back. */
	image->in_transaction = false;
	FOR_EACH_VALUE (const struct topic, topic, &image->topics)
		if (status == KMETA_OK)
			status = predict_topic(&p, topic);
	for (size_t i = 0; status == KMETA_OK && i < p.departure.count; i++)
		status = predict_broker(&p, &p.departure.brokers[i]);
	image->in_transaction = in_transaction;
	if (p.bytes.failed)
		status = finding_memory(why);
	departure_release(&p.departure);
	kmeta_buffer_release(&p.bytes);
	kmeta_fields_release(&p.fields);
	return status;
}
