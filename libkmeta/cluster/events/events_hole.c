/* SPDX-License-Identifier: Apache-2.0 */
/* events_hole.c: decides how a story continues at a hole, which is corruption or a gap. */
#include "cluster/events/events_hole.h"

#include "cluster/state/load.h"
#include "cluster/state/partial.h"
#include "core/base/buffer.h"
#include "core/base/finding.h"

static enum kmeta_status report_to_caller(const struct holes *h,
                                          const struct kmeta_finding *finding)
{
	return !h->options->report || h->options->report(h->options->context, finding)
	               ? KMETA_OK
	               : KMETA_FAILED;
}

/* Sets "after", if a snapshot has a state after the hole and within the range. */
static enum kmeta_status load_after(struct holes *h, const struct kmeta_image *image,
                                    struct log_hole hole, struct kmeta_finding *why)
{
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = h->options->dialect,
		                                    .progress = h->options->progress,
		                                    .context = h->options->context,
		                                    .walk_flags = KMETA_WALK_NEWEST,
		                                    .flags = h->options->load_flags };
	struct kmeta_finding failure;

	if (h->directory && load_after_hole(&h->after, h->directory, hole, options, NULL,
	                                    &failure) == KMETA_FAILED) {
		*why = failure;
		return KMETA_FAILED;
	}
	/* A state that is not later would meet the same hole forever. */
	if (h->after && (moment_is_past(h->after->moment, h->options->until) ||
	                 (h->after->moment.end_offset <= hole.first && !image->rewound.is_early)))
		image_discard(&h->after);
	return KMETA_OK;
}

static void say_where_it_resumes(const struct holes *h, struct kmeta_finding *why)
{
	finding_append(why, "; the report resumes at offset %lld",
	               (long long)h->after->moment.end_offset);
}

/* ---- gaps ---- */

/* The gap may have had other records too, so the state becomes partial, although it has a start. */
static enum kmeta_status pass_gap(struct holes *h, const struct steps *steps,
                                  struct kmeta_image *image, struct kmeta_finding *why)
{
	if (!image->is_partial)
		partial_begin(image, -1);
	if (h->has_passed_gap)
		return KMETA_OK;
	h->has_passed_gap = true;
	steps_describe_gap(steps, false, why);
	return report_to_caller(h, why);
}

static enum kmeta_status meet_gap(struct holes *h, const struct steps *steps,
                                  struct kmeta_image *image, struct kmeta_finding *why)
{
	if (h->lacks_only_no_ops && !image->rewound.is_early)
		return pass_gap(h, steps, image, why);
	if (load_after(h, image, (struct log_hole){ steps->end_offset, steps->batch.base_offset },
	               why) != KMETA_OK)
		return KMETA_FAILED;
	steps_describe_gap(steps, h->after, why);
	if (!h->after)
		h->stop_offset = steps->end_offset;
	else if (h->after->moment.end_offset != steps->batch.base_offset)
		say_where_it_resumes(h, why);
	return KMETA_DAMAGED;
}

/* ---- corruption ---- */

/* Returns the first step of the next valid batch. An older one is left over from another file. */
static enum log_step skip_damage(struct steps *steps, struct kmeta_finding *why)
{
	enum log_step step;

	do {
		steps_skip(steps);
		step = steps_next(steps, why);
	} while (step == STEP_DAMAGE ||
	         (step == STEP_BATCH && steps->batch.last_offset < steps->from));
	return step;
}

/* False: out of memory. */
static bool keep_file_name(struct holes *h, struct kmeta_finding *damage)
{
	if (!damage->file)
		return true;
	buffer_set(&h->file, bytes_of(damage->file));
	damage->file = buffer_string(&h->file);
	return !h->file.failed;
}

static enum kmeta_status meet_corruption(struct holes *h, struct steps *steps,
                                         const struct kmeta_image *image, struct kmeta_finding *why)
{
	const bool is_inside_batch = steps->phase == PHASE_RECORDS;
	const int64_t end_offset = is_inside_batch ? image->moment.end_offset : steps->end_offset;
	struct kmeta_finding next;
	enum log_step step;

	if (!keep_file_name(h, why))
		return finding_memory(why);
	step = skip_damage(steps, &next);
	if (step == STEP_FAILED &&
	    (next.code == KMETA_OUT_OF_MEMORY || next.code == KMETA_STOPPED)) {
		*why = next;
		return KMETA_FAILED;
	}
	if (step == STEP_END || step == STEP_FAILED)
		return KMETA_DAMAGED;
	if (step == STEP_BATCH && !is_inside_batch && !image->rewound.is_early)
		return report_to_caller(h, why);
	if (load_after(h, image, (struct log_hole){ end_offset, steps->batch.base_offset }, why) !=
	    KMETA_OK)
		return KMETA_FAILED;
	if (h->after)
		say_where_it_resumes(h, why);
	else
		h->stop_offset = end_offset;
	return KMETA_DAMAGED;
}

enum kmeta_status holes_meet(struct holes *h, struct steps *steps, enum log_step step,
                             struct kmeta_image *image, struct kmeta_finding *why)
{
	if (step == STEP_GAP)
		return meet_gap(h, steps, image, why);
	/* If trailing zeros have replaced records, a gap follows them. */
	return kmeta_code_severity(why->code) == KMETA_ERROR ? meet_corruption(h, steps, image, why)
	                                                     : report_to_caller(h, why);
}

void holes_release(struct holes *h)
{
	kmeta_image_free(h->after);
	kmeta_buffer_release(&h->file);
}
