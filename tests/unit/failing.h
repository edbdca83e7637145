/* SPDX-License-Identifier: Apache-2.0 */
/*
 * failing.h: lets allocations and reads fail on request. Include it in one file of a program only.
 */
#ifndef KMETA_TEST_FAILING_H
#define KMETA_TEST_FAILING_H

#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

/*
 * How many calls succeed before one fails; negative: all. Volatile, since the compiler may assume
 * that malloc() and free() do not read it.
 */
static volatile long allocations_left = -1;
static volatile bool memory_failed, fails_once;

/* The number of allocations that were not freed, while it is counted. */
static volatile bool counting;
static volatile long alive;

/* AddressSanitizer allocates before its shadow memory exists, so it must not check these functions. */
#define UNCHECKED __attribute__((no_sanitize("address")))

/* dlsym() may allocate before the pointers to the real functions are set. */
static char early[4096];
static size_t early_used;

UNCHECKED static void *early_room(size_t size)
{
	void *at = early + early_used;

	early_used += (size + 15) / 16 * 16;
	if (early_used > sizeof(early))
		abort();
	return at;
}

UNCHECKED static bool is_of_early(const void *at)
{
	return (const char *)at >= early && (const char *)at < early + sizeof(early);
}

UNCHECKED static bool memory_fails(void)
{
	if (allocations_left < 0)
		return false;
	if (allocations_left > 0) {
		allocations_left--;
		return false;
	}
	memory_failed = true;
	if (fails_once)
		allocations_left = -1;
	errno = ENOMEM;
	return true;
}

/* The libraries must call these functions too. */
#define STANDS_IN UNCHECKED __attribute__((visibility("default")))

typedef void *allocate(size_t size);
typedef void *allocate_many(size_t count, size_t size);
typedef void *reallocate(void *at, size_t size);
typedef void release(void *at);

/* C does not allow to convert a pointer to an object into one to a function; POSIX does. */
#define REAL(type, name)                                                     \
	static type *real;                                                   \
	if (!real) {                                                         \
		static bool looking;                                         \
		if (!looking) {                                              \
			looking = true;                                      \
			*(void **)(uintptr_t)&real = dlsym(RTLD_NEXT, name); \
		}                                                            \
	}

STANDS_IN void *malloc(size_t size)
{
	void *at;
	REAL(allocate, "malloc")

	if (!real)
		return early_room(size);
	at = memory_fails() ? NULL : real(size);
	alive += counting && at;
	return at;
}

STANDS_IN void *calloc(size_t count, size_t size)
{
	void *at;
	REAL(allocate_many, "calloc")

	if (!real)
		return early_room(count * size);
	at = memory_fails() ? NULL : real(count, size);
	alive += counting && at;
	return at;
}

STANDS_IN void *realloc(void *old, size_t size)
{
	void *at;
	REAL(reallocate, "realloc")

	if (!real || is_of_early(old))
		abort();
	at = memory_fails() ? NULL : real(old, size);
	alive += counting && at && !old;
	return at;
}

STANDS_IN void free(void *at)
{
	REAL(release, "free")

	alive -= counting && at && !is_of_early(at);
	if (real && !is_of_early(at))
		real(at);
}

/* The sanitizer's versions of these would not call malloc() above. */
STANDS_IN char *strndup(const char *text, size_t most)
{
	const size_t size = strnlen(text, most);
	char *copy = malloc(size + 1);

	if (!copy)
		return NULL;
	memcpy(copy, text, size);
	copy[size] = '\0';
	return copy;
}

STANDS_IN char *strdup(const char *text)
{
	return strndup(text, strlen(text));
}

typedef char *resolve(const char *path, char *to);

STANDS_IN char *realpath(const char *path, char *to)
{
	char found[PATH_MAX];
	REAL(resolve, "realpath")

	if (to)
		return real(path, to);
	return real(path, found) ? strdup(found) : NULL;
}

/* Reads return at most so many bytes, and fail in a range of the file. */
static size_t read_at_most;
static int64_t reads_fail_at = -1, reads_work_at = INT64_MAX;
static int interrupts;

static ssize_t flaky(ssize_t (*real)(int, void *, size_t, off_t), int fd, void *at, size_t size,
                     off_t from)
{
	if (interrupts > 0) {
		interrupts--;
		errno = EINTR;
		return -1;
	}
	if (reads_fail_at >= 0 && from >= reads_fail_at && from < reads_work_at) {
		errno = EIO;
		return -1;
	}
	if (read_at_most && size > read_at_most)
		size = read_at_most;
	if (reads_fail_at >= 0 && from < reads_fail_at && from + (off_t)size > reads_fail_at)
		size = (size_t)(reads_fail_at - from);
	return real(fd, at, size, from);
}

typedef ssize_t read_at(int fd, void *at, size_t size, off_t from);

STANDS_IN ssize_t pread(int fd, void *at, size_t size, off_t from)
{
	REAL(read_at, "pread")

	return flaky(real, fd, at, size, from);
}

#endif
