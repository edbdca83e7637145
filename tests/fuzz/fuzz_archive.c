/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fuzz_archive.c: unpacks its input, unchanged and with correct checksums of tar. Nothing may appear
 * beside the directory, no link in it, and no more than the limits allow.
 */
#include <ftw.h>
#include <limits.h>
#include <sys/stat.h>

#include "core/log/search.h"
#include "core/log/spool.h"
#include "core/text/guess.h"
#include "diagnose/node/unpack.h"
#include "input.h"

enum { BLOCK = 512, SUM_AT = 148, SUM_SIZE = 8, MAGIC_AT = 257 };

static const struct unpack_limits limits = { .members = 200,
	                                     .member_bytes = 4 << 20,
	                                     .files = 50,
	                                     .bytes = 1 << 20,
	                                     .other_bytes = 8 << 20 };

/* For nftw(), which has no parameter for it. */
static int64_t files;

static int check_file(const char *path, const struct stat *st, int kind, struct FTW *place)
{
	(void)kind;
	CHECK(S_ISDIR(st->st_mode) || (S_ISREG(st->st_mode) && st->st_size <= limits.bytes));
	CHECK(place->level != 1 || !strcmp(path + place->base, "in"));
	files += place->level > 1 && !strstr(path, "collect.json");
	return 0;
}

static void unpack_input(const uint8_t *data, size_t size)
{
	char archive[32], top[PATH_MAX], directory[PATH_MAX + 3];
	const int fd = file_of(data, size, archive);
	struct unpack unpack = { .archive = archive, .directory = directory, .limits = limits };
	struct search_result found = { 0 };
	struct kmeta_finding why;

	CHECK(spool_template(top) && mkdtemp(top));
	snprintf(directory, sizeof(directory), "%s/in", top);
	CHECK(mkdir(directory, S_IRWXU) == 0);
	if (unpack_archive(&unpack, &why) == KMETA_OK)
		CHECK(search_below(&found, directory, &why) == KMETA_OK);
	files = 0;
	CHECK(nftw(top, check_file, 8, FTW_PHYS) == 0 && files <= limits.files + 1);
	search_result_release(&found);
	spool_remove(top);
	close(fd);
}

static void seal_header(uint8_t *header)
{
	unsigned sum = 0;

	memset(header + SUM_AT, ' ', SUM_SIZE);
	for (size_t i = 0; i < BLOCK; i++)
		sum += header[i];
	snprintf((char *)header + SUM_AT, SUM_SIZE, "%06o", sum & 0777777);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint8_t *sealed;

	if (!size || guess_by_bytes((struct kmeta_bytes){ data, size }) != GUESS_ARCHIVE)
		return 0;
	sealed = malloc(size);
	CHECK(sealed);
	memcpy(sealed, data, size);
	for (size_t at = 0; at + BLOCK <= size; at += BLOCK)
		if (!memcmp(sealed + at + MAGIC_AT, "ustar", 5))
			seal_header(sealed + at);
	unpack_input(data, size);
	if (memcmp(sealed, data, size) != 0)
		unpack_input(sealed, size);
	free(sealed);
	return 0;
}
