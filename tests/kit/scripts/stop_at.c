/* SPDX-License-Identifier: Apache-2.0 */
/* stop_at.c: preloaded, it stops the process before a log's file is opened for the $AT-th time. */
#include <dlfcn.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

int open(const char *path, int flags, int mode);

int open(const char *path, int flags, int mode)
{
	static atomic_long count;
	int (*next)(const char *, int, ...) = dlsym(RTLD_NEXT, "open");
	const char *suffix = strrchr(path, '.'), *at = getenv("AT");

	if (at && suffix && (!strcmp(suffix, ".log") || !strcmp(suffix, ".checkpoint")) &&
	    ++count == strtol(at, NULL, 10))
		(void)raise(SIGSTOP);
	return next(path, flags, mode);
}
