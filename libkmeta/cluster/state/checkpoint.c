/* SPDX-License-Identifier: Apache-2.0 */
/* checkpoint.c: writes a state as a checkpoint, like Kafka's RecordsSnapshotWriter. */
#include <string.h>

#include "cluster/state/image.h"
#include "cluster/state/kept_tags.h"
#include "cluster/state/walk.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/options.h"
#include "core/record/decode.h"
#include "core/record/encode.h"
#include "core/record/write.h"

/* Kafka refuses batches above 8 MiB. */
enum { BATCH_BYTES = 1 << 20 };

struct checkpoint {
	struct kmeta_checkpoint_options options;
	const struct kmeta_image *image;
	kmeta_drain *drain;
	struct kmeta_buffer *out;
	struct kmeta_checkpoint_totals *totals;
	struct kmeta_finding *why;
	struct batch_writer writer;
	struct kmeta_buffer value;
	int64_t timestamp;
};

/* ---- batches ---- */

static enum kmeta_status end_batch(struct checkpoint *c)
{
	const size_t before = c->out->size;
	const int32_t count = c->writer.count;
	enum kmeta_status status;

	if (!count)
		return KMETA_OK;
	status = batch_writer_end(&c->writer, c->out, c->why);
	if (status != KMETA_OK)
		return status;
	c->totals->batches++;
	c->totals->bytes += (int64_t)(c->out->size - before);
	c->writer.batch.base_offset += count;
	c->writer.batch.control = false;
	return c->drain(c->options.context, c->out) ? KMETA_OK : finding_stopped(c->why);
}

/* All records have the same time, so that two checkpoints of one state are equal. */
static void put_record_of_value(struct checkpoint *c, struct kmeta_bytes key)
{
	const struct kmeta_new_record record = { .timestamp = c->timestamp,
		                                 .key = key,
		                                 .value = kmeta_buffer_bytes(&c->value) };

	batch_writer_add(&c->writer, &record);
	c->totals->records++;
}

/* ---- control records ---- */

static void add_control(struct checkpoint *c, uint8_t type)
{
	const uint8_t key[4] = { 0, 0, 0, type };

	c->writer.batch.control = true;
	put_record_of_value(c, (struct kmeta_bytes){ key, sizeof(key) });
}

/* Adds a control record with version 0 and, unless "name" is NULL, one number. */
static void add_control_number(struct checkpoint *c, uint8_t type, const char *name, int64_t number)
{
	const struct kmeta_schema *schema = kmeta_schema_find(true, type, 0);
	struct kmeta_field field = { .schema = name ? schema_field_named(schema, name) : NULL,
		                     .span = 1,
		                     .value.integer = number };
	const struct kmeta_fields fields = { .at = &field, .count = field.schema != NULL };

	c->value.size = 0;
	encode_body(&c->value, schema, &fields);
	add_control(c, type);
}

/* ---- voters ---- */

/* Elements that follow each other with one id are the endpoints of one voter. Returns their number. */
static size_t count_endpoints(const struct kmeta_checkpoint_options *options, size_t first)
{
	size_t end = first;

	while (end < options->voters_count && options->voters[end].id == options->voters[first].id)
		end++;
	return end - first;
}

static size_t count_given_voters(const struct kmeta_checkpoint_options *options)
{
	size_t count = 0;

	for (size_t i = 0; i < options->voters_count; i += count_endpoints(options, i))
		count++;
	return count;
}

static void put_compact_text(struct kmeta_buffer *out, const char *text)
{
	buffer_varint(out, strlen(text) + 1);
	buffer_text(out, text);
}

/* Encodes a voter as an element of the array in VotersRecord. Each struct ends with its tags. */
static void put_voter(struct kmeta_buffer *out, const struct kmeta_voter *voter, size_t endpoints)
{
	buffer_big_endian(out, (uint32_t)voter->id, sizeof(voter->id));
	buffer_add(out, voter->directory, sizeof(voter->directory));
	buffer_varint(out, endpoints + 1);
	for (size_t i = 0; i < endpoints; i++) {
		put_compact_text(out, voter[i].listener);
		put_compact_text(out, voter[i].host);
		buffer_big_endian(out, voter[i].port, sizeof(voter->port));
		buffer_varint(out, 0);
	}
	buffer_big_endian(out, (uint16_t)voter->least_version, sizeof(voter->least_version));
	buffer_big_endian(out, (uint16_t)voter->most_version, sizeof(voter->most_version));
	buffer_varint(out, 0);
	buffer_varint(out, 0);
}

