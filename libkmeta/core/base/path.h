/* SPDX-License-Identifier: Apache-2.0 */
/* path.h: tells what a path names, and what people call it. */
#ifndef KMETA_BASE_PATH_H
#define KMETA_BASE_PATH_H

#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/buffer.h"
#include "core/base/directory.h"

/* After a read error, only opening the path can tell. Its reader reports an error that lasts. */
static inline bool path_is_directory(const char *path)
{
	struct stat st;
	DIR *stream;

	if (stat(path, &st) == 0)
		return S_ISDIR(st.st_mode);
	stream = is_read_error(errno) ? opendir(path) : NULL;
	return stream && closedir(stream) == 0;
}

/* True for "-", a pipe or a device. A second reader would take bytes away from the first. */
static inline bool path_is_read_once(const char *path)
{
	struct stat st;

	return !strcmp(path, "-") ||
	       (stat(path, &st) == 0 && !S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode));
}

static inline bool path_is_same_file(const char *a, const char *b)
{
	struct stat x, y;

	return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_dev == y.st_dev && x.st_ino == y.st_ino;
}

/* True for the directory itself too. It compares only the texts. */
static inline bool path_lies_in(const char *path, const char *directory)
{
	const size_t size = strlen(directory);

	return !strncmp(path, directory, size) && (!path[size] || path[size] == '/');
}

/* WebAssembly may run on Windows. */
static inline bool path_is_absolute(const char *path)
{
#ifdef __wasi__
	if (page_has_backslashes() && *path && (*path == '\\' || path[1] == ':'))
		return true;
#endif
	return *path == '/';
}

/* The root directory keeps its slash. */
static inline struct kmeta_bytes path_trim_slashes(struct kmeta_bytes path)
{
	while (path.size > 1 && path.data[path.size - 1] == '/')
		path.size--;
	return path;
}

static inline struct kmeta_bytes path_last_component(const char *path)
{
	const size_t end = path_trim_slashes(bytes_of(path)).size;
	size_t start = end;

	while (start && path[start - 1] != '/')
		start--;
	return bytes_at(path + start, end - start);
}

/* True if the last component is the directory that fsck keeps at the top of a volume. */
static inline bool path_is_lost_and_found(const char *path)
{
	return bytes_are(path_last_component(path), "lost+found");
}

static inline const char *path_pipe_name(const char *path)
{
	return strcmp(path, "-") != 0 ? "a pipe" : "standard input";
}

/*
 * Commands unpack an archive into TEMPORARY/.kmeta-unpacked/NAME, with the name that the user gave. So
 * the end of each path is its name for people, and whatever quotes the path quotes that name.
 */
#define PATH_UNPACKED "/.kmeta-unpacked/"

/* Returns the end of such a path, as "node.tar/data" or "-/data", and any other path as it is. */
static inline const char *path_for_people(const char *path)
{
	const char *mark = strstr(path, PATH_UNPACKED);

	return mark ? mark + strlen(PATH_UNPACKED) : path;
}

#endif
