/* SPDX-License-Identifier: Apache-2.0 */
/* of_input.c: finds the problems of an input, with those that only its past shows. */
#include "cluster/problems/of_input.h"

#include "cluster/problems/since.h"
#include "cluster/problems/since_load.h"
#include "core/base/finding.h"
#include "core/base/path.h"

/* No replay leads to a predicted state, and none from a snapshot to a partial one. */
static bool needs_replay(const struct problems_input *input)
{
	const struct kmeta_image *state = input->state;

	return !(state && ((since_of(state) && !input->watched) || state->is_partial ||
	                   state->is_predicted)) &&
	       !path_is_read_once(input->path);
}

/* END: the input does not lead to that state. */
static enum kmeta_status replay_past(struct kmeta_image **image, const struct problems_input *input,
                                     struct kmeta_finding *why)
{
	const int64_t end_offset =
		input->state ? input->state->moment.end_offset : input->end_offset;
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .dialect = input->dialect,
		                                    .progress = input->progress,
		                                    .context = input->context,
		                                    .since = true,
		                                    .since_checkpoint = input->watched,
		                                    .walk_flags = KMETA_WALK_NEWEST };
	const struct kmeta_point point = { .kind = KMETA_POINT_OFFSET, .value = end_offset };

	if (state_load(image, input->path, point, &options, why) != KMETA_OK)
		return why->code == KMETA_OUT_OF_MEMORY || why->code == KMETA_STOPPED ? KMETA_FAILED
		                                                                      : KMETA_END;
	image_take_files(*image, input->files);
	if ((*image)->moment.end_offset != end_offset) {
		image_discard(image);
		return KMETA_END;
	}
	if (!input->watched || since_move(input->watched, *image))
		return KMETA_OK;
	image_discard(image);
	return finding_memory(why);
}

enum kmeta_status problems_of_input(const struct problems_input *input,
                                    const struct kmeta_problem_options *options,
                                    struct kmeta_finding *why)
{
	struct kmeta_problem_options search = *options;
	struct kmeta_image *replayed = nullptr;
	enum kmeta_status status =
		needs_replay(input) ? replay_past(&replayed, input, why) : KMETA_END;
	const struct kmeta_image *state = replayed ? replayed : input->state;

	if (status == KMETA_FAILED || !state)
		return status;
	search.checkpoints = state_is_as_node_loads(state, input->path);
	status = kmeta_problems(state, &search, nullptr, why);
	if (replayed && input->replayed)
		*input->replayed = replayed;
	else
		kmeta_image_free(replayed);
	return status;
}
