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
static struct kmeta_range find_late_offsets(const char *path)
{
	struct kmeta_range late = { INT64_MAX, INT64_MIN };
	struct log_walk w = { .path = path };
	int64_t previous = -1, next = -1, highest = INT64_MIN;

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
	log_walk_close(&w);
	return late;
}

/* True if the file later goes back into the gap before the batch, which then came from another place. */
static bool is_displaced(struct hole *hole, const struct kmeta_batch *batch, int64_t expected)
{
	const uint64_t file = table_hash(0, batch->file, strlen(batch->file));
	struct log_walk w = { .path = batch->file };
	bool is_found = false, was_inside = false;
	int64_t next = 0;

	if (path_is_read_once(batch->file))
		return false;
	if (hole->late.file != file)
		hole->late = (struct late_offsets){ file, find_late_offsets(batch->file) };
	if (hole->late.range.last < expected || hole->late.range.first >= batch->base_offset)
		return false;
	while (!is_found && log_walk_batch(&w)) {
		const int64_t offset = w.batch.base_offset;

		if (w.batch.position > batch->position) {
			/* One batch alone may have a flipped bit. */
			is_found = was_inside && offset == next;
			was_inside = offset >= expected && offset < batch->base_offset;
		}
		next = offset_after(w.batch.last_offset);
	}
	log_walk_close(&w);
	return is_found;
}

/* Every record takes bytes, so a smaller leap can be the damage alone. */
static bool fits_damage(const struct hole *hole, const struct kmeta_batch *batch, int64_t expected)
{
	return is_in_file(hole, batch->file) && batch->base_offset > expected &&
	       batch->base_offset - expected <= batch->position - hole->position;
}

bool hole_ends_with(struct hole *hole, const struct kmeta_batch *batch, int64_t expected,
                    enum belief belief, bool can_reread)
{
	const bool continues =
		is_in_file(hole, batch->file) && batch->base_offset == hole->refused_end;
	struct kmeta_finding jump;

	if (!continues || (!hole->is_foreign && belief == BELIEVED)) {
		if (fits_damage(hole, batch, expected))
			return true;
		hole->is_foreign = belief == BELIEVED && can_reread && batch->position > 0 &&
		                   batch->base_offset > expected &&
		                   is_displaced(hole, batch, expected);
		if (belief == BELIEVED && !hole->is_foreign)
			return true;
	}
	belief_describe_jump(&jump, KMETA_MISSING_RECORDS, expected, batch->base_offset, false);
	finding_locate(&jump, batch->file, batch->position, expected);
	hole_add_damage(hole, &jump);
	hole->refused_end = offset_after(batch->last_offset);
	return false;
}
