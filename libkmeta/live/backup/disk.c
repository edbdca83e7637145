/* SPDX-License-Identifier: Apache-2.0 */
/* disk.c: writes a copy of a metadata log, so that a crash loses nothing. */
#include "live/backup/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/file_names.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/log/logdir.h"
#include "core/log/source.h"
#include "core/log/spool.h"
#include "repair/store/place.h"

enum { FLUSH_AT = 256 << 10 };

/* ---- names and failures ---- */

enum kmeta_status copy_fault(struct kmeta_finding *why, const char *file, const char *doing,
                             int error)
{
	finding_refuse(why, error == ENOMEM ? KMETA_OUT_OF_MEMORY : KMETA_CANNOT_WRITE, NULL,
	               "%s%s%s: %s", file ? file : "", file ? ": " : "", doing, strerror(error));
	why->system_error = error;
	return KMETA_FAILED;
}

void copy_segment_name(char name[64], int64_t offset)
{
	snprintf(name, 64, SEGMENT_NAME, (long long)offset);
}

void copy_checkpoint_name(char name[64], int64_t offset, int32_t epoch)
{
	snprintf(name, 64, CHECKPOINT_NAME, (long long)offset, epoch);
}

bool copy_has_checkpoint(const struct copy *c, struct kmeta_checkpoint_id id)
{
	for (size_t i = 0; i < c->checkpoints.count; i++)
		if (c->checkpoints.at[i].offset == id.end_offset &&
		    c->checkpoints.at[i].epoch == id.epoch)
			return true;
	return false;
}

int64_t copy_start(const struct copy *c)
{
	const int64_t log = c->segments.count ? c->segments.at[0].offset : -1;
	const int64_t state = c->checkpoints.count ? c->checkpoints.at[0].offset : -1;

	return log < 0 || (state >= 0 && state < log) ? state : log;
}

int64_t copy_newest_checkpoint(const struct copy *c)
{
	return c->checkpoints.count ? c->checkpoints.at[c->checkpoints.count - 1].offset : 0;
}

/* ---- directories ---- */

/* Locks the directory itself, which needs no file, and ends with the process. */
static enum kmeta_status copy_lock(struct copy *c, struct kmeta_finding *why)
{
	c->lock = open(c->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (c->lock < 0)
		return copy_fault(why, c->directory, "cannot open", errno);
	if (flock(c->lock, LOCK_EX | LOCK_NB) == 0 || errno == ENOLCK || errno == EOPNOTSUPP)
		return KMETA_OK;
	return finding_refuse(why, KMETA_CANNOT_WRITE, c->root,
	                      "another kmeta-fetch is writing to this directory");
}

enum kmeta_status copy_make(struct copy *c, struct kmeta_finding *why)
{
	if (c->lock >= 0)
		return KMETA_OK;
	if (mkdir(c->root, 0700) < 0 && errno != EEXIST)
		return copy_fault(why, c->root, "cannot create the directory", errno);
	if (mkdir(c->directory, 0700) < 0 && errno != EEXIST)
		return copy_fault(why, c->directory, "cannot create the directory", errno);
	return copy_lock(c, why);
}

enum kmeta_status copy_remove(struct copy *c, const char *name, struct kmeta_finding *why)
{
	if (unlinkat(c->lock, name, 0) == 0 || errno == ENOENT)
		return KMETA_OK;
	return copy_fault(why, name, "cannot remove", errno);
}

/* ---- lists ---- */

static enum kmeta_status note_copy_file(struct copy *c, struct copy_files *files,
                                        struct copy_file file, struct kmeta_finding *why)
{
	size_t place;

