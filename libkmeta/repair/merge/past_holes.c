/* SPDX-License-Identifier: Apache-2.0 */
/* past_holes.c: replays all sound records of a merged log, in spite of missing ones. */
#include "repair/merge/past_holes.h"

#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "repair/merge/merge_disks.h"

struct hole_replay {
	const struct past_holes_options *options;
	struct kmeta_merge *merge;
	struct kmeta_image *image;
	struct kmeta_dialect dialect;
	struct kmeta_topics *topics;
	struct kmeta_text *text;
	struct kmeta_merge_step step;
	struct kmeta_record record; /* the current one of the batch */
	struct kmeta_fields fields;
	struct kmeta_buffer line;
};

static void end_doubt(struct hole_replay *r)
{
	while (r->line.size && r->line.at[r->line.size - 1] == '\n')
		r->line.size--;
	r->options->doubt(r->options->context, kmeta_buffer_bytes(&r->line));
	r->line.size = 0;
}

/* Reports a finding that comes without its record. */
static bool report_bare_doubt(void *context, const struct kmeta_finding *finding)
{
	struct hole_replay *r = context;

	if (kmeta_code_severity(finding->code) == KMETA_NOTE)
		return true;
	buffer_format(&r->line, "offset %lld: %s", (long long)finding->offset, finding->message);
	end_doubt(r);
	return true;
}

/* Reports a record that cannot be applied, as kmeta-dump prints it. */
static bool report_doubt(void *context, const struct kmeta_finding *finding)
{
	struct hole_replay *r = context;
	const struct kmeta_line line = { .batch = &r->step.batch,
		                         .record = &r->record,
		                         .fields = r->fields.schema ? &r->fields : NULL,
		                         .error = r->fields.schema ? NULL : finding,
		                         .topics = r->topics };

	if (line.fields && kmeta_code_severity(finding->code) == KMETA_NOTE)
		return true;
	buffer_format(&r->line, "%s: ", finding->message);
	kmeta_text(&r->line, r->text, &line, r->options->flags);
	end_doubt(r);
	return true;
}

static void doubt_open_transaction(struct hole_replay *r)
{
	const int64_t open = kmeta_image_open_transaction(r->image);

	if (open < 0)
		return;
	buffer_format(&r->line,
	              "incomplete transaction starting at offset %lld: some records are lost",
	              (long long)open);
	end_doubt(r);
}

static enum kmeta_status replay_over_holes(struct hole_replay *r, struct kmeta_finding *why)
{
	if (kmeta_decode(&r->dialect, &r->record, &r->fields, why) == KMETA_FAILED)
		return KMETA_FAILED;
	if (!r->fields.schema) {
		report_doubt(r, why);
		return KMETA_OK;
	}
	if (!kmeta_topics_learn(r->topics, &r->record, &r->fields))
		return finding_memory(why);
	return kmeta_image_apply(r->image, &r->step.batch, &r->record, &r->fields, report_doubt, r,
	                         why);
}

static enum kmeta_status replay_merged_batch(struct hole_replay *r, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &r->step.batch;
	struct kmeta_cursor cursor = { 0 };
	enum kmeta_status status;

	if (batch->base_offset > kmeta_image_moment(r->image).end_offset)
		doubt_open_transaction(r);
	while ((status = kmeta_batch_next(batch, &cursor, &r->record, why)) != KMETA_END) {
		if (status != KMETA_OK)
			report_bare_doubt(r, why);
		else if (replay_over_holes(r, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	kmeta_image_reach(r->image, batch, batch->last_offset + 1);
	return KMETA_OK;
}

/* The newest checkpoint may end inside the hole, and then has some of the lost records. */
static enum kmeta_status load_before_holes(struct hole_replay *r, int64_t *known,
                                           struct kmeta_finding *why)
{
	const struct kmeta_merged *m = kmeta_merge_outcome(r->merge);
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = r->options->dialect,
		                                    .report = report_bare_doubt,
		                                    .context = r };
	const struct kmeta_point point =
		point_at_offset(MAX(m->newest_checkpoint, m->usable.last + 1));

	*known = point.value;
	if (kmeta_merge_load(&r->image, r->merge, point, &options, why) == KMETA_OK)
		return KMETA_OK;
	if (!r->options->from_nothing || why->code == KMETA_OUT_OF_MEMORY)
		return KMETA_FAILED;
	*known = 0;
	r->image = kmeta_image_new();
	return r->image ? KMETA_OK : finding_memory(why);
}

static enum kmeta_status replay_all(struct hole_replay *r, struct kmeta_finding *why)
{
	int64_t known;
	enum kmeta_status status = load_before_holes(r, &known, why);

	while (status == KMETA_OK || status == KMETA_DAMAGED) {
		status = kmeta_merge_next(r->merge, &r->step, why);
		if (status == KMETA_OK && r->options->batch)
			r->options->batch(r->options->context, &r->step);
		if (status == KMETA_OK && r->step.batch.base_offset >= known)
			status = replay_merged_batch(r, why);
	}
	if (status == KMETA_END && merge_has_lost_end(r->merge))
		doubt_open_transaction(r);
	return status == KMETA_END ? KMETA_OK : status;
}

enum kmeta_status merge_load_past_holes(struct kmeta_image **image, struct kmeta_merge *merge,
                                        const struct past_holes_options *options,
                                        struct kmeta_finding *why)
{
	struct hole_replay r = { .options = options,
		                 .merge = merge,
		                 .topics = kmeta_topics_new(),
		                 .text = kmeta_text_new() };
	enum kmeta_status status =
		r.topics && r.text && kmeta_dialect_init(&r.dialect, options->dialect)
			? replay_all(&r, why)
			: finding_memory(why);

	if (status == KMETA_OK && r.line.failed)
		status = finding_memory(why);
	if (status == KMETA_OK)
		*image = r.image;
	else
		kmeta_image_free(r.image);
	kmeta_fields_release(&r.fields);
	kmeta_buffer_release(&r.line);
	kmeta_topics_free(r.topics);
	kmeta_text_free(r.text);
	return status;
}
