/* SPDX-License-Identifier: Apache-2.0 */
/* companions.c: lists the indexes and producer snapshots beside the segments. */
#include "core/log/companions.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/finding.h"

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
