/* SPDX-License-Identifier: Apache-2.0 */
/* rotated.c: finds the segments that Kafka does not see, because logrotate has renamed or copied them. */
#include "diagnose/node/rotated.h"

#include <stdlib.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/port.h"
#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/file.h"
#include "diagnose/node/kafka_files.h"

/* ---- names ---- */

/* logrotate can keep the extension, but Kafka puts nothing between it and the offset. */
static bool is_candidate(const char *name, int64_t *offset)
{
	return logdir_extends_segment_name(name, offset) &&
	       (text_ends_with(name, ".log") || !belongs_to_metadata(name));
}

static int by_candidate_path(const void *a, const void *b)
{
	return strcmp(((const struct logdir_file *)a)->path, ((const struct logdir_file *)b)->path);
}

/* logrotate also rotates empty files. */
static bool is_too_small_for_batch(const char *directory, const char *name)
{
	char *path = logdir_join(directory, name);
	struct stat st;
	const bool is_small = path && stat(path, &st) == 0 && st.st_size < BATCH_HEADER;

	free(path);
	return is_small;
}

static bool add_candidates(struct logdir_files *candidates, const char *directory)
{
	bool has_room = true;
	int ignored; /* whoever reads the segments reports it */

	FOR_EACH_FILE (entry, stream, directory, &ignored) {
		struct logdir_file file = { 0 };

		if (has_room && is_candidate(entry->d_name, &file.offset) &&
		    !is_too_small_for_batch(directory, entry->d_name))
			has_room = logdir_files_add(candidates, file, directory, entry->d_name);
	}
	return has_room;
}

static void sort_candidates(struct logdir_files *candidates)
{
	array_sort(candidates->at, candidates->count, sizeof(*candidates->at), by_candidate_path);
}

bool rotated_list(struct logdir_files *candidates, const char *directory)
{
	const bool has_room = add_candidates(candidates, directory);

	sort_candidates(candidates);
	return has_room;
}

bool rotated_is_listed(const struct logdir_files *candidates, const char *path)
{
	const struct logdir_file wanted = { .path = (char *)path };

	return candidates->count && bsearch(&wanted, candidates->at, candidates->count,
	                                    sizeof(wanted), by_candidate_path);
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

static bool is_served(const struct replica *replica)
{
	return replica->folder->parts.suffix == KMETA_STRAY_NONE && !replica->is_deleted;
}

/* "first" to "end" are the replicas of its partition. After copytruncate, zeros replace the old records. */
static bool has_lost_last_copy(const struct replica *replica, const struct replica *first,
                               const struct replica *end)
{
	const int64_t watermark =
		offsets_of(&replica->disk->folders.watermarks, replica->topic, replica->partition);

	for (const struct replica *at = first; at < end; at++)
		if (is_served(at) && at->folder->end.offset >= watermark &&
		    !at->folder->end.has_hole)
			return false;
	return is_served(replica) && watermark > 0;
}

static bool add_candidates_of(struct logdir_files *candidates, const struct replica *replica)
{
	char *folder = logdir_join(disk_log_directory(replica->disk), replica->folder->name);
	const bool has_room = folder && add_candidates(candidates, folder);

	free(folder);
	return has_room;
}

bool rotated_list_of_replicas(struct logdir_files *candidates, const struct replicas *r)
{
	bool has_room = true;

	for (size_t first = 0, end; first < r->count; first = end) {
		end = replicas_of_partition(r, first);
		for (size_t n = first; has_room && n < end; n++)
			if (has_lost_last_copy(&r->at[n], &r->at[first], &r->at[end]))
				has_room = add_candidates_of(candidates, &r->at[n]);
	}
	sort_candidates(candidates);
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

	if (!is_candidate(name, &offset))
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

	if (!is_candidate(port_basename(path), &ignored) || !header_scan_open(&h, path))
		return false;
	has_batch = header_scan_next(&h);
	file_close(&h.file);
	return has_batch;
}

/* logrotate also compresses empty files. */
const char *rotated_unpacker(const char *candidate)
{
	const char *command = logdir_printing_command(candidate);
	struct stat st;

	return command && stat(candidate, &st) == 0 && S_ISREG(st.st_mode) &&
	                       st.st_size > BATCH_HEADER
	               ? command
	               : NULL;
}
