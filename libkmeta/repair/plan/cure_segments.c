/* SPDX-License-Identifier: Apache-2.0 */
/*
 * cure_segments.c: deals with metadata files that Kafka does not see, as logrotate and gzip leave them.
 *
 * No step renames a rotated segment. After copytruncate, the segment itself has the newer records, and
 * an old backup would pass for the whole log. A recovery keeps both files, and holds retention.
 */
#include <stdlib.h>

#include "core/base/path.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/stream.h"
#include "core/record/batch.h"
#include "diagnose/node/kafka_files.h"
#include "repair/plan/advice.h"
#include "repair/plan/cure_faults.h"

/* ---- rotated segments ---- */

/* The first batch of a file, if only zeros come before it. */
struct first_batch {
	bool is_valid, follows_zeros;
	int64_t offset;
	uint8_t header[BATCH_HEADER];
};

static bool is_at_valid_batch(struct stream *s, struct kmeta_batch *batch)
{
	return batch_may_be_sound(batch, stream_at(s)) &&
	       stream_need(s, (size_t)batch->size) >= (size_t)batch->size &&
	       batch_crc(stream_at(s), (size_t)batch->size) == batch->crc;
}

/* A batch itself begins with zeros, but fewer than BATCH_OVERHEAD. */
static struct first_batch find_first_valid_batch(const char *path)
{
	struct first_batch first = { 0 };
	struct kmeta_finding ignored; /* a recovery could not read the file either */
	struct kmeta_batch batch = { 0 };
	struct stream s;

	if (stream_open(&s, path, path, true, &ignored) != KMETA_OK)
		return first;
	for (size_t size; (size = stream_need(&s, BATCH_HEADER)) >= BATCH_HEADER;) {
		if (bytes_are_zero(stream_at(&s), size))
			stream_skip(&s, (int64_t)size - BATCH_OVERHEAD);
		else if ((first.is_valid = is_at_valid_batch(&s, &batch)) || *stream_at(&s))
			break;
		else
			stream_skip(&s, 1);
	}
	if (first.is_valid)
		memcpy(first.header, stream_at(&s), BATCH_HEADER);
	first.follows_zeros = s.position > 0;
	first.offset = batch.base_offset;
	stream_close(&s);
	return first;
}

static int compare_with_segment(const void *offset, const void *segment)
{
	return order_by(*(const int64_t *)offset, ((const struct logdir_file *)segment)->offset, 0);
}

/* Returns the file that kmeta reads as the segment at this offset, or NULL. */
static const char *find_segment(const struct disk *disk, int64_t offset)
{
	const struct logdir_files *all = &disk->files.segments;
	const struct logdir_file *found = all->count
	                                          ? bsearch(&offset, all->at, all->count,
	                                                    sizeof(*all->at), compare_with_segment)
	                                          : NULL;

	return found ? found->path : NULL;
}

/* If the segment and its rotated copy start with different batches, they belong to different logs. */
static bool is_rotated_segment(const struct disk *disk, const char *path)
{
	struct first_batch own, of_segment = { 0 };
	const char *name = port_basename(path), *segment;
	int64_t offset;

	if (!logdir_extends_segment_name(name, &offset) || belongs_to_metadata(name))
		return false;
	segment = find_segment(disk, offset);
	if (segment && !strcmp(port_basename(segment), name))
		return false;
	own = find_first_valid_batch(path);
	if (!own.is_valid || (own.follows_zeros ? own.offset < offset : own.offset != offset))
		return false;
	if (segment)
		of_segment = find_first_valid_batch(segment);
	return !of_segment.is_valid || of_segment.follows_zeros ||
	       !memcmp(own.header, of_segment.header, BATCH_HEADER);
}

static bool is_among_inputs(struct disk_list disks, const char *path)
{
	FOR_EACH_DISK (disk, disks)
		if (!disk->is_directory && !strcmp(disk->info.address, path))
			return true;
	return false;
}

bool cure_put_rotated_segments(struct plan *p, struct disk_list disks, const struct disk *disk)
{
	struct dirent **names = NULL;
	const int count = disk->is_directory && disk->metadata
	                          ? scandir(disk->metadata, &names, NULL, alphasort)
	                          : 0;
	bool has_any = false;

	for (int n = 0; n < count; n++) {
		char *path = logdir_join(disk->metadata, names[n]->d_name);

		p->failed |= !path;
		if (path && is_rotated_segment(disk, path) && !is_among_inputs(disks, path)) {
			buffer_char(&plan_last(p)->command, ' ');
			plan_put_path(&plan_last(p)->command, path);
			has_any = true;
		}
		free(path);
		free(names[n]);
	}
	free(names);
	return has_any;
}

/* ---- compressed files ---- */

static void put_decompression(struct plan *p, const struct disk *disk, const char *path)
{
	struct kmeta_buffer *out = plan_command(p);
	char *name = disk_name_of(disk, path);

	buffer_format(out, "%s ", logdir_decompressing_command(path));
	if (name) {
		plan_put_place(out, plan_on_disk(disk));
		quote_after(out, "/", bytes_of(name));
	} else {
		plan_put_path(out, path);
	}
	free(name);
}

static void put_decompressions(struct plan *p, const struct disk *disk,
                               const struct logdir_files *files)
{
	FOR_EACH_IN (const struct logdir_file, file, files)
		if (logdir_decompressing_command(file->path))
			put_decompression(p, disk, file->path);
}

bool cure_compressed_files(struct plan *p, const struct quorum *q)
{
	const size_t before = p->count;

	for (size_t n = 0; n < q->count; n++) {
		const struct disk *disk = q->disks.at[n];

		if (!q->standings[n].verdict.has_compressed_files || !disk->home)
			continue;
		plan_add(p, DO_BY_HAND, disk->node.id,
		         "decompress these files as the Kafka user, and keep the originals")
			->shows_all_commands = true;
		if (disk->is_packed)
			plan_put_archive_comment(plan_command(p), disk);
		put_decompressions(p, disk, &disk->files.segments);
		put_decompressions(p, disk, &disk->files.checkpoints);
	}
	p->asks_again |= p->count > before;
	return p->count > before;
}