	if (!ARRAY_RESERVE(files->at, files->capacity, files->count + 1))
		return copy_fault(why, NULL, "cannot list the files", ENOMEM);
	for (place = files->count; place > 0 && files->at[place - 1].offset > file.offset; place--)
		files->at[place] = files->at[place - 1];
	files->at[place] = file;
	files->count++;
	c->bytes += file.size;
	return KMETA_OK;
}

static void grow_last_segment(struct copy *c, int64_t bytes)
{
	c->segments.at[c->segments.count - 1].size += bytes;
	c->bytes += bytes;
}

/* ---- whole files ---- */

bool copy_part_write(struct copy_part *part, struct kmeta_bytes bytes)
{
	if (!part->error && !spool_write(part->fd, bytes.data, bytes.size, part->size))
		part->error = errno;
	part->size += part->error ? 0 : (int64_t)bytes.size;
	return !part->error;
}

static enum kmeta_status fill_part(struct copy_part *part, copy_fill *fill, void *context,
                                   struct kmeta_finding *why)
{
	enum kmeta_status status;

	part->fd = open(part->path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (part->fd < 0)
		return copy_fault(why, part->path, "cannot create", errno);
	status = fill(context, part, why);
	if (part->error)
		status = copy_fault(why, part->path, "cannot write", part->error);
	if (status == KMETA_OK && port_sync(part->fd) < 0)
		status = copy_fault(why, part->path, "cannot sync", errno);
	close(part->fd);
	return status;
}

enum kmeta_status copy_write_whole(const char *directory, const char *name, copy_fill *fill,
                                   void *context, int64_t *size, struct kmeta_finding *why)
{
	struct copy_part part = { 0 };
	char *path = logdir_join(directory, name), *temporary = NULL;
	enum kmeta_status status;

	if (!path || asprintf(&temporary, "%s.part", path) < 0) {
		free(path);
		return copy_fault(why, name, "cannot write", ENOMEM);
	}
	part.path = temporary;
	status = fill_part(&part, fill, context, why);
	if (status == KMETA_OK) {
		const int error =
			rename(temporary, path) < 0 ? errno : place_sync_directory(directory);

		if (error)
			status = copy_fault(why, path, "cannot rename the temporary file", error);
	}
	if (status != KMETA_OK)
		unlink(temporary);
	*size = part.size;
	free(temporary);
	free(path);
	return status;
}

enum kmeta_status copy_add_file(struct copy *c, struct copy_files *files, struct copy_file file,
                                copy_fill *fill, void *context, struct kmeta_finding *why)
{
	enum kmeta_status status;
	char name[64];

	if (files == &c->segments)
		copy_segment_name(name, file.offset);
	else
		copy_checkpoint_name(name, file.offset, file.epoch);
	status = copy_write_whole(c->directory, name, fill, context, &file.size, why);
	return status == KMETA_OK ? note_copy_file(c, files, file, why) : status;
}

/* ---- the log ---- */

static enum kmeta_status open_copy_segment(struct copy *c, int64_t offset,
                                           struct kmeta_finding *why)
{
	enum kmeta_status status;
	char name[64];
	int error;

	copy_segment_name(name, offset);
	c->fd = openat(c->lock, name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (c->fd < 0)
		return copy_fault(why, name, "cannot open", errno);
	if (c->segments.count && c->segments.at[c->segments.count - 1].offset == offset)
		return KMETA_OK;
	status = note_copy_file(c, &c->segments, (struct copy_file){ .offset = offset }, why);
	error = status == KMETA_OK ? place_sync_directory(c->directory) : 0;
	return error ? copy_fault(why, c->directory, "cannot sync", error) : status;
}

enum kmeta_status copy_flush(struct copy *c, struct kmeta_finding *why)
{
	const char *at = c->pending.at;
	size_t left = c->pending.size;

