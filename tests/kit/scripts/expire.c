/* SPDX-License-Identifier: Apache-2.0 */
/* expire.c: preloaded, it deletes the file $EXPIRE before a log's file is opened for the $AT-th time. */
#include <dlfcn.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int open(const char *path, int flags, int mode);

int open(const char *path, int flags, int mode)
{
	static atomic_long count;
	int (*next)(const char *, int, ...) = dlsym(RTLD_NEXT, "open");
	const char *suffix = strrchr(path, '.'), *at = getenv("AT"), *file = getenv("EXPIRE");

	if (at && file && suffix && (!strcmp(suffix, ".log") || !strcmp(suffix, ".checkpoint")) &&
	    ++count == strtol(at, NULL, 10))
		unlink(file);
	return next(path, flags, mode);
}
