/* SPDX-License-Identifier: Apache-2.0 */
/* threads.c: starts the library's own threads. */
#include "core/base/threads.h"

#include <signal.h>

/* What glibc usually gives. The default is 128 KiB with musl, and 512 KiB on macOS. */
enum { THREAD_STACK = 8 << 20 };

bool thread_start(pthread_t *thread, void *(*run)(void *argument), void *argument)
{
	pthread_attr_t attributes;
	sigset_t all, before;
	bool started;

	if (pthread_attr_init(&attributes) != 0)
		return false;
	pthread_attr_setstacksize(&attributes, THREAD_STACK);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	started = pthread_create(thread, &attributes, run, argument) == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attributes);
	return started;
}
