/* SPDX-License-Identifier: Apache-2.0 */
/*
 * check_quorum.c: checks the control records for leaders, kraft.version and voters. Replay
 * continues after any finding, since Kafka's image does not have them.
 */
#include "diagnose/check/check_quorum.h"

#include <string.h>

#include "cluster/state/image.h"
#include "core/base/buffer.h"
#include "core/base/wire.h"
#include "core/print/scalar.h"
#include "core/record/decode.h"
#include "core/record/releases.h"

/* The control record to check. */
struct quorum_record {
	struct quorum_check *q;
	const struct kmeta_image *image;
	struct findings *findings;
	const struct kmeta_batch *batch;
	const struct kmeta_record *record;
	const struct kmeta_fields *fields;
};

#define OBJECT(r, code, ...)                                                               \
	findings_add((r)->findings, KMETA_##code, (r)->batch->file, (r)->record->position, \
	             (r)->record->offset, __VA_ARGS__)

bool has_voter_id(const struct kmeta_buffer *numbers, int64_t number)
{
	const int32_t id = (int32_t)number;

	return id == number && wire_has(kmeta_buffer_bytes(numbers), &id, sizeof(id));
}

/* ---- LEADER_CHANGE: Kafka's LeaderState writes it as the first record of its epoch ---- */

/* Calls "see" for each id in an array of voters. */
static void each_voter(const struct quorum_record *r, const char *array,
                       void (*see)(const struct quorum_record *r, int32_t id))
{
	const struct kmeta_field *voters = kmeta_fields_find(r->fields, array);

	FOR_EACH_ELEMENT (voter, voters)
		see(r, (int32_t)voter[1].value.integer);
}

static void take_named(const struct quorum_record *r, int32_t id)
{
	buffer_add(&r->q->named, &id, sizeof(id));
}

/* Reports a vote from a node that is no voter. */
static void check_granting(const struct quorum_record *r, int32_t id)
{
	if (!has_voter_id(&r->q->named, id))
		OBJECT(r, ODD_VALUE, "LEADER_CHANGE: node %d granted a vote, but is not a voter",
		       id);
}

/*
 * Compares the voters in LEADER_CHANGE with those in the log. One changed id among several is taken
 * for damage, and any other difference for a restore.
 */
static void check_named(const struct quorum_record *r)
{
	const struct kmeta_buffer *named = &r->q->named, *voters = &r->image->voters;
	const struct kmeta_field *leader = kmeta_fields_find(r->fields, "leaderId");
	const bool has_leader = leader && has_voter_id(named, leader->value.integer);
	size_t strangers = 0;
	int32_t id, stranger = -1;

	for (size_t at = 0; named->size == voters->size && at < named->size && strangers < 2;
	     at += sizeof(id)) {
		memcpy(&id, named->at + at, sizeof(id));
		if (!has_voter_id(voters, id) && !strangers++)
			stranger = id;
	}
	/* The text of an older tool does not tell the voters. */
	if (!voters->size || !named->size || (named->size == voters->size && !strangers))
		return;
	if (strangers == 1 && (named->size > sizeof(id) || !has_leader))
		OBJECT(r, ODD_VALUE, "LEADER_CHANGE: node %d is not in the voter set", stranger);
	else
		OBJECT(r, VOTERS_REPLACED,
		       "LEADER_CHANGE: the voters do not match the current voter set (this can "
		       "happen after a restore)");
}

/*
 * Reports a leader that is no voter, except in logs of test programs, which always have one voter.
 */
static void check_leader(const struct quorum_record *r)
{
	const struct kmeta_field *leader = kmeta_fields_find(r->fields, "leaderId");

	r->q->named.size = 0;
	each_voter(r, "voters", take_named);
	r->findings->failed |= r->q->named.failed;
	if (r->q->named.size > sizeof(int32_t))
		each_voter(r, "grantingVoters", check_granting);
	if (leader && r->q->named.size > sizeof(int32_t) &&
	    !has_voter_id(&r->q->named, leader->value.integer))
		OBJECT(r, ODD_VALUE, "LEADER_CHANGE: leader %lld is not one of the voters",
		       (long long)leader->value.integer);
	else
		check_named(r);
	if (r->q->has_leader && r->batch->epoch <= r->q->epoch)
		OBJECT(r, ODD_VALUE, "LEADER_CHANGE: epoch %d already had another leader",
		       r->batch->epoch);
	r->q->has_leader = true;
	r->q->epoch = r->batch->epoch;
}

/* ---- KRAFT_VERSION and KRAFT_VOTERS: KIP-853 ---- */

static void check_kraft_version(const struct quorum_record *r)
{
	const int64_t version = fields_integer(r->fields, "kRaftVersion", 0);

	if (!releases_of_feature(bytes_of("kraft.version"), version).unstable)
		OBJECT(r, BAD_VALUE, "KRAFT_VERSION: unknown kraft.version %lld",
		       (long long)version);
	else if (version < r->image->quorum.kraft_version)
		OBJECT(r, ODD_VALUE, "KRAFT_VERSION: kraft.version decreases from %d to %lld",
		       r->image->quorum.kraft_version, (long long)version);
}

/* Returns the directory of a voter in the image. END: there is no such voter. */
static enum kmeta_status voter_directory_of(const struct kmeta_image *image, int32_t id,
                                            uint8_t directory[IMAGE_ID])
{
	const struct item *item = image_node(image, KMETA_VOTER, id);
	struct kmeta_fields fields = { 0 };
	struct kmeta_finding why; /* memory ran out, as the status says */
	const enum kmeta_status status = item ? item_decode(item, &fields, &why) : KMETA_END;

	if (status == KMETA_OK)
		memcpy(directory, fields_must_have(&fields, "voterDirectoryId")->value.bytes.data,
		       IMAGE_ID);
	kmeta_fields_release(&fields);
	return status;
}