	if (c->pending.failed || c->has_failed)
		return copy_fault(why, c->directory, "cannot write", c->has_failed ? EIO : ENOMEM);
	while (left) {
		const ssize_t n = write(c->fd, at, left);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0) {
			/* The next run truncates an incomplete batch. */
			c->has_failed = true;
			return copy_fault(why, c->directory, "cannot write", errno);
		}
		at += n;
		left -= (size_t)n;
		c->is_unsynced = true;
	}
	c->pending.size = 0;
	return KMETA_OK;
}

enum kmeta_status copy_sync(struct copy *c, struct kmeta_finding *why)
{
	const enum kmeta_status status = copy_flush(c, why);

	if (status != KMETA_OK || !c->is_unsynced)
		return status;
	/* A second try would succeed, although the bytes are lost. */
	c->has_failed = port_sync_data(c->fd) < 0;
	if (c->has_failed)
		return copy_fault(why, c->directory, "cannot sync", errno);
	c->is_unsynced = false;
	return KMETA_OK;
}

enum kmeta_status copy_end_segment(struct copy *c, struct kmeta_finding *why)
{
	const enum kmeta_status status = copy_sync(c, why);

	close_if_open(c->fd);
	c->fd = -1;
	return status;
}

bool copy_is_full(const struct copy *c, size_t size)
{
	const int64_t used = c->segments.count ? c->segments.at[c->segments.count - 1].size : 0;

	return used && used + (int64_t)size > c->segment_bytes;
}

enum kmeta_status copy_append(struct copy *c, const struct kmeta_batch *batch,
                              struct kmeta_bytes bytes, bool new_segment, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	/*
	 * Only the first batch of a new copy may begin before the wanted offset, if a checkpoint
	 * ends inside it.
	 */
	const bool is_next = new_segment || !c->segments.count || batch->base_offset == c->offset;
	const bool is_full = copy_is_full(c, bytes.size);

	if (!is_next)
		return finding_refuse(why, KMETA_DIVERGING, NULL,
		                      "batch boundary mismatch: the quorum has a batch starting "
		                      "at offset %lld, but the backup ends at %lld",
		                      (long long)batch->base_offset, (long long)c->offset);
	if (c->fd >= 0 && (is_full || new_segment))
		status = copy_end_segment(c, why);
	if (status == KMETA_OK && c->fd < 0) {
		/* Continue the last segment, unless it is full. */
		const bool has_room = !new_segment && !is_full && c->segments.count;
		const int64_t last = has_room ? c->segments.at[c->segments.count - 1].offset : 0;

		status = open_copy_segment(c, has_room ? last : batch->base_offset, why);
	}
	if (status != KMETA_OK)
		return status;
	kmeta_buffer_add(&c->pending, bytes.data, bytes.size);
	grow_last_segment(c, (int64_t)bytes.size);
	c->offset = batch->last_offset + 1;
	c->epoch = batch->epoch;
	return c->pending.size >= FLUSH_AT ? copy_flush(c, why) : KMETA_OK;
}

void copy_close(struct copy *c)
{
	close_if_open(c->fd);
	close_if_open(c->lock);
	kmeta_buffer_release(&c->pending);
	free(c->segments.at);
	free(c->checkpoints.at);
	free(c->directory);
}

/* ---- the existing copy ---- */

/* Parses a number with exactly "digits" digits. -1: invalid. */
static int64_t take_name_digits(const char **at, size_t digits)
{
	int64_t number = 0;

	for (size_t i = 0; i < digits; i++, ++*at) {
		if (**at < '0' || **at > '9' || number > INT64_MAX / 10 - 1)
			return -1;
		number = number * 10 + (**at - '0');
	}
	return number;
}

/* Lists a file if it has the name of a segment or checkpoint. */
static enum kmeta_status list_copy_file(struct copy *c, const char *name, struct kmeta_finding *why)
{
	const char *at = name;
	struct copy_file file = { .offset = take_name_digits(&at, 20) };
	struct stat st;
	int64_t epoch;

