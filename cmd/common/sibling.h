/* SPDX-License-Identifier: Apache-2.0 */
/* sibling.h: finds and runs the other commands of the same installation. */
#ifndef COMMON_SIBLING_H
#define COMMON_SIBLING_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

/* The prefix of argv[0] for a subcommand, as in "kmeta recover". Messages then use that name. */
#define SIBLING_TYPED "kmeta "

/*
 * Makes the path of a file relative to the directory of this program. False: there is no such file.
 */
bool sibling_find(char path[PATH_MAX], const char *format, const char *name, int mode);

/* In WebAssembly, which neither starts processes nor writes files: says what it lacks, and ends. */
void sibling_require(const char *what);

/*
 * Runs kmeta-NAME from the directory of this program, or from PATH. Returns only if there is no
 * such command.
 */
void sibling_become(const char *name, char **argv);

/* Names the command inside the one program, whatever argv[0] is. */
#define SIBLING_REPEATED "KMETA_REPEATED"

/* Replaces this process by a new run of its command. Returns only if that fails. */
void sibling_repeat(const char *name, char **argv);

/* A running command, and the pipe with its output. Process 0: there is none. */
struct sibling {
	pid_t process;
	int output;
};

enum { SIBLING_WORDS = 15 };

/* "words" are the name and the arguments, up to NULL. */
struct sibling sibling_start(const char *const words[SIBLING_WORDS]);

/* Waits for the command. False: its status is not 0. */
bool sibling_end(struct sibling *sibling);

#endif
