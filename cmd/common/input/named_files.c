/* SPDX-License-Identifier: Apache-2.0 */
/* named_files.c: makes one log of the operands that are files of one directory, in any order. */
#include "named_files.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/search.h"
#include "core/base/table.h"
#include "core/log/foreign.h"
#include "folder.h"

/* An operand that is named like a segment, a snapshot or an index. */
struct file_operand {
	const char *path;      /* as it was typed, or where it is unpacked */
	const char *directory; /* its real path, since operands may spell it differently */
	size_t number;
};

static int by_directory_of_operand(const void *a, const void *b)
{
	const struct file_operand *x = a, *y = b;
	const int order = strcmp(x->directory, y->directory);

	return order ? order : order_by((int64_t)x->number, (int64_t)y->number, 0);
}

/* These live as long as the inputs. */
static void *named_memory(struct common *c, size_t size)
{
	return memset(common_allocated(c, pool_get(c->named_pool, size)), 0, size);
}

static char *named_text(struct common *c, const char *text)
{
	return common_allocated(c, pool_text(c->named_pool, bytes_of(text)));
}

/* Returns the path of a file, which may be inside an archive. NULL: there is no such file. */
static const char *find_named_file(struct common *c, struct archives *archives, const char *operand)
{
	struct kmeta_finding ignored; /* opening the operand reports it */
	struct unpacked now = { 0 };
	struct stat st;
	const char *path = operand;

	if (lstat(path, &st) != 0 && input_path_size(operand) == strlen(operand) &&
	    archives_open(archives, c, operand, &now, &ignored) == KMETA_OK)
		path = named_text(c, now.path);
	free(now.path);
	return lstat(path, &st) == 0 && !S_ISDIR(st.st_mode) ? path : NULL;
}

static size_t list_file_operands(struct common *c, struct archives *archives,
                                 struct file_operand *files)
{
	size_t count = 0;

	for (size_t i = 0; i < c->typed_count; i++) {
		const char *path = logdir_has_offset(port_basename(c->typed[i]))
		                           ? find_named_file(c, archives, c->typed[i])
		                           : NULL;
		char folder[PATH_MAX], real[PATH_MAX];

		if (!path)
			continue;
		put_folder(folder, path);
		if (realpath(folder, real))
			files[count++] = (struct file_operand){ path, named_text(c, real), i };
	}
	array_sort(files, count, sizeof(*files), by_directory_of_operand);
	return count;
}

/* Appends the chosen paths of those files that are chosen, and returns their number. */
static size_t take_chosen(struct logdir_choice *to, const struct logdir_choice *from,
                          const struct logdir_files *files)
{
	const size_t before = to->count;

	for (size_t i = 0; i < files->count; i++)
		if ((to->paths[to->count] = logdir_choice_find(from, files->at[i].path)) != NULL)
			to->count++;
	return to->count - before;
}

/* The checks of a whole directory cover its indexes, and ignore compressed copies of its files. */
static bool is_covered_by_directory(const char *path)
{
	struct kmeta_finding ignored; /* the result is enough */

	return logdir_is_named(path) || source_is_foreign(path, &ignored);
}

/* Leaves the directory in the place of the first of its files, and NULL in that of the others. */
static void replace_by_directory(struct common *c, const struct file_operand *files, size_t count,
                                 struct logdir_choice choice)
{
	char folder[PATH_MAX] = "";

	for (const struct file_operand *f = files; f < files + count; f++) {
		const bool is_first = !*folder;

		if (choice.count ? !logdir_choice_find(&choice, f->path)
		                 : !is_covered_by_directory(f->path))
			continue;
		put_folder(folder, c->typed[f->number]);
		c->typed[f->number] = is_first ? named_text(c, folder) : NULL;
		c->named[f->number] = (struct named_files){ true, choice };
	}
}

/* Snapshots without a segment are no log, and stay as they are. So does a single file. */
static void join_files_of_directory(struct common *c, const struct file_operand *files,
                                    size_t count)
{
	struct logdir_choice given = { named_memory(c, count * sizeof(char *)), count };
	struct logdir_choice listed = { named_memory(c, (count + 1) * sizeof(char *)), 0 };
	struct kmeta_finding ignored; /* then each file stands alone */
	struct logdir dir;
	char folder[PATH_MAX];
	size_t segments = 0;

	for (size_t i = 0; i < count; i++)
		given.paths[i] = files[i].path;
	put_folder(folder, files->path);
	logdir_choice_sort(&given);
	if (logdir_open(&dir, folder, false, &ignored) == KMETA_OK && !strcmp(dir.path, folder)) {
		segments = take_chosen(&listed, &given, &dir.segments);
		take_chosen(&listed, &given, &dir.checkpoints);
		logdir_choice_sort(&listed);
	}
	if (segments && segments == dir.segments.count && given.count > 1)
		replace_by_directory(c, files, count, (struct logdir_choice){ 0 });
	else if (segments && listed.count > 1)
		replace_by_directory(c, files, count, listed);
	logdir_release(&dir);
}

void named_files_join(struct common *c, struct archives *archives)
{
	struct file_operand *files;
	size_t count, kept = 0;

	c->named_pool = common_allocated(c, calloc(1, sizeof(*c->named_pool)));
	files = named_memory(c, (c->typed_count + 1) * sizeof(*files));
	count = list_file_operands(c, archives, files);
	c->named = named_memory(c, (c->typed_count + 1) * sizeof(*c->named));
	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && !strcmp(files[first].directory, files[end].directory))
			end++;
		if (end - first > 1)
			join_files_of_directory(c, files + first, end - first);
	}
	for (size_t i = 0; i < c->typed_count; i++) {
		c->named[kept] = c->named[i];
		c->typed[kept] = c->typed[i];
		kept += c->typed[i] != NULL;
	}
	c->typed_count = kept;
}

void named_files_release(struct common *c)
{
	if (c->named_pool)
		pool_release(c->named_pool);
	free(c->named_pool);
}
