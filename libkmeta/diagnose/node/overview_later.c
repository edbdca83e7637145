/* SPDX-License-Identifier: Apache-2.0 */
/* overview_later.c: reads the voters and controllers from the intact records after a log's damage. */
#include "diagnose/node/overview.h"

#include "core/log/log_walk.h"

static bool is_about_quorum(const struct kmeta_record *record)
{
	return record->control ? record->type == KMETA_CONTROL_KRAFT_VOTERS
	                       : record->type == KMETA_REGISTER_CONTROLLER_RECORD;
}

enum kmeta_status overview_replay_later(struct overview *r, int64_t from, struct kmeta_image *image)
{
	const struct kmeta_range rest = { from, INT64_MAX };
	struct log_walk w = { .path = r->disk->files.path,
		              .window.offsets = &rest,
		              .release = r->options.dialect,
		              .wants_control = true };

	/* The checks report what is wrong with the files. */
	while (w.status == KMETA_OK && log_walk_next(&w, TYPE_BIT(REGISTER_CONTROLLER)))
		if (is_about_quorum(&w.record) && w.fields.schema &&
		    kmeta_image_apply(image, &w.batch, &w.record, &w.fields, NULL, NULL, &w.why) ==
		            KMETA_FAILED)
			w.status = KMETA_FAILED;
	return log_walk_close(&w, r->why);
}
