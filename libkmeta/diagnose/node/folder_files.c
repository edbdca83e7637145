/* SPDX-License-Identifier: Apache-2.0 */
/* folder_files.c: feeds a folder_scan with the files of a partition's folder. */
#include "diagnose/node/folder_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "core/base/directory.h"
#include "core/base/port.h"
#include "diagnose/node/rotated_file.h"

enum {
	ENTRY = 8, /* of an index: relative offset, and position */
	BLOCK = 4096,
	TAIL_PIECE = 3 * BLOCK,
	CHECK_PIECE = 128 << 10,
	/* A preallocated segment may end in a gibibyte of zeros. */
	GARBAGE_MOST = 64 << 10,
	OPEN_FLAGS = O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC
};

/* A running broker deletes files at any time. */
static void note_file_error(struct folder_files *f, int error)
{
	if (!f->error && error != ENOENT)
		f->error = error;
}

static int open_by_offset(const struct folder_files *f, int64_t offset, const char *suffix)
{
	char name[48];

	snprintf(name, sizeof(name), "%020lld%s", (long long)offset, suffix);
	return openat(dirfd(f->stream), name, OPEN_FLAGS);
}

/* ---- a segment ---- */

struct segment_file {
	struct folder_files *files;
	struct segment *segment;
	int fd;
	bool ends_if_sparse;
};

/* False: there is no whole batch from this position on. */
static bool scan_segment_file(const struct segment_file *s, int64_t position, bool checks)
{
	struct folder_files *f = s->files;
	const size_t most = checks ? CHECK_PIECE : TAIL_PIECE;
	const bool is_counted = f->checks && s->segment->is_to_check;
	struct segment_scan scan;
	uint8_t *piece;

	f->piece.size = 0;
	piece = (uint8_t *)buffer_room(&f->piece, most + BLOCK);
	/*
	 * On some processors of AMD, the kernel copies several times slower to just after the
	 * start of a page.
	 */
	if (piece)
		piece += -(uintptr_t)piece % BLOCK;
	segment_scan_begin(&scan, s->segment, position, checks);
	while (piece && (position = segment_scan_skip(&scan)) < s->segment->size &&
	       (checks ? !s->segment->is_corrupt : scan.garbage < GARBAGE_MOST) &&
	       !(s->ends_if_sparse && s->segment->is_sparse)) {
		const int64_t left = s->segment->size - position;
		const ssize_t n =
			pread(s->fd, piece, left < (int64_t)most ? (size_t)left : most, position);

		if (n < 0)
			note_file_error(f, errno);
		if (n <= 0 || (checks && !f->progress(f->context, is_counted ? n : 0)))
			break;
		segment_scan_take(&scan, (struct kmeta_bytes){ piece, (size_t)n });
	}
	segment_scan_end(&scan);
	return s->segment->tail.end_offset >= 0;
}

/* Returns the position in an entry. 0: the entry is unused, or points past the end of the segment. */
static int64_t position_in(const struct segment_file *s, const uint8_t *entry)
{
	const int64_t position = wire_get32(entry + 4);

	return position < s->segment->size ? position : 0;
}

/* Begins at the last entry before the tail. It reads some entries of the block before, to find that. */
static bool scan_by_block(const struct segment_file *s, int index, int64_t block)
{
	enum { OVERLAP = 8 * ENTRY, TRIES = 4 };
	uint8_t entries[OVERLAP + BLOCK];
	const ssize_t size = pread(index, entries, block ? sizeof(entries) : BLOCK,
	                           block ? block * BLOCK - OVERLAP : 0);

	for (ssize_t n = size / ENTRY, tries = 0; n-- > 0 && tries < TRIES;) {
		const int64_t position = position_in(s, entries + n * ENTRY);

		if (!position || (n && position > s->segment->size - SEGMENT_TAIL))
			continue;
		if (scan_segment_file(s, position, false))
			return true;
		tries++;
	}
	return false;
}

/* The index of an active segment is preallocated: with a hole, or with zeros in a copy. */
static bool scan_by_index(const struct segment_file *s, int index)
{
	int64_t low = 0, high = (port_end_of_data(index) - 1) / BLOCK;
	uint8_t entry[ENTRY];

	if (scan_by_block(s, index, high))
		return true;
	while (low < high) {
		const int64_t middle = low + (high - low + 1) / 2;

		if (pread(index, entry, ENTRY, middle * BLOCK) == ENTRY && position_in(s, entry))
			low = middle;
		else
			high = middle - 1;
	}
	return scan_by_block(s, index, low) || (low && scan_by_block(s, index, low - 1));
}

