/* SPDX-License-Identifier: Apache-2.0 */
/* port.c: the calls of port.h, for Linux and for macOS. Those for the page are in page/system. */
#include "core/base/port.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#ifdef __linux__
#include <sched.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "core/base/cgroup.h"

/* A container sees all processors of its host, whatever its quota. */
size_t port_processors(void)
{
	cpu_set_t ours;
	const size_t count =
		sched_getaffinity(0, sizeof(ours), &ours) == 0 ? (size_t)CPU_COUNT(&ours) : 1;
	const size_t quota =
		count > 1 ? cgroup_cpu_quota("/proc/self/cgroup", "/sys/fs/cgroup") : 1;

	return quota < count ? quota : count;
}

void port_advise_large_pages(void *at, size_t size)
{
	(void)madvise(at, size, MADV_HUGEPAGE);
}

void port_sort(void *items, size_t count, size_t size, port_compare *compare, void *context)
{
	qsort_r(items, count, size, compare, context);
}

void port_free_tree(void *root, int (*compare)(const void *, const void *), void (*release)(void *))
{
	(void)compare;
	tdestroy(root, release);
}

bool port_own_path(char *path, size_t room)
{
	const ssize_t size = readlink("/proc/self/exe", path, room);

	if (size <= 0 || (size_t)size == room)
		return false;
	path[size] = '\0';
	return true;
}

int port_pipe(int ends[2], int flags)
{
	return pipe2(ends, O_CLOEXEC | flags);
}

int port_peek(int fd)
{
	unsigned char byte;
	int ends[2];
	bool has_byte;

	if (port_pipe(ends, 0) < 0)
		return -1;
	has_byte = tee(fd, ends[1], 1, 0) == 1 && read(ends[0], &byte, 1) == 1;
	close(ends[0]);
	close(ends[1]);
	return has_byte ? byte : -1;
}

int port_socket(int family, int type, int protocol)
{
	return socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
}

int port_sync(int fd)
{
	return fsync(fd);
}

int port_sync_data(int fd)
{
	return fdatasync(fd);
}

/* musl has no function for this system call. */
int port_rename_to_new(const char *from, const char *to)
{
	enum { NOREPLACE = 1 };

	if (syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, NOREPLACE) == 0)
		return 0;
	if (errno == EINVAL || errno == ENOSYS)
		errno = ENOTSUP;
	return -1;
}

#elif defined(__APPLE__)
#include <mach-o/dyld.h>

void explicit_bzero(void *at, size_t size)
{
	for (volatile unsigned char *byte = at; size; size--)
		*byte++ = 0;
}

char *port_strchrnul(const char *text, int byte)
{
	char *found = strchr(text, byte);

	return found ? found : strchr(text, '\0');
}

void *memrchr(const void *at, int byte, size_t size)
{
	const unsigned char *bytes = at;

	while (size--)
		if (bytes[size] == (unsigned char)byte)
			return (void *)(bytes + size);
	return NULL;
}

size_t port_processors(void)
{
	const long count = sysconf(_SC_NPROCESSORS_ONLN);

	return count > 0 ? (size_t)count : 1;
}

void port_advise_large_pages(void *at, size_t size)
{
	(void)at;
	(void)size;
}

struct comparison {
	port_compare *compare;
	void *context;
};

static int compare_with_context_first(void *comparison, const void *a, const void *b)
{
	const struct comparison *c = comparison;

	return c->compare(a, b, c->context);
}

void port_sort(void *items, size_t count, size_t size, port_compare *compare, void *context)
{
	struct comparison comparison = { compare, context };

	qsort_r(items, count, size, &comparison, compare_with_context_first);
}

void port_free_tree(void *root, int (*compare)(const void *, const void *), void (*release)(void *))
{
	while (root) {
		void *key = *(void **)root;

		tdelete(key, &root, compare);
		release(key);
	}
}

bool port_own_path(char *path, size_t room)
{
	char started[PATH_MAX], real[PATH_MAX];
	uint32_t size = sizeof(started);

	return _NSGetExecutablePath(started, &size) == 0 && realpath(started, real) &&
	       strlcpy(path, real, room) < room;
}

/* This cannot fail for a new descriptor. */
static void set_descriptor_flags(int fd, int flags)
{
	fcntl(fd, F_SETFD, FD_CLOEXEC);
	fcntl(fd, F_SETFL, flags);
}

int port_pipe(int ends[2], int flags)
{
	if (pipe(ends) < 0)
		return -1;
	set_descriptor_flags(ends[0], flags);
	set_descriptor_flags(ends[1], flags);
	return 0;
}

int port_peek(int fd)
{
	(void)fd;
	errno = ENOTSUP;
	return -1;
}

int port_socket(int family, int type, int protocol)
{
	const int fd = socket(family, type, protocol);

	if (fd >= 0)
		set_descriptor_flags(fd, O_NONBLOCK);
	return fd;
}

/* fsync() leaves the bytes in the cache of the drive, but some file systems have nothing else. */
int port_sync(int fd)
{
	if (fcntl(fd, F_FULLFSYNC) == 0)
		return 0;
	return errno == ENOTSUP || errno == ENOTTY || errno == EINVAL ? fsync(fd) : -1;
}

int port_sync_data(int fd)
{
	return port_sync(fd);
}

int port_rename_to_new(const char *from, const char *to)
{
	return renamex_np(from, to, RENAME_EXCL);
}

#endif

int64_t port_end_of_data(int fd)
{
	off_t end = -1;

#ifdef SEEK_HOLE
	end = lseek(fd, 0, SEEK_HOLE);
#endif
	if (end < 0)
		end = lseek(fd, 0, SEEK_END);
	return end < 0 ? 0 : end;
}

bool port_is_locked(const char *path)
{
	bool is_locked = false;
#ifdef F_GETLK
	struct flock lock = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	const int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

	if (fd < 0)
		return false;
	is_locked = fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
	close(fd);
#else
	(void)path;
#endif
	return is_locked;
}

uint32_t port_user(void)
{
#ifdef __wasi__
	return 0;
#else
	return geteuid();
#endif
}

ssize_t port_read(int fd, void *at, size_t size)
{
	for (;;) {
		struct pollfd input = { .fd = fd, .events = POLLIN };
		const ssize_t got = read(fd, at, size);

		if (got >= 0 || (errno != EINTR && errno != EAGAIN))
			return got;
		if (errno == EAGAIN && poll(&input, 1, -1) < 0 && errno != EINTR)
			return -1;
	}
}
