/* SPDX-License-Identifier: Apache-2.0 */
/* macos_poll.c: with LD_PRELOAD, poll() reports POLLNVAL for /dev/tty, as on macOS. */
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/stat.h>

static bool is_dev_tty(int fd)
{
	struct stat file, tty;

	return fstat(fd, &file) == 0 && stat("/dev/tty", &tty) == 0 && file.st_rdev == tty.st_rdev;
}

int poll(struct pollfd *fds, nfds_t nfds, int timeout)
{
	const struct timespec wait = { timeout / 1000, timeout % 1000 * 1000000L };
	int rejected = 0;

	for (nfds_t i = 0; i < nfds; i++) {
		fds[i].revents = is_dev_tty(fds[i].fd) ? POLLNVAL : 0;
		rejected += fds[i].revents != 0;
	}
	return rejected ? rejected : ppoll(fds, nfds, timeout < 0 ? NULL : &wait, NULL);
}
