/* SPDX-License-Identifier: Apache-2.0 */
/* threads.h: starts the library's own threads. */
#ifndef KMETA_BASE_THREADS_H
#define KMETA_BASE_THREADS_H

#include <pthread.h>

#include "kmeta/base.h"

struct thread {
	pthread_t id;
	void *stack; /* NULL: the C library's */
};

/* Starts a thread that blocks all signals: they are for the program's own threads. */
KMETA_CHECKED bool thread_start(struct thread *thread, void *(*run)(void *argument),
                                void *argument);

/* Waits for the end of a thread, frees its stack, and returns its result. */
void *thread_join(struct thread *thread);

#endif
