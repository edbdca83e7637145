/* SPDX-License-Identifier: Apache-2.0 */
/*
 * no_memory.c: a library to preload. It lets one allocation fail: the first whose callers are not yet in
 * the file NO_MEMORY, to which it adds them. So runs of the same command fail at one place after the other.
 */
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

/* The first frames are those of this file. */
enum { FRAMES = 5, PROGRAM_MOST = 1 << 26 };

/* NOLINTBEGIN(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp): the names of glibc */
void *__libc_malloc(size_t size);
void *__libc_calloc(size_t count, size_t size);
void *__libc_realloc(void *at, size_t size);
/* NOLINTEND(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

/* The bytes of the file NO_MEMORY. The first one counts the failures. */
static uint8_t *slots;
static size_t slots_count;
static atomic_bool is_over, stops_at_exit;

__attribute__((constructor)) static void open_slots(void)
{
	const char *path = getenv("NO_MEMORY");
	const int fd = path ? open(path, O_RDWR) : -1;
	const off_t size = lseek(fd, 0, SEEK_END);
	void *frame;

	/* Its first call allocates. */
	backtrace(&frame, 1);
	if (size < 2)
		abort();
	slots_count = (size_t)size;
	slots = mmap(NULL, slots_count, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	close(fd);
}

/* Only frames in the program count, since libraries lie elsewhere in each run. 0: there is none. */
static size_t hash_of_callers(void *const *frames, int count)
{
	const uintptr_t program = getauxval(AT_PHDR);
	size_t hash = 0;

	for (int n = 0; n < count; n++)
		if ((uintptr_t)frames[n] - program < PROGRAM_MOST)
			hash = hash * 1000003 + (uintptr_t)frames[n] - program;
	return hash;
}

/* The destructor that writes the counters of a build for coverage does not check its allocations. */
static void stop_failing(void)
{
	is_over = true;
}

__attribute__((noinline)) static bool fails(void)
{
	void *frames[FRAMES];
	size_t hash, slot;

	if (!slots || is_over)
		return false;
	hash = hash_of_callers(frames, backtrace(frames, FRAMES));
	/* A handler runs before the destructors only if it is added after the program has started. */
	if (hash && !atomic_exchange(&stops_at_exit, true) && atexit(stop_failing) != 0)
		abort();
	slot = 1 + hash % (slots_count - 1);
	if (slots[slot] || atomic_exchange(&is_over, true))
		return false;
	slots[slot] = 1;
	slots[0]++;
	errno = ENOMEM;
	return true;
}

void *malloc(size_t size)
{
	return fails() ? NULL : __libc_malloc(size);
}

void *calloc(size_t nmemb, size_t size)
{
	return fails() ? NULL : __libc_calloc(nmemb, size);
}

void *realloc(void *ptr, size_t size)
{
	return fails() ? NULL : __libc_realloc(ptr, size);
}
