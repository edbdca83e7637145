/* SPDX-License-Identifier: Apache-2.0 */
/* given_names.c: takes the names of topics from the other files that the user has named. */
#include "core/select/given_names.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/path.h"
#include "core/base/port.h"
#include "core/base/search.h"
#include "core/log/extent.h"
#include "core/select/topics.h"

struct given_file {
	const char *path;
	int64_t start; /* -1 for a snapshot, so that the log overrides it */
};

struct given_names {
	const char *const *paths;
	size_t paths_count;
	struct kmeta_topics *topics; /* NULL: "at" is not filled yet */
	bool is_one_directory;
	size_t count, learned;
	struct given_file at[]; /* sorted by "start" */
};

struct given_names *given_names_new(const char *const *paths, size_t count)
{
	struct given_names *g = calloc(1, sizeof(*g) + count * sizeof(*g->at));

	if (g) {
		g->paths = paths;
		g->paths_count = count;
	}
	return g;
}

void given_names_free(struct given_names *given)
{
	if (given)
		kmeta_topics_free(given->topics);
	free(given);
}

static int by_start_of_file(const void *a, const void *b)
{
	const struct given_file *x = a, *y = b;

	return order_by(x->start, y->start, strcmp(x->path, y->path));
}

/* Returns the first offset of a segment, -1 for a snapshot, and INT64_MAX for any other input. */
static int64_t start_of_given(const char *path)
{
	struct extent extent;
	bool has_start;

	if (path_is_read_once(path) || path_is_directory(path))
		return INT64_MAX;
	extent_begin(&extent, path);
	has_start = extent_read_start(&extent);
	return extent.is_snapshot ? -1 : has_start ? extent.start.offset : INT64_MAX;
}

static bool stat_parent(const char *path, struct stat *st)
{
	char *parent = string_format("%.*s.", (int)(port_basename(path) - path), path);
	const bool exists = parent && stat(parent, st) == 0;

	free(parent);
	return exists;
}

static bool list_given_files(struct given_names *g)
{
	struct stat first, st;

	g->topics = kmeta_topics_new();
	g->is_one_directory = stat_parent(g->paths[0], &first);
	for (size_t i = 0; g->topics && i < g->paths_count; i++) {
		g->at[g->count++] = (struct given_file){ g->paths[i], start_of_given(g->paths[i]) };
		g->is_one_directory = g->is_one_directory && stat_parent(g->paths[i], &st) &&
		                      st.st_ino == first.st_ino && st.st_dev == first.st_dev;
	}
	array_sort(g->at, g->count, sizeof(*g->at), by_start_of_file);
	return g->topics;
}

void given_names_learn(const struct names *names)
{
	struct given_names *given = names->given;
	const int64_t start = given && given->paths_count > 1 ? start_of_given(names->address) : -1;

	if (start <= 1 || start == INT64_MAX || (!given->topics && !list_given_files(given)))
		return;
	for (; given->learned < given->count && given->at[given->learned].start < start;
	     given->learned++) {
		struct kmeta_dialect dialect = *names->dialect;
		struct names all = *names;

		all.topics = given->topics;
		all.backwards = true;
		names_learn_file(&all, &dialect, given->at[given->learned].path);
	}
	/* Another directory may be a redacted copy, which has other names for the same IDs. */
	topics_merge(names->topics, given->topics, given->is_one_directory);
}