/* The image has each voter in this form, after a frame. */
static enum kmeta_status put_voters_of_image(struct checkpoint *c)
{
	const int32_t *ids = (const void *)c->image->voters.at;

	for (size_t i = 0; i < c->image->voters.size / sizeof(*ids); i++) {
		const struct item *item = image_node(c->image, KMETA_VOTER, ids[i]);

		if (item)
			buffer_add(&c->value, item->value + IMAGE_FRAME,
			           item->value_size - IMAGE_FRAME);
	}
	return c->value.failed ? finding_memory(c->why) : KMETA_OK;
}

/* Writes a VotersRecord, version 0. */
static enum kmeta_status add_voters(struct checkpoint *c)
{
	const bool given = c->options.voters != NULL;
	const size_t count =
		given ? count_given_voters(&c->options) : c->image->voters.size / sizeof(int32_t);
	enum kmeta_status status = KMETA_OK;

	if (!count)
		return KMETA_OK;
	c->value.size = 0;
	buffer_big_endian(&c->value, 0, 2);
	buffer_varint(&c->value, count + 1);
	for (size_t i = 0; given && i < c->options.voters_count;
	     i += count_endpoints(&c->options, i))
		put_voter(&c->value, &c->options.voters[i], count_endpoints(&c->options, i));
	if (!given)
		status = put_voters_of_image(c);
	buffer_varint(&c->value, 0);
	add_control(c, KMETA_CONTROL_KRAFT_VOTERS);
	return status;
}

/* Kafka writes neither kraft.version nor voters if the configuration lists the voters. */
static enum kmeta_status add_quorum(struct checkpoint *c)
{
	const int32_t version = c->options.voters ? 1 : c->image->quorum.kraft_version;

	if (c->options.static_voters || version <= 0)
		return KMETA_OK;
	add_control_number(c, KMETA_CONTROL_KRAFT_VERSION, "kRaftVersion", version);
	return add_voters(c);
}

/* ---- entities ---- */

static enum kmeta_status add_entity(struct checkpoint *c, const struct kmeta_entity *entity)
{
	if (entity->fields->schema->control ||
	    (c->options.wanted && !c->options.wanted(c->options.context, entity)))
		return KMETA_OK;
	c->value.size = 0;
	encode_fields(&c->value, entity->fields->schema, entity->fields);
	if (c->value.failed)
		return finding_memory(c->why);
	/*
	 * End the batch before this record if it would exceed the limit. Only a single large record
	 * may do so.
	 */
	if (c->writer.count && c->writer.records.size + c->value.size > BATCH_BYTES &&
	    end_batch(c) != KMETA_OK)
		return KMETA_FAILED;
	put_record_of_value(c, (struct kmeta_bytes){ 0 });
	c->totals->entities[entity->kind]++;
	return KMETA_OK;
}

static enum kmeta_status add_entities(struct checkpoint *c)
{
	const int64_t all = image_entities(c->image);
	enum kmeta_status status;
	int64_t done = 0;

	FOR_EACH_WALKED (entity, c->image, KMETA_ENTITY_KINDS, 0, &status, c->why) {
		done++;
		status = add_entity(c, &entity);
		if (status == KMETA_OK && c->options.progress &&
		    !c->options.progress(c->options.context, done < all ? done : all, all))
			status = finding_stopped(c->why);
	}
	return status == KMETA_OK ? end_batch(c) : status;
}

/* ---- the checkpoint ---- */

static enum kmeta_status check_checkpoint_options(const struct checkpoint *c)
{
	if (c->options.epoch < 0)
		return finding_set(c->why, KMETA_BAD_ARGUMENT, "epoch %d is negative",
		                   c->options.epoch);
	if (c->options.static_voters && c->options.voters)
		return finding_set(c->why, KMETA_BAD_ARGUMENT,
		                   "static voters are stored only in the configuration");
	if (c->image->is_partial)
		return finding_set(c->why, KMETA_MISSING_RECORDS,
		                   "the state is incomplete: the log starts @%lld",
		                   (long long)c->image->partial_from);
	return KMETA_OK;
}

static enum kmeta_status write_checkpoint(struct checkpoint *c)
{
	enum kmeta_status status;