	if (file.offset < 0)
		return KMETA_OK;
	file.size = fstatat(c->lock, name, &st, 0) == 0 ? st.st_size : 0;
	if (!strcmp(at, ".log"))
		return note_copy_file(c, &c->segments, file, why);
	if (*at++ != '-')
		return KMETA_OK;
	epoch = take_name_digits(&at, 10);
	if (epoch < 0 || epoch > INT32_MAX || strcmp(at, ".checkpoint") != 0)
		return KMETA_OK;
	file.epoch = (int32_t)epoch;
	return note_copy_file(c, &c->checkpoints, file, why);
}

/* Removes an incomplete file of a killed run. */
static enum kmeta_status remove_part(struct copy *c, const char *name, struct kmeta_finding *why)
{
	const char *end = strchr(name, '.');

	return end && (!strcmp(end, ".checkpoint.part") || !strcmp(end, ".log.part"))
	               ? copy_remove(c, name, why)
	               : KMETA_OK;
}

typedef enum kmeta_status file_visit(struct copy *c, const char *name, struct kmeta_finding *why);

static enum kmeta_status visit_files(struct copy *c, file_visit *visit, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;
	int error;

	FOR_EACH_FILE (entry, directory, c->directory, &error)
		if ((status = visit(c, entry->d_name, why)) != KMETA_OK)
			break;
	return error ? copy_fault(why, c->directory, "cannot read", error) : status;
}

/* The end of the sound part of a segment. */
struct segment_end {
	int64_t position, offset; /* offset -1: there is no batch */
	int32_t epoch, before;    /* before -1: there is one batch */
	int64_t last_offset, last_size;
	uint32_t last_crc;
};

/*
 * Finds the end of a segment. Fails if there is a sound batch after damage, since that is no
 * incomplete write.
 */
static enum kmeta_status scan_segment(const char *path, int64_t first, struct segment_end *end,
                                      struct kmeta_finding *why)
{
	const struct kmeta_source_options options = { .size = sizeof(options), .regular = true };
	struct kmeta_source *source;
	struct kmeta_finding damage;
	struct kmeta_batch batch;
	bool is_damaged = false;
	enum kmeta_status status = source_open(&source, path, &options, why);

	*end = (struct segment_end){ .offset = -1, .before = -1 };
	if (status != KMETA_OK)
		return status;
	for (;;) {
		status = kmeta_source_next(source, &batch, is_damaged ? why : &damage);
		if (status == KMETA_DAMAGED) {
			is_damaged = true;
			continue;
		}
		if (status != KMETA_OK)
			break;
		if (is_damaged || batch.base_offset != (end->offset < 0 ? first : end->offset)) {
			status = finding_refuse(why, KMETA_CANNOT_WRITE, NULL,
			                        "%s: byte %lld: the backup is corrupt; nothing "
			                        "was changed. Run kmeta verify, then fetch into "
			                        "a new directory",
			                        path, (long long)end->position);
			break;
		}
		end->before = end->offset < 0 ? -1 : end->epoch;
		end->epoch = batch.epoch;
		end->position = batch.position + batch.size;
		end->last_offset = batch.base_offset;
		end->last_size = batch.size;
		end->last_crc = batch.crc;
		end->offset = batch.last_offset + 1;
	}
	kmeta_source_close(source);
	if (status == KMETA_FAILED && !is_damaged && why->code != KMETA_CANNOT_WRITE)
		*why = damage;
	return status == KMETA_END ? KMETA_OK : KMETA_FAILED;
}

/* Truncates the segment after its last sound batch. */
static enum kmeta_status cut_segment(struct copy *c, const char *path, int64_t position,
                                     struct kmeta_finding *why)
{
	struct stat st;

