/* SPDX-License-Identifier: Apache-2.0 */
/* archives.h: unpacks the archives that the command line names, each once. */
#ifndef COMMON_ARCHIVES_H
#define COMMON_ARCHIVES_H

#include "command.h"

struct unpacked {
	char *path;     /* its name for people is the one that the user gave */
	bool has_files; /* the archive has more than directories */
};

struct archives {
	struct unpacked *at;
	size_t count, capacity;
};

/*
 * Takes ARCHIVE or ARCHIVE/DIRECTORY, and says where that is now; the caller frees that path. END: the
 * path leads to no archive.
 */
enum kmeta_status archives_open(struct archives *archives, struct common *c, const char *path,
                                struct unpacked *now, struct kmeta_finding *why);
void archives_release(struct archives *archives);

#endif
