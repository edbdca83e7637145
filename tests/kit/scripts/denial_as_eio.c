/* SPDX-License-Identifier: Apache-2.0 */
/* denial_as_eio.c: preloaded, it turns EACCES into EIO, so that all below a denied directory is a dead disk. */
#include <dlfcn.h>
#include <errno.h>
#include <stddef.h>

/* NOLINTBEGIN(bugprone-macro-parentheses): it takes types */
#define WRAP(type, failure, name, parameters, ...)                \
	type name parameters;                                     \
	type name parameters                                      \
	{                                                         \
		type(*next) parameters = dlsym(RTLD_NEXT, #name); \
		type result = next(__VA_ARGS__);                  \
                                                                  \
		if (result == (failure) && errno == EACCES)       \
			errno = EIO;                              \
		return result;                                    \
	}
/* NOLINTEND(bugprone-macro-parentheses) */

WRAP(void *, NULL, opendir, (const char *path), path)
WRAP(int, -1, access, (const char *path, int mode), path, mode)
WRAP(int, -1, stat, (const char *path, void *st), path, st)
WRAP(int, -1, lstat, (const char *path, void *st), path, st)
WRAP(int, -1, fstatat, (int at, const char *path, void *st, int flags), at, path, st, flags)
WRAP(int, -1, open, (const char *path, int flags, int mode), path, flags, mode)
WRAP(int, -1, openat, (int at, const char *path, int flags, int mode), at, path, flags, mode)
