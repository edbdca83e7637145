/* SPDX-License-Identifier: Apache-2.0 */
/* stop_waiting.c: preloaded, it stops a waiting follower before its $AT-th look at the files. */
#include <dlfcn.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>

static bool is_waiting;

static void count_call(void)
{
	static long count;
	const char *at = getenv("AT");

	if (at && is_waiting && ++count == strtol(at, NULL, 10))
		(void)raise(SIGSTOP);
}

int inotify_init1(int flags);
int poll(void *events, unsigned long count, int milliseconds);

int inotify_init1(int flags)
{
	(void)flags;
	is_waiting = true;
	return -1;
}

/* Shortens the sleep between two looks. */
int poll(void *events, unsigned long count, int milliseconds)
{
	int (*next)(void *, unsigned long, int) = dlsym(RTLD_NEXT, "poll");

	return next(events, count, milliseconds > 5 ? 5 : milliseconds);
}

#define COUNTED(type, name, parameters, ...)                      \
	type name parameters;                                     \
	type name parameters                                      \
	{                                                         \
		__typeof__(name) *next = dlsym(RTLD_NEXT, #name); \
                                                                  \
		count_call();                                     \
		return next(__VA_ARGS__);                         \
	}

COUNTED(int, stat, (const char *path, void *status), path, status)
COUNTED(int, fstat, (int fd, void *status), fd, status)
COUNTED(void *, opendir, (const char *path), path)
COUNTED(int, closedir, (void *directory), directory)
