/* SPDX-License-Identifier: Apache-2.0 */
/*
 * torn_end.c: tells a write that a crash has interrupted from a log that has lost its end. Kafka
 * acknowledges a batch only when all of it is on the disk.
 */
#include <sys/param.h>

#include "core/log/companions.h"
#include "core/log/extent.h"
#include "core/log/stream.h"
#include "core/record/batch.h"
#include "diagnose/check/check_index.h"
#include "diagnose/quorum/quorum.h"

/* An index of the last segment may refer to later batches. */
static bool may_show_more_loss(const struct kmeta_finding *f, const char *segment)
{
	return f->code == KMETA_WAS_LONGER || f->code == KMETA_LOG_BEHIND ||
	       (f->code == KMETA_BAD_INDEX &&
	        !strncmp(f->file, segment, (size_t)(strrchr(segment, '.') - segment)));
}

/*
 * Returns the end offset that the incomplete batch would have had. -1: it is unreadable, or it is
 * complete, and only its length is corrupt, which the checksum does not cover.
 */
static int64_t end_of_torn_batch(const struct kmeta_finding *cut, int64_t base_offset)
{
	struct kmeta_finding ignored; /* then the batch does not count as torn */
	struct kmeta_batch batch = { 0 };
	uint8_t header[BATCH_HEADER] = { 0 };
	struct stream s;
	size_t size = 0;
	bool is_torn;

	if (stream_open(&s, cut->file, cut->file, false, &ignored) != KMETA_OK)
		return -1;
	if (s.seekable && s.size > cut->position &&
	    (uint64_t)(s.size - cut->position) <= KMETA_BATCH_LIMIT) {
		stream_skip(&s, cut->position);
		size = stream_need(&s, (size_t)(s.size - cut->position));
		memcpy(header, stream_at(&s), size < BATCH_HEADER ? size : BATCH_HEADER);
	}
	batch_read_header(&batch, header);
	is_torn = size && (size < BATCH_HEADER || batch_crc(stream_at(&s), size) != batch.crc);
	stream_close(&s);
	return is_torn ? offset_after(batch.base_offset == base_offset ? batch.last_offset
	                                                               : base_offset)
	               : -1;
}

/* Kafka writes a producer snapshot only after a whole batch, as it does on a clean stop. */
static bool was_batch_whole(const struct disk *disk, int64_t base_offset)
{
	const int64_t kept = MAX(base_offset, newest_snapshot_end(&disk->files));
	struct kmeta_finding ignored; /* then the batch does not count as torn */
	struct companion_files files;
	bool was = companion_files_list(&files, disk->files.path, &ignored) != KMETA_OK;

	FOR_EACH_IN (const struct companion_file, file, &files)
		was |= file->is_snapshot && file->offset > kept;
	companion_files_release(&files);
	return was;
}

/* The names of snapshots and indexes, and the entries of the last index, show how far the log has been. */
static bool is_last_batch_written(const struct disk *disk, const struct kmeta_finding *cut,
                                  int64_t base_offset)
{
	const int64_t end = end_of_torn_batch(cut, base_offset);
	struct extent extent;

	extent_begin(&extent, disk->info.address);
	extent_read_end(&extent, false);
	return end >= 0 && extent.named_end <= end && extent.lost_segment < end &&
	       index_ends_by(cut->file, cut->position) && !was_batch_whole(disk, base_offset);
}

void standing_judge_torn_end(struct standing *s, const struct disk *disk)
{
	const struct logdir_file *last = newest_file(&disk->files.segments);
	const struct kmeta_finding *cut = NULL;
	size_t faults = 0;

	FOR_EACH_IN (const struct kmeta_finding, f, &s->faults) {
		if (!last || may_show_more_loss(f, last->path))
			return;
		if (f->code == KMETA_TRUNCATED && !strcmp(f->file, last->path))
			cut = f;
		faults += kmeta_code_severity(f->code) == KMETA_ERROR || f->code == KMETA_BAD_INDEX;
	}
	if (cut && s->totals.last_offset < s->totals.first_lost &&
	    is_last_batch_written(disk, cut, s->totals.first_lost))
		s->torn_batch = cut;
	s->is_torn = s->torn_batch && faults == 1 && s->verdict.outlook == OUTLOOK_CUT &&
	             disk->info.level > 0 && disk->info.damage_offset == disk->info.end_offset;
}
