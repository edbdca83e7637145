/* SPDX-License-Identifier: Apache-2.0 */
/*
 * stop.c: lets signals stop the work without killing the process, so that all files are complete.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include "../common/signals.h"
#include "fetch.h"

/* For the signal handler, which has no parameters. */
static int stop_pipe[2] = { -1, -1 };

static void tell_to_stop(int signal_number)
{
	const int saved = errno;

	/* A second signal of the same kind ends the process. */
	signal(signal_number, signals_end_process);
	if (write(stop_pipe[1], "", 1) < 0) {
		/* The pipe is full, so the reader will stop anyway. */
	}
	errno = saved;
}

int stop_on_signals(void)
{
	static const int signals[] = { SIGINT, SIGTERM, SIGHUP };
	struct sigaction action = { .sa_handler = tell_to_stop }, old;

	if (port_pipe(stop_pipe, O_NONBLOCK) < 0)
		return -1;
	sigemptyset(&action.sa_mask);
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
		/*
		 * Respect nohup, which ignores SIGHUP. But handle SIGINT even if a script has
		 * started the process in the background, where it is ignored.
		 */
		if (signals[i] != SIGHUP ||
		    (sigaction(SIGHUP, NULL, &old) == 0 && old.sa_handler != SIG_IGN))
			sigaction(signals[i], &action, NULL);
	return stop_pipe[0];
}
