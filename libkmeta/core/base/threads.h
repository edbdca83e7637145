/* SPDX-License-Identifier: Apache-2.0 */
/* threads.h: starts the library's own threads. */
#ifndef KMETA_BASE_THREADS_H
#define KMETA_BASE_THREADS_H

#include <pthread.h>

#include "kmeta/base.h"

/* Starts a thread that blocks all signals: they are for the program's own threads. */
KMETA_CHECKED bool thread_start(pthread_t *thread, void *(*run)(void *argument), void *argument);

#endif
