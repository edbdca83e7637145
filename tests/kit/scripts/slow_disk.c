/* SPDX-License-Identifier: Apache-2.0 */
/*
 * slow_disk.c: makes the jobs of a command that preloads it block. While the file "blocks" exists, a
 * thread other than the first that reads a file adds a byte to "blocked", and waits.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <unistd.h>

typedef ssize_t read_at(int fd, void *to, size_t size, off_t at);

static void wait_while_blocked(void)
{
	int fd;

	if (gettid() == getpid() || access("blocks", F_OK) != 0)
		return;
	fd = open("blocked", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (fd < 0 || write(fd, "x", 1) < 0)
		_exit(1);
	close(fd);
	while (access("blocks", F_OK) == 0)
		usleep(2000);
}

ssize_t pread(int fd, void *to, size_t size, off_t at)
{
	read_at *real;

	/* C does not allow to convert a pointer to an object into one to a function; POSIX does. */
	*(void **)(uintptr_t)&real = dlsym(RTLD_NEXT, "pread");
	wait_while_blocked();
	return real(fd, to, size, at);
}

ssize_t pread64(int fd, void *to, size_t size, off_t at)
{
	return pread(fd, to, size, at);
}
