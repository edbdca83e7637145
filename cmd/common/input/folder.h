/* SPDX-License-Identifier: Apache-2.0 */
/* folder.h: the directory of a file, as the user has spelled it. */
#ifndef COMMON_FOLDER_H
#define COMMON_FOLDER_H

#include <limits.h>
#include <stdio.h>

#include "core/base/port.h"

/* The size of a path up to its last slash, with it. */
static inline size_t folder_size(const char *path)
{
	return (size_t)(port_basename(path) - path);
}

static inline void put_folder(char folder[PATH_MAX], const char *path)
{
	const size_t size = folder_size(path);

	snprintf(folder, PATH_MAX, "%.*s", (int)(size ? size - (size > 1) : 1), size ? path : ".");
}

#endif
