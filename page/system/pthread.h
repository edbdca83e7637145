/* SPDX-License-Identifier: Apache-2.0 */
/* pthread.h: no thread starts, so kmeta does all work in its only one, and locks have no effect. */
#ifndef PAGE_PTHREAD_H
#define PAGE_PTHREAD_H

#include <errno.h>
#include <sys/types.h>

#include "lacking.h"

#define pthread_create(...)            page_answer(EAGAIN, __VA_ARGS__)
#define pthread_join(...)              page_answer(ESRCH, __VA_ARGS__)
#define pthread_attr_init(...)         page_answer(0, __VA_ARGS__)
#define pthread_attr_setstacksize(...) page_answer(0, __VA_ARGS__)
#define pthread_attr_destroy(...)      page_answer(0, __VA_ARGS__)
#define pthread_mutex_init(...)        page_answer(0, __VA_ARGS__)
#define pthread_mutex_lock(...)        page_answer(0, __VA_ARGS__)
#define pthread_mutex_unlock(...)      page_answer(0, __VA_ARGS__)
#define pthread_mutex_destroy(...)     page_answer(0, __VA_ARGS__)
#define pthread_cond_init(...)         page_answer(0, __VA_ARGS__)
#define pthread_cond_signal(...)       page_answer(0, __VA_ARGS__)
#define pthread_cond_broadcast(...)    page_answer(0, __VA_ARGS__)
#define pthread_cond_destroy(...)      page_answer(0, __VA_ARGS__)

/* Nobody could end the wait. */
#define pthread_cond_wait(...) abort()

#endif
