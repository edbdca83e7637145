/* SPDX-License-Identifier: Apache-2.0 */
/* load.c: loads the state of an input. */
#include "../command.h"
#include "cluster/problems/since_load.h"
#include "cluster/state/partial.h"
#include "cluster/state/settings.h"

enum kmeta_status common_load(struct common *c, struct kmeta_image **image, struct input *in,
                              const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const bool is_first = !in->is_resolved;

	if (input_resolve(c, in, USE_STATE, why) != KMETA_OK)
		return KMETA_FAILED;
	c->address = in->until_address;
	if (state_load(image, in->path, in->window.until, options, why) != KMETA_OK)
		return KMETA_FAILED;
	image_take_files(*image, &c->configs);
	return is_first ? input_check_state(c, in, *image, why) : KMETA_OK;
}

void common_say_rewound(struct common *c, const struct kmeta_image *state, bool is_accepted)
{
	struct kmeta_finding why, refusal;

	if (!partial_is_rewound(state))
		return;
	partial_describe(state, "", c->flags, &why);
	finding_set(&refusal, why.code,
	            "the state @%lld is unknown in part: %s; use --partial to accept that",
	            (long long)kmeta_image_moment(state).end_offset, why.message);
	if (is_accepted)
		common_note(c, "%s", why.message);
	else
		common_report(c, &refusal);
}
