/* SPDX-License-Identifier: Apache-2.0 */
/* hold_snapshots.c: preloaded, it delays the opening of a snapshot as long as the file "hold" exists. */
#include <dlfcn.h>
#include <string.h>
#include <unistd.h>

int open(const char *path, int flags, int mode);
/* With _FORTIFY_SOURCE, glibc calls this if the flags are not constant. */
int open_checked(const char *path, int flags) __asm__("__open_2");

int open(const char *path, int flags, int mode)
{
	int (*next)(const char *, int, ...) = dlsym(RTLD_NEXT, "open");

	while (strstr(path, ".checkpoint") && access("hold", F_OK) == 0)
		usleep(10000);
	return next(path, flags, mode);
}

int open_checked(const char *path, int flags)
{
	return open(path, flags, 0);
}
