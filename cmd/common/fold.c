/* SPDX-License-Identifier: Apache-2.0 */
/* fold.c: recognizes operands that are all files of a directory, or only a part of its log. */
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/quote.h"
#include "command.h"
#include "log/foreign.h"
#include "log/logdir.h"

/* The size of a path up to its last slash, with it. */
static size_t folder_size(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? (size_t)(slash + 1 - path) : 0;
}

/* Counts the operands that are existing files in the directory of the first. */
static size_t count_siblings(char *const *operands, size_t count)
{
	const size_t size = folder_size(operands[0]);
	size_t n = 0;
	struct stat st;

	while (n < count && folder_size(operands[n]) == size &&
	       !strncmp(operands[n], operands[0], size) && lstat(operands[n], &st) == 0)
		n++;
	return n;
}

static size_t count_visible(const char *path)
{
	DIR *directory = opendir(path);
	size_t count = 0;

	if (!directory)
		return 0;
	for (const struct dirent *entry; (entry = readdir(directory));)
		count += entry->d_name[0] != '.';
	closedir(directory);
	return count;
}

static bool are_whole_directory(const char *path, char *const *files, size_t count)
{
	struct kmeta_source *source = NULL;
	struct kmeta_finding ignored; /* the command reports what it cannot read */
	bool has_foreign = false;

	if (count < 2 || count_visible(path) != count ||
	    kmeta_source_open(&source, path, NULL, &ignored) != KMETA_OK)
		return false;
	kmeta_source_close(source);
	for (size_t i = 0; i < count && !has_foreign; i++)
		has_foreign = source_is_foreign(files[i], &ignored);
	return has_foreign;
}

static bool is_segment_name(const char *path)
{
	int64_t offset;

	return kmeta_file_named(path, &offset) == KMETA_NAMED_SEGMENT;
}

/* With --partial and --leaders, each segment has an answer of its own. */
static bool are_all_segments(const struct common *c, const char *path, char *const *files,
                             size_t count)
{
	DIR *directory;
	size_t segments = 0;

	if (count < 2 || !c->command->joins_segments || common_has_flag(c, "partial") ||
	    common_has_flag(c, "leaders"))
		return false;
	for (size_t i = 0; i < count; i++)
		if (!is_segment_name(files[i]) || (i && !strcmp(files[i], files[i - 1])))
			return false;
	directory = opendir(path);
	if (!directory)
		return false;
	for (const struct dirent *entry; (entry = readdir(directory));)
		segments += is_segment_name(entry->d_name);
	closedir(directory);
	return segments == count;
}

/* Says so, if it is true. */
static bool stands_for_directory(struct common *c, const char *path, char *const *files,
                                 size_t count)
{
	if (are_whole_directory(path, files, count))
		common_note(c, "these are all %zu files of %s, so the directory is read", count,
		            path);
	else if (are_all_segments(c, path, files, count))
		common_note(c, "these are all %zu segments of one log, so it is read as by %s %s",
		            count, c->out.command, quote_path(path).at);
	else
		return false;
	return true;
}

static bool has_later_file(const struct logdir_files *files, int64_t end)
{
	return files->count && files->at[files->count - 1].offset > end;
}

/* The end of a compressed segment is unknown, so the names of later files decide for it. */
static bool log_goes_on(const struct logdir *dir, const char *file)
{
	int64_t end, log_end, time;
	int32_t epoch;

	if (!logdir_checkpoint_name(file, &end, &epoch) &&
	    common_log_end(file, &end, &time) != KMETA_OK)
		return logdir_segment_name(file, &end) && has_later_file(&dir->segments, end);
	return has_later_file(&dir->checkpoints, end) ||
	       (common_log_end(dir->path, &log_end, &time) == KMETA_OK && log_end > end);
}

void common_note_part_of_log(struct common *c, const char *path)
{
	const size_t size = folder_size(path);
	struct kmeta_finding ignored; /* then the file stands alone */
	struct logdir dir = { 0 };
	char parent[PATH_MAX] = ".";
	struct stat st;

	if (!logdir_has_offset(path + size) || stat(path, &st) != 0 || !S_ISREG(st.st_mode))
		return;
	/* Whoever compares a snapshot with something else knows that it is old. */
	if (c->command->compares_states && !is_segment_name(path))
		return;
	if (size)
		snprintf(parent, sizeof(parent), "%.*s", (int)(size - (size > 1)), path);
	if (logdir_open(&dir, parent, false, &ignored) == KMETA_OK && log_goes_on(&dir, path))
		common_note(c,
		            "the log goes on after %s: for the newest state, name the directory %s",
		            path + size, quote_path(parent).at);
	logdir_release(&dir);
}

void common_fold_directories(struct common *c)
{
	char **operands = c->typed;
	size_t kept = 0;

	for (size_t i = 0, count; i < c->operands_count; i += count) {
		const size_t size = folder_size(operands[i]);
		char path[PATH_MAX] = ".";

		count = count_siblings(operands + i, c->operands_count - i);
		count += !count;
		if (size)
			snprintf(path, sizeof(path), "%.*s", (int)(size - (size > 1)), operands[i]);
		if (stands_for_directory(c, path, operands + i, count)) {
			/* The directory's path is no longer than that of a file in it. */
			operands[kept++] = memcpy(operands[i], path, strlen(path) + 1);
			continue;
		}
		for (size_t k = 0; k < count; k++)
			operands[kept++] = operands[i + k];
	}
	c->operands_count = kept;
}
