/* SPDX-License-Identifier: Apache-2.0 */
/*
 * ring.c: synchronizes a thread that fills the places of a ring with the caller who empties them.
 */
#include "core/base/ring.h"

#include "core/base/threads.h"

void ring_begin(struct ring *ring)
{
	*ring = (struct ring){ 0 };
	pthread_mutex_init(&ring->lock, NULL);
	pthread_cond_init(&ring->turned, NULL);
}

void ring_start(struct ring *ring, void *(*run)(void *argument), void *argument)
{
	ring->threaded = thread_start(&ring->thread, run, argument);
}

void ring_end(struct ring *ring)
{
	if (ring->threaded) {
		pthread_mutex_lock(&ring->lock);
		ring->stop = true;
		pthread_cond_signal(&ring->turned);
		pthread_mutex_unlock(&ring->lock);
		thread_join(&ring->thread);
	}
	pthread_mutex_destroy(&ring->lock);
	pthread_cond_destroy(&ring->turned);
}

bool ring_wait_for_place(struct ring *ring, size_t limit)
{
	bool stop;

	pthread_mutex_lock(&ring->lock);
	ring->wake_at = ring->filled - ring->taken >= limit ? limit / 2 : limit;
	while (ring->filled - ring->taken > ring->wake_at && !ring->stop)
		pthread_cond_wait(&ring->turned, &ring->lock);
	stop = ring->stop;
	pthread_mutex_unlock(&ring->lock);
	return !stop;
}

static void ring_turn(struct ring *ring, size_t *count)
{
	bool wakes;

	pthread_mutex_lock(&ring->lock);
	(*count)++;
	wakes = count == &ring->filled || ring->filled - ring->taken <= ring->wake_at;
	pthread_mutex_unlock(&ring->lock);
	if (wakes)
		pthread_cond_signal(&ring->turned);
}

void ring_filled(struct ring *ring)
{
	ring_turn(ring, &ring->filled);
}

void ring_taken(struct ring *ring)
{
	ring_turn(ring, &ring->taken);
}

void ring_wait_for_more(struct ring *ring)
{
	pthread_mutex_lock(&ring->lock);
	while (ring->filled == ring->taken)
		pthread_cond_wait(&ring->turned, &ring->lock);
	pthread_mutex_unlock(&ring->lock);
}
