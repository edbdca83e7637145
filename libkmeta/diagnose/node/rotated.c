/* SPDX-License-Identifier: Apache-2.0 */
/* rotated.c: finds the segments that Kafka does not see, because logrotate has renamed or copied them. */
#include "diagnose/node/rotated.h"

#include <stdlib.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/file.h"

/* ---- names ---- */

static int by_candidate_path(const void *a, const void *b)
{
	return strcmp(((const struct logdir_file *)a)->path, ((const struct logdir_file *)b)->path);
}

void rotated_sort(struct logdir_files *files)
{
	array_sort(files->at, files->count, sizeof(*files->at), by_candidate_path);
}

bool rotated_list(struct logdir_files *candidates, const char *directory)
{
	bool has_room = true;
	int ignored; /* whoever reads the segments reports it */

	FOR_EACH_FILE (entry, stream, directory, &ignored) {
		struct logdir_file file = { 0 };

		if (has_room && rotated_is_name(entry->d_name, &file.offset))
			has_room = logdir_files_add(candidates, file, directory, entry->d_name);
	}
	rotated_sort(candidates);
	return has_room;
}

/* Kafka parses the name of every .log file as an offset, up to the first dot. */
static bool stops_broker(const char *path)
{
	const char *name = port_basename(path);

	return text_ends_with(name, ".log") && name[strspn(name, "0123456789")] != '.';
}

const char *rotated_find_blocking(const struct logdir_files *candidates)
{
	FOR_EACH_IN (const struct logdir_file, file, candidates)
		if (stops_broker(file->path))
			return file->path;
	return NULL;
}

void rotated_put_blocking(struct kmeta_buffer *out, const char *path)
{
	buffer_text(out, ". The broker fails on startup on a name such as ");
	quote_name(out, port_basename(path));
	buffer_text(
		out,
		". Even if you restore nothing, move such files out of the log directory, and keep them");
}

/* ---- partitions ---- */

bool rotated_add_of_replica(struct logdir_files *candidates, const struct replica *replica)
{
	const struct kmeta_bytes files = replica->folder->rotated_files;
	const char *const names = (const char *)files.data;
	char *folder = logdir_join(disk_log_directory(replica->disk), replica->folder->name);
	bool has_room = folder;

	for (size_t at = 0; has_room && at < files.size; at += strlen(names + at) + 1) {
		struct logdir_file file = { 0 };

		if (rotated_is_name(names + at, &file.offset))
			has_room = logdir_files_add(candidates, file, folder, names + at);
	}
	free(folder);
	return has_room;
}

/* "first" to "end" are the replicas of its partition. */
static bool has_complete_peer(const struct replica *replica, const struct replica *first,
                              const struct replica *end)
{
	for (const struct replica *at = first; at < end; at++)
		if (at->folder->parts.suffix == KMETA_STRAY_NONE && !at->is_deleted &&
		    !at->is_rotated && !at->folder->end.has_hole &&
		    folder_has_records(at->folder) && at->folder->end.offset >= replica->watermark)
			return true;
	return false;
}

bool rotated_list_of_replicas(struct logdir_files *candidates, const struct replicas *r)
{
	bool has_room = true;

	for (size_t first = 0, end; first < r->count; first = end) {
		end = replicas_of_partition(r, first);
		for (const struct replica *at = r->at + first; has_room && at < r->at + end; at++)
			if (at->is_rotated && !has_complete_peer(at, r->at + first, r->at + end))
				has_room = rotated_add_of_replica(candidates, at);
	}
	rotated_sort(candidates);
	return has_room;
}

/* ---- contents ---- */

/* Reads the headers of the valid batches in a file. */
struct header_scan {
	struct log_file file;
	struct file_scan scan;
	struct kmeta_batch header;
};

static bool header_scan_open(struct header_scan *h, const char *path)
{
	struct kmeta_finding ignored; /* a recovery could not read the file either */

	*h = (struct header_scan){ 0 };
	return file_open(&h->file, path, path, &file_whole, true, false, &ignored) == KMETA_OK;
}

static bool header_scan_next(struct header_scan *h)
{
	stream_skip(&h->file.stream, h->header.size);
	return file_scan_header(&h->file, &h->scan, &h->header);
}

