/* SPDX-License-Identifier: Apache-2.0 */
/*
 * scratch.c: a private temporary directory that goes away with the process. A second process removes
 * it when a pipe closes, which happens after a crash and after SIGKILL too.
 */
#include "scratch.h"

#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../signals.h"
#include "core/base/port.h"
#include "core/log/spool.h"

/* For atexit() and the signal handler, which have no parameters. */
static struct {
	char path[PATH_MAX];
	pid_t remover; /* 0: there is no directory */
	int alive;     /* the end of the pipe that the remover waits for */
} scratch;

static void wait_for_remover(void)
{
	close(scratch.alive);
	while (waitpid(scratch.remover, NULL, 0) < 0 && errno == EINTR)
		;
}

/* Whoever waits for this process then finds the directory gone. */
static void end_behind_remover(int number)
{
	wait_for_remover();
	signals_end_process(number);
}

/* Its signals stay blocked. It must not keep open the pipes of the command, which have low numbers. */
static _Noreturn void remove_at_end(int alive)
{
	enum { LOW_DESCRIPTORS = 1024, TRIES = 100 };
	char byte;

	setsid();
	for (int fd = 0; fd < LOW_DESCRIPTORS; fd++)
		if (fd != alive)
			close(fd);
	close(scratch.alive);
	while (read(alive, &byte, 1) > 0)
		;
	/* kmeta-fetch may still add files, until its directory is gone. */
	for (int i = 0; i < TRIES && access(scratch.path, F_OK) == 0; i++)
		spool_remove(scratch.path);
	_exit(0);
}

static bool start_remover(void)
{
	int ends[2];
	pid_t remover;

	if (port_pipe(ends, 0) < 0)
		return false;
	scratch.alive = ends[1];
	remover = fork();
	if (!remover)
		remove_at_end(ends[0]);
	close(ends[0]);
	if (remover < 0)
		close(ends[1]);
	else
		scratch.remover = remover;
	return remover > 0;
}

static void catch_end_of_process(void)
{
	static const int numbers[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };
	struct sigaction action = { .sa_handler = end_behind_remover,
		                    .sa_flags = (int)SA_RESETHAND };

	sigfillset(&action.sa_mask);
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		if (scratch_signal_is_free(numbers[i]))
			sigaction(numbers[i], &action, NULL);
	(void)atexit(wait_for_remover);
}

static bool mark_scratch(void)
{
	char path[PATH_MAX + sizeof(SPOOL_TEMPORARY)];

	snprintf(path, sizeof(path), "%s/" SPOOL_TEMPORARY, scratch.path);
	return mkdir(path, S_IRWXU) == 0;
}

static bool make_scratch(void)
{
	if (!spool_template(scratch.path) || !mkdtemp(scratch.path))
		return false;
	if (start_remover())
		return mark_scratch();
	rmdir(scratch.path);
	return false;
}

const char *scratch_directory(void)
{
#ifdef __wasi__
	return PORT_SCRATCH;
#endif
	sigset_t all, before;

	if (scratch.remover)
		return scratch.path;
	sigfillset(&all);
	pthread_sigmask(SIG_BLOCK, &all, &before);
	if (make_scratch())
		catch_end_of_process();
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return scratch.remover ? scratch.path : NULL;
}

bool scratch_signal_is_free(int number)
{
	struct sigaction now = { .sa_handler = SIG_IGN };

	(void)sigaction(number, NULL, &now);
	/* The remover also works without its handler, only a moment later. */
	return now.sa_handler == SIG_DFL || now.sa_handler == signals_end_process ||
	       now.sa_handler == end_behind_remover;
}
