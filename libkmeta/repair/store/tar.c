/* SPDX-License-Identifier: Apache-2.0 */
/* tar.c: writes the headers of a POSIX tar archive. */
#include "repair/store/tar.h"

#include <stdio.h>

enum { TAR_BLOCK = 512 };

struct tar_header {
	char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[8], type;
	char link[100], magic[8], rest[247];
};

_Static_assert(sizeof(struct tar_header) == TAR_BLOCK, "a header is one block");

/* False: the number does not fit. */
static bool set_octal(char *field, size_t size, uint64_t number)
{
	for (size_t n = size - 1; n-- > 0; number >>= 3)
		field[n] = (char)('0' + (number & 7));
	return !number;
}

static void put_block(struct kmeta_buffer *out, struct tar_header *h)
{
	unsigned sum = 0;

	memcpy(h->magic, "ustar\00000", sizeof(h->magic));
	memset(h->checksum, ' ', sizeof(h->checksum));
	for (size_t n = 0; n < sizeof(*h); n++)
		sum += ((const unsigned char *)h)[n];
	h->checksum[6] = '\0';
	set_octal(h->checksum, 7, sum);
	buffer_add(out, h, sizeof(*h));
}

/* A record begins with its own length. */
static void put_pax_record(struct kmeta_buffer *out, const char *key, const char *value)
{
	const size_t rest = strlen(key) + strlen(value) + strlen(" =\n");
	size_t size = rest;

	while (size != rest + (size_t)snprintf(NULL, 0, "%zu", size))
		size++;
	buffer_format(out, "%zu %s=%s\n", size, key, value);
}

static void set_tar_number(struct kmeta_buffer *extended, const char *key, char *field, size_t size,
                           uint64_t number)
{
	char digits[24];

	if (set_octal(field, size, number))
		return;
	snprintf(digits, sizeof(digits), "%llu", (unsigned long long)number);
	put_pax_record(extended, key, digits);
}

static void put_extended_header(struct kmeta_buffer *out, struct tar_header h,
                                const struct kmeta_buffer *records)
{
	h.type = 'x';
	set_octal(h.size, sizeof(h.size), records->size);
	put_block(out, &h);
	buffer_add(out, records->at, records->size);
	tar_put_padding(out, (int64_t)records->size);
}

void tar_put_header(struct kmeta_buffer *out, const char *name, const struct stat *st)
{
	const size_t size = strlen(name);
	struct tar_header h = { .type = S_ISDIR(st->st_mode) ? '5' : '0' };
	struct kmeta_buffer extended = { 0 };

	memcpy(h.name, name, size < sizeof(h.name) ? size : sizeof(h.name));
	if (size > sizeof(h.name))
		put_pax_record(&extended, "path", name);
	set_octal(h.mode, sizeof(h.mode), st->st_mode & 0777);
	set_tar_number(&extended, "uid", h.user, sizeof(h.user), st->st_uid);
	set_tar_number(&extended, "gid", h.group, sizeof(h.group), st->st_gid);
	set_tar_number(&extended, "size", h.size, sizeof(h.size),
	               h.type == '0' ? (uint64_t)st->st_size : 0);
	set_tar_number(&extended, "mtime", h.time, sizeof(h.time),
	               st->st_mtime > 0 ? (uint64_t)st->st_mtime : 0);
	if (extended.size)
		put_extended_header(out, h, &extended);
	put_block(out, &h);
	out->failed |= !buffer_close(&extended);
}

void tar_put_padding(struct kmeta_buffer *out, int64_t size)
{
	buffer_fill(out, '\0', (size_t)(-size & (TAR_BLOCK - 1)));
}

void tar_put_end(struct kmeta_buffer *out)
{
	buffer_fill(out, '\0', (size_t)2 * TAR_BLOCK);
}
