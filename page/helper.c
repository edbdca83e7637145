/* SPDX-License-Identifier: Apache-2.0 */
/*
 * helper.c: what the page needs of the library before it can name addresses.
 *
 * usage: helper unpack FILE   prints the content of a compressed file. Browsers know neither zstd nor
 *                             lz4, and refuse a gzip file of several members.
 *        helper search PATH   prints each log directory below PATH: 1 if it has a log, else 0; its
 *                             path; and NUL.
 */
#include <stdio.h>
#include <string.h>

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

static bool print_found_below(const char *path)
{
	struct search_result found;
	struct kmeta_finding why;
	const bool is_done = search_below(&found, path, &why) == KMETA_OK;

	for (size_t i = 0; is_done && i < found.count; i++)
		printf("%d%s%c", found.at[i].has_log, found.at[i].path, '\0');
	fputs(is_done ? found.unseen.message : why.message, stderr);
	search_result_release(&found);
	return is_done;
}

int main(int argc, char **argv)
{
	if (argc != 3)
		return 2;
	return (strcmp(argv[1], "search") == 0 ? print_found_below : print_unpacked)(argv[2]) ? 0
	                                                                                      : 2;
}
