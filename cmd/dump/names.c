/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: learns the names of topics from before the first record to print. */
#include "names.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/path.h"

/* False: out of memory. */
static bool learn_batch(const struct names *n, const struct kmeta_batch *batch,
                        struct kmeta_fields *fields)
{
	struct kmeta_cursor cursor = { 0 };
	struct kmeta_record record;
	struct kmeta_finding ignored; /* then topics are printed by their ids */

	while (kmeta_batch_next(batch, &cursor, &record, &ignored) == KMETA_OK) {
		if (!kmeta_topics_wants(&record) ||
		    (n->backwards && record.type != KMETA_TOPIC_RECORD) ||
		    kmeta_decode(n->dialect, &record, fields, &ignored) != KMETA_OK)
			continue;
		if (!kmeta_topics_learn(n->topics, &record, fields))
			return false;
	}
	return true;
}

/* Learns as many names as possible. Ignores damage, since these records are not printed. */
static void learn_from(const struct names *n, const char *address, bool regular,
                       struct kmeta_range offsets)
{
	const struct kmeta_source_options window = { .size = sizeof(window),
		                                     .offsets = &offsets,
		                                     .regular = regular };
	struct kmeta_source *source = NULL;
	struct kmeta_fields fields = { 0 };
	struct kmeta_batch batch;
	struct kmeta_finding ignored; /* then topics are printed by their ids */
	enum kmeta_status status;
	int64_t bytes = 0;

	if (kmeta_source_open(&source, address, &window, &ignored) != KMETA_OK)
		return;
	do {
		status = kmeta_source_next(source, &batch, &ignored);
		bytes += status == KMETA_OK ? batch.size : 0;
		if (status == KMETA_OK && !learn_batch(n, &batch, &fields))
			break;
		progress_step(n->progress, source);
	} while ((status == KMETA_OK || status == KMETA_DAMAGED) && bytes < n->limit);
	kmeta_fields_release(&fields);
	kmeta_source_close(source);
}

/* Returns the first offset of an address, or "otherwise" if it cannot be read a second time. */
static int64_t begin_of_address(const char *file, int64_t otherwise)
{
	const struct kmeta_source_options options = { .size = sizeof(options),
		                                      .regular = !path_is_directory(file) };
	struct kmeta_source *source = NULL;
	struct kmeta_batch batch;
	struct kmeta_finding ignored; /* without the file, some names stay unknown */
	int64_t begin = otherwise;

	if (kmeta_source_open(&source, file, &options, &ignored) != KMETA_OK)
		return otherwise;
	if (kmeta_source_next(source, &batch, &ignored) == KMETA_OK)
		begin = batch.base_offset;
	kmeta_source_close(source);
	return begin;
}

/* Returns the directory of a file, or the directory itself. The caller frees it. */
static char *directory_of(const char *address)
{
	const char *slash = strrchr(address, '/');

	if (path_is_directory(address))
		return strdup(address);
	return slash ? strndup(address, (size_t)(slash - address) + 1) : strdup(".");
}

/*
 * The log may begin later than its topics, with no checkpoint of its beginning left. Then the oldest
 * checkpoint after it has most of their names, and a topic keeps its name. "known" is the end offset
 * of the checkpoint that was read.
 */
static void learn_older_topics(const struct names *n, const char *directory, int64_t known)
{
	const int64_t begin = begin_of_address(directory, 0);
	int64_t limit = INT64_MAX, end;
	char *oldest = NULL, *path;
	struct kmeta_finding ignored; /* then topics are printed by their ids */

	if (begin <= 0 || (known >= begin && !n->backwards))
		return;
	while (kmeta_newest_checkpoint(directory, limit, &path, &end, &ignored) == KMETA_OK) {
		if (end < begin) {
			free(path);
			break;
		}
		free(oldest);
		oldest = path;
		limit = end - 1;
	}
	if (oldest && limit + 1 != known)
		learn_from(n, oldest, true, (struct kmeta_range){ INT64_MIN, INT64_MAX });
	free(oldest);
}

void names_learn(const struct names *names, const char *address, int64_t first_offset)
{
	const struct kmeta_range everything = { INT64_MIN, INT64_MAX };
	struct kmeta_finding ignored; /* without a checkpoint, the whole log is read */
	int64_t begin = INT64_MIN;
	char *checkpoint = NULL, *directory = directory_of(address);
	/* The file may be a copy outside of its directory, so read its own records from the file. */
	const int64_t own =
		path_is_directory(address) ? first_offset : begin_of_address(address, first_offset);

	if (directory && kmeta_newest_checkpoint(directory, first_offset, &checkpoint, &begin,
	                                         &ignored) == KMETA_OK)
		learn_from(names, checkpoint, true, everything);
	if (directory)
		learn_older_topics(names, directory, begin);
	/* Read the log from its beginning, for topics that were deleted before the checkpoint. */
	if (names->backwards)
		begin = INT64_MIN;
	if (directory && begin < own)
		learn_from(names, directory, false, (struct kmeta_range){ begin, own - 1 });
	if (own < first_offset)
		learn_from(names, address, true,
		           (struct kmeta_range){ begin > own ? begin : own, first_offset - 1 });
	free(checkpoint);
	free(directory);
}
