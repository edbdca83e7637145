/* SPDX-License-Identifier: Apache-2.0 */
/* past.c: measures the older part of a copy, and deletes it. */
#include "live/backup/past.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/search.h"
#include "core/log/log_walk.h"
#include "core/log/logdir.h"

/* ---- reading ---- */

/*
 * Finds the first batch of a file that ends at or after both an offset and a position. Only its header
 * stays valid. END: there is none.
 */
static enum kmeta_status find_batch(const struct copy *c, const char *name, int64_t offset,
                                    int64_t position, struct kmeta_batch *batch,
                                    struct kmeta_finding *why)
{
	char *path = logdir_join(c->directory, name);
	/* The walk skips damage: in what is about to be deleted, that must not keep the disk full. */
	struct log_walk w = { .path = path, .window.regular = true };

	if (!path)
		w.status = copy_fault(&w.why, name, "cannot read", ENOMEM);
	while (log_walk_batch(&w) &&
	       (w.batch.last_offset < offset || w.batch.position + w.batch.size < position))
		continue;
	if (log_walk_close(&w, why) == KMETA_OK)
		*why = w.why;
	free(path);
	*batch = w.batch;
	why->file = c->root;
	return w.status;
}

int64_t copy_checkpoint_time(const struct copy *c, const struct copy_file *checkpoint)
{
	struct kmeta_finding ignored; /* then it is never too old */
	struct kmeta_batch header;
	char name[64];

	copy_checkpoint_name(name, checkpoint->offset, checkpoint->epoch);
	return find_batch(c, name, 0, 0, &header, &ignored) == KMETA_OK ? header.max_timestamp
	                                                                : INT64_MAX;
}

/* The number of segments that begin at or before an offset. */
static size_t segments_up_to(const struct copy *c, int64_t offset)
{
	return COUNT_UP_TO(c->segments.at, c->segments.count, offset, offset);
}

int64_t copy_bytes_between(const struct copy *c, int64_t from, int64_t to)
{
	const size_t end = segments_up_to(c, to);
	int64_t bytes = 0;

	for (size_t i = segments_up_to(c, from); i < end; i++)
		bytes += i ? c->segments.at[i - 1].size : 0;
	return bytes;
}

/* The offset after the last sound batch of a segment. -1: unknown. */
static int64_t end_of_copy_segment(const struct copy *c, size_t number)
{
	struct kmeta_finding ignored; /* then the log does not count as whole */
	char name[64], *path;
	int64_t end, time;

	copy_segment_name(name, c->segments.at[number].offset);
	path = logdir_join(c->directory, name);
	if (!path || kmeta_log_end(path, &end, &time, &ignored) != KMETA_OK)
		end = -1;
	free(path);
	return end;
}

bool copy_has_log(const struct copy *c, int64_t from, int64_t to)
{
	for (size_t next = segments_up_to(c, from); next; next++) {
		const int64_t end = end_of_copy_segment(c, next - 1);

		if (end >= to)
			return true;
		if (next == c->segments.count || end != c->segments.at[next].offset)
			break;
	}
	return false;
}

int64_t copy_offset_after(const struct copy *c, int64_t bytes, int64_t slack)
{
	struct kmeta_finding ignored; /* then the end of the segment will do */
	struct kmeta_batch batch;
	char name[64];
	size_t i = 0;

	for (; i < c->segments.count && c->segments.at[i].size < bytes; i++)
		bytes -= c->segments.at[i].size;
	if (i < c->segments.count && c->segments.at[i].size - bytes > slack) {
		copy_segment_name(name, c->segments.at[i].offset);
		if (find_batch(c, name, 0, bytes, &batch, &ignored) == KMETA_OK)
			return batch.last_offset + 1;
	}
	return i + 1 < c->segments.count ? c->segments.at[i + 1].offset : c->offset;
}

/* ---- deleting ---- */

static enum kmeta_status drop_copy_file(struct copy *c, struct copy_files *files, size_t number,
                                        const char *name, struct kmeta_finding *why)
{
	if (copy_remove(c, name, why) != KMETA_OK)
		return KMETA_FAILED;
	c->bytes -= files->at[number].size;
	memmove(files->at + number, files->at + number + 1,
	        (--files->count - number) * sizeof(*files->at));
	return KMETA_OK;
}

enum kmeta_status copy_drop_checkpoint(struct copy *c, size_t number, struct kmeta_finding *why)
{
	char name[64];

	copy_checkpoint_name(name, c->checkpoints.at[number].offset,
	                     c->checkpoints.at[number].epoch);
	return drop_copy_file(c, &c->checkpoints, number, name, why);
}

/* The rest of a segment. */
struct tail {
	const struct copy *copy;
	const char *name;
	int64_t position;
};

static enum kmeta_status write_tail(void *context, struct copy_part *part,
                                    struct kmeta_finding *why)
{
	const struct tail *tail = context;
	const int fd = openat(tail->copy->lock, tail->name, O_RDONLY | O_CLOEXEC);
	uint8_t piece[1 << 16];
	ssize_t n = -1;
	int error;

	while (fd >= 0 && (n = pread(fd, piece, sizeof(piece), tail->position + part->size)) > 0 &&
	       copy_part_write(part, (struct kmeta_bytes){ piece, (size_t)n }))
		continue;
	error = errno;
	if (fd >= 0)
		close(fd);
	return n < 0 ? copy_fault(why, tail->name, "cannot read", error) : KMETA_OK;
}

/* Gives the batches of the first segment from an offset on a file of their own. END: these are all. */
static enum kmeta_status save_tail(struct copy *c, const char *name, int64_t offset,
                                   struct kmeta_finding *why)
{
	struct kmeta_batch first;
	const enum kmeta_status status = find_batch(c, name, offset, 0, &first, why);

	if (status != KMETA_OK)
		return status == KMETA_END ? KMETA_OK : status;
	if (first.base_offset <= c->segments.at[0].offset)
		return KMETA_END;
	return copy_add_file(c, &c->segments, (struct copy_file){ .offset = first.base_offset },
	                     write_tail, &(struct tail){ c, name, first.position }, why);
}

/* END: the segment stays, since the offset is inside its first batch. */
static enum kmeta_status drop_first_segment(struct copy *c, int64_t offset,
                                            struct kmeta_finding *why)
{
	enum kmeta_status status = c->segments.count == 1 ? copy_end_segment(c, why) : KMETA_OK;
	char name[64];

	copy_segment_name(name, c->segments.at[0].offset);
	if (status == KMETA_OK && segments_up_to(c, offset) == 1)
		status = save_tail(c, name, offset, why);
	return status == KMETA_OK ? drop_copy_file(c, &c->segments, 0, name, why) : status;
}

/* Checkpoints go last, so that the next run finishes the work of one that was killed. */
enum kmeta_status copy_drop_before(struct copy *c, int64_t offset, struct kmeta_finding *why)
{
	enum kmeta_status status = KMETA_OK;

	while (status == KMETA_OK && c->segments.count && c->segments.at[0].offset < offset)
		status = drop_first_segment(c, offset, why);
	while (status != KMETA_FAILED && c->checkpoints.count &&
	       c->checkpoints.at[0].offset < offset)
		status = copy_drop_checkpoint(c, 0, why);
	return status == KMETA_FAILED ? status : KMETA_OK;
}
