/* SPDX-License-Identifier: Apache-2.0 */
/*
 * helper.c: what the page needs of the library before it can name addresses.
 *
 * usage: helper unpack FILE   prints the content of a compressed file. Browsers know neither zstd nor
 *                             lz4, and refuse a gzip file of several members.
 *        helper describe PATH...
 *                             prints for each path a JSON object, the path, and NUL.
 *        helper search PATH   describes each log directory below PATH.
 */
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "../cmd/common/input/peek.h"
#include "core/base/port.h"
#include "core/log/extent.h"
#include "core/log/foreign.h"
#include "core/log/logdir.h"
#include "core/log/search.h"
#include "core/log/stream.h"

enum { UNPACK_CHUNK = 1 << 16 };

static bool copy_unpacked(struct stream *stream)
{
	for (size_t have; (have = stream_need(stream, UNPACK_CHUNK)) > 0;) {
		if (fwrite(stream_at(stream), 1, have, stdout) != have)
			return false;
		stream_skip(stream, (int64_t)have);
	}
	if (stream_failure(stream))
		fputs(stream_failure(stream)->message, stderr);
	return !stream_failure(stream);
}

static bool print_unpacked(const char *path)
{
	struct kmeta_finding why;
	struct stream stream;
	bool is_whole;

	if (stream_open(&stream, path, path, false, &why) != KMETA_OK) {
		fputs(why.message, stderr);
		return false;
	}
	is_whole = copy_unpacked(&stream);
	stream_close(&stream);
	return is_whole;
}

static void print_fact(const char *name, bool is_true)
{
	printf("\"%s\":%s,", name, is_true ? "true" : "false");
}

/* Prints the point with which to compare the end of a log, unless there is only one state. */
static void print_past_point(struct extent *e, const struct logdir_files *snapshots)
{
	size_t earlier = snapshots->count;

	if (e->is_snapshot)
		return;
	if (earlier) {
		extent_read_end(e, true);
		earlier -= snapshots->at[earlier - 1].offset >= e->end.offset;
	}
	if (earlier)
		fputs(earlier == snapshots->count ? "@snapshot" : "@snapshot-1", stdout);
	else if (!snapshots->count || extent_read_start(e))
		fputs("@start", stdout);
}

/* The end of a log may take long to find, and only snapshots are ordered by it. */
static void read_if_snapshot(struct extent *e, const struct logdir *dir)
{
	bool is_snapshot;

	if (e->is_directory)
		is_snapshot = dir->checkpoints.count && !dir->segments.count;
	else
		is_snapshot = logdir_checkpoint_name(e->path, NULL, NULL) ||
		              (!extent_read_start(e) && e->has_snapshot_first);
	if (is_snapshot)
		extent_read_end(e, true);
	e->is_snapshot = is_snapshot;
}

static void print_description(const char *path, bool has_log)
{
	struct kmeta_finding ignored; /* the commands report what they cannot read */
	struct logdir dir = { 0 };
	struct extent e;
	int64_t offset;

	extent_begin(&e, path);
	if (!e.is_directory || logdir_open(&dir, path, true, &ignored) == KMETA_OK)
		read_if_snapshot(&e, &dir);
	putchar('{');
	print_fact("hasLog", has_log);
	print_fact("isDirectory", e.is_directory);
	print_fact("isLogDirectory", logdir_is_log_directory(AT_FDCWD, path));
	print_fact("isSnapshot", e.is_snapshot);
	print_fact("isSegment", logdir_segment_name(path, &offset));
	print_fact("isOfLog", logdir_has_offset(port_basename(path)));
	print_fact("isForeign", !logdir_is_named(path) && source_is_foreign(path, &ignored) &&
	                                !peek_is_dump(path));
	printf("\"time\":%lld,\"offset\":%lld,\"past\":\"", (long long)e.end.time,
	       (long long)e.end.offset);
	print_past_point(&e, &dir.checkpoints);
	printf("\"}%s%c", path, '\0');
	logdir_release(&dir);
}

static bool print_found_below(const char *path)
{
	struct search_result found;
	struct kmeta_finding why;
	const bool is_done = search_below(&found, path, &why) == KMETA_OK;

	for (size_t i = 0; is_done && i < found.count; i++)
		print_description(found.at[i].path, found.at[i].has_log);
	fputs(is_done ? found.unseen.message : why.message, stderr);
	search_result_release(&found);
	return is_done;
}

int main(int argc, char **argv)
{
	if (argc < 3)
		return 2;
	if (strcmp(argv[1], "search") == 0)
		return print_found_below(argv[2]) ? 0 : 2;
	if (strcmp(argv[1], "unpack") == 0)
		return print_unpacked(argv[2]) ? 0 : 2;
	for (int i = 2; i < argc; i++)
		print_description(argv[i], true);
	return 0;
}
