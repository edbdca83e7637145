/* SPDX-License-Identifier: Apache-2.0 */
/*
 * cure_segments.c: deals with metadata files that Kafka does not see, as logrotate and gzip leave them.
 *
 * No step renames a rotated segment. After copytruncate, the segment itself has the newer records, and
 * an old backup would pass for the whole log. A recovery keeps both files, and holds retention.
 */
#include <stdlib.h>
#include <unistd.h>

#include "core/base/quote.h"
#include "diagnose/node/rotated.h"
#include "repair/plan/advice.h"
#include "repair/plan/cure_faults.h"

/* ---- rotated segments ---- */

static bool is_among_inputs(struct disk_list disks, const char *path)
{
	FOR_EACH_DISK (disk, disks)
		if (!disk->is_directory && !strcmp(disk->info.address, path))
			return true;
	return false;
}

static struct logdir_files list_candidates(struct plan *p, const struct disk *disk)
{
	struct logdir_files candidates = { 0 };

	if (disk->is_directory && disk->metadata)
		p->failed |= !rotated_list(&candidates, disk->metadata);
	return candidates;
}

bool cure_put_rotated_segments(struct plan *p, struct disk_list disks, const struct disk *disk)
{
	struct logdir_files candidates = list_candidates(p, disk);
	bool has_any = false;

	FOR_EACH_IN (const struct logdir_file, file, &candidates)
		if (rotated_is_segment(file->path, &disk->files.segments) &&
		    !is_among_inputs(disks, file->path)) {
			buffer_char(&plan_last(p)->command, ' ');
			plan_put_path(&plan_last(p)->command, file->path);
			has_any = true;
		}
	logdir_files_release(&candidates);
	return has_any;
}

/* An empty log has no finding if only earlier segments were rotated. */
bool cure_needs_rotated_segments(const struct quorum *q, size_t n)
{
	return !q->standings[n].is_stranger &&
	       (cure_log_is_bad(&q->standings[n]) || !q->disks.at[n]->log_bytes);
}

/* ---- rotated segments that kmeta cannot read ---- */

/* Under its plain name, the result could collide with the segment. */
#define UNPACKED ".unpacked"

/* A corrupt file leaves an empty result, and must not be asked for again. */
static bool awaits_unpacking(struct plan *p, const struct disk *disk, const char *path)
{
	char *result, *plain;
	bool awaits;

	if (!rotated_unpacker(path))
		return false;
	result = string_format("%s" UNPACKED, path);
	plain = strndup(path, (size_t)(strrchr(path, '.') - path));
	p->failed |= !result || !plain;
	awaits = result && plain && access(result, F_OK) != 0 &&
	         !rotated_is_segment(plain, &disk->files.segments);
	free(result);
	free(plain);
	return awaits;
}

static void ask_to_unpack(struct plan *p, const struct disk *disk, const char *path)
{
	struct kmeta_buffer *out;

	plan_add(p, DO_BY_HAND, disk->node.id,
	         "decompress the rotated segments, which may have records that the log lacks")
		->shows_all_commands = true;
	out = plan_command(p);
	buffer_format(out, "%s -c ", rotated_unpacker(path));
	plan_put_path(out, path);
	buffer_text(out, " >");
	plan_put_path(out, path);
	buffer_text(out, UNPACKED);
	plan_join_last(p);
}

static void name_packed(struct plan *p, const struct disk *disk, const char *path)
{
	plan_add(p, DO_NOTE, disk->node.id,
	         "decompress a copy of %s, and add it to the inputs of the recovery. It may have "
	         "records that the log lacks",
	         quoted_name(path).at);
}

typedef void packed_step(struct plan *p, const struct disk *disk, const char *path);

static void add_packed_steps(struct plan *p, const struct quorum *q, bool if_writable,
                             packed_step *add_step)
{
	for (size_t n = 0; n < q->count; n++) {
		const struct disk *disk = q->disks.at[n];
		struct logdir_files candidates = { 0 };

		if (cure_needs_rotated_segments(q, n))
			candidates = list_candidates(p, disk);
		FOR_EACH_IN (const struct logdir_file, file, &candidates)
			if (awaits_unpacking(p, disk, file->path) &&
			    if_writable == (!disk->is_packed && access(disk->metadata, W_OK) == 0))
				add_step(p, disk, file->path);
		logdir_files_release(&candidates);
	}
}

bool cure_packed_segments(struct plan *p, const struct quorum *q)
{
	const size_t before = p->count;

	add_packed_steps(p, q, true, ask_to_unpack);
	if (p->count > before) {
		p->asks_again = true;
		return true;
	}
	add_packed_steps(p, q, false, name_packed);
	return false;
}

/* ---- rotated segments of partitions ---- */

bool cure_put_rotated_partitions(struct plan *p, const struct quorum *q, struct kmeta_buffer *out,
                                 const char *before)
{
	enum { FILES_NAMED = 2 };
	struct logdir_files files = { 0 };
	const char *blocking;
	bool has_any;

	p->failed |= !rotated_list_of_replicas(&files, &q->replicas);
	has_any = files.count > 0;
	blocking = rotated_find_blocking(&files);
	for (size_t n = 0; n < files.count && n < FILES_NAMED; n++) {
		buffer_text(out, n ? ", " : before);
		quote_name(out, files.at[n].path);
	}
	if (files.count > FILES_NAMED)
		buffer_format(out, " and %zu more", files.count - FILES_NAMED);
	if (has_any)
		buffer_format(out, "%s; see 'kmeta help recovery'",
		              blocking ? "" : ", which Kafka ignores");
	if (blocking)
		rotated_put_blocking(out, blocking);
	logdir_files_release(&files);
	return has_any;
}

void cure_rotated_partitions(struct plan *p, const struct quorum *q)
{
	struct kmeta_buffer text = { 0 };

	for (size_t n = 0; n < p->count; n++)
		if (p->steps[n].kind == DO_RESTORE_PARTITIONS)
			return;
	if (cure_put_rotated_partitions(p, q, &text,
	                                "restore the missing records of partitions from "))
		plan_add(p, DO_RESTORE_PARTITIONS, -1, "%s", buffer_string(&text));
	p->failed |= !buffer_close(&text);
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
