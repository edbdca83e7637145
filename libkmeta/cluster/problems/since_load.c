/* SPDX-License-Identifier: Apache-2.0 */
/* since_load.c: gives a load the watcher that the option "since" asks for. */
#include "cluster/problems/since_load.h"

#include "cluster/problems/since.h"
#include "cluster/state/load.h"

enum kmeta_status since_load(struct kmeta_image **image, const char *path,
                             const struct splice *splice, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	const struct load_extras extras = { .splice = splice,
		                            .watch = since_watch,
		                            .hand_over = since_move,
		                            .is_for_repair = splice != NULL };

	return load_image(image, path, point, options, extras, why);
}

enum kmeta_status state_load(struct kmeta_image **image, const char *path, struct kmeta_point point,
                             const struct kmeta_load_options *options, struct kmeta_finding *why)
{
	return since_load(image, path, NULL, point, options, why);
}
