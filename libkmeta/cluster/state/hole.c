/* SPDX-License-Identifier: Apache-2.0 */
/* hole.c: decides which batches after corruption or a gap belong to the log. */
#include "cluster/state/hole.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/finding.h"
#include "core/base/path.h"
#include "core/base/table.h"
#include "core/log/log_walk.h"

static bool is_in_file(const struct hole *hole, const char *file)
{
	return hole->is_open && file && !strcmp(hole->file, file);
}

void hole_add_damage(struct hole *hole, const struct kmeta_finding *damage)
{
	const char *file = damage->file ? damage->file : "";

	if (!is_in_file(hole, file)) {
		snprintf(hole->file, sizeof(hole->file), "%s", file);
		hole->position = damage->position;
	}
	if (!hole->is_open) {
		snprintf(hole->first_file, sizeof(hole->first_file), "%s", file);
		hole->damage = *damage;
	}
	hole->is_open = true;
}

void hole_tell(struct hole *hole, struct kmeta_finding *why)
{
	*why = hole->damage;
	why->file = *hole->first_file ? hole->first_file : NULL;
	hole->is_told = true;
}

/* Finds the pairs of consecutive batches that lie below an earlier pair. */
static enum kmeta_status find_late_offsets(struct late_offsets *found, const char *path,
                                           struct kmeta_finding *why)
{
	const uint64_t file = table_hash(0, path, strlen(path));
	struct kmeta_range late = { INT64_MAX, INT64_MIN };
	struct log_walk w = { .path = path };
	int64_t previous = -1, next = -1, highest = INT64_MIN;

	if (found->file == file)
		return KMETA_OK;
	while (log_walk_batch(&w)) {
		if (w.batch.base_offset == next && previous < highest) {
			late.first = MIN(late.first, previous);
			late.last = MAX(late.last, previous);
		}
		if (w.batch.base_offset == next)
			highest = MAX(highest, next);
		previous = w.batch.base_offset;
		next = offset_after(w.batch.last_offset);
	}
	if (log_walk_close(&w, why) != KMETA_OK)
		return KMETA_FAILED;
	*found = (struct late_offsets){ file, late };
	return KMETA_OK;
}

/* Sets "is_foreign" if the file later goes back into the gap before the batch, which then came from another place. */
static enum kmeta_status check_displaced(struct hole *hole, const struct kmeta_batch *batch,
                                         int64_t expected, struct kmeta_finding *why)
{
	struct log_walk w = { .path = batch->file };
	bool was_inside = false;
	int64_t next = 0;

	if (path_is_read_once(batch->file))
		return KMETA_OK;
	if (find_late_offsets(&hole->late, batch->file, why) != KMETA_OK)
		return KMETA_FAILED;
	if (hole->late.range.last < expected || hole->late.range.first >= batch->base_offset)
		return KMETA_OK;
	while (!hole->is_foreign && log_walk_batch(&w)) {
		const int64_t offset = w.batch.base_offset;

		if (w.batch.position > batch->position) {
			/* One batch alone may have a flipped bit. */
			hole->is_foreign = was_inside && offset == next;
			was_inside = offset >= expected && offset < batch->base_offset;
		}
		next = offset_after(w.batch.last_offset);
	}
	return log_walk_close(&w, why);
}

/* Every record takes bytes, so a smaller leap can be the damage alone. */
static bool fits_damage(const struct hole *hole, const struct kmeta_batch *batch, int64_t expected)
{
	return is_in_file(hole, batch->file) && batch->base_offset > expected &&
	       batch->base_offset - expected <= batch->position - hole->position;
}

enum kmeta_status hole_ends_with(struct hole *hole, const struct kmeta_batch *batch,
                                 int64_t expected, enum belief belief, bool can_reread,
                                 struct kmeta_finding *why)
{
	const bool continues =
		is_in_file(hole, batch->file) && batch->base_offset == hole->refused_end;
	struct kmeta_finding jump;

	if (!continues || (!hole->is_foreign && belief == BELIEVED)) {
		if (fits_damage(hole, batch, expected))
			return KMETA_OK;
		hole->is_foreign = false;
		if (belief == BELIEVED && can_reread && batch->position > 0 &&
		    batch->base_offset > expected &&
		    check_displaced(hole, batch, expected, why) != KMETA_OK)
			return KMETA_FAILED;
		if (belief == BELIEVED && !hole->is_foreign)
			return KMETA_OK;
	}
	belief_describe_jump(&jump, KMETA_MISSING_RECORDS, expected, batch->base_offset, false);
	finding_locate(&jump, batch->file, batch->position, expected);
	hole_add_damage(hole, &jump);
	hole->refused_end = offset_after(batch->last_offset);
	return KMETA_DAMAGED;
}
