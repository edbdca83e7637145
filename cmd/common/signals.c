/* SPDX-License-Identifier: Apache-2.0 */
/* signals.c: lets signals end the process, also as the first process of a container. */
#include "signals.h"

#include <signal.h>
#include <unistd.h>

void signals_end_process(int number)
{
	enum { SIGNAL_STATUS = 128 };
	sigset_t none;

	signal(number, SIG_DFL);
	raise(number);
	sigemptyset(&none);
	pthread_sigmask(SIG_SETMASK, &none, NULL);
	_exit(SIGNAL_STATUS + number);
}

void signals_catch_as_first_process(void)
{
#ifdef __linux__
	static const int numbers[] = { SIGINT, SIGTERM, SIGHUP, SIGQUIT };

	for (size_t i = 0; getpid() == 1 && i < sizeof(numbers) / sizeof(numbers[0]); i++)
		if (signal(numbers[i], SIG_IGN) != SIG_IGN)
			signal(numbers[i], signals_end_process);
#endif
}
