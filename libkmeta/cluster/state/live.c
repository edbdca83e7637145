/* SPDX-License-Identifier: Apache-2.0 */
/* live.c: passes a program's batches, one at a time, to the code that loads a state from files. */
#include "cluster/state/live.h"

#include <stdlib.h>

#include "core/record/batch.h"
#include "core/record/dialect.h"

static void release_live(struct live *live)
{
	steps_close(&live->steps);
	snapshot_release(&live->found);
	kmeta_buffer_release(&live->key);
	free(live);
}

struct live *live_of(struct kmeta_image *image)
{
	struct kmeta_finding ignored; /* the default dialect cannot fail */
	struct live *live = image->live;

	if (live)
		return live;
	live = calloc(1, sizeof(*live));
	if (!live || steps_begin(&live->steps, NULL, &ignored) != KMETA_OK) {
		free(live);
		return NULL;
	}
	if (image->moment.level)
		dialect_learn_level(&live->steps.dialect, image->moment.level);
	live->loader = (struct loader){ .point.kind = KMETA_POINT_END, .steps = &live->steps };
	live->snapshot.offset = -1;
	image->live = live;
	image->release_live = release_live;
	return live;
}

struct kmeta_image *kmeta_image_new_at(int64_t end_offset, int32_t epoch)
{
	struct kmeta_image *image = end_offset >= 0 ? kmeta_image_new() : NULL;
	struct live *live = image ? live_of(image) : NULL;

	if (!live) {
		kmeta_image_free(image);
		return NULL;
	}
	live->snapshot = (struct logdir_file){ .offset = end_offset, .epoch = epoch };
	return image;
}

static enum kmeta_status add_snapshot_batch(struct live *live)
{
	struct loader *l = &live->loader;
	enum kmeta_status status = steps_status(steps_next(l->steps, l->why));

	if (status == KMETA_OK)
		status = kmeta_seam_take(&l->seam, &l->steps->batch) == KMETA_SIDE_CHECKPOINT
		                 ? loader_apply_checkpoint_batch(l)
		                 : loader_check_whole(l);
	if (status == KMETA_OK && l->seam.is_whole) {
		loader_place_at_checkpoint(l, live->snapshot.offset, live->snapshot.epoch);
		live->snapshot.offset = -1;
	}
	return status;
}

/* Its batches count from offset 0, so the state would take them for the start of the log. */
static bool begins_snapshot(const struct kmeta_batch *batch)
{
	struct kmeta_seam seam = { 0 };

	return kmeta_seam_take(&seam, batch) == KMETA_SIDE_CHECKPOINT;
}

static enum kmeta_status add_live_batch(struct live *live, const struct kmeta_batch *batch)
{
	struct loader *l = &live->loader;

	if (!batch->valid)
		return finding_set(l->why, KMETA_CRC_MISMATCH, "the batch has an invalid checksum");
	if (live->snapshot.offset < 0 && begins_snapshot(batch))
		return finding_set(l->why, KMETA_BAD_ARGUMENT,
		                   "a snapshot needs a new image from kmeta_image_new_at()");
	if (l->image->past.has_base && !l->image->moment.end_offset && batch_is_start(batch))
		image_forget_format(l->image);
	if (steps_give(l->steps, batch, l->image, l->why) != KMETA_OK)
		return KMETA_FAILED;
	return live->snapshot.offset < 0 ? loader_read_segments(l, NULL) : add_snapshot_batch(live);
}

enum kmeta_status live_add_batch(struct kmeta_image *image, const struct kmeta_batch *batch,
                                 kmeta_report *report, void *context, struct kmeta_finding *why)
{
	struct live *live = live_of(image);
	struct kmeta_finding fault = { 0 };

	if (!live)
		return finding_memory(why);
	live->loader.options = (struct kmeta_load_options){ .report = report, .context = context };
	live->loader.image = image;
	live->loader.why = &fault;
	if (add_live_batch(live, batch) == KMETA_OK)
		return KMETA_OK;
	if (!fault.file)
		finding_locate(&fault, batch->file, batch->position, batch->base_offset);
	*why = fault;
	return KMETA_FAILED;
}
