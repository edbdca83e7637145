/* SPDX-License-Identifier: Apache-2.0 */
/* path.h: tells what a path names, and what people call it. */
#ifndef KMETA_BASE_PATH_H
#define KMETA_BASE_PATH_H

#include <dirent.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

static inline bool path_is_directory(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

/* Loops over a directory, if it can be read. The body may break; a return would leak the stream. */
/* NOLINTBEGIN(bugprone-macro-parentheses): it declares the names */
#define FOR_EACH_FILE(entry, stream, path)                                         \
	for (DIR *stream = opendir(path); stream; closedir(stream), stream = NULL) \
		for (const struct dirent *entry; (entry = readdir(stream));)
/* NOLINTEND(bugprone-macro-parentheses) */

/* True for "-", a pipe or a device. A second reader would take bytes away from the first. */
static inline bool path_is_read_once(const char *path)
{
	struct stat st;

	return !strcmp(path, "-") ||
	       (stat(path, &st) == 0 && !S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode));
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
