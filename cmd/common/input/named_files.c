/* SPDX-License-Identifier: Apache-2.0 */
/* named_files.c: makes one log of the operands that are files of one directory, in any order. */
#include "named_files.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/base/quote.h"
#include "core/base/search.h"
#include "core/log/foreign.h"

/* The size of a path up to its last slash, with it. */
static size_t folder_size(const char *path)
{
	return (size_t)(port_basename(path) - path);
}

static void put_folder(char folder[PATH_MAX], const char *path)
{
	const size_t size = folder_size(path);

	snprintf(folder, PATH_MAX, "%.*s", (int)(size ? size - (size > 1) : 1), size ? path : ".");
}

/* ---- segments and snapshots of a directory ---- */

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

/* Returns the path of a file, which may be inside an archive. NULL: there is no such file. */
static const char *find_named_file(struct common *c, struct archives *archives, const char *operand)
{
	struct kmeta_finding ignored; /* opening the operand reports it */
	struct unpacked now = { 0 };
	struct stat st;
	const char *path = operand;

	if (lstat(path, &st) != 0 && input_path_size(operand) == strlen(operand) &&
	    archives_open(archives, c, operand, &now, &ignored) == KMETA_OK)
		path = common_text(c, now.path);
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
			files[count++] = (struct file_operand){ path, common_text(c, real), i };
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

/* The operands in one directory. */
struct file_group {
	const struct file_operand *at;
	size_t count;
	struct logdir_choice given,
		listed;        /* their paths, and those that the directory has as its log */
	size_t segments;       /* among the listed ones */
	size_t omitted;        /* segments of the directory that were not named */
	char folder[PATH_MAX]; /* as it was typed */
};

/* A directory covers its indexes. It ignores compressed copies of its files, which verify must read. */
static bool is_joined_file(const struct common *c, const struct file_group *g, const char *path)
{
	struct kmeta_finding ignored; /* the result is enough */

	if (logdir_is_named(path))
		return c->command->joins != JOINS_CHOSEN || logdir_choice_find(&g->listed, path);
	return !g->omitted && source_is_foreign(path, &ignored);
}

/* Leaves a directory in the place of the first of the files, and NULL in that of the others. */
static void replace_by_directory(struct common *c, const struct file_group *g,
                                 const char *directory, struct logdir_choice choice)
{
	char *operand = common_text(c, directory);

	FOR_EACH_IN (const struct file_operand, f, g) {
		if (!is_joined_file(c, g, f->path))
			continue;
		c->typed[f->number] = operand;
		c->named[f->number] = (struct named_files){ true, choice };
		operand = NULL;
	}
}

/* States are loaded from directories, so a part of a log gets a temporary one. Without it, each file stands alone. */
static void join_by_links(struct common *c, const struct file_group *g)
{
	struct kmeta_finding ignored;
	char *place = NULL;
	bool is_linked = archives_new_place(c, g->folder, &place, &ignored) == KMETA_OK;

	for (size_t i = 0; is_linked && i < g->listed.count; i++) {
		const char *name = port_basename(g->listed.paths[i]);
		char *target = logdir_join(g->at->directory, name),
		     *link = logdir_join(place, name);

		is_linked = target && link && symlink(target, link) == 0;
		free(target);
		free(link);
	}
	if (is_linked) {
		common_note(
			c,
			"reading %zu files as one log, without %zu other segment%s; for the latest state, run this command on the directory %s",
			g->listed.count, g->omitted, g->omitted == 1 ? "" : "s",
			quote_path(g->folder).at);
		replace_by_directory(c, g, place, g->listed);
	}
	free(place);
}

static void join_for_state(struct common *c, const struct file_group *g)
{
	const bool are_segments = g->segments == g->given.count;

	/* With these options, each segment has an answer of its own. */
	if (are_segments && (common_has_flag(c, "partial") || common_has_flag(c, "leaders")))
		return;
	/* A verdict on some of the files would be taken for one on the node. */
	if (!g->omitted || (c->command->takes == TAKES_DISKS && !c->command->writes_records)) {
		common_note(c, "reading %zu %s as one log, equivalent to: %s %s", g->given.count,
		            are_segments ? "segments" : "files", c->out.command,
		            quote_path(g->folder).at);
		replace_by_directory(c, g, g->folder, (struct logdir_choice){ 0 });
	} else if (!c->command->writes_records) {
		join_by_links(c, g);
	}
}

/* False if the files are no log: snapshots without a segment, or a single file. */
static bool list_file_group(struct common *c, struct file_group *g)
{
	struct kmeta_finding ignored; /* then each file stands alone */
	struct logdir dir;
	char folder[PATH_MAX];

	g->given = (struct logdir_choice){ common_memory(c, g->count * sizeof(char *)), g->count };
	g->listed.paths = common_memory(c, (g->count + 1) * sizeof(char *));
	for (size_t i = 0; i < g->count; i++)
		g->given.paths[i] = g->at[i].path;
	logdir_choice_sort(&g->given);
	put_folder(g->folder, c->typed[g->at->number]);
	put_folder(folder, g->at->path);
	if (logdir_open(&dir, folder, false, &ignored) == KMETA_OK && !strcmp(dir.path, folder)) {
		g->segments = take_chosen(&g->listed, &g->given, &dir.segments);
		g->omitted = dir.segments.count - g->segments;
		take_chosen(&g->listed, &g->given, &dir.checkpoints);
		logdir_choice_sort(&g->listed);
	}
	logdir_release(&dir);
	return g->segments && (g->omitted ? g->listed : g->given).count > 1;
}

/* True for every segment once, with no other operand in between. */
static bool is_run_of_all_segments(const struct file_group *g)
{
	FOR_EACH_IN (const struct file_operand, f, g)
		if (!logdir_segment_name(f->path, NULL))
			return false;
	return !g->omitted && g->given.count == g->count &&
	       g->at[g->count - 1].number - g->at->number < g->count;
}

static void join_files_of_directory(struct common *c, const struct file_operand *files,
                                    size_t count)
{
	struct file_group g = { .at = files, .count = count };
	const struct logdir_choice all = { 0 };

	if (!list_file_group(c, &g))
		return;
	if (c->command->joins == JOINS_FOR_STATE)
		join_for_state(c, &g);
	else if (c->command->joins == JOINS_CHOSEN)
		replace_by_directory(c, &g, g.folder,
		                     g.omitted || common_has_flag(c, "checksum-only") ? g.listed
		                                                                      : all);
	else if (is_run_of_all_segments(&g) && !common_has_flag(c, "checkpoint"))
		replace_by_directory(c, &g, g.folder, all);
}

void named_files_join(struct common *c, struct archives *archives)
{
	struct file_operand *files;
	size_t count, kept = 0;

	files = common_memory(c, (c->typed_count + 1) * sizeof(*files));
	count = list_file_operands(c, archives, files);
	c->named = common_memory(c, (c->typed_count + 1) * sizeof(*c->named));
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

/* ---- directories that are named by all their files ---- */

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

static size_t count_visible_entries(const char *path)
{
	size_t count = 0;

	FOR_EACH_FILE (entry, directory, path)
		count += *entry->d_name != '.';
	return count;
}

static bool are_whole_directory(const char *path, char *const *files, size_t count)
{
	struct kmeta_source *source = NULL;
	struct kmeta_finding ignored; /* the command reports what it cannot read */
	bool has_foreign = false;

	if (count < 2 || count_visible_entries(path) != count ||
	    kmeta_source_open(&source, path, NULL, &ignored) != KMETA_OK)
		return false;
	kmeta_source_close(source);
	for (size_t i = 0; i < count && !has_foreign; i++)
		has_foreign = source_is_foreign(files[i], &ignored);
	return has_foreign;
}

/* True for a compressed file beside its original. */
static bool is_compressed_copy(const char *path)
{
	char original[PATH_MAX];

	if (!logdir_is_named(path))
		return false;
	snprintf(original, sizeof(original), "%.*s", (int)(strrchr(path, '.') - path), path);
	return logdir_is_named(original) && access(original, F_OK) == 0;
}

void common_fold_directories(struct common *c)
{
	char **operands = c->typed;
	size_t kept = 0;

	for (size_t i = 0, count; i < c->typed_count; i += count) {
		char path[PATH_MAX];
		bool is_whole, has_directory = false;

		count = count_siblings(operands + i, c->typed_count - i);
		count += !count;
		put_folder(path, operands[i]);
		is_whole = are_whole_directory(path, operands + i, count);
		if (is_whole)
			common_note(c,
			            "got %zu individual files; reading their directory %s instead",
			            count, path);
		for (size_t k = i; k < i + count; k++)
			if (!is_whole || (c->command->joins == JOINS_CHOSEN &&
			                  is_compressed_copy(operands[k]))) {
				operands[kept++] = operands[k];
			} else if (!has_directory) {
				operands[kept++] = common_text(c, path);
				has_directory = true;
			}
	}
	c->typed_count = kept;
}

/* ---- one file of a longer log ---- */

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
	if (c->command->compares_states && !logdir_segment_name(name, NULL))
		return;
	put_folder(folder, in->path);
	input_begin(&directory, c, folder, "", in->origin);
	if (logdir_open(&dir, folder, false, &ignored) == KMETA_OK &&
	    log_goes_on(&dir, in, &directory))
		common_note(c, "%s %s; for the latest state, run this command on the directory %s",
		            name,
		            logdir_segment_name(name, NULL) ? "is not the last segment"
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
	for (size_t i = 0, count; i < c->inputs_count && !c->command->compares_states &&
	                          c->command->joins != JOINS_CHOSEN;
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
