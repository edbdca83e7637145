/* SPDX-License-Identifier: Apache-2.0 */
/*
 * place.h: creates a file or directory completely or not at all. It is written in a temporary
 * directory beside its place, and renamed when it is complete and on the disk. A failure removes it.
 */
#ifndef KMETA_STORE_PLACE_H
#define KMETA_STORE_PLACE_H

#include <signal.h>
#include <sys/types.h>

#include "kmeta/base.h"

/*
 * Syncs a directory, so that its names are on the disk. Returns 0 or the errno. Ignores file
 * systems that do not support this.
 */
int place_sync_directory(const char *path);

/* A created file or directory, to remove after a failure. */
struct place_made {
	char *path;
	bool is_directory;
};

/* Set "path" and "mode", call place_begin(), and place_end() once. */
struct place {
	const char *path; /* the final path, as the user gave it */
	mode_t mode;
	char *target; /* the same without final slashes */
	char *parent; /* the directory of the final path */
	char *work;   /* the temporary directory */
	struct place_made *made;
	size_t count, capacity;
	bool finished;      /* do not remove anything */
	struct place *next; /* for the program's list of open places */
};

/*
 * Checks that the path does not exist and could be created, without changing anything. "path" may
 * be NULL, as in a dry run.
 */
enum kmeta_status place_check(struct place *p, struct kmeta_finding *why);

/*
 * FAILED: the place is inside the source directory, which must not change, or inside any log
 * directory, since a broker does not start if it finds unknown folders there. Call it after
 * place_check().
 */
enum kmeta_status place_check_outside(const struct place *p, const char *directory,
                                      struct kmeta_finding *why);

/* Creates the temporary directory. */
enum kmeta_status place_begin(struct place *p, struct kmeta_finding *why);

/*
 * Returns the path of "name" in the temporary directory. The caller frees it. NULL: out of memory.
 */
char *place_inside(const struct place *p, const char *name);

enum kmeta_status place_make_directory(struct place *p, const char *name,
                                       struct kmeta_finding *why);

/* A file in the temporary directory. If the place is not open, as in a dry run, it takes no bytes. */
struct place_file {
	struct place *place;
	int fd;
	int error; /* errno of the first failed write; 0: none */
};

enum kmeta_status place_make_file(struct place *p, struct place_file *file, const char *name,
                                  struct kmeta_finding *why);

/* False: writing failed. Later calls write nothing. */
bool place_write(struct place_file *file, const void *data, size_t size);

/* A kmeta_drain for struct place_file: writes the buffer, and empties it. */
bool place_drain(void *file, struct kmeta_buffer *bytes);

/* Syncs and closes the file. FAILED also if an earlier write failed. */
enum kmeta_status place_close_file(struct place_file *file, struct kmeta_finding *why);

/* Does so after work that ended with "status". An error of the file, such as a full disk, wins. */
enum kmeta_status place_close_after(struct place_file *file, enum kmeta_status status,
                                    struct kmeta_finding *why);

/* Creates, writes and closes a file. */
enum kmeta_status place_write_file(struct place *p, const char *name, struct kmeta_bytes content,
                                   struct kmeta_finding *why);

/*
 * Renames the temporary directory to the final path, or only the file "member" in it. FAILED: the
 * path exists meanwhile, or an error of the disk.
 */
enum kmeta_status place_finish(struct place *p, const char *member, struct kmeta_finding *why);

/*
 * Removes everything unless place_finish() succeeded, and frees the memory. The place need not be
 * open.
 */
void place_end(struct place *p);

/* ---- for a program that removes its places when a signal ends it ---- */

/* Between place_begin() and place_end(), a place changes only while these are blocked. 0 ends them. */
extern const int place_ending_signals[];

void place_block_signals(sigset_t *before);
void place_restore_signals(const sigset_t *before);

/* Removes the files of an unfinished place. It is safe in a signal handler. */
void place_remove_made(const struct place *p);

#endif
