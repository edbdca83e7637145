/* SPDX-License-Identifier: Apache-2.0 */
/* archives.h: unpacks the archives and converts the texts that the command line names, each once. */
#ifndef COMMON_ARCHIVES_H
#define COMMON_ARCHIVES_H

#include "../command.h"

struct unpacked {
	char *path;                /* its name for people is the one that the user gave */
	bool is_copy;              /* of a pipe that has a log */
	bool has_files;            /* the archive has more than directories */
	const char *lone_metadata; /* see struct unpack */
	struct text_facts text;    /* without files, if it is an archive */
};

struct archives {
	struct unpacked *at;
	size_t count, capacity;
};

/* Makes a directory in the scratch directory, with this name for people. The caller frees it. */
enum kmeta_status archives_new_place(struct common *c, const char *name, char **directory,
                                     struct kmeta_finding *why);

/*
 * Takes ARCHIVE or ARCHIVE/PATH, and says where that is now; the caller frees that path, which must begin as NULL. END: the
 * path leads to no archive and no text.
 */
enum kmeta_status archives_open(struct archives *archives, struct common *c, const char *path,
                                struct unpacked *now, struct kmeta_finding *why);
void archives_release(struct archives *archives);

#endif