static void scan_segment_tail(const struct segment_file *s)
{
	const int index = s->segment->has_index && s->segment->size > TAIL_PIECE
	                          ? open_by_offset(s->files, s->segment->base, ".index")
	                          : -1;

	if (index < 0 || !scan_by_index(s, index))
		scan_segment_file(s, 0, false);
	close_if_open(index);
}

static void read_segment_file(void *context, struct segment *segment, enum segment_part part)
{
	struct folder_files *f = context;
	struct segment_file s = { f, segment, -1, part == SEGMENT_HEADERS };

	if (segment->is_read)
		return;
	s.fd = open_by_offset(f, segment->base, ".log");
	if (s.fd < 0) {
		note_file_error(f, errno);
		return;
	}
	if (part == SEGMENT_HEADERS)
		scan_segment_file(&s, 0, false);
	else if (part == SEGMENT_WHOLE || (f->checks && segment->is_to_check))
		segment->is_read = scan_segment_file(&s, 0, true) && !segment->is_corrupt;
	if (part == SEGMENT_END && !segment->is_read)
		scan_segment_tail(&s);
	close(s.fd);
}

/* ---- small files ---- */

/* A short read ends a regular file, which saves a call. */
static bool read_piece(struct folder_files *f, int fd, size_t most)
{
	int error = fd < 0 ? errno : EFBIG;

	f->piece.size = 0;
	for (size_t room = BLOCK; fd >= 0 && error == EFBIG && f->piece.size < most; room *= 2) {
		char *at = buffer_room(&f->piece, room);
		const ssize_t n = at ? read(fd, at, room) : -1;

		f->piece.size += n < 0 ? 0 : (size_t)n;
		error = n < 0 ? (at ? errno : ENOMEM) : (size_t)n < room ? 0 : EFBIG;
	}
	close_if_open(fd);
	errno = error;
	return !error;
}

bool folder_files_read(struct folder_files *f, const char *name, size_t most)
{
	if (read_piece(f, openat(dirfd(f->stream), name, OPEN_FLAGS), most))
		return true;
	note_file_error(f, errno);
	return false;
}

/* Kafka does without a snapshot that it cannot read. */
void folder_files_read_producers(struct folder_files *f)
{
	if (f->producers >= 0 &&
	    read_piece(f, open_by_offset(f, f->producers, ".snapshot"), PRODUCERS_MOST))
		folder_scan_take_producers(&f->scan, f->producers, kmeta_buffer_bytes(&f->piece));
}

/* ---- the folder ---- */

static void take_folder_file(struct folder_files *f, const char *name)
{
	int64_t offset = 0;
	const enum folder_file kind = folder_file_of(name, &offset);
	const bool is_seen = kind == FOLDER_FILE_SEGMENT || kind == FOLDER_FILE_ODD;
	struct stat st = { 0 };

	f->has_quorum_state |= !strcmp(name, "quorum-state");
	if (f->see && rotated_is_name(name, &offset))
		f->see(f->context, name, FOLDER_FILE_ROTATED, NULL);
	if (is_seen && fstatat(dirfd(f->stream), name, &st, 0) < 0)
		note_file_error(f, errno);
	if (is_seen && !S_ISREG(st.st_mode))
		return;
	if (is_seen && f->see)
		f->see(f->context, name, kind, &st);
	if (kind == FOLDER_FILE_PRODUCERS && offset > f->producers)
		f->producers = offset;
	folder_scan_add(&f->scan, kind, offset, st.st_size);
}

bool folder_files_open(struct folder_files *f, int log_directory, const char *name)
{
	const int fd = openat(log_directory, name, OPEN_FLAGS | O_DIRECTORY);
	const struct dirent *entry;
	int error;

	f->stream = fd < 0 ? NULL : fdopendir(fd);
	f->error = f->stream ? 0 : errno;
	if (!f->stream) {
		close_if_open(fd);
		return false;
	}
	folder_scan_reset(&f->scan);
	f->scan.read = read_segment_file;
	f->scan.context = f;
	f->producers = -1;
	f->has_quorum_state = false;
	while ((entry = directory_next(f->stream, &error)) != NULL)
		take_folder_file(f, entry->d_name);
	note_file_error(f, error);
	return true;
}

void folder_files_close(struct folder_files *f)
{
	closedir(f->stream);
	f->stream = NULL;
}

void folder_files_release(struct folder_files *f)
{
	folder_scan_release(&f->scan);
	kmeta_buffer_release(&f->piece);
}
