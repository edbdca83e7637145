/* SPDX-License-Identifier: Apache-2.0 */
/* user_files.h: the user's files in the directories of the XDG specification. */
#ifndef BROWSE_TERM_USER_FILES_H
#define BROWSE_TERM_USER_FILES_H

#include <kmeta.h>
#include <stdio.h>
#include <sys/stat.h>

/*
 * Returns a path that the caller frees: below the directory that the variable names, or below
 * the home directory. NULL: there is neither, or no memory.
 */
char *user_file_path(const char *variable, const char *below_home, const char *name);

/* Does the same for a path that a user has typed: "~/" is the home directory. */
char *user_file_typed(const char *typed);

/*
 * Opens a plain file for reading. Returns NULL on failure, with the reason in errno, or if "info"
 * shows that it is not a plain file: reading a pipe could block.
 */
FILE *user_file_open(const char *path, struct stat *info);

/* Creates the missing directories above a file, for their owner alone. */
void user_file_directories(char *path);

/*
 * Writes a file for its owner alone, and replaces an existing one. On failure it returns false,
 * sets errno, and keeps the existing file.
 */
bool user_file_write(const char *path, struct kmeta_bytes text);

#endif
