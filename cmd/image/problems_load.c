/* SPDX-License-Identifier: Apache-2.0 */
/* problems_load.c: replays a long log before its checkpoint only if a problem began there. */
#include <stdlib.h>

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

static bool stop_at_older_problem(void *context, const struct kmeta_problem *problem)
{
	bool *is_older = context;

	if (kmeta_problem_severity(problem->code) == KMETA_NOTE)
		return false;
	*is_older |= problem->since_before;
	return !*is_older;
}

enum kmeta_status image_load_for_problems(struct image *i, struct kmeta_finding *why)
{
	struct common *c = &i->common;
	struct kmeta_load_options load = i->load;
	bool is_older = false;
	const struct kmeta_problem_options search = { .size = sizeof(search),
		                                      .seen = stop_at_older_problem,
		                                      .context = &is_older };
	enum kmeta_status status;

	load.since_checkpoint = !load.from_log && has_long_past(i->input);
	status = common_load(c, &i->state, i->input, &load, why);
	if (status != KMETA_OK || !load.since_checkpoint)
		return status;
	if (kmeta_problems(i->state, &search, NULL, why) != KMETA_OK)
		return KMETA_FAILED;
	if (!is_older) {
		common_note(
			c,
			"unclean elections and stalls before the newest snapshot are not listed; "
			"use --from-log to include them");
		return KMETA_OK;
	}
	common_note(c, "a problem predates the newest snapshot; replaying the earlier records");
	image_discard(&i->state);
	load.since_checkpoint = false;
	load.report = NULL; /* it was all reported */
	return common_load(c, &i->state, i->input, &load, why);
}
