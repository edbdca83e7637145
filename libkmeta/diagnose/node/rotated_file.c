/* SPDX-License-Identifier: Apache-2.0 */
/* rotated_file.c: tells what a file holds that is named after a segment. */
#include "diagnose/node/rotated_file.h"

#include <sys/stat.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"
#include "core/base/port.h"
#include "core/log/names.h"
#include "core/log/stream.h"
#include "core/record/batch.h"
#include "core/record/codec.h"
#include "diagnose/node/kafka_files.h"

/* logrotate can keep the extension, but Kafka puts nothing between it and the offset. */
bool rotated_is_name(const char *name, int64_t *offset)
{
	return logdir_extends_segment_name(name, offset) &&
	       (text_ends_with(name, ".log") || !belongs_to_metadata(name));
}

/* logrotate names the result .gz for any compressor that it does not know. Only brotli has no magic. */
static const char *find_unpacker(const char *path, const uint8_t *start)
{
	static const struct {
		const char *magic;
		size_t size;
		const char *command;
	} kinds[] = { { "\37\213", 2, "gzip -dc" },    { "\37\235", 2, "gzip -dc" },
		      { "(\265/\375", 4, "zstd -dc" }, { "\4\"M\30", 4, "lz4 -dc" },
		      { "\3757zXZ", 5, "xz -dc" },     { "]\0\0", 3, "xz -dc" },
		      { "BZh", 3, "bzip2 -dc" },       { "LZIP", 4, "lzip -dc" },
		      { "\211LZO", 4, "lzop -dc" },    { "PK\3\4", 4, "unzip -p" },
		      { "7z\274\257", 4, "7z x -so" } };

	for (size_t i = 0; i < COUNT(kinds); i++)
		if (!memcmp(start, kinds[i].magic, kinds[i].size))
			return kinds[i].command;
	return *start && text_ends_with(path, ".br") ? "brotli -dc" : NULL;
}

static int64_t count_leading_zeros(int fd)
{
	uint8_t piece[16 << 10];
	int64_t zeros = 0;
	ssize_t size;

	while ((size = pread(fd, piece, sizeof(piece), zeros)) > 0 &&
	       bytes_are_zero(piece, (size_t)size))
		zeros += size;
	for (ssize_t n = 0; n < size && !piece[n]; n++)
		zeros++;
	return zeros;
}

/* What cannot be decompressed may be anything. */
static bool may_unpack_to_batch(const char *path)
{
	struct kmeta_finding ignored;
	struct stream s;
	bool may;

	if (stream_open(&s, path, path, true, &ignored) != KMETA_OK)
		return true;
	may = stream_need(&s, 1) ? !*stream_at(&s) : stream_failure(&s) != NULL;
	stream_close(&s);
	return may;
}

/* A batch begins with a zero, which is the highest byte of its offset, and no text does. */
struct rotated_content rotated_look(const char *path)
{
	struct rotated_content c = { .size = -1 };
	struct kmeta_finding why = { 0 };
	const int fd = stream_open_member(path, &why);
	uint8_t start[BATCH_HEADER];
	const ssize_t size = fd < 0 ? -1 : pread(fd, start, sizeof(start), 0);
	struct stat st;

	if (size < 0 || fstat(fd, &st) < 0) {
		c.may_have_records = fd >= 0 || is_unread(why.system_error);
	} else {
		c.size = st.st_size;
		c.zeros = count_leading_zeros(fd);
		c.unpacker = size == BATCH_HEADER ? find_unpacker(path, start) : NULL;
		c.is_unsupported =
			c.unpacker && (codec_of_file(start, sizeof(start)) == KMETA_NONE ||
		                       logdir_unpacking_command(path));
		c.may_have_records = c.unpacker
		                             ? c.is_unsupported || may_unpack_to_batch(path)
		                             : size == BATCH_HEADER && c.zeros && c.zeros < c.size;
	}
	close_if_open(fd);
	return c;
}
