/* SPDX-License-Identifier: Apache-2.0 */
/*
 * port.h: what musl or macOS lack, or have in another form. A call that is only missing keeps the
 * name that it has on Linux; one that differs begins with port_.
 */
#ifndef KMETA_BASE_PORT_H
#define KMETA_BASE_PORT_H

#include <errno.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#ifdef __APPLE__
#include <crt_externs.h>
#include <langinfo.h>
#include <libkern/OSByteOrder.h>
#include <sys/random.h> /* getentropy() */
#include <xlocale.h>    /* locale_t, nl_langinfo_l() */

#define htobe32 OSSwapHostToBigInt32
#define htobe64 OSSwapHostToBigInt64
#define htole32 OSSwapHostToLittleInt32
#define htole64 OSSwapHostToLittleInt64
#define st_mtim st_mtimespec

/* With a bare name, dlopen() would also search the current directory. */
#define PORT_LIBARCHIVE "@rpath/libarchive.13.dylib"

#define program_invocation_name (**_NSGetArgv())

extern char **environ;
void explicit_bzero(void *at, size_t size);
void *memrchr(const void *at, int byte, size_t size);

/* macOS has it only since 15.4. */
#define strchrnul port_strchrnul
char *port_strchrnul(const char *text, int byte);
#else
#include <endian.h>

#define PORT_LIBARCHIVE "libarchive.so.13"
#endif

/* Errors of damaged file systems and disks. */
#ifndef EUCLEAN
#define EUCLEAN EIO
#endif
#ifndef ENODATA
#define ENODATA EIO
#endif

/* The path of an open file, as a format of printf(). It may share the position: use pread(). */
#ifdef __linux__
#define PORT_DESCRIPTOR_PATH "/proc/self/fd/%d"
#else
#define PORT_DESCRIPTOR_PATH "/dev/fd/%d"
#endif

/* What follows the last slash. POSIX lets basename() change the path, or return a shared buffer. */
static inline const char *port_basename(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

/* How many processors this process may use; at least 1. */
size_t port_processors(void);

/* The user of this process; 0 where there are no users. */
uint32_t port_user(void);

/* Asks for large pages, if the system has them. */
void port_advise_large_pages(void *at, size_t size);

/* As qsort_r() of POSIX. */
typedef int port_compare(const void *a, const void *b, void *context);
void port_sort(void *items, size_t count, size_t size, port_compare *compare, void *context);

/* Frees a tree of tsearch() and its keys. */
void port_free_tree(void *root, int (*compare)(const void *, const void *),
                    void (*release)(void *));

/* Finds the file of the running program, behind any links. False: it is unknown, or too long. */
bool port_own_path(char *path, size_t room);

/* Where the first hole of an open file begins, or else its size. 0: it is unknown. */
int64_t port_end_of_data(int fd);

/* True if another process has a POSIX lock on the file, as Java's FileLock is. */
bool port_is_locked(const char *path);

/* ---- These return -1 and set errno if they fail. ---- */

/* Makes a pipe that exec() closes. "flags": O_NONBLOCK or 0. */
int port_pipe(int ends[2], int flags);

/* Returns the next byte of a pipe, and leaves it there. Fails where the system cannot do that. */
int port_peek(int fd);

/* As read(), but goes on after a signal, and waits if another program has made the pipe non-blocking. */
ssize_t port_read(int fd, void *at, size_t size);

/* Makes a socket that exec() closes, and that does not block. */
int port_socket(int family, int type, int protocol);

/* As fsync() and fdatasync() on Linux, which also empty the cache of the drive. */
int port_sync(int fd);
int port_sync_data(int fd);

/* Renames, unless "to" exists. ENOTSUP: the system or the file system cannot promise that. */
int port_rename_to_new(const char *from, const char *to);

static inline void close_if_open(int fd)
{
	if (fd >= 0)
		close(fd);
}

/* A UTF-8 locale that needs no installation. Not every release of macOS has C.UTF-8. */
#ifdef __APPLE__
#define PORT_UTF8_LOCALE "en_US.UTF-8"
#else
#define PORT_UTF8_LOCALE "C.UTF-8"
#endif

#endif
