/* SPDX-License-Identifier: Apache-2.0 */
/* sibling.c: finds and runs the other commands of the same installation. */
#include "sibling.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/buffer.h"
#include "core/base/port.h"

bool sibling_find(char path[PATH_MAX], const char *format, const char *name, int mode)
{
	char *end;
	size_t room;
	int more;

	if (!port_own_path(path, PATH_MAX))
		return false;
	end = strrchr(path, '/');
	if (!end)
		return false;
	end++;
	room = PATH_MAX - (size_t)(end - path);
	more = snprintf(end, room, format, name);
	return more > 0 && (size_t)more < room && access(path, mode) == 0;
}

void sibling_require(const char *what)
{
#ifdef __wasi__
	fprintf(stderr, "kmeta: %s is not available in this build" PORT_FULL_BUILD "\n", what);
	exit(2);
#else
	(void)what;
#endif
}

void sibling_become(const char *name, char **argv)
{
	char *const first = argv[0];
	char path[PATH_MAX];

	if (!*name || name[strspn(name, "abcdefghijklmnopqrstuvwxyz")])
		return;
	if (!text_starts_with(first, SIBLING_TYPED))
		argv[0] = path;
	if (sibling_find(path, "kmeta-%s", name, X_OK))
		execv(path, argv);
	snprintf(path, sizeof(path), "kmeta-%s", name);
	execvp(path, argv);
	argv[0] = first;
}

void sibling_repeat(const char *name, char **argv)
{
	char path[PATH_MAX];

#ifdef KMETA_ONE
	if (setenv(SIBLING_REPEATED, name, 1) < 0)
		return;
#else
	(void)name;
#endif
	if (port_own_path(path, sizeof(path)))
		execv(path, argv);
}

/* The one program may have been copied without its links, and into a root without /proc. */
static void become_own_command(const char *const words[SIBLING_WORDS])
{
#ifdef KMETA_ONE
	char name[] = "kmeta", path[PATH_MAX];
	char *arguments[1 + SIBLING_WORDS] = { name };

	memcpy(arguments + 1, words, SIBLING_WORDS * sizeof(*words));
	if (port_own_path(path, sizeof(path)))
		execv(path, arguments);
	execvp(program_invocation_name, arguments);
#else
	(void)words;
#endif
}

_Noreturn static void run_as_sibling(const char *const words[SIBLING_WORDS], int output)
{
	enum { NOT_FOUND = 127 };
	char *arguments[SIBLING_WORDS];

	memcpy(arguments, words, sizeof(arguments));
	dup2(output, STDOUT_FILENO);
	become_own_command(words);
	sibling_become(words[0], arguments);
	dprintf(STDERR_FILENO, "kmeta: kmeta-%s is required but not installed\n", words[0]);
	_exit(NOT_FOUND);
}

struct sibling sibling_start(const char *const words[SIBLING_WORDS])
{
	int ends[2];
	pid_t process;

	if (port_pipe(ends, 0) < 0)
		return (struct sibling){ 0 };
	/* If the parent ignores this signal, waitpid() learns no status. */
	signal(SIGCHLD, SIG_DFL);
	process = fork();
	if (process <= 0)
		close(ends[0]);
	if (!process)
		run_as_sibling(words, ends[1]);
	close(ends[1]);
	return (struct sibling){ process < 0 ? 0 : process, ends[0] };
}

bool sibling_end(struct sibling *sibling)
{
	int status = -1;

	close(sibling->output);
	waitpid(sibling->process, &status, 0);
	sibling->process = 0;
	return status == 0;
}
