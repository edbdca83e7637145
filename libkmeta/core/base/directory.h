/* SPDX-License-Identifier: Apache-2.0 */
/* directory.h: lists a directory, and tells a read error from a file that is absent. */
#ifndef KMETA_BASE_DIRECTORY_H
#define KMETA_BASE_DIRECTORY_H

#include <dirent.h>
#include <errno.h>
#include <stdbool.h>
#include <stddef.h>

/* True if a file may exist, but its content is unknown. False for 0, a missing or odd file, or a dangling link. */
static inline bool is_unread(int error)
{
	return error && error != ENOENT && error != ENOTDIR && error != EISDIR && error != EFBIG &&
	       error != ELOOP && error != ENAMETOOLONG;
}

/* True for EIO, ESTALE and the like. Code that judges or writes uses is_unread(), since a denial hides as much. */
static inline bool is_read_error(int error)
{
	return is_unread(error) && error != EACCES && error != EPERM;
}

/* Both set "error" to 0 or an errno. It may be NULL only if no result depends on a complete listing. */
static inline DIR *directory_open(const char *path, int *error)
{
	DIR *stream = opendir(path);

	if (error)
		*error = stream ? 0 : errno;
	return stream;
}

static inline const struct dirent *directory_next(DIR *stream, int *error)
{
	const struct dirent *entry;

	errno = 0;
	entry = readdir(stream);
	if (error)
		*error = entry ? 0 : errno;
	return entry;
}

/* Loops over a directory. The body may break; a return would leak the stream. */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the names */
#define FOR_EACH_FILE(entry, stream, path, error)                                                \
	for (DIR *stream = directory_open(path, error); stream; closedir(stream), stream = NULL) \
		for (const struct dirent *entry; (entry = directory_next(stream, error));)
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
