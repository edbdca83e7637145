/* SPDX-License-Identifier: Apache-2.0 */
/* fold.c: recognizes operands that are all files of a directory, or only a part of its log. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "../command.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/log/foreign.h"
#include "core/log/logdir.h"
#include "folder.h"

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

static bool is_visible_name(const char *name)
{
	return *name != '.';
}

static size_t count_entries(const char *path, bool (*counts)(const char *name))
{
	size_t count = 0;

	FOR_EACH_FILE (entry, directory, path)
		count += counts(entry->d_name);
	return count;
}

static bool are_whole_directory(const char *path, char *const *files, size_t count)
{
	struct kmeta_source *source = NULL;
	struct kmeta_finding ignored; /* the command reports what it cannot read */
	bool has_foreign = false;

	if (count < 2 || count_entries(path, is_visible_name) != count ||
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

/* With these options, each segment has an answer of its own. */
static bool are_all_segments(const struct common *c, const char *path, char *const *files,
                             size_t count)
{
	if (count < 2 || !c->command->joins_segments || common_has_flag(c, "partial") ||
	    common_has_flag(c, "leaders") || common_has_flag(c, "checkpoint"))
		return false;
	for (size_t i = 0; i < count; i++)
		if (!is_segment_name(files[i]) || (i && !strcmp(files[i], files[i - 1])))
			return false;
	return count_entries(path, is_segment_name) == count;
}

/* Says so, if it is true. */
static bool stands_for_directory(struct common *c, const char *path, char *const *files,
                                 size_t count)
{
	if (are_whole_directory(path, files, count)) {
		common_note(c, "got %zu individual files; reading their directory %s instead",
		            count, path);
		return true;
	}
	if (!are_all_segments(c, path, files, count))
		return false;
	if (!c->command->joins_silently)
		common_note(c, "reading %zu segments as one log, equivalent to: %s %s", count,
		            c->out.command, quote_path(path).at);
	return true;
}

static bool has_later_file(const struct logdir_files *files, int64_t end)
{
	return files->count && files->at[files->count - 1].offset > end;
}

/* The end of a compressed segment is unknown, so the names of later files decide for it. */
static bool log_goes_on(const struct logdir *dir, struct input *file, struct input *directory)
{
	int64_t end;
	int32_t epoch;

	if (input_end(file))
		end = input_end(file)->offset;
	else if (!logdir_checkpoint_name(file->path, &end, &epoch))
		return logdir_segment_name(file->path, &end) && has_later_file(&dir->segments, end);
	return has_later_file(&dir->checkpoints, end) ||
	       (input_end(directory) && input_end(directory)->offset > end);
}

void common_note_part_of_log(struct common *c, struct input *in)
{
	const char *name = in->path + folder_size(in->path);
	struct kmeta_finding ignored; /* then the file stands alone */
	struct logdir dir = { 0 };
	struct input directory;
	char folder[PATH_MAX];
	struct stat st;

	if (!logdir_has_offset(name) || stat(in->path, &st) != 0 || !S_ISREG(st.st_mode))
		return;
	/* Whoever compares a snapshot with something else knows that it is old. */
	if (c->command->compares_states && !is_segment_name(name))
		return;
	put_folder(folder, in->path);
	input_begin(&directory, c, folder, "", in->origin);
	if (logdir_open(&dir, folder, false, &ignored) == KMETA_OK &&
	    log_goes_on(&dir, in, &directory))
		common_note(c, "%s %s; for the latest state, run this command on the directory %s",
		            name,
		            is_segment_name(name) ? "is not the last segment"
		                                  : "is older than the end of the log",
		            quote_path(folder).at);
	logdir_release(&dir);
	input_release(&directory);
}

/* ---- segments that are named one by one ---- */

/* Counts the inputs that are segments of one directory, in their order and without a point. */
static size_t count_segments_in_order(const struct input *in, size_t count)
{
	const size_t size = folder_size(in->path);
	int64_t before = -1, offset;
	size_t n = 0;

	for (; n < count && !strcmp(in[n].address, in[n].path) && folder_size(in[n].path) == size &&
	       !strncmp(in[n].path, in->path, size) && logdir_segment_name(in[n].path, &offset) &&
	       offset > before;
	     n++)
		before = offset;
	return n;
}

/* Returns how many of the inputs are followed by their successor in the directory. */
static size_t link_segments(struct common *c, struct input *in, size_t count,
                            const struct logdir_files *segments)
{
	size_t links = 0, at = 0;

	for (size_t n = 0; n + 1 < count; n++) {
		int64_t own, next;

		logdir_segment_name(in[n].path, &own);
		logdir_segment_name(in[n + 1].path, &next);
		while (at < segments->count && segments->at[at].offset <= own)
			at++;
		if (at < segments->count && segments->at[at].offset == next) {
			in[n].extent.next_segment = next;
			links++;
		} else if (at < segments->count && segments->at[at].offset < next) {
			common_note(c, "%s is not among the inputs, so its records are omitted",
			            segments->at[at].path);
		}
	}
	return links;
}

static void join_in_directory(struct common *c, struct input *in, size_t count)
{
	struct kmeta_finding ignored; /* then each file stands alone */
	struct logdir dir;
	char folder[PATH_MAX];

	put_folder(folder, in->path);
	if (logdir_open(&dir, folder, false, &ignored) != KMETA_OK)
		return;
	if (!strcmp(dir.path, folder) && link_segments(c, in, count, &dir.segments) + 1 == count &&
	    count == dir.segments.count) {
		struct input *whole = common_allocated(c, malloc(sizeof(*whole)));

		input_begin(whole, c, folder, "", in->origin);
		for (size_t n = 0; n < count; n++)
			in[n].whole = whole;
	}
	logdir_release(&dir);
}

void common_join_segments(struct common *c)
{
	for (size_t i = 0, count;
	     i < c->inputs_count && !c->command->compares_states && !c->command->joins_files;
	     i += count + !count) {
		count = count_segments_in_order(&c->inputs[i], c->inputs_count - i);
		if (count > 1)
			join_in_directory(c, &c->inputs[i], count);
		for (size_t n = 0;
		     n < count / 2 && c->command->lists_records && common_has_flag(c, "reverse");
		     n++) {
			const struct input earlier = c->inputs[i + n];

			c->inputs[i + n] = c->inputs[i + count - 1 - n];
			c->inputs[i + count - 1 - n] = earlier;
		}
	}
}

/* ---- directories that are named by all their files ---- */

void common_fold_directories(struct common *c)
{
	char **operands = c->typed;
	size_t kept = 0;

	for (size_t i = 0, count; i < c->typed_count; i += count) {
		char path[PATH_MAX];

		count = count_siblings(operands + i, c->typed_count - i);
		count += !count;
		put_folder(path, operands[i]);
		if (stands_for_directory(c, path, operands + i, count)) {
			/* The directory's path is no longer than that of a file in it. */
			operands[kept++] = memcpy(operands[i], path, strlen(path) + 1);
			continue;
		}
		for (size_t k = 0; k < count; k++)
			operands[kept++] = operands[i + k];
	}
	c->typed_count = kept;
}
