/* SPDX-License-Identifier: Apache-2.0 */
/*
 * unpack.c: writes the content of a compressed file to standard output, for archives. Browsers
 * know neither zstd nor lz4, and refuse a gzip file of several members.
 *
 * usage: unpack FILE
 */
#include <stdio.h>

#include "log/stream.h"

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

int main(int argc, char **argv)
{
	struct kmeta_finding why;
	struct stream stream;
	bool is_whole;

	if (argc != 2)
		return 2;
	if (stream_open(&stream, argv[1], argv[1], false, &why) != KMETA_OK) {
		fputs(why.message, stderr);
		return 2;
	}
	is_whole = copy_unpacked(&stream);
	stream_close(&stream);
	return is_whole ? 0 : 2;
}
