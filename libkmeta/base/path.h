/* SPDX-License-Identifier: Apache-2.0 */
/* path.h: tells whether a path can be read twice. */
#ifndef KMETA_BASE_PATH_H
#define KMETA_BASE_PATH_H

#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>

/* True for "-", a pipe or a device. A second reader would take bytes away from the first. */
static inline bool path_is_read_once(const char *path)
{
	struct stat st;

	return !strcmp(path, "-") ||
	       (stat(path, &st) == 0 && !S_ISREG(st.st_mode) && !S_ISDIR(st.st_mode));
}

static inline const char *path_pipe_name(const char *path)
{
	return strcmp(path, "-") != 0 ? "a pipe" : "standard input";
}

#endif
