/* SPDX-License-Identifier: Apache-2.0 */
/* checkpoints.c: copies the sound checkpoints of all inputs. */
#include <errno.h>
#include <stdio.h>

#include "base/file_names.h"
#include "salvage.h"

void checkpoints_name(char name[48], int64_t end_offset, int32_t epoch)
{
	snprintf(name, 48, CHECKPOINT_NAME, (long long)end_offset, epoch);
}

int64_t checkpoints_newest(const struct salvage *s)
{
	for (size_t i = s->merged->checkpoints_count; i-- > 0;)
		if (!s->merged->checkpoints[i].contradicts)
			return s->merged->checkpoints[i].end_offset;
	return 0;
}

/* Copies a checkpoint. Ignores one that a running node has deleted meanwhile. */
static enum kmeta_status keep_content(struct salvage *s,
                                      const struct kmeta_merge_checkpoint *checkpoint,
                                      struct kmeta_finding *why)
{
	const enum kmeta_status status =
		s->dry_run ? KMETA_OK : place_copy_checkpoint(&s->place, checkpoint, why);

	if (status == KMETA_OK) {
		s->checkpoints_count++;
		s->newest_checkpoint = checkpoint->end_offset;
		return status;
	}
	if (why->file != checkpoint->path || why->system_error != ENOENT)
		return status;
	common_note(&s->common, "%s: not kept: it was removed meanwhile", checkpoint->path);
	return KMETA_OK;
}

enum kmeta_status checkpoints_write(struct salvage *s, struct kmeta_finding *why)
{
	for (size_t i = 0; i < s->merged->checkpoints_count; i++) {
		const struct kmeta_merge_checkpoint *checkpoint = &s->merged->checkpoints[i];

		/* Kafka would delete a checkpoint before the log when it starts. */
		if (!checkpoint->contradicts && checkpoint->end_offset >= s->begin &&
		    keep_content(s, checkpoint, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return KMETA_OK;
}
