/* SPDX-License-Identifier: Apache-2.0 */
/* spool.h: makes temporary files, and copies the content of a pipe or a compressed file to one. */
#ifndef KMETA_LOG_SPOOL_H
#define KMETA_LOG_SPOOL_H

#include <limits.h>

#include "kmeta/log.h"

/* Writes a template for mkstemp() or mkdtemp(), in TMPDIR or /tmp. False: errno is set. */
KMETA_CHECKED bool spool_template(char path[PATH_MAX]);

/* Opens a temporary file without a name there. -1: it failed, and errno is set. */
int spool_new_file(void);

/* What an entry of this name in a directory says of all below it. */
#define SPOOL_TEMPORARY \
	".kmeta-temporary" /* a command has unpacked or copied it, so Kafka does not run there */
#define SPOOL_TEXT      ".kmeta-text" /* it was converted from a text, of which the others say more */
#define SPOOL_UNCHECKED ".kmeta-unchecked" /* no checksum proves some batches */
#define SPOOL_EXCERPT   ".kmeta-excerpt"   /* it has only some records */
#define SPOOL_HIDDEN    ".kmeta-hidden"    /* it lacks the secrets */

/* Makes such an entry in the directory above the path. False: errno is set. */
KMETA_CHECKED bool spool_mark(const char *path, const char *mark);

/* True if a directory above the path has the entry. */
bool spool_has_mark(const char *path, const char *mark);

/* Removes a directory with all that is in it. */
void spool_remove(const char *directory);

/* Writes all bytes at a position. False: it failed, and errno is set. */
KMETA_CHECKED bool spool_write(int fd, const void *data, size_t size, int64_t at);

/* A file that can be read at any position. */
struct spool {
	char *path;               /* of the file itself, or of a temporary copy of its content */
	int fd;                   /* of the copy; -1: none */
	struct kmeta_finding cut; /* why the copy is incomplete; KMETA_SOUND: it is whole */
};

/*
 * Copies the content if "name" is a pipe, compressed, or "-". "member" as for stream_open(). The
 * caller closes "spool", even if the call fails.
 */
KMETA_CHECKED enum kmeta_status spool_open(struct spool *spool, const char *name, bool member,
                                           struct kmeta_finding *why);
void spool_close(struct spool *spool);

#endif
