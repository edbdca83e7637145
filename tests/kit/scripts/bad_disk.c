/* SPDX-License-Identifier: Apache-2.0 */
/*
 * bad_disk.c: simulates a disk with bad sectors, for commands that preload it. BAD_DISK is
 * PATH:FROM:END[:FROM:END]...: in files whose path ends with PATH, the bytes from each FROM to
 * before its END cannot be read. With SLOW_DISK, while the file "blocks" exists, a thread other than
 * the first that reads a file adds a byte to "blocked", and waits. The file LATE_FILE is created
 * just before lstat() looks at it.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns the ranges in BAD_DISK for this file. NULL: none. */
static const char *find_sectors(int fd)
{
	const char *told = getenv("BAD_DISK");
	const size_t wanted = told ? strcspn(told, ":") : 0;
	char link[40], path[4096];
	ssize_t size;

	if (!told)
		return NULL;
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	size = readlink(link, path, sizeof(path));
	return size >= (ssize_t)wanted && !memcmp(path + size - wanted, told, wanted)
	               ? told + wanted
	               : NULL;
}

static void wait_while_blocked(void)
{
	int fd;

	if (!getenv("SLOW_DISK") || gettid() == getpid() || access("blocks", F_OK) != 0)
		return;
	fd = open("blocked", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (fd < 0 || write(fd, "x", 1) < 0)
		_exit(1);
	close(fd);
	while (access("blocks", F_OK) == 0)
		usleep(2000);
}

typedef ssize_t read_at(int fd, void *to, size_t size, off_t at);

ssize_t pread(int fd, void *to, size_t size, off_t at)
{
	const char *sectors = find_sectors(fd);
	long long from, end;
	read_at *real;
	int used;

	/* C does not allow to convert a pointer to an object into one to a function; POSIX does. */
	*(void **)(uintptr_t)&real = dlsym(RTLD_NEXT, "pread");
	wait_while_blocked();
	for (; sectors && sscanf(sectors, ":%lld:%lld%n", &from, &end, &used) == 2;
	     sectors += used) {
		if (at >= from && at < end) {
			errno = EIO;
			return -1;
		}
		if (at < from && at + (off_t)size > from)
			size = (size_t)(from - at);
	}
	return real(fd, to, size, at);
}

ssize_t pread64(int fd, void *to, size_t size, off_t at)
{
	return pread(fd, to, size, at);
}

int lstat(const char *file, struct stat *buf)
{
	const char *late = getenv("LATE_FILE");

	if (late && !strcmp(file, late))
		close(creat(file, 0600));
	return fstatat(AT_FDCWD, file, buf, AT_SYMLINK_NOFOLLOW);
}
