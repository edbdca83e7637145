/* SPDX-License-Identifier: Apache-2.0 */
/* past_holes.c: replays all sound records in spite of missing ones, and writes a checkpoint. */
#include <stdio.h>

#include "salvage.h"

struct replay {
	struct salvage *salvage;
	struct kmeta_image *image;
	struct kmeta_dialect dialect;
	struct kmeta_topics *topics;
	struct kmeta_text *text;
	struct kmeta_record record; /* the current one of the batch */
	struct kmeta_fields fields;
};

/* Reports a finding that comes without its record. */
static bool report_bare_doubt(void *context, const struct kmeta_finding *finding)
{
	if (kmeta_code_severity(finding->code) != KMETA_NOTE)
		report_line(context, "doubtful", "offset %lld: %s", (long long)finding->offset,
		            finding->message);
	return true;
}

/* Reports a record that cannot be applied, as kmeta-dump prints it. */
static bool report_doubt(void *context, const struct kmeta_finding *finding)
{
	struct replay *r = context;
	const struct kmeta_line line = { .batch = &r->salvage->step.batch,
		                         .record = &r->record,
		                         .fields = r->fields.schema ? &r->fields : NULL,
		                         .error = r->fields.schema ? NULL : finding,
		                         .topics = r->topics };
	struct kmeta_buffer words = { 0 };

	if (line.fields && kmeta_code_severity(finding->code) == KMETA_NOTE)
		return true;
	kmeta_text(&words, r->text, &line, r->salvage->common.flags);
	while (words.size && words.at[words.size - 1] == '\n')
		words.size--;
	report_line(r->salvage, "doubtful", "%s: %.*s", finding->message, (int)words.size,
	            words.at ? words.at : "");
	kmeta_buffer_release(&words);
	return true;
}

static void doubt_open_transaction(const struct replay *r)
{
	const int64_t open = kmeta_image_open_transaction(r->image);

	if (open >= 0)
		report_line(
			r->salvage, "doubtful",
			"the transaction that began at offset %lld: some of its records are lost",
			(long long)open);
}

static enum kmeta_status replay_over_holes(struct replay *r, struct kmeta_finding *why)
{
	if (kmeta_decode(&r->dialect, &r->record, &r->fields, why) == KMETA_FAILED)
		return KMETA_FAILED;
	if (!r->fields.schema) {
		report_doubt(r, why);
		return KMETA_OK;
	}
	if (!kmeta_topics_learn(r->topics, &r->record, &r->fields))
		return finding_memory(why);
	return kmeta_image_apply(r->image, &r->salvage->step.batch, &r->record, &r->fields,
	                         report_doubt, r, why);
}

static enum kmeta_status replay_merged_batch(struct replay *r, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &r->salvage->step.batch;
	struct kmeta_cursor cursor = { 0 };
	enum kmeta_status status;

	if (batch->base_offset > kmeta_image_moment(r->image).end_offset)
		doubt_open_transaction(r);
	while ((status = kmeta_batch_next(batch, &cursor, &r->record, why)) != KMETA_END) {
		if (status != KMETA_OK)
			report_bare_doubt(r->salvage, why);
		else if (replay_over_holes(r, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	kmeta_image_reach(r->image, batch, batch->last_offset + 1);
	return KMETA_OK;
}

/* The newest checkpoint may end inside the hole, and then has some of the lost records. */
static enum kmeta_status replay_all(struct replay *r, struct kmeta_finding *why)
{
	struct salvage *s = r->salvage;
	const int64_t hole = s->merged->usable.last + 1, newest = s->merged->newest_checkpoint;
	const struct kmeta_point known = { .kind = KMETA_POINT_OFFSET,
		                           .value = newest > hole ? newest : hole };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = s->common.dialect,
		                                    .report = report_bare_doubt,
		                                    .context = s };
	enum kmeta_status status = kmeta_merge_load(&r->image, s->merge, known, &options, why);

	while (status == KMETA_OK && (status = log_next_batch(s, why)) == KMETA_OK)
		if (s->step.batch.base_offset >= known.value)
			status = replay_merged_batch(r, why);
	if (status == KMETA_END && s->merged->gaps[s->merged->gaps_count - 1].last == INT64_MAX)
		doubt_open_transaction(r);
	return status == KMETA_END ? KMETA_OK : status;
}

static enum kmeta_status write_state(struct salvage *s, const struct kmeta_image *image,
                                     struct kmeta_finding *why)
{
	const struct kmeta_moment moment = kmeta_image_moment(image);
	struct place_file file;
	const struct kmeta_checkpoint_options options = { .size = sizeof(options),
		                                          .context = &file };
	struct kmeta_checkpoint_totals totals;
	struct kmeta_buffer out = { 0 };
	char name[80];
	enum kmeta_status status;

	snprintf(s->state_name, sizeof(s->state_name), CHECKPOINT_NAME,
	         (long long)moment.end_offset, moment.epoch);
	snprintf(name, sizeof(name), METADATA_DIRECTORY "/%s", s->state_name);
	status = place_make_file(&s->place, &file, name, why);
	if (status == KMETA_OK)
		status = kmeta_write_checkpoint(image, &options, place_drain, &out, &totals, why);
	kmeta_buffer_release(&out);
	return place_close_file(&file, why) == KMETA_OK ? status : KMETA_FAILED;
}

enum kmeta_status past_holes_write(struct salvage *s, struct kmeta_finding *why)
{
	struct replay r = { .salvage = s, .topics = kmeta_topics_new(), .text = kmeta_text_new() };
	enum kmeta_status status =
		r.topics && r.text && kmeta_dialect_init(&r.dialect, s->common.dialect)
			? replay_all(&r, why)
			: finding_memory(why);

	if (status == KMETA_OK)
		status = write_state(s, r.image, why);
	kmeta_image_free(r.image);
	kmeta_fields_release(&r.fields);
	kmeta_topics_free(r.topics);
	kmeta_text_free(r.text);
	return status;
}
