/* SPDX-License-Identifier: Apache-2.0 */
/* load_file.c: loads a single file or stream, which may begin with a snapshot. */
#include "cluster/state/last_election.h"
#include "cluster/state/loader.h"
#include "core/record/batch.h"

/* Fails if the point is before the state of the checkpoint. */
static enum kmeta_status check_not_before(struct loader *l)
{
	const struct kmeta_moment moment = kmeta_image_moment(l->image);
	const bool is_time = l->point.kind == KMETA_POINT_TIME;
	const int64_t own = is_time ? moment.timestamp : moment.end_offset;

	if ((!is_time && l->point.kind != KMETA_POINT_OFFSET) || l->point.value >= own)
		return KMETA_OK;
	finding_set(l->why, KMETA_MISSING_RECORDS,
	            "the state @%s is unknown: this snapshot only contains the state @%s",
	            loader_point_text(l->point, l->point.value).at,
	            loader_point_text(l->point, own).at);
	return KMETA_FAILED;
}

/*
 * Skips batches after a checkpoint that its state contains, up to the first other one.
 * DAMAGED: records are missing before it.
 */
static enum kmeta_status pass_contained(struct loader *l)
{
	struct kmeta_batch *batch = &l->steps->batch;
	struct kmeta_finding damage;
	enum kmeta_status status;
	bool is_lost = false;

	while ((status = steps_status(steps_next(l->steps, l->why))) == KMETA_OK ||
	       status == KMETA_DAMAGED) {
		const bool hides =
			status == KMETA_DAMAGED && kmeta_code_severity(l->why->code) == KMETA_ERROR;

		if (status == KMETA_OK && kmeta_seam_take(&l->seam, batch) == KMETA_SIDE_LOG)
			break;
		if (status == KMETA_OK && batch->epoch == l->seam.epoch &&
		    last_election_take(l->image, batch, l->why) != KMETA_OK)
			return KMETA_FAILED;
		if (hides && !is_lost)
			damage = *l->why;
		/*
		 * If the state contains this batch, it also contains the records that were damaged
		 * before it.
		 */
		is_lost = hides || (is_lost && status != KMETA_OK);
		steps_skip(l->steps);
	}
	if (status == KMETA_FAILED)
		return status;
	if (status == KMETA_END)
		batch->size = 0;
	if (is_lost) {
		*l->why = damage;
		return KMETA_DAMAGED;
	}
	return seam_check(&l->seam, batch, l->why);
}

/*
 * Reads the checkpoint that begins with the current batch, and skips what it contains. In
 * a file with the name of a checkpoint, nothing may follow.
 */
static enum kmeta_status read_first_checkpoint(struct loader *l, const char *path)
{
	int64_t end_offset = 0;
	int32_t epoch = -1;
	const bool is_alone = logdir_checkpoint_name(path, &end_offset, &epoch);
	enum kmeta_status status = loader_apply_checkpoint_batch(l);

	if (status == KMETA_OK)
		status = loader_read_checkpoint(l, is_alone);
	if (status != KMETA_OK)
		return KMETA_FAILED;
	if (!is_alone)
		status = pass_contained(l);
	if (l->seam.end_offset >= 0) {
		end_offset = l->seam.end_offset;
		epoch = l->seam.epoch;
	}
	if (!is_alone && status == KMETA_OK && !l->seam.end_offset)
		image_forget_format(l->image);
	loader_place_at_checkpoint(l, end_offset, epoch);
	return status;
}

/*
 * True if the name is that of a checkpoint. Called if the first record is no header, which is then
 * missing.
 */
static bool is_to_be_checkpoint(const struct loader *l, const char *path)
{
	return !l->options.partial && logdir_checkpoint_name(path, NULL, NULL);
}

static enum kmeta_status lacks_header(struct loader *l)
{
	finding_set(l->why, KMETA_UNUSABLE_CHECKPOINT, "the snapshot has no header");
	return KMETA_FAILED;
}

enum kmeta_status load_first_checkpoint(struct kmeta_image *image, struct steps *steps,
                                        const char *path, const struct kmeta_load_options *options,
                                        struct kmeta_finding *why)
{
	struct loader l = { .options = *options, .image = image, .steps = steps, .why = why };

	if (kmeta_seam_take(&l.seam, &steps->batch) == KMETA_SIDE_CHECKPOINT)
		return read_first_checkpoint(&l, path);
	return is_to_be_checkpoint(&l, path) ? lacks_header(&l) : KMETA_END;
}

/* Loads the checkpoint at the beginning of a file. END: this is the wanted state. */
static enum kmeta_status begin_with_checkpoint(struct loader *l, const char *path)
{
	enum kmeta_status status;

	/* Do not watch the records of the checkpoint, since they are no changes. */
	image_unwatch(l->image);
	status = read_first_checkpoint(l, path);
	if (status == KMETA_FAILED || check_not_before(l) != KMETA_OK)
		return KMETA_FAILED;
	if (l->options.since && !l->extras.watch(l->image))
		return finding_memory(l->why);
	if (l->point.kind == KMETA_POINT_START)
		return KMETA_END;
	/* Damage after the point does not matter. */
	if (status == KMETA_DAMAGED)
		return loader_is_reached(l) ? KMETA_END : loader_fail_at_damage(l);
	return KMETA_OK;
}

/* The first record, not the name, decides whether the file begins with a checkpoint. */
static enum kmeta_status read_whole_file(struct loader *l, const char *path)
{
	enum kmeta_status status = steps_status(steps_next(l->steps, l->why));
	int64_t offset;

	if (status == KMETA_OK &&
	    kmeta_seam_take(&l->seam, &l->steps->batch) == KMETA_SIDE_CHECKPOINT)
		status = begin_with_checkpoint(l, path);
	else if ((status == KMETA_OK || status == KMETA_END) && is_to_be_checkpoint(l, path))
		return lacks_header(l);
	else if (l->point.kind == KMETA_POINT_START)
		l->point = (struct kmeta_point){ .kind = KMETA_POINT_OFFSET };
	if (status == KMETA_OK)
		status = loader_read_segments(l, NULL);
	else if (status == KMETA_END && !l->image->past.has_base &&
	         logdir_segment_name(path, &offset) && offset && !loader_is_reached(l))
		status = loader_start_late(l, offset);
	return status == KMETA_DAMAGED ? loader_fail_at_damage(l)
	       : status == KMETA_END   ? KMETA_OK
	                               : status;
}

enum kmeta_status loader_read_file(struct loader *l, const char *path)
{
	const struct kmeta_source_options window = { .regular = l->options.regular };
	enum kmeta_status status = loader_start_over(l);

	if (status == KMETA_OK && l->options.since && !l->extras.watch(l->image))
		status = finding_memory(l->why);
	if (status == KMETA_OK)
		status = steps_open(l->steps, path, NULL, window, l->image, l->why);
	if (status == KMETA_OK)
		status = read_whole_file(l, path);
	if (status != KMETA_OK)
		finding_detach(l->why, path);
	steps_close(l->steps);
	return status;
}
