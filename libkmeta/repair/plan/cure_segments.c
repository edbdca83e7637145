/* SPDX-License-Identifier: Apache-2.0 */
/*
 * cure_segments.c: deals with the files that Kafka does not see, as logrotate and gzip leave them.
 *
 * No step renames a rotated metadata segment. After copytruncate, the segment itself has the newer records, and
 * an old backup would pass for the whole log. A recovery keeps both files, and holds retention.
 */
#include <stdlib.h>
#include <unistd.h>

#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/companions.h"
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
static bool was_unpacked(struct plan *p, const char *path)
{
	char *result = string_format("%s" UNPACKED, path);
	const bool was = !result || access(result, F_OK) == 0;

	p->failed |= !result;
	free(result);
	return was;
}

static bool awaits_unpacking(struct plan *p, const struct disk *disk, const char *path)
{
	char *plain;
	bool awaits;

	if (!rotated_unpacker(path) || was_unpacked(p, path))
		return false;
	plain = strndup(path, (size_t)(strrchr(path, '.') - path));
	p->failed |= !plain;
	awaits = plain && !rotated_is_segment(plain, &disk->files.segments);
	free(plain);
	return awaits;
}

static void put_unpacking(struct plan *p, const char *unpacker, const char *path)
{
	struct kmeta_buffer *out = plan_command(p);

	buffer_format(out, "%s ", unpacker);
	plan_put_path(out, path);
	buffer_text(out, " >");
	plan_put_path(out, path);
	buffer_text(out, UNPACKED);
}