	if (stat(path, &st) < 0)
		return copy_fault(why, path, "cannot stat", errno);
	c->cut = st.st_size - position;
	if (!c->cut)
		return KMETA_OK;
	grow_last_segment(c, -c->cut);
	return truncate(path, position) < 0 ? copy_fault(why, path, "cannot truncate", errno)
	                                    : KMETA_OK;
}

/* The epoch of the record before an offset, from a checkpoint that ends there. -1: unknown. */
static int32_t epoch_below(const struct copy *c, int64_t offset)
{
	if (offset <= 1)
		return 0;
	for (size_t i = c->checkpoints.count; i-- > 0;)
		if (c->checkpoints.at[i].offset == offset)
			return c->checkpoints.at[i].epoch;
	return -1;
}

static enum kmeta_status find_segment_end(struct copy *c, size_t number, bool may_cut,
                                          struct segment_end *end, struct kmeta_finding *why)
{
	char name[64], *path;
	enum kmeta_status status;

	copy_segment_name(name, c->segments.at[number].offset);
	path = logdir_join(c->directory, name);
	if (!path)
		return copy_fault(why, name, "cannot read", ENOMEM);
	status = scan_segment(path, c->segments.at[number].offset, end, why);
	if (status == KMETA_OK && may_cut)
		status = cut_segment(c, path, end->position, why);
	else if (status == KMETA_FAILED)
		why->file = NULL;
	free(path);
	return status;
}

/*
 * Finds the end of the last segment, or of the one before if the last has no sound batch. END: it has
 * none, and nothing leads up to it.
 */
static enum kmeta_status find_copy_end(struct copy *c, struct kmeta_finding *why)
{
	const size_t last = c->segments.count - 1;
	const int64_t first = c->segments.at[last].offset;
	struct segment_end end, before = { .offset = -1 };
	enum kmeta_status status = find_segment_end(c, last, true, &end, why);

	if (status != KMETA_OK)
		return status;
	if (end.before < 0)
		end.before = epoch_below(c, first);
	if (end.before < 0 && last > 0) {
		status = find_segment_end(c, last - 1, false, &before, why);
		if (status != KMETA_OK)
			return status;
		if (before.offset == first)
			end.before = before.epoch;
	}
	c->has_last = end.offset >= 0 && end.before >= 0;
	c->offset = end.offset >= 0 ? end.offset : first;
	c->epoch = end.offset >= 0 ? end.epoch : end.before;
	c->last_offset = end.last_offset;
	c->last_size = end.last_size;
	c->last_crc = end.last_crc;
	c->before_epoch = end.before;
	return c->epoch < 0 ? KMETA_END : KMETA_OK;
}

/* Removes the empty last segment of a run that was killed right after a gap. */
static enum kmeta_status drop_empty_segment(struct copy *c, struct kmeta_finding *why)
{
	char name[64];

	copy_segment_name(name, c->segments.at[--c->segments.count].offset);
	c->offset = -1;
	return copy_remove(c, name, why);
}

enum kmeta_status copy_open(struct copy *c, struct kmeta_finding *why)
{
	enum kmeta_status status;
	struct stat st;

	c->fd = c->lock = -1;
	c->offset = -1;
	c->directory = logdir_join(c->root, METADATA_DIRECTORY);
	if (!c->directory)
		return copy_fault(why, c->root, "cannot access", ENOMEM);
	if (stat(c->directory, &st) < 0) {
		if (errno != ENOENT)
			return copy_fault(why, c->directory, "cannot access", errno);
		return KMETA_OK;
	}
	status = copy_lock(c, why);
	return status == KMETA_OK ? visit_files(c, list_copy_file, why) : status;
}

enum kmeta_status copy_settle(struct copy *c, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	if (c->lock < 0)
		return KMETA_OK;
	status = visit_files(c, remove_part, why);
	while (status == KMETA_OK && c->segments.count) {
		status = find_copy_end(c, why);
		if (status != KMETA_END)
			return status;
		status = drop_empty_segment(c, why);
	}
	if (status == KMETA_OK && c->checkpoints.count) {
		const struct copy_file *newest = &c->checkpoints.at[c->checkpoints.count - 1];

		c->offset = newest->offset;
		c->epoch = newest->epoch;
	}
	return status;
}
