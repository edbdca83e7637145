/* SPDX-License-Identifier: Apache-2.0 */
/* files.c: the calls for files that wasi-libc lacks. */
#include <limits.h>
#include <string.h>

#include "host.h"
#include "lacking.h"

/* WASI has no working directory to inherit. */
__attribute__((constructor)) static void enter_working_directory(void)
{
	const char *path = getenv("PWD");

	if (!path || chdir(path) < 0)
		abort();
}

char *page_realpath(const char *path, char *resolved)
{
	char real[PATH_MAX] = "";

	if (access(path, F_OK) < 0)
		return NULL;
	errno = host_real_path(path, strlen(path), real, sizeof(real) - 1);
	if (errno)
		return NULL;
	return resolved ? memcpy(resolved, real, strlen(real) + 1) : strdup(real);
}

bool page_has_backslashes(void)
{
	return getenv("BACKSLASHES") != NULL;
}

/* kmeta looks for the last slash to split a path, and shows both parts as they were typed. */
char *page_strrchr(const char *text, int letter)
{
	const size_t size = strlen(text) + 1;
	char *last = memrchr(text, letter, size);
	char *backslash =
		letter == '/' && page_has_backslashes() ? memrchr(text, '\\', size) : NULL;

	return backslash && (!last || backslash > last) ? backslash : last;
}

/* The file gets no name, which its callers would remove at once. */
int page_mkostemp(char *path, int flags)
{
	(void)path;
	(void)flags;
	return host_scratch_file();
}
