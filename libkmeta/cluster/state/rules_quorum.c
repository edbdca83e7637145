/* SPDX-License-Identifier: Apache-2.0 */
/* rules_quorum.c: the rules for control records: leader, kraft.version and voters. */
#include <string.h>

#include "cluster/state/rules.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/record/decode.h"

/* ---- voters: KIP-853, Kafka's VoterSet.fromVotersRecord() ---- */

/* Removes all voters, by their ids in image->voters. */
static void drop_voters(struct kmeta_image *image)
{
	const int32_t *ids = (const void *)image->voters.at;

	for (size_t i = 0; i < image->voters.size / sizeof(*ids); i++)
		image_drop_item(image, image_node(image, KMETA_VOTER, ids[i]));
	image->voters.size = 0;
}

/* Replaces all voters by those in the record. */
static enum kmeta_status put_voters(struct replay *r)
{
	struct kmeta_image *image = r->image;
	enum kmeta_status status = KMETA_OK;
	struct kmeta_fields voter;
	size_t at = 0;

	drop_voters(image);
	while (status == KMETA_OK && decode_next_voter(r->fields, &at, &voter)) {
		const int32_t id = (int32_t)fields_must_have(&voter, "voterId")->value.integer;
		const size_t before = image->counts[KMETA_VOTER];

		status = rule_put_fields(r, KMETA_VOTER, &voter);
		/* The record may have a voter twice. */
		if (image->counts[KMETA_VOTER] > before)
			buffer_add(&image->voters, &id, sizeof(id));
	}
	return status == KMETA_OK && image->voters.failed ? finding_memory(r->why) : status;
}

enum kmeta_status rule_take_election(struct kmeta_image *image, const struct kmeta_fields *fields,
                                     int32_t epoch, struct kmeta_finding *why)
{
	struct kmeta_buffer *electors = &image->electors;
	struct kmeta_fields voter;
	size_t at = 0;

	image->quorum.leader = (int32_t)fields_integer(fields, "leaderId", -1);
	image->quorum.leader_epoch = epoch;
	image->past.is_election_lost = false;
	electors->size = 0;
	while (decode_next_voter(fields, &at, &voter)) {
		const int32_t id = (int32_t)fields_must_have(&voter, "voterId")->value.integer;

		buffer_add(electors, &id, sizeof(id));
	}
	return electors->failed ? finding_memory(why) : KMETA_OK;
}

/* ---- control records ---- */

static void note_election(struct election_run *run, const struct kmeta_record *record)
{
	enum { CLOSE = 30 * 1000 };

	if (record->timestamp < 0)
		return;
	if (!run->count || record->timestamp - run->last_time > CLOSE)
		*run = (struct election_run){ .first_offset = record->offset,
			                      .first_time = record->timestamp };
	run->has_start = false;
	run->count++;
	run->last_time = record->timestamp;
}

enum kmeta_status rule_control(struct replay *r)
{
	struct kmeta_quorum *quorum = &r->image->quorum;

	/* Compare the name, since release 2.8 wrote LEADER_CHANGE as another type. */
	if (!strcmp(r->fields->schema->name, "LEADER_CHANGE")) {
		note_election(&r->image->past.elections, r->record);
		return rule_take_election(r->image, r->fields, r->batch ? r->batch->epoch : -1,
		                          r->why);
	} else if (r->record->type == KMETA_CONTROL_KRAFT_VERSION) {
		quorum->kraft_version = (int32_t)fields_integer(r->fields, "kRaftVersion", -1);
	} else if (r->record->type == KMETA_CONTROL_KRAFT_VOTERS) {
		return put_voters(r);
	}
	return KMETA_OK;
}
