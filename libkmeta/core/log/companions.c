/* SPDX-License-Identifier: Apache-2.0 */
/* companions.c: lists the indexes and producer snapshots beside the segments. */
#include "core/log/companions.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/finding.h"
#include "core/base/port.h"
#include "core/base/typed.h"

static bool add_if_companion(struct companion_files *files, const char *directory, const char *name)
{
	static const char *const suffixes[] = { ".snapshot", ".index", ".timeindex", ".txnindex" };
	char *suffix = NULL;
	const int64_t offset = logdir_has_offset(name) ? strtoll(name, &suffix, 10) : -1;

	for (size_t i = 0; suffix && i < sizeof(suffixes) / sizeof(suffixes[0]); i++) {
		if (strcmp(suffix, suffixes[i]) != 0)
			continue;
		if (!ARRAY_RESERVE(files->at, files->capacity, files->count + 1))
			return false;
		files->at[files->count] =
			(struct companion_file){ logdir_join(directory, name), offset, i == 0 };
		return files->at[files->count++].path != NULL;
	}
	return true;
}

static int by_companion_path(const void *a, const void *b)
{
	return strcmp(((const struct companion_file *)a)->path,
	              ((const struct companion_file *)b)->path);
}

enum kmeta_status companion_files_list(struct companion_files *files, const char *directory,
                                       struct kmeta_finding *why)
{
	bool has_room = true;
	int error;

	*files = (struct companion_files){ 0 };
	FOR_EACH_FILE (entry, stream, directory, &error) {
		has_room = has_room && add_if_companion(files, directory, entry->d_name);
		files->has_run |= !strcmp(entry->d_name, "quorum-state");
	}
	if (!has_room)
		return finding_memory(why);
	array_sort(files->at, files->count, sizeof(*files->at), by_companion_path);
	return is_read_error(error) ? finding_system(why, NULL, error, "cannot read directory")
	                            : KMETA_OK;
}

void companion_files_release(struct companion_files *files)
{
	for (size_t i = 0; i < files->count; i++)
		free(files->at[i].path);
	free(files->at);
	*files = (struct companion_files){ 0 };
}

bool companion_shows_loss(const struct companion_file *file, const struct logdir_files *segments,
                          int64_t end_offset)
{
	if (file->is_snapshot)
		return file->offset > end_offset;
	if (segments->count && file->offset < end_offset)
		return false;
	for (size_t i = segments->count; i-- > 0;)
		if (segments->at[i].offset == file->offset)
			return false;
	return true;
}

int64_t companion_last_epoch_start(const char *directory, struct kmeta_finding *why)
{
	char path[PATH_MAX], tail[64];
	struct kmeta_bytes line;
	ssize_t size = -1;
	int64_t offset;
	size_t at;
	int fd;

	snprintf(path, sizeof(path), "%s/leader-epoch-checkpoint", directory);
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK, 0);
	if (fd >= 0) {
		const off_t from = lseek(fd, 0, SEEK_END) - (off_t)sizeof(tail);

		size = pread(fd, tail, sizeof(tail), MAX(from, 0));
	}
	if (size < 0 && is_read_error(errno))
		finding_system(why, nullptr, errno, "cannot read leader-epoch-checkpoint");
	close_if_open(fd);
	line = typed_trim(bytes_at(tail, (size_t)MAX(size, 0)));
	/* The lines of the header have no blank. */
	for (at = line.size; at && line.data[at - 1] != ' ';)
		at--;
	return at && typed_digits(bytes_from(line, line.data + at), INT64_MAX, &offset) ? offset
	                                                                                : -1;
}