/*
 * "copied": the record repeats the voters of the checkpoint at offset 0, as the first leader writes
 * them.
 */
static void check_voter(const struct quorum_record *r, const struct kmeta_fields *voter,
                        bool copied, struct kmeta_buffer *ids)
{
	const int32_t id = (int32_t)fields_must_have(voter, "voterId")->value.integer;
	const uint8_t *directory = fields_must_have(voter, "voterDirectoryId")->value.bytes.data;
	enum kmeta_status status = KMETA_OK;
	uint8_t own[IMAGE_ID];

	buffer_add(ids, &id, sizeof(id));
	if (id < 0)
		OBJECT(r, ODD_VALUE, "KRAFT_VOTERS: invalid voter ID %d", id);
	if (copied)
		status = voter_directory_of(r->image, id, own);
	r->findings->failed |= status == KMETA_FAILED;
	if (status == KMETA_END ||
	    (copied && status == KMETA_OK && memcmp(own, directory, IMAGE_ID)))
		OBJECT(r, ODD_VALUE,
		       "KRAFT_VOTERS: the bootstrap snapshot has no voter %d with this directory "
		       "ID",
		       id);
}

/* Reports several voters with the same id, of which Kafka uses the last. */
static void check_voter_twins(const struct quorum_record *r, const struct kmeta_buffer *ids)
{
	const size_t count = ids->size / sizeof(int32_t);

	numbers_sort(ids->at, count);
	for (size_t i = 1; i < count; i++) {
		const char *at = ids->at + i * sizeof(int32_t);

		if (memcmp(at, at - sizeof(int32_t), sizeof(int32_t)) != 0)
			continue;
		OBJECT(r, ODD_VALUE, "KRAFT_VOTERS: a voter is listed twice");
		return;
	}
}

static void check_voter_set(const struct quorum_record *r)
{
	const bool copied = !r->q->has_voters && r->image->voters.size;
	struct kmeta_buffer ids = { 0 };
	struct kmeta_fields voter;
	size_t at = 0;

	while (decode_next_voter(r->fields, &at, &voter))
		check_voter(r, &voter, copied, &ids);
	r->findings->failed |= ids.failed;
	if (!at)
		OBJECT(r, ODD_VALUE, "KRAFT_VOTERS: the list of voters is empty");
	check_voter_twins(r, &ids);
	if (r->image->quorum.kraft_version < 1)
		OBJECT(r, ODD_VALUE, "KRAFT_VOTERS: kraft.version 0 does not support this record");
	r->q->has_voters = r->q->has_voters_record = true;
	kmeta_buffer_release(&ids);
}

void quorum_check_record(struct quorum_check *q, const struct kmeta_image *image,
                         struct findings *findings, const struct kmeta_batch *batch,
                         const struct kmeta_record *record, const struct kmeta_fields *fields)
{
	const struct quorum_record r = { q, image, findings, batch, record, fields };

	/* Compare the name, since release 2.8 wrote LEADER_CHANGE as another type. */
	if (!strcmp(fields->schema->name, "LEADER_CHANGE"))
		check_leader(&r);
	else if (record->type == KMETA_CONTROL_KRAFT_VERSION)
		check_kraft_version(&r);
	else if (record->type == KMETA_CONTROL_KRAFT_VOTERS)
		check_voter_set(&r);
	else if (record->type == KMETA_CONTROL_ABORT || record->type == KMETA_CONTROL_COMMIT)
		OBJECT(&r, BAD_VALUE, "%s: unexpected transaction marker in the metadata log",
		       fields->schema->name);
}

/* ---- the end ---- */

/*
 * Writes the directory of a voter as text. Empty: unknown, as for voters from a static
 * configuration.
 */
static enum kmeta_status print_directory(const struct kmeta_image *image, int32_t id, char text[32])
{
	uint8_t directory[IMAGE_ID];
	const enum kmeta_status status = voter_directory_of(image, id, directory);

	if (status == KMETA_OK && !bytes_are_zero(directory, IMAGE_ID))
		*uuid_print(text, directory) = '\0';
	return status;
}

bool quorum_check_end(struct quorum_check *q, const struct kmeta_image *image, int32_t node_id,
                      struct quorum_end *end)
{
	enum kmeta_status status = KMETA_END;

	*end = (struct quorum_end){ .is_known = true,
		                    .leader = image->quorum.leader,
		                    .leader_epoch = image->quorum.leader_epoch,
		                    .has_voters = q->has_voters_record };
	buffer_add(&end->voters, image->voters.at, image->voters.size);
	buffer_add(&end->voters, q->named.at, q->named.size);
	if (node_id >= 0)
		status = print_directory(image, node_id, end->voter_directory);
	end->observer = status == KMETA_END && image->voters.size ? node_id : -1;
	if (status != KMETA_FAILED && image->voters.size == sizeof(end->only_voter)) {
		memcpy(&end->only_voter, image->voters.at, sizeof(end->only_voter));
		status = print_directory(image, end->only_voter, end->only_directory);
	}
	return status != KMETA_FAILED && !end->voters.failed;
}

void quorum_check_release(struct quorum_check *q)
{
	kmeta_buffer_release(&q->named);
}

bool quorum_end_is_voter(const struct quorum_end *end, int64_t id)
{
	return !end->voters.size || has_voter_id(&end->voters, id);
}

void quorum_end_release(struct quorum_end *end)
{
	kmeta_buffer_release(&end->voters);
}