/* The batch of a segment by which a copy is recognized. */
struct known_batch {
	bool is_known, is_first;
	struct kmeta_batch header;
};

/* Zeros may have reached the offset of the first valid batch after them, which no checksum covers. */
static struct known_batch find_known_batch(const char *segment)
{
	struct known_batch known = { 0 };
	struct header_scan h;

	if (!segment || !header_scan_open(&h, segment))
		return known;
	if (header_scan_next(&h)) {
		known.is_first = !h.file.stream.position;
		known.is_known = known.is_first || header_scan_next(&h);
		known.header = h.header;
	}
	file_close(&h.file);
	return known;
}

/*
 * Moves to the first valid batch, if the file begins with that or with zeros. A batch itself begins
 * with zeros, but fewer than BATCH_OVERHEAD.
 */
static bool begins_like_segment(struct header_scan *h, int64_t offset)
{
	struct stream *s = &h->file.stream;
	int64_t zeros = 0;

	if (stream_need(s, BATCH_HEADER) < BATCH_HEADER)
		return false;
	while (zeros < BATCH_OVERHEAD && !stream_at(s)[zeros])
		zeros++;
	/* A text or another foreign file is not searched. */
	if (!zeros || !header_scan_next(h) || zeros < MIN(s->position, BATCH_OVERHEAD))
		return false;
	return s->position ? h->header.base_offset >= offset : h->header.base_offset == offset;
}

/* Compares by offset, since a second copytruncate leaves the batches at any position. */
static bool is_of_other_log(struct header_scan *h, const struct known_batch *known)
{
	const struct kmeta_batch *own = &h->header, *theirs = &known->header;

	if (known->is_first)
		return own->base_offset != theirs->base_offset || own->epoch != theirs->epoch ||
		       own->crc != theirs->crc;
	while (known->is_known && own->last_offset < theirs->base_offset)
		if (!header_scan_next(h))
			return false;
	return known->is_known && own->base_offset <= theirs->base_offset &&
	       own->crc != theirs->crc;
}

static int compare_with_segment(const void *offset, const void *segment)
{
	return order_by(*(const int64_t *)offset, ((const struct logdir_file *)segment)->offset, 0);
}

/* Returns the file that kmeta reads as the segment at this offset, or NULL. */
static const char *find_segment(const struct logdir_files *all, int64_t offset)
{
	const struct logdir_file *found = all->count
	                                          ? bsearch(&offset, all->at, all->count,
	                                                    sizeof(*all->at), compare_with_segment)
	                                          : NULL;

	return found ? found->path : NULL;
}

bool rotated_is_segment(const char *path, const struct logdir_files *segments)
{
	const char *name = port_basename(path), *segment;
	struct header_scan h;
	int64_t offset;
	bool is_own;

	if (!rotated_is_name(name, &offset))
		return false;
	segment = find_segment(segments, offset);
	if ((segment && !strcmp(port_basename(segment), name)) || !header_scan_open(&h, path))
		return false;
	is_own = begins_like_segment(&h, offset);
	if (is_own) {
		const struct known_batch known = find_known_batch(segment);

		is_own = !is_of_other_log(&h, &known);
	}
	file_close(&h.file);
	return is_own;
}

bool rotated_has_batch(const char *path)
{
	struct header_scan h;
	int64_t ignored;
	bool has_batch;

	if (!rotated_is_name(port_basename(path), &ignored) || !header_scan_open(&h, path))
		return false;
	has_batch = header_scan_next(&h);
	file_close(&h.file);
	return has_batch;
}

int64_t rotated_valid_size(const char *path, int64_t zeros)
{
	struct header_scan h;
	int64_t size = 0;

	if (!header_scan_open(&h, path))
		return 0;
	while (header_scan_next(&h) && h.file.stream.position <= (size ? size : zeros))
		size = h.file.stream.position + h.header.size;
	file_close(&h.file);
	return size;
}

const char *rotated_unpacker(const char *candidate)
{
	const struct rotated_content content = rotated_look(candidate);

	return content.is_unsupported ? content.unpacker : NULL;
}
