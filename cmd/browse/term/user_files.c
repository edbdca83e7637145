/* SPDX-License-Identifier: Apache-2.0 */
/* user_files.c: the user's files in the directories of the XDG specification. */
#include "user_files.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/log/spool.h"

char *user_file_path(const char *variable, const char *below_home, const char *name)
{
	const char *directory = getenv(variable), *home = getenv("HOME");

	/* The specification says to ignore a path that is not absolute. */
	if (directory && *directory == '/')
		return string_format("%s/kmeta%s", directory, name);
	return home && *home == '/' ? string_format("%s/%s/kmeta%s", home, below_home, name) : NULL;
}

char *user_file_typed(const char *typed)
{
	const char *home = strncmp(typed, "~/", 2) != 0 ? NULL : getenv("HOME");

	return string_format("%s%s", home ? home : "", home ? typed + 1 : typed);
}

FILE *user_file_open(const char *path, struct stat *info)
{
	const int plain = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	FILE *file = NULL;

	*info = (struct stat){ 0 };
	if (plain >= 0 && fstat(plain, info) == 0 && S_ISREG(info->st_mode))
		file = fdopen(plain, "r");
	if (plain >= 0 && !file)
		close(plain);
	return file;
}

void user_file_directories(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		/*
		 * Ignore errors: the directory may exist, and other errors appear when the file is
		 * opened.
		 */
		(void)!mkdir(path, 0700);
		*slash = '/';
	}
}

bool user_file_write(const char *path, struct kmeta_bytes text)
{
	char *part = string_format("%s.part", path);
	int file = -1;
	bool written = false;

	if (part)
		file = open(part, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (file >= 0) {
		written = spool_write(file, text.data, text.size, 0);
		written &= close(file) == 0;
		written = written && rename(part, path) == 0;
		if (!written)
			unlink(part);
	}
	free(part);
	return written;
}