	add_control_number(c, KMETA_CONTROL_SNAPSHOT_HEADER, "lastContainedLogTimestamp",
	                   c->timestamp);
	status = add_quorum(c);
	if (status == KMETA_OK)
		status = end_batch(c);
	if (status == KMETA_OK)
		status = add_entities(c);
	if (status != KMETA_OK)
		return status;
	add_control_number(c, KMETA_CONTROL_SNAPSHOT_FOOTER, NULL, 0);
	return end_batch(c);
}

enum kmeta_status kmeta_write_checkpoint(const struct kmeta_image *image,
                                         const struct kmeta_checkpoint_options *options,
                                         kmeta_drain *drain, struct kmeta_buffer *out,
                                         struct kmeta_checkpoint_totals *totals,
                                         struct kmeta_finding *why)
{
	const struct kmeta_moment moment = kmeta_image_moment(image);
	struct checkpoint c = {
		.image = image, .drain = drain, .out = out, .totals = totals, .why = why
	};
	enum kmeta_status status = OPTIONS_TAKE(c.options, options, why);

	*totals = (struct kmeta_checkpoint_totals){ 0 };
	if (status == KMETA_OK)
		status = check_checkpoint_options(&c);
	if (status != KMETA_OK)
		return KMETA_FAILED;
	/* Kafka refuses negative times. */
	c.timestamp = moment.timestamp > 0 ? moment.timestamp : 0;
	c.writer.batch.epoch = c.options.epoch    ? c.options.epoch
	                       : moment.epoch > 0 ? moment.epoch
	                                          : 0;
	c.writer.batch.codec = c.options.codec;
	status = write_checkpoint(&c);
	if (status == KMETA_OK && c.value.failed)
		status = finding_memory(why);
	batch_writer_release(&c.writer);
	kmeta_buffer_release(&c.value);
	return status == KMETA_OK ? KMETA_OK : KMETA_FAILED;
}

/* ---- logs that no checkpoint of kmeta can stand for ---- */

bool kmeta_image_is_understood(const struct kmeta_image *image)
{
	return !kept_tags_are_wanted(image);
}

/* Writes a LeaderChangeMessage, version 0, in which all voters elect the first. */
static void add_leader_change(struct checkpoint *c)
{
	const struct kmeta_voter *voters = c->options.voters;

	c->value.size = 0;
	buffer_big_endian(&c->value, 0, 2);
	buffer_big_endian(&c->value, (uint32_t)voters->id, sizeof(voters->id));
	for (int list = 0; list < 2; list++) {
		buffer_varint(&c->value, count_given_voters(&c->options) + 1);
		for (size_t i = 0; i < c->options.voters_count;
		     i += count_endpoints(&c->options, i)) {
			buffer_big_endian(&c->value, (uint32_t)voters[i].id, sizeof(voters->id));
			buffer_varint(&c->value, 0);
		}
	}
	buffer_varint(&c->value, 0);
	add_control(c, KMETA_CONTROL_LEADER_CHANGE);
}

enum kmeta_status kmeta_write_election(const struct kmeta_image *image,
                                       const struct kmeta_checkpoint_options *options,
                                       struct kmeta_buffer *out, struct kmeta_finding *why)
{
	struct kmeta_checkpoint_totals totals = { 0 };
	struct checkpoint c = { .image = image,
		                .totals = &totals,
		                .why = why,
		                .timestamp =
		                        image->moment.timestamp > 0 ? image->moment.timestamp : 0 };
	enum kmeta_status status = OPTIONS_TAKE(c.options, options, why);

	if (status != KMETA_OK)
		return status;
	if (!c.options.voters || !c.options.voters_count || c.options.epoch <= image->moment.epoch)
		return finding_set(why, KMETA_BAD_ARGUMENT,
		                   "a leader change record requires a voter set and an epoch "
		                   "greater than %d",
		                   image->moment.epoch);
	c.writer.batch.epoch = c.options.epoch;
	c.writer.batch.base_offset = image->moment.end_offset;
	add_leader_change(&c);
	status = add_quorum(&c);
	if (status == KMETA_OK)
		status = c.value.failed ? finding_memory(why)
		                        : batch_writer_end(&c.writer, out, why);
	batch_writer_release(&c.writer);
	kmeta_buffer_release(&c.value);
	return status;
}
