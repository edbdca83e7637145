/* SPDX-License-Identifier: Apache-2.0 */
/* past_holes.c: writes the state after all sound records as a checkpoint. */
#include "repair/merge/past_holes.h"

#include <stdio.h>

#include "salvage.h"

static void report_replayed(void *context, const struct kmeta_merge_step *step)
{
	struct salvage *s = context;

	s->before = s->step.batch;
	s->step = *step;
	report_batch(s);
}

static void report_doubtful_line(void *context, struct kmeta_bytes line)
{
	report_line(context, "doubtful", "%.*s", BYTES_ARGS(line));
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

	common_note_unknown_tags(&s->common, image,
	                         "these fields will be omitted from the new snapshot");
	snprintf(s->state_name, sizeof(s->state_name), CHECKPOINT_NAME,
	         (long long)moment.end_offset, moment.epoch);
	snprintf(name, sizeof(name), METADATA_DIRECTORY "/%s", s->state_name);
	status = place_make_file(&s->place, &file, name, why);
	if (status == KMETA_OK)
		status = kmeta_write_checkpoint(image, &options, place_drain, &out, &totals, why);
	kmeta_buffer_release(&out);
	return place_close_after(&file, status, why);
}

enum kmeta_status past_holes_write(struct salvage *s, struct kmeta_finding *why)
{
	const struct past_holes_options options = { .dialect = s->common.dialect,
		                                    .batch = report_replayed,
		                                    .doubt = report_doubtful_line,
		                                    .context = s,
		                                    .flags = s->common.flags };
	struct kmeta_image *image = NULL;
	enum kmeta_status status = merge_load_past_holes(&image, s->merge, &options, why);

	if (status == KMETA_OK)
		status = write_state(s, image, why);
	kmeta_image_free(image);
	return status;
}
