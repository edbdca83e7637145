/* SPDX-License-Identifier: Apache-2.0 */
/* spool.h: makes temporary files, and copies the content of a pipe or a compressed file to one. */
#ifndef KMETA_LOG_SPOOL_H
#define KMETA_LOG_SPOOL_H

#include <limits.h>

#include "core/log/names.h"

/* Returns TMPDIR, or /tmp. */
const char *spool_directory(void);

/* Does the same as finding_system() for a temporary file, and names its directory. */
enum kmeta_status spool_fault(struct kmeta_finding *why, const char *file, int error,
                              const char *doing);

/* Writes a template for mkstemp() or mkdtemp(), in TMPDIR or /tmp. False: errno is set. */
KMETA_CHECKED bool spool_template(char path[PATH_MAX]);

/* Opens a temporary file without a name there. -1: it failed, and errno is set. */
int spool_new_file(void);

/* What an entry of this name in a directory says of all below it. */
#define SPOOL_TEMPORARY \
	".kmeta-temporary" /* a command has unpacked or copied it, so Kafka does not run there */
#define SPOOL_TEXT    ".kmeta-text"    /* it was converted from a text: a struct text_facts */
#define SPOOL_EXCERPT ".kmeta-excerpt" /* records are missing inside its files */
#define SPOOL_NAMES   ".kmeta-names"   /* a log with the topics that the text only names */
#define SPOOL_HIDDEN  ".kmeta-hidden"  /* a struct hidden_batch for each such batch of the log */

/* A batch in which the text hides bytes, so that its converted form has another checksum. */
struct hidden_batch {
	int64_t base_offset;
	int64_t crc; /* of the original; -1: the text does not have it */
};

/* What a text says about its log, and what it lacks. Each line is the first of its kind; 0: none. */
struct text_facts {
	int64_t batches, unchecked; /* no checksum proves these */
	int64_t inexact;      /* log batches that are known to lack something, or were changed */
	int64_t changed_line; /* a batch was valid when it was dumped, but has another checksum now */
	int64_t failure_line; /* the tool reported corruption that no converted batch shows */
	int64_t gap_line;     /* records are missing inside a file */
	int64_t excerpt_line; /* the same, or whole files, control records or batch headers are */
	int64_t bare_line;    /* the records have no offsets */
	int64_t hidden_line;
	int64_t hidden_state_line; /* the same, except records that no state keeps, since they are unknown */
	int64_t cut_offset;            /* the last batch lacks its records from here on; 0: none */
	int64_t end_offset;            /* 0: unknown */
	bool has_no_op, lacks_changes; /* see text_lacks_only_no_ops() */
	size_t files;                  /* 0: this is no text */
	char last_file[LOGDIR_NAME_SIZE];
};

/* True if the whole excerpt agrees with a filter for no-ops: it has none, and each gap could have them. */
static inline bool text_lacks_only_no_ops(struct text_facts facts)
{
	return facts.excerpt_line && !facts.has_no_op && !facts.lacks_changes;
}

/* All zeros unless the path was converted from a text. */
struct text_facts spool_text_facts(const char *path);

/* Appends to such an entry in the directory above the path. False: errno is set. */
KMETA_CHECKED bool spool_mark(const char *path, const char *mark, const void *data, size_t size);

/* Finds the entry in a directory above the path. */
enum { SPOOL_PATH_SIZE = PATH_MAX + NAME_MAX };
bool spool_find_mark(char entry[SPOOL_PATH_SIZE], const char *path, const char *mark);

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

struct stream;

/* Makes a stream that was just opened seekable, by a copy of its content. FAILED: it is cut too. */
KMETA_CHECKED enum kmeta_status spool_replace(struct stream *stream, struct kmeta_finding *why);

#endif
