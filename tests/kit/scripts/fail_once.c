/* SPDX-License-Identifier: Apache-2.0 */
/*
 * fail_once.c: preloaded, it lets one call fail. $FAIL_ONCE is "KIND NUMBER ERRNO", where the kind is
 * r for reads, o for opens, or a for allocations. With the number 0, it counts them in the file "calls".
 */
#undef _FORTIFY_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/types.h>

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp): the names of glibc */
void *__libc_malloc(size_t size);
void *__libc_calloc(size_t count, size_t size);
void *__libc_realloc(void *at, size_t size);
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

static char chosen_kind;
static long chosen_call, chosen_error;
static atomic_long calls_of_kind;

static void write_number_of_calls(void)
{
	const long calls = calls_of_kind;
	FILE *file;

	/* A build for coverage does not check the calls that write its counters. */
	chosen_kind = '\0';
	file = chosen_call ? NULL : fopen("calls", "w");
	if (file && (fprintf(file, "%ld\n", calls) < 0 || fclose(file) != 0))
		abort();
}

__attribute__((constructor)) static void choose_failing_call(void)
{
	char *words = getenv("FAIL_ONCE");

	if (!words || atexit(write_number_of_calls) != 0)
		abort();
	chosen_call = strtol(words + 1, &words, 10);
	chosen_error = strtol(words, NULL, 10);
	chosen_kind = *getenv("FAIL_ONCE");
}

static bool is_failing_call(char kind)
{
	if (kind != chosen_kind || ++calls_of_kind != chosen_call)
		return false;
	errno = (int)chosen_error;
	return true;
}

void *malloc(size_t size)
{
	return is_failing_call('a') ? NULL : __libc_malloc(size);
}

void *calloc(size_t nmemb, size_t size)
{
	return is_failing_call('a') ? NULL : __libc_calloc(nmemb, size);
}

void *realloc(void *ptr, size_t size)
{
	return is_failing_call('a') ? NULL : __libc_realloc(ptr, size);
}

/* NOLINTBEGIN(bugprone-macro-parentheses, bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp): it takes types, and the names of glibc */
#define FAILING(kind, type, failure, name, parameters, ...)                   \
	type name parameters;                                                 \
	type name parameters                                                  \
	{                                                                     \
		type(*next) parameters = dlsym(RTLD_NEXT, #name);             \
                                                                              \
		return is_failing_call(kind) ? (failure) : next(__VA_ARGS__); \
	}

FAILING('r', ssize_t, -1, read, (int fd, void *at, size_t size), fd, at, size)
FAILING('r', ssize_t, -1, __read_chk, (int fd, void *at, size_t size, size_t room), fd, at, size,
        room)
FAILING('r', ssize_t, -1, pread, (int fd, void *at, size_t size, off_t from), fd, at, size, from)
FAILING('r', ssize_t, -1, pread64, (int fd, void *at, size_t size, off_t from), fd, at, size, from)
FAILING('r', ssize_t, -1, __pread_chk, (int fd, void *at, size_t size, off_t from, size_t room), fd,
        at, size, from, room)
FAILING('r', ssize_t, -1, __pread64_chk, (int fd, void *at, size_t size, off_t from, size_t room),
        fd, at, size, from, room)
FAILING('o', int, -1, open, (const char *path, int flags, int mode), path, flags, mode)
FAILING('o', int, -1, open64, (const char *path, int flags, int mode), path, flags, mode)
FAILING('o', int, -1, __open_2, (const char *path, int flags), path, flags)
FAILING('o', int, -1, __open64_2, (const char *path, int flags), path, flags)
FAILING('o', int, -1, openat, (int at, const char *path, int flags, int mode), at, path, flags,
        mode)
FAILING('o', void *, NULL, opendir, (const char *path), path)
/* NOLINTEND(bugprone-macro-parentheses, bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */
