/* SPDX-License-Identifier: Apache-2.0 */
/* problems_load.c: replays a long log before its checkpoint only if the state has problems. */
#include <stdlib.h>

#include "cluster/problems/past.h"
#include "image.h"

/* Fewer records are replayed in a moment. */
enum { MANY_RECORDS = 250000 };

static bool has_long_past(struct input *in)
{
	struct kmeta_finding ignored; /* the load reports it */
	char *checkpoint = NULL;
	int64_t end;
	const bool has = !in->point &&
	                 kmeta_newest_checkpoint(in->path, INT64_MAX, &checkpoint, &end,
	                                         &ignored) == KMETA_OK &&
	                 input_start(in) && input_start(in)->offset < end - MANY_RECORDS;

	free(checkpoint);
	return has;
}

static enum kmeta_status recall_past(struct image *i, struct kmeta_finding *why)
{
	struct common *c = &i->common;
	struct kmeta_causes *causes = NULL;
	const struct kmeta_problem_options search = { .size = sizeof(search), .causes = &causes };
	const struct past_input input = { .path = i->input->path,
		                          .dialect = c->dialect,
		                          .files = &c->configs,
		                          .progress = common_progress,
		                          .context = c,
		                          .is_replayed = true };
	struct kmeta_image *watched = NULL;
	enum kmeta_status status = kmeta_problems(i->state, &search, NULL, why);

	if (status == KMETA_OK && past_can_be_recalled(causes, &input))
		common_note(
			c,
			"a problem may predate the newest snapshot; replaying the earlier records");
	if (status == KMETA_OK)
		status = past_recall(&watched, &input, &search, why);
	if (status == KMETA_END)
		common_note(
			c,
			"unclean elections and stalls before the newest snapshot are not listed; "
			"use --from-log to include them");
	if (watched) {
		kmeta_image_free(i->state);
		i->state = watched;
	}
	kmeta_causes_free(causes);
	return status == KMETA_FAILED ? status : KMETA_OK;
}

enum kmeta_status image_load_for_problems(struct image *i, struct kmeta_finding *why)
{
	struct kmeta_load_options load = i->load;
	enum kmeta_status status;

	load.since_checkpoint = !load.from_log && has_long_past(i->input);
	status = common_load(&i->common, &i->state, i->input, &load, why);
	return status == KMETA_OK && load.since_checkpoint ? recall_past(i, why) : status;
}
