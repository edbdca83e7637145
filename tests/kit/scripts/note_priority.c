/* SPDX-License-Identifier: Apache-2.0 */
/* note_priority.c: in a command that preloads it, setpriority() only adds a byte to the file "lowered". */
#include <fcntl.h>
#include <unistd.h>

/* The types in <sys/resource.h> differ between C libraries. */
int setpriority(int which, unsigned who, int priority);

int setpriority(int which, unsigned who, int priority)
{
	const int fd = open("lowered", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);

	(void)which, (void)who, (void)priority;
	if (fd < 0 || write(fd, "x", 1) < 0)
		_exit(1);
	return close(fd);
}
