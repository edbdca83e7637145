/* SPDX-License-Identifier: Apache-2.0 */
/*
 * apart.c: splits a stream of a checkpoint and its log, as kmeta-fetch writes it, into two files.
 */
#include "apart.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/file_names.h"
#include "core/base/port.h"
#include "core/log/log_walk.h"
#include "core/log/spool.h"

enum { COPY_CHUNK = 1 << 16 };

/* Where the log after the checkpoint begins. */
struct begin {
	int64_t position, offset;
};

/*
 * Returns false if the file is not a checkpoint with a log, or the end of the checkpoint is
 * unknown.
 */
static bool find_begin(const char *path, struct kmeta_seam *seam, struct begin *begin)
{
	struct log_walk w = { .path = path };
	struct kmeta_finding ignored; /* then the file is shown as one piece */

	*seam = (struct kmeta_seam){ 0 };
	while (seam->side != KMETA_SIDE_LOG && log_walk_batch(&w)) {
		const enum kmeta_side before = seam->side;

		if (kmeta_seam_take(seam, &w.batch) != before && before != KMETA_SIDE_CONTAINED)
			*begin = (struct begin){ w.batch.position, w.batch.base_offset };
	}
	return log_walk_close(&w, &ignored) == KMETA_OK && seam->is_whole && seam->end_offset >= 0;
}

static bool copy_part(int to, int from, int64_t begin, int64_t end)
{
	char bytes[COPY_CHUNK];

	while (begin < end) {
		const int64_t left = end - begin;
		const ssize_t have =
			pread(from, bytes, left < COPY_CHUNK ? (size_t)left : COPY_CHUNK, begin);

		if (have <= 0)
			return have == 0;
		if (write(to, bytes, (size_t)have) != have)
			return false;
		begin += have;
	}
	return true;
}

static bool make_part(struct apart *apart, int number, int from, int64_t begin, int64_t end)
{
	char target[40];

	apart->files[number] = spool_new_file();
	if (apart->files[number] < 0 || !apart->names[number] ||
	    !copy_part(apart->files[number], from, begin, end))
		return false;
	snprintf(target, sizeof(target), PORT_DESCRIPTOR_PATH, apart->files[number]);
	return symlink(target, apart->names[number]) == 0;
}

static char *new_directory(void)
{
	char path[PATH_MAX];

	return spool_template(path) && mkdtemp(path) ? strdup(path) : NULL;
}

bool apart_take(struct apart *apart, const char *path)
{
	struct kmeta_seam seam;
	struct begin begin = { 0 };
	int whole;
	bool good;

	*apart = (struct apart){ .files = { -1, -1 } };
	if (!find_begin(path, &seam, &begin))
		return false;
	apart->directory = new_directory();
	whole = open(path, O_RDONLY | O_CLOEXEC);
	if (!apart->directory || whole < 0)
		return false;
	apart->names[0] = string_format("%s/" CHECKPOINT_NAME, apart->directory,
	                                (long long)seam.end_offset, seam.epoch);
	apart->names[1] =
		string_format("%s/" SEGMENT_NAME, apart->directory, (long long)begin.offset);
	good = make_part(apart, 0, whole, 0, begin.position) &&
	       make_part(apart, 1, whole, begin.position, INT64_MAX);
	close(whole);
	return good;
}

void apart_release(struct apart *apart)
{
	for (int i = 0; i < PARTS && apart->directory; i++) {
		if (apart->names[i])
			unlink(apart->names[i]);
		free(apart->names[i]);
		close_if_open(apart->files[i]);
	}
	if (apart->directory)
		rmdir(apart->directory);
	free(apart->directory);
	*apart = (struct apart){ 0 };
}
