/* SPDX-License-Identifier: Apache-2.0 */
/*
 * past_holes.c: replays all sound records, in spite of missing ones, and writes the state as a
 * checkpoint.
 */
#include <stdio.h>
#include <string.h>

#include "salvage.h"

struct replay {
	struct salvage *salvage;
	struct kmeta_image *image;
	struct kmeta_dialect dialect;
	struct kmeta_fields fields;
	struct kmeta_topics *topics;
	struct kmeta_text *text;
	struct kmeta_merge_step step;
	struct kmeta_record record; /* the current one of the step */
};

/* ---- doubts ---- */

/* Reports a record that cannot be applied, as kmeta-dump prints it. */
static void say_doubt(struct replay *r, const struct kmeta_finding *finding, bool decoded)
{
	struct salvage *s = r->salvage;
	const struct kmeta_line line = { .batch = &r->step.batch,
		                         .record = &r->record,
		                         .fields = decoded ? &r->fields : NULL,
		                         .error = decoded ? NULL : finding,
		                         .topics = r->topics };
	struct kmeta_buffer words = { 0 };

	kmeta_text(&words, r->text, &line, s->common.flags);
	while (words.size && words.at[words.size - 1] == '\n')
		words.size--;
	report_line(s, "doubtful", "%s: %.*s", finding->message, (int)words.size,
	            words.at ? words.at : "");
	kmeta_buffer_release(&words);
}

static bool report_doubt(void *context, const struct kmeta_finding *finding)
{
	struct replay *r = context;

	if (kmeta_code_severity(finding->code) != KMETA_NOTE)
		say_doubt(r, finding, true);
	return true;
}

static void say_hole(struct replay *r, struct kmeta_range hole)
{
	struct salvage *s = r->salvage;
	const int64_t open = kmeta_image_open_transaction(r->image);

	report_hole(s, hole, NULL, "the records after them are replayed");
	if (open >= 0)
		report_line(
			s, "doubtful",
			"the transaction that began at offset %lld: some of its records are lost",
			(long long)open);
}

/* ---- replay ---- */

static enum kmeta_status replay_over_holes(struct replay *r, struct kmeta_finding *why)
{
	const struct kmeta_record *record = &r->record;

	if (kmeta_decode(&r->dialect, record, &r->fields, why) == KMETA_FAILED)
		return KMETA_FAILED;
	if (!r->fields.schema) {
		say_doubt(r, why, false);
		return KMETA_OK;
	}
	if (!kmeta_topics_learn(r->topics, record, &r->fields))
		return common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	return kmeta_image_apply(r->image, &r->step.batch, record, &r->fields, report_doubt, r,
	                         why);
}

/* Reports a finding that comes without its record. */
static bool report_bare_doubt(void *context, const struct kmeta_finding *finding)
{
	if (kmeta_code_severity(finding->code) != KMETA_NOTE)
		report_line(context, "doubtful", "offset %lld: %s", (long long)finding->offset,
		            finding->message);
	return true;
}

static enum kmeta_status replay_merged_batch(struct replay *r, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &r->step.batch;
	struct kmeta_cursor cursor = { 0 };
	enum kmeta_status status;

	while ((status = kmeta_batch_next(batch, &cursor, &r->record, why)) != KMETA_END) {
		if (status != KMETA_OK)
			report_bare_doubt(r->salvage, why);
		else if (replay_over_holes(r, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	kmeta_image_reach(r->image, batch, batch->last_offset + 1);
	return KMETA_OK;
}

static enum kmeta_status replay_all(struct replay *r, struct kmeta_range hole,
                                    struct kmeta_finding *why)
{
	struct salvage *s = r->salvage;
	const struct kmeta_point before = { .kind = KMETA_POINT_OFFSET, .value = hole.first };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = s->common.dialect,
		                                    .report = report_bare_doubt,
		                                    .context = s };
	enum kmeta_status status;

	if (kmeta_merge_load(&r->image, s->merge, before, &options, why) != KMETA_OK)
		return KMETA_FAILED;
	say_hole(r, hole);
	while ((status = kmeta_merge_next(s->merge, &r->step, why)) != KMETA_END) {
		if (status == KMETA_DAMAGED)
			say_hole(r, r->step.gap);
		else if (status != KMETA_OK || replay_merged_batch(r, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}

/* ---- the checkpoint ---- */

static bool drain_state(void *context, struct kmeta_buffer *out)
{
	struct salvage *s = context;
	const bool written = s->dry_run || place_write(&s->segment, out->at, out->size);

	out->size = 0;
	return written;
}

static enum kmeta_status write_state(struct replay *r, struct kmeta_finding *why)
{
	struct salvage *s = r->salvage;
	const struct kmeta_moment moment = kmeta_image_moment(r->image);
	const struct kmeta_checkpoint_options options = { .size = sizeof(options), .context = s };
	struct kmeta_checkpoint_totals totals;
	struct kmeta_buffer out = { 0 };
	char name[80];
	enum kmeta_status status = KMETA_OK;

	checkpoints_name(s->state_name, moment.end_offset, moment.epoch);
	snprintf(name, sizeof(name), "__cluster_metadata-0/%s", s->state_name);
	if (!s->dry_run)
		status = place_make_file(&s->place, &s->segment, name, why);
	if (status == KMETA_OK)
		status =
			kmeta_write_checkpoint(r->image, &options, drain_state, &out, &totals, why);
	if (!s->dry_run && (s->segment.error || status == KMETA_OK))
		status = place_close_file(&s->segment, why);
	kmeta_buffer_release(&out);
	return status;
}

enum kmeta_status past_holes_make_state(struct salvage *s, struct kmeta_range hole,
                                        struct kmeta_finding *why)
{
	struct replay r = { .salvage = s, .topics = kmeta_topics_new(), .text = kmeta_text_new() };
	enum kmeta_status status = KMETA_OK;

	if (!r.topics || !r.text || !kmeta_dialect_init(&r.dialect, s->common.dialect))
		status = common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	if (status == KMETA_OK)
		status = replay_all(&r, hole, why);
	if (status == KMETA_OK)
		status = write_state(&r, why);
	kmeta_image_free(r.image);
	kmeta_fields_release(&r.fields);
	kmeta_topics_free(r.topics);
	kmeta_text_free(r.text);
	return status;
}
