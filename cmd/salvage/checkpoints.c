/* SPDX-License-Identifier: Apache-2.0 */
/* checkpoints.c: copies the sound checkpoints of all inputs. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "salvage.h"

void checkpoints_name(char name[48], int64_t end_offset, int32_t epoch)
{
	snprintf(name, 48, "%020lld-%010d.checkpoint", (long long)end_offset, epoch);
}

int64_t checkpoints_newest(const struct salvage *s)
{
	for (size_t i = s->merged->checkpoints_count; i-- > 0;)
		if (!s->merged->checkpoints[i].contradicts)
			return s->merged->checkpoints[i].end_offset;
	return 0;
}

static enum kmeta_status copy_checkpoint(struct salvage *s,
                                         const struct kmeta_merge_checkpoint *checkpoint,
                                         struct kmeta_pages *pages, struct kmeta_finding *why)
{
	enum { CHUNK = 256 << 10 };
	struct place_file file = { .place = &s->place, .fd = -1 };
	char own[48], name[80], *bytes = malloc(CHUNK);
	enum kmeta_status status = KMETA_OK;
	int64_t size = 0;
	size_t n;

	checkpoints_name(own, checkpoint->end_offset, checkpoint->epoch);
	snprintf(name, sizeof(name), "__cluster_metadata-0/%s", own);
	if (!bytes)
		status = common_fault(why, KMETA_OUT_OF_MEMORY, NULL, "out of memory");
	else if (!s->dry_run)
		status = place_make_file(&s->place, &file, name, why);
	while (status == KMETA_OK && (n = kmeta_pages_bytes(pages, 0, size, bytes, CHUNK)) > 0) {
		size += (int64_t)n;
		if (!s->dry_run && !place_write(&file, bytes, n))
			break;
	}
	if (status == KMETA_OK && !s->dry_run)
		status = place_close_file(&file, why);
	free(bytes);
	return status;
}

/* Copies a checkpoint. Ignores one that a running node has deleted meanwhile. */
static enum kmeta_status keep_content(struct salvage *s,
                                      const struct kmeta_merge_checkpoint *checkpoint,
                                      struct kmeta_finding *why)
{
	struct kmeta_pages *pages;
	enum kmeta_status status = kmeta_pages_open(&pages, checkpoint->path, why);

	if (status == KMETA_OK) {
		status = copy_checkpoint(s, checkpoint, pages, why);
		kmeta_pages_close(pages);
		s->checkpoints_count++;
		s->newest_checkpoint = checkpoint->end_offset;
		return status;
	}
	why->file = checkpoint->path;
	if (why->system_error != ENOENT)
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
