/* SPDX-License-Identifier: Apache-2.0 */
/* rejoin.c: finds the checkpoint with which a replay can continue after missing records. */
#include "diagnose/check/rejoin.h"

#include "cluster/state/load.h"
#include "core/record/batch.h"

void rejoin_lose(struct rejoin *r)
{
	r->next_offset = -1;
}

const struct logdir_file *rejoin_find(struct rejoin *r, const struct kmeta_batch *batch)
{
	const int64_t next_offset = offset_after(batch->last_offset);

	if (batch->base_offset != r->next_offset && next_offset != r->next_offset)
		r->whole_from = batch->base_offset;
	r->next_offset = next_offset;
	while (r->dir && r->next < r->dir->checkpoints.count) {
		const struct logdir_file *checkpoint = &r->dir->checkpoints.at[r->next];

		if (checkpoint->offset > batch->last_offset)
			return NULL;
		r->next++;
		if (checkpoint->offset >= r->whole_from)
			return checkpoint;
	}
	return NULL;
}

enum kmeta_status rejoin_load(struct kmeta_image **image, const struct logdir_file *checkpoint,
                              const char *dialect, struct kmeta_finding *why)
{
	const struct kmeta_point end = { .kind = KMETA_POINT_END };
	const struct kmeta_load_options options = { .size = sizeof(options),
		                                    .regular = true,
		                                    .dialect = dialect };

	return load_image(image, checkpoint->path, end, &options, (struct load_extras){ 0 }, why);
}
