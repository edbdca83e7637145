/* SPDX-License-Identifier: Apache-2.0 */
/* secrets.c: holds secrets in memory that is overwritten after use. */
#include "live/net/secrets.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/finding.h"
#include "core/base/port.h"

enum { SECRET_LIMIT = 4 << 20 };

void secret_free_bytes(void *at, size_t size)
{
	if (at)
		explicit_bzero(at, size);
	free(at);
}

void secret_add(struct kmeta_buffer *out, const void *data, size_t size)
{
	out->failed |= size > SECRET_LIMIT - out->size;
	if (!out->failed && size > out->capacity - out->size) {
		struct kmeta_buffer larger = { 0 };

		if (buffer_room(&larger, 2 * (out->size + size)))
			buffer_add(&larger, out->at, out->size);
		secret_free_bytes(out->at, out->size);
		*out = larger;
	}
	if (!out->failed)
		buffer_add(out, data, size);
}

void secret_free(char *text)
{
	secret_free_bytes(text, text ? strlen(text) : 0);
}

/* Reads up to "room" bytes. Returns 0 or the errno. */
static int read_whole(int fd, char *at, size_t room, size_t *size)
{
	*size = 0;
	while (*size < room) {
		const ssize_t n = read(fd, at + *size, room - *size);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return errno;
		if (n == 0)
			return 0;
		*size += (size_t)n;
	}
	return EFBIG;
}

enum kmeta_status secret_read(const char *path, char **text, size_t *size,
                              struct kmeta_finding *why)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	char *all = fd >= 0 ? malloc(SECRET_LIMIT) : NULL;
	int error = fd < 0 ? errno : ENOMEM;

	*size = 0;
	if (all)
		error = read_whole(fd, all, SECRET_LIMIT, size);

	close_if_open(fd);
	/*
	 * Copy the text to a block of its exact size, so that the larger one can be overwritten
	 * now.
	 */
	*text = error || !all ? NULL : malloc(*size + 1);
	if (*text) {
		memcpy(*text, all, *size);
		(*text)[*size] = '\0';
	} else if (!error) {
		error = ENOMEM;
	}
	secret_free_bytes(all, *size);
	return error ? finding_system(why, path, error, "cannot read") : KMETA_OK;
}
