/* SPDX-License-Identifier: Apache-2.0 */
/* log.c: reads the merged log, and writes its segments and checkpoints. */
#include <errno.h>

#include "salvage.h"

static enum kmeta_status log_next_batch(struct salvage *s, struct kmeta_finding *why)
{
	enum kmeta_status status;

	s->before = s->step.batch;
	do
		status = kmeta_merge_next(s->merge, &s->step, why);
	while (status == KMETA_DAMAGED);
	if (status != KMETA_OK)
		return status;
	report_batch(s);
	return KMETA_OK;
}

/* A segment begins where one of the input does. */
static enum kmeta_status write_segments(struct salvage *s, struct kmeta_finding *why)
{
	const struct kmeta_batch *batch = &s->step.batch;
	const struct kmeta_range usable = s->merged->usable;
	enum kmeta_status status;

	while ((status = log_next_batch(s, why)) == KMETA_OK && batch->base_offset <= usable.last) {
		if (batch->base_offset < usable.first)
			continue;
		if ((!batch->position && new_log_end_segment(&s->log, why) != KMETA_OK) ||
		    new_log_add(&s->log, batch->base_offset, s->step.bytes, why) != KMETA_OK)
			return KMETA_FAILED;
	}
	return status == KMETA_FAILED ? status : new_log_end_segment(&s->log, why);
}

enum kmeta_status log_write(struct salvage *s, struct kmeta_finding *why)
{
	const struct kmeta_merged *m = s->merged;

	if (write_segments(s, why) != KMETA_OK)
		return KMETA_FAILED;
	for (size_t i = 0; i < m->checkpoints_count; i++) {
		const struct kmeta_merge_checkpoint *c = &m->checkpoints[i];

		/* Kafka would delete a checkpoint before the log when it starts. */
		if (c->contradicts || (s->log.segments && c->end_offset < m->usable.first))
			continue;
		if (s->dry_run || new_log_copy_checkpoint(&s->log, c, why) == KMETA_OK) {
			s->checkpoints_count++;
			s->newest_copied = c->end_offset;
		} else if (why->file == c->path && why->system_error == ENOENT) {
			common_note(&s->common, "%s: skipped: the file was deleted during the run",
			            c->path);
		} else {
			return KMETA_FAILED;
		}
	}
	return KMETA_OK;
}
