/* SPDX-License-Identifier: Apache-2.0 */
/* folder_end.c: finds the last batch of a partition, with work that does not grow with its bytes. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file_names.h"
#include "base/port.h"
#include "log/logdir.h"
#include "node/folders.h"
#include "record/batch.h"

enum {
	ENTRY = 8, /* of an index: relative offset, and position */
	BLOCK = 4096,
	MAGIC_AT = 16,
	SMALLEST_MESSAGE = 26, /* with magic 0 */
	OPEN_FLAGS = O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC
};

struct last_segment {
	struct folder *folder;
	int fd;
	int64_t base, size;
	uint8_t window[BLOCK];
	int64_t window_at, window_size;
};

/* ---- batches ---- */

/* Bytes after the end of the file are zeros. NULL: the disk cannot read them. */
static const uint8_t *header_at(struct last_segment *s, int64_t position)
{
	ssize_t n;

	if (position >= s->window_at && position + BATCH_HEADER <= s->window_at + s->window_size)
		return s->window + (position - s->window_at);
	memset(s->window, 0, BATCH_HEADER);
	n = pread(s->fd, s->window, sizeof(s->window), position);
	if (n < 0)
		s->folder->error = errno;
	s->window_at = position;
	s->window_size = n;
	return n < 0 ? NULL : s->window;
}

/* A message with magic 0 or 1 has only its last offset. False: no whole batch is there. */
static bool read_whole_header(struct last_segment *s, int64_t position, struct kmeta_batch *batch)
{
	const uint8_t *header = position < s->size ? header_at(s, position) : NULL;

	if (!header)
		return false;
	batch_read_header(batch, header);
	if (header[MAGIC_AT] < 2)
		*batch = (struct kmeta_batch){ .size = batch_frame_size(header),
			                       .base_offset = batch->base_offset,
			                       .last_offset = batch->base_offset,
			                       .max_timestamp = -1,
			                       .producer_id = -1,
			                       .epoch = -1 };
	return header[MAGIC_AT] <= 2 &&
	       batch->size >= (header[MAGIC_AT] == 2 ? BATCH_HEADER : SMALLEST_MESSAGE) &&
	       batch->size <= s->size - position && batch->base_offset >= s->base &&
	       batch->last_offset >= batch->base_offset &&
	       batch->last_offset - s->base <= INT32_MAX;
}

/* Steps from a position to the last whole batch. False: there is none from there on. */
static bool take_batches_from(struct last_segment *s, int64_t position)
{
	struct folder_end *end = &s->folder->end;
	struct kmeta_batch batch;
	int64_t next = -1;

	for (; read_whole_header(s, position, &batch) && batch.base_offset >= next;
	     position += batch.size) {
		end->offset = next = offset_after(batch.last_offset);
		end->epoch = batch.epoch;
		end->time = batch.max_timestamp;
		end->producer_id =
			batch.producer_id > end->producer_id ? batch.producer_id : end->producer_id;
	}
	return next >= 0;
}

/* ---- the index ---- */

/* Returns the position in an entry. 0: the entry is unused, or points past the end of the segment. */
static int64_t position_in(const struct last_segment *s, const uint8_t *entry)
{
	const int64_t position = wire_get32(entry + 4);

	return position < s->size ? position : 0;
}

/* Tries the entries of a block of the index, the last one first. */
static bool take_batches_by_block(struct last_segment *s, int index, int64_t block)
{
	uint8_t entries[BLOCK];
	const ssize_t size = pread(index, entries, sizeof(entries), block * BLOCK);
	struct kmeta_batch batch;

	for (ssize_t n = size / ENTRY; n-- > 0;) {
		const uint8_t *entry = entries + n * ENTRY;
		const int64_t position = position_in(s, entry);

		if (position && read_whole_header(s, position, &batch) &&
		    batch.base_offset - s->base <= wire_get32(entry))
			return take_batches_from(s, position);
	}
	return false;
}

/* The index of an active segment is preallocated: with a hole, or with zeros in a copy. */
static bool take_batches_by_index(struct last_segment *s, int index)
{
	int64_t low = 0, high = (port_end_of_data(index) - 1) / BLOCK;
	uint8_t entry[ENTRY];

	if (take_batches_by_block(s, index, high))
		return true;
	while (low < high) {
		const int64_t middle = low + (high - low + 1) / 2;

		if (pread(index, entry, ENTRY, middle * BLOCK) == ENTRY && position_in(s, entry))
			low = middle;
		else
			high = middle - 1;
	}
	return take_batches_by_block(s, index, low) ||
	       (low && take_batches_by_block(s, index, low - 1));
}

/* ---- segments ---- */

/* False: the segment has no whole batch. */
static bool take_last_segment(struct last_segment *s, int directory)
{
	char name[48];
	int index = -1;
	bool has_batch;

	snprintf(name, sizeof(name), SEGMENT_NAME, (long long)s->base);
	s->window_size = 0;
	s->fd = openat(directory, name, OPEN_FLAGS);
	if (s->fd < 0) {
		s->folder->error = errno;
		return false;
	}
	snprintf(name, sizeof(name), "%020lld.index", (long long)s->base);
	if (s->size > BLOCK)
		index = openat(directory, name, OPEN_FLAGS);
	has_batch = (index >= 0 && take_batches_by_index(s, index)) || take_batches_from(s, 0);
	if (index >= 0)
		close(index);
	close(s->fd);
	return has_batch;
}

/* Finds the newest segment with bytes that begins before the current one. False: there is none. */
static bool find_earlier_segment(struct last_segment *s, DIR *stream, int64_t *newest)
{
	const int64_t before = s->base;
	const struct dirent *entry;
	struct stat st;
	int64_t base;

	s->base = -1;
	s->folder->end.bytes = 0;
	while ((entry = readdir(stream)) != NULL) {
		if (!logdir_segment_name(entry->d_name, &base) ||
		    strcmp(strrchr(entry->d_name, '.'), ".log") != 0 ||
		    fstatat(dirfd(stream), entry->d_name, &st, 0) < 0)
			continue;
		s->folder->end.bytes += st.st_size;
		*newest = base > *newest ? base : *newest;
		if (st.st_size && base < before && base > s->base) {
			s->base = base;
			s->size = st.st_size;
		}
	}
	return s->base >= 0;
}

void folder_find_end(int log_directory, struct folder *folder)
{
	/* Only the newest segments can be torn, or preallocated. */
	enum { TRIES = 4 };
	struct last_segment s;
	const int fd = openat(log_directory, folder->name, OPEN_FLAGS | O_DIRECTORY);
	DIR *stream = fd < 0 ? NULL : fdopendir(fd);
	int64_t newest = -1;

	if (!stream) {
		folder->error = errno;
		if (fd >= 0)
			close(fd);
		return;
	}
	s.folder = folder;
	s.base = INT64_MAX;
	s.window_at = 0;
	for (int n = 0;
	     n < TRIES && find_earlier_segment(&s, stream, &newest) && !take_last_segment(&s, fd);
	     n++)
		rewinddir(stream);
	closedir(stream);
	/* Retention may have deleted every batch. The epochs file then has the last epoch. */
	if (folder->end.offset < 0 && newest > 0)
		folder->end.epoch = folder->listed_epoch;
	folder->end.offset = newest > folder->end.offset ? newest : folder->end.offset;
}