static void ask_to_unpack(struct plan *p, const struct disk *disk, const char *path)
{
	plan_add(p, DO_BY_HAND, disk->node.id,
	         "decompress the rotated segments, which may have records that the log lacks")
		->shows_all_commands = true;
	put_unpacking(p, rotated_unpacker(path), path);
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

struct rotated_part {
	const struct logdir_file *file;
	struct rotated_content content;
	int64_t valid_size; /* Kafka would serve a corrupt batch, so only these bytes are restored */
};

static int by_segment_and_size(const void *one, const void *other)
{
	const struct rotated_part *a = one, *b = other;

	return order_by(
		a->file->offset, b->file->offset,
		order_by(b->valid_size, a->valid_size, strcmp(a->file->path, b->file->path)));
}

/*
 * Returns how many bytes at the start of a segment hold nothing. A segment that the cleaner has merged
 * into another one must not come back.
 */
static int64_t room_in_segment(const struct folder *folder, const char *path, int64_t base)
{
	const struct rotated_content own = rotated_look(path);
	const struct folder_end *end = &folder->tail;

	if (own.size >= 0)
		return own.zeros < own.size ? own.zeros : INT64_MAX;
	return !own.may_have_records && (base >= end->offset || base < end->start ||
	                                 (base >= end->gap.start && base < end->gap.end))
	               ? INT64_MAX
	               : 0;
}

static void put_overlay(struct kmeta_buffer *out, const struct rotated_part *part,
                        const char *segment)
{
	const bool is_whole = part->valid_size == part->content.size;

	if (is_whole)
		buffer_text(out, "dd conv=notrunc bs=64k if=");
	else
		buffer_format(out, "head -c %lld ", (long long)part->valid_size);
	plan_put_path(out, part->file->path);
	buffer_text(out, is_whole ? " of=" : " | dd conv=notrunc bs=64k of=");
	plan_put_path(out, segment);
}

/*
 * After copytruncate, each file has its batches at their old positions, behind the zeros of earlier
 * rotations. The longest file goes first, and no command writes over anything but zeros.
 */
static void put_overlays(struct plan *p, const struct replica *replica,
                         const struct rotated_part *parts, size_t count)
{
	char *segment = NULL;
	int64_t room = 0;

	for (const struct rotated_part *at = parts; at < parts + count && !p->failed; at++) {
		if (at == parts || at->file->offset != at[-1].file->offset) {
			string_replace(&segment, string_format("%s/%s/%020lld.log",
			                                       disk_log_directory(replica->disk),
			                                       replica->folder->name,
			                                       (long long)at->file->offset));
			p->failed |= !segment;
			room = segment ? room_in_segment(replica->folder, segment, at->file->offset)
			               : 0;
		}
		if (!at->valid_size || at->valid_size > room)
			continue;
		room = at->content.zeros;
		put_overlay(plan_command(p), at, segment);
	}
	free(segment);
}

static struct rotated_part look_at_part(const struct logdir_file *file)
{
	struct rotated_part part = { file, rotated_look(file->path), 0 };

	if (!part.content.unpacker)
		part.valid_size = rotated_valid_size(file->path, part.content.zeros);
	return part;
}

/* Only the sizes of all files tell their order, so the compressed ones take a round of their own. */
static void put_restoring(struct plan *p, const struct replica *replica)
{
	struct logdir_files files = { 0 };
	struct rotated_part *parts = NULL;
	bool unpacks = false;

	if (rotated_add_of_replica(&files, replica))
		parts = array_new(files.count, sizeof(*parts));
	p->failed |= !parts;
	for (size_t n = 0; parts && n < files.count; n++)
		parts[n] = look_at_part(&files.at[n]);
	array_sort(parts, parts ? files.count : 0, sizeof(*parts), by_segment_and_size);
	for (size_t n = 0; parts && n < files.count; n++)
		if (parts[n].content.unpacker && !was_unpacked(p, parts[n].file->path)) {
			put_unpacking(p, parts[n].content.unpacker, parts[n].file->path);
			unpacks = true;
		}
	if (parts && !unpacks)
		put_overlays(p, replica, parts, files.count);
	free(parts);
	logdir_files_release(&files);
}

static void say_rotated_files(struct kmeta_buffer *out, struct logdir_files *files)
{
	enum { FILES_NAMED = 2 };

	rotated_sort(files);
	for (size_t n = 0; n < files->count && n < FILES_NAMED; n++) {
		buffer_text(out, n ? ", " : "");
		quote_name(out, files->at[n].path);
	}
	if (files->count > FILES_NAMED)
		buffer_format(out, " and %zu more", files->count - FILES_NAMED);
}

/* Adds a step whose sentence ends with the rotated files of a disk. NULL: it has none. */
static struct plan_step *add_rotated_step(struct plan *p, const struct replicas *r,
                                          const struct disk *disk, const char *sentence)
{
	struct logdir_files files = { 0 };
	struct plan_step *step = NULL;

	FOR_EACH_IN (const struct replica, at, r)
		if (at->disk == disk && at->is_rotated)
			p->failed |= !rotated_add_of_replica(&files, at);
	if (files.count) {
		step = plan_add(p, DO_RESTORE_PARTITIONS, disk->node.id, "%s", sentence);
		say_rotated_files(&step->text, &files);
	}
	logdir_files_release(&files);
	return step;
}

/* False: the disk has rotated files, but none fits. */
static bool restore_rotated_disk(struct plan *p, const struct replicas *r, const struct disk *disk)
{
	struct plan_step *step = add_rotated_step(
		p, r, disk, "with the broker stopped, restore the records of partitions from ");
	bool is_compacted = false;

	if (step && (disk->is_packed || disk->is_running))
		buffer_text(&step->text,
		            ". For the commands, run kmeta on the stopped broker's log directory");
	if (!step || disk->is_packed || disk->is_running)
		return true;
	FOR_EACH_IN (const struct replica, at, r)
		if (at->disk == disk && at->is_rotated) {
			put_restoring(p, at);
			is_compacted |= at->folder->is_cleaned;
		}
	/* The cleaner empties segments too, and no file shows which of the two did. */
	if (is_compacted)
		buffer_text(&step->text,
		            ". In a compacted topic, a copy from before the last compaction would "
		            "bring back deleted keys: move that out of the log directory instead");
	buffer_text(&step->text, ". Run these commands as the Kafka user");
	step->shows_all_commands = true;
	return step->command.size;
}

bool cure_rotated_partitions(struct plan *p, const struct quorum *q)
{
	const size_t before = p->count;

	FOR_EACH_DISK (disk, q->disks)
		if (!restore_rotated_disk(p, &q->replicas, disk))
			plan_drop_last(p);
	p->asks_again |= p->count > before;
	return p->count > before;
}

bool cure_give_up_rotated(struct plan *p, const struct quorum *q)
{
	const size_t before = p->count;

	FOR_EACH_DISK (disk, q->disks) {
		struct plan_step *step = add_rotated_step(p, &q->replicas, disk,
		                                          "a gap remains in the segments of ");

		if (step)
			buffer_text(
				&step->text,
				". If a decompression has failed, delete its " UNPACKED
				" file, and run kmeta again. Otherwise, copy the directories of "
				"these partitions, and move the rotated files out of the log "
				"directory. Do not start the broker before the next steps");
	}
	return p->count > before;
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

/* Kafka writes on to the segment that gzip has deleted. Only a clean stop records where it ended. */
static bool may_lack_later_records(struct plan *p, const struct disk *disk)
{
	const struct logdir_file *newest = newest_file(&disk->files.segments);
	struct kmeta_finding why = { 0 };
	struct companion_files files;
	bool may;

	if (!disk->home || !newest || !logdir_decompressing_command(newest->path))
		return false;
	may = companion_files_list(&files, disk->files.path, &why) != KMETA_OK || files.has_run;
	FOR_EACH_IN (const struct companion_file, file, &files)
		may &= !file->is_snapshot || file->offset < disk->info.end_offset;
	p->failed |= why.code == KMETA_OUT_OF_MEMORY;
	companion_files_release(&files);
	return may;
}

bool cure_may_have_lost_commits(struct plan *p, const struct quorum *q)
{
	size_t doubtful = 0;

	for (size_t n = 0; n < q->count; n++)
		doubtful += q->standings[n].is_voter && may_lack_later_records(p, q->disks.at[n]);
	return doubtful && doubtful >= q->majority;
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
		if (may_lack_later_records(p, disk))
			buffer_text(
				&plan_last(p)->text,
				". The newest segment may lack later records, so start this node only when the other voters have a leader");
		if (disk->is_packed)
			plan_put_archive_comment(plan_command(p), disk);
		put_decompressions(p, disk, &disk->files.segments);
		put_decompressions(p, disk, &disk->files.checkpoints);
	}
	p->asks_again |= p->count > before;
	return p->count > before;
}
