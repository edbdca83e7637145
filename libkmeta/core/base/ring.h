/* SPDX-License-Identifier: Apache-2.0 */
/*
 * ring.h: synchronizes a thread that fills the places of a ring with the caller who empties them.
 */
#ifndef KMETA_BASE_RING_H
#define KMETA_BASE_RING_H

#include <pthread.h>

#include "core/base/threads.h"
#include "kmeta/base.h"

/* The ring only counts. The user has the array: place N is element N modulo its length. */
struct ring {
	bool threaded; /* false: no thread, the caller must fill places itself */
	struct thread thread;
	pthread_mutex_t lock; /* guards the next four */
	pthread_cond_t turned;
	size_t filled, taken; /* only one thread writes each; it may read it without the lock */
	size_t wake_at;       /* waking costs much, so a full ring first drains to so many places */
	bool stop;
};

void ring_begin(struct ring *ring);
/* Starts the thread. If that fails, "threaded" stays false. */
void ring_start(struct ring *ring, void *(*run)(void *argument), void *argument);
/* Stops the thread, if there is one, and waits for its end. */
void ring_end(struct ring *ring);

/* For the thread: waits until fewer than "limit" places are filled. False: the thread must end. */
KMETA_CHECKED bool ring_wait_for_place(struct ring *ring, size_t limit);
void ring_filled(struct ring *ring);

/* For the caller: wait until a place is filled, and free the oldest one after use. */
void ring_wait_for_more(struct ring *ring);
void ring_taken(struct ring *ring);

#endif
