/* SPDX-License-Identifier: Apache-2.0 */
/* seam.c: finds where a checkpoint ends and the log begins in one stream. */
#include "core/base/finding.h"
#include "core/record/batch.h"

/* The position of lastContainedLogTimestamp in a snapshot header. */
enum { HEADER_TIME = 2 };

static bool take_header(struct kmeta_seam *seam, const struct kmeta_batch *batch)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* then the batch is no snapshot header */

	if (!(batch->attributes & KMETA_BATCH_CONTROL) ||
	    kmeta_batch_next(batch, &cursor, &record, &ignored) != KMETA_OK ||
	    record.type != KMETA_CONTROL_SNAPSHOT_HEADER ||
	    record.value.size != KMETA_SNAPSHOT_HEADER_SIZE)
		return false;
	seam->epoch = batch->epoch;
	seam->time = (int64_t)wire_get64(record.value.data + HEADER_TIME);
	seam->end_offset = -1;
	seam->is_ambiguous = false;
	return true;
}

/* Times can be compared within an epoch, since it has only one leader and so one clock. */
static bool is_contained(const struct kmeta_seam *seam, const struct kmeta_batch *batch)
{
	return batch->epoch < seam->epoch ||
	       (batch->epoch == seam->epoch && batch->max_timestamp <= seam->time);
}

static enum kmeta_side side_behind(struct kmeta_seam *seam, const struct kmeta_batch *batch)
{
	const bool goes_on = seam->side == KMETA_SIDE_CHECKPOINT && !batch->skipped;
	const bool is_last = batch->epoch == seam->epoch && batch->max_timestamp == seam->time;

	/*
	 * If the log begins right after the state, its first batch may have the time of the last
	 * batch in the state.
	 */
	if (is_contained(seam, batch) && !(goes_on && is_last)) {
		if (is_last) {
			seam->is_ambiguous |= seam->end_offset >= 0;
			seam->end_offset =
				seam->is_ambiguous ? -1 : offset_after(batch->last_offset);
		}
		return KMETA_SIDE_CONTAINED;
	}
	if (goes_on)
		seam->end_offset = batch->base_offset;
	return KMETA_SIDE_LOG;
}

enum kmeta_side kmeta_seam_take(struct kmeta_seam *seam, const struct kmeta_batch *batch)
{
	if (seam->side == KMETA_SIDE_NONE)
		seam->side = take_header(seam, batch) ? KMETA_SIDE_CHECKPOINT : KMETA_SIDE_LOG;
	else if (seam->side != KMETA_SIDE_LOG && seam->is_whole)
		seam->side = side_behind(seam, batch);
	seam->is_whole |= seam->side == KMETA_SIDE_CHECKPOINT && kmeta_batch_is_footer(batch);
	return seam->side;
}

enum kmeta_status seam_check(const struct kmeta_seam *seam, const struct kmeta_batch *batch,
                             struct kmeta_finding *why)
{
	if (seam->is_ambiguous)
		return finding_set(
			why, KMETA_MISSING_RECORDS,
			"cannot tell where the snapshot ends: several batches have its timestamp; pass the files separately");
	if (!seam->is_whole || seam->side != KMETA_SIDE_LOG || seam->end_offset >= 0)
		return KMETA_OK;
	finding_set(why, KMETA_MISSING_RECORDS,
	            "records may be missing: no batch in the log matches the snapshot's epoch %d "
	            "and timestamp %lld",
	            seam->epoch, (long long)seam->time);
	finding_locate(why, batch->file, batch->position, batch->base_offset);
	return KMETA_DAMAGED;
}
