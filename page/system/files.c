/* SPDX-License-Identifier: Apache-2.0 */
/* files.c: the calls for files that wasi-libc lacks. */
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "host.h"
#include "lacking.h"

enum { EXIT_TROUBLE = 2 };

/* WASI has no working directory to inherit. */
__attribute__((constructor)) static void enter_working_directory(void)
{
	const char *path = getenv("PWD");

	if (!path || chdir(path) < 0)
		abort();
}

/* Goes from "real", which is empty for the root, along a path. There are no links to follow. */
static void walk_along_path(char *real, const char *path)
{
	for (size_t size; *path; path += size + (path[size] == '/')) {
		char *slash = strrchr(real, '/');

		size = strcspn(path, "/");
		if (size > 2 || strspn(path, ".") < size)
			sprintf(strchr(real, '\0'), "/%.*s", (int)size, path);
		else if (size == 2 && slash)
			*slash = '\0';
	}
}

char *page_realpath(const char *path, char *resolved)
{
	char real[2 * PATH_MAX] = "";

	if (resolved || strlen(path) >= PATH_MAX) {
		errno = resolved ? EINVAL : ENAMETOOLONG;
		return NULL;
	}
	if (access(path, F_OK) < 0 || (*path != '/' && !getcwd(real, PATH_MAX)))
		return NULL;
	walk_along_path(real, path);
	return strdup(*real ? real : "/");
}

/* The file gets no name, which its callers would remove at once. */
int page_mkostemp(char *path, int flags)
{
	(void)path;
	(void)flags;
	return host_scratch_file();
}

/* Only --follow waits, and would do so for ever. */
int page_poll(struct pollfd *files, nfds_t count, int milliseconds)
{
	(void)files;
	(void)count;
	(void)milliseconds;
	fputs("kmeta: a page cannot follow a log: it sees the files as they were when dropped\n",
	      stderr);
	exit(EXIT_TROUBLE);
}
