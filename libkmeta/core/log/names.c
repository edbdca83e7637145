/* SPDX-License-Identifier: Apache-2.0 */
/* names.c: understands the names that Kafka gives to segments, checkpoints and directories. */
#include "core/log/names.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/file_names.h"
#include "core/base/port.h"
#include "core/base/typed.h"

enum { OFFSET_DIGITS = 20, EPOCH_DIGITS = 10 };

/* Since 3.0, and in 2.8. */
const char *const metadata_names[METADATA_NAMES] = { METADATA_DIRECTORY, OLD_METADATA_DIRECTORY };

/*
 * Reads a number with exactly this many digits. False: it is larger than "largest", or there are
 * fewer digits.
 */
static bool take_digits(const char **name, int digits, int64_t largest, int64_t *value)
{
	const struct kmeta_bytes text = bytes_at(*name, (size_t)digits);

	if (strnlen(*name, text.size) < text.size || !typed_digits(text, largest, value))
		return false;
	*name += digits;
	return true;
}

/* "command" unpacks a file. Without -m, lz4 before 1.10 writes to a standard output that is no terminal. */
static const struct compression {
	const char *suffix, *command;
	bool is_read; /* by kmeta itself */
} compressions[] = { { "", NULL, true },
	             { ".gz", "gzip -dk", true },
	             { ".zst", "zstd -dk", true },
	             { ".lz4", "lz4 -dkm", true },
	             { ".xz", "xz -dk", false },
	             { ".lzma", "xz -dk", false },
	             { ".bz2", "bzip2 -dk", false },
	             { ".lz", "lzip -dk", false },
	             { ".lzo", "lzop -d", false },
	             { ".br", "brotli -d", false },
	             { ".Z", "uncompress", false },
	             { ".7z", "7z x", false } };
enum { COMPRESSIONS = sizeof(compressions) / sizeof(compressions[0]) };

/*
 * Finds the suffix ".log" or ".checkpoint", which that of a compressor may follow. NULL: the name
 * has another suffix.
 */
static const char *find_suffix(const char *name, const char *suffix)
{
	const size_t size = strlen(name), own = strlen(suffix);

	for (size_t i = 0; i < COMPRESSIONS; i++) {
		const size_t rest = own + strlen(compressions[i].suffix);
		const char *at = size < rest ? NULL : name + size - rest;

		if (at && !strncmp(at, suffix, own) && !strcmp(at + own, compressions[i].suffix))
			return at;
	}
	return NULL;
}

bool logdir_checkpoint_name(const char *path, int64_t *end_offset, int32_t *epoch)
{
	const char *name = port_basename(path);
	int64_t offset, number;

	if (!take_digits(&name, OFFSET_DIGITS, INT64_MAX, &offset) || *name++ != '-' ||
	    !take_digits(&name, EPOCH_DIGITS, INT32_MAX, &number) ||
	    find_suffix(name, ".checkpoint") != name)
		return false;
	if (end_offset)
		*end_offset = offset;
	if (epoch)
		*epoch = (int32_t)number;
	return true;
}

bool logdir_segment_name(const char *path, int64_t *first_offset)
{
	const char *name = port_basename(path);
	int64_t offset;

	if (!take_digits(&name, OFFSET_DIGITS, INT64_MAX, &offset) ||
	    find_suffix(name, ".log") != name)
		return false;
	if (first_offset)
		*first_offset = offset;
	return true;
}

bool logdir_extends_segment_name(const char *name, int64_t *first_offset)
{
	return take_digits(&name, OFFSET_DIGITS, INT64_MAX, first_offset) && strstr(name, ".log") &&
	       strcmp(name, ".log") != 0;
}

enum kmeta_named kmeta_file_named(const char *path, int64_t *offset)
{
	static const char *const suffixes[] = { [KMETA_NAMED_SEGMENT] = ".log",
		                                [KMETA_NAMED_CHECKPOINT] = ".checkpoint" };
	const char *name = port_basename(path);

	if (!logdir_segment_name(name, offset) && !logdir_checkpoint_name(name, offset, NULL))
		*offset = -1;
	for (enum kmeta_named i = KMETA_NAMED_SEGMENT; i <= KMETA_NAMED_CHECKPOINT; i++)
		if (find_suffix(name, suffixes[i]) > name)
			return i;
	return KMETA_NAMED_OTHERWISE;
}

bool logdir_is_bootstrap(const char *path)
{
	return !strcmp(port_basename(path), "bootstrap.checkpoint");
}

bool logdir_is_named(const char *path)
{
	return logdir_segment_name(path, NULL) || logdir_checkpoint_name(path, NULL, NULL) ||
	       logdir_is_bootstrap(path);
}

static const struct compression *find_compression(const char *path)
{
	const char *suffix = strrchr(path, '.');

	for (size_t i = 0; suffix && i < COMPRESSIONS; i++)
		if (!strcmp(suffix, compressions[i].suffix))
			return &compressions[i];
	return compressions;
}

const char *logdir_decompressing_command(const char *path)
{
	return logdir_is_named(path) ? find_compression(path)->command : NULL;
}

const char *logdir_unpacking_command(const char *path)
{
	return find_compression(path)->is_read ? NULL : logdir_decompressing_command(path);
}

bool logdir_has_offset(const char *name)
{
	int64_t offset;

	return take_digits(&name, OFFSET_DIGITS, INT64_MAX, &offset);
}

bool logdir_is_metadata_name(const char *name)
{
	return !strcmp(name, metadata_names[0]) || !strcmp(name, metadata_names[1]);
}

static const char *const partition_endings[] = { [FOLDER_DELETE] = "-delete",
	                                         [FOLDER_FUTURE] = "-future",
	                                         [FOLDER_STRAY] = "-stray" };

/* Returns the size of the name without its ending, which follows a dot and a random id. */
static size_t cut_partition_ending(const char *name, enum folder_ending *ending)
{
	const char *dash = strrchr(name, '-'), *dot = strrchr(name, '.');

	for (*ending = FOLDER_STRAY; *ending > FOLDER_PLAIN; --*ending)
		if (dash && !strcmp(dash, partition_endings[*ending]))
			return dot ? (size_t)(dot - name) : 0;
	return strlen(name);
}

bool logdir_partition_name(const char *name, struct partition_name *parts)
{
	const size_t size = cut_partition_ending(name, &parts->ending);
	size_t start = size;
	long long number;
	char *end;

	while (start > 0 && name[start - 1] != '-')
		start--;
	/* Java takes a plus sign too. */
	if (start < 2 || !isdigit((unsigned char)name[start + (name[start] == '+')]))
		return false;
	number = strtoll(name + start, &end, 10);
	parts->topic = bytes_at(name, start - 1);
	parts->partition = (int32_t)number;
	return end == name + size && number <= INT32_MAX;
}

bool logdir_is_partition_name(const char *name)
{
	static const char legal[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
	struct partition_name parts;

	return !name[strspn(name, legal)] && !logdir_is_metadata_name(name) &&
	       logdir_partition_name(name, &parts);
}
